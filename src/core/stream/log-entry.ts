/**
 * The data of a partition. This module defines the entries of its log. `records.ts` defines the rows that they become,
 * and `cursor.ts` a reader's position. `codec` encodes them all.
 *
 * An entry carries everything that needs a clock or the model, so each replica can decide its outcome from the entry
 * and its own rows alone. A new kind or field is used only from the feature level at which all members know it.
 */

import type {
  ExpectedRevision,
  KnownAppend,
  RemovalAudit,
  RemovedAppend,
  StreamGuard,
} from '../customer-store.js';
import type { KeyRange } from '../key-range.js';
import type { Redaction } from '../redaction.js';
import type { Commit, CommitIndexes, FoldedState } from './records.js';
import type { RemovalGuarded } from './removal-guard.js';

/**
 * An entry of a partition's log: the requested changes of one customer. They are validated, and their outcome is
 * decided when the entry is applied.
 */
export type LogEntry =
  | AppendEntry
  | RemoveEntry
  | RedactEntry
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

/** One atomic change of a customer. */
export interface AppendEntry extends EntryBase, RemovalGuarded {
  kind: 'append';
  /** 16 bytes. Empty if the entry is safe to propose repeatedly, and then no id is stored. */
  appendId: Uint8Array;
  /** The digest of the caller's request, so that a retry is recognised even after the model has changed. */
  requestDigest: Uint8Array;
  /** Exactly one below feature level 3. */
  streams: readonly StreamAppend[];
  /** Empty below feature level 3. */
  values: readonly ValueWrite[];
  /**
   * Events without a time occurred at `stampedAtMs`, and their rows record that none was given. If false, as in the
   * first release, they occur when they are recorded, which is too late if the leader's clock was once ahead.
   */
  isStamped: boolean;
  /** Only for a stamped append to one stream without values, from feature level 7 on. */
  isImported?: boolean;
  /** Conditions on the customer's streams. Below feature level 12, only in an append to one stream without values. */
  guards?: readonly StreamGuard[];
  /** In a restore, the version that the values had in the source, which they keep. From feature level 7 on. */
  restoredVersion?: number;
  /** All keys that the entry adds to unique indexes, if its leader has checked them. It is never encoded. */
  newKeyHashes?: readonly number[];
  /** The leader runs no rule and checks no unique key. It is never encoded. */
  skipsRules?: boolean;
}

export interface StreamAppend {
  aggregateType: string;
  expected: ExpectedRevision;
  events: readonly EntryEvent[];
  /** What the events add to the indexes with key rows. Undefined: the views job finds that out. From feature level 12 on. */
  keys?: readonly IndexKey[] | undefined;
  /** The state after the events, if the leader has folded it at the expected revision. It is never encoded. */
  folded?: { readonly stateVersion: number; readonly state: Uint8Array } | undefined;
}

export interface IndexKey {
  /** The number of the index's checkpoint. */
  checkpoint: number;
  /** Encoded. */
  key: Uint8Array;
}

/** Replaces or deletes a value. */
export interface ValueWrite {
  name: string;
  /** Undefined: delete. */
  value: Uint8Array | undefined;
  /** 0: the value must not exist. Undefined: any version. */
  expectedVersion: number | undefined;
  /** On the leader's wall clock. 0 if it never expires. */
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
  /**
   * The tombstone records that the whole customer was removed. From feature level 3 on. Together with `aggregateType`, it
   * records `RemovedStream.isTakenBack` instead, and the entry is refused if the customer has ordinary events or values.
   */
  isOfCustomer: boolean;
  /**
   * For a whole customer: the entry is refused unless it has exactly these streams, and no values. From feature level 10
   * on.
   */
  expectedStreams?: readonly { aggregateType: string; lastRevision: number }[];
  /**
   * For each projection with shared totals, the first revision that it has not counted. Undefined: that is not known.
   * From feature level 12 on.
   */
  counted?: readonly { checkpoint: number; endRevision: number }[];
}

/** Replaces a commit by one with a redacted event. From feature level 7 on. */
export interface RedactEntry extends EntryBase {
  kind: 'redact';
  /** The new redaction, joined with all earlier ones of the same event. */
  redaction: Redaction;
  firstRevision: number;
  /** The new value of the commit row. */
  row: Uint8Array;
  /**
   * The customer's keys from now on, for each stored index of the aggregate. An index with key rows gets `keys` added, and
   * `deletedKeys` deleted.
   */
  indexes: readonly {
    checkpoint: number;
    keys: readonly Uint8Array[];
    deletedKeys?: readonly Uint8Array[];
  }[];
  /** The applied index, and the stream's last revision, when the entry was made. */
  readAtIndex: number;
  lastRevision: number;
}

/** Deletes the oldest events of a stream, and stores the state that they led to. From feature level 4 on. */
export interface TruncationEntry extends EntryBase, RemovalGuarded {
  kind: 'cut';
  aggregateType: string;
  /** The first revision that stays. It is the first of an append. */
  firstRevision: number;
  /**
   * The entry is refused if the stream now begins elsewhere, because it was removed or truncated. Undefined for a
   * restored state: the stream does not exist yet, and its later events follow.
   */
  expectedFirstRevision: number | undefined;
  /** The entry is also refused if a view of the aggregate has not processed everything up to this index. */
  countedIndex: number;
  /**
   * For a restored state, the id of the next append; otherwise empty. If that id is known, the state is ignored,
   * because the earlier events exist or were removed.
   */
  nextAppendId: Uint8Array;
  /** The state before `firstRevision`. */
  before: FoldedState;
  /** The applied index when `before` was folded. The entry is refused if the stream was redacted since. */
  foldedAtIndex?: number;
  /** The last commit that is dropped. A subscriber who has not passed it has missed events. */
  lastCommit?: CommitIndexes;
}

/** Restores data that was stored elsewhere or earlier, without changing it. */
export interface RestoreEntry extends EntryBase, RemovalGuarded {
  kind: 'restore';
  /** The hash and digest name the customer when its id is no longer known (`customerId` is empty). */
  customerHash: number;
  customerDigest: Uint8Array;
  commit: RestoredCommit | undefined;
  removals: readonly RestoredRemoval[];
  removedAppends: readonly RemovedAppend[];
  /** Append ids to restore, even if the customer has nothing else. From feature level 7 on, and never with a commit. */
  knownAppends?: readonly KnownAppend[];
}

export interface RestoredCommit {
  aggregateType: string;
  firstRevision: number;
  /** The commit to store. Its `index` is ignored. */
  commit: Commit;
  /** The commit is refused unless the customer has this append. Empty if it needs none. */
  afterAppendId: Uint8Array;
  /** For a commit with an origin: its append ids before each of its removals. From feature level 12 on. */
  earlierAppendIds?: readonly Uint8Array[];
  /** The commit may be older than the stream's removed events. From feature level 12 on. */
  keepsTime?: boolean;
}

export interface RestoredRemoval {
  aggregateType: string;
  lastRevision: number;
  lastRecordedAtMs: number;
  audit?: RemovalAudit;
}

/** The changes that the leader derived for views or consumers at the same position. `customerId` is empty. */
export interface SetEntry extends EntryBase {
  kind: 'set';
  keepers: readonly CheckpointChange[];
  /** The encoded position that all these views or consumers have after this entry. */
  cursor: Uint8Array;
  /** The applied index at which the changes were derived. */
  derivedAtIndex: number;
  /** The ids of checkpoints that are no longer needed. */
  dropped: readonly string[];
  /** Existing checkpoints take the entry's fingerprints, and keep their rows. From feature level 7 on. */
  isRedefining?: boolean;
  /** From feature level 12 on. */
  removedKeys?: readonly RemovedKeys[];
}

/** Deletes some key rows of a removed customer. Without keys, it says that none is left. */
export interface RemovedKeys {
  checkpoint: number;
  customerId: string;
  /** A key that the customer has got again since then stays. */
  removedAtIndex: number;
  keys: readonly Uint8Array[];
}

/** Moves the hashes from `atHash` on into a new partition. `customerId` is empty. */
export interface SplitEntry extends EntryBase {
  kind: 'split';
  /** The new partition's number. */
  child: number;
  atHash: number;
  /** The replicas that have a copy of the range that is split off. Nothing happens unless all voters are among them. */
  ready: readonly number[];
  /** The replica that leads the new partition first. */
  leader: number;
}

/** A step in restoring a whole backup. `customerId` is empty. From feature level 7 on. */
export interface RestorationEntry extends EntryBase {
  kind: 'restoration';
  restoreId: string;
  step: RestorationStep;
}

export type RestorationStep =
  /** reserve: closes the partition. release: opens a reserved one again. open: opens a filled one. */
  | { kind: 'reserve' | 'release' | 'open' }
  /** Lets a reserved partition take rows, and drops its checkpoints. */
  | { kind: 'begin'; indexBase: number; versionsUntil: number }
  | { kind: 'rows'; rows: readonly RestoredRow[] }
  /** Restores views and consumers. The `counter` of each change is ignored. */
  | { kind: 'keepers'; set: SetChanges };

export type SetChanges = Omit<SetEntry, keyof EntryBase>;

export interface RestoredRow {
  /** The key in the leader's slot. Each replica substitutes its own slot. */
  key: Uint8Array;
  value: Uint8Array;
}

export interface CheckpointChange {
  /** The checkpoint's kind, name and version, such as `index/email/1`. */
  id: string;
  /** The counter before the change, or 0 for a new checkpoint. The entry is refused if the counter differs. */
  counter: number;
  customers: readonly CustomerKeysChange[];
  totals: readonly TotalChange[];
  aggregateType: string;
  isByCustomer: boolean;
  fingerprint: string;
  /** As in `CheckpointRecord`. */
  isRestored?: boolean;
  firstRange?: KeyRange;
}

export interface CustomerKeysChange {
  customerId: string;
  /** Encoded, each once. */
  keys: readonly Uint8Array[];
  /** The keys are added to the customer's keys. Otherwise they replace them. */
  areAdded: boolean;
}

export interface TotalChange {
  key: Uint8Array;
  /** JSON. Undefined deletes the total. */
  value: Uint8Array | undefined;
  /** 0 if it never expires. */
  expiresAtMs: number;
}
