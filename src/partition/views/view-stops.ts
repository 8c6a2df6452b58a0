import { RingfoldError } from '../../core/errors.js';
import type { PartitionScope } from '../partition-scope.js';
import { withRows } from '../rows/prefetch-rows.js';
import type { Derived } from './derive-step.js';
import { lastErasureIndex } from './last-erasure.js';
import type { Stop } from './stop.js';
import { isBuilt } from './view-progress.js';

/**
 * The views of a partition that stand before something that they cannot count. Nothing is stored: the checkpoint stays
 * where it is, so the next leader meets the same obstacle.
 */
export class ViewStops {
  readonly #scope: PartitionScope;
  readonly #stops = new Map<Derived, Stop>();
  #reviewedIndex = 0;

  constructor(scope: PartitionScope) {
    this.#scope = scope;
  }

  /** Whether no entry up to `index` has ended a stop unnoticed. */
  isReviewed(index: number): boolean {
    return this.#stops.size === 0 || this.#reviewedIndex >= index;
  }

  failureOf(view: Derived): RingfoldError | undefined {
    return this.#stops.get(view)?.error;
  }

  add(stop: Stop): void {
    const { code, message, details, cause } = stop.error;
    // An earlier version answers in place of a view that is not built.
    const error = isBuilt(this.#scope, stop.view)
      ? stop.error
      : new RingfoldError(code, message, { details: { ...details, isUnbuilt: true }, cause });
    this.#stops.set(stop.view, { ...stop, error });
    this.#reviewedIndex = 0;
  }

  /** Ends the stops whose streams were removed or redacted since, and calls `onEnded` for each. */
  async review(onEnded: () => void): Promise<void> {
    const index = this.#scope.appliedIndex;
    const stops = [...this.#stops.values()];
    const ended = await withRows(this.#scope, () => stops.filter((stop) => this.#hasChanged(stop)));
    for (const stop of ended) {
      if (this.#stops.get(stop.view) !== stop) continue;
      this.#stops.delete(stop.view);
      onEnded();
    }
    if ([...this.#stops.values()].every((stop) => stops.includes(stop))) this.#reviewedIndex = index;
  }

  #hasChanged({ view: { aggregateType }, customerId, readAtIndex }: Stop): boolean {
    return lastErasureIndex(this.#scope, customerId, aggregateType) > readAtIndex;
  }
}
