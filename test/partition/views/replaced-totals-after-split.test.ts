import { afterEach, expect, test } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { customerHash } from '../../../src/core/hash.js';
import { createModel, customer, defineProjection } from '../../../src/core/model/index.js';
import { dropCheckpoints } from '../../../src/partition/write/save-checkpoints.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';
import { totalsAt } from '../../support/wishlist-models.js';

const CUSTOMERS = ['ada', 'bob'];

const count = (version: number) =>
  defineProjection({
    name: 'count',
    version,
    from: { aggregate: customer },
    key: () => 'all',
    initial: 0,
    add: (total) => total + 1,
    merge: (one, other) => one + other,
  });

let node: RingfoldNode;
afterEach(() => node.close());

test.each([0, 1])('totals that only half %i of a split has dropped are never wrong', async (half) => {
  const store = new MemoryStore();
  const open = (...versions: number[]) =>
    openTestNode({ store, model: createModel([customer], versions.map(count)), settings: { partitions: 1 } });
  const start = async (...versions: number[]) => {
    node = await open(...versions);
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
  };
  const restart = async (...versions: number[]) => {
    await node.close();
    await start(...versions);
  };
  await start(1);
  for (const id of CUSTOMERS)
    await node.store.append(anAppend(id, [anEvent('tagged', { tag: 'a' })]), anyCall);
  expect(await totalsAt(node, 'count')).toEqual({ all: 2 });
  const atHash = Math.max(...CUSTOMERS.map((id) => customerHash('', id)));
  await node.admin.splitPartition({ partition: 0, atHash });
  await waitUntil(() => node.record!.splits.length === 0, 'the split is done');

  await restart(1, 2);
  const isStored = () =>
    node.partitions.every((one) =>
      one
        .scope()
        .checkpoints()
        .keepers.some(({ id }) => id === 'projection/count/2'),
    );
  await waitUntil(async () => (await totalsAt(node, 'count')).all === 2 && isStored(), 'version 2 is built');
  // The node stops after one half has dropped the earlier version, and before the other one does.
  await dropCheckpoints(node.partitions[half]!.scope(), ['projection/count/1'], Number.POSITIVE_INFINITY);

  await restart(1);
  await expect(totalsAt(node, 'count')).rejects.toMatchObject({
    code: 'FOLD_FAILED',
    message: expect.stringContaining('a later version has replaced it'),
  });
  await restart(3);
  expect(await totalsAt(node, 'count')).toEqual({ all: 2 });
});
