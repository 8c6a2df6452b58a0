import type { CallContext } from '../core/customer-store.js';
import type { Steps } from '../core/model/partial-fold.js';
import { checkStillWanted } from './call-checks.js';
import type { Clock } from './clock.js';
import type { Lane, Scheduler } from './scheduler.js';

/** A call's work runs at once for this long, so that a short call never waits behind long ones. */
const HEAD_START_MS = 1;

/**
 * Spreads long work over the turns of the scheduler. A loop does `if (slice.isOver) await slice.next()`. Anything can
 * happen during that wait: a removal, a split, or a change of leader.
 */
export class TimeSlice {
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #lane: Lane;
  readonly #context: CallContext | undefined;
  #headStartEndsAtMs: number;

  /**
   * @param name the kind of work (see `Scheduler.lane`)
   * @param context ends the work when its caller has gone
   */
  constructor(clock: Clock, name: string, context?: CallContext) {
    const { scheduler } = clock;
    this.#clock = clock;
    this.#scheduler = scheduler;
    this.#lane = scheduler.lane(name);
    this.#context = context;
    this.#headStartEndsAtMs = this.#lane.isBackground ? 0 : scheduler.workMs() + HEAD_START_MS;
  }

  /** For work that no call waits for. It has no head start. */
  static inBackground(clock: Clock, name: string): TimeSlice {
    clock.scheduler.lane(name, true);
    return new TimeSlice(clock, name);
  }

  /** Whether a call waits for this kind of background work (see `Scheduler.forCall`). */
  get isAwaited(): boolean {
    return this.#lane.callerCount > 0;
  }

  get isOver(): boolean {
    return this.#scheduler.workMs() >= Math.max(this.#headStartEndsAtMs, this.#scheduler.endsAtMs);
  }

  /**
   * Resolves when the work may go on. That can be in this turn, if it has time left.
   * @throws CANCELLED, DEADLINE_EXCEEDED when nobody waits for the work any more
   */
  next(): Promise<void> {
    const context = this.#context;
    const step = new Promise<void>((resolve) => {
      if (context !== undefined) checkStillWanted(context, this.#clock);
      this.later(resolve);
    });
    // Check again after the wait, during which the caller may go.
    return context === undefined ? step : step.then(() => checkStillWanted(context, this.#clock));
  }

  /** As `next`, with a callback that must not throw. */
  later(step: () => void): void {
    this.#headStartEndsAtMs = 0;
    this.#scheduler.add(this.#lane, step);
  }

  /**
   * Like `Promise.all(items.map(work))`, but starts each item in a step of its own. A loop that checks `isOver` would not
   * do, because an async function does most of its work after the loop. A failure starts no further item.
   */
  async map<Item, Result>(
    items: readonly Item[],
    work: (item: Item) => Result | Promise<Result>,
  ): Promise<Result[]> {
    const results: (Result | Promise<Result>)[] = [];
    let hasFailed = false;
    const onFailure = () => {
      hasFailed = true;
    };
    for (const item of items) {
      if (results.length > 0) await this.next();
      if (hasFailed) break;
      const result = work(item);
      if (result instanceof Promise) result.catch(onFailure);
      results.push(result);
    }
    return await Promise.all(results);
  }

  async run<Result>(steps: Steps<Result>): Promise<Result> {
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done) return step.value;
      if (this.isOver) await this.next();
    }
  }
}
