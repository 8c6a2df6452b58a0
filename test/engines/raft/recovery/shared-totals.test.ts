import { expect, test } from 'vitest';
import { customerHash } from '../../../../src/core/hash.js';
import { createModel, customer, defineProjection } from '../../../../src/core/model/index.js';
import { HurtStore } from '../../../support/hurt-store.js';
import { anyCall, openTestNode } from '../../../support/open-node.js';
import { anAppend, anEvent } from '../../../support/store-requests.js';
import { waitUntil } from '../../../support/wait-until.js';
import { totalsAt } from '../../../support/wishlist-models.js';

const CUSTOMERS = ['ada', 'bob'];

const count = defineProjection({
  name: 'count',
  version: 1,
  from: { aggregate: customer },
  key: () => 'all',
  initial: 0,
  add: (total) => total + 1,
  merge: (one, other) => one + other,
});

test.each([0, 1])('each event counts once after half %i of a split is recovered', async (half) => {
  const model = createModel([customer], [count]);
  const hurt = new HurtStore(model);
  const start = async () => {
    const node = await openTestNode({ store: hurt.store, model, settings: { partitions: 1 } });
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    return node;
  };
  const node = await start();
  for (const id of CUSTOMERS)
    await node.store.append(anAppend(id, [anEvent('tagged', { tag: 'a' })]), anyCall);
  expect(await totalsAt(node, 'count')).toEqual({ all: 2 });
  const atHash = Math.max(...CUSTOMERS.map((id) => customerHash('', id)));
  await node.admin.splitPartition({ partition: 0, atHash });
  await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
  const key = node.partitions[half]!.scope().keys.checkpoints();
  await node.close();

  await hurt.damage(key);
  const { report } = await hurt.accept();
  expect(report.partitions.filter(({ state }) => state === 'recovered')).toHaveLength(1);
  const recovered = await start();
  const totals = await totalsAt(recovered, 'count').finally(() => recovered.close());
  expect(totals).toEqual({ all: 2 });
});
