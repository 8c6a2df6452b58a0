import type { Model } from '../../core/model/model.js';
import type { RemoveEntry } from '../../core/stream/log-entry.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import type { TotalsCatchUp } from './totals-catch-up.js';

/** What the leader does before it proposes a removal. */
export class RemovalPreparation {
  readonly #copy: PartitionCopy;
  readonly #model: Model;
  readonly #catchUp: TotalsCatchUp;

  constructor(copy: PartitionCopy, model: Model, catchUp: TotalsCatchUp) {
    this.#copy = copy;
    this.#model = model;
    this.#catchUp = catchUp;
  }

  /** Whether a projection may have to count events of the removed streams. */
  concerns(entry: RemoveEntry): boolean {
    return this.#projectionsOf(entry).length > 0;
  }

  /** @throws NOT_OWNER, UNAVAILABLE, but never because of a projection */
  async prepare(entry: RemoveEntry, deadlineMs: number): Promise<void> {
    const scope = new PartitionScope(this.#copy);
    await this.#catchUp.reach(scope, this.#projectionsOf(entry), await scope.readIndex(), deadlineMs);
  }

  /** A total by customer goes with its customer, so it need not catch up. */
  #projectionsOf({ aggregateType }: RemoveEntry) {
    return this.#model.projections.filter(
      (one) => !one.isByCustomer && (aggregateType === undefined || one.aggregateType === aggregateType),
    );
  }
}
