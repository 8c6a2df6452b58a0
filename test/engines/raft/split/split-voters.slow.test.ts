import { afterEach, describe, expect, it } from 'vitest';
import { customerHash } from '../../../../src/core/hash.js';
import { groupOf } from '../../../../src/engines/raft/group-ids.js';
import { COPY_QUESTION } from '../../../../src/engines/raft/split/partition-splitter.js';
import { MemoryCluster, type MemoryNode } from '../../../support/memory-cluster.js';
import { anyCall } from '../../../support/open-node.js';
import { type RaftNodeSettings, raftOf } from '../../../support/raft-node.js';
import { anAppend, anOrder, appendIdOf, eventsOf, orderIdsOf } from '../../../support/store-requests.js';

const CHILD = 1;
/** A customer of the half that is split off. */
const LEAVER = Array.from({ length: 20 }, (_, at) => `c${at}`).find((id) => customerHash('', id) >= 2 ** 31)!;

let cluster: MemoryCluster;
afterEach(() => cluster[Symbol.asyncDispose]());

async function start(settings: Partial<RaftNodeSettings> = {}): Promise<MemoryNode[]> {
  cluster = await MemoryCluster.start({ nodes: 3, settings: { partitions: 1, ...settings } });
  const leader = cluster.leaderOf(0)!;
  return [leader, ...cluster.running.filter((member) => member !== leader)];
}

function order({ node }: MemoryNode, number: number) {
  const append = anAppend(LEAVER, [anOrder(`o${number}`)], { appendId: appendIdOf(number) });
  return cluster.patiently(() => node.store.append(append, anyCall));
}

const logOf = ({ node }: MemoryNode, partition: number) =>
  raftOf(node).groups.replicas.get(groupOf(partition))?.log;
const beginSplit = ({ node }: MemoryNode) =>
  cluster.patiently(() => node.admin.splitPartition({ partition: 0, atHash: undefined }));
const isSplit = ({ node }: MemoryNode) =>
  node.record!.partitions.length > 1 && node.record!.splits.length === 0;

/** Answers the leader's question whether a node has its copy. Where `hasCopy` returns undefined, the node itself answers. */
function answerCopyQuestion(hasCopy: (nodeId: string) => boolean | undefined): void {
  cluster.network.intercept = (target, request) => {
    const isQuestion = request.kind === 'customer_call' && request.method === COPY_QUESTION;
    const answer = isQuestion && 'nodeId' in target ? hasCopy(target.nodeId) : undefined;
    return answer === undefined ? undefined : Uint8Array.of(Number(answer));
  };
}

async function dropLog(member: MemoryNode): Promise<void> {
  const log = logOf(member, 0)!;
  const { lastIndex } = log.raft;
  await cluster.until(() => {
    log.dropApplied();
    return log.raft.logStart.index >= lastIndex;
  }, 'the log is dropped');
}

describe('a voter that is down during a split, and has lost the copy that it reported', () => {
  async function splitWithoutOne() {
    const [leader, other, late] = (await start()) as [MemoryNode, MemoryNode, MemoryNode];
    await order(leader, 1);
    await cluster.replicasAgree();
    const voters = logOf(leader, 0)!.raft.configuration.replicas;
    await cluster.crash(late);
    answerCopyQuestion((nodeId) => (nodeId === late.id ? true : undefined));
    await beginSplit(leader);
    await cluster.until(() => isSplit(leader) && isSplit(other), 'the partition is split');
    await order(leader, 2);
    return { leader, other, late, voters };
  }

  it('keeps its vote in the new partition', async () => {
    const { late, voters } = await splitWithoutOne();
    await cluster.restart(late);
    await cluster.settled();
    await cluster.replicasAgree();
    expect(logOf(late, CHILD)!.raft.configuration.replicas).toEqual(voters);
  });

  it.each(['the log', 'a snapshot'])('makes a majority with one other node, from %s', async (source) => {
    const { leader, other, late } = await splitWithoutOne();
    if (source === 'a snapshot') await dropLog(other);
    await cluster.crash(leader);
    await cluster.restart(late);
    await order(other, 3);
    expect(orderIdsOf(await cluster.patiently(() => eventsOf(late.node.store, LEAVER)))).toEqual([
      'o1',
      'o2',
      'o3',
    ]);
  });
});

it('a split waits for a voter whose copy a snapshot is about to replace', async () => {
  const [leader, other, late] = (await start({ snapshotBytesPerSecond: 12_000 })) as [
    MemoryNode,
    MemoryNode,
    MemoryNode,
  ];
  answerCopyQuestion(() => false);
  await beginSplit(leader);
  const hasCopy = ({ node }: MemoryNode) => node.partitions[0]!.splitting.copy?.isComplete === true;
  await cluster.until(() => cluster.running.every(hasCopy), 'every voter has its copy');
  await cluster.crash(late);
  for (let number = 0; number < 150; number++) await order(leader, number);
  await Promise.all([dropLog(leader), dropLog(other)]);
  cluster.network.intercept = undefined;
  await cluster.restart(late);
  await cluster.until(() => cluster.running.every(isSplit), 'the partition is split');
  await cluster.settled();
  await cluster.replicasAgree();
  expect(
    late.logger.lines.filter((line) => line.includes('a snapshot was installed')).length,
  ).toBeGreaterThan(0);
  expect(late.logger.lines).toContain('info: the partition was split');
  const afterSplit = late.logger.lines.slice(late.logger.lines.indexOf('info: the partition was split'));
  expect(afterSplit).not.toContain('debug: a replica was added to this node');
});
