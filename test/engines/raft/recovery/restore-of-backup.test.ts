import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { CLUSTER_GROUP } from '../../../../src/engines/raft/group-ids.js';
import type { BackupRow } from '../../../../src/partition/backup/backup-rows.js';
import type { RingfoldNode } from '../../../../src/service/node.js';
import { HurtStore, keysOf, verdictOf } from '../../../support/hurt-store.js';
import * as jobs from '../../../support/job-rounds.js';
import { MemoryCluster } from '../../../support/memory-cluster.js';
import { checkedRowsOf, runBackup } from '../../../support/node-backups.js';
import { anyCall } from '../../../support/open-node.js';
import { raftOf } from '../../../support/raft-node.js';
import { backupRowsOf, RestoreSteps } from '../../../support/restored-rows.js';
import {
  anAppend,
  anOrder,
  appendIdOf,
  aWrite,
  eventsOf,
  orderIdsOf,
} from '../../../support/store-requests.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';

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
    record = raftOf(node).groups.replicas.get(CLUSTER_GROUP)!.keys.record();
  });
  await hurt.damage(record);
  await hurt.accept();
  await hurt.use(expectOrders);
});

it('refuses to continue a backup from before a recovery, which has the rows that were lost', async () => {
  const [hurt, directory] = [new HurtStore(), await temporaryDirectory()];
  const [before, after, next] = ['before', 'after', 'next'].map((name) => join(directory, name));
  await hurt.use(async (node) => {
    for (const orderId of ['a', 'b']) await node.store.append(anAppend('ida', [anOrder(orderId)]), anyCall);
    await runBackup(node, [before!]);
  });
  await hurt.damage(keysOf('ida').commit(1));
  await hurt.accept();
  await hurt.use(async (node) => {
    const { stderr } = await runBackup(node, [after!, '--since', before!]);
    expect(stderr.replace(/\s+/g, ' ')).toMatch(/cannot be continued.*recovered/);
    await runBackup(node, [after!]);
  });
  await hurt.use((node) => runBackup(node, [next!, '--since', after!]));
  await checkedRowsOf(next!);
});

it('restores the backup of a store whose recovery has rebuilt a tombstone', async () => {
  const [hurt, backup] = [new HurtStore(), join(await temporaryDirectory(), 'backup')];
  const removed = anAppend('bob', [anOrder('gone')], { appendId: appendIdOf(1) });
  await hurt.use(async ({ store, partitions }) => {
    await store.append(removed, anyCall);
    await store.remove({ customerId: 'bob' }, anyCall);
    for (const partition of partitions) await jobs.erase(partition);
  });
  await hurt.damage(keysOf('bob').tombstone);
  await hurt.accept();
  await hurt.use((node) => runBackup(node, [backup]));
  await new HurtStore().use(async (node) => {
    await new RestoreSteps(node).all(await checkedRowsOf(backup));
    expect(await node.store.append(removed, anyCall)).toMatchObject({ repeated: true });
  });
});
