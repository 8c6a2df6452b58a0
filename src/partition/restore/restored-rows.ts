import {
  decodeAppendRecord,
  decodeCommit,
  decodeCustomerRecord,
  decodeFoldedState,
  decodeStoredValue,
  decodeTombstone,
} from '../../codec/rows.js';
import type { CutVersion } from '../../core/backup-restore.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { KeyRange } from '../../core/key-range.js';
import { APPEND_ID_BYTES } from '../../core/limits.js';
import type { Model } from '../../core/model/model.js';
import { checkAggregateType, checkCustomerId, checkEventType, checkValueName } from '../../core/names.js';
import type { RestoredRow } from '../../core/stream/log-entry.js';
import type { RemovedStream } from '../../core/stream/records.js';
import { NO_BYTES, utf8Text } from '../../lib/bytes.js';
import { type BackupRow, type BackupRowKind, storeKeyOf, unpackRows } from '../backup/backup-rows.js';
import { stampRow } from '../backup/stamp-row.js';
import {
  type CustomerAddress,
  customerAddress,
  parseCustomerKey,
  parseStreamKey,
  SlotKeys,
} from '../keys.js';

export interface RestoredRowsOptions {
  range: KeyRange;
  model: Model;
  restoredAtIndex: number;
  sourceIndexBase: number;
}

/** @limit request Rows in one step of a restore. */
export const RESTORED_ROWS_MAX = 16_384;

/** Revisions, versions and indexes go on from the restored ones, and must stay exact numbers. */
export const RESTORED_NUMBER_MAX = 2 ** 52;

/** The range of a `Date`. */
const TIME_MS_MAX = 8.64e15;
/** A customer's hash and digest. */
const DIGEST_KEY_BYTES = 20;
const REVISION_BYTES = 8;
const ANY_SLOT = new SlotKeys(0);

/**
 * Turns packed rows of a backup into those that a partition stores. Every replica has to apply and read them, so each is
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
    // The parser quotes the text, which is a customer's data.
    const reason = cause instanceof SyntaxError ? 'an event or a state is not JSON' : message;
    throw new RingfoldError('INVALID_ARGUMENT', `these are not the rows of a backup: ${reason}`, { cause });
  }
}

/**
 * The events behind the state of a truncated stream are gone, so a node refuses to start with one that it cannot convert.
 * @throws INVALID_MODEL
 */
export function checkCutVersion({ aggregateType, stateVersion }: CutVersion, model: Model): void {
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

class RowBuilder {
  readonly rows: RestoredRow[] = [];
  private readonly options: RestoredRowsOptions;
  /** The key of the last commit. The next one is usually of the same stream. */
  private commitKey: Buffer = Buffer.alloc(0);

  constructor(options: RestoredRowsOptions) {
    this.options = options;
  }

  add(row: BackupRow): void {
    const { range, restoredAtIndex, sourceIndexBase } = this.options;
    check(row.hash >= range.start && row.hash < range.end, 'a row belongs to another partition');
    const key = storeKeyOf(row, ANY_SLOT);
    const value = stampRow(row, restoredAtIndex, sourceIndexBase);
    this.checks[row.kind](row, key, value);
    this.rows.push({ key, value });
  }

  /** They also add the rows that are rebuilt from the checked one. */
  private readonly checks: Record<BackupRowKind, (row: BackupRow, key: Buffer, value: Uint8Array) => void> = {
    tombstone(row, _, value) {
      check(row.key.length === DIGEST_KEY_BYTES, 'a tombstone has a wrong key');
      const { streams, cuts = [] } = decodeTombstone(value);
      for (const stream of [...streams, ...cuts]) checkStream(stream);
    },

    customer({ hash }, key, value) {
      const address = addressOf(parseCustomerKey(key), hash);
      check(key.equals(ANY_SLOT.customer(address)), 'a customer has a wrong key');
      const { streams, values } = decodeCustomerRecord(value);
      for (const stream of streams) {
        checkStream(stream);
        check(stream.firstRevision <= stream.lastRevision, 'a stream ends before it begins');
      }
      for (const { name, version, expiresAtMs } of values) {
        checkValueName(name);
        checkNumbers(version, expiresAtMs);
      }
    },

    cut: ({ hash }, key, value) => {
      const { address, name: aggregateType } = placeOf(key, hash);
      check(key.equals(ANY_SLOT.cut(address, aggregateType)), 'a state has a wrong key');
      const { revision, stateVersion, recordedAtMs, state } = decodeFoldedState(value);
      checkStream({ aggregateType, lastRevision: revision, lastRecordedAtMs: recordedAtMs });
      JSON.parse(utf8Text(state));
      checkCutVersion({ aggregateType, stateVersion }, this.options.model);
      this.rows.push({ key: ANY_SLOT.cutVersion(aggregateType, stateVersion), value: NO_BYTES });
    },

    value: ({ hash }, key, value) => {
      const { address, name } = placeOf(key, hash);
      checkValueName(name);
      check(key.equals(ANY_SLOT.value(address, name)), 'a value has a wrong key');
      const { version, expiresAtMs } = decodeStoredValue(value);
      checkNumbers(version, expiresAtMs);
      if (expiresAtMs > 0)
        this.rows.push({ key: ANY_SLOT.expiry(address, name, expiresAtMs), value: NO_BYTES });
    },

    commit: ({ hash }, key, value) => {
      this.checkCommitKey(key, hash);
      const { recordedAtMs, appendId, events } = decodeCommit(value);
      check(events.length > 0 && appendId.length === APPEND_ID_BYTES, 'a commit lacks its events or its id');
      checkTime(recordedAtMs);
      for (const { type, data, metadata, occurredAtMs } of events) {
        checkEventType(type);
        checkTime(occurredAtMs);
        JSON.parse(utf8Text(data));
        if (metadata.length > 0) JSON.parse(utf8Text(metadata));
      }
    },

    appendId(row, _, value) {
      check(row.key.length === DIGEST_KEY_BYTES + APPEND_ID_BYTES, 'an append id has a wrong key');
      const { firstRevision, lastRevision } = decodeAppendRecord(value);
      checkNumbers(firstRevision, lastRevision);
    },
  };

  private checkCommitKey(key: Buffer, hash: number): void {
    const { commitKey: last } = this;
    const streamEnd = key.length - REVISION_BYTES;
    this.commitKey = key;
    if (last.length !== key.length || key.compare(last, 0, streamEnd, 0, streamEnd) !== 0) {
      const { address, name, firstRevision } = placeOf(key, hash);
      checkAggregateType(name);
      checkNumbers(firstRevision);
      check(key.equals(ANY_SLOT.commit(address, name, firstRevision)), 'a commit has a wrong key');
    }
    checkNumbers(key.readUInt32BE(streamEnd) * 2 ** 32);
  }
}

function placeOf(key: Buffer, hash: number) {
  const parts = parseStreamKey(key);
  const address = addressOf(parts, hash);
  return { address, name: parts!.aggregateType, firstRevision: parts!.firstRevision };
}

function addressOf(parts: { space: string; customerId: string } | undefined, hash: number): CustomerAddress {
  check(parts !== undefined && parts.space === '', 'a key names no customer');
  checkCustomerId(parts.customerId);
  check(customerHash('', parts.customerId) === hash, "a key has another hash than its customer's");
  return customerAddress('', parts.customerId, hash);
}

function checkStream({ aggregateType, lastRevision, lastRecordedAtMs, audit }: Omit<RemovedStream, 'index'>) {
  checkAggregateType(aggregateType);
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
