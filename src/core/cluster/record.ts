import type { Account } from '../access/account.js';
import type { KeyRange } from '../key-range.js';
import type { Origin } from './origin.js';

/**
 * active: may hold replicas. draining: holds what it has until that is elsewhere. dead: its replicas are to be
 * replaced. removed: gone for good, its id is never taken in again.
 */
export type MemberStatus = 'active' | 'draining' | 'dead' | 'removed';

export interface Member {
  readonly nodeId: string;
  /** `host:port` each. */
  readonly addresses: MemberAddresses;
  /** Nodes of one zone fail together; empty: a zone of its own. */
  readonly zone: string;
  readonly status: MemberStatus;
  /** The highest feature level that its software knows, as it last said. */
  readonly featureLevelMax: number;
  /** Of the entry that made it a member. */
  readonly joinedAtIndex: number;
}

export interface MemberAddresses {
  readonly client: string;
  readonly control: string;
  readonly peer: string;
}

/** The hashes from `atHash` on leave a partition for a new one. */
export interface PartitionSplit {
  readonly partition: number;
  /** The new one's number. */
  readonly child: number;
  readonly atHash: number;
}

/** Of a partition, one replica is to be on another node than the placement says. */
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
}

/** A backup that was reported as complete and durable. */
export interface RecordedBackup {
  readonly id: string;
  /** Where it is, for people: a directory or an `s3://` address. */
  readonly location: string;
  /** It has everything that was acknowledged before this time, by the nodes' clocks. */
  readonly takenAtMs: number;
}

/** What the cluster has agreed on: the state of the cluster group. Gossip only proposes changes to it. */
export interface ClusterRecord {
  readonly clusterId: string;
  /** Of the last command that changed it. */
  readonly index: number;
  /** Entries of later kinds are not proposed. */
  readonly featureLevel: number;
  /** Odd. */
  readonly replicationFactor: number;
  /** In order of their numbers, covering the hash space; those that are about to be split off are empty. */
  readonly partitions: readonly KeyRange[];
  /** Partitions that the cluster was founded with, with ranges of equal size. */
  readonly foundedPartitionCount: number;
  /** Under way. */
  readonly splits: readonly PartitionSplit[];
  /** Where operators want replicas to be, against the placement. */
  readonly moves: readonly ReplicaMove[];
  /** In order of their ids. */
  readonly members: readonly Member[];
  /** In order of their names. None: access control is off. */
  readonly accounts: readonly Account[];
  /** Absent: none was recorded. */
  readonly lastBackup?: RecordedBackup;
  /** The clusters that this one was restored from, the newest first. Absent: it was never restored. */
  readonly origins?: readonly Origin[];
  /** The restore that has filled the cluster. */
  readonly restore?: FinishedRestore;
}
