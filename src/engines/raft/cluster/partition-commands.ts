import type { ReplicaMove } from '../../../core/cluster/record.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import type { KeyRange } from '../../../core/key-range.js';
import type { PartitionMap } from '../../../core/partition-map.js';
import type { Clock } from '../../../ports/clock.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import type { ClusterLevel } from './cluster-level.js';
import type { ClusterProposals } from './cluster-proposals.js';

export interface PartitionCommandsOptions {
  clock: Clock;
  groups: GroupRuntime;
  proposals: ClusterProposals;
  level: Pick<ClusterLevel, 'require'>;
  map: () => PartitionMap;
}

/** How long whoever asks for a split waits for its number. */
const SPLIT_POLL_MS = 20;
const SPLIT_POLLS_MAX = 250;

/** What an operator can do to a partition: split it, move a replica, choose its leader. */
export class PartitionCommands {
  private readonly options: PartitionCommandsOptions;

  constructor(options: PartitionCommandsOptions) {
    this.options = options;
  }

  /** Answers when it is agreed on. Without a hash: in the middle. */
  async split(partition: number, asked: number | undefined): Promise<{ child: number; atHash: number }> {
    await this.options.level.require(FEATURE_LEVELS.partitionSplits, 'split partitions');
    const { start, end } = this.options.map().ranges[partition] ?? { start: 0, end: 0 };
    const atHash = asked ?? Math.floor((start + end) / 2);
    await this.options.proposals.propose({ kind: 'begin_split', partition, atHash });
    const isChild = ({ start }: KeyRange, number: number) => number !== partition && start === atHash;
    // It is agreed on; this node may hear of it a moment later.
    for (let polls = 0; polls < SPLIT_POLLS_MAX; polls++) {
      const child = this.options.map().ranges.findIndex(isChild);
      if (child !== -1) return { child, atHash };
      await new Promise<void>((resolve) => void this.options.clock.schedule(SPLIT_POLL_MS, resolve));
    }
    throw new RingfoldError(
      'UNAVAILABLE',
      `partition ${partition} is being split, but this node has not heard of it yet; \`ringfold partitions\` shows it`,
    );
  }

  async move(move: ReplicaMove): Promise<void> {
    await this.options.level.require(FEATURE_LEVELS.partitionSplits, 'move partitions by hand');
    await this.options.proposals.propose({ kind: 'move_replica', ...move });
  }

  async transferLeader(group: number, toNodeId: string): Promise<void> {
    const log = this.options.groups.replicas.get(group)?.activeLog;
    if (log?.raft.role !== 'leader') throw this.options.groups.notOwner(group);
    const replica = log.raft.configuration.replicas.find(({ nodeId }) => nodeId === toNodeId);
    if (replica?.role !== 'voter') {
      const message = `node ${toNodeId} has no voting replica of the partition, so it cannot lead it`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    log.transferLeadership(replica.id);
  }
}
