import { checkAggregateType, checkCustomerId, checkEventType, checkValueName } from '../check-names.js';
import type {
  CustomerHistory,
  CustomerValue,
  KnownAppend,
  RecordedEvent,
  RemovedAppend,
  ReturningAppend,
} from '../customer-store.js';
import { RingfoldError } from '../errors.js';
import { customerHash } from '../hash.js';
import { APPEND_ID_BYTES, LIMITS } from '../limits.js';

/** The first half of a SHA-256. */
const DIGEST_BYTES = 16;
const ACTOR_LENGTH_MAX = 1024;
/** Each of these ids is looked up when the entry is applied, which blocks the node. */
const EARLIER_APPEND_IDS_MAX = 1000;
const VERSION_MAX = 2 ** 32 - 1;

/**
 * Checks a history before it is restored. A history becomes entries that every replica must apply, so it may contain
 * only what appends and removals could have left.
 *
 * @throws INVALID_ARGUMENT
 */
export function checkHistory(history: CustomerHistory): void {
  const { customerId, removals, removedAppends, events, values = [] } = history;
  if (customerId !== '') checkCustomerId(customerId);
  else if (events.length + values.length > 0)
    throw invalidHistory('events and values need the id of their customer');
  checkPlace(history);
  for (const { aggregateType, lastRevision, lastRecordedAtMs, audit } of removals) {
    checkAggregateType(aggregateType);
    checkRevision(lastRevision);
    checkRecordedAt(lastRecordedAtMs);
    checkActor(audit?.actor);
    checkRecordedAt(audit?.atMs ?? 0);
  }
  for (const append of removedAppends) checkRemovedAppend(append);
  for (const append of history.knownAppends ?? []) checkKnownAppend(append);
  for (const append of history.returningAppends ?? []) checkReturningAppend(append);
  for (const event of events) checkEvent(event);
  for (const value of values) checkStoredValue(value);
  if (history.afterAppendId?.length) checkAppendId(history.afterAppendId);
}

function checkStoredValue({ name, version, expiresAtMs }: CustomerValue): void {
  checkValueName(name);
  checkValueVersion(version);
  if (!isWhole(expiresAtMs, LIMITS.restoredTimeMsMax))
    throw invalidHistory(`no value ends at ${expiresAtMs}`);
}

function checkKnownAppend({ appendId, requestDigest, valueVersion }: KnownAppend): void {
  checkAppendId(appendId);
  checkValueVersion(valueVersion);
  if (requestDigest.length !== DIGEST_BYTES)
    throw invalidHistory(`request_digest has ${DIGEST_BYTES} bytes, this one has ${requestDigest.length}`);
}

function checkReturningAppend(append: ReturningAppend): void {
  const { appendId, originAppendId, originRevision, earlierAppendIds } = append;
  if (earlierAppendIds.length > EARLIER_APPEND_IDS_MAX)
    throw invalidHistory(`an append can return after at most ${EARLIER_APPEND_IDS_MAX} removals`);
  for (const id of [appendId, originAppendId, ...earlierAppendIds]) checkAppendId(id);
  checkRevision(originRevision);
}

function checkValueVersion(version: number): void {
  const { restoredVersionMax } = LIMITS;
  if (!isWhole(version, restoredVersionMax))
    throw invalidHistory(
      `${version} is no version of a value: use one up to ${restoredVersionMax}, or 0 for a new one`,
    );
}

/** If a history has both a customer's id and hash, they must match. */
function checkPlace({ customerId, customerHash: hash, customerDigest }: CustomerHistory): void {
  if (!isWhole(hash, 2 ** 32 - 1)) throw invalidHistory(`customer_hash ${hash} is not a number of 32 bits`);
  if (customerId !== '' && hash !== customerHash('', customerId))
    throw invalidHistory(`customer_hash ${hash} is not that of the customer`);
  const isNeeded = customerId === '' || customerDigest.length > 0;
  if (isNeeded && customerDigest.length !== DIGEST_BYTES)
    throw invalidHistory(`customer_digest has ${DIGEST_BYTES} bytes, this one has ${customerDigest.length}`);
}

function checkRemovedAppend({ appendId, firstRevision, lastRevision, requestDigest }: RemovedAppend): void {
  checkAppendId(appendId);
  checkRevision(firstRevision);
  checkRevision(lastRevision);
  if (lastRevision < firstRevision)
    throw invalidHistory(`an append ends at revision ${lastRevision}, before it begins (${firstRevision})`);
  // The digest is empty if the source did not know the original request either.
  if (requestDigest.length !== 0 && requestDigest.length !== DIGEST_BYTES)
    throw invalidHistory(
      `request_digest has ${DIGEST_BYTES} bytes, or none; this one has ${requestDigest.length}`,
    );
}

function checkEvent(event: RecordedEvent): void {
  const { aggregateType, type, version, revision, recordedAtMs, appendId, stateBefore } = event;
  checkAggregateType(aggregateType);
  checkEventType(type);
  if (!isWhole(version, VERSION_MAX)) throw invalidHistory(`${version} is no version of an event`);
  checkRevision(revision);
  checkRecordedAt(recordedAtMs);
  checkAppendId(appendId);
  checkActor(event.actor);
  if (stateBefore === undefined) return;
  if (!isWhole(stateBefore.stateVersion, VERSION_MAX) || stateBefore.stateVersion === 0)
    throw invalidHistory(`${stateBefore.stateVersion} is no version of a state`);
  checkRecordedAt(stateBefore.recordedAtMs);
}

/** Bounds a restored revision, because later events continue from it and must not run out of exact numbers. */
function checkRevision(revision: number): void {
  const { restoredRevisionMax } = LIMITS;
  if (!isWhole(revision, restoredRevisionMax))
    throw invalidHistory(`${revision} is no revision from 0 to ${restoredRevisionMax}`);
}

/** Bounds a restored time, because no later event of the stream can be recorded at an earlier time. */
function checkRecordedAt(timeMs: number): void {
  const { restoredTimeMsMax } = LIMITS;
  if (!isWhole(timeMs, restoredTimeMsMax))
    throw invalidHistory(
      `nothing was recorded at ${timeMs}: that is no time between 1970 and 9999, in milliseconds`,
    );
}

function checkActor(actor = ''): void {
  if (actor.length > ACTOR_LENGTH_MAX)
    throw invalidHistory(`an actor has at most ${ACTOR_LENGTH_MAX} characters`);
}

function checkAppendId({ length }: Uint8Array): void {
  if (length !== APPEND_ID_BYTES)
    throw invalidHistory(`an append id has ${APPEND_ID_BYTES} bytes, not ${length}`);
}

function isWhole(value: number, max: number): boolean {
  return Number.isSafeInteger(value) && value >= 0 && value <= max;
}

function invalidHistory(what: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', `this is no history that Export gave: ${what}`);
}
