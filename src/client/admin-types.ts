/// <reference lib="esnext.disposable" preserve="true" />
// For `Symbol.asyncDispose`, which the compiler target of a user may lack.
/** The public types of the control plane's client. Log indexes and terms are plain numbers. */
import type {
  BackupItem,
  BackupMoment,
  BeginBackupRequest,
  OpenMoment,
  ReadBackupRequest,
} from '../core/backup-admin.js';
import type {
  MemberEvent,
  MemberList,
  MoveRequest,
  NodeView,
  PartitionList,
  RecordBackupRequest,
  SnapshotPiece,
  SnapshotRequest,
  SplitRequest,
  SplitView,
  TopologyUpdate,
  UpgradeView,
} from '../core/cluster-admin.js';
import type { AccessControl } from './access-types.js';
import type { CallOptions } from './types.js';
import type { WriteKeyControl } from './write-key-types.js';

export interface DescribeNodeOptions extends CallOptions {
  nodeId?: string;
  /** Also lists the busiest customers of the partitions that the node leads. Default false. */
  withBusiest?: boolean;
}

export interface UpgradeOptions extends CallOptions {
  /** Only reports what would happen. Default false. */
  checkOnly?: boolean;
}

export interface SplitPartitionOptions extends SplitRequest, CallOptions {}

export interface SnapshotOptions extends SnapshotRequest, CallOptions {}

export interface MovePartitionOptions extends MoveRequest, CallOptions {}

export interface RecordBackupOptions extends RecordBackupRequest, CallOptions {}

export type {
  LastBackup,
  MemberEvent,
  MemberHealth,
  MemberList,
  MemberView,
  NodeView,
  PartitionList,
  PartitionView,
  ReplicaStatus,
  ReplicaView,
  SnapshotMoment,
  SnapshotPiece,
  SplitView,
  TopologyUpdate,
  UpgradeView,
} from '../core/cluster-admin.js';

/** The calls of `ringfold backup`. They carry rows in the format of the store; other programs should use `snapshot`. */
export interface BackupCalls {
  /** Fixes one moment of all partitions. The nodes keep it open until the backup has been silent for a minute. */
  begin(request: BeginBackupRequest, options?: CallOptions): Promise<BackupMoment>;
  /** Reads one part. Each part can be read only once. */
  read(request: ReadBackupRequest, options?: CallOptions): AsyncIterable<BackupItem>;
  /** Keeps the unread parts open for another minute. */
  keep(moment: OpenMoment, options?: CallOptions): Promise<void>;
  /** Closes the unread parts. */
  end(moment: OpenMoment, options?: CallOptions): Promise<void>;
}

/**
 * A connection to the control plane of one node, which answers from its own view. Methods fail only with RingfoldError.
 * They retry within their deadline while the node cannot answer.
 */
export interface AdminClient {
  readonly access: AccessControl;
  readonly writeKeys: WriteKeyControl;
  readonly backups: BackupCalls;
  /** Lists the current and former members of the cluster. */
  listMembers(options?: CallOptions): Promise<MemberList>;
  /** Lists every partition with its range, leader and replicas. */
  listPartitions(options?: CallOptions): Promise<PartitionList>;
  /** Describes the connected node, or the node with `nodeId`. */
  describeNode(options?: DescribeNodeOptions): Promise<NodeView>;
  /**
   * Yields the whole table first, then the changes. After a broken connection it starts again with a complete update.
   * Leaving the iteration ends the watch.
   */
  watchTopology(options?: CallOptions): AsyncIterable<TopologyUpdate>;
  /**
   * Yields every member as `joined` first, then the changes. After a broken connection it starts again with every
   * member as `joined`. Leaving the iteration ends the watch.
   */
  watchMembers(options?: CallOptions): AsyncIterable<MemberEvent>;
  /**
   * Resolves when `toNodeId` leads the partition.
   * @throws INVALID_ARGUMENT: no such partition, or the node is not one of its voters
   */
  transferLeader(partition: number, toNodeId: string, options?: CallOptions): Promise<void>;
  /**
   * Makes a member hand over all its replicas and then leave. Resolves when the cluster has agreed, long before the
   * work is done.
   * @throws INVALID_ARGUMENT: no such member, or the last active one
   */
  drain(nodeId: string, options?: CallOptions): Promise<void>;
  /** Cancels `drain`, unless the member has already been removed. @throws INVALID_ARGUMENT */
  undrain(nodeId: string, options?: CallOptions): Promise<void>;
  /**
   * Enables the features of the nodes' new version. This cannot be undone: nodes of the older version cannot return. If
   * members block the upgrade, nothing changes and the result names them.
   * @throws INVALID_ARGUMENT if a node lacks the room for its new share, which `checkOnly` reports in `shares`
   */
  upgrade(options?: UpgradeOptions): Promise<UpgradeView>;
  /**
   * Splits a partition in two. Resolves when the cluster has agreed, before the work is done.
   * @throws INVALID_ARGUMENT: no such partition, or it cannot be split there
   */
  splitPartition(options: SplitPartitionOptions): Promise<SplitView>;
  /**
   * Moves a replica from `fromNodeId` to `toNodeId`. Resolves when the cluster has agreed, before the work is done.
   * @throws INVALID_ARGUMENT: no such partition or node, or no replica there
   */
  movePartition(options: MovePartitionOptions): Promise<void>;
  /**
   * Sets the number of voters that each partition should have. Resolves when the cluster has agreed, before replicas
   * are added or deleted. `listPartitions` shows the progress.
   * @throws INVALID_ARGUMENT: not an odd number from 1 to 9, or the cluster runs on PostgreSQL
   */
  setReplicationFactor(replicationFactor: number, options?: CallOptions): Promise<void>;
  /**
   * Yields a partition's contents, or the changes since an earlier snapshot, as of one moment after the call. If it
   * breaks off after the first chunk, it fails with UNAVAILABLE and must be restarted. Leaving the iteration ends it.
   * @throws INVALID_ARGUMENT: no such partition, or `since` is not a position in its history
   */
  snapshot(options: SnapshotOptions): AsyncIterable<SnapshotPiece>;
  /**
   * Records a backup as the cluster's last good one, which `listMembers` then reports. `ringfold backup` calls it.
   * @throws INVALID_ARGUMENT: another cluster
   */
  recordBackup(options: RecordBackupOptions): Promise<void>;
  /** Closes the connection. Calls in flight fail with CLOSED. Idempotent. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
