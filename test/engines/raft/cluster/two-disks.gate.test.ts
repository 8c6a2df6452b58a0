import { describe, expect, it } from 'vitest';
import { findingsOf } from '../../../../src/cli/status/findings.js';
import { FEATURE_LEVEL } from '../../../../src/core/feature-levels.js';
import { shortId } from '../../../../src/core/short-id.js';
import { CLUSTER_GROUP } from '../../../../src/engines/raft/group-ids.js';
import { sleep } from '../../../../src/ports/clock.js';
import { HurtStore } from '../../../support/hurt-store.js';
import { MemoryCluster, type MemoryNode } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { rewriteRecord } from '../../../support/previous-level.js';
import { raftOf } from '../../../support/raft-node.js';
import { anAppend, anOrder, eventsOf, orderIdsOf } from '../../../support/store-requests.js';

const CUSTOMERS = ['ada', 'bob', 'cleo', 'dora', 'eve', 'finn', 'gus', 'hal'];
/** Many election timeouts. */
const A_WHILE_MS = 2000;

const start = (nodes: number, replicationFactor = 3) =>
  MemoryCluster.start({ nodes, settings: { partitions: 4, replicationFactor } });

async function order({ node, cluster }: MemoryNode, orderId: string): Promise<void> {
  for (const id of CUSTOMERS)
    await cluster.patiently(() => node.store.append(anAppend(id, [anOrder(orderId)]), anyCall));
}

/** Tries an append for each customer, and counts the acknowledged ones. */
async function acknowledgedBy({ node, cluster }: MemoryNode): Promise<number> {
  const context = { ...anyCall, deadlineMs: cluster.clock.monotonicMs() + A_WHILE_MS };
  const results = await Promise.allSettled(
    CUSTOMERS.map((id) => node.store.append(anAppend(id, [anOrder('alone')]), context)),
  );
  return results.filter(({ status }) => status === 'fulfilled').length;
}

async function findingsAt({ node, cluster }: MemoryNode): Promise<Record<string, string>> {
  const view = await node.admin.describeCluster();
  const members = view.members.map((member) => {
    const other = cluster.byId(member.nodeId);
    const described = other.isRunning ? other.node.admin.describeThisNode() : undefined;
    return { member, node: described, error: undefined, modelLacks: undefined };
  });
  return Object.fromEntries(findingsOf({ ...view, members }).map(({ kind, message }) => [kind, message]));
}

/** The voters of the cluster group, and then those of each partition. */
function voterCounts({ node }: MemoryNode): number[] {
  const groups = [CLUSTER_GROUP, ...node.map.ranges.map((_, partition) => partition + 1)];
  const replicasOf = (group: number) => raftOf(node).groups.table.get(group)?.configuration.replicas ?? [];
  return groups.map((group) => replicasOf(group).filter(({ role }) => role === 'voter').length);
}

const haveVoters = (member: MemoryNode, count: number) =>
  member.cluster.until(
    () => voterCounts(member).every((voters) => voters === count),
    () => `${count} voters in each group, not ${voterCounts(member)}`,
  );

async function drain({ node, cluster }: MemoryNode, { id }: MemoryNode): Promise<void> {
  await cluster.patiently(() => node.admin.drain(id));
}

describe('two nodes', () => {
  it.each([0, 1])('acknowledge no write from one disk after a drain, if node %i is cut off', async (at) => {
    await using cluster = await start(3);
    const [frozen, other, drained] = [cluster.nodes[at]!, cluster.nodes[1 - at]!, cluster.nodes[2]!];
    await drain(other, drained);
    await cluster.until(() => drained.removedBy !== undefined, 'the node has left');
    await cluster.settled();
    await haveVoters(other, 2);
    expect((await findingsAt(other)).no_tolerance).toContain('If either stops, the whole cluster stops');
    cluster.isolate(frozen);
    expect(await acknowledgedBy(other)).toBe(0);
    cluster.network.heal();
    await order(other, 'together');
  });

  it('lose no acknowledged write with either disk, and `status` names the way out', async () => {
    await using cluster = await start(3);
    const [lost, left, drained] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
    await drain(left, drained);
    await cluster.until(() => drained.removedBy !== undefined, 'the node has left');
    await order(lost, '1');
    await cluster.crash(lost);
    await sleep(cluster.clock, A_WHILE_MS);
    const wayOut = `\`ringfold recover --force-new-cluster\` on node ${shortId(left.id)}`;
    expect((await findingsAt(left)).no_majority).toContain(wayOut);
    await cluster.stop(left);
    await cluster.restart(left);
    expect(Object.values(await findingsAt(left)).join()).toContain(wayOut);
    await cluster.crash(left);
    for (const { store } of [lost, left]) {
      const alone = new HurtStore(undefined, store);
      alone.isNewCluster = true;
      await alone.accept();
      await alone.use(async (node) => {
        for (const id of CUSTOMERS) expect(orderIdsOf(await eventsOf(node.store, id))).toEqual(['1']);
      });
    }
  });

  it('keep a draining third one while either of them is down', async () => {
    await using cluster = await start(3);
    const [first, down, drained] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
    await cluster.crash(down);
    await drain(first, drained);
    await sleep(cluster.clock, 5 * A_WHILE_MS);
    expect(voterCounts(first)).toEqual([3, 3, 3, 3, 3]);
    await order(first, '1');
    expect((await findingsAt(first)).drain_waits).toContain(`waits for node ${shortId(down.id)}`);
    await cluster.restart(down);
    await cluster.until(() => drained.removedBy !== undefined, 'the node has left');
    await haveVoters(first, 2);
  });

  it('both vote while a third one is still missing its replicas', async () => {
    await using cluster = await start(1);
    const [first] = cluster.nodes as [MemoryNode];
    const { catalog } = first.node.engine;
    const absent = { ...catalog.record!.members[0]!, nodeId: 'absent' };
    const addresses = { client: 'absent:1', control: 'absent:2', peer: 'absent:3' };
    await cluster.patiently(() => catalog.propose({ kind: 'join', member: { ...absent, addresses } }));
    await cluster.add();
    await haveVoters(first, 2);
  });

  it('go on with half of the partitions if the replication factor is 1', async () => {
    await using cluster = await start(2, 1);
    const [first, second] = cluster.nodes as [MemoryNode, MemoryNode];
    await haveVoters(first, 1);
    await cluster.crash(second);
    expect(await acknowledgedBy(first)).toBeGreaterThan(0);
  });
});

describe('nodes without a zone', () => {
  /** The first node is on the host `memory`. */
  async function startOn(...hosts: string[]): Promise<MemoryCluster> {
    const cluster = await MemoryCluster.start({ nodes: 1, settings: { partitions: 8 } });
    for (const [at, host] of hosts.entries()) await cluster.add({}, `${host}:${9000 + at}`);
    await cluster.settled();
    return cluster;
  }

  function hostCounts({ node }: MemoryNode): number[] {
    const { admin } = node.engine;
    const hosts = new Map(admin.members().map((one) => [one.nodeId, one.addresses.peer.split(':')[0]]));
    return admin
      .partitions()
      .map(({ replicas }) => new Set(replicas.map((one) => hosts.get(one.nodeId))).size);
  }

  it('of level 11 spread over their hosts only with the upgrade, and if each has room for its share', async () => {
    const hosts = ['memory', 'memory', 'b', 'b', 'b', 'c'];
    await using cluster = await startOn(...hosts);
    for (const member of cluster.nodes) await cluster.stop(member);
    for (const { store } of cluster.nodes) {
      await rewriteRecord(store, { featureLevel: 11 });
      Object.assign(store, { sizeBytes: async () => 1000 });
    }
    const peerAddresses = [undefined, ...hosts.map((host, at) => `${host}:${9000 + at}`)];
    await Promise.all(cluster.nodes.map((one, at) => cluster.restart(one, undefined, peerAddresses[at])));
    await cluster.settled();
    const [first, lone] = [cluster.nodes[0]!, cluster.nodes[6]!];
    const upgrade = (checkOnly: boolean) => first.node.admin.upgrade({ checkOnly }, anyCall);
    expect(Math.min(...hostCounts(first))).toBeLessThan(3);

    cluster.freeBytes = 1000;
    const share = (await upgrade(true)).shares!.find(({ nodeId }) => nodeId === lone.id)!;
    expect(share.partitions).toBe(8);
    expect(share.addedBytes).toBeGreaterThan(0);
    expect(share.lackingBytes).toBe(100 * 2 ** 20 + share.addedBytes - 1000);
    await expect(upgrade(false)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringMatching(/lacks 100.* MiB for its share\. Nothing has changed/),
    });

    cluster.freeBytes = 2 ** 30;
    await cluster.crash(lone);
    await expect(upgrade(false)).rejects.toThrow(
      `node ${shortId(lone.id)} does not say how much room it has`,
    );
    expect(first.node.record!.featureLevel).toBe(11);

    await cluster.restart(lone, undefined, 'c:9005');
    expect((await cluster.patiently(() => upgrade(false))).featureLevel).toBe(FEATURE_LEVEL);
    await cluster.settled();
    expect(hostCounts(first)).toEqual(Array(8).fill(3));
    expect(await findingsAt(first)).not.toHaveProperty('critical_zone');
  });

  it('are reported if a partition cannot survive the loss of a host', async () => {
    await using cluster = await startOn('b', 'b');
    const [first] = cluster.nodes as [MemoryNode];
    expect((await findingsAt(first)).critical_zone).toBe(
      'losing host b would stop 8 partitions (0-7). Run nodes on at least three hosts',
    );
  });
});
