import { encodeErasure } from '../../codec/rows.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { RedactEntry } from '../../core/stream/log-entry.js';
import { headOf, redactedAtIndex, valueVersionOf } from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress, SlotKeys } from '../rows/keys.js';
import { ERASED_BY_REDACTION } from '../write/apply-append.js';
import { isIndex, replacingKeys } from '../write/apply-checkpoint-changes.js';

interface RedactedRows {
  keys: SlotKeys;
  rows: CustomerRows;
  checkpoints: CheckpointRows;
}

/**
 * Decides a redaction. The leader has made the new commit and index keys from the rows of an earlier moment, so nothing
 * happens if those rows have changed since. All reading comes before the first `put`.
 * @returns whether it is applied
 */
export function applyRedaction(
  entry: RedactEntry,
  address: CustomerAddress,
  index: number,
  { keys, rows, checkpoints }: RedactedRows,
  batch: RowBatch,
): boolean {
  const { redaction, firstRevision, indexes } = entry;
  const { aggregateType, revision } = redaction;
  const customer = rows.latest(address);
  const head = headOf(customer, aggregateType);
  const tombstone = rows.latestTombstone(address);
  const stored = indexesOf(checkpoints.latest().keepers, aggregateType);
  const isCurrent =
    head !== undefined &&
    head.firstRevision <= firstRevision &&
    redactedAtIndex(tombstone, aggregateType) <= entry.readAtIndex &&
    (stored.length === 0 || head.lastRevision === entry.lastRevision) &&
    stored.every(({ number }) => indexes.some(({ checkpoint }) => checkpoint === number));
  // Request an erasure even if the entry is not applied. The entry holds a copy of the commit, which may contain a
  // value that another redaction has replaced.
  const putErasure = () =>
    batch.put(
      keys.erasure(address.hash, rows.digestOf(address), ERASED_BY_REDACTION.aggregateType),
      encodeErasure(0, index, entry.stampedAtMs),
    );
  if (!isCurrent) {
    putErasure();
    return false;
  }
  const appends = redaction.appendIds.map((id) => {
    const key = rows.appendKey(address, Buffer.from(id, 'hex'));
    return { key, record: rows.latestAppend(key) };
  });
  const inUse = indexes.filter(({ checkpoint }) => stored.some(({ number }) => number === checkpoint));
  const putKeys = replacingKeys(address, index, inUse, { checkpoints, keys });

  putErasure();
  putKeys(batch);
  batch.put(keys.commit(address, aggregateType, firstRevision), entry.row);
  batch.delete(keys.foldedState(address, aggregateType));
  // The digests of the requests are emptied, because a short value could be guessed from them.
  for (const { key, record } of appends) {
    if (record === undefined || record.requestDigest.length === 0) continue;
    // The new index puts the row into the next incremental backup. Rows with index 0 are in every one.
    const moved = record.index > 0 && { index, valueVersion: valueVersionOf(record) };
    rows.putAppend(batch, key, { ...record, ...moved, requestDigest: NO_BYTES });
  }
  const others = (tombstone?.redactions ?? []).filter(
    (one) => one.aggregateType !== aggregateType || one.revision !== revision,
  );
  rows.putTombstone(batch, address, {
    streams: [],
    ...tombstone,
    redactions: [...others, { ...redaction, index }],
  });
  rows.putCustomer(batch, address, { ...customer!, hasTombstone: true });
  return true;
}

export function indexesOf(records: readonly CheckpointRecord[], aggregateType: string): CheckpointRecord[] {
  return records.filter((record) => isIndex(record) && record.aggregateType === aggregateType);
}
