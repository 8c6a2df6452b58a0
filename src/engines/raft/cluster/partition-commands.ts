import type { ReplicaMove } from '../../../core/cluster/cluster-record.js';
import { RingfoldError } from '../../../core/errors.js';
import type { KeyRange } from '../../../core/key-range.js';
import { shortId } from '../../../core/short-id.js';
import { type Clock, sleep } from '../../../ports/clock.js';
import type { Ownership } from '../../../ports/engine.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import type { ClusterProposals } from './cluster-proposals.js';

export interface PartitionCommandsOptions {
  clock: Clock;
  groups: GroupRuntime;
  proposals: ClusterProposals;
  ownership: Pick<Ownership, 'map'>;
}

/** A split request polls this often for the new partition's number. */
const SPLIT_POLL_MS = 20;
const SPLIT_POLLS_MAX = 250;

/** The operator's commands for a partition: split it, move a replica, transfer its leadership. */
export class PartitionCommands {
  private readonly options: PartitionCommandsOptions;

  constructor(options: PartitionCommandsOptions) {
    this.options = options;
  }

  /** Resolves when the cluster has reserved the split. Without a hash, it splits in the middle. */
  async split(partition: number, asked: number | undefined): Promise<{ child: number; atHash: number }> {
    const { start, end } = this.options.ownership.map.ranges[partition] ?? { start: 0, end: 0 };
    const atHash = asked ?? Math.floor((start + end) / 2);
    await this.options.proposals.propose({ kind: 'begin_split', partition, atHash });
    const isChild = ({ start }: KeyRange, number: number) => number !== partition && start === atHash;
    // The command is committed, but this node's record can lag for a moment.
    for (let polls = 0; polls < SPLIT_POLLS_MAX; polls++) {
      const child = this.options.ownership.map.ranges.findIndex(isChild);
      if (child !== -1) return { child, atHash };
      await sleep(this.options.clock, SPLIT_POLL_MS);
    }
    throw new RingfoldError(
      'UNAVAILABLE',
      `partition ${partition} is being split, but this node has not heard of it yet; \`ringfold partitions\` shows it`,
    );
  }

  async move(move: ReplicaMove): Promise<void> {
    await this.options.proposals.propose({ kind: 'move_replica', ...move });
  }

  async transferLeader(group: number, toNodeId: string): Promise<void> {
    const log = this.options.groups.replicas.get(group)?.activeLog;
    if (log?.raft.role !== 'leader') throw this.options.groups.notOwner(group);
    const replica = log.raft.configuration.replicas.find(({ nodeId }) => nodeId === toNodeId);
    if (replica?.role !== 'voter') {
      const message = `node ${shortId(toNodeId)} has no voting replica of the partition, so it cannot lead it`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    log.transferLeadership(replica.id);
  }
}
