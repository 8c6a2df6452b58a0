import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { RingfoldError } from '../../src/core/errors.js';
import { type Clock, sleep } from '../../src/ports/clock.js';

/** The one limit on waiting in real time. Only what hangs should meet it, also on a busy machine. */
export const WAIT_MS_MAX = 180_000;

/** Simulated time does not depend on the machine, so its limit can be tighter. */
const SIMULATED_WAIT_MS_MAX = 20_000;

/** Most conditions come true within a few turns of the event loop. Spinning longer takes a processor from the nodes. */
const SPIN_MS = 5;
const POLL_INTERVAL_MS = 1;
/** A poll is often a call to a node, so the interval grows by this share of the wait. */
const POLL_SHARE = 0.05;
const REAL_POLL_INTERVAL_MS_MAX = 25;

const pollIntervalMs = (waitedMs: number) => POLL_INTERVAL_MS + waitedMs * POLL_SHARE;

type Condition = () => boolean | Promise<boolean>;
type Description = string | (() => string);

/** Waits on one clock. Its functions can be passed around on their own. */
export class Waiter {
  readonly #nowMs: () => number;
  readonly #rest: (waitedMs: number) => Promise<unknown>;
  readonly #limitMs: number;

  private constructor(nowMs: () => number, rest: (waitedMs: number) => Promise<unknown>, limitMs: number) {
    this.#nowMs = nowMs;
    this.#rest = rest;
    this.#limitMs = limitMs;
  }

  static inRealTime(intervalMsMax: number): Waiter {
    const rest = (waitedMs: number) =>
      waitedMs < SPIN_MS ? nextTurn() : pause(Math.min(pollIntervalMs(waitedMs), intervalMsMax));
    return new Waiter(() => performance.now(), rest, WAIT_MS_MAX);
  }

  static onSimulated(clock: Clock): Waiter {
    const rest = (waitedMs: number) => sleep(clock, pollIntervalMs(waitedMs));
    return new Waiter(() => clock.monotonicMs(), rest, SIMULATED_WAIT_MS_MAX);
  }

  /**
   * Polls a condition, and fails if it does not come true.
   * @param promisedMs only where the time is what the test is about
   */
  readonly until = async (
    condition: Condition,
    what: Description = 'the condition',
    promisedMs = this.#limitMs,
  ): Promise<void> => {
    const startedMs = this.#nowMs();
    while (!(await condition())) {
      const waitedMs = this.#nowMs() - startedMs;
      if (waitedMs > promisedMs)
        throw new Error(`${typeof what === 'string' ? what : what()} did not come true in ${promisedMs} ms`);
      await this.#rest(waitedMs);
    }
  };

  /** Repeats a call while it fails with a retryable error, as a client does. */
  readonly patiently = async <Result>(run: () => Result | Promise<Result>): Promise<Result> => {
    const startedMs = this.#nowMs();
    for (;;) {
      try {
        return await run();
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        const waitedMs = this.#nowMs() - startedMs;
        if (!error.retryable || waitedMs > this.#limitMs) throw error;
        await this.#rest(waitedMs);
      }
    }
  };
}

export const { until: waitUntil, patiently } = Waiter.inRealTime(REAL_POLL_INTERVAL_MS_MAX);

/** As `waitUntil`, for a condition that does a step of the work, such as moving a clock. It never slows down. */
export const repeatUntil = Waiter.inRealTime(POLL_INTERVAL_MS).until;
