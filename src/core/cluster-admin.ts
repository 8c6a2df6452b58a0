/** The control plane in domain types: what a cluster reports to operators and smart clients. */

import type { TlsStatus } from '../lib/network/certificate-status.js';
import type { BackupAdmin } from './backup-admin.js';
import type { ClockOffset } from './clock-offset.js';
import type { MemberAddresses, MemberStatus, RecordedBackup } from './cluster/cluster-record.js';
import type { CallContext } from './customer-store.js';
import type { FailedFold, LoopingFunction } from './fold-problems.js';
import type { ModelSummary } from './model/model-summary.js';
import type { ReplicaRole } from './raft/types.js';
import type { Sickness } from './sickness.js';
import type { MarkedPosition } from './stream/term-marks.js';
import type { NodeBuilds } from './view-builds.js';
import type { WebhookLosses } from './webhook-losses.js';

/** A member as the record and the failure detector see it. */
export interface MemberView {
  readonly nodeId: string;
  readonly addresses: MemberAddresses;
  readonly zone: string;
  /** The status that the cluster has agreed on. */
  readonly status: MemberStatus;
  /** The member's health, as the answering node sees it now. */
  readonly health: MemberHealth;
  /** How many partitions it leads and holds. `replicas` includes the partitions that it leads. */
  readonly leaders: number;
  readonly replicas: number;
  /** The highest feature level that its software knows. */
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
  /** Undefined if no leader is known at the moment. */
  readonly leaderNodeId: string | undefined;
  readonly term: number;
  readonly configurationIndex: number;
  readonly replicas: readonly ReplicaView[];
  /** The nodes that should hold the partition, in order of preference. The first one should lead. */
  readonly placement: readonly string[];
}

/** The status of a replica on the node that answers. */
export interface ReplicaStatus {
  readonly partition: number;
  readonly replicaId: number;
  readonly role: 'leader' | 'follower' | 'candidate' | 'learner' | 'quarantined';
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** On a leader, the entries by which its slowest replica trails. Otherwise 0. */
  readonly lagEntries: number;
  /** Why the replica serves no requests. Empty if it works. */
  readonly problem: string;
  /** Its approximate size on disk. */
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
  /** Grows with every change to this node's view. */
  readonly version: number;
  readonly replicationFactor: number;
  /** The level that all members may use. */
  readonly featureLevel: number;
  readonly members: readonly MemberView[];
  readonly partitions: readonly PartitionView[];
  /** Absent if no backup was recorded. */
  readonly lastBackup?: LastBackup;
}

export interface LastBackup extends RecordedBackup {
  /** The backup's age, by the clock of the node that answers. */
  readonly ageMs: number;
}

export interface RecordBackupRequest {
  /** The cluster that was backed up. */
  readonly clusterId: string;
  readonly backup: RecordedBackup;
}

/** Parts of the view, for calls that need only that part. */
export type MemberList = Omit<ClusterView, 'partitions'>;
export type PartitionList = Omit<ClusterView, 'members' | 'featureLevel' | 'lastBackup'>;

export interface NodeView {
  readonly nodeId: string;
  readonly clusterId: string;
  readonly softwareVersion: string;
  readonly replicas: readonly ReplicaStatus[];
  /** Replica moves that this node's leaders have under way. */
  readonly movesInProgress: number;
  /** A summary of its model. */
  readonly model: ModelSummary;
  /** Indexes and projections that are being built, or have a problem. */
  readonly derived: readonly DerivedStatus[];
  /** How far all its indexes and projections are. */
  readonly builds?: NodeBuilds | undefined;
  /** What its externally reachable data ports lack: `access control`, `TLS`, or both. Absent if nothing. */
  readonly portsLack?: readonly string[];
  /** Absent if there are none. */
  readonly consumers?: readonly ConsumerProgress[];
  /** Absent if there are none. */
  readonly retentionHolds?: readonly RetentionHold[];
  /** Absent unless the node keeps its data in PostgreSQL. */
  readonly database?: DatabaseStatus;
  readonly modelStatus?: ModelStatus;
  /** Absent if there are none. */
  readonly stalledJobs?: readonly StalledJob[];
  /** Absent if the node has never heard of a lost webhook. */
  readonly webhookLosses?: WebhookLosses;
  /** Absent if there are none. */
  readonly unfinishedSales?: UnfinishedSales | undefined;
  /** The same for customers whose consents wait for the check after an append or a removal. Each has one mark. */
  readonly unfinishedConsents?: UnfinishedSales | undefined;
  /** Absent without TLS. */
  readonly tls?: TlsStatus;
  /** Absent if the node is well. */
  readonly sicknesses?: readonly Sickness[];
  /** Other nodes that this node has seen fail several times in a row. Absent if there are none. */
  readonly unsteadyNodeIds?: readonly string[];
  /**
   * Partitions that have lost writes within the last day: the node is their only voter, and its data directory is an
   * old copy. Absent if there are none.
   */
  readonly rolledBackPartitions?: readonly number[];
  /** Absent unless the node's clock differs from those of the others by five seconds or more. */
  readonly clockOffset?: ClockOffset | undefined;
  /** The busiest customers of the partitions that the node leads. Absent unless it was asked for. */
  readonly busiest?: { readonly customers: readonly BusyCustomer[] };
  readonly erasure?: ErasureStatus | undefined;
  /** The size of LevelDB's MANIFEST. Absent unless it is too large, and the node cannot shrink it. */
  readonly overgrownManifestBytes?: number | undefined;
  /** The free space on the disk of the data directory. Absent for a node without one. */
  readonly freeBytes?: number | undefined;
  /** Why `/readyz` fails. Absent if it passes. */
  readonly unreadyReasons?: readonly string[];
  /** The part of the partitions that it leads whose segments are not built yet, in hashes. Absent if there is none. */
  readonly unbuiltSegmentHashes?: number;
}

/** How well a node keeps up with clearing removed data from its files, or on PostgreSQL from the rows. */
export interface ErasureStatus {
  /** The age of the oldest removal or redaction that is not cleared yet. 0 if there is none. */
  readonly oldestAgeMs: number;
  /** The node's `--erase-within-ms`. */
  readonly withinMs: number;
  /** The time that the node has spent on erasure within the last `measuredMs`. */
  readonly busyMs: number;
  readonly measuredMs: number;
}

/** Background work on one partition that keeps failing. The node goes on trying. */
export interface StalledJob {
  /** Such as `segments`, `erasure` or `consumer mail`. */
  readonly job: string;
  readonly partition: number;
  readonly failingMs: number;
  /** What is left undone, and the last error. */
  readonly message: string;
}

export interface ModelStatus {
  /** The same on nodes whose model files have the same versions, masks, rules, views and stages. */
  readonly fingerprint: string;
  /** The same on nodes whose states come from the same code. 0 if it is all built in. */
  readonly codeFingerprint: number;
  /** The node runs with `--previous-model`. */
  readonly hasPrevious: boolean;
  /** What the model loses by replacing the built-in customer, in short phrases. */
  readonly losses: readonly string[];
  readonly uniqueIndexes: readonly string[];
  readonly unreadable: readonly UnreadableData[];
  /** Segments whose conditions do not fit the model. */
  readonly failedSegments: readonly { readonly name: string; readonly reason: string }[];
  readonly faults: readonly ModelFault[];
  readonly failedFolds: readonly FailedFold[];
  readonly loopingFunctions: readonly LoopingFunction[];
}

/** Code of the model that fails on the webhooks or tracked messages which this node receives for one write key. */
export interface ModelFault {
  readonly keyName: string;
  readonly isBrowser: boolean;
  /** What has failed. It quotes no customer's data. */
  readonly cause: string;
  /** The number of failures. A message that is sent again and fails again is counted again. */
  readonly failures: number;
  readonly lastAtMs: number;
  /** If the sender never retries, the time of its earliest change that was not stored. Otherwise 0. */
  readonly lostSinceMs: number;
}

/** Stored data that this node's model, or the owner's, failed to read in a recent lookup through this node. */
export interface UnreadableData {
  readonly aggregate: string;
  /** Empty for the state of a truncated stream. */
  readonly event: string;
  /** The version of the event or state. */
  readonly version: number;
  /** Lookups that no other node answered either. */
  readonly failedLookups: number;
}

/** A PostgreSQL database, as one node sees it. */
export interface DatabaseStatus {
  /** Hosts, database and schema. It has no password. */
  readonly location: string;
  /** Why the node cannot use it at the moment. Empty when it can. */
  readonly problem: string;
  /** Settings that can lose acknowledged writes. */
  readonly warnings: readonly string[];
}

/** A consumer in the partitions that the node leads. */
export interface ConsumerProgress {
  readonly name: string;
  readonly processes: number;
  /** This field and the next three mean the same as in `ConsumerView`. */
  readonly appendsBehind: number;
  readonly behindMs: number;
  readonly waitingCount: number;
  readonly parkedCount: number;
  /** The options of `ringfold forward` for lack of which an event waits, as they are typed. */
  readonly neededOptions?: string;
  /** As in `ConsumerView`. */
  readonly unserved?: readonly string[];
}

/** A consumer or view that retention waits for, in the partitions that the node leads. */
export interface RetentionHold {
  /** `consumer`, `index` or `projection`. */
  readonly kind: string;
  readonly name: string;
  readonly aggregateType: string;
  /** The time since this node found that a truncation has to wait for it. */
  readonly heldMs: number;
}

/** The status of an index or projection in the partitions that the node leads. */
export interface DerivedStatus {
  readonly kind: 'index' | 'projection';
  readonly name: string;
  readonly version: number;
  /** The number of partitions that the node leads. */
  readonly partitions: number;
  /** The share of these partitions' events that has been processed. */
  readonly countedPercent: number;
  /** The customers that an index has left out, because a function of the model failed. */
  readonly failures: number;
  /** The message of one failure. Empty if there was none. */
  readonly lastFailure: string;
  /** The definition's functions have changed since the view was first built, but its version has not. */
  readonly isChanged: boolean;
  /** The longest that a function of the definition took for one event; 0 while that is within the limit. */
  readonly slowestMs: number;
  /** Keys of a unique index that several customers share, in the whole cluster. Only one node reports them. */
  readonly clashes: number;
  /** One of these keys, as JSON. Empty if there is none. */
  readonly clashingKey: string;
  /** The message with which its reads fail, if it has stopped before something that it cannot count. Otherwise empty. */
  readonly stoppedBy: string;
  /** It lacks the truncated events of streams that a restore, an import or a recovery has brought. */
  readonly isPartial: boolean;
}

/** The first update holds the whole table. Later ones hold only the changed `partitions` and `members`. */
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

/** The feature level that a cluster uses, and the level that its software would allow. */
export interface UpgradeView {
  /** The level in force. It is never lowered. */
  readonly featureLevel: number;
  /** The highest level that the answering node's software knows. */
  readonly featureLevelMax: number;
  /** Members whose software does not know that level. They block the upgrade. */
  readonly inTheWay: readonly MemberView[];
  /** What each active member holds at that level. Absent if no replica has to move, or if members block the upgrade. */
  readonly shares?: readonly NodeShare[];
}

export interface NodeShare {
  readonly nodeId: string;
  /** The address for clients. */
  readonly address: string;
  /** The partitions that the node holds at the new level, and their size. */
  readonly partitions: number;
  readonly sizeBytes: number;
  /** The size of the partitions that it still has to copy. */
  readonly addedBytes: number;
  /** The space that its disk lacks for that. More than 0 blocks the upgrade. */
  readonly lackingBytes: number;
}

export interface UpgradeRequest {
  /** Only reports what would happen. */
  readonly checkOnly: boolean;
}

export interface SplitRequest {
  readonly partition: number;
  /** The first customer hash of the new partition. Undefined lets the cluster choose. */
  readonly atHash?: number;
}

/** The result of a split. The original partition keeps its number and the hashes before `atHash`. */
export interface SplitView {
  /** The number of the new partition. */
  readonly child: number;
  readonly atHash: number;
}

export interface MoveRequest {
  readonly partition: number;
  /** The node that holds the replica now. */
  readonly fromNodeId: string;
  /** The node that should hold it instead. */
  readonly toNodeId: string;
}

export interface SnapshotRequest {
  readonly partition: number;
  /** Only the changes since this position. Default: everything. */
  readonly since?: MarkedPosition;
  /** Only removals. */
  readonly removalsOnly?: boolean;
  /** With `removalsOnly`: also the events of the hidden customers that keep removed persons out, the write keys, and all withdrawals and links. */
  readonly withSuppressions?: boolean;
}

/** The moment of a snapshot, which holds everything that the partition had applied by then. */
export interface SnapshotMoment extends MarkedPosition {
  /** Half-open range of customer hashes. */
  readonly start: number;
  readonly end: number;
  /** By the node's clock. */
  readonly takenAtMs: number;
}

/** A chunk of a snapshot. Chunks are ordered by customer hash. */
export interface SnapshotPiece {
  /** Set in the first chunk, which holds nothing else. */
  readonly moment?: SnapshotMoment;
  /** Set beside `moment` if `withSuppressions` is obeyed. */
  readonly hasSuppressions?: boolean;
  /** As `hasSuppressions`, but absent if an earlier release has left out the write keys and withdrawals. */
  readonly hasOptOuts?: boolean;
  /** An encoded `ExportResponse`, so that a caller can store it without decoding. */
  readonly histories: Uint8Array;
  /** The range of its customers' hashes, with both ends included. */
  readonly firstHash: number;
  readonly lastHash: number;
  /** This field and the next two are the numbers of events, values and removals in the chunk. */
  readonly events: number;
  readonly values: number;
  readonly removals: number;
}

/** All methods fail with RingfoldError and nothing else. */
export interface ClusterAdmin {
  readonly backups: BackupAdmin;
  describeCluster(context: CallContext): Promise<ClusterView>;
  /** Describes this node, or asks the node with `nodeId`. */
  describeNode(context: CallContext, nodeId?: string, withBusiest?: boolean): Promise<NodeView>;
  watchTopology(context: CallContext): AsyncIterable<TopologyUpdate>;
  /** Yields every member as `joined` first, then the changes. */
  watchMembers(context: CallContext): AsyncIterable<MemberEvent>;
  /** Resolves when `toNodeId` leads. @throws INVALID_ARGUMENT (no such partition or replica), UNAVAILABLE */
  transferLeader(partition: number, toNodeId: string, context: CallContext): Promise<void>;
  /**
   * Marks a member as draining, and resolves when the cluster has agreed. The node hands over its replicas and is then
   * removed.
   * @throws INVALID_ARGUMENT (no such member, or no active one would remain)
   */
  drain(nodeId: string, context: CallContext): Promise<void>;
  /** Cancels `drain`, unless the node has already been removed. */
  undrain(nodeId: string, context: CallContext): Promise<void>;
  /**
   * Raises the feature level to the highest that this node's software knows, unless members block it. This cannot be
   * undone: older software cannot return.
   * @throws INVALID_ARGUMENT (a node lacks the room for its new share), UNAVAILABLE
   */
  upgrade(request: UpgradeRequest, context: CallContext): Promise<UpgradeView>;
  /**
   * Splits a partition in two. Resolves when the cluster has agreed, before the work is done.
   * @throws INVALID_ARGUMENT, UNAVAILABLE
   */
  splitPartition(request: SplitRequest, context: CallContext): Promise<SplitView>;
  /**
   * Yields a partition's contents, or the changes since an earlier snapshot, as of one moment after the call.
   * @throws INVALID_ARGUMENT (no such partition, or `since` is not a position in its history), UNAVAILABLE
   */
  snapshot(request: SnapshotRequest, context: CallContext): AsyncIterable<SnapshotPiece>;
  /** Resolves when the move is agreed on, before it is done. @throws INVALID_ARGUMENT, UNAVAILABLE */
  movePartition(request: MoveRequest, context: CallContext): Promise<void>;
  /** Resolves when the factor is agreed on, before replicas are added or deleted. @throws INVALID_ARGUMENT, UNAVAILABLE */
  setReplicationFactor(replicationFactor: number, context: CallContext): Promise<void>;
  /**
   * Records a backup as the cluster's last good one.
   * @throws INVALID_ARGUMENT (another cluster), UNAVAILABLE
   */
  recordBackup(request: RecordBackupRequest, context: CallContext): Promise<void>;
}

export interface BusyCustomer {
  readonly customerId: string;
  readonly partition: number;
  /** Appends in the last 5 to 10 minutes. The count may be too low by 3 % of the partition's appends. */
  readonly appends: number;
}

/** The sales in a node's partitions that have been unfinished for a while, and may count twice. */
export interface UnfinishedSales {
  /** The number of marks. Each statement of a sale may add one. */
  readonly count: number;
  readonly oldestAgeMs: number;
  /** What keeps one of them from being finished. Empty if they only wait for their turn. */
  readonly cause: string;
}
