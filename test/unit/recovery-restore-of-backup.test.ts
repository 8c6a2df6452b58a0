import { beforeAll, expect, it } from 'vitest';
import type { RingfoldNode } from '../../src/node/node.js';
import { CLUSTER_GROUP } from '../../src/node/partition-directory.js';
import type { BackupRow } from '../../src/partition/backup/backup-rows.js';
import { HurtStore, keysOf, verdictOf } from '../support/hurt-store.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { backupRowsOf, RestoreSteps } from '../support/restored-rows.js';
import { anAppend, anOrder, aWrite, eventsOf, orderIdsOf } from '../support/store-requests.js';

const HEALTHY = { healthy: true, lost: {} };
let rows: BackupRow[];

beforeAll(async () => {
  await using source = await MemoryCluster.start({ nodes: 1 });
  const { store } = source.nodes[0]!.node;
  for (const orderId of ['a', 'b', 'c']) await store.append(anAppend('ida', [anOrder(orderId)]), anyCall);
  await store.write(aWrite('ida', [{ name: 'seat', value: '3C' }]), anyCall);
  rows = await backupRowsOf(source.nodes[0]!);
});

const expectOrders = async ({ store }: RingfoldNode) =>
  expect(orderIdsOf(await eventsOf(store, 'ida'))).toEqual(['a', 'b', 'c']);

it('finds no loss in a restore that broke off, which then continues over a damaged row', async () => {
  const hurt = new HurtStore();
  await hurt.use(async (node) => {
    await new RestoreSteps(node).begin();
    await new RestoreSteps(node).send(rows.slice(0, 3));
  });
  const report = await hurt.look();
  expect(verdictOf(report)).toEqual(HEALTHY);
  expect(report.findings[0]!.what).toContain('run `ringfold restore` again');
  await hurt.damage(keysOf('ida').commit(0));
  expect((await hurt.accept()).report.lost).toEqual({});
  await hurt.use(async (node) => {
    await new RestoreSteps(node).all(rows);
    await expectOrders(node);
  });
  expect(verdictOf(await hurt.look())).toEqual(HEALTHY);
});

it('keeps a restored store open when the record of its cluster is lost', async () => {
  const hurt = new HurtStore();
  let record!: Buffer;
  await hurt.use(async (node) => {
    await new RestoreSteps(node).all(rows);
    record = node.groups.replicas.get(CLUSTER_GROUP)!.keys.record();
  });
  await hurt.damage(record);
  await hurt.accept();
  await hurt.use(expectOrders);
});
