import type { StoredEvent } from '../../core/customer-store.js';
import { type ErrorDetails, RingfoldError } from '../../core/errors.js';
import { isRedactedAppend } from '../../core/redaction.js';
import { expectationFailure } from '../../core/stream/expected-revision.js';
import type { AppendEntry, StreamAppend } from '../../core/stream/log-entry.js';
import {
  type AppendRecord,
  type Commit,
  type CustomerRecord,
  goneOf,
  headOf,
  type RemovedStream,
  type StreamHead,
  type Tombstone,
  valueVersionOf,
} from '../../core/stream/records.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress } from '../rows/keys.js';
import type { AppendedStream, Outcome } from './outcome.js';

/** The retry delay for an append that has overtaken an earlier one. By then, the earlier one has been sent again. */
const RETRY_NOT_ALL_THERE_MS = 20;

const NO_VALUES: CustomerRecord['values'] = [];

/** A removed stream that is to be cleared from disk. */
export type Erasure = Pick<RemovedStream, 'aggregateType' | 'lastRevision'>;

/** The erasure of a customer's values. Values have no stream, so its aggregate type is empty. */
export const ERASED_VALUES: Erasure = { aggregateType: '', lastRevision: 0 };

/**
 * Erases a removed customer's refused entry from the log. It reuses the erasure of values, which clears the log and
 * deletes no row.
 */
export const ERASED_FROM_LOG = ERASED_VALUES;

/** Stands for the old bytes of a customer's redacted events. No stream has this type, and no row is deleted. */
export const ERASED_BY_REDACTION: Erasure = { aggregateType: '\0', lastRevision: 0 };

/** A commit that an entry became: one for each of its streams. */
export interface NewCommit {
  aggregateType: string;
  firstRevision: number;
  commit: Commit;
  folded?: StreamAppend['folded'];
}

export interface AppendDecision {
  outcome: Outcome;
  commits: readonly NewCommit[];
  /** Removals that happened elsewhere and are new here. */
  removals?: readonly RemovedStream[];
  /** Data to clear from disk, such as removed events that a retry has brought into the log again. */
  erasures?: readonly Erasure[];
  /** The earliest expiry of the values that were put. */
  expiresAtMs?: number | undefined;
}

/**
 * Decides an append from the rows alone, then puts the rows it becomes (but for the commit rows, which the caller
 * writes). All reading comes before the first `put`, so that a damaged row leaves the batch as it was.
 */
export function applyAppend(
  entry: AppendEntry,
  address: CustomerAddress,
  index: number,
  rows: CustomerRows,
  batch: RowBatch,
): AppendDecision {
  const customer = rows.latest(address);
  // The tombstone does not matter for new events of a stream that exists.
  const tombstone = hasAllStreams(customer, entry) ? undefined : tombstoneOf(customer, address, rows);
  // Append ids outlive removals, so only a customer that never existed cannot have any.
  const isKnown = customer !== undefined || tombstone !== undefined;
  const appendKeys = appendKeysOf(entry, address, rows);
  const earlier = isKnown ? earlierAppends(appendKeys, rows) : undefined;
  if (earlier !== undefined)
    return answerAgain(entry, earlier, customer, tombstone ?? tombstoneOf(customer, address, rows));

  const refusal = firstRefusal(entry, customer, address);
  if (refusal !== undefined) {
    const isRemoved = customer === undefined && tombstone?.customerRemovedIndex !== undefined;
    const erasures = isRemoved ? [ERASED_FROM_LOG] : undefined;
    return { outcome: { kind: 'refused', error: refusal }, commits: [], erasures };
  }

  // Every replica runs this for every append, so it makes no closures, and no arrays that have to grow.
  const commits = new Array<NewCommit>(entry.streams.length);
  const streams = new Array<AppendedStream>(entry.streams.length);
  for (let at = 0; at < commits.length; at++) {
    const stream = entry.streams[at]!;
    const commit = newCommit(entry, stream, index, appendIdOf(entry, at, rows), customer, tombstone);
    const beganStream = headOf(customer, stream.aggregateType) === undefined;
    commits[at] = commit;
    streams[at] = { firstRevision: commit.firstRevision, lastRevision: lastRevisionOf(commit), beganStream };
  }
  const version = entry.values.length === 0 ? index : (entry.restoredVersion ?? rows.versions.at(index));
  if (entry.restoredVersion !== undefined) rows.versions.raise(batch, index, version);
  let values = customer?.values ?? NO_VALUES;
  if (entry.values.length > 0)
    values = rows.putValues(batch, address, values, entry.values, { index, version });
  rows.putRecord(batch, address, advance(customer, tombstone, commits, values));
  const { requestDigest } = entry;
  for (let at = 0; at < appendKeys.length; at++) {
    const { firstRevision = 0, lastRevision = 0, beganStream = false } = streams[at] ?? {};
    const record: AppendRecord = { firstRevision, lastRevision, index, requestDigest };
    // The first release did not write this field, and its entries must give the same rows on every replica.
    if (entry.isStamped && beganStream) record.beganStream = true;
    if (streams.length === 0) record.hasNoEvents = true;
    if (version !== index) record.valueVersion = version;
    rows.putAppend(batch, appendKeys[at]!, record);
  }
  const outcome: Outcome = { kind: 'appended', streams, index, valueVersion: version, repeated: false };
  return { outcome, commits, expiresAtMs: firstExpiryMs(entry) };
}

function firstExpiryMs({ values }: AppendEntry): number | undefined {
  let firstMs: number | undefined;
  for (const { expiresAtMs } of values)
    if (expiresAtMs > 0) firstMs = Math.min(firstMs ?? expiresAtMs, expiresAtMs);
  return firstMs;
}

function hasAllStreams(customer: CustomerRecord | undefined, { streams }: AppendEntry): boolean {
  for (const { aggregateType } of streams) if (headOf(customer, aggregateType) === undefined) return false;
  return customer !== undefined;
}

function tombstoneOf(
  customer: CustomerRecord | undefined,
  address: CustomerAddress,
  rows: CustomerRows,
): Tombstone | undefined {
  return customer === undefined || customer.hasTombstone ? rows.latestTombstone(address) : undefined;
}

/** Returns the id of the entry's commit to its stream at this place. */
function appendIdOf({ appendId, streams }: AppendEntry, at: number, rows: CustomerRows): Uint8Array {
  return at === 0 ? appendId : rows.furtherAppendId(appendId, streams[at]!.aggregateType);
}

/** Returns one key for each stream, one for an entry that has only values, and none for an entry without an id. */
function appendKeysOf(entry: AppendEntry, address: CustomerAddress, rows: CustomerRows): Buffer[] {
  if (entry.appendId.length === 0) return [];
  const keys = new Array<Buffer>(Math.max(1, entry.streams.length));
  for (let at = 0; at < keys.length; at++) keys[at] = rows.appendKey(address, appendIdOf(entry, at, rows));
  return keys;
}

/** The first answer for each stream. The first stream's answer makes an entry a repeat; the others may be missing. */
type EarlierAppends = readonly [AppendRecord, ...(AppendRecord | undefined)[]];

function earlierAppends(appendKeys: readonly Buffer[], rows: CustomerRows): EarlierAppends | undefined {
  const first = appendKeys.length === 0 ? undefined : rows.latestAppend(appendKeys[0]!);
  return first && [first, ...appendKeys.slice(1).map(rows.latestAppend, rows)];
}

/** Returns the stream of an earlier append, if it was removed since. */
export function removedStream(
  aggregateType: string,
  { lastRevision }: AppendRecord,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): RemovedStream | undefined {
  const removed = goneOf(tombstone, aggregateType);
  if (removed === undefined || lastRevision > removed.lastRevision) return undefined;
  // A restored tombstone may belong to another history than the events that are here.
  const head = headOf(customer, aggregateType);
  return head === undefined || head.firstRevision > removed.lastRevision ? removed : undefined;
}

/** A repeat gets the first answer, however late, and whatever has become of the customer since. */
function answerAgain(
  entry: AppendEntry,
  earlier: EarlierAppends,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): AppendDecision {
  const [first] = earlier;
  // Unless the digests prove a repeat, the leader compares the events before it answers (compare-retry.ts).
  const isComparable = first.requestDigest.length > 0;
  const isOther = isComparable && Buffer.compare(first.requestDigest, entry.requestDigest) !== 0;
  const erasures: Erasure[] = [];
  const streams: AppendedStream[] = [];
  for (const [at, { aggregateType }] of entry.streams.entries()) {
    const record = earlier[at];
    if (record === undefined) continue;
    const removed = removedStream(aggregateType, record, customer, tombstone);
    if (removed !== undefined) erasures.push(removed);
    const { firstRevision, lastRevision, beganStream = firstRevision === 0 } = record;
    streams.push({ firstRevision, lastRevision, beganStream });
  }
  const hasValue = (name: string) => customer?.values.some((value) => value.name === name);
  if (entry.values.some(({ name, value }) => value !== undefined && !hasValue(name)))
    erasures.push(ERASED_VALUES);
  if (isRedactedAppend(tombstone?.redactions, entry.appendId)) erasures.push(ERASED_BY_REDACTION);
  const unchecked = (!isComparable || isOther) && { isUnchecked: true };
  const outcome: Outcome =
    streams.length === entry.streams.length
      ? {
          kind: 'appended',
          streams,
          index: first.index,
          valueVersion: valueVersionOf(first),
          repeated: true,
          ...unchecked,
        }
      : { kind: 'refused', error: isOther ? reused(first) : notAllThere() };
  return { outcome, commits: [], erasures };
}

export function reused({ firstRevision, lastRevision, hasNoEvents }: AppendRecord): RingfoldError {
  const message =
    'this append id was used before for this customer with other events or values; every append needs an id of its ' +
    'own, and only a retry of the same request may repeat it';
  const details: ErrorDetails = hasNoEvents ? {} : { firstRevision, lastRevision };
  return new RingfoldError('APPEND_ID_REUSED', message, { details });
}

function notAllThere(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'a part of this append is not here: it is being restored from a copy, or a recovery could not save it. If trying ' +
      'again does not help, see what the customer has, and append what is missing under a new append id',
    { retryAfterMs: RETRY_NOT_ALL_THERE_MS },
  );
}

export function firstRefusal(
  entry: AppendEntry,
  customer: CustomerRecord | undefined,
  address: CustomerAddress,
): RingfoldError | undefined {
  const expecting = entry.guards === undefined ? entry.streams : [...entry.streams, ...entry.guards];
  for (const { aggregateType, expected } of expecting) {
    const head = headOf(customer, aggregateType);
    const stream = { aggregateType, customerId: address.customerId };
    const failure = expectationFailure(expected, head?.lastRevision, stream);
    if (failure !== undefined) return failure;
  }
  for (const { name, expectedVersion } of entry.values) {
    const actual = customer?.values.find((value) => value.name === name)?.version;
    if (expectedVersion !== undefined && expectedVersion !== (actual ?? 0))
      return versionConflict(name, address.customerId, expectedVersion, actual);
  }
  return undefined;
}

function versionConflict(
  name: string,
  customerId: string,
  expected: number,
  actual: number | undefined,
): RingfoldError {
  const found =
    actual === undefined
      ? `is not there, so it is not at version ${expected}`
      : `is at version ${actual}, ${expected === 0 ? 'although there should be none' : `not ${expected}`}`;
  const details = { value: name, actualVersion: actual ?? 'none', expected: expected || 'absent' };
  return new RingfoldError(
    'REVISION_CONFLICT',
    `the value ${JSON.stringify(name)} of customer ${JSON.stringify(customerId)} ${found}; read it again`,
    { details },
  );
}

export function newCommit(
  entry: AppendEntry,
  stream: StreamAppend,
  index: number,
  appendId: Uint8Array,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): NewCommit {
  const before = lastOf(stream.aggregateType, customer, tombstone);
  // Time in a stream never goes back, even when a new leader's clock does.
  const recordedAtMs = Math.max(entry.stampedAtMs, before?.lastRecordedAtMs ?? 0);
  const takenAtMs = entry.isStamped ? entry.stampedAtMs : recordedAtMs;
  const events = new Array<StoredEvent>(stream.events.length);
  for (let at = 0; at < events.length; at++) {
    const { type, version, data, metadata, occurredAtMs } = stream.events[at]!;
    const isTimeGiven = occurredAtMs !== undefined;
    events[at] = { type, version, data, metadata, occurredAtMs: occurredAtMs ?? takenAtMs, isTimeGiven };
  }
  const commit: Commit = { index, recordedAtMs, appendId, actor: entry.actor, events };
  if (entry.isImported) commit.isImported = true;
  return {
    aggregateType: stream.aggregateType,
    firstRevision: before === undefined ? 0 : before.lastRevision + 1,
    commit,
    folded: stream.folded,
  };
}

/** Returns the revision and time that a new event follows: those of the last event, even if that was removed. */
export function lastOf(
  aggregateType: string,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): { lastRevision: number; lastRecordedAtMs: number } | undefined {
  return headOf(customer, aggregateType) ?? goneOf(tombstone, aggregateType);
}

export function advance(
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
  commits: readonly NewCommit[],
  values = customer?.values ?? NO_VALUES,
): CustomerRecord {
  const streams = customer?.streams.slice() ?? [];
  for (const commit of commits) {
    const before = headOf({ streams }, commit.aggregateType);
    const head: StreamHead = {
      aggregateType: before?.aggregateType ?? commit.aggregateType,
      firstRevision: before?.firstRevision ?? commit.firstRevision,
      lastRevision: lastRevisionOf(commit),
      lastRecordedAtMs: commit.commit.recordedAtMs,
    };
    if (before === undefined) streams.push(head);
    else streams[streams.indexOf(before)] = head;
  }
  const hasTombstone = customer?.hasTombstone === true || tombstone !== undefined;
  return { streams, values, hasTombstone };
}

export function lastRevisionOf({ firstRevision, commit }: NewCommit): number {
  return firstRevision + commit.events.length - 1;
}
