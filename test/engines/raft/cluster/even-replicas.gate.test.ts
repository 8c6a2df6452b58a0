import { expect, it } from 'vitest';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../../../src/core/feature-levels.js';
import { gapOf } from '../../../core/cluster/placed-clusters.js';
import { MemoryCluster } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { rewriteRecord } from '../../../support/previous-level.js';
import { anAppend, anOrder, appendIdOf, eventsOf, orderIdsOf } from '../../../support/store-requests.js';

const membersOf = (cluster: MemoryCluster) => cluster.nodes[0]!.node.engine.admin.members();

it('four nodes hold six of eight partitions each, give or take one, and own two', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 4, settings: { partitions: 8 } });
  expect(gapOf(membersOf(cluster).map(({ replicas }) => replicas))).toBeLessThanOrEqual(2);
  await cluster.until(
    () => membersOf(cluster).every(({ leaders }) => leaders === 2),
    () => 'two partitions for each node to lead',
  );
});

it('the upgrade spreads a named zone over its hosts, if they have room, and loses no write', async () => {
  const peers = [undefined, 'memory:9001', 'b:9002', 'b:9003', 'c:9004', 'c:9005'];
  await using cluster = await MemoryCluster.start({ nodes: 1, settings: { partitions: 12, zone: 'east' } });
  for (const peer of peers.slice(1)) await cluster.add({}, peer);
  await cluster.settled();
  for (const member of cluster.nodes) await cluster.stop(member);
  for (const { store } of cluster.nodes) {
    await rewriteRecord(store, { featureLevel: PREVIOUS_LEVEL });
    Object.assign(store, { sizeBytes: async () => 1000 });
  }
  await Promise.all(cluster.nodes.map((one, at) => cluster.restart(one, undefined, peers[at])));
  await cluster.settled();
  const { node } = cluster.nodes[0]!;
  const hosts = new Map(membersOf(cluster).map((one) => [one.nodeId, one.addresses.peer.split(':')[0]]));
  const hostCounts = () =>
    node.engine.admin
      .partitions()
      .map(({ replicas }) => new Set(replicas.map((one) => hosts.get(one.nodeId))).size);
  expect(hostCounts()).toContain(2);

  const upgrade = () => node.admin.upgrade({ checkOnly: false }, anyCall);
  cluster.freeBytes = 1000;
  await expect(upgrade()).rejects.toThrow(
    /^the upgrade moves replicas, and node \w+ lacks .* Nothing has changed/,
  );
  expect(node.record!.featureLevel).toBe(PREVIOUS_LEVEL);

  const customers = Array.from({ length: 24 }, (_, at) => `customer-${at}`);
  const orderIds: string[] = [];
  const order = async () => {
    const orderId = `order-${orderIds.length}`;
    orderIds.push(orderId);
    const appends = customers.map((id) =>
      anAppend(id, [anOrder(orderId)], { appendId: appendIdOf(orderIds.length) }),
    );
    await Promise.all(appends.map((append) => cluster.patiently(() => node.store.append(append, anyCall))));
  };
  await order();
  cluster.freeBytes = 2 ** 30;
  const { featureLevel, shares } = await upgrade();
  expect(featureLevel).toBe(FEATURE_LEVEL);
  for (let round = 0; round < 5; round++) await order();
  await cluster.settled();

  expect(hostCounts()).toEqual(Array(12).fill(3));
  const counts = membersOf(cluster).map(({ replicas }) => replicas);
  expect(counts).toEqual(shares!.map(({ partitions }) => partitions));
  expect(gapOf(counts)).toBeLessThanOrEqual(2);
  await cluster.replicasAgree();
  for (const id of customers)
    expect(orderIdsOf(await cluster.patiently(() => eventsOf(node.store, id)))).toEqual(orderIds);
});
