import { type ExportCursor, encodeExportCursor } from '../../codec/export-cursor.js';
import { decodeAppendRecord, decodeCommit, decodeStoredValue, decodeTombstone } from '../../codec/rows.js';
import type {
  CustomerHistory,
  CustomerValue,
  ExportChunk,
  RecordedEvent,
  RemovedAppend,
  StreamRemoval,
} from '../../core/customer-store.js';
import { customerHash } from '../../core/hash.js';
import type { Stage } from '../../core/model/stage.js';
import { headOf, type StreamHead } from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { Digest } from '../../ports/digest.js';
import type { Row } from '../partition-scope.js';
import { messageSizeBytes } from '../read/message-size.js';
import { recordedEvent } from '../read/recorded-event.js';
import {
  type CustomerAddress,
  customerAddress,
  customerDigest,
  hashAfterSlot,
  hashOf,
  parseCustomerKey,
  parseDigestKey,
  parseStreamKey,
} from '../rows/keys.js';
import { type ExpectRows, expectCustomers, prefetching, withRows } from '../rows/prefetch-rows.js';
import { RowCursor } from '../rows/row-cursor.js';
import type { RowKind } from '../rows/row-kinds.js';
import type { RowReader } from '../rows/row-reader.js';
import { KnownAppends } from '../write/exported-append-ids.js';

export interface HistorySource {
  partition: number;
  rows: RowReader;
  digest: Digest;
}

/** An export is streamed in chunks of about this size. */
const CHUNK_BYTES_MAX = 256 * 1024;
const REMOVED_APPEND_BYTES = 50;
/** The approximate size of a value in a message, besides its bytes. */
const VALUE_BYTES = 200;
/** Append ids in one chunk. A customer may have had any number. */
const REMOVED_APPENDS_MAX = 4096;
/** Append ids whose commits a remote store fetches together. */
const CHECKED_APPENDS_MAX = 64;

export interface ExportOptions {
  /** Commits after this index are left out; values are as the export finds them. */
  lastIndex: number;
  /** The one customer to export. Undefined exports all. */
  customerId: string | undefined;
  /** The position at which an earlier export stopped. */
  start: ExportCursor | undefined;
  /** The model's stages. */
  intake: readonly Stage[];
}

/**
 * Exports all customers, or one, in the order of their hashes, which is the same for any number of partitions. No
 * iterator is held between chunks.
 */
export async function* exportHistories(
  source: HistorySource,
  { lastIndex, customerId, start, intake }: ExportOptions,
): AsyncGenerator<ExportChunk> {
  const { keys } = source.rows;
  const hash = customerId === undefined ? undefined : customerHash('', customerId);
  const rangeOf = (kind: RowKind) => (hash === undefined ? keys.all(kind) : keys.ofHash(kind, hash));
  const position = start ?? {
    partition: source.partition,
    commit: NO_BYTES,
    tombstone: NO_BYTES,
    value: NO_BYTES,
    appendId: NO_BYTES,
  };
  const open = (
    kind: Exclude<keyof ExportCursor, 'partition'>,
    from: Pick<RowReader, 'scan'> = source.rows,
  ) => new RowCursor(from, keys.after(kind, position[kind], rangeOf(kind)));
  const withCustomers = prefetching(source.rows, (page) => expectCustomers(source.rows, page));
  const withValues = prefetching(source.rows, (page) => expectValues(source, page));
  const tombstones = open('tombstone');
  const [values, commits] = [open('value', withValues), open('commit', withCustomers)];
  const appendIds = open('appendId');
  const known = new KnownAppends(source, { lastIndex, intake }, hash ?? hashAfterSlot(position.appendId));
  const isWanted = (history: CustomerHistory) =>
    customerId === undefined || isOf(history, customerId, source.digest);
  const chunks = new ChunkBuilder(source.digest, CHUNK_BYTES_MAX);
  const take = () => ({ customers: chunks.take(), cursor: encodeExportCursor(position) });
  for (;;) {
    const next = [await tombstones.peek(), await values.peek(), await commits.peek(), await appendIds.peek()];
    const nextHash = Math.min(
      ...next.map((row) => (row === undefined ? Number.POSITIVE_INFINITY : hashOf(row.key))),
    );
    if (nextHash === Number.POSITIVE_INFINITY) break;
    const isOfHash = (row: Row) => hashOf(row.key) === nextHash;
    // A customer's removals come before what was appended since.
    for (let row = await tombstones.nextIf(isOfHash); row; row = await tombstones.nextIf(isOfHash)) {
      for await (const removed of removedHistories(source, row)) {
        if (isWanted(removed)) chunks.add(removed);
        // An export that breaks off here begins with this customer's removals again, which does no harm.
        if (chunks.isFull) yield take();
      }
      position.tombstone = keys.afterSlot(row.key);
    }
    for (let row = await values.nextIf(isOfHash); row; row = await values.nextIf(isOfHash)) {
      chunks.addValue(await withRows(source.rows, () => livingValue(source, row, customerId)));
      position.value = keys.afterSlot(row.key);
      if (chunks.isFull) yield take();
    }
    for (let row = await commits.nextIf(isOfHash); row; row = await commits.nextIf(isOfHash)) {
      chunks.addEvents(await withRows(source.rows, () => eventsOf(source, row, lastIndex, customerId)));
      position.commit = keys.afterSlot(row.key);
      if (chunks.isFull) yield take();
    }
    // Export append ids after their events, because an import ignores an id whose events it has not stored yet.
    for (let row = await appendIds.peek(); row && isOfHash(row); row = await appendIds.peek()) {
      const { history, lastKey } = await known.take(appendIds);
      if (history !== undefined && isWanted(history)) chunks.add(history);
      position.appendId = keys.afterSlot(lastKey);
      if (chunks.isFull) yield take();
    }
  }
  if (!chunks.isEmpty) yield take();
}

function eventsOf(
  { rows }: HistorySource,
  row: Row,
  lastIndex: number,
  customerId: string | undefined,
): readonly RecordedEvent[] {
  const key = parseStreamKey(row.key)!;
  if (customerId !== undefined && key.customerId !== customerId) return [];
  const head = headOf(rows.customer(customerAddress(key.space, key.customerId, key.hash)), key.aggregateType);
  // Rows of removed streams stay on disk for a while.
  if (head === undefined || key.firstRevision < head.firstRevision) return [];
  const commit = decodeCommit(row.value);
  if (commit.index > lastIndex) return [];
  const placed = {
    customerId: key.customerId,
    aggregateType: key.aggregateType,
    firstRevision: key.firstRevision,
    commit,
  };
  return commit.events.map((_, at) => recordedEvent(placed, at));
}

/**
 * The value as it is now, since its earlier version may be gone. Undefined if it was deleted, or its customer is not
 * wanted.
 */
function livingValue(
  { rows }: HistorySource,
  { key }: Row,
  only: string | undefined,
): (CustomerValue & { customerId: string }) | undefined {
  const { space, customerId, hash, aggregateType: name } = parseStreamKey(key)!;
  if (only !== undefined && customerId !== only) return undefined;
  const record = rows.customer(customerAddress(space, customerId, hash));
  if (!record?.values.some((head) => head.name === name)) return undefined;
  const row = rows.get(key);
  if (row === undefined) return undefined;
  const { value, version, expiresAtMs } = decodeStoredValue(row);
  return { value, version, expiresAtMs, name, customerId };
}

/** Expects the rows that `livingValue` reads. */
function expectValues({ rows }: HistorySource, page: readonly Row[]): ExpectRows {
  return (hold) => {
    expectCustomers(rows, page)(hold);
    for (const { key } of page) hold.add(key);
  };
}

/** The removals in a tombstone, and the append ids of the removed events, in chunks. */
export async function* removedHistories(source: HistorySource, row: Row): AsyncGenerator<CustomerHistory> {
  const removals = removalsOf(row);
  const { hash, customerDigest: digest } = parseDigestKey(row.key);
  const alive = await livingCustomer(source, hash, digest);
  const named = { customerId: alive?.customerId ?? '', customerHash: hash, customerDigest: digest };
  const streams = alive && ((await withRows(source.rows, () => source.rows.customer(alive)))?.streams ?? []);
  let isFirst = true;
  for await (const removedAppends of removedAppendsOf(
    source,
    row,
    alive && { address: alive, streams: streams! },
  )) {
    yield { ...named, removals: isFirst ? removals : [], removedAppends, events: [] };
    isFirst = false;
  }
  if (isFirst) yield { ...named, removals, removedAppends: [], events: [] };
}

export function removalsOf(row: Row): StreamRemoval[] {
  const { hash, customerDigest: digest } = parseDigestKey(row.key);
  const removals = decodeTombstone(row.value).streams.map(
    ({ index: _, ...stream }): StreamRemoval => ({
      customerId: '',
      customerHash: hash,
      customerDigest: digest,
      ...stream,
    }),
  );
  // Sort by aggregate type, because copies may have learnt of the removals in different orders.
  return removals.sort((a, b) => (a.aggregateType < b.aggregateType ? -1 : 1));
}

/** A customer that was removed in part, or has come back. */
export interface LivingCustomer {
  address: CustomerAddress;
  streams: readonly StreamHead[];
}

/**
 * The append ids of a tombstone's customer whose events are gone, in chunks.
 * @param lastIndex appends after it are left out
 */
export async function* removedAppendsOf(
  source: HistorySource,
  tombstone: Row,
  alive: LivingCustomer | undefined,
  lastIndex = Number.POSITIVE_INFINITY,
): AsyncGenerator<RemovedAppend[]> {
  const { hash, customerDigest: digest } = parseDigestKey(tombstone.key);
  const from =
    alive === undefined
      ? source.rows
      : prefetching(source.rows, (page) => expectCommits(source, alive, page), CHECKED_APPENDS_MAX);
  const appendIds = new RowCursor(from, source.rows.keys.appendIdsOf(hash, digest));
  let removedAppends: RemovedAppend[] = [];
  for (let row = await appendIds.next(); row !== undefined; row = await appendIds.next()) {
    const { firstRevision, lastRevision, requestDigest, index } = decodeAppendRecord(row.value);
    const appendId = parseDigestKey(row.key).rest;
    if (index > lastIndex) continue;
    if (alive && (await withRows(source.rows, () => isAlive(source, alive, appendId, firstRevision))))
      continue;
    removedAppends.push({ appendId, firstRevision, lastRevision, requestDigest });
    if (removedAppends.length < REMOVED_APPENDS_MAX) continue;
    yield removedAppends;
    removedAppends = [];
  }
  if (removedAppends.length > 0) yield removedAppends;
}

/** Finds the customer with this digest, if it was removed only in part or has come back. */
export async function livingCustomer(
  { rows, digest: digestOf }: HistorySource,
  hash: number,
  digest: Uint8Array,
): Promise<CustomerAddress | undefined> {
  const customers = new RowCursor(rows, rows.keys.ofHash('customer', hash));
  for (let row = await customers.next(); row !== undefined; row = await customers.next()) {
    const { space, customerId } = parseCustomerKey(row.key)!;
    if (Buffer.compare(customerDigest(digestOf, space, customerId), digest) === 0)
      return customerAddress(space, customerId, hash);
  }
  return undefined;
}

/** Whether the append belongs to a stream that exists. Each is tried, since an append id's row names no aggregate. */
function isAlive(
  { rows }: HistorySource,
  { address, streams }: LivingCustomer,
  appendId: Uint8Array,
  firstRevision: number,
): boolean {
  return streams.some((head) => {
    if (firstRevision < head.firstRevision) return false;
    const row = rows.get(rows.keys.commit(address, head.aggregateType, firstRevision));
    return row !== undefined && Buffer.compare(decodeCommit(row).appendId, appendId) === 0;
  });
}

/** Expects the rows that `isAlive` reads for a page of append ids. */
function expectCommits(
  { rows }: HistorySource,
  { address, streams }: LivingCustomer,
  page: readonly Row[],
): ExpectRows {
  const revisions = page.map(({ value }) => decodeAppendRecord(value).firstRevision);
  return (hold) => {
    for (const { aggregateType, firstRevision } of streams)
      for (const revision of revisions)
        if (revision >= firstRevision) hold.add(rows.keys.commit(address, aggregateType, revision));
  };
}

function isOf({ customerDigest: digest }: CustomerHistory, customerId: string, digestOf: Digest): boolean {
  return Buffer.compare(digest, customerDigest(digestOf, '', customerId)) === 0;
}

/** Builds one message of an export, with each customer's events in one history. */
export class ChunkBuilder {
  private readonly digest: Digest;
  private readonly sizeBytesMax: number;
  private histories: CustomerHistory[] = [];
  private events: RecordedEvent[] = [];
  private sizeBytes = 0;

  constructor(digest: Digest, sizeBytesMax: number) {
    this.digest = digest;
    this.sizeBytesMax = sizeBytesMax;
  }

  get isFull(): boolean {
    return this.sizeBytes >= this.sizeBytesMax;
  }

  get isEmpty(): boolean {
    return this.histories.length === 0;
  }

  add(history: CustomerHistory): void {
    this.histories.push(history);
    this.events = [];
    const { removals, removedAppends, knownAppends = [] } = history;
    this.sizeBytes += (removals.length + removedAppends.length + knownAppends.length) * REMOVED_APPEND_BYTES;
    if (history.redactions !== undefined) this.sizeBytes += JSON.stringify(history.redactions).length;
  }

  addValue(value: (CustomerValue & { customerId: string }) | undefined): void {
    if (value === undefined) return;
    const { customerId, ...one } = value;
    this.histories.push({
      ...this.nameOf(customerId),
      removals: [],
      removedAppends: [],
      events: [],
      values: [one],
    });
    this.events = [];
    this.sizeBytes += VALUE_BYTES + one.value.length;
  }

  private nameOf(customerId: string) {
    return {
      customerId,
      customerHash: customerHash('', customerId),
      customerDigest: customerDigest(this.digest, '', customerId),
    };
  }

  addEvents(events: readonly RecordedEvent[]): void {
    const [first] = events;
    if (first === undefined) return;
    const { customerId } = first;
    if (this.events[0]?.customerId !== customerId) {
      this.events = [];
      // A spread would give each history its own hidden class, which slows down all that reads it.
      const { customerHash, customerDigest } = this.nameOf(customerId);
      this.histories.push({
        customerId,
        customerHash,
        customerDigest,
        removals: [],
        removedAppends: [],
        events: this.events,
      });
    }
    this.events.push(...events);
    for (const event of events) this.sizeBytes += messageSizeBytes(event);
  }

  take(): readonly CustomerHistory[] {
    const { histories } = this;
    [this.histories, this.events, this.sizeBytes] = [[], [], 0];
    return histories;
  }
}
