import type { KnownAppend, RemovalAudit, StoredEvent } from '../customer-store.js';
import type { Redaction } from '../redaction.js';
import type { CountedEvents, CountedStream } from './counted-revisions.js';

/** A stored append. See `Commit` in proto/ringfold/internal/storage.proto. */
export interface Commit {
  /** Its index in the partition's log. */
  index: number;
  recordedAtMs: number;
  appendId: Uint8Array;
  events: readonly StoredEvent[];
  actor: string;
  /** An import appended it. */
  isImported?: boolean;
  /** For a restored commit, its index in the history that was backed up. */
  originIndex?: number;
  /** For a commit that has returned after a removal: what it was when it was first stored. */
  origin?: CommitOrigin;
}

export interface CommitOrigin {
  appendId: Uint8Array;
  firstRevision: number;
  countedBy: readonly CountedEvents[];
}

/** A stream that has events. */
export interface StreamHead {
  aggregateType: string;
  /** The first revision that is not removed. */
  firstRevision: number;
  lastRevision: number;
  lastRecordedAtMs: number;
}

/** A value that the customer has. Its bytes are in a row of their own. */
export interface ValueHead {
  name: string;
  /** Grows with every put. Compare it with other versions only, never with a log index. */
  version: number;
  /** 0 if it never expires. */
  expiresAtMs: number;
}

/** What a value row holds. */
export interface StoredValue extends Omit<ValueHead, 'name'> {
  value: Uint8Array;
  /** Undefined: the same as `version`. Read it with `writtenAtIndex`. */
  index?: number;
}

/** The index of the log entry that wrote a value. */
export function writtenAtIndex({ index, version }: Pick<StoredValue, 'index' | 'version'>): number {
  return index ?? version;
}

/** What is known of a customer besides the events. */
export interface CustomerRecord {
  streams: readonly StreamHead[];
  values: readonly ValueHead[];
  /** A stream was removed, so the tombstone must be read too. */
  hasTombstone: boolean;
}

/** A customer's stream of a type, when it has events. */
export function headOf(
  customer: Pick<CustomerRecord, 'streams'> | undefined,
  aggregateType: string,
): StreamHead | undefined {
  if (customer === undefined) return undefined;
  for (const head of customer.streams) if (head.aggregateType === aggregateType) return head;
  return undefined;
}

/** A stream that was removed. No revision up to `lastRevision` is ever used again. */
export interface RemovedStream {
  aggregateType: string;
  lastRevision: number;
  lastRecordedAtMs: number;
  /** The index of the removal in the partition's log. */
  index: number;
  /** For a restored removal, its index in the history that was backed up. Absent if it came from the removal log. */
  originIndex?: number;
  audit?: RemovalAudit;
  /**
   * Set if only the identity of an otherwise empty customer was removed. Only guarded writes treat that as the
   * customer's removal.
   */
  isTakenBack?: boolean;
  /** For a truncation, the last commit that it has dropped. Absent if an older release or a recovery has recorded it. */
  lastCommit?: CommitIndexes | undefined;
}

/** The place of a commit in the log. Its index is 0 if this store never had the commit. */
export type CommitIndexes = Pick<Commit, 'index' | 'originIndex'>;

/** The type that a recovery gives to a removed stream whose real type is lost. No stream has an empty type. */
export const UNKNOWN_TYPE = '';

export type StoredRedaction = Redaction & Pick<RemovedStream, 'index' | 'originIndex'>;

export interface Tombstone {
  streams: readonly RemovedStream[];
  /** Streams whose oldest events were truncated. The state that these events led to has a row of its own. */
  cuts?: readonly RemovedStream[];
  /** The index of the last removal of the whole customer; undefined if none is known. */
  customerRemovedIndex?: number;
  /** Undefined: the same as `customerRemovedIndex`. Read it with `removedValueVersion`. */
  customerRemovedVersion?: number;
  /** One for each redacted event. They go when their stream is removed. */
  redactions?: readonly StoredRedaction[];
  /** What the projections had counted of the removed streams. */
  counted?: readonly CountedStream[];
}

/** The index of the last redaction in a stream. 0: there was none. */
export function redactedAtIndex(tombstone: Tombstone | undefined, aggregateType: string): number {
  let last = 0;
  for (const one of tombstone?.redactions ?? [])
    if (one.aggregateType === aggregateType) last = Math.max(last, one.index);
  return last;
}

/** The last removal of the whole customer took the values up to this version. 0: there was no such removal. */
export function removedValueVersion(tombstone: Tombstone | undefined): number {
  return tombstone?.customerRemovedVersion ?? tombstone?.customerRemovedIndex ?? 0;
}

/** Returns how far a stream's events are gone, by removal or by truncation. */
export function goneOf(tombstone: Tombstone | undefined, aggregateType: string): RemovedStream | undefined {
  const isOfType = (stream: RemovedStream) => stream.aggregateType === aggregateType;
  const removed = tombstone?.streams.find(isOfType);
  const cut = tombstone?.cuts?.find(isOfType);
  return cut !== undefined && cut.lastRevision > (removed?.lastRevision ?? -1) ? cut : removed;
}

/** Whether retention has dropped the event at this revision. Unlike a removed event, it still counts in the state. */
export function isTruncatedAt(
  tombstone: Tombstone | undefined,
  aggregateType: string,
  revision: number,
): boolean {
  const covers = (stream: RemovedStream) =>
    stream.aggregateType === aggregateType && revision <= stream.lastRevision;
  return tombstone?.cuts?.some(covers) === true && !tombstone.streams.some(covers);
}

/** The first answer to an append id. */
export interface AppendRecord {
  firstRevision: number;
  lastRevision: number;
  /** The log index of the append. 0 for a restored id whose events had been removed in the source. */
  index: number;
  /** Empty if the original request is no longer known. */
  requestDigest: Uint8Array;
  /** The stream had no events before. Undefined in rows of older versions. */
  beganStream?: boolean;
  /** Only values were written: the revisions mean nothing. */
  hasNoEvents?: boolean;
  /** Undefined: the same as `index`. Read it with `valueVersionOf`. */
  valueVersion?: number;
}

/** The version that an append gave to its values, if it had any. */
export function valueVersionOf({ valueVersion, index }: AppendRecord): number {
  return valueVersion ?? index;
}

/**
 * Returns an append id in its exported form. Undefined if the row has no request digest, and so adds nothing to its
 * commit.
 */
export function knownAppend(appendId: Uint8Array, record: AppendRecord): KnownAppend | undefined {
  const { requestDigest, hasNoEvents = false } = record;
  if (requestDigest.length === 0) return undefined;
  return { appendId, requestDigest, valueVersion: valueVersionOf(record), hasNoEvents };
}

/** A folded state as stored. */
export interface FoldedState {
  revision: number;
  stateVersion: number;
  recordedAtMs: number;
  /** JSON in UTF-8. */
  state: Uint8Array;
  /** The index of the stream's last redaction. Lookups set it, and it is not stored. */
  redactedAtIndex?: number;
}
