import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { createModel, customer, defineProjection } from '../../../src/core/model/index.js';
import { ROW_KINDS } from '../../../src/partition/rows/row-kinds.js';
import type { RowScan } from '../../../src/ports/storage.js';
import { openTestNode } from '../../support/open-node.js';
import { totalsAt } from '../../support/wishlist-models.js';

const QUERIES_MAX = 20;

/** Lets a test act while a partition looks for truncated streams. */
class WatchedStore extends MemoryStore {
  onScan = async () => {};

  override scan(...given: Parameters<MemoryStore['scan']>): RowScan {
    const scan = super.scan(...given);
    if (given[0].start[1] !== ROW_KINDS.cutVersion) return scan;
    return { next: (rowsMax) => this.onScan().then(() => scan.next(rowsMax)), close: () => scan.close() };
  }
}

test('queries that arrive while the views are loaded do not restart the load', async () => {
  const from = { aggregate: customer };
  const count = defineProjection({ name: 'count', version: 1, from, initial: 0, add: (total) => total + 1 });
  const store = new WatchedStore();
  const model = createModel([customer], [count]);
  const node = await openTestNode({ store, model, settings: { partitions: 1 } });
  const queries: Promise<unknown>[] = [];
  store.onScan = async () => {
    if (queries.length < QUERIES_MAX) queries.push(totalsAt(node, 'count'));
    await nextTurn();
  };
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await totalsAt(node, 'count');
  await Promise.all(queries).finally(() => node.close());
  expect(queries.length).toBeGreaterThan(0);
  expect(queries.length).toBeLessThan(QUERIES_MAX);
});
