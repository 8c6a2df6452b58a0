import { afterEach, describe, expect, it } from 'vitest';
import { CLUSTER_GROUP } from '../../../../src/engines/raft/group-ids.js';
import { sleep } from '../../../../src/ports/clock.js';
import { MemoryCluster } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { raftOf } from '../../../support/raft-node.js';
import { backupRowsOf, RestoreSteps } from '../../../support/restored-rows.js';
import { anAppend, anOrder, stateOf } from '../../../support/store-requests.js';

const CUSTOMERS = Array.from({ length: 16 }, (_, at) => `guest-${at}`);

let cluster: MemoryCluster;
afterEach(() => cluster[Symbol.asyncDispose]());

const first = () => cluster.running[0]!.node;

async function start(nodes: number, replicationFactor: number, customers = CUSTOMERS): Promise<void> {
  cluster = await MemoryCluster.start({ nodes, settings: { partitions: 3, replicationFactor } });
  for (const id of customers) {
    const append = anAppend(id, [anOrder(id)]);
    await cluster.patiently(() => first().store.append(append, anyCall));
  }
}

async function setFactor(factor: number): Promise<void> {
  await cluster.patiently(() => first().admin.setReplicationFactor(factor));
  await cluster.until(
    () => cluster.running.every(({ node }) => node.record?.replicationFactor === factor),
    'all nodes know the factor',
  );
}

async function expectOrders(): Promise<void> {
  for (const id of CUSTOMERS)
    expect((await cluster.patiently(() => stateOf(first().store, id))).state.orders.placed).toBe(1);
}

const votersIn = (replicas: readonly { role: string }[]) =>
  replicas.filter(({ role }) => role === 'voter').length;

async function expectVoters(count: number): Promise<void> {
  await cluster.settled();
  await cluster.replicasAgree();
  await cluster.until(
    async () =>
      (await first().admin.describeCluster()).partitions.every(
        ({ replicas }) => votersIn(replicas) === count,
      ),
    `${count} voters in each partition`,
  );
  await expectOrders();
}

async function move(fromNodeId: string, toNodeId: string): Promise<void> {
  const expected = cluster.holdersOf(0).map((id) => (id === fromNodeId ? toNodeId : id));
  await first().admin.movePartition({ partition: 0, fromNodeId, toNodeId });
  await cluster.until(() => cluster.holdersOf(0).sort().join() === expected.sort().join(), 'the move');
  await cluster.settled();
}

const nodeWithoutReplica = () => cluster.running.find(({ id }) => !cluster.holdersOf(0).includes(id))!.id;

describe('a changed replication factor', () => {
  it('applies to the partitions, while the cluster group keeps five voters', async () => {
    await start(5, 1);
    for (const factor of [5, 3, 1, 3]) {
      await setFactor(factor);
      await expectVoters(factor);
      expect(votersIn(raftOf(first()).groups.table.get(CLUSTER_GROUP)!.configuration.replicas)).toBe(5);
    }
  });

  it('survives a restart with the old option, and waits for enough nodes', async () => {
    await start(2, 1);
    await setFactor(3);
    await expectVoters(2);
    for (const member of cluster.nodes) await cluster.stop(member);
    for (const member of cluster.nodes) await cluster.restart(member);
    await cluster.add();
    await expectVoters(3);
  });

  it('does not leave the only replica on a node that is known to be down', async () => {
    await start(3, 1);
    const down = cluster.leaderOf(0)!;
    await setFactor(3);
    await expectVoters(3);
    await cluster.crash(down);
    // A leader takes a follower for live until it has been silent for an election timeout.
    await sleep(cluster.clock, 1000);
    await setFactor(1);
    expect(raftOf(first()).placement.current).toContainEqual([down.id]);
    await sleep(cluster.clock, 10_000);
    await expectOrders();
    await cluster.restart(down);
    await expectVoters(1);
  });

  it.each([
    [1, 3],
    [3, 1],
  ])('goes from %i to %i during splits', async (from, to) => {
    await start(3, from);
    const splits = [0, 1, 2].map((partition) => first().admin.splitPartition({ partition }));
    await Promise.all([...splits, setFactor(to)]);
    await cluster.until(
      () => first().record!.partitions.length === 6 && first().record!.splits.length === 0,
      'the splits',
    );
    await expectVoters(to);
  });

  it.each([
    [1, 3],
    [3, 1],
  ])('goes from %i to %i during a restore', async (from, to) => {
    await start(1, 1);
    const rows = await backupRowsOf(cluster.nodes[0]!);
    await cluster[Symbol.asyncDispose]();
    await start(3, from, []);
    const restore = new RestoreSteps(cluster.nodes[0]!);
    await restore.begin();
    await restore.send(rows.slice(0, 10));
    await setFactor(to);
    await cluster.settled();
    await restore.all(rows);
    await expectVoters(to);
  });

  it.each([0, 1, 2])(
    'keeps a replica that was moved to node %i by hand, and can move it again',
    async (at) => {
      await start(4, 1);
      const [holder] = cluster.holdersOf(0);
      const target = cluster.nodes.filter(({ id }) => id !== holder)[at]!.id;
      await move(holder!, target);
      await setFactor(3);
      await expectVoters(3);
      expect(cluster.holdersOf(0)).toContain(target);
      await move(target, nodeWithoutReplica());
    },
  );

  it('can move a replica to a node whose moved replica was deleted', async () => {
    await start(4, 3);
    const target = nodeWithoutReplica();
    await move(raftOf(first()).placement.current[0]!.at(-1)!, target);
    await setFactor(1);
    await expectVoters(1);
    await move(cluster.holdersOf(0)[0]!, target);
  });
});
