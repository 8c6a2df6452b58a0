import { afterEach, expect, test } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { customerHash } from '../../../src/core/hash.js';
import { createModel, customer, defineProjection } from '../../../src/core/model/index.js';
import type { Projection } from '../../../src/core/model/view-types.js';
import { dropCheckpoints } from '../../../src/partition/write/save-checkpoints.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';
import { totalsAt } from '../../support/wishlist-models.js';

const CUSTOMERS = ['ada', 'bob'];

const count = (version: number, retainedOnly = false) =>
  defineProjection({
    name: 'count',
    version,
    from: { aggregate: customer, retainedOnly },
    key: () => 'all',
    initial: 0,
    add: (total) => total + 1,
    merge: (one, other) => one + other,
  });

const REFUSED = { code: 'FOLD_FAILED', message: expect.stringContaining('a version that it has never had') };

let store: MemoryStore;
let node: RingfoldNode;
afterEach(() => node.close());

async function start(...views: Projection[]): Promise<void> {
  node = await openTestNode({ store, model: createModel([customer], views), settings: { partitions: 1 } });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
}

async function restart(...views: Projection[]): Promise<void> {
  await node.close();
  await start(...views);
}

async function countAndSplit(view: Projection): Promise<void> {
  store = new MemoryStore();
  await start(view);
  for (const id of CUSTOMERS)
    await node.store.append(anAppend(id, [anEvent('tagged', { tag: 'a' })]), anyCall);
  expect(await totalsAt(node, 'count')).toEqual({ all: 2 });
  const atHash = Math.max(...CUSTOMERS.map((id) => customerHash('', id)));
  await node.admin.splitPartition({ partition: 0, atHash });
  await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
}

/** Each partition drops a replaced or abandoned view in its own time, and the node may stop between two of them. */
const dropIn = (half: number) =>
  dropCheckpoints(node.partitions[half]!.scope(), ['projection/count/1'], Number.POSITIVE_INFINITY);

test.each([0, 1])(
  'replaced totals that only half %i of a split has dropped are never wrong',
  async (half) => {
    await countAndSplit(count(1));
    await restart(count(1), count(2));
    expect(await totalsAt(node, 'count')).toEqual({ all: 2 });
    await dropIn(half);

    await restart(count(1));
    await expect(totalsAt(node, 'count')).rejects.toMatchObject(REFUSED);
    expect((await node.admin.describeNode(anyCall)).derived).toMatchObject([{ stoppedBy: REFUSED.message }]);
    await restart(count(3));
    expect(await totalsAt(node, 'count')).toEqual({ all: 2 });
  },
);

test.each([0, 1])('abandoned totals fail until the other half than %i has dropped them too', async (half) => {
  const view = count(1, true);
  await countAndSplit(view);
  await restart();
  await dropIn(half);
  await restart(view);
  await expect(totalsAt(node, 'count')).rejects.toMatchObject(REFUSED);

  await restart();
  await dropIn(1 - half);
  await restart(view);
  expect(await totalsAt(node, 'count')).toEqual({ all: 2 });
});
