import { sourceOrdersIndex } from '../../src/features/reports/source-orders-index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { waitUntil } from './wait-until.js';

/** Waits until an appended order needs no ledger. Just after its start, a node compares every order with one. */
export async function untilOrdersAreIndexed({ partitions }: Pick<RingfoldNode, 'partitions'>): Promise<void> {
  for (const { views, copy } of partitions)
    await waitUntil(async () => {
      // Without appends, only a search makes the index advance.
      await views.reach(sourceOrdersIndex, copy.log.appliedIndex, Number.POSITIVE_INFINITY);
      return !views.mayHaveKey(sourceOrdersIndex, 'no order');
    }, "the index of the sources' orders");
}
