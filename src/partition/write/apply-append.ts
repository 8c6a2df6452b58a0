import type { StoredEvent } from '../../core/customer-store.js';
import { type ErrorDetails, RingfoldError } from '../../core/errors.js';
import { expectationFailure } from '../../core/stream/expected-revision.js';
import type { AppendEntry, StreamAppend } from '../../core/stream/log-entry.js';
import {
  type AppendRecord,
  type Commit,
  type CustomerRecord,
  goneOf,
  headOf,
  type RemovedStream,
  type Tombstone,
  valueVersionOf,
} from '../../core/stream/records.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress } from '../rows/keys.js';
import type { AppendedStream, Outcome } from './outcome.js';

/** After this time the earlier append that was refused has been sent again. */
const RETRY_NOT_ALL_THERE_MS = 20;

const NO_VALUES: CustomerRecord['values'] = [];

/** A removed stream that is to be cleared from disk. */
export type Erasure = Pick<RemovedStream, 'aggregateType' | 'lastRevision'>;

/** Values have no stream. */
export const ERASED_VALUES: Erasure = { aggregateType: '', lastRevision: 0 };

/** A commit that an entry became: one for each of its streams. */
export interface NewCommit {
  aggregateType: string;
  firstRevision: number;
  commit: Commit;
}

export interface AppendDecision {
  outcome: Outcome;
  commits: readonly NewCommit[];
  /** Removals that happened elsewhere and are new here. */
  removals?: readonly RemovedStream[];
  /** A retry has brought removed data into the log again, where it must not stay. */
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
  const readTombstone = () =>
    customer === undefined || customer.hasTombstone ? rows.latestTombstone(address) : undefined;
  // The tombstone does not matter for new events of a stream that exists.
  const livesOn = ({ aggregateType }: StreamAppend) => headOf(customer, aggregateType) !== undefined;
  const tombstone = customer !== undefined && entry.streams.every(livesOn) ? undefined : readTombstone();
  // Append ids outlive removals, so only a customer that never existed cannot have any.
  const isKnown = customer !== undefined || tombstone !== undefined;
  const isRemembered = entry.appendId.length > 0;
  const appendKeys = isRemembered ? appendKeysOf(entry, address, rows) : [];
  const earlier = isKnown && isRemembered ? rows.latestAppend(appendKeys[0]!) : undefined;
  if (earlier !== undefined) {
    const others = appendKeys.slice(1).map((key) => rows.latestAppend(key));
    return answerAgain(entry, [earlier, ...others], customer, tombstone ?? readTombstone());
  }

  const refusal = firstRefusal(entry, customer, address);
  if (refusal !== undefined) {
    return { outcome: { kind: 'refused', error: refusal }, commits: [] };
  }

  const commits = entry.streams.map((stream, at) => {
    const appendId = at === 0 ? entry.appendId : rows.furtherAppendId(entry.appendId, stream.aggregateType);
    return newCommit(entry, stream, index, appendId, customer, tombstone);
  });
  const version = entry.values.length === 0 ? index : (entry.restoredVersion ?? rows.versions.at(index));
  if (entry.restoredVersion !== undefined) rows.versions.raise(batch, index, version);
  const values = rows.putValues(batch, address, customer?.values ?? NO_VALUES, entry.values, {
    index,
    version,
  });
  rows.putRecord(batch, address, advance(customer, tombstone, commits, values));
  const { requestDigest } = entry;
  const streams = commits.map((commit): AppendedStream => {
    const beganStream = headOf(customer, commit.aggregateType) === undefined;
    return { firstRevision: commit.firstRevision, lastRevision: lastRevisionOf(commit), beganStream };
  });
  for (let at = 0; at < appendKeys.length; at++) {
    const { firstRevision = 0, lastRevision = 0, beganStream = false } = streams[at] ?? {};
    const record: AppendRecord = { firstRevision, lastRevision, index, requestDigest };
    // The first release does not write this field, so it waits until no member runs that release.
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

/** Returns one key for each stream, or one for an entry that has only values. */
function appendKeysOf(entry: AppendEntry, address: CustomerAddress, rows: CustomerRows): Buffer[] {
  const first = rows.appendKey(address, entry.appendId);
  if (entry.streams.length < 2) return [first];
  const others = entry.streams.slice(1).map(({ aggregateType }) => {
    const appendId = rows.furtherAppendId(entry.appendId, aggregateType);
    return rows.appendKey(address, appendId);
  });
  return [first, ...others];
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
  earlier: readonly [AppendRecord, ...(AppendRecord | undefined)[]],
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): AppendDecision {
  const [first] = earlier;
  // Rows that were rebuilt from events have no digest. The leader then compares the events (stored-request.ts).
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
  const error = isOther ? reused(first) : streams.length < entry.streams.length ? notAllThere() : undefined;
  const unchecked = !isComparable && { isUnchecked: true };
  const outcome: Outcome =
    error === undefined
      ? {
          kind: 'appended',
          streams,
          index: first.index,
          valueVersion: valueVersionOf(first),
          repeated: true,
          ...unchecked,
        }
      : { kind: 'refused', error };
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

function firstRefusal(
  entry: AppendEntry,
  customer: CustomerRecord | undefined,
  address: CustomerAddress,
): RingfoldError | undefined {
  for (const { aggregateType, expected } of entry.streams) {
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

function newCommit(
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
  const events = stream.events.map(
    ({ type, version, data, metadata, occurredAtMs }): StoredEvent => ({
      type,
      version,
      data,
      metadata,
      occurredAtMs: occurredAtMs ?? (entry.isStamped ? entry.stampedAtMs : recordedAtMs),
      isTimeGiven: occurredAtMs !== undefined,
    }),
  );
  const commit: Commit = { index, recordedAtMs, appendId, actor: entry.actor, events };
  if (entry.isImported) commit.isImported = true;
  return {
    aggregateType: stream.aggregateType,
    firstRevision: before === undefined ? 0 : before.lastRevision + 1,
    commit,
  };
}

/** Where the numbering goes on: after the last event, or after what was removed. */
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
    const { aggregateType, firstRevision } = commit;
    const known = streams.findIndex((head) => head.aggregateType === aggregateType);
    const at = known === -1 ? streams.length : known;
    streams[at] = {
      aggregateType,
      firstRevision: streams[at]?.firstRevision ?? firstRevision,
      lastRevision: lastRevisionOf(commit),
      lastRecordedAtMs: commit.commit.recordedAtMs,
    };
  }
  const hasTombstone = customer?.hasTombstone === true || tombstone !== undefined;
  return { streams, values, hasTombstone };
}

export function lastRevisionOf({ firstRevision, commit }: NewCommit): number {
  return firstRevision + commit.events.length - 1;
}
