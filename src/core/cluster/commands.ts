import type { AccessCommand } from '../access/access-admin.js';
import type { Account } from '../access/account.js';
import type { SessionCommand } from '../access/session-record.js';
import type { MemberAddresses, RecordedBackup, ReplicaMove } from './cluster-record.js';
import type { ModelDeclaration, RecordedModel } from './recorded-model.js';
import type { Origin } from './restore-origins.js';

/** Limits of the cluster record. A command that exceeds one is refused. */
export const CLUSTER_LIMITS = {
  /**
   * The ids of removed nodes are kept, so that none of them can rejoin.
   * @limit cluster Nodes over the life of a cluster, including removed ones. No further node can join.
   */
  membersMax: 1000,
  clusterIdBytesMax: 64,
  /** Size of a node id. Past this limit, the id is refused. */
  nodeIdBytesMax: 64,
  /** Size of a zone name. Past this limit, the node does not start. */
  zoneBytesMax: 64,
  /** The longest DNS name, a colon and a port. */
  addressBytesMax: 261,
  replicationFactorMax: 9,
  backupIdBytesMax: 64,
  /** `ringfold backup` shortens a longer location to this size. */
  backupLocationBytesMax: 4096,
  /** The most ids in a backup's `otherClusterIds`. If there are more, `ringfold backup` records the newest. */
  backupOtherClustersMax: 8,
} as const;

/** What a node reports about itself when it joins, and whenever that changes. */
export interface MemberProfile {
  readonly nodeId: string;
  readonly addresses: MemberAddresses;
  /** Nodes in one zone can fail together. A node without a zone counts as its own zone. */
  readonly zone: string;
  /** The highest feature level that the node's software supports. */
  readonly featureLevelMax: number;
}

/**
 * The entries of the cluster group's log. Each states an observation or a request. Every member decides its effect in
 * the same way, in `applyClusterCommand`.
 */
export type ClusterCommand =
  | {
      readonly kind: 'found';
      readonly clusterId: string;
      readonly partitionCount: number;
      readonly replicationFactor: number;
      readonly featureLevel: number;
      readonly member: MemberProfile;
    }
  /** Acts as `update_member` for an existing member. It is refused if `declare_model` would be. */
  | { readonly kind: 'join'; readonly member: MemberProfile; readonly model?: ModelDeclaration }
  | { readonly kind: 'update_member'; readonly member: MemberProfile }
  /** Moves the node's replicas elsewhere. The node is removed afterwards. */
  | { readonly kind: 'drain'; readonly nodeId: string }
  | { readonly kind: 'undrain'; readonly nodeId: string }
  /** The node has been silent for so long that its replicas must be replaced. */
  | { readonly kind: 'mark_dead'; readonly nodeId: string }
  /** A dead node has returned. */
  | { readonly kind: 'mark_alive'; readonly nodeId: string }
  /**
   * Removes a node permanently. The record does not track replicas, so propose this only once a draining node has none.
   */
  | { readonly kind: 'remove'; readonly nodeId: string }
  | { readonly kind: 'set_replication_factor'; readonly replicationFactor: number }
  | { readonly kind: 'raise_feature_level'; readonly featureLevel: number }
  /** Reserves the number of the partition that takes the hashes from `atHash` on. */
  | { readonly kind: 'begin_split'; readonly partition: number; readonly atHash: number }
  /** The new partition has a leader and takes over its range. */
  | { readonly kind: 'finish_split'; readonly child: number }
  | ({ readonly kind: 'move_replica' } & ReplicaMove)
  /** All partitions have the rows of a backup. The cluster adds the backup's accounts to its own. */
  | {
      readonly kind: 'finish_restore';
      readonly restoreId: string;
      readonly atMs: number;
      readonly accounts: readonly Account[];
      readonly origins: readonly Origin[];
      /** Its definitions have made the restored views and truncated streams. */
      readonly model?: RecordedModel;
    }
  /**
   * Replaces the last recorded backup even if that has a later time, so that a clock that was once ahead cannot hide
   * later backups.
   */
  | { readonly kind: 'record_backup'; readonly backup: RecordedBackup }
  /** Adds a node's model to the record, or refuses it. */
  | { readonly kind: 'declare_model'; readonly nodeId: string; readonly model: ModelDeclaration }
  /** Nodes below feature level 13 propose it, and old logs have it. It has no effect. */
  | { readonly kind: 'record_folds' }
  | ({ readonly kind: 'change_access' } & AccessCommand)
  | SessionCommand;
