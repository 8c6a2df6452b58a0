import type { KnownAppend, StoredEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isRedactedAppend } from '../../core/redaction.js';
import type { RestoredCommit, RestoreEntry } from '../../core/stream/log-entry.js';
import {
  type AppendRecord,
  type CustomerRecord,
  headOf,
  isTruncatedAt,
  type RemovedStream,
  type Tombstone,
} from '../../core/stream/records.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress } from '../rows/keys.js';
import {
  type AppendDecision,
  advance,
  ERASED_BY_REDACTION,
  lastOf,
  type NewCommit,
  removedStream,
} from '../write/apply-append.js';
import type { RestoredAs } from '../write/outcome.js';
import { earlierCountsOf } from './returning-commit.js';

/** The retry delay for a commit that has overtaken an earlier one. By then, the earlier one has been sent again. */
const RETRY_TOO_EARLY_MS = 20;

/** What a restored commit became, before its row is written. */
interface CommitDecision {
  as: RestoredAs;
  firstRevision: number;
  commit?: NewCommit;
  removed?: RemovedStream;
}

/**
 * Decides an entry of an imported history. What is stored already stays. A commit keeps its revisions if they are free,
 * and otherwise follows the events that have them. All reading comes before the first `put`.
 */
export function applyRestore(
  entry: RestoreEntry,
  address: CustomerAddress,
  index: number,
  { rows, checkpoints }: { rows: CustomerRows; checkpoints: CheckpointRows },
  batch: RowBatch,
): AppendDecision {
  const customer = address.customerId === '' ? undefined : rows.latest(address);
  const before = rows.latestTombstone(address);
  const removals = newRemovals(entry, customer, before, index);
  const known = withRemovals(withoutLiving(before, customer), removals);
  const forgotten = entry.removedAppends
    .map((append) => ({ append, key: rows.appendKey(address, append.appendId) }))
    .filter(({ key }) => rows.latestAppend(key) === undefined);
  if (lacksEarlier(entry, address, rows))
    return { outcome: { kind: 'refused', error: tooEarly() }, commits: [] };
  const { as, commit, removed, firstRevision } = decideCommit(entry, address, index, rows, customer, known);
  const counts =
    entry.commit?.commit.origin &&
    earlierCountsOf(entry.commit, address, rows, before, checkpoints.latest().keepers);
  if (commit?.commit.origin && counts)
    commit.commit.origin = { ...commit.commit.origin, countedBy: counts.countedBy };
  const isRedacted = ({ appendId }: { appendId: Uint8Array }) =>
    isRedactedAppend(before?.redactions, appendId);
  const completed = (entry.knownAppends ?? []).flatMap((append) => {
    // A redaction has emptied the digest on purpose.
    if (isRedacted(append)) return [];
    const key = rows.appendKey(address, append.appendId);
    const record = completedRecord(append, rows.latestAppend(key), index);
    return record === undefined ? [] : [{ key, record }];
  });
  // Restored append ids may need an empty tombstone. An append looks for its id only if the customer has a row or a
  // tombstone, and an export finds removed ids by the tombstone.
  const needsTombstone =
    entry.knownAppends !== undefined &&
    (forgotten.length > 0 || (completed.length > 0 && customer === undefined));
  const tombstone =
    withRemovals(known, removedBefore(commit, customer, known)) ??
    (needsTombstone ? { streams: [] } : undefined);

  // Raise the value version before any other write, because doing so may read a row.
  if (completed.length > 0)
    rows.versions.raise(batch, index, Math.max(...completed.map(({ record }) => record.valueVersion ?? 0)));
  if (tombstone !== undefined && tombstone !== before) rows.putTombstone(batch, address, tombstone);
  for (const { append, key } of forgotten) {
    const { firstRevision, lastRevision, requestDigest } = append;
    rows.putAppend(batch, key, { firstRevision, lastRevision, requestDigest, index: 0 });
  }
  for (const { key, record } of completed) rows.putAppend(batch, key, record);
  const commits = commit === undefined ? [] : [commit];
  if (commit !== undefined) putCommit(commit, address, rows, batch, advance(customer, tombstone, commits));
  else if (customer !== undefined && tombstone !== undefined && !customer.hasTombstone)
    rows.putCustomer(batch, address, { ...customer, hasTombstone: true });
  const doubts = counts?.doubtfulProjections.length && { doubtfulProjections: counts.doubtfulProjections };
  const outcome = {
    kind: 'restored',
    commit: as,
    firstRevision,
    removals: removals.length,
    index,
    ...doubts,
  } as const;
  const appends = [...(entry.knownAppends ?? []), ...(entry.commit ? [entry.commit.commit] : [])];
  const erasures = [
    ...(removed ? [removed] : []),
    ...(appends.some(isRedacted) ? [ERASED_BY_REDACTION] : []),
  ];
  return { outcome, commits, erasures, removals };
}

/** The row for a known append, or undefined if the stored row says as much, or the append's events are not here. */
function completedRecord(
  { requestDigest, valueVersion, hasNoEvents }: KnownAppend,
  stored: AppendRecord | undefined,
  index: number,
): AppendRecord | undefined {
  const known = {
    requestDigest,
    ...(valueVersion > 0 && { valueVersion }),
    ...(hasNoEvents && { hasNoEvents }),
  };
  if (stored === undefined)
    return hasNoEvents ? { firstRevision: 0, lastRevision: 0, index, ...known } : undefined;
  // Index 0 marks a row that came with a removal. It has the request's digest, but no value version yet.
  if (stored.index === 0)
    return stored.valueVersion === undefined && Buffer.compare(stored.requestDigest, requestDigest) === 0
      ? { ...stored, ...known }
      : undefined;
  // The new index puts the row into the next incremental backup.
  return stored.requestDigest.length === 0 && !hasNoEvents ? { ...stored, ...known, index } : undefined;
}

/**
 * Whether the commit's predecessor is not stored yet. If so, the commit must wait, or it would take that one's place.
 */
function lacksEarlier({ commit }: RestoreEntry, address: CustomerAddress, rows: CustomerRows): boolean {
  if (commit === undefined || commit.afterAppendId.length === 0) return false;
  return rows.latestAppend(rows.appendKey(address, commit.afterAppendId)) === undefined;
}

function tooEarly(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'the append before this one is not restored yet, and this one must not take its place; try again',
    { retryAfterMs: RETRY_TOO_EARLY_MS },
  );
}

/**
 * Limits the removals to revisions before the customer's existing events. A removal without a customer id may have been
 * imported while that customer existed here.
 */
function withoutLiving(
  tombstone: Tombstone | undefined,
  customer: CustomerRecord | undefined,
): Tombstone | undefined {
  const firstOf = ({ aggregateType }: RemovedStream) =>
    headOf(customer, aggregateType)?.firstRevision ?? Number.POSITIVE_INFINITY;
  if (tombstone === undefined || tombstone.streams.every((stream) => firstOf(stream) > stream.lastRevision))
    return tombstone;
  const streams = tombstone.streams
    .map((stream) => ({ ...stream, lastRevision: Math.min(stream.lastRevision, firstOf(stream) - 1) }))
    .filter(({ lastRevision }) => lastRevision >= 0);
  return { ...tombstone, streams };
}

/** If a stream begins at a later revision than it would here, the earlier events were removed elsewhere. */
function removedBefore(
  commit: NewCommit | undefined,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): RemovedStream[] {
  if (commit === undefined || headOf(customer, commit.aggregateType) !== undefined) return [];
  const { aggregateType, firstRevision } = commit;
  const last = lastOf(aggregateType, customer, tombstone);
  const lastRevision = firstRevision - 1;
  if (lastRevision <= (last?.lastRevision ?? -1)) return [];
  const { index } = commit.commit;
  return [{ aggregateType, lastRevision, lastRecordedAtMs: last?.lastRecordedAtMs ?? 0, index }];
}

/** Returns the removals that go beyond the known ones, for streams that do not exist here. */
function newRemovals(
  { removals }: RestoreEntry,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
  index: number,
): RemovedStream[] {
  return removals
    .filter(({ aggregateType, lastRevision }) => {
      const known = tombstone?.streams.find((stream) => stream.aggregateType === aggregateType);
      const head = headOf(customer, aggregateType);
      return head === undefined && lastRevision > (known?.lastRevision ?? -1);
    })
    .map((removal) => ({ ...removal, index }));
}

function withRemovals(
  before: Tombstone | undefined,
  removals: readonly RemovedStream[],
): Tombstone | undefined {
  if (removals.length === 0) return before;
  const replaced = new Set(removals.map(({ aggregateType }) => aggregateType));
  const kept = (before?.streams ?? []).filter(({ aggregateType }) => !replaced.has(aggregateType));
  return { ...before, streams: [...kept, ...removals] };
}

function decideCommit(
  { commit }: RestoreEntry,
  address: CustomerAddress,
  index: number,
  rows: CustomerRows,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): CommitDecision {
  if (commit === undefined) return { as: 'none', firstRevision: 0 };
  const { aggregateType } = commit;
  const earlier = rows.latestAppend(rows.appendKey(address, commit.commit.appendId));
  if (earlier !== undefined) {
    const removed = removedStream(aggregateType, earlier, customer, tombstone);
    const { firstRevision } = earlier;
    const isGone = removed !== undefined || earlier.index === 0;
    const isRemoved = isGone && !isTruncatedAt(tombstone, aggregateType, firstRevision);
    return { as: isRemoved ? 'removed' : 'repeated', removed, firstRevision };
  }
  const last = lastOf(aggregateType, customer, tombstone);
  const next = last === undefined ? 0 : last.lastRevision + 1;
  const isInPlace =
    commit.firstRevision === next ||
    (headOf(customer, aggregateType) === undefined && commit.firstRevision > next);
  // A commit keeps its time, unless that would put it before an event that can still be read.
  const previous = commit.keepsTime || commit.commit.origin ? headOf(customer, aggregateType) : last;
  const recordedAtMs = Math.max(commit.commit.recordedAtMs, previous?.lastRecordedAtMs ?? 0);
  const firstRevision = isInPlace ? commit.firstRevision : next;
  return {
    as: isInPlace ? 'written' : 'moved',
    firstRevision,
    commit: {
      aggregateType,
      firstRevision,
      commit: { ...commit.commit, index, recordedAtMs, events: commit.commit.events.map(asStored(commit)) },
    },
  };
}

/**
 * Clears `isTimeGiven` if an event's time equals the time of recording. Encoding the entry has the same effect, so all
 * replicas store the same event.
 */
function asStored({ commit }: RestoredCommit): (event: StoredEvent) => StoredEvent {
  return (event) => ({
    ...event,
    isTimeGiven: event.isTimeGiven === true && event.occurredAtMs !== commit.recordedAtMs,
  });
}

function putCommit(
  { firstRevision, commit }: NewCommit,
  address: CustomerAddress,
  rows: CustomerRows,
  batch: RowBatch,
  customer: CustomerRecord,
): void {
  rows.putCustomer(batch, address, customer);
  rows.putAppend(batch, rows.appendKey(address, commit.appendId), {
    firstRevision,
    lastRevision: firstRevision + commit.events.length - 1,
    index: commit.index,
    // The original request is not known, so a late retry is compared with the commit.
    requestDigest: new Uint8Array(0),
  });
}
