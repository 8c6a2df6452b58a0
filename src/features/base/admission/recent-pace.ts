/** Finished work is forgotten with this time constant. */
const MEMORY_MS = 1000;
const ROUND_MS_MAX = 2000;
/** A call may run for this share of its remaining time, within the bounds below. Longer runs share more syncs. */
const RUN_SHARE = 1 / 4;
const RUN_MS_MIN = 1000;
const RUN_MS_MAX = 3000;
/** The weight of the newest duration in the average. */
const NEWEST_SHARE = 1 / 4;
/** Durations vary, and a call that starts too late wastes all of its work. */
const SAFETY_FACTOR = 1.5;

/** How much work a queue has finished lately, and how long that took. */
export class RecentPace {
  #finished = 0;
  #finishedAtMs = 0;
  #roundMs = 0;
  /** The items in progress beside a call, per millisecond of its duration. */
  #itemsPerMs = 0;

  /** Returns how many items may be in progress beside a call that has this much time left. */
  affordableItems(remainingMs: number, nowMs: number): number {
    // The first rate is too high when many slow calls end together, and the second when many are stalled.
    const itemsPerMs = Math.min(this.#finishedItems(nowMs) / MEMORY_MS, this.#itemsPerMs);
    return itemsPerMs * Math.min(Math.max(RUN_SHARE * remainingMs, RUN_MS_MIN), RUN_MS_MAX);
  }

  /** Returns about how many items have finished in the last second. */
  #finishedItems(nowMs: number): number {
    return this.#finished * Math.exp(Math.min(0, this.#finishedAtMs - nowMs) / MEMORY_MS);
  }

  /**
   * Returns the time that a call should have left when it starts. A call that must wait and has less is refused,
   * because it would probably waste its work.
   */
  neededMs(rounds: number): number {
    return SAFETY_FACTOR * this.#roundMs * rounds;
  }

  /** The time after which a step counts as stalled even on a busy node. */
  get stalledStepMs(): number {
    return Math.max(MEMORY_MS, 2 * this.#roundMs);
  }

  recordFinished(items: number, runningItems: number, durationMs: number, nowMs: number): void {
    this.#itemsPerMs += NEWEST_SHARE * (runningItems / Math.max(1, durationMs) - this.#itemsPerMs);
    this.#finished = this.#finishedItems(nowMs) + items;
    this.#finishedAtMs = nowMs;
  }

  /** Caps the duration, so that the calls which have sat through a stall do not get the whole queue refused. */
  recordRound(durationMs: number): void {
    this.#roundMs += NEWEST_SHARE * (Math.min(durationMs, ROUND_MS_MAX) - this.#roundMs);
  }
}
