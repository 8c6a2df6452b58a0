import {
  decodeAppendRecord,
  decodeCustomerRecord,
  decodeTombstone,
  encodeAppendRecord,
  encodeCustomerRecord,
  encodeErasure,
  encodeStoredValue,
  encodeTombstone,
} from '../../codec/rows.js';
import { APPEND_ID_BYTES } from '../../core/limits.js';
import type { RestoredRow, ValueWrite } from '../../core/stream/log-entry.js';
import type { AppendRecord, CustomerRecord, Tombstone, ValueHead } from '../../core/stream/records.js';
import { assert } from '../../lib/assert.js';
import { asBuffer, latin1Text, NO_BYTES } from '../../lib/binary/bytes.js';
import { Scratch } from '../../lib/binary/scratch-buffer.js';
import type { ChunkPool } from '../../lib/packed-cache/chunk-pool.js';
import { PackedCache } from '../../lib/packed-cache/packed-cache.js';
import type { Digest } from '../../ports/digest.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { PartitionStorage, RowBatch } from '../../ports/storage.js';
import type { TailCommit } from '../feed/packed-entries.js';
import { ValueVersions } from '../values/value-versions.js';
import { NewAppendIdFilter } from '../write/new-append-id-filter.js';
import { type CachedCustomer, CustomerPacking } from './cached-customer.js';
import { type CustomerAddress, customerDigest, type SlotKeys } from './keys.js';
import { ROW_KINDS } from './row-kinds.js';

/** Reusable buffers for keys and values. Reusing them is safe, because a batch copies what it is given. */
const keyScratch = new Scratch();
const valueScratch = new Scratch();

/** A customer's row that was put. */
interface StagedCustomer {
  readonly address: CustomerAddress;
  /** Null: it was deleted. */
  readonly record: CustomerRecord | null;
}

/** The cache has only one kind of entry. */
const ROW = 0;
/** All copies share it, so that it stays in the processor's cache. */
const PACKING = new CustomerPacking();

/** A pass over many customers only peeks into a cache. Filling it would displace the customers that callers ask for. */
export type CacheUse = 'fill' | 'peek';

/** Rows that were put and are not durable yet. */
class StagedRows {
  customers = new Map<string, StagedCustomer>();
  /** Tombstones by customer digest, because a restored removal may lack the customer's id. */
  readonly tombstones = new Map<string, Tombstone>();
  /** Nearly all append ids are known to be new, so these are indexed only when one is looked for. */
  private appends: { key: Buffer; record: AppendRecord }[] = [];
  private readonly indexedAppends = new Map<string, AppendRecord>();
  /** The rows of a restore. A replica that catches up may apply the first appends before these are durable. */
  private restored: RestoredRow[] = [];
  private readonly indexedRestored = new Map<string, Uint8Array>();

  get hasRestored(): boolean {
    return this.restored.length + this.indexedRestored.size > 0;
  }

  putRestored(row: RestoredRow): void {
    this.restored.push(row);
  }

  restoredRow(key: Buffer): Uint8Array | undefined {
    if (!this.hasRestored) return undefined;
    for (const row of this.restored) this.indexedRestored.set(latin1Text(row.key), row.value);
    this.restored = [];
    return this.indexedRestored.get(latin1Text(key));
  }

  putAppend(key: Buffer, record: AppendRecord): void {
    this.appends.push({ key, record });
  }

  /** @param keyText as `latin1Text` makes it */
  append(keyText: string): AppendRecord | undefined {
    for (const { key, record } of this.appends) this.indexedAppends.set(latin1Text(key), record);
    this.appends = [];
    return this.indexedAppends.get(keyText);
  }

  clear(): void {
    if (this.appends.length > 0) this.appends = [];
    if (this.restored.length > 0) this.restored = [];
    // Use a new map: a cleared one keeps its old values alive until a full garbage collection (see `ChurningMap`).
    if (this.customers.size > 0) this.customers = new Map();
    // Skip empty maps, because `clear` always allocates a new table.
    for (const rows of [this.tombstones, this.indexedAppends, this.indexedRestored])
      if (rows.size > 0) rows.clear();
  }
}

/**
 * The replicated rows that decisions are made from: customers, tombstones, append ids. Later decisions see at once what
 * was put, readers only after `publish`. Decisions are made while a batch is on its way to the disk, so there are two
 * generations of staged rows: those in the batch (`sealed`), and those for the next one.
 */
export class CustomerRows {
  readonly versions: ValueVersions;
  /** Published rows, by customer id. */
  readonly cache: PackedCache<CachedCustomer>;
  private readonly storage: PartitionStorage;
  private readonly keys: SlotKeys;
  private readonly digest: Digest;
  private staged = new StagedRows();
  private sealed = new StagedRows();
  private appendIds = new NewAppendIdFilter(undefined);

  constructor(storage: PartitionStorage, keys: SlotKeys, digest: Digest, cachePool: ChunkPool) {
    this.storage = storage;
    this.keys = keys;
    this.digest = digest;
    this.cache = new PackedCache(cachePool, PACKING);
    this.versions = new ValueVersions(storage, keys);
  }

  /** Starts from the rows on disk. @param appendIdsUntilMs as it was stored with them */
  startFrom(appendIdsUntilMs: number | undefined): void {
    this.appendIds = new NewAppendIdFilter(appendIdsUntilMs);
  }

  /** No stored append id of UUID version 7 has a later time than this. Undefined if that is not known. */
  get appendIdsUntilMs(): number | undefined {
    return this.appendIds.untilMs;
  }

  /** Returns the customer's durable row, which is the one that readers may see. */
  published(address: CustomerAddress, cacheUse: CacheUse = 'fill'): CustomerRecord | undefined {
    const cached = this.cache.get(ROW, address.customerId);
    if (cached !== undefined) {
      address.digest ??= cached.digest;
      return cached.record;
    }
    const row = this.storage.getSync(this.keys.customer(address));
    const record = row === undefined ? null : decodeCustomerRecord(row);
    if (cacheUse === 'fill') this.keep(address, record);
    return record ?? undefined;
  }

  /** Returns the customer's row for the next entry, including changes that are not durable yet. */
  latest(address: CustomerAddress, cacheUse: CacheUse = 'fill'): CustomerRecord | undefined {
    const { customerId } = address;
    const known = this.staged.customers.get(customerId) ?? this.sealed.customers.get(customerId);
    if (known !== undefined) {
      address.digest ??= known.address.digest;
      return known.record ?? undefined;
    }
    if (!this.staged.hasRestored && !this.sealed.hasRestored) return this.published(address, cacheUse);
    const row = this.latestRow(this.keys.customer(address));
    return row === undefined ? undefined : decodeCustomerRecord(row);
  }

  tombstone(address: CustomerAddress): Tombstone | undefined {
    const key = this.keys.tombstone(address.hash, this.digestTextOf(address));
    const row = this.storage.getSync(key);
    return row === undefined ? undefined : decodeTombstone(row);
  }

  latestTombstone(address: CustomerAddress): Tombstone | undefined {
    const key = this.digestTextOf(address);
    const known = this.staged.tombstones.get(key) ?? this.sealed.tombstones.get(key);
    if (known !== undefined) return known;
    const row = this.latestRow(this.keys.tombstone(address.hash, key));
    return row === undefined ? undefined : decodeTombstone(row);
  }

  /** Whether an applied entry has changed the tombstone, and reads do not show that yet. */
  hasUnpublishedTombstone(address: CustomerAddress): boolean {
    // Return early if possible, because computing the digest costs more than most reads.
    if (this.staged.tombstones.size + this.sealed.tombstones.size === 0) return false;
    const key = this.digestTextOf(address);
    return this.staged.tombstones.has(key) || this.sealed.tombstones.has(key);
  }

  /** Whether `latest` and `published` can read the customer now. */
  isLoaded(address: CustomerAddress): boolean {
    const { remote } = this.storage;
    return remote === undefined || this.isCached(address) || remote.isLoaded(this.keys.customer(address));
  }

  /** Holds the customer's row unless it is cached. Returns whether it can be read now. */
  expect(address: CustomerAddress, hold: RowHold): boolean {
    return this.isCached(address) || hold.add(this.keys.customer(address));
  }

  private isCached({ customerId }: CustomerAddress): boolean {
    if (this.staged.hasRestored || this.sealed.hasRestored) return false;
    return this.cache.has(ROW, customerId);
  }

  expectTombstone(address: CustomerAddress, hold: RowHold): void {
    hold.add(this.keys.tombstone(address.hash, this.digestTextOf(address)));
  }

  expectAppend(address: CustomerAddress, appendId: Uint8Array, hold: RowHold): void {
    if (appendId.length > 0 && !this.appendIds.isNew(asBuffer(appendId), 0))
      hold.add(this.appendKey(address, appendId));
  }

  /** Reads a row that no staged entry has changed, apart from a restore. */
  private latestRow(key: Buffer): Uint8Array | undefined {
    return this.staged.restoredRow(key) ?? this.sealed.restoredRow(key) ?? this.storage.getSync(key);
  }

  /** Returns the key of the row that remembers an append id. Make it once, for both the lookup and the write. */
  appendKey(address: CustomerAddress, appendId: Uint8Array): Buffer {
    return this.keys.appendId(address.hash, this.digestTextOf(address), appendId);
  }

  /**
   * Returns the id of an append's commit to a stream other than its first. Each commit needs its own id, by which a
   * restored or recovered copy recognises it. The id has the form of RFC 9562, version 8.
   */
  furtherAppendId(appendId: Uint8Array, aggregateType: string): Uint8Array {
    const id = Buffer.from(this.digest(Buffer.concat([appendId, Buffer.from(aggregateType)])));
    id[6] = (id[6]! & 0x0f) | 0x80;
    id[8] = (id[8]! & 0x3f) | 0x80;
    return id;
  }

  latestAppend(key: Buffer): AppendRecord | undefined {
    if (this.appendIds.isNew(key, key.length - APPEND_ID_BYTES)) return undefined;
    const text = latin1Text(key);
    const staged = this.staged.append(text) ?? this.sealed.append(text);
    if (staged !== undefined) return staged;
    const row = this.latestRow(key);
    return row === undefined ? undefined : decodeAppendRecord(row);
  }

  putCustomer(batch: RowBatch, address: CustomerAddress, record: CustomerRecord | null): void {
    const key = this.keys.customer(address, keyScratch);
    if (record === null) batch.delete(key);
    else batch.put(key, encodeCustomerRecord(record, valueScratch));
    this.staged.customers.set(address.customerId, { address, record });
  }

  /** As `putCustomer`. A customer with nothing left keeps a tombstone, so that late retries bring nothing back. */
  putRecord(batch: RowBatch, address: CustomerAddress, record: CustomerRecord): void {
    const isEmpty = record.streams.length + record.values.length === 0;
    if (isEmpty && !record.hasTombstone) this.putTombstone(batch, address, { streams: [] });
    this.putCustomer(batch, address, isEmpty ? null : record);
  }

  /** Returns the customer's values after the writes. @param version of the values that the entry at `index` puts */
  putValues(
    batch: RowBatch,
    address: CustomerAddress,
    before: readonly ValueHead[],
    writes: readonly ValueWrite[],
    { index, version }: { index: number; version: number },
  ): readonly ValueHead[] {
    if (writes.length === 0) return before;
    const values = new Map(before.map((head) => [head.name, head]));
    for (const { name, value, expiresAtMs } of writes) {
      const { expiresAtMs: endedAtMs = 0 } = values.get(name) ?? {};
      if (endedAtMs > 0) batch.delete(this.keys.expiry(address, name, endedAtMs));
      if (value === undefined) {
        if (!values.delete(name)) continue;
        batch.delete(this.keys.value(address, name));
        batch.put(this.keys.endedValues(), encodeErasure(0, index));
        continue;
      }
      values.set(name, { name, version, expiresAtMs });
      const stored = { value, version, expiresAtMs, index: index === version ? undefined : index };
      batch.put(this.keys.value(address, name), encodeStoredValue(stored));
      if (expiresAtMs > 0) batch.put(this.keys.expiry(address, name, expiresAtMs), NO_BYTES);
    }
    return [...values.values()];
  }

  putCommit(
    batch: RowBatch,
    address: CustomerAddress,
    { aggregateType, firstRevision, row }: TailCommit,
  ): void {
    batch.put(this.keys.commit(address, aggregateType, firstRevision, keyScratch), row);
  }

  putTombstone(batch: RowBatch, address: CustomerAddress, tombstone: Tombstone): void {
    batch.put(this.keys.tombstone(address.hash, this.digestTextOf(address)), encodeTombstone(tombstone));
    this.staged.tombstones.set(this.digestTextOf(address), tombstone);
  }

  putAppend(batch: RowBatch, key: Buffer, record: AppendRecord): void {
    batch.put(key, encodeAppendRecord(record, valueScratch));
    this.appendIds.add(key, key.length - APPEND_ID_BYTES);
    this.staged.putAppend(key, record);
  }

  /** Puts the rows of a backup, which were checked before they were proposed. */
  putRestored(batch: RowBatch, rows: readonly RestoredRow[]): void {
    for (const row of rows) {
      const key = this.keys.own(row.key);
      batch.put(key, row.value);
      if (key[1] === ROW_KINDS.commit) continue;
      if (key[1] === ROW_KINDS.appendId) this.appendIds.add(key, key.length - APPEND_ID_BYTES);
      this.staged.putRestored(key === row.key ? row : { key, value: row.value });
    }
  }

  /** What was put so far is in the batch that is written next. */
  seal(): void {
    assert(this.sealed.customers.size === 0, 'one batch at a time is on its way to the disk');
    const empty = this.sealed;
    this.sealed = this.staged;
    this.staged = empty;
  }

  /** The sealed rows are durable: readers see them from now on. */
  publish(): void {
    // The cache may hold "no such customer" for a restored one. Clearing it is cheap: it is nearly empty during a
    // restore.
    if (this.sealed.hasRestored) this.cache.clear();
    for (const { address, record } of this.sealed.customers.values()) this.keep(address, record);
    this.sealed.clear();
  }

  /** Forgets the rows that were put since the last `publish`, because they may not have been stored. */
  discard(): void {
    this.staged.clear();
    this.sealed.clear();
    this.versions.forget();
  }

  digestOf(address: CustomerAddress): Uint8Array {
    return Buffer.from(this.digestTextOf(address), 'latin1');
  }

  private digestTextOf(address: CustomerAddress): string {
    address.digest ??= latin1Text(customerDigest(this.digest, address.space, address.customerId));
    return address.digest;
  }

  private keep({ customerId, digest }: CustomerAddress, record: CustomerRecord | null): void {
    this.cache.set(ROW, customerId, { record: record ?? undefined, digest });
  }
}
