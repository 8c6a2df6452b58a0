import type { RingfoldError } from '../core/errors.js';
import type { TermMarks } from '../core/stream/term-marks.js';
import type { Cancel } from './clock.js';
import type { RowHold } from './remote-rows.js';
import type { RowBatch } from './storage.js';

/**
 * The seam between a partition and its log. The partition offers entries; the log orders them, makes them
 * durable on a majority of the replicas, and has them applied one after the other, here as on every replica.
 */
export interface PartitionLog<Entry, Outcome> {
  /**
   * Offers an entry. Resolves with what `apply` made of it, once the entry is durable on a majority.
   * @throws NOT_OWNER when this replica does not lead,
   * RESOURCE_EXHAUSTED at once when too many are waiting, DEADLINE_EXCEEDED when it could not be started
   * in time (it is then not executed), STORAGE_FULL, STORAGE_FAILED, UNAVAILABLE when the fate is unknown.
   */
  propose(entry: Entry, options: ProposeOptions): Promise<Outcome>;
  /**
   * Offers a run of entries, each with the options at its position. They are applied in this order. Never rejects:
   * each entry has its own outcome, or one of the errors of `propose`. A failover may commit only the beginning of a run.
   */
  proposeAll(
    entries: readonly Entry[],
    options: readonly ProposeOptions[],
  ): Promise<readonly (Outcome | RingfoldError)[]>;
  /** How many more entries may wait now. The results of a run come together, so offer further ones by themselves. */
  readonly roomCount: number;
  /** The last index whose rows are durable and visible. */
  readonly appliedIndex: number;
  /** The term marks of the applied entries. */
  readonly marks: TermMarks;
  /** The state machine's `appendIdsUntilMs`, as it was stored with the rows that the log begins from. */
  readonly appendIdsUntilMs?: number | undefined;
  /**
   * For a linearizable read: undefined when what is applied here is fresh enough now, else a promise that resolves
   * when it is.
   * @param hash makes the barrier hold only for the states and values of the customer with this hash
   * @param caller lets the log fail the wait once the caller has gone
   * @throws NOT_OWNER when this replica does not lead, at once or later; UNAVAILABLE
   */
  readBarrier(hash?: number, caller?: ProposeOptions): Promise<void> | undefined;
  /**
   * A committed index, not below `appliedIndex`, at which the customer's states and values are as readers see them now.
   * Absent if the log acknowledges no entry before it is visible.
   */
  visibleIndexOf?(hash: number): number;
  /** Resolves when the entry with this index is applied here; undefined when it is. @throws UNAVAILABLE */
  whenApplied(index: number): Promise<void> | undefined;
  /** A number that stays the same while this replica leads without a break. Undefined while it does not lead. */
  readonly tenure: number | undefined;
  /** Set while this copy falls further and further behind a working owner. It should not even serve stale reads. */
  readonly whyOutdated?: RingfoldError | undefined;
  /** Why the log takes and applies no more entries. A log that has stopped never goes on. */
  readonly stopped: RingfoldError | undefined;
  /** Calls `listener` as soon as `tenure` or `stopped` may have changed. */
  follow(listener: () => void): Cancel;
}

/** How long a caller should wait when too many entries are waiting: there is room again after a few batches. */
export const RETRY_WHEN_FULL_MS = 20;

export interface ProposeOptions {
  /** On the monotonic clock. */
  deadlineMs: number;
  signal?: AbortSignal;
  /** As `signal.aborted`, for callers that have no signal. */
  isCancelled?: boolean;
}

/** Erases removed data from a log, which holds that data until it drops the entries. */
export interface LogErasure {
  /** Resolves with true once no entry that the partition had applied at the call is stored. False: ask again later. */
  dropApplied(partition: number): Promise<boolean>;
}

/** The partition as its log sees it: the state machine to which the log applies entries. */
export interface StateMachine<Entry, Outcome> {
  /** Why nothing can be applied any more: a row that decisions rest on is damaged. */
  readonly stoppedBy: RingfoldError | undefined;
  /** An upper bound for the times in all version 7 append ids that were put so far. Undefined if it is unknown. */
  readonly appendIdsUntilMs?: number | undefined;
  /**
   * Decides an entry, and puts the resulting rows into `rows`. It reads only replicated rows, including the unwritten
   * rows of earlier entries, so every replica decides alike. No content of an entry may make it throw.
   * @throws RowNotLoaded before it has put or changed anything
   */
  apply(entry: Entry, index: number, rows: RowBatch): Outcome;
  /** For a remote store: adds the rows that `apply` will probably read. Some are known only once others are loaded. */
  expectRows?(entry: Entry, hold: RowHold): void;
  /** For a local store: adds this replica's journal to the batch that has the rows up to `appliedIndex`. */
  putJournal?(batch: RowBatch, appliedIndex: number): void;
  /** The first applied entry that is not published and may change the customer's states or values, or else infinity. */
  firstUnpublishedIndex?(hash: number): number;
  /** The rows of everything applied so far are in the batch that is written next; those of later entries are not. */
  seal(): void;
  /** The sealed rows are durable: show them to readers. */
  publish(): void;
  /** Forgets all unpublished rows, because they may not have been stored. */
  discard(): void;
}
