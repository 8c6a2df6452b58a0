/** A job that may not run costs nothing meanwhile. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import type { Partition } from '../../../src/partition/partition.js';
import { Cluster } from '../../scenarios/support/cluster.js';
import { GROUP, hasEvents, placeOrder } from '../../scenarios/support/steps.js';
import { anyCall } from '../../support/open-node.js';

test('a copy that could not be opened does not stay in memory', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  await placeOrder(cluster, a, 'ada', 'first');
  const b = cluster.add('b');
  const partitionMessages = cluster.network.drop(({ group }) => group === GROUP);
  await cluster.run(b.start());
  await cluster.run(b.node.joined);
  const copies: WeakRef<Partition['copy']>[] = [];
  const { local } = b.node;
  const create = local.create.bind(local);
  local.create = (...parameters) => {
    const partition = create(...parameters);
    copies.push(new WeakRef(partition.copy));
    return partition;
  };

  const failedRead = b.disk.failReads(
    ({ kind, slot }) => kind === 'replicaState' && slot === b.disk.placeOf(GROUP).slot,
  );
  partitionMessages.end();
  await cluster.until('three attempts have failed', () => copies.length > 3);
  failedRead.end();
  await cluster.eventually('the replica is opened and filled', () => hasEvents(b));
  await cluster.settle();

  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(copies.slice(0, 3).map((copy) => copy.deref() === undefined)).toEqual([true, true, true]);
});

test('partitions that a restore has closed set no more timers than open ones', async () => {
  const cluster = new Cluster({ settings: { partitions: 16 } });
  const [a] = await cluster.start('a');
  const timersInTenSeconds = async () => {
    const before = cluster.time.eventCount;
    await cluster.pass(10_000);
    return cluster.time.eventCount - before;
  };
  const whileOpen = await timersInTenSeconds();

  const begin = { kind: 'begin', restoreId: 'monday', indexBase: 1000, versionsUntil: 1000 } as const;
  await cluster.run(a.node.restores.restoreBackup(begin, anyCall));
  expect(a.node.local.served()).toEqual([]);

  expect(await timersInTenSeconds()).toBeLessThanOrEqual(whileOpen);
});
