/** What a cluster tells its operators and smart clients: the control plane in the words of the domain. */

import type { BackupAdmin } from './backup-admin.js';
import type { MemberAddresses, MemberStatus, RecordedBackup } from './cluster/record.js';
import type { CallContext } from './customer-store.js';
import type { ModelSummary } from './model/model-summary.js';
import type { ReplicaRole } from './raft/types.js';
import type { MarkedPosition } from './stream/history-marks.js';

/** A member as the record and the failure detector see it. */
export interface MemberView {
  readonly nodeId: string;
  readonly addresses: MemberAddresses;
  readonly zone: string;
  /** Agreed on. */
  readonly status: MemberStatus;
  /** What the asked node sees at the moment. */
  readonly health: MemberHealth;
  /** Of its partitions; replicas includes those that it leads. */
  readonly leaders: number;
  readonly replicas: number;
  /** The highest feature level that its software knows; 0 when an older node answers, which does not say. */
  readonly featureLevelMax: number;
}

export type MemberHealth = 'alive' | 'suspect' | 'failed' | 'left' | 'unknown';

export interface ReplicaView {
  readonly nodeId: string;
  readonly replicaId: number;
  readonly role: ReplicaRole;
}

/** A row of the partition table. A higher (term, configurationIndex) is newer. */
export interface PartitionView {
  readonly partition: number;
  /** Half-open range of customer hashes. */
  readonly start: number;
  readonly end: number;
  /** Undefined: none is known at the moment. */
  readonly leaderNodeId: string | undefined;
  readonly term: number;
  readonly configurationIndex: number;
  readonly replicas: readonly ReplicaView[];
  /** In order of preference; the first one should lead. */
  readonly placement: readonly string[];
}

/** How a replica on the asked node is doing. */
export interface ReplicaStatus {
  readonly partition: number;
  readonly replicaId: number;
  readonly role: 'leader' | 'follower' | 'candidate' | 'learner' | 'quarantined';
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** Of a leader: entries that its slowest replica is behind; of others 0. */
  readonly lagEntries: number;
  /** Why it does not serve; empty when it does. */
  readonly problem: string;
  /** About what it takes on the node's disk; 0 when an older node answers, which does not say. */
  readonly sizeBytes: number;
  /** Requests that it has served since the node started. */
  readonly operations: number;
  /** A restore has closed the partition, and is not finished. */
  readonly isBeingRestored?: true;
}

export interface ClusterView {
  readonly clusterId: string;
  /** The node that answers. */
  readonly nodeId: string;
  /** Grows with every change of what this node knows. */
  readonly version: number;
  readonly replicationFactor: number;
  /** What all members may use; 0 when an older node answers, which does not say. */
  readonly featureLevel: number;
  readonly members: readonly MemberView[];
  readonly partitions: readonly PartitionView[];
  /** Absent: none was recorded. */
  readonly lastBackup?: LastBackup;
}

export interface LastBackup extends RecordedBackup {
  /** By the clock of the node that answers. */
  readonly ageMs: number;
}

export interface RecordBackupRequest {
  /** The cluster that was backed up. */
  readonly clusterId: string;
  readonly backup: RecordedBackup;
}

/** A part of the view, for those who ask for that part alone. */
export type MemberList = Omit<ClusterView, 'partitions'>;
export type PartitionList = Omit<ClusterView, 'members' | 'featureLevel' | 'lastBackup'>;

export interface NodeView {
  readonly nodeId: string;
  readonly clusterId: string;
  readonly softwareVersion: string;
  readonly replicas: readonly ReplicaStatus[];
  /** Replica moves that this node's leaders have under way. */
  readonly movesInProgress: number;
  /** What its model has; empty when an older node answers, which does not say. */
  readonly model: ModelSummary;
  /** Indexes and projections that are being built, or that something is wrong with. */
  readonly derived: readonly DerivedStatus[];
  /** Of data ports that other machines can reach: `access control`, `TLS`, or both. Absent: nothing. */
  readonly portsLack?: readonly string[];
  /** Absent: there are none, or the node is too old to say. */
  readonly consumers?: readonly ConsumerProgress[];
}

/** A consumer in the partitions that the node leads. */
export interface ConsumerProgress {
  readonly name: string;
  readonly processes: number;
  /** These four are as in ConsumerView. */
  readonly appendsBehind: number;
  readonly behindMs: number;
  readonly waitingCount: number;
  readonly parkedCount: number;
}

/** An index or projection, as far as the node leads. */
export interface DerivedStatus {
  readonly kind: 'index' | 'projection';
  readonly name: string;
  readonly version: number;
  /** That the node leads. */
  readonly partitions: number;
  /** Of the events of these partitions. */
  readonly countedPercent: number;
  /** Events or customers for which a function of the definition failed since the node started. */
  readonly failures: number;
  /** Empty: none. */
  readonly lastFailure: string;
  /** Its functions are not those that it was begun with, but its version is. */
  readonly isChanged: boolean;
  /** The longest that a function of the definition took for one event; 0 while that is within the limit. */
  readonly slowestMs: number;
  /** Keys of the whole cluster that several customers have, although the index is unique. One node tells of them. */
  readonly clashes: number;
  /** One of these keys, as JSON; empty: none. */
  readonly clashingKey: string;
}

/** The whole table first, then what has changed. `partitions` and `members` hold only what is new. */
export interface TopologyUpdate {
  readonly clusterId: string;
  readonly version: number;
  readonly isComplete: boolean;
  readonly members: readonly MemberView[];
  readonly partitions: readonly PartitionView[];
}

export interface MemberEvent {
  readonly kind: 'joined' | 'left' | 'failed' | 'rejoined';
  readonly member: MemberView;
}

/** What the software of a cluster's nodes would allow, and what it uses. */
export interface UpgradeView {
  /** In force. It is never lowered. */
  readonly featureLevel: number;
  /** The highest one that the software of the asked node knows. */
  readonly featureLevelMax: number;
  /** Members whose software does not know that one. While there are some, nothing is raised. */
  readonly inTheWay: readonly MemberView[];
}

export interface UpgradeRequest {
  /** Only tell what would happen. */
  readonly checkOnly: boolean;
}

export interface SplitRequest {
  readonly partition: number;
  /** The first customer hash of the new partition; undefined: the cluster chooses. */
  readonly atHash?: number;
}

/** The other partition keeps its number and the hashes before `atHash`. */
export interface SplitView {
  /** The number of the new partition. */
  readonly child: number;
  readonly atHash: number;
}

export interface MoveRequest {
  readonly partition: number;
  /** Who holds a replica now. */
  readonly fromNodeId: string;
  /** Who is to hold it instead. */
  readonly toNodeId: string;
}

export interface SnapshotRequest {
  readonly partition: number;
  /** Only what is new since then; undefined: all. */
  readonly since?: MarkedPosition;
  /** Only what was removed. */
  readonly removalsOnly?: boolean;
}

/** What a snapshot shows: all that the partition had applied at one moment. */
export interface SnapshotMoment extends MarkedPosition {
  /** Half-open range of customer hashes. */
  readonly start: number;
  readonly end: number;
  /** By the node's clock. */
  readonly takenAtMs: number;
}

/** A part of a snapshot, in the order of customer hashes. */
export interface SnapshotPiece {
  /** Of the first piece, which has nothing else. */
  readonly moment?: SnapshotMoment;
  /** An `ExportResponse` as it is encoded, for those who only keep it. */
  readonly histories: Uint8Array;
  /** The customers in it have hashes from the one to the other, both included. */
  readonly firstHash: number;
  readonly lastHash: number;
  /** What is in it, to be counted. */
  readonly events: number;
  readonly values: number;
  readonly removals: number;
}

/** All methods fail with RingfoldError and nothing else. */
export interface ClusterAdmin {
  readonly backups: BackupAdmin;
  describeCluster(context: CallContext): Promise<ClusterView>;
  /** About the asked node, or another one that it asks. */
  describeNode(context: CallContext, nodeId?: string): Promise<NodeView>;
  watchTopology(context: CallContext): AsyncIterable<TopologyUpdate>;
  /** Every member as `joined` first, then what happens. */
  watchMembers(context: CallContext): AsyncIterable<MemberEvent>;
  /** Resolves when the other one leads. @throws INVALID_ARGUMENT (no such partition or replica), UNAVAILABLE */
  transferLeader(partition: number, toNodeId: string, context: CallContext): Promise<void>;
  /**
   * Marks a member as draining; resolves when that is agreed on. The node empties by itself and is then removed.
   * @throws INVALID_ARGUMENT (no such member, or no active one would remain)
   */
  drain(nodeId: string, context: CallContext): Promise<void>;
  /** Takes `draining` back while the node has not been removed. */
  undrain(nodeId: string, context: CallContext): Promise<void>;
  /**
   * Raises the feature level to the highest that this node's software knows, unless members are in the way. For good:
   * older software cannot come back. @throws UNAVAILABLE
   */
  upgrade(request: UpgradeRequest, context: CallContext): Promise<UpgradeView>;
  /** Divides a partition in two; resolves when that is agreed on, before it is done. @throws INVALID_ARGUMENT, UNAVAILABLE */
  splitPartition(request: SplitRequest, context: CallContext): Promise<SplitView>;
  /**
   * All that a partition holds, or what is new since an earlier snapshot, as of one moment after the call.
   * @throws INVALID_ARGUMENT (no such partition, or `since` is no position of its history), UNAVAILABLE
   */
  snapshot(request: SnapshotRequest, context: CallContext): AsyncIterable<SnapshotPiece>;
  /** Resolves when the move is agreed on, before it is done. @throws INVALID_ARGUMENT, UNAVAILABLE */
  movePartition(request: MoveRequest, context: CallContext): Promise<void>;
  /**
   * Has the cluster remember a backup as its last good one.
   * @throws INVALID_ARGUMENT (another cluster, or one below feature level 7), UNAVAILABLE
   */
  recordBackup(request: RecordBackupRequest, context: CallContext): Promise<void>;
}
