import { decodeCursor, encodeCursor } from '../../codec/checkpoint.js';
import { encodeEntryIndex, encodeTotal } from '../../codec/derived-rows.js';
import { customerHash } from '../../core/hash.js';
import { decodeKey, encodeKey } from '../../core/model/ordered-key.js';
import { type CheckpointRecord, type Checkpoints, hasKeyRows } from '../../core/stream/checkpoints.js';
import type { AppendEntry, CheckpointChange, RedactEntry, SetEntry } from '../../core/stream/log-entry.js';
import { headOf, redactedAtIndex } from '../../core/stream/records.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import { addressOf, type CustomerAddress, type SlotKeys } from '../rows/keys.js';
import { ERASED_BY_REDACTION, ERASED_FROM_LOG, type Erasure } from './apply-append.js';
import { CheckpointChanges } from './checkpoint-changes.js';
import type { Outcome } from './outcome.js';

interface SetRows {
  customers: CustomerRows;
  checkpoints: CheckpointRows;
  keys: SlotKeys;
}

/** A removed or redacted stream that has data in the log again. */
export interface LateStream {
  readonly address: CustomerAddress;
  readonly removed: Erasure;
}

/**
 * Applies what the leader has derived, unless one of its checkpoints, or an event behind its index keys, has changed
 * since. All reading comes before the first `put`.
 */
export function applySet(
  entry: SetEntry,
  index: number,
  rows: SetRows,
  batch: RowBatch,
): { outcome: Outcome; gone: Pick<GoneCustomers, 'late' | 'hasLeavers'> } {
  const known = rows.checkpoints.latest();
  const gone = new GoneCustomers(entry, rows.customers, rows.keys);
  const counterOf = (id: string) => known.keepers.find((checkpoint) => checkpoint.id === id)?.counter ?? 0;
  if (gone.hasRedactedKeys) return { outcome: { kind: 'set', isApplied: false, index }, gone };
  if (entry.keepers.some(({ id, counter }) => counterOf(id) !== counter))
    return { outcome: { kind: 'set', isApplied: false, index }, gone };
  putSet(entry, index, gone, rows, batch);
  return { outcome: { kind: 'set', isApplied: true, index }, gone };
}

/**
 * As `applySet`, for a restore. The partition is closed, so nothing else changes its checkpoints, and counters are not
 * checked.
 */
export function applyRestoredSet(entry: SetEntry, index: number, rows: SetRows, batch: RowBatch): void {
  putSet(entry, index, new GoneCustomers(entry, rows.customers, rows.keys), rows, batch);
}

function putSet(entry: SetEntry, index: number, gone: GoneCustomers, rows: SetRows, batch: RowBatch): void {
  const next = advance(rows.checkpoints.latest(), entry, index);
  const changes = new CheckpointChanges(rows.checkpoints, rows.keys);
  for (const removed of entry.removedKeys ?? []) {
    const address = addressOf(removed.customerId);
    const isStored = next.keepers.some(({ number }) => number === removed.checkpoint);
    // Erasure may be over if the keys were deleted before, and this entry names them again.
    if (!isStored || !changes.deleteRemovedKeys(address, removed))
      gone.late.push({ address, removed: ERASED_FROM_LOG });
  }
  for (const change of entry.keepers) {
    const checkpoint = next.keepers.find(({ id }) => id === change.id)!;
    const isGone = (customerId: string) => gone.has(customerId, checkpoint.aggregateType);
    // A customer who has left with a split is forgotten, even if its own rows are still there.
    const hasLeft = (customerId: string) => !rows.keys.has(customerHash('', customerId));
    for (const customer of change.customers) {
      const { customerId } = customer;
      if (hasKeyRows(checkpoint)) {
        const address = addressOf(customerId);
        if (hasLeft(customerId)) changes.deleteMovedKeys(checkpoint.number, address, customer.keys);
        else if (!isGone(customerId))
          for (const key of customer.keys) changes.addKey(checkpoint.number, address, key, index);
      } else if (hasLeft(customerId))
        changes.setKeys(checkpoint.number, { customerId, keys: [], areAdded: false });
      else if (!isGone(customerId)) changes.setKeys(checkpoint.number, customer);
    }
    for (const { key, value, expiresAtMs } of change.totals) {
      const rowKey = rows.keys.ofCheckpoint('total', checkpoint.number, key);
      // Totals by other keys outlive the customers that contributed to them.
      const customerId = checkpoint.isByCustomer ? String(decodeKey(key).key) : undefined;
      if (customerId === undefined || !isGone(customerId))
        changes.put(rowKey, value === undefined ? null : encodeTotal({ value, expiresAtMs }));
      else if (value === undefined || hasLeft(customerId)) changes.deleteIfPresent(rowKey);
    }
  }
  rows.checkpoints.putCheckpoints(batch, next);
  changes.writeTo(batch);
}

/** Reads the rows that an append's keys change. Returns the changes, or undefined if there are none. */
export function addingKeys(
  { streams }: AppendEntry,
  address: CustomerAddress,
  index: number,
  { checkpoints, keys }: { checkpoints: CheckpointRows; keys: SlotKeys },
): { writeTo(batch: RowBatch): void } | undefined {
  let changes: CheckpointChanges | undefined;
  for (const stream of streams) {
    let isKeyless = stream.keys === undefined;
    for (const { checkpoint, key } of stream.keys ?? NO_KEYS) {
      // The index may have been dropped and begun again since the entry was made.
      if (!checkpoints.latest().keepers.some((one) => one.number === checkpoint && hasKeyRows(one)))
        isKeyless = true;
      else {
        changes ??= new CheckpointChanges(checkpoints, keys);
        changes.addKey(checkpoint, address, key, index);
      }
    }
    if (isKeyless) checkpoints.keyRows.recordKeyless(stream.aggregateType, index);
  }
  return changes;
}

const NO_KEYS: readonly never[] = [];

/**
 * Reads all that views and consumers keep under a customer's name. The returned function deletes it, and hides the key
 * rows.
 */
export function keptOf(
  address: CustomerAddress,
  index: number,
  rows: { checkpoints: CheckpointRows; keys: SlotKeys },
): (aggregateTypes: readonly string[], batch: RowBatch) => void {
  const { keepers } = rows.checkpoints.latest();
  const forget = keepers.map((checkpoint) => {
    const changes = new CheckpointChanges(rows.checkpoints, rows.keys);
    const { customerId } = address;
    if (checkpoint.isByCustomer)
      changes.put(rows.keys.ofCheckpoint('total', checkpoint.number, encodeKey(customerId)), null);
    else if (hasKeyRows(checkpoint))
      changes.put(rows.keys.removedKeys(checkpoint.number, address), encodeEntryIndex(index));
    else changes.setKeys(checkpoint.number, { customerId, keys: [], areAdded: false });
    return { aggregateType: checkpoint.aggregateType, changes };
  });
  return (aggregateTypes, batch) => {
    for (const { aggregateType, changes } of forget)
      if (aggregateTypes.includes(aggregateType)) changes.writeTo(batch);
  };
}

/** Reads a customer's keys in some indexes. The returned function replaces them. */
export function replacingKeys(
  address: CustomerAddress,
  index: number,
  indexes: RedactEntry['indexes'],
  rows: { checkpoints: CheckpointRows; keys: SlotKeys },
): (batch: RowBatch) => void {
  const changes = new CheckpointChanges(rows.checkpoints, rows.keys);
  const { keepers } = rows.checkpoints.latest();
  for (const { checkpoint, keys, deletedKeys = [] } of indexes) {
    if (hasKeyRows(keepers.find(({ number }) => number === checkpoint)!)) {
      for (const key of deletedKeys) changes.deleteKey(checkpoint, address, key);
      for (const key of keys) changes.addKey(checkpoint, address, key, index);
    } else changes.setKeys(checkpoint, { customerId: address.customerId, keys, areAdded: false });
  }
  return (batch) => changes.writeTo(batch);
}

export function isIndex({ id }: { id: string }): boolean {
  return id.startsWith('index/');
}

function advance({ keepers, nextNumber }: Checkpoints, entry: SetEntry, index: number): Checkpoints {
  const kept = keepers.filter(({ id }) => !entry.dropped.includes(id));
  const cursor = passingItself(entry.cursor, index);
  let number = nextNumber;
  for (const change of entry.keepers) {
    const at = kept.findIndex(({ id }) => id === change.id);
    if (at === -1) kept.push({ ...recordOf(change), number: number++, cursor });
    else {
      const { fingerprint } = entry.isRedefining ? change : kept[at]!;
      kept[at] = { ...kept[at]!, counter: change.counter + 1, cursor, fingerprint };
    }
  }
  return { keepers: kept, nextNumber: number };
}

function recordOf(change: CheckpointChange): Omit<CheckpointRecord, 'number' | 'cursor'> {
  const { id, counter, aggregateType, isByCustomer, fingerprint, isRestored, firstRange } = change;
  return {
    id,
    counter: counter + 1,
    aggregateType,
    isByCustomer,
    fingerprint,
    ...(isRestored && { isRestored }),
    ...(firstRange && { firstRange }),
  };
}

/**
 * The entry itself holds no events. Moving the cursor past it leaves an idle partition with cursors at its very end, so
 * that a restart need not read its events again.
 */
function passingItself(bytes: Uint8Array, index: number): Uint8Array {
  const cursor = decodeCursor(bytes);
  const isNext = cursor.scan === undefined && cursor.sentEvents === 0 && cursor.fromIndex === index - 1;
  return isNext ? encodeCursor({ fromIndex: index, sentEvents: 0 }) : bytes;
}

/** The customers that were removed since the entry was derived. */
class GoneCustomers {
  readonly late: LateStream[] = [];
  /** The entry names customers who have left with a split. */
  hasLeavers = false;
  /** The entry has index keys of a customer whose events were redacted since. */
  hasRedactedKeys = false;
  private readonly redacted = new Set<string>();
  private readonly isGone = new Map<string, boolean>();
  private readonly rows: CustomerRows;
  private readonly keys: SlotKeys;
  private readonly derivedAtIndex: number;

  constructor({ keepers, derivedAtIndex }: SetEntry, rows: CustomerRows, keys: SlotKeys) {
    this.rows = rows;
    this.keys = keys;
    this.derivedAtIndex = derivedAtIndex;
    for (const change of keepers) {
      const { aggregateType, isByCustomer, customers, totals } = change;
      for (const { customerId } of customers) this.inspect(customerId, aggregateType);
      if (this.redacted.size > 0 && isIndex(change))
        this.hasRedactedKeys ||= customers.some(({ customerId }) =>
          this.redacted.has(`${aggregateType}\0${customerId}`),
        );
      if (isByCustomer) for (const { key } of totals) this.inspect(String(decodeKey(key).key), aggregateType);
    }
  }

  has(customerId: string, aggregateType: string): boolean {
    return this.isGone.get(`${aggregateType}\0${customerId}`)!;
  }

  private inspect(customerId: string, aggregateType: string): void {
    const name = `${aggregateType}\0${customerId}`;
    if (this.isGone.has(name)) return;
    const address = addressOf(customerId);
    if (!this.keys.has(address.hash)) {
      this.hasLeavers = true;
      return void this.isGone.set(name, true);
    }
    const customer = this.rows.latest(address, 'peek');
    const isThere = headOf(customer, aggregateType) !== undefined;
    const tombstone = isThere && !customer!.hasTombstone ? undefined : this.rows.latestTombstone(address);
    if (redactedAtIndex(tombstone, aggregateType) > this.derivedAtIndex) {
      this.redacted.add(name);
      this.late.push({ address, removed: ERASED_BY_REDACTION });
    }
    const removed = tombstone?.streams.find((stream) => stream.aggregateType === aggregateType);
    const wasRemoved = removed !== undefined && removed.index > this.derivedAtIndex;
    if (wasRemoved) this.late.push({ address, removed });
    this.isGone.set(name, !isThere || wasRemoved);
  }
}
