import type { AccessCommand } from '../access/access-admin.js';
import type { Account } from '../access/account.js';
import type { Origin } from './origin.js';
import type { MemberAddresses, RecordedBackup, ReplicaMove } from './record.js';

/** Bounds of what a cluster agrees on; past them a command is refused. */
export const CLUSTER_LIMITS = {
  /**
   * The ids of removed nodes are kept, so that none of them can rejoin.
   * @limit cluster Nodes over the life of a cluster, including removed ones. No further node can join.
   */
  membersMax: 1000,
  clusterIdBytesMax: 64,
  /** @limit cluster Size of a node id. The id is refused. */
  nodeIdBytesMax: 64,
  /** @limit cluster Size of a zone name. The node does not start. */
  zoneBytesMax: 64,
  /** A name of the longest kind that DNS has, a colon and a port. */
  addressBytesMax: 261,
  replicationFactorMax: 9,
  backupIdBytesMax: 64,
  /** `ringfold backup` shortens a longer one. */
  backupLocationBytesMax: 4096,
} as const;

/** What a node says of itself when it becomes a member, and whenever that has changed. */
export interface MemberProfile {
  readonly nodeId: string;
  readonly addresses: MemberAddresses;
  /** Nodes of one zone fail together; empty: a zone of its own. */
  readonly zone: string;
  /** The highest feature level that its software knows. */
  readonly featureLevelMax: number;
}

/**
 * What the cluster group's log holds. They say what has been found out or asked for; what becomes of it is decided
 * at apply (`applyClusterCommand`), by every member alike.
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
  /** Of one that is a member already: as `update_member`. */
  | { readonly kind: 'join'; readonly member: MemberProfile }
  | { readonly kind: 'update_member'; readonly member: MemberProfile }
  /** Its replicas are to move elsewhere; it is removed when that is done. */
  | { readonly kind: 'drain'; readonly nodeId: string }
  | { readonly kind: 'undrain'; readonly nodeId: string }
  /** Nothing was heard of it for so long that its replicas are to be replaced. */
  | { readonly kind: 'mark_dead'; readonly nodeId: string }
  /** A dead one is back. */
  | { readonly kind: 'mark_alive'; readonly nodeId: string }
  /** For good. The record does not know who holds what: propose it for a draining node only when it holds nothing. */
  | { readonly kind: 'remove'; readonly nodeId: string }
  | { readonly kind: 'set_replication_factor'; readonly replicationFactor: number }
  | { readonly kind: 'raise_feature_level'; readonly featureLevel: number }
  /** Reserves the number of the partition that takes the hashes from `atHash` on. */
  | { readonly kind: 'begin_split'; readonly partition: number; readonly atHash: number }
  /** The new partition has a leader, and takes what its range says. */
  | { readonly kind: 'finish_split'; readonly child: number }
  | ({ readonly kind: 'move_replica' } & ReplicaMove)
  /** All partitions have the rows of a backup. The accounts are taken unless the cluster has its own. */
  | {
      readonly kind: 'finish_restore';
      readonly restoreId: string;
      readonly atMs: number;
      readonly accounts: readonly Account[];
      readonly origins: readonly Origin[];
    }
  /** Replaces the last one whatever their times, so that a clock that was once ahead cannot hide later backups. */
  | { readonly kind: 'record_backup'; readonly backup: RecordedBackup }
  | ({ readonly kind: 'change_access' } & AccessCommand);
