/**
 * The cluster record, which holds what the members have agreed on. Pure functions derive the placement from it.
 * `apply-command.ts` gives the next record, `placement.ts` the nodes that should hold each partition, and
 * `plan-replica-moves.ts` a leader's next safe step towards that placement.
 *
 * Nodes with the same record therefore agree on the placement without talking to each other. The partitions' ranges
 * always cover the hash space, the feature level never falls, and a removed node id never returns.
 */

import type { Account } from '../access/account.js';
import type { SessionRecord } from '../access/session-record.js';
import type { KeyRange } from '../key-range.js';
import type { RecordedModel } from './recorded-model.js';
import type { Origin } from './restore-origins.js';

/**
 * - active: can hold replicas.
 * - draining: keeps its replicas until they have moved.
 * - dead: its replicas are being replaced.
 * - removed: gone permanently. Its id cannot join again.
 */
export type MemberStatus = 'active' | 'draining' | 'dead' | 'removed';

export interface Member {
  readonly nodeId: string;
  /** Each is `host:port`. */
  readonly addresses: MemberAddresses;
  /** Nodes in one zone can fail together. Empty if the node was given none: see `zoneOf`. */
  readonly zone: string;
  readonly status: MemberStatus;
  /** The highest feature level that the node's software supports, as last reported. */
  readonly featureLevelMax: number;
  /** The index of the entry that made the node a member. */
  readonly joinedAtIndex: number;
}

export interface MemberAddresses {
  readonly client: string;
  readonly control: string;
  readonly peer: string;
}

/** Moves the hashes from `atHash` on into a new partition. */
export interface PartitionSplit {
  readonly partition: number;
  /** The number of the new partition. */
  readonly child: number;
  readonly atHash: number;
}

/** Puts one replica of a partition on a different node than the placement would. */
export interface ReplicaMove {
  readonly partition: number;
  readonly fromNodeId: string;
  readonly toNodeId: string;
}

export interface FinishedRestore {
  readonly restoreId: string;
  readonly atMs: number;
  /** The cluster had no accounts, and took those of the backup. */
  readonly hasTakenAccounts: boolean;
  /** The names of the backup's accounts that were added to the cluster's own. Absent for none. */
  readonly addedAccounts?: string[];
}

/** A backup that was reported as complete and durable. */
export interface RecordedBackup {
  readonly id: string;
  /** Where the backup is, for display: a directory or an `s3://` address. */
  readonly location: string;
  /** The backup has everything that was acknowledged before this time, by the nodes' clocks. */
  readonly takenAtMs: number;
  /**
   * Other clusters with backups in the same repository, such as origins and copies of this one. This cluster's
   * scheduled runs neither scrub nor delete those backups.
   */
  readonly otherClusterIds?: string[];
}

/**
 * The state of the cluster group: what the members have agreed on. Gossip never changes it directly, but can cause a
 * node to propose a command.
 */
export interface ClusterRecord {
  readonly clusterId: string;
  /** The index of the last command that changed the record. */
  readonly index: number;
  /** Entries that need a higher level are not proposed. */
  readonly featureLevel: number;
  /** Always odd. */
  readonly replicationFactor: number;
  /** The ranges by partition number. They cover the hash space. A partition that is about to be split off is empty. */
  readonly partitions: readonly KeyRange[];
  /** The number of partitions at the founding. Their ranges were of equal size. */
  readonly foundedPartitionCount: number;
  /** The splits in progress. */
  readonly splits: readonly PartitionSplit[];
  /** The operators' exceptions to the placement. */
  readonly moves: readonly ReplicaMove[];
  /** Sorted by node id. */
  readonly members: readonly Member[];
  /** Sorted by name. Without accounts, access control is off. */
  readonly accounts: readonly Account[];
  /** Absent until somebody signs in to the console, and again after a restore. */
  readonly sessions?: SessionRecord;
  /** Absent until a backup is recorded. */
  readonly lastBackup?: RecordedBackup;
  /** The clusters that this one was restored from, the newest first. Absent: it was never restored. */
  readonly origins?: readonly Origin[];
  /**
   * The cluster whose store `recover --force-new-cluster` has turned into this one, followed by that cluster's origins.
   * They are not in `origins`, because their checkpoints are not valid here.
   */
  readonly recoveredFromIds?: readonly string[];
  /** The restore that has filled the cluster. */
  readonly restore?: FinishedRestore;
  /** Absent until a node runs a model of an author. */
  readonly model?: RecordedModel;
}

/** Returns the clusters whose data this one carries on, the newest first. Their clients may move to it. */
export function originClusterIds(record: ClusterRecord | undefined): string[] {
  return [...(record?.origins ?? []).map(({ clusterId }) => clusterId), ...(record?.recoveredFromIds ?? [])];
}
