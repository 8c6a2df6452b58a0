/** Finished work is forgotten with this time constant. Under load, a call therefore runs for about this long. */
const MEMORY_MS = 1000;
/** A call that takes longer was stalled, or had too many others beside it. */
const QUICK_MS_MAX = 2 * MEMORY_MS;
/** The weight of the newest duration in the average. */
const NEWEST_SHARE = 1 / 4;
/** Durations vary, and a call that starts too late wastes all of its work. */
const SAFETY_FACTOR = 1.5;

/** How much work a queue has finished lately, and how long that took. */
export class RecentPace {
  #finished = 0;
  #finishedAtMs = 0;
  #roundMs = 0;

  /** Returns about how many items have finished quickly in the last second. */
  finishedItems(nowMs: number): number {
    return this.#finished * Math.exp(Math.min(0, this.#finishedAtMs - nowMs) / MEMORY_MS);
  }

  /** Returns the time that a call should have left when it starts. */
  neededMs(rounds: number): number {
    return SAFETY_FACTOR * this.#roundMs * rounds;
  }

  /** The time after which a step counts as stalled even on a busy node. */
  get stalledStepMs(): number {
    return Math.max(MEMORY_MS, 2 * this.#roundMs);
  }

  recordFinished(items: number, durationMs: number, nowMs: number): void {
    if (durationMs > QUICK_MS_MAX) return;
    this.#finished = this.finishedItems(nowMs) + items;
    this.#finishedAtMs = nowMs;
  }

  /** Caps the duration, so that the calls which have sat through a stall do not get the whole queue refused. */
  recordRound(durationMs: number): void {
    this.#roundMs += NEWEST_SHARE * (Math.min(durationMs, QUICK_MS_MAX) - this.#roundMs);
  }
}
