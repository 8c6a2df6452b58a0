import { expect, test } from 'vitest';
import { decodeSplitCopy } from '../../src/codec/replica-rows.js';
import { LEADERSHIP_SETTLE_MS } from '../../src/core/cluster/plan-replica-moves.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, placeOrders, STAYING } from './support/customers.js';
import { ERASE_SOON, GROUP, letViewsRest, ordersOn } from './support/steps.js';

test('a copy for a split goes with its replica, although the row that names it is damaged', async () => {
  const cluster = new Cluster({ settings: { ...ERASE_SOON, partitions: 2 } });
  const [a, second, c] = await cluster.start('a', 'b', 'c');
  const customers = [...STAYING, ...LEAVING];
  for (const customerId of customers) await cluster.run(placeOrders(a, customerId, 'order'));
  await letViewsRest(cluster);

  // One node is slow to copy, so both splits wait while another node has its copies.
  const slowCopies = c.disk.holdScans(({ kind }) => kind === 'appendId');
  for (const partition of [0, 1]) await cluster.run(a.node.admin.splitPartition({ partition }));
  // A new leader would change the other copy. So the owners settle first, and the node that crashes does not lead it.
  await cluster.pass(2 * LEADERSHIP_SETTLE_MS);
  const b = (await cluster.placement(1))[0] === second ? a : second;
  await cluster.until('b has both copies', () => b.disk.rows({ kind: 'splitCopy' }).length === 2);
  const old = b.disk.placeOf(GROUP);
  const rows = b.disk.rows({ kind: 'splitCopy' });
  const damaged = rows.find(({ slot }) => slot === old.slot)!;
  const intact = rows.find((row) => row !== damaged)!;
  const rowsOfCopy = ({ value }: typeof damaged) => b.disk.rows({ slot: decodeSplitCopy(value).slot });
  const intactCopy = rowsOfCopy(intact);
  expect(rowsOfCopy(damaged)).not.toEqual([]);
  expect(intactCopy).not.toEqual([]);

  b.crash();
  b.disk.damage(damaged.key);
  await cluster.run(b.start());
  await cluster.until('the replica is replaced', () => b.disk.placeOf(GROUP).replicaId > old.replicaId);
  await cluster.eventually('its copy is cleared', () => rowsOfCopy(damaged).length === 0);
  await cluster.pass(ERASE_SOON.eraseWithinMs);
  expect(rowsOfCopy(intact), 'the copy of the other partition stays').toEqual(intactCopy);

  slowCopies.end();
  await cluster.eventually('both splits are done', () => b.node.map.inOrder.length === 4);
  await cluster.settle();
  for (const customerId of customers) expect(await ordersOn(cluster, b, customerId)).toEqual(['order']);
});
