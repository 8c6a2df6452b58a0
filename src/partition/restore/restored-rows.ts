import {
  decodeCommit,
  decodeCustomerRecord,
  decodeFoldedState,
  decodeStoredValue,
  decodeTombstone,
} from '../../codec/rows.js';
import type { TruncationVersion } from '../../core/backup-restore.js';
import {
  checkAggregateType,
  checkCustomerId,
  checkEventType,
  checkValueName,
} from '../../core/check-names.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { APPEND_ID_BYTES } from '../../core/limits.js';
import type { Model } from '../../core/model/model.js';
import { REDACTION } from '../../core/redaction-schema.js';
import type { RestoredRow } from '../../core/stream/log-entry.js';
import { type RemovedStream, removedValueVersion, UNKNOWN_TYPE } from '../../core/stream/records.js';
import { NO_BYTES, parseJsonBytes } from '../../lib/binary/bytes.js';
import { type BackupRow, type BackupRowKind, storeKeyOf, unpackRows } from '../backup/backup-rows.js';
import { reindexRow } from '../backup/reindex-row.js';
import {
  type CustomerAddress,
  customerAddress,
  hashOf,
  parseCustomerKey,
  parseStreamKey,
  type SlotKeys,
} from '../rows/keys.js';

export interface RestoredRowsOptions {
  keys: SlotKeys;
  model: Model;
  restoredAtIndex: number;
  sourceIndexBase: number;
}

/** Rows in one step of a restore. Past this limit, the step is refused. */
export const RESTORED_ROWS_MAX = 16_384;

/**
 * The highest number that a restore accepts. Revisions, versions and indexes continue from the restored ones, and must
 * stay exact numbers.
 */
export const RESTORED_NUMBER_MAX = 2 ** 52;

/** The range of a `Date`. */
const TIME_MS_MAX = 8.64e15;
/** Format, kind and slot, then a customer's hash and digest. */
const DIGEST_KEY_BYTES = 6 + 4 + 16;
const REVISION_BYTES = 8;

/**
 * Turns packed rows of a backup into the rows that a partition stores. Every replica has to apply and read them, so each is
 * checked here: a row that does not decode would look like damage later.
 *
 * @throws INVALID_ARGUMENT, INVALID_MODEL
 */
export function restoredRows(packed: Uint8Array, options: RestoredRowsOptions): RestoredRow[] {
  try {
    const rows = unpackRows(packed);
    check(rows.length <= RESTORED_ROWS_MAX, `one step takes ${RESTORED_ROWS_MAX} rows`);
    const builder = new RowBuilder(options);
    for (const row of rows) builder.add(row);
    return builder.rows;
  } catch (cause) {
    const { code, message } = RingfoldError.from(cause);
    if (code === 'INVALID_MODEL') throw cause;
    // Leave out the JSON parser's message, because it quotes a customer's data.
    const reason = cause instanceof SyntaxError ? 'an event or a state is not JSON' : message;
    throw new RingfoldError('INVALID_ARGUMENT', `these are not the rows of a backup: ${reason}`, { cause });
  }
}

/**
 * Refuses a backup whose states the model cannot convert. The events behind the state of a truncated stream are gone,
 * so a node refuses to start with one that it cannot convert.
 * @throws INVALID_MODEL
 */
export function checkTruncationVersion(
  { aggregateType, stateVersion }: TruncationVersion,
  model: Model,
): void {
  const aggregate = model.aggregates.find(({ type }) => type === aggregateType);
  if (aggregate === undefined || aggregate.upgradeState !== undefined) return;
  if (stateVersion >= aggregate.stateVersion) return;
  throw new RingfoldError(
    'INVALID_MODEL',
    `the backup has truncated '${aggregateType}' streams whose states have stateVersion ${stateVersion}, and this ` +
      `cluster's model has ${aggregate.stateVersion}. Their events are gone, so they cannot be folded again. Start the ` +
      'nodes with the model of the backup, or add upgradeState to the aggregate',
  );
}

/** Checks rows, and adds the rows that are rebuilt from them. Reindexing decodes each value once more. */
class RowBuilder implements Record<BackupRowKind, (key: Buffer, value: Uint8Array) => void> {
  readonly rows: RestoredRow[] = [];
  private readonly options: RestoredRowsOptions;
  /** The key of the last commit. The next one usually belongs to the same stream. */
  private commitKey: Buffer = Buffer.alloc(0);

  constructor(options: RestoredRowsOptions) {
    this.options = options;
  }

  add(row: BackupRow): void {
    const { keys, restoredAtIndex, sourceIndexBase } = this.options;
    check(keys.has(row.hash), 'a row belongs to another partition');
    const key = storeKeyOf(row, keys);
    const value = reindexRow(row, restoredAtIndex, sourceIndexBase);
    this[row.kind](key, value);
    this.rows.push({ key, value });
  }

  tombstone(key: Buffer, value: Uint8Array): void {
    check(key.length === DIGEST_KEY_BYTES, 'a tombstone has a wrong key');
    const tombstone = decodeTombstone(value);
    const { streams, cuts = [] } = tombstone;
    for (const stream of [...streams, ...cuts]) {
      if (stream.aggregateType !== UNKNOWN_TYPE) checkAggregateType(stream.aggregateType);
      checkEnd(stream);
    }
    for (const redaction of tombstone.redactions ?? []) {
      check(REDACTION.safeParse(redaction).success, 'a redaction is malformed');
      checkAggregateType(redaction.aggregateType);
      checkEnd({ lastRevision: redaction.revision, lastRecordedAtMs: redaction.atMs });
    }
    checkNumbers(removedValueVersion(tombstone));
  }

  customer(key: Buffer, value: Uint8Array): void {
    const address = addressOf(parseCustomerKey(key), key);
    check(key.equals(this.options.keys.customer(address)), 'a customer has a wrong key');
    const { streams, values } = decodeCustomerRecord(value);
    for (const stream of streams) {
      checkAggregateType(stream.aggregateType);
      checkEnd(stream);
      check(stream.firstRevision <= stream.lastRevision, 'a stream ends before it begins');
    }
    for (const { name, version, expiresAtMs } of values) {
      checkValueName(name);
      checkNumbers(version, expiresAtMs);
    }
  }

  cut(key: Buffer, value: Uint8Array): void {
    const { keys, model } = this.options;
    const { address, name: aggregateType } = placeOf(key);
    check(key.equals(keys.cut(address, aggregateType)), 'a state has a wrong key');
    const { revision, stateVersion, recordedAtMs, state } = decodeFoldedState(value);
    checkAggregateType(aggregateType);
    checkEnd({ lastRevision: revision, lastRecordedAtMs: recordedAtMs });
    parseJsonBytes(state);
    checkTruncationVersion({ aggregateType, stateVersion }, model);
    this.rows.push({ key: keys.cutVersion(aggregateType, stateVersion), value: NO_BYTES });
  }

  value(key: Buffer, value: Uint8Array): void {
    const { keys } = this.options;
    const { address, name } = placeOf(key);
    checkValueName(name);
    check(key.equals(keys.value(address, name)), 'a value has a wrong key');
    const { version, expiresAtMs } = decodeStoredValue(value);
    checkNumbers(version, expiresAtMs);
    if (expiresAtMs > 0) this.rows.push({ key: keys.expiry(address, name, expiresAtMs), value: NO_BYTES });
  }

  commit(key: Buffer, value: Uint8Array): void {
    if (!isOfSameStream(key, this.commitKey)) {
      const { address, name, firstRevision } = placeOf(key);
      checkAggregateType(name);
      checkNumbers(firstRevision);
      check(key.equals(this.options.keys.commit(address, name, firstRevision)), 'a commit has a wrong key');
    }
    this.commitKey = key;
    checkNumbers(key.readUInt32BE(key.length - REVISION_BYTES) * 2 ** 32);
    const { recordedAtMs, appendId, events } = decodeCommit(value);
    check(events.length > 0 && appendId.length === APPEND_ID_BYTES, 'a commit lacks its events or its id');
    checkTime(recordedAtMs);
    for (const { type, data, metadata, occurredAtMs } of events) {
      checkEventType(type);
      checkTime(occurredAtMs);
      parseJsonBytes(data);
      if (metadata.length > 0) parseJsonBytes(metadata);
    }
  }

  appendId(key: Buffer): void {
    check(key.length === DIGEST_KEY_BYTES + APPEND_ID_BYTES, 'an append id has a wrong key');
  }
}

/** A loop is faster than `Buffer.compare` for so few bytes. */
function isOfSameStream(commitKey: Buffer, other: Buffer): boolean {
  if (commitKey.length !== other.length) return false;
  for (let at = commitKey.length - REVISION_BYTES - 1; at >= 0; at--)
    if (commitKey[at] !== other[at]) return false;
  return true;
}

function placeOf(key: Buffer) {
  const parts = parseStreamKey(key);
  const address = addressOf(parts, key);
  return { address, name: parts!.aggregateType, firstRevision: parts!.firstRevision };
}

function addressOf(parts: { space: string; customerId: string } | undefined, key: Buffer): CustomerAddress {
  const hash = hashOf(key);
  check(parts !== undefined && parts.space === '', 'a key names no customer');
  checkCustomerId(parts.customerId);
  check(customerHash('', parts.customerId) === hash, "a key has another hash than its customer's");
  return customerAddress('', parts.customerId, hash);
}

function checkEnd({ lastRevision, lastRecordedAtMs, audit }: Omit<RemovedStream, 'aggregateType' | 'index'>) {
  checkNumbers(lastRevision);
  checkTime(lastRecordedAtMs);
  checkTime(audit?.atMs ?? 0);
}

function checkNumbers(one: number, other = 0): void {
  const isInRange = Math.min(one, other) >= 0 && Math.max(one, other) <= RESTORED_NUMBER_MAX;
  check(isInRange, 'a revision, a version or an expiry is out of range');
}

function checkTime(timeMs: number): void {
  check(Math.abs(timeMs) <= TIME_MS_MAX, 'a time is out of range');
}

function check(isRight: boolean, fault: string): asserts isRight {
  if (!isRight) throw new RangeError(fault);
}
