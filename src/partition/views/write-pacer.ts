import type { LogEntry } from '../../core/stream/log-entry.js';
import { type Clock, within } from '../../ports/clock.js';

/**
 * Writes by which a partition's built-in indexes may lag. Past this limit, the answers to writes that change those
 * indexes are delayed.
 */
const INDEX_LAG_MAX = 512;
/** Each waiting write allows this much delay, which is many times the work that it causes for the indexes. */
const DELAY_MS_PER_WRITE = 4;

/** The views of a partition that writes search. */
export interface EagerViews {
  readonly eagerLag: number;
  changesEagerView(entry: LogEntry): boolean;
  reduceEagerLag(lagMax: number, untilMs: number): Promise<void>;
}

/**
 * Keeps a bulk load from outrunning the indexes that writes search. Without it, the first order after the load would
 * wait for a share of the whole load.
 *
 * It delays only answers, so the order of the log is unchanged. The delay grows with the writes that wait on the node.
 * So a few callers barely notice an index that cannot catch up, for example behind a slow fold.
 */
export class WritePacer {
  readonly #clock: Clock;
  #waitingCount = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns undefined if the writes may be answered now. Never rejects. */
  delay(
    views: EagerViews,
    entries: readonly LogEntry[],
    writes: readonly { readonly deadlineMs: number }[],
  ): Promise<unknown> | undefined {
    if (views.eagerLag <= INDEX_LAG_MAX || !entries.some((entry) => views.changesEagerView(entry)))
      return undefined;
    const nowMs = this.#clock.monotonicMs();
    this.#waitingCount += writes.length;
    let delayMs = this.#waitingCount * DELAY_MS_PER_WRITE;
    for (const { deadlineMs } of writes) delayMs = Math.min(delayMs, (deadlineMs - nowMs) / 2);
    return within(this.#clock, Math.max(delayMs, 0), views.reduceEagerLag(INDEX_LAG_MAX, nowMs + delayMs))
      .catch(() => undefined)
      .finally(() => {
        this.#waitingCount -= writes.length;
      });
  }
}
