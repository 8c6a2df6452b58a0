import { decodeCursor } from '../../codec/checkpoint.js';
import { customerHash } from '../../core/hash.js';
import type { Model } from '../../core/model/model.js';
import type { Projection } from '../../core/model/view-types.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { hasSharedTotals } from '../../core/stream/checkpoints-chunk.js';
import type { RemoveEntry } from '../../core/stream/log-entry.js';
import { type CustomerRecord, headOf, type StreamHead } from '../../core/stream/records.js';
import { firstUnreadRevision } from '../consumers/stream-reads.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import { customerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { idOf } from '../views/derive-step.js';
import type { TotalsCatchUp } from './totals-catch-up.js';

export interface RemovalEnvironment {
  model: Model;
}

/**
 * What the leader does for the shared totals before it proposes a removal: it lets the projections catch up, and adds
 * to the entry how far each has come. A total by customer needs neither, because it goes with its customer.
 */
export class Removals {
  readonly #copy: PartitionCopy;
  readonly #environment: RemovalEnvironment;
  readonly #catchUp: TotalsCatchUp;

  constructor(copy: PartitionCopy, environment: RemovalEnvironment, catchUp: TotalsCatchUp) {
    this.#copy = copy;
    this.#environment = environment;
    this.#catchUp = catchUp;
  }

  /** Returns the complete entry if no projection counts the removed streams. Otherwise the removal needs `run`. */
  withoutTotals(entry: RemoveEntry): RemoveEntry | undefined {
    const isCounted = this.#projectionsOf(entry).length + this.#recordsOf(entry).length > 0;
    return isCounted ? undefined : { ...entry, counted: [] };
  }

  /** @throws NOT_OWNER, UNAVAILABLE, and what `propose` throws; but never because of a projection */
  async run<Result>(
    entry: RemoveEntry,
    deadlineMs: number,
    propose: (entry: RemoveEntry) => Promise<Result>,
  ): Promise<Result> {
    const scope = new PartitionScope(this.#copy);
    await scope.readIndex();
    const before = await customerOf(scope, entry);
    const projections = this.#projectionsOf(entry).filter((one) => headOf(before, one.aggregateType));
    const caughtUp = await this.#catchUp.reach(scope, projections, scope.appliedIndex, deadlineMs);
    return await scope.countFence.remove(scope, entry.customerId, async (isStill) => {
      if (!isStill) return await propose(entry);
      const customer = await customerOf(scope, entry);
      const hasCountedAll = ({ id }: CheckpointRecord, { aggregateType, lastRevision }: StreamHead) =>
        caughtUp.some((one) => idOf(one) === id) &&
        headOf(before, aggregateType)?.lastRevision === lastRevision;
      const counted = [];
      for (const record of this.#recordsOf(entry)) {
        const head = headOf(customer, record.aggregateType);
        if (head === undefined) continue;
        const endRevision = hasCountedAll(record, head)
          ? head.lastRevision + 1
          : await firstUnreadRevision(
              scope,
              { ...head, customerId: entry.customerId },
              decodeCursor(record.cursor),
            );
        counted.push({ checkpoint: record.number, endRevision });
      }
      return await propose({ ...entry, counted });
    });
  }

  #projectionsOf(entry: RemoveEntry): Projection[] {
    return this.#environment.model.projections.filter((one) => !one.isByCustomer && concerns(entry, one));
  }

  /** These include the projections that the model lacks, since they may return. */
  #recordsOf(entry: RemoveEntry): CheckpointRecord[] {
    const { keepers } = this.#copy.guard(() => this.#copy.checkpoints.published());
    return keepers.filter((one) => hasSharedTotals(one) && concerns(entry, one));
  }
}

function concerns({ aggregateType }: RemoveEntry, view: { aggregateType: string }): boolean {
  return aggregateType === undefined || aggregateType === view.aggregateType;
}

function customerOf(
  scope: PartitionScope,
  { space, customerId }: RemoveEntry,
): CustomerRecord | undefined | Promise<CustomerRecord | undefined> {
  const address = customerAddress(space, customerId, customerHash(space, customerId));
  return withRows(
    scope,
    () => scope.customer(address),
    (hold) => scope.holdCustomer(address, hold),
  );
}
