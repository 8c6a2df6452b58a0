/**
 * Completes the splits that the cluster record has reserved. Each voter copies the part that will leave. When all have
 * it, the leader proposes the entry that turns the copies into a partition. When that has a leader, the record is
 * updated. A new leader continues what its predecessor began.
 *
 * The partition keeps serving while the copies are made, and the new one gets the same voters. `automatic-splits.ts`
 * decides when to split automatically, and `partition/split/` makes the copies.
 */

import { encodePeerRequest } from '../../../codec/peer-request.js';
import type { RangeRow, SplitOff } from '../../../codec/replica-rows.js';
import type { PartitionSplit } from '../../../core/cluster/cluster-record.js';
import { RingfoldError } from '../../../core/errors.js';
import type { SplitEntry } from '../../../core/stream/log-entry.js';
import { asBuffer } from '../../../lib/binary/bytes.js';
import type { Partition } from '../../../partition/partition.js';
import type { SlotKeys } from '../../../partition/rows/keys.js';
import type { PartitionSplits } from '../../../partition/split/splitting.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import type { ClusterProposals } from '../cluster/cluster-proposals.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { RaftOwnership } from '../cluster/raft-ownership.js';
import { groupOf, partitionOf } from '../group-ids.js';
import { BandwidthLimit } from '../replica/bandwidth-limit.js';
import type { Replica } from '../replica/replica.js';
import type { Replicas } from '../replica/replicas.js';
import type { AnyLog } from '../replica/replicated-log.js';
import type { SlotRegistry } from '../replica/slot-registry.js';
import type { Snapshots } from '../replica/snapshots.js';
import { isOutdated, putSplitOff, splitOffAt } from '../replica/split-off-replica.js';

export interface PartitionSplitterOptions {
  storage: Storage;
  clock: Clock;
  logger: Logger;
  cluster: KnownCluster;
  /** Returns the partitions that have a replica on this node. */
  partitions: () => Iterable<Partition>;
  replicas: Replicas;
  slots: SlotRegistry;
  writes: BackgroundWrites;
  peers: PeerTransport;
  /** The bandwidth of local copies. */
  bytesPerSecond: number;
  snapshots: Snapshots;
  proposals: ClusterProposals;
  ownership: RaftOwnership;
}

/** The peer call that asks whether a node has a copy of the part to be split off. */
export const COPY_QUESTION = 'SplitCopy';
const YES = Uint8Array.of(1);
const NO = Uint8Array.of(0);
const ANSWER_MS_MAX = 1000;
/** The deadline for proposing a split entry. */
const SPLIT_DEADLINE_MS = 5000;

/** Takes the next step of each reserved split. */
export class PartitionSplitter implements PartitionSplits {
  private readonly options: PartitionSplitterOptions;
  private readonly bandwidth: BandwidthLimit;
  /** New partitions with a proposal in flight, either the split entry or the record change. */
  private readonly proposed = new Set<number>();
  /** New partitions whose replica is not open yet, each with the log that applied the split. */
  private readonly opening = new Map<number, AnyLog>();

  constructor(options: PartitionSplitterOptions) {
    this.options = options;
    this.bandwidth = new BandwidthLimit(options.clock, options.bytesPerSecond);
  }

  /** Takes the next step of each split. Called periodically, and after each step. */
  poll(): void {
    const { cluster, partitions } = this.options;
    const here = new Map(Array.from(partitions(), (partition) => [partition.number, partition]));
    for (const partition of here.values()) this.clearUnused(partition);
    const { splits = [] } = cluster.record ?? {};
    for (const split of splits) {
      const partition = here.get(split.partition);
      if (partition?.keys.has(split.atHash)) this.goOn(partition, split);
      if (this.isSettled(here.get(split.child))) this.finish(split);
    }
  }

  /** Answers the leader's question whether this node has a copy of the part, and will keep it until the split. */
  answer(question: Uint8Array): Uint8Array {
    const child = asBuffer(question).readUInt32BE();
    for (const partition of this.options.partitions()) {
      const { copy } = partition.splitting;
      if (copy?.child !== child || !copy.isComplete) continue;
      // A copy is durable only when its work has ended. A snapshot replaces the replica together with its copy.
      const mayBeLost =
        partition.splitCopy.isBusy || this.options.snapshots.isFetching(groupOf(partition.number));
      return mayBeLost ? NO : YES;
    }
    return NO;
  }

  /**
   * Whether the group was split off without this node making a replica of it, now or later. That happens when the node
   * lost its copy of the part, or its replica of the parent, before it reached the split.
   */
  hasMissed(group: number): boolean {
    const { cluster, partitions, replicas } = this.options;
    const child = partitionOf(group);
    const { partitions: ranges = [], foundedPartitionCount = 0 } = cluster.record ?? {};
    const range = ranges[child];
    if (range === undefined || child < foundedPartitionCount) return false;
    // A log that stopped before its split was durable applies the split again when it is reopened.
    const parentLog = this.opening.get(child);
    if (parentLog !== undefined && replicas.get(parentLog.group)?.log === parentLog) return false;
    if (replicas.areSomeToBeOpened) return false;
    return ![...partitions()].some(({ keys }) => keys.has(range.start));
  }

  // ---- for partitions, while they apply the entry

  splitOffAt(partition: number, entry: SplitEntry, rangeEnd: number): SplitOff | undefined {
    return splitOffAt(this.replicaOf(partition).log!, entry, rangeEnd);
  }

  putReplica(
    partition: number,
    splitOff: SplitOff,
    keys: SlotKeys,
    { index, ...range }: RangeRow,
    batch: RowBatch,
  ): boolean {
    const { replicaId, log, state } = this.replicaOf(partition);
    if (!splitOff.configuration.replicas.some(({ id }) => id === replicaId)) return false;
    if (isOutdated(this.options.storage, splitOff.child, replicaId)) return false;
    this.opening.set(splitOff.child, log!);
    const { appendIdsUntilMs } = state.machine;
    const applied = { index, term: splitOff.term, appendIdsUntilMs };
    putSplitOff(batch, keys, splitOff, { replicaId, range, index, applied, marks: log!.marks.all });
    return true;
  }

  open(split: PartitionSplit): Promise<void> {
    const { replicas, ownership, cluster, logger } = this.options;
    const { child } = split;
    logger.info(split, 'the partition was split');
    const opened = this.opening.has(child) ? replicas.openSplitOff(groupOf(child), true) : Promise.resolve();
    return opened
      .catch((thrown: unknown) => {
        const { message } = RingfoldError.from(thrown);
        logger.warn({ partition: child }, `a new partition could not be opened yet: ${message}`);
      })
      .finally(() => {
        this.opening.delete(child);
        ownership.recordSplit(split);
        cluster.table.touch();
        this.poll();
      });
  }

  // ---- private

  private replicaOf(partition: number): Replica {
    return this.options.replicas.get(groupOf(partition))!;
  }

  private goOn(partition: Partition, split: PartitionSplit): void {
    const replica = this.replicaOf(partition.number);
    const raft = replica?.activeLog?.raft;
    // Wait while the partition is being restored: it would refuse the split, and a copy would double the work.
    if (raft === undefined || partition.restoration.isClosed) return;
    const { copy } = partition.splitting;
    if (copy === undefined) {
      const isVoter = raft.configuration.replicas.some(
        ({ id, role }) => id === raft.replicaId && role === 'voter',
      );
      if (isVoter)
        partition.splitCopy.request({
          split,
          slots: this.options.slots,
          pace: this.bandwidth,
          onComplete: () => this.poll(),
        });
    } else if (copy.isComplete && raft.role === 'leader' && raft.hasCommittedInTerm) {
      this.once(split.child, () => this.splitIfAllAreReady(partition, split), 'splitting a partition');
    }
  }

  private async splitIfAllAreReady(partition: Partition, { child, atHash }: PartitionSplit): Promise<void> {
    const { clock, cluster } = this.options;
    const { raft } = this.replicaOf(partition.number).log!;
    const voters = raft.configuration.replicas.filter(({ role }) => role === 'voter');
    const others = voters.filter(({ nodeId }) => nodeId !== cluster.nodeId);
    const answers = await Promise.all(others.map(({ nodeId }) => this.isReady(nodeId, child)));
    if (answers.includes(false)) return;
    // Wait if a voter is behind the log's start. It is about to get a snapshot, and will lose its copy with it.
    const voterProgress = raft.progress().filter(({ replica }) => replica.role === 'voter');
    if (voterProgress.some(({ matchIndex }) => matchIndex < raft.logStart.index)) return;
    await partition.splitting.propose(
      { child, atHash, ready: voters.map(({ id }) => id), leader: raft.replicaId },
      clock.monotonicMs() + SPLIT_DEADLINE_MS,
    );
  }

  private async isReady(nodeId: string, child: number): Promise<boolean> {
    const { peers, clock } = this.options;
    const request = Buffer.alloc(4);
    request.writeUInt32BE(child);
    const question = encodePeerRequest({
      kind: 'customer_call',
      method: COPY_QUESTION,
      request,
      principal: '',
    });
    try {
      const answer = await peers.call({ nodeId }, question, {
        deadlineMs: clock.monotonicMs() + ANSWER_MS_MAX,
      });
      return answer[0] === YES[0];
    } catch {
      // The node may be down. The split waits for it.
      return false;
    }
  }

  /** Whether the partition is led here and a majority has its initial state. */
  private isSettled(partition: Partition | undefined): boolean {
    const log = partition && this.replicaOf(partition.number)?.log;
    return log !== undefined && log.stopped === undefined && log.raft.hasCommittedInTerm;
  }

  private finish({ child }: PartitionSplit): void {
    const { proposals } = this.options;
    this.once(child, () => proposals.propose({ kind: 'finish_split', child }), 'noting a split');
  }

  private once(child: number, work: () => Promise<void>, what: string): void {
    if (this.proposed.has(child)) return;
    this.proposed.add(child);
    work()
      .catch((thrown: unknown) => {
        const { message } = RingfoldError.from(thrown);
        this.options.logger.debug({ partition: child }, `${what} was not possible yet: ${message}`);
      })
      .finally(() => this.proposed.delete(child));
  }

  /** Discards a copy made for a split that this replica took no part in. */
  private clearUnused({ splitting, keys }: Partition): void {
    const { unused } = splitting;
    if (unused === undefined) return;
    splitting.unused = undefined;
    if (!unused.isComplete) return;
    const { slots, writes } = this.options;
    writes
      .write((batch) => {
        batch.delete(keys.splitCopy());
        slots.discard(batch, unused.keys.slot);
      })
      .catch(() => {
        splitting.unused = unused;
      });
  }
}
