import { describe, expect, it } from 'vitest';
import { MemoryLogFiles } from '../../../../src/adapters/memory/memory-log-files.js';
import { oldCopyFindings } from '../../../../src/cli/status/old-copy-findings.js';
import { STARTS_KEPT_MAX } from '../../../../src/core/raft/disk-history.js';
import { shortId } from '../../../../src/core/short-id.js';
import { sleep } from '../../../../src/ports/clock.js';
import {
  MemoryCluster,
  type MemoryClusterOptions,
  type MemoryNode,
} from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { raftOf } from '../../../support/raft-node.js';
import { SortedStore } from '../../../support/sorted-store.js';
import { anAppend, anOrder, stateOf } from '../../../support/store-requests.js';

const CUSTOMERS = ['ada', 'bob', 'cleo', 'dora', 'eve', 'finn'];
const FOUND = CUSTOMERS.map(() => 'found');
/** Many election timeouts, and longer than a witness waits before it stores what it has seen. */
const A_WHILE_MS = 1500;

class RevertibleDisk extends SortedStore {
  #log = new MemoryLogFiles();

  logFiles(): MemoryLogFiles {
    return this.#log;
  }

  /** Copies the disk, also of a running node. Returns a function that puts the copy back while the node is stopped. */
  async copy(): Promise<() => Promise<void>> {
    const rows = this.image();
    const segments = await Promise.all([this.#log.read(0), this.#log.read(1)]);
    return async () => {
      await this.open();
      const batch = this.batch();
      for (const [key] of this.image()) batch.delete(Buffer.from(key, 'latin1'));
      for (const [key, value] of rows) batch.put(Buffer.from(key, 'latin1'), value);
      await batch.write();
      await this.close();
      this.#log = new MemoryLogFiles();
      for (const segment of [0, 1] as const) await this.#log.write(segment, 0, segments[segment]);
    };
  }
}

function start(nodes: number, settings: MemoryClusterOptions['settings'] = {}) {
  const makeStore = () => new RevertibleDisk();
  return MemoryCluster.start({ nodes, settings: { partitions: 2, ...settings }, makeStore });
}

const copyOf = ({ store }: MemoryNode) => (store as RevertibleDisk).copy();
const isOld = ({ node }: MemoryNode) => node.engine.health.messageOf('old_copy') !== undefined;
const verdictsOf = ({ logger }: MemoryNode) =>
  logger.lines.filter((line) => line.includes('has seen a later'));

async function order({ node, cluster }: MemoryNode, customerIds = CUSTOMERS): Promise<void> {
  for (const id of customerIds)
    await cluster.patiently(() => node.store.append(anAppend(id, [anOrder('1')]), anyCall));
}

async function statuses({ node, cluster }: MemoryNode, customerIds = CUSTOMERS): Promise<string[]> {
  const lookUp = async (id: string) => (await cluster.patiently(() => stateOf(node.store, id))).result.status;
  return await Promise.all(customerIds.map(lookUp));
}

function findingsAt({ cluster, node }: MemoryNode) {
  const { admin, catalog } = node.engine;
  const members = admin.members().map((member) => {
    const view = cluster.byId(member.nodeId).node.admin.describeThisNode();
    return { member, node: view, error: undefined, modelLacks: undefined };
  });
  const { clusterId, replicationFactor, featureLevel } = catalog.record!;
  const partitions = admin.partitions();
  return oldCopyFindings({
    clusterId,
    nodeId: node.nodeId,
    replicationFactor,
    featureLevel,
    members,
    partitions,
  });
}

/** Leaves A and C stopped with writes that B has missed, and C's disk as it was before them. */
async function loseWritesOfC(cluster: MemoryCluster, copied: 'stopped' | 'running') {
  const [a, b, c] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
  await order(a, ['gone']);
  await cluster.replicasAgree();
  if (copied === 'stopped') await cluster.stop(c);
  const revert = await copyOf(c);
  if (copied === 'stopped') await cluster.restart(c);
  await cluster.settled();
  await order(a, ['early']);
  await sleep(cluster.clock, A_WHILE_MS);
  await cluster.crash(b);
  await order(a);
  await cluster.patiently(() =>
    a.node.store.remove({ customerId: 'gone', aggregateType: 'customer' }, anyCall),
  );
  await Promise.all([cluster.crash(a), cluster.crash(c)]);
  const undo = await copyOf(c);
  await revert();
  return { a, b, c, undo };
}

async function expectNoAnswers(cluster: MemoryCluster): Promise<void> {
  await sleep(cluster.clock, A_WHILE_MS);
  expect([cluster.leaderOf(0), cluster.leaderOf(1)]).toEqual([undefined, undefined]);
  for (const { node } of cluster.running)
    await expect(stateOf(node.store, 'ada')).rejects.toMatchObject({
      code: expect.stringMatching(/^(UNAVAILABLE|NOT_OWNER)$/),
    });
}

async function expectWholeAgain(cluster: MemoryCluster): Promise<void> {
  await cluster.until(() => !cluster.nodes.some(isOld), 'the old replicas are gone');
  await cluster.settled();
  await cluster.replicasAgree();
  for (const member of cluster.nodes) expect(await statuses(member)).toEqual(FOUND);
}

describe('a node on an old copy of its data directory', () => {
  it.each(['stopped', 'running'] as const)(
    'elects nobody with a node that lacks acknowledged writes, if it was copied while %s',
    async (copied) => {
      await using cluster = await start(3);
      const { a, b, c } = await loseWritesOfC(cluster, copied);
      await cluster.restart(b);
      await cluster.restart(c);
      await expectNoAnswers(cluster);
      expect([isOld(b), isOld(c)]).toEqual([false, true]);
      expect(c.node.readiness).toMatchObject({ isReady: false, isPartlyReady: false });
      expect(c.node.partitions).toEqual([]);

      await cluster.restart(a);
      await expectWholeAgain(cluster);
      expect(await statuses(c, ['gone'])).toEqual(['removed']);
      expect(cluster.nodes.map((member) => verdictsOf(member).length)).toEqual([0, 0, 1]);
    },
  );

  it('remembers the verdict without its witness', async () => {
    await using cluster = await start(3);
    const { a, b, c } = await loseWritesOfC(cluster, 'stopped');
    await cluster.restart(b);
    await cluster.restart(c);
    await expectNoAnswers(cluster);
    await Promise.all([cluster.crash(b), cluster.crash(c)]);
    await cluster.restart(c);
    expect(isOld(c)).toBe(true);
    await cluster.restart(b);
    await expectNoAnswers(cluster);

    await cluster.restart(a);
    await expectWholeAgain(cluster);
    expect(verdictsOf(c)).toHaveLength(1);
  });

  it('works again when its current directory is put back in time', async () => {
    await using cluster = await start(3);
    const { b, c, undo } = await loseWritesOfC(cluster, 'stopped');
    await cluster.restart(b);
    await cluster.restart(c);
    await expectNoAnswers(cluster);
    await cluster.crash(c);
    await undo();
    await cluster.restart(c);
    expect(await statuses(b)).toEqual(FOUND);
    expect(verdictsOf(c)).toHaveLength(1);
  });

  it('is noticed after more starts in vain than it can remember', async () => {
    await using cluster = await start(3);
    const { b, c } = await loseWritesOfC(cluster, 'running');
    for (let count = 0; count <= STARTS_KEPT_MAX; count++) {
      await cluster.restart(c);
      await cluster.crash(c);
    }
    await cluster.restart(b);
    await cluster.restart(c);
    await expectNoAnswers(cluster);
    expect(isOld(c)).toBe(true);
  });

  it('gives up its only vote if the copy dates from before the other voters joined', async () => {
    await using cluster = await start(1);
    const [founder] = cluster.nodes as [MemoryNode];
    const revert = await copyOf(founder);
    await cluster.add();
    await cluster.add();
    await cluster.settled();
    await order(founder);
    await cluster.crash(founder);
    await revert();
    await cluster.restart(founder);
    await cluster.until(() => verdictsOf(founder).length > 0, 'the verdict');
    await expectWholeAgain(cluster);
  });

  it('gets new replicas of partitions that it does not remember', async () => {
    await using cluster = await start(3);
    const [a, , c] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
    const revert = await copyOf(c);
    await order(a);
    await a.node.admin.splitPartition({ partition: 0 });
    await cluster.until(() => c.node.partitions.length === 3, 'the split');
    await cluster.settled();
    await cluster.crash(c);
    await revert();
    await cluster.restart(c);
    await cluster.until(
      () => verdictsOf(c).length > 0 && c.node.partitions.length === 3,
      'three new replicas',
    );
    await expectWholeAgain(cluster);
    for (const { replicaId } of c.node.engine.admin.localCopies()) expect(replicaId).toBeGreaterThan(3);
  });

  it('gets new replicas while another of its partitions has no majority', async () => {
    await using cluster = await start(5, { partitions: 8 });
    const [, , , down, old] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode, MemoryNode, MemoryNode];
    const held = old.node.partitions.map(({ number }) => number);
    const free = held.filter((partition) => !cluster.holdersOf(partition).includes(down.id));
    expect(free.length).toBeGreaterThan(0);
    expect(free.length).toBeLessThan(held.length);
    await cluster.stop(old);
    const revert = await copyOf(old);
    await cluster.restart(old);
    await cluster.settled();
    await Promise.all([cluster.crash(old), cluster.crash(down)]);
    await revert();
    await cluster.restart(old);
    await cluster.until(() => isOld(old), 'the verdict');
    await cluster.until(() => old.node.partitions.length === free.length, 'the new replicas');
    expect(isOld(old)).toBe(true);
  });

  it('stops a cluster of two, whose other node keeps the later writes', async () => {
    await using cluster = await start(2);
    const [old, other] = cluster.nodes as [MemoryNode, MemoryNode];
    const revert = await copyOf(old);
    await order(other);
    await sleep(cluster.clock, A_WHILE_MS);
    await cluster.crash(old);
    const current = await copyOf(old);
    await revert();
    await cluster.restart(old);
    await cluster.until(() => isOld(old), 'the verdict');
    await sleep(cluster.clock, A_WHILE_MS);
    expect(findingsAt(other)).toMatchObject([{ kind: 'old_copies_block' }]);
    await cluster.crash(old);
    await current();
    await cluster.restart(old);
    expect(await statuses(old)).toEqual(FOUND);
  });

  it('serves and warns as the only voter, with a replication factor of 1', async () => {
    await using cluster = await start(3, { replicationFactor: 1 });
    const voter = cluster.leaderOf(cluster.partitionOf('ada'))!;
    await order(voter);
    await cluster.stop(voter);
    const revert = await copyOf(voter);
    await cluster.restart(voter);
    await cluster.settled();
    await cluster.crash(voter);
    await revert();
    await cluster.restart(voter);
    await cluster.until(() => verdictsOf(voter).length > 0, 'the verdict');
    await expectWholeAgain(cluster);
    expect(verdictsOf(voter)[0]).toContain('whose later writes are lost');
    expect(findingsAt(voter)).toMatchObject([
      { severity: 'warning', kind: 'rolled_back', nodeIds: [voter.id] },
    ]);
  });

  it('leaves a partition alone that has moved to another only voter since the copy', async () => {
    await using cluster = await start(1, { partitions: 4, replicationFactor: 1 });
    const [founder] = cluster.nodes as [MemoryNode];
    const revert = await copyOf(founder);
    const other = await cluster.add();
    await cluster.add();
    await cluster.settled();
    await order(other);
    const moved = CUSTOMERS.filter((id) => cluster.leaderOf(cluster.partitionOf(id)) !== founder);
    expect(moved).not.toEqual([]);
    await cluster.crash(founder);
    await revert();
    await cluster.restart(founder);
    await cluster.until(() => verdictsOf(founder).length > 0, 'the verdict');
    await sleep(cluster.clock, 2 * A_WHILE_MS);
    for (const member of cluster.nodes)
      expect(await statuses(member, moved)).toEqual(moved.map(() => 'found'));
    const led = founder.node.partitions.map(({ number }) => number).sort();
    expect(founder.node.engine.admin.rolledBackPartitions).toEqual(led);
  });

  it('stops, and leaves the later rows alone, if the copy does not know the other of two nodes', async () => {
    await using cluster = await start(1);
    const [founder] = cluster.nodes as [MemoryNode];
    const revert = await copyOf(founder);
    const other = await cluster.add();
    await cluster.settled();
    await cluster.crash(founder);
    await revert();
    await cluster.restart(founder);
    await cluster.until(() => isOld(founder), 'the verdict');
    await sleep(cluster.clock, A_WHILE_MS);
    expect(other.node.partitions.map(({ quarantine }) => quarantine)).toEqual([undefined, undefined]);
    for (const member of cluster.nodes)
      expect(findingsAt(member)).toMatchObject([{ kind: 'old_copies_block' }]);
  });

  it('names a partition that was split off since the copy, and has no other voter', async () => {
    await using cluster = await start(3, { replicationFactor: 1 });
    const voter = cluster.leaderOf(0)!;
    const revert = await copyOf(voter);
    const { child } = await voter.node.admin.splitPartition({ partition: 0 });
    await cluster.until(() => cluster.leaderOf(child) !== undefined, 'the split');
    await cluster.settled();
    // The placement evens out the nodes, so it may have taken a half away.
    for (const partition of [0, child]) {
      const fromNodeId = cluster.leaderOf(partition)!.id;
      if (fromNodeId !== voter.id)
        await voter.node.admin.movePartition({ partition, fromNodeId, toNodeId: voter.id });
    }
    await cluster.until(() => [0, child].every((one) => cluster.leaderOf(one) === voter), 'the moves');
    await cluster.settled();
    await cluster.crash(voter);
    await revert();
    await sleep(cluster.clock, A_WHILE_MS);
    await cluster.restart(voter);
    await cluster.until(() => verdictsOf(voter).length > 0 && !isOld(voter), 'a new record');
    const witness = cluster.nodes.find((member) => member !== voter)!;
    expect(findingsAt(witness).at(-1)?.message).toContain(`The copy lacks partition ${child}, so restore`);
  });

  it('keeps its rows, and has `status` name the way out, if all nodes return to different moments', async () => {
    await using cluster = await start(3);
    const reverts: (() => Promise<void>)[] = [];
    for (const [number, member] of cluster.nodes.entries()) {
      reverts.push(await copyOf(member));
      await order(member, [`customer-${number}`]);
      await sleep(cluster.clock, A_WHILE_MS);
    }
    await Promise.all(cluster.nodes.map((member) => cluster.crash(member)));
    for (const revert of reverts) await revert();
    for (const member of cluster.nodes) await cluster.restart(member);
    await expectNoAnswers(cluster);

    expect(cluster.nodes.map(isOld)).toEqual([true, true, false]);
    for (const member of cluster.nodes) {
      expect(raftOf(member.node).groups.replicas.places.groups()).toHaveLength(3);
      expect(findingsAt(member)).toMatchObject([
        {
          kind: 'old_copies_block',
          message: expect.stringMatching(`recover --force-new-cluster.* ${shortId(cluster.nodes[2]!.id)} `),
        },
      ]);
    }
  });
});

describe('a node on its own data directory', () => {
  it('is no old copy to a node that has missed more starts than it remembers', async () => {
    await using cluster = await start(3);
    const [a, b, c] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
    await cluster.stop(b);
    for (let count = 0; count <= STARTS_KEPT_MAX; count++) {
      await cluster.crash(c);
      await cluster.restart(c);
      await cluster.until(() => c.node.engine.peers.lastHeardMs(a.id) !== undefined, 'a frame');
    }
    await cluster.restart(b);
    await order(a);
    await expectWholeAgain(cluster);
    expect(cluster.nodes.flatMap(verdictsOf)).toEqual([]);
  });

  it('writes nothing about the others while the cluster is idle', async () => {
    await using cluster = await start(3);
    await order(cluster.nodes[0]!);
    const batches = () => cluster.nodes.map(({ storage }) => storage.entryLog!.lastBatch);
    await sleep(cluster.clock, 5 * A_WHILE_MS);
    const before = batches();
    await sleep(cluster.clock, A_WHILE_MS);
    expect(batches()).toEqual(before);
  });
});
