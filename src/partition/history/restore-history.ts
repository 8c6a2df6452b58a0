import { isDeepStrictEqual } from 'node:util';
import { decodeCommit } from '../../codec/rows.js';
import type {
  CallContext,
  CustomerHistory,
  RecordedEvent,
  RestoreResult,
  StoredEvent,
  StreamRemoval,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { redactionsAt } from '../../core/redaction.js';
import type { RestoredCommit, RestoreEntry } from '../../core/stream/log-entry.js';
import type { Commit } from '../../core/stream/records.js';
import { batchesOf } from '../../lib/async/batches.js';
import { latin1Text, NO_BYTES, parseJsonBytes } from '../../lib/binary/bytes.js';
import type { Digest } from '../../ports/digest.js';
import type { PartitionCopy } from '../partition-copy.js';
import { type CustomerAddress, customerAddress, customerDigest } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import type { Outcome } from '../write/outcome.js';
import { checkStoredEvent } from '../write/prepare-append.js';

/** The most append ids in one log entry. Each id is looked up when the entry is applied, which blocks the node. */
const REMOVED_APPENDS_PER_ENTRY = 1000;
const NONE: readonly never[] = [];

/** What a restore has stored, with the log index of its last entry. */
export type RestoredCounts = Omit<RestoreResult, 'sessionToken'> & { index: number };

export interface RestoreOptions {
  copy: PartitionCopy;
  digest: Digest;
  context: CallContext;
  stampedAtMs: number;
}

/**
 * Proposes a customer's history in runs of entries. An entry takes effect only after all before it. After a failure, the next
 * attempt recognises what is stored already.
 *
 * @param customerId this store may know it although the history does not; empty if neither does
 * @throws INVALID_ARGUMENT, INVALID_EVENT, and what proposing fails with
 */
export async function restoreHistory(
  history: CustomerHistory,
  customerId: string,
  options: RestoreOptions,
): Promise<RestoredCounts> {
  const { customerHash, removals, removedAppends, knownAppends = [] } = history;
  const digest = customerId === '' ? history.customerDigest : customerDigest(options.digest, '', customerId);
  const entryOf = (commit?: RestoredCommit): RestoreEntry => ({
    kind: 'restore',
    space: '',
    customerId,
    customerHash,
    customerDigest: digest,
    stampedAtMs: options.stampedAtMs,
    actor: options.context.principal,
    notRemovedAfter: history.notRemovedAfter,
    commit,
    removals: NONE,
    removedAppends: NONE,
  });
  const entries: RestoreEntry[] = [];
  const hasRemovals = removals.length + removedAppends.length > 0;
  for (let at = 0; hasRemovals && (at === 0 || at < removedAppends.length); at += REMOVED_APPENDS_PER_ENTRY) {
    const appends = removedAppends.slice(at, at + REMOVED_APPENDS_PER_ENTRY);
    const streams = at === 0 ? lastOfEach(removals) : [];
    const entry = { ...entryOf(), removals: streams, removedAppends: appends };
    // Append ids are looked up only if the customer has a row or a tombstone. Without a removal, an empty
    // `knownAppends` makes the entry write that tombstone.
    entries.push(removals.length === 0 ? { ...entry, knownAppends: [] } : entry);
  }
  for (const commit of commitsOf(history)) entries.push(entryOf({ ...commit, keepsTime: true }));
  for (const appends of batchesOf(knownAppends, REMOVED_APPENDS_PER_ENTRY))
    entries.push({ ...entryOf(), knownAppends: appends });

  const address = customerAddress('', customerId, customerHash);
  const result = {
    events: 0,
    repeatedEvents: 0,
    movedEvents: 0,
    removedEvents: 0,
    removals: 0,
    values: 0,
    repeatedValues: 0,
    removedValues: 0,
    index: 0,
  };
  for (let at = 0; at < entries.length;) {
    const offered = entries.slice(at, at + LIMITS.restoredAtATimeMax);
    const contexts = offered.map(() => options.context);
    const outcomes = acceptedOutcomes(await options.copy.log.proposeAll(offered, contexts));
    // Check the outcomes concurrently, so that a remote store fetches the commits together.
    await Promise.all(
      outcomes.map(async (outcome, place) => {
        const { commit } = offered[place]!;
        count(outcome, commit?.commit.events.length ?? 0, result);
        if (commit !== undefined)
          await withRows(options.copy, () => checkSame(commit, outcome, options.copy, address));
      }),
    );
    at += outcomes.length;
  }
  return result;
}

/** Returns the outcomes of the entries that the mailbox had room for, at least one. @throws what proposing failed with */
function acceptedOutcomes(answers: readonly (Outcome | RingfoldError)[]): Outcome[] {
  const outcomes: Outcome[] = [];
  for (const answer of answers) {
    if (!(answer instanceof RingfoldError)) outcomes.push(answer);
    // The mailbox is full. Starting the history again would only fill it with the same entries.
    else if (answer.code === 'RESOURCE_EXHAUSTED' && outcomes.length > 0) break;
    else throw answer;
  }
  return outcomes;
}

/** Returns the latest removal of each stream. */
function lastOfEach(removals: readonly StreamRemoval[]): StreamRemoval[] {
  const sorted = [...removals].sort((a, b) => a.lastRevision - b.lastRevision);
  return [...new Map(sorted.map((removal) => [removal.aggregateType, removal])).values()];
}

function count(outcome: Outcome, events: number, result: RestoredCounts): void {
  if (outcome.kind === 'refused') throw outcome.error;
  if (outcome.kind !== 'restored') return;
  result.index = outcome.index;
  result.removals += outcome.removals;
  if (outcome.commit === 'repeated') result.repeatedEvents += events;
  else if (outcome.commit === 'removed') result.removedEvents += events;
  else result.events += events;
  if (outcome.commit === 'moved') result.movedEvents += events;
  if (outcome.doubtfulProjections !== undefined)
    result.doubtfulProjections = [
      ...new Set([...(result.doubtfulProjections ?? []), ...outcome.doubtfulProjections]),
    ];
}

/**
 * Throws APPEND_ID_REUSED if the append is already stored with other content. Otherwise an edited export would seem to
 * have been restored.
 */
function checkSame(
  { aggregateType, firstRevision, commit }: RestoredCommit,
  outcome: Outcome,
  copy: PartitionCopy,
  address: CustomerAddress,
): void {
  if (outcome.kind !== 'restored' || outcome.commit !== 'repeated') return;
  const row = copy.get(copy.keys.commit(address, aggregateType, outcome.firstRevision));
  // It was removed meanwhile.
  if (row === undefined) return;
  const stored = decodeCommit(row);
  const isEqual = isEqualTo(commit);
  // An export from before a redaction still has the old value.
  const isRedacted = (at: number) => {
    const place = { aggregateType, revision: outcome.firstRevision + at, appendId: commit.appendId };
    return redactionsAt(copy.customers.tombstone(address)?.redactions ?? [], place).length > 0;
  };
  const isSame =
    stored.events.length === commit.events.length &&
    stored.events.every((event, at) => isEqual(event, at) || isRedacted(at));
  if (isSame) return;
  throw new RingfoldError(
    'APPEND_ID_REUSED',
    `revision ${firstRevision} of ${aggregateType} is stored here with other content under the same append id: it was ` +
      'changed after it was exported. To append it as a new event, leave out its append id, revision and recorded time',
    { details: { firstRevision: outcome.firstRevision } },
  );
}

function isEqualTo({ events }: Commit): (stored: StoredEvent, at: number) => boolean {
  return (stored, at) => {
    const event = events[at]!;
    return (
      stored.type === event.type &&
      stored.version === event.version &&
      stored.occurredAtMs === event.occurredAtMs &&
      isSameJson(stored.data, event.data) &&
      isSameJson(stored.metadata, event.metadata)
    );
  };
}

/** Ignores white space and the order of fields. */
function isSameJson(one: Uint8Array, other: Uint8Array): boolean {
  if (Buffer.compare(one, other) === 0) return true;
  return one.length > 0 && other.length > 0 && isDeepStrictEqual(parsed(one), parsed(other));
}

function parsed(json: Uint8Array): unknown {
  return parseJsonBytes(json);
}

/** Groups the events into their appends: consecutive events with one append id. */
function* commitsOf(history: CustomerHistory): Generator<RestoredCommit> {
  const { events, afterAppendId = NO_BYTES, returningAppends = [] } = history;
  const returningById = new Map(returningAppends.map((one) => [latin1Text(one.appendId), one]));
  for (let start = 0; start < events.length;) {
    const first = events[start]!;
    let end = start + 1;
    while (end < events.length && continues(events[end - 1]!, events[end]!)) end++;
    const own = events.slice(start, end);
    for (const event of own) checkStoredEvent(event);
    const { aggregateType, revision: firstRevision, recordedAtMs, appendId } = first;
    const commit: Commit = { index: 0, recordedAtMs, appendId, actor: first.actor ?? '', events: own };
    if (first.isImported) commit.isImported = true;
    const returning = returningById.get(latin1Text(appendId));
    if (returning !== undefined)
      commit.origin = {
        appendId: returning.originAppendId,
        firstRevision: returning.originRevision,
        countedBy: [],
      };
    yield {
      ...(returning?.earlierAppendIds.length && { earlierAppendIds: returning.earlierAppendIds }),
      aggregateType,
      firstRevision,
      commit,
      afterAppendId: start === 0 ? afterAppendId : events[start - 1]!.appendId,
    };
    start = end;
  }
}

function continues(before: RecordedEvent, event: RecordedEvent): boolean {
  return (
    event.aggregateType === before.aggregateType &&
    event.revision === before.revision + 1 &&
    event.recordedAtMs === before.recordedAtMs &&
    Buffer.compare(event.appendId, before.appendId) === 0
  );
}
