import { decodeCursor, encodeCursor } from '../../codec/checkpoint.js';
import {
  decodeCustomerKeys,
  decodePosting,
  encodeCustomerKeys,
  encodePosting,
  encodeTotal,
} from '../../codec/derived-rows.js';
import { customerHash } from '../../core/hash.js';
import { LIMITS } from '../../core/limits.js';
import { decodeKey, encodeKey } from '../../core/model/ordered-key.js';
import type { CheckpointRecord, Checkpoints, Posting } from '../../core/stream/checkpoints.js';
import type {
  CheckpointChange,
  CustomerKeysChange,
  RedactEntry,
  SetEntry,
} from '../../core/stream/log-entry.js';
import { headOf, redactedAtIndex } from '../../core/stream/records.js';
import { areShortBytesEqual, latin1Text, NO_BYTES } from '../../lib/binary/bytes.js';
import type { RowBatch } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import { type CustomerAddress, customerAddress, type SlotKeys } from '../rows/keys.js';
import { ERASED_BY_REDACTION, type Erasure } from './apply-append.js';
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
  for (const change of entry.keepers) {
    const checkpoint = next.keepers.find(({ id }) => id === change.id)!;
    const isGone = (customerId: string) => gone.has(customerId, checkpoint.aggregateType);
    // A customer who has left with a split is forgotten, even if its own rows are still there.
    const hasLeft = (customerId: string) => !rows.keys.has(customerHash('', customerId));
    for (const customer of change.customers) {
      const { customerId } = customer;
      if (hasLeft(customerId)) changes.setKeys(checkpoint.number, { customerId, keys: [], areAdded: false });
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

/** Reads all that views and consumers keep under a customer's name. The returned function deletes it. */
export function keptOf(
  address: CustomerAddress,
  rows: { checkpoints: CheckpointRows; keys: SlotKeys },
): (aggregateTypes: readonly string[], batch: RowBatch) => void {
  const { keepers } = rows.checkpoints.latest();
  const forget = keepers.map((checkpoint) => {
    const changes = new CheckpointChanges(rows.checkpoints, rows.keys);
    const { customerId } = address;
    if (checkpoint.isByCustomer)
      changes.put(rows.keys.ofCheckpoint('total', checkpoint.number, encodeKey(customerId)), null);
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
  customerId: string,
  indexes: RedactEntry['indexes'],
  rows: { checkpoints: CheckpointRows; keys: SlotKeys },
): (batch: RowBatch) => void {
  const changes = new CheckpointChanges(rows.checkpoints, rows.keys);
  for (const { checkpoint, keys } of indexes)
    changes.setKeys(checkpoint, { customerId, keys, areAdded: false });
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
    const address = customerAddress('', customerId, customerHash('', customerId));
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

/** The row of a key while an entry changes it. Many customers may share a key, so it is decoded and encoded once. */
interface OpenPosting {
  readonly rowKey: Buffer;
  customerId: string;
  more: number;
}

/** The rows to put. Later changes see the earlier ones. */
class CheckpointChanges {
  private readonly rows: CheckpointRows;
  private readonly keys: SlotKeys;
  private readonly changed = new Map<string, { key: Buffer; value: Uint8Array | null }>();
  private readonly postings = new Map<string, OpenPosting>();

  constructor(rows: CheckpointRows, keys: SlotKeys) {
    this.rows = rows;
    this.keys = keys;
  }

  writeTo(batch: RowBatch): void {
    for (const [text, { key, value }] of this.changed) this.rows.put(batch, key, value, text);
    for (const [text, posting] of this.postings) {
      const isEmpty = posting.customerId === '' && posting.more === 0;
      this.rows.put(batch, posting.rowKey, isEmpty ? null : encodePosting(posting), text);
    }
  }

  put(key: Buffer, value: Uint8Array | null): void {
    this.changed.set(latin1Text(key), { key, value });
  }

  /**
   * Deletes a row only if it exists. Even a deletion writes its key to the disk, where it would name a customer who was
   * erased.
   */
  deleteIfPresent(key: Buffer): void {
    if (this.read(key) !== undefined) this.put(key, null);
  }

  setKeys(checkpoint: number, { customerId, keys, areAdded }: CustomerKeysChange): void {
    const who = customerPart(customerId);
    const rowKey = this.keys.ofCheckpoint('customerKeys', checkpoint, who);
    const text = latin1Text(rowKey);
    const changed = this.changed.get(text);
    const row = changed
      ? (changed.value ?? undefined)
      : this.rows.indexRow('latest', 'customerKeys', checkpoint, who);
    const before = row === undefined ? [] : decodeCustomerKeys(row);
    const left = areAdded ? before : before.filter(isAmong(keys));
    const isStored = isAmong(before);
    const added = keys.filter((key) => !isStored(key));
    if (added.length === 0 && left.length === before.length) return;
    const after = left.concat(added).slice(-LIMITS.eventKeysPerCustomerMax);
    const isKept = isAmong(after);
    for (const key of before) if (!isKept(key)) this.removePosting(checkpoint, key, customerId, who);
    for (const key of added) if (isKept(key)) this.addPosting(checkpoint, key, customerId, who);
    this.changed.set(text, { key: rowKey, value: after.length === 0 ? null : encodeCustomerKeys(after) });
  }

  private addPosting(checkpoint: number, key: Uint8Array, customerId: string, who: Uint8Array): void {
    const posting = this.postingOf(checkpoint, key);
    if (posting.customerId === '') {
      posting.customerId = customerId;
      return;
    }
    posting.more++;
    this.put(this.keys.ofCheckpoint('posting', checkpoint, key, who), NO_BYTES);
  }

  private removePosting(checkpoint: number, key: Uint8Array, customerId: string, who: Uint8Array): void {
    const posting = this.postingOf(checkpoint, key);
    if (posting.customerId === customerId) {
      posting.customerId = '';
    } else if (posting.more > 0) {
      posting.more--;
      this.put(this.keys.ofCheckpoint('posting', checkpoint, key, who), null);
    }
  }

  private postingOf(checkpoint: number, key: Uint8Array): OpenPosting {
    const rowKey = this.keys.ofCheckpoint('posting', checkpoint, key);
    const text = latin1Text(rowKey);
    let posting = this.postings.get(text);
    if (posting === undefined) {
      const row = this.rows.indexRow('latest', 'posting', checkpoint, key);
      const { customerId, more } = row === undefined ? NOBODY : decodePosting(row);
      posting = { rowKey, customerId, more };
      this.postings.set(text, posting);
    }
    return posting;
  }

  private read(key: Buffer): Uint8Array | undefined {
    const changed = this.changed.get(latin1Text(key));
    return changed === undefined ? this.rows.latestRow(key) : (changed.value ?? undefined);
  }
}

const NOBODY: Posting = { customerId: '', more: 0 };

/** Most customers have one or two keys, which are compared faster than a set of them is made. */
const COMPARED_KEYS_MAX = 4;

function isAmong(keys: readonly Uint8Array[]): (key: Uint8Array) => boolean {
  if (keys.length <= COMPARED_KEYS_MAX) return (key) => keys.some((one) => areShortBytesEqual(one, key));
  const texts = new Set(keys.map(latin1Text));
  return (key) => texts.has(latin1Text(key));
}

/** Names a customer in the key of a view's row. The hash comes first, so that a range of customers lies together. */
export function customerPart(customerId: string): Uint8Array {
  const part = Buffer.allocUnsafe(4 + Buffer.byteLength(customerId));
  part.writeUInt32BE(customerHash('', customerId));
  part.write(customerId, 4);
  return part;
}
