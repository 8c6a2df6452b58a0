import type { ExpectedRevision, KnownAppend, RemovalAudit, RemovedAppend } from '../customer-store.js';
import type { Commit, FoldedState } from './records.js';

/**
 * An entry of a partition's log: the changes asked of one customer, validated, but not decided. What becomes of
 * it is decided when it is applied.
 */
export type LogEntry =
  | AppendEntry
  | RemoveEntry
  | RestoreEntry
  | SetEntry
  | TruncationEntry
  | SplitEntry
  | RestorationEntry;

export interface EntryBase {
  space: string;
  customerId: string;
  /** The leader's wall clock, milliseconds since 1970. */
  stampedAtMs: number;
  actor: string;
}

/** One atomic change of a customer: all of it is done, or nothing. */
export interface AppendEntry extends EntryBase {
  kind: 'append';
  /** 16 bytes. Empty: it is not remembered, for what may be proposed any number of times. */
  appendId: Uint8Array;
  /** Of what the caller sent, so that a retry is recognised even after the model has changed. */
  requestDigest: Uint8Array;
  /** One, below feature level 3. */
  streams: readonly StreamAppend[];
  /** None, below feature level 3. */
  values: readonly ValueWrite[];
  /**
   * Events without a time occurred at `stampedAtMs`, and their rows say that none was given. Otherwise, as the first
   * release has it, they occur when they are recorded: late, after the leader's clock was ahead.
   */
  isStamped: boolean;
  /** Only for a stamped append to one stream without values, from feature level 7 on. */
  isImported?: boolean;
  /** The version that its values had elsewhere, and keep. From feature level 7 on. */
  restoredVersion?: number;
}

export interface StreamAppend {
  aggregateType: string;
  expected: ExpectedRevision;
  events: readonly EntryEvent[];
}

/** Puts a value in place of whatever was there, or deletes it. */
export interface ValueWrite {
  name: string;
  /** Undefined: delete. */
  value: Uint8Array | undefined;
  /** 0: there must be none. Undefined: whatever is there. */
  expectedVersion: number | undefined;
  /** Of the leader's wall clock. 0: it stays. */
  expiresAtMs: number;
}

/** An event that was checked against the model. */
export interface EntryEvent {
  type: string;
  version: number;
  data: Uint8Array;
  metadata: Uint8Array;
  /** Undefined: when it is recorded. */
  occurredAtMs: number | undefined;
}

export interface RemoveEntry extends EntryBase {
  kind: 'remove';
  /** Undefined: every stream of the customer. */
  aggregateType: string | undefined;
  expectedRevision: number | undefined;
  /** The tombstone is to tell that the whole customer was removed. From feature level 3 on. */
  isOfCustomer: boolean;
}

/** The oldest events of a stream go, and the state that they led to stays in their place. From feature level 4 on. */
export interface TruncationEntry extends EntryBase {
  kind: 'cut';
  aggregateType: string;
  /** Of the events that stay: where an append begins. */
  firstRevision: number;
  /**
   * The entry is refused when the stream begins elsewhere by now: it was removed, or cut already. Undefined: there is no
   * stream yet; the state was stored elsewhere, and the events that follow it are to come.
   */
  expectedFirstRevision: number | undefined;
  /** It is refused as well when an index or projection of the aggregate has not counted everything up to this index. */
  countedIndex: number;
  /**
   * Of a restored state: the append that follows it. Where that is known, the state is not wanted: the events before are
   * there, or were removed. Otherwise empty.
   */
  nextAppendId: Uint8Array;
  /** The state before `firstRevision`. */
  before: FoldedState;
}

/** What was stored elsewhere, or here before: kept as it is. */
export interface RestoreEntry extends EntryBase {
  kind: 'restore';
  /** They name the customer when its id is not known any more (`customerId` is empty). */
  customerHash: number;
  customerDigest: Uint8Array;
  commit: RestoredCommit | undefined;
  removals: readonly RestoredRemoval[];
  removedAppends: readonly RemovedAppend[];
  /** From feature level 7 on, and never with a commit. If present, the ids count even if the customer has nothing else. */
  knownAppends?: readonly KnownAppend[];
}

export interface RestoredCommit {
  aggregateType: string;
  firstRevision: number;
  /** Its index counts for nothing. */
  commit: Commit;
  /** Without this one of the customer's appends the commit is refused. Empty: it needs none. */
  afterAppendId: Uint8Array;
}

export interface RestoredRemoval {
  aggregateType: string;
  lastRevision: number;
  lastRecordedAtMs: number;
  audit?: RemovalAudit;
}

/** What the leader derived for indexes and projections that stand at the same place: of no customer (`customerId` is empty). */
export interface SetEntry extends EntryBase {
  kind: 'set';
  keepers: readonly CheckpointChange[];
  /** Where they stand after it, encoded. */
  cursor: Uint8Array;
  /** What was applied when it was derived. */
  derivedAtIndex: number;
  /** Ids of those that nobody needs any more. */
  dropped: readonly string[];
  /** Known keepers take the entry's fingerprints, and keep their rows. From feature level 7 on. */
  isRedefining?: boolean;
}

/** The hashes from `atHash` on leave the partition for a new one: of no customer (`customerId` is empty). */
export interface SplitEntry extends EntryBase {
  kind: 'split';
  /** The new partition's number. */
  child: number;
  atHash: number;
  /** Replicas that have a copy of the part. Nothing happens unless all who vote are among them. */
  ready: readonly number[];
  /** The one of them that leads the new partition first. */
  leader: number;
}

/** A step of the restore of a whole backup: of no customer (`customerId` is empty). From feature level 7 on. */
export interface RestorationEntry extends EntryBase {
  kind: 'restoration';
  restoreId: string;
  step: RestorationStep;
}

export type RestorationStep =
  /** reserve: closes the partition. release: opens a reserved one again. open: opens a filled one. */
  | { kind: 'reserve' | 'release' | 'open' }
  /** Lets a reserved partition take rows, and drops its keepers. */
  | { kind: 'begin'; indexBase: number; versionsUntil: number }
  | { kind: 'rows'; rows: readonly RestoredRow[] }
  /** The counters of the set are ignored. */
  | { kind: 'keepers'; set: SetChanges };

export type SetChanges = Omit<SetEntry, keyof EntryBase>;

export interface RestoredRow {
  /** In the leader's slot. Each replica puts its own there. */
  key: Uint8Array;
  value: Uint8Array;
}

export interface CheckpointChange {
  /** `index/email/1` */
  id: string;
  /** Its number before the change, 0 for a new one: the entry is refused when it has another. */
  counter: number;
  customers: readonly CustomerKeysChange[];
  totals: readonly TotalChange[];
  aggregateType: string;
  isByCustomer: boolean;
  fingerprint: string;
}

export interface CustomerKeysChange {
  customerId: string;
  /** Encoded, each once. */
  keys: readonly Uint8Array[];
  /** Besides those that the customer has; otherwise in place of them. */
  areAdded: boolean;
}

export interface TotalChange {
  key: Uint8Array;
  /** JSON; undefined: it is gone. */
  value: Uint8Array | undefined;
  /** 0: it stays. */
  expiresAtMs: number;
}
