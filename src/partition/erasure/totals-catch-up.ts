import { RingfoldError } from '../../core/errors.js';
import type { Projection } from '../../core/model/view-types.js';
import { within } from '../../ports/clock.js';
import type { PartitionScope } from '../partition-scope.js';
import type { ViewsJob } from '../views/views-job.js';

/** @limit model Time that a removal or a redaction waits for projections to catch up. It then goes on without them. */
const CATCH_UP_MS_MAX = 1000;
/** A step can fail for a passing reason, such as a reload of the views. */
const ATTEMPTS_MAX = 3;

/**
 * Lets projections count events before a removal or a redaction takes them. Otherwise a total would depend on whether
 * its projection had reached the event yet. No projection can prevent an erasure, or delay it for long.
 */
export class TotalsCatchUp {
  readonly #views: Pick<ViewsJob, 'reach' | 'hasCounted'>;
  /** For each projection that was waited for in vain, the index that it did not reach. */
  readonly #missedIndexes = new Map<Projection, number>();

  constructor(views: Pick<ViewsJob, 'reach' | 'hasCounted'>) {
    this.#views = views;
  }

  /**
   * Waits until the projections have counted up to `index`, have failed, or have had their time. Returns the first kind.
   * @param deadlineMs of the erasure, which keeps half of its remaining time
   * @throws why the scope has ended
   */
  async reach(
    scope: PartitionScope,
    projections: readonly Projection[],
    index: number,
    deadlineMs: number,
  ): Promise<Projection[]> {
    const hasCounted = (projection: Projection) => this.#views.hasCounted(projection, index);
    const awaited = projections.filter((one) => !hasCounted(one) && this.#keepsUp(one));
    if (awaited.length > 0) {
      const patienceMs = Math.max(0, (deadlineMs - scope.clock.monotonicMs()) / 2);
      const all = Promise.all(awaited.map((one) => this.#reachOne(scope, one, index)));
      await scope.wait(within(scope.clock, patienceMs, all));
    }
    return projections.filter(hasCounted);
  }

  /** A projection that is far behind costs a bulk removal one wait, instead of one for each customer. */
  #keepsUp(projection: Projection): boolean {
    const missedIndex = this.#missedIndexes.get(projection);
    if (missedIndex !== undefined && !this.#views.hasCounted(projection, missedIndex)) return false;
    this.#missedIndexes.delete(projection);
    return true;
  }

  async #reachOne({ clock }: PartitionScope, projection: Projection, index: number): Promise<void> {
    const untilMs = clock.monotonicMs() + CATCH_UP_MS_MAX;
    const isLate = () => clock.monotonicMs() >= untilMs;
    const attempts = async () => {
      for (let attempt = 1; attempt <= ATTEMPTS_MAX && !isLate(); attempt++) {
        const failure = await this.#views
          .reach(projection, index, untilMs)
          .then(() => undefined, RingfoldError.from);
        if (failure?.retryable !== true) return true;
      }
      return !isLate();
    };
    // A single step may take longer than the whole wait.
    if (!(await within(clock, CATCH_UP_MS_MAX, attempts()))) this.#missedIndexes.set(projection, index);
  }
}
