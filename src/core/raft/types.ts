/**
 * The types of the Raft core. They are plain data: the core decides, and the runtime acts. Section numbers refer to
 * Ongaro, "Consensus: Bridging Theory and Practice" (2014). The structure follows etcd-io/raft.
 */

/** A replica's number in its group. The configuration allocates it and never reuses it. */
export type ReplicaId = number;

export type ReplicaRole = 'voter' | 'learner';

export interface Replica {
  readonly id: ReplicaId;
  readonly nodeId: string;
  readonly role: ReplicaRole;
}

/** The replicas of a group. A configuration is in force as soon as its entry is in the log, committed or not (§4.1). */
export interface Configuration {
  readonly replicas: readonly Replica[];
  /** The next id to allocate. It only grows, so no id is reused. */
  readonly nextReplicaId: ReplicaId;
}

/** Changes one replica at a time, so every old quorum overlaps every new quorum (§4.3). */
export type ConfigurationChange =
  | { readonly kind: 'add_learner'; readonly nodeId: string }
  | { readonly kind: 'promote'; readonly replica: ReplicaId }
  | { readonly kind: 'demote'; readonly replica: ReplicaId }
  | { readonly kind: 'remove'; readonly replica: ReplicaId };

/** The content of a log entry. `Payload` is opaque to the core. */
export type EntryContent<Payload> =
  | { readonly kind: 'command'; readonly payload: Payload }
  | { readonly kind: 'configuration'; readonly configuration: Configuration }
  /**
   * The first entry of a leader's term, which lets it commit earlier entries (§3.6.2). The mark distinguishes this term
   * from a term with the same number in a copy of the log.
   */
  | { readonly kind: 'empty'; readonly mark?: number };

export type Entry<Payload> = EntryContent<Payload> & { readonly index: number; readonly term: number };

/** A place in a log. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

/** Must be durable before any message that depends on it is sent. */
export interface HardState {
  readonly term: number;
  /** 0 if the replica has not voted in this term. */
  readonly votedFor: ReplicaId | 0;
}

interface Addressed {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  /** The sender's term. A pre-vote request carries the term that the sender would campaign in. */
  readonly term: number;
}

export type MessageBody<Payload> =
  | {
      readonly kind: 'vote_request';
      readonly isPreVote: boolean;
      readonly last: Position;
      /** The leader requested the election, so replicas vote even though they hear from that leader (§3.10). */
      readonly isTransfer: boolean;
    }
  | { readonly kind: 'vote_response'; readonly isPreVote: boolean; readonly isGranted: boolean }
  | {
      readonly kind: 'append_request';
      readonly previous: Position;
      readonly entries: readonly Entry<Payload>[];
      readonly commit: number;
      /** Every replica has the log up to this index. Only a leader under load reports it. */
      readonly replicated?: number | undefined;
    }
  /** The log matches the leader's up to `matchIndex`, and is durable. */
  | { readonly kind: 'append_response'; readonly isRejected: false; readonly matchIndex: number }
  /** The log has no entry `previous`. `hint` is the last position at which the logs can match. */
  | {
      readonly kind: 'append_response';
      readonly isRejected: true;
      readonly rejectedIndex: number;
      readonly hint: Position;
    }
  | { readonly kind: 'heartbeat'; readonly commit: number }
  | { readonly kind: 'heartbeat_response' }
  /** The log no longer has what the receiver needs. It can fetch a snapshot that reaches at least this position. */
  | { readonly kind: 'snapshot_offer'; readonly position: Position }
  /** The leader asks the receiver to campaign now (§3.10). */
  | { readonly kind: 'timeout_now' };

export type Message<Payload> = Addressed & MessageBody<Payload>;

/** The log position and configuration that a snapshot's rows represent. */
export interface SnapshotMetadata extends Position {
  /** As of `index`. */
  readonly configuration: Configuration;
}

/** A replica's durable state when it opens. */
export interface PersistedReplica<Payload> {
  readonly hardState: HardState;
  /** The last applied position and its configuration. A new replica has term 0 and index 0. */
  readonly applied: SnapshotMetadata;
  /** The position just before `entries[0]`. It is at most `applied`. */
  readonly logStart: Position;
  /** The entries have no gaps, and are applied up to `applied.index`. */
  readonly entries: readonly Entry<Payload>[];
  /**
   * The index at which a group that was split off continues its parent's log. A replica with a shorter log has missed
   * acknowledged entries, so it neither campaigns nor receives votes. Default 0.
   */
  readonly beginIndex?: number;
}

/**
 * Work for the runtime, in this order: write `hardState`, `truncateFrom`, `entries` and the rows of `committed` in one
 * atomic, durable batch, send `messages`, then call `Raft.persisted()`.
 */
export interface Ready<Payload> {
  /** Undefined if it has not changed. */
  readonly hardState: HardState | undefined;
  /** Stored entries from this index on conflict with the leader's, and must be deleted in the same batch. */
  readonly truncateFrom: number | undefined;
  /** Entries to append to the log. */
  readonly entries: readonly Entry<Payload>[];
  /** Entries to apply, in order. They overlap `entries` only when this replica is the only voter. */
  readonly committed: readonly Entry<Payload>[];
  /** Messages to send once the batch is durable. */
  readonly messages: readonly Message<Payload>[];
}

export type RaftRole = 'follower' | 'pre_candidate' | 'candidate' | 'leader';

/** How a leader sees another replica. */
export interface ReplicaProgress {
  readonly replica: Replica;
  /** The last index known to be durable on the replica. */
  readonly matchIndex: number;
  /** The replica has responded within the last election timeout. */
  readonly isActive: boolean;
  readonly state: 'probing' | 'replicating' | 'snapshot';
}
