import type { Index, Projection } from '../../core/model/view-types.js';
import type { Clock } from '../../ports/clock.js';

type View = Index | Projection;

/** A view counts as slow for this long after its last slow step. */
const SLOW_FOR_MS = 60_000;
/** The rest after a call that has blocked the node for longer than this lets the waiting requests through as well. */
const REST_MS_MAX = 1000;

/** Keeps an author's slow views from holding up the other work of a node. All partitions share it. */
export class SlowViews {
  readonly #clock: Clock;
  readonly #slowUntilMs = new Map<View, number>();
  readonly #restUntilMs = new Map<View, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  has(view: View): boolean {
    const untilMs = this.#slowUntilMs.get(view);
    return untilMs !== undefined && untilMs > this.#clock.monotonicMs();
  }

  recordSlowStep(view: View): void {
    this.#slowUntilMs.set(view, this.#clock.monotonicMs() + SLOW_FOR_MS);
  }

  /**
   * The view rests for as long as it has blocked the node. A request takes many turns of the event loop, and would
   * otherwise wait for such a call in each of them.
   */
  recordBlocking(view: View, durationMs: number): void {
    this.#restUntilMs.set(view, this.#clock.monotonicMs() + Math.min(durationMs, REST_MS_MAX));
  }

  /** The time until all these views have rested. */
  restMsOf(views: Pick<ReadonlyMap<View, unknown>, 'has'>): number {
    let restMs = 0;
    for (const [view, untilMs] of this.#restUntilMs) {
      const leftMs = untilMs - this.#clock.monotonicMs();
      if (leftMs <= 0) this.#restUntilMs.delete(view);
      else if (views.has(view)) restMs = Math.max(restMs, leftMs);
    }
    return restMs;
  }
}
