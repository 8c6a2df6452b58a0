import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Clock } from '../ports/clock.js';

/** Limits for the control plane, which expects few calls. */
export interface AdmissionLimits {
  /** Calls started per second, including watchers. This many may come at once after a quiet second. */
  callsPerSecondMax: number;
  /** Calls in progress, without watchers. */
  callsAtOnceMax: number;
  /** Open streams that run until they are cancelled. */
  watchersMax: number;
  /** Ends a call whose own deadline is later, so that no call holds its place for ever. */
  callMsMax: number;
}

/** Calls of the control plane are few and may take long, because they wait for the cluster to agree. */
export const CONTROL_LIMITS: AdmissionLimits = {
  /** @limit control Calls per second. `RESOURCE_EXHAUSTED`. After a quiet second, this many can arrive at once. */
  callsPerSecondMax: 100,
  /** Calls in progress. Past this limit, the error is `RESOURCE_EXHAUSTED`. */
  callsAtOnceMax: 32,
  /**
   * @limit control Open `WatchTopology` and `WatchMembers` streams. `RESOURCE_EXHAUSTED`. Each client process that
   * follows the topology has one.
   */
  watchersMax: 1_000,
  /** @limit control Duration of a call. The call ends, even if its deadline is later. */
  callMsMax: 10 * 60_000,
};

/** The credit that one call costs. At one call per second, the bucket earns one credit per millisecond. */
const CALL_COST = 1_000;
/**
 * The retry delay suggested when too many calls or watchers are open. It is a guess: any of them may end at any time.
 */
const PLACE_RETRY_AFTER_MS = 1_000;

/** Lets calls in up to its limits, and refuses the others at once with RESOURCE_EXHAUSTED. */
export class Admission {
  private readonly limits: AdmissionLimits;
  private readonly clock: Clock;
  /** A token bucket, in thousandths of a call so that whole milliseconds earn whole numbers. */
  private credit: number;
  private filledAtMs: number;
  private calls = 0;
  private watchers = 0;

  constructor(limits: AdmissionLimits, clock: Clock) {
    this.limits = limits;
    this.clock = clock;
    this.credit = limits.callsPerSecondMax * CALL_COST;
    this.filledAtMs = clock.monotonicMs();
  }

  /** @throws RESOURCE_EXHAUSTED, and what `work` throws */
  async call<Result>(context: CallContext, work: (context: CallContext) => Promise<Result>): Promise<Result> {
    const { callsAtOnceMax, callMsMax } = this.limits;
    if (this.calls >= callsAtOnceMax) throw noPlace('calls', callsAtOnceMax, { callsAtOnceMax });
    this.takeCredit();
    this.calls++;
    try {
      const deadlineMs = Math.min(context.deadlineMs, this.clock.monotonicMs() + callMsMax);
      return await work({ ...context, deadlineMs });
    } finally {
      this.calls--;
    }
  }

  /**
   * Yields what `open` yields. The stream stops counting against `watchersMax` as soon as the iteration ends or is
   * cancelled, even if the source is slow to notice.
   * @throws RESOURCE_EXHAUSTED, and what `open` throws
   */
  watch<Item>(open: () => AsyncIterable<Item>): AsyncIterable<Item> {
    const { watchersMax } = this.limits;
    if (this.watchers >= watchersMax) throw noPlace('watchers', watchersMax, { watchersMax });
    this.takeCredit();
    const iterator = open()[Symbol.asyncIterator]();
    this.watchers++;
    let isOver = false;
    const leave = () => {
      if (!isOver) this.watchers--;
      isOver = true;
    };
    return { [Symbol.asyncIterator]: () => leavingIterator(iterator, leave) };
  }

  private takeCredit(): void {
    const { callsPerSecondMax } = this.limits;
    const nowMs = this.clock.monotonicMs();
    const earned = (nowMs - this.filledAtMs) * callsPerSecondMax;
    this.credit = Math.min(callsPerSecondMax * CALL_COST, this.credit + earned);
    this.filledAtMs = nowMs;
    if (this.credit < CALL_COST) {
      throw new RingfoldError(
        'RESOURCE_EXHAUSTED',
        `this port takes at most ${callsPerSecondMax} calls a second; ask less often`,
        {
          retryAfterMs: Math.ceil((CALL_COST - this.credit) / callsPerSecondMax),
          details: { callsPerSecondMax },
        },
      );
    }
    this.credit -= CALL_COST;
  }
}

/** Calls `leave` as soon as the iteration ends, fails or is cancelled. */
function leavingIterator<Item>(iterator: AsyncIterator<Item>, leave: () => void): AsyncIterator<Item> {
  return {
    async next() {
      try {
        const result = await iterator.next();
        if (result.done) leave();
        return result;
      } catch (thrown) {
        leave();
        throw thrown;
      }
    },
    async return() {
      leave();
      await iterator.return?.();
      return { done: true, value: undefined };
    },
  };
}

function noPlace(what: string, countMax: number, details: Record<string, number>): RingfoldError {
  return new RingfoldError(
    'RESOURCE_EXHAUSTED',
    `this port takes at most ${countMax} ${what} at a time; wait until some have ended`,
    { retryAfterMs: PLACE_RETRY_AFTER_MS, details },
  );
}
