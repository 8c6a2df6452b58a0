/// <reference lib="esnext.disposable" preserve="true" />
// For `Symbol.asyncDispose`, which the target of who compiles against it may not have.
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

export interface DescribeNodeOptions extends CallOptions {
  nodeId?: string;
}

export interface UpgradeOptions extends CallOptions {
  /** Only tell what would happen. Default false. */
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
  /** Reads one part, which is possible once. */
  read(request: ReadBackupRequest, options?: CallOptions): AsyncIterable<BackupItem>;
  /** Keeps the unread parts open for another minute. */
  keep(moment: OpenMoment, options?: CallOptions): Promise<void>;
  /** Closes the unread parts. */
  end(moment: OpenMoment, options?: CallOptions): Promise<void>;
}

/**
 * A connection to the control plane of one node, which answers what it knows. Every method fails with RingfoldError
 * and nothing else, and is repeated within its deadline when the node cannot answer now.
 */
export interface AdminClient {
  readonly access: AccessControl;
  readonly backups: BackupCalls;
  /** Everybody who belongs to the cluster, or did. */
  listMembers(options?: CallOptions): Promise<MemberList>;
  /** Every partition: its range, its leader, its replicas. */
  listPartitions(options?: CallOptions): Promise<PartitionList>;
  /**
   * How the node at the other end is doing, or, with `nodeId`, another one that it asks. A node of an earlier version
   * always describes itself.
   */
  describeNode(options?: DescribeNodeOptions): Promise<NodeView>;
  /**
   * The whole table first, then what changes. When the connection breaks it is asked for again, and begins anew with
   * an update that is complete. Leaving the iteration ends it.
   */
  watchTopology(options?: CallOptions): AsyncIterable<TopologyUpdate>;
  /**
   * Every member as `joined` first, then what happens. When the connection breaks it is asked for again, and begins
   * anew with every member as `joined`. Leaving the iteration ends it.
   */
  watchMembers(options?: CallOptions): AsyncIterable<MemberEvent>;
  /** Resolves when `toNodeId` leads the partition. @throws INVALID_ARGUMENT: no such partition, or no voter of it */
  transferLeader(partition: number, toNodeId: string, options?: CallOptions): Promise<void>;
  /**
   * Has a member give away all that it holds and then leave. Resolves when that is agreed on, long before it is done.
   * @throws INVALID_ARGUMENT: no such member, or the last active one
   */
  drain(nodeId: string, options?: CallOptions): Promise<void>;
  /** Takes `drain` back, while the member has not been removed. @throws INVALID_ARGUMENT */
  undrain(nodeId: string, options?: CallOptions): Promise<void>;
  /**
   * Lets the cluster use what the new software of its nodes can do. That is for good: nodes of the older version cannot
   * come back. Changes nothing while members are in the way, which the answer names.
   */
  upgrade(options?: UpgradeOptions): Promise<UpgradeView>;
  /**
   * Divides a partition in two. Resolves when that is agreed on, before it is done.
   * @throws INVALID_ARGUMENT: no such partition, or it cannot be divided there
   */
  splitPartition(options: SplitPartitionOptions): Promise<SplitView>;
  /**
   * Has `toNodeId` hold a replica in the place of `fromNodeId`. Resolves when that is agreed on, before it is done.
   * @throws INVALID_ARGUMENT: no such partition or node, or no replica there
   */
  movePartition(options: MovePartitionOptions): Promise<void>;
  /**
   * All that a partition holds, or what is new since an earlier snapshot, as of one moment after the call. One that breaks
   * off after its first piece fails with UNAVAILABLE and has to begin anew. Leaving the iteration ends it.
   * @throws INVALID_ARGUMENT: no such partition, or `since` is no position of its history
   */
  snapshot(options: SnapshotOptions): AsyncIterable<SnapshotPiece>;
  /**
   * Has the cluster remember a backup as its last good one, which `listMembers` then names. `ringfold backup` calls it.
   * @throws INVALID_ARGUMENT: another cluster, or one below feature level 7
   */
  recordBackup(options: RecordBackupOptions): Promise<void>;
  /** Lets go of the connection; calls under way fail with CLOSED. Idempotent. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
