import { decodePosting, decodeTotal } from '../../codec/derived-rows.js';
import { decodeCustomerRecord } from '../../codec/rows.js';
import { FORWARDER_ID_PREFIX } from '../../core/forwarder-state.js';
import { customerHash } from '../../core/hash.js';
import {
  comparePlaces,
  type KeyPage,
  type KeyQuery,
  type KeyRow,
  NO_PAGE,
  PAGE_BYTES_MAX,
  rowSizeBytes,
} from '../../core/key-pages.js';
import { decodeKey, encodeKey, LEFT_OUT_KEY } from '../../core/model/ordered-key.js';
import { HIDDEN_ID_PREFIX, isReserved } from '../../core/reserved-names.js';
import { type CheckpointRecord, hasKeyRows } from '../../core/stream/checkpoints.js';
import { poolOf } from '../../core/stream/total-pools.js';
import { asBuffer, NO_BYTES } from '../../lib/binary/bytes.js';
import type { ByteRange, PartitionScope, Row } from '../partition-scope.js';
import { hasKey } from '../rows/key-rows.js';
import {
  type CustomerAddress,
  customerAddress,
  type DerivedRowKind,
  parseCustomerKey,
  parseDerivedKey,
  type SlotKeys,
} from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { customerPart } from '../write/checkpoint-changes.js';
import { lastErasureIndex } from './last-erasure.js';

/** The most rows that one read of a scan returns. */
const PAGE_ROWS = 64;
/** Appended to a key, it gives the next possible key. */
const ONE_MORE = Buffer.of(0);
/** The lowest key that an author can use. */
const AFTER_LEFT_OUT = encodeKey(-Number.MAX_VALUE);

type StoredIndex = Pick<CheckpointRecord, 'number' | 'fingerprint'>;

/** Whether the index's rows may name removed customers. Ask before reading them, because they may be deleted meanwhile. */
export function mayHaveRemoved(scope: PartitionScope, index: StoredIndex): boolean {
  return hasKeyRows(index) && scope.keyRows.mayHaveRemoved;
}

/** Finds the customer of one key without a scan. Returns undefined if the key has several. */
export function findOne(
  scope: PartitionScope,
  index: StoredIndex,
  key: Uint8Array,
): KeyPage | undefined | Promise<KeyPage | undefined> {
  const checkpoint = index.number;
  if (!scope.filters.mayHave('posting', checkpoint, key)) return NO_PAGE;
  const rowKey = scope.keys.ofCheckpoint('posting', checkpoint, key);
  const read = () => {
    const isChecked = mayHaveRemoved(scope, index);
    const row = scope.get(rowKey);
    if (row !== undefined) {
      const page = pageOfOne(scope, key, row);
      const isRemoved =
        isChecked && page?.rows.some(({ who }) => !hasKey(scope, checkpoint, addressOf(who), key));
      return isRemoved ? NO_PAGE : page;
    }
    scope.filters.recordMiss('posting', checkpoint, 'search');
    return NO_PAGE;
  };
  return withRows(scope, read, (hold) => hold.add(rowKey));
}

function pageOfOne(scope: PartitionScope, key: Uint8Array, row: Uint8Array): KeyPage | undefined {
  const { customerId, more } = decodePosting(row);
  if (more > 0) return undefined;
  if (!scope.keys.has(customerHash('', customerId))) return NO_PAGE;
  return { rows: [{ key, who: customerPart(customerId), value: NO_BYTES }], hasMore: false };
}

/** A page of customers by their keys in an index. */
export async function readPostings(
  scope: PartitionScope,
  index: StoredIndex,
  query: KeyQuery,
): Promise<KeyPage> {
  // After a split, the rows of moved customers remain for a while.
  const isHere = ({ who }: KeyRow) => scope.keys.has(asBuffer(who).readUInt32BE());
  const { start, end } = query.range;
  const range = { start: Buffer.compare(start, AFTER_LEFT_OUT) < 0 ? AFTER_LEFT_OUT : start, end };
  return await collect(livePostings(scope, index, { ...query, range }), query, isHere);
}

/** The number of customers that an index has left out, and one of them. */
export interface LeftOut {
  readonly count: number;
  readonly customerId: string;
  /** The last removal or redaction of that customer's stream. */
  readonly erasedAtIndex: number;
}

export async function readLeftOut(
  scope: PartitionScope,
  record: CheckpointRecord,
): Promise<LeftOut | undefined> {
  const { number: checkpoint, aggregateType } = record;
  const row = await withRows(scope, () =>
    scope.get(scope.keys.ofCheckpoint('posting', checkpoint, LEFT_OUT_KEY)),
  );
  if (row === undefined) return undefined;
  const count = countIn(row);
  const range = { start: LEFT_OUT_KEY, end: AFTER_LEFT_OUT };
  const query = { range, after: undefined, limit: 1, isDescending: false };
  for await (const { who } of livePostings(scope, record, query)) {
    const { customerId, hash } = addressOf(who);
    if (!scope.keys.has(hash)) continue;
    const erasedAtIndex = await withRows(scope, () => lastErasureIndex(scope, customerId, aggregateType));
    return { count, customerId, erasedAtIndex };
  }
  return undefined;
}

/** The number of a key's customers, from the key's own posting. */
export function countIn(posting: Uint8Array): number {
  const { customerId, more } = decodePosting(posting);
  return more + (customerId === '' ? 0 : 1);
}

/** A page of a projection's totals. */
export async function readTotals(
  scope: PartitionScope,
  record: CheckpointRecord,
  query: KeyQuery,
): Promise<KeyPage> {
  const { number, isByCustomer } = record;
  const wasSplit = scope.get(scope.keys.rangeRow()) !== undefined;
  const { restoredAtIndex, ancestorRange } = scope;
  const pool = poolOf(record, { wasSplit, restoredAtIndex, ancestorRange });
  const isHere = ({ key }: KeyRow) =>
    !isByCustomer || scope.keys.has(customerHash('', String(decodeKey(key).key)));
  return { ...(await collect(totals(scope, number, query), query, isHere)), ...(pool && { pools: [pool] }) };
}

/** The totals from one key to another, both included. */
export function totalsBetween(
  scope: PartitionScope,
  checkpoint: number,
  first: Uint8Array,
  last: Uint8Array,
): AsyncIterable<KeyRow> {
  const range = { start: first, end: Buffer.concat([last, ONE_MORE]) };
  return totals(scope, checkpoint, { range, after: undefined, limit: PAGE_ROWS, isDescending: false });
}

export async function collect(
  found: AsyncIterable<KeyRow>,
  { after, limit, isDescending }: KeyQuery,
  isHere: (row: KeyRow) => boolean = () => true,
): Promise<KeyPage> {
  const rows: KeyRow[] = [];
  let sizeBytes = 0;
  for await (const row of found) {
    const order = after === undefined ? 1 : comparePlaces(row, after) * (isDescending ? -1 : 1);
    if (order <= 0 || !isHere(row)) continue;
    if (rows.length === limit || sizeBytes >= PAGE_BYTES_MAX) return { rows, hasMore: true };
    rows.push(row);
    sizeBytes += rowSizeBytes(row);
  }
  return { rows, hasMore: false };
}

async function* totals(scope: PartitionScope, checkpoint: number, query: KeyQuery): AsyncIterable<KeyRow> {
  const nowMs = scope.clock.nowMs();
  for await (const { key, value } of rowsOf(scope, checkpoint, 'total', query)) {
    const total = decodeTotal(value);
    if (total.expiresAtMs > 0 && total.expiresAtMs <= nowMs) continue;
    yield { key: parseDerivedKey(key).rest, who: NO_BYTES, value: total.value };
  }
}

/** As `postings`, without removed customers. */
export function livePostings(
  scope: PartitionScope,
  index: StoredIndex,
  query: KeyQuery,
): AsyncIterable<KeyRow> {
  const all = postings(scope, index.number, query);
  return mayHaveRemoved(scope, index) ? withoutRemoved(scope, index.number, all) : all;
}

async function* withoutRemoved(
  scope: PartitionScope,
  checkpoint: number,
  rows: AsyncIterable<KeyRow>,
): AsyncIterable<KeyRow> {
  for await (const row of rows)
    if (await withRows(scope, () => hasKey(scope, checkpoint, addressOf(row.who), row.key))) yield row;
}

/**
 * Yields an index's entries in order. A key's own row holds one of its customers, and the others follow in separate
 * rows, so that customer is merged in at its place.
 */
async function* postings(scope: PartitionScope, checkpoint: number, query: KeyQuery): AsyncIterable<KeyRow> {
  const { keys } = scope;
  const order = (one: KeyRow, other: KeyRow) => comparePlaces(one, other) * (query.isDescending ? -1 : 1);
  const ownOf = (key: Uint8Array, row: Uint8Array | undefined): KeyRow | undefined => {
    const customerId = row === undefined ? '' : decodePosting(row).customerId;
    return customerId === '' ? undefined : { key, who: customerPart(customerId), value: NO_BYTES };
  };
  const ownRowOf = (key: Uint8Array) =>
    withRows(scope, () => scope.get(keys.ofCheckpoint('posting', checkpoint, key)));
  let current: Uint8Array = NO_BYTES;
  let own: KeyRow | undefined;
  if (query.after !== undefined && !query.isDescending) {
    // The scan starts after the key's own row, but that row's customer may belong on this page.
    current = query.after.key;
    own = ownOf(current, await ownRowOf(current));
  }
  for await (const row of rowsOf(scope, checkpoint, 'posting', query)) {
    const { rest } = parseDerivedKey(row.key);
    const key = rest.subarray(0, decodeKey(rest).length);
    const isOwnRow = key.length === rest.length;
    if (!asBuffer(key).equals(current)) {
      if (own !== undefined) yield own;
      current = key;
      own = ownOf(key, isOwnRow ? row.value : await ownRowOf(key));
    }
    if (isOwnRow) continue;
    const other: KeyRow = { key, who: rest.subarray(key.length), value: NO_BYTES };
    if (own !== undefined && order(own, other) < 0) {
      yield own;
      own = undefined;
    }
    yield other;
  }
  if (own !== undefined) yield own;
}

export async function* rowsOf(
  scope: PartitionScope,
  checkpoint: number,
  kind: DerivedRowKind,
  query: KeyQuery,
): AsyncIterable<Row> {
  const scan = scope.scan(rangeOf(scope.keys, checkpoint, kind, query), { reverse: query.isDescending });
  // Fetch the whole page at once from a remote store, where separate reads may see different moments.
  const rowsMax = scope.remote === undefined ? Math.min(query.limit + 1, PAGE_ROWS) : query.limit + 2;
  try {
    for (;;) {
      const rows = await scan.next(rowsMax);
      if (rows.length === 0) return;
      yield* rows;
    }
  } finally {
    await scan.close();
  }
}

/**
 * Returns the range to scan. It starts at the end of the previous page, not at its key, because a key may have very
 * many customers.
 */
export function rangeOf(
  keys: SlotKeys,
  checkpoint: number,
  kind: DerivedRowKind,
  { range, after, isDescending }: KeyQuery,
): ByteRange {
  const place = after && keys.ofCheckpoint(kind, checkpoint, after.key, after.who);
  const start = keys.ofCheckpoint(kind, checkpoint, range.start);
  const end =
    range.end === undefined
      ? keys.ofCheckpoint(kind, checkpoint + 1)
      : keys.ofCheckpoint(kind, checkpoint, range.end);
  return isDescending ? { start, end: place ?? end } : { start: place ?? start, end };
}

/** A page of all customers that have events, in the order of their rows. */
export async function listCustomers(
  scope: PartitionScope,
  { after, limit }: Pick<KeyQuery, 'after' | 'limit'>,
): Promise<KeyPage> {
  const { keys } = scope;
  const all = keys.all('customer');
  const found: Row[] = [];
  for (let last = after && keys.customer(addressOf(after.who)); found.length <= limit;) {
    const start = last === undefined ? all.start : Buffer.concat([last, ONE_MORE]);
    const page = await scope.page({ start, end: all.end }, { limit: limit + 1 });
    found.push(...page.filter(isListed));
    if (page.length <= limit) break;
    last = asBuffer(page.at(-1)!.key);
  }
  const rows = found.slice(0, limit).map(({ key }) => ({
    key: NO_BYTES,
    who: customerPart(parseCustomerKey(key)?.customerId ?? ''),
    value: NO_BYTES,
  }));
  return { rows, hasMore: found.length > limit };
}

/** Whether a row of the kind `customer` belongs to a customer that callers can see. */
export function isListed({ key, value }: Row): boolean {
  if (hasIdPrefix(key, HIDDEN_ID_PREFIX)) return false;
  const isForwarder = hasIdPrefix(key, FORWARDER_ID_PREFIX);
  // Most rows lack the first character of a reserved aggregate, and need not be decoded.
  if (!isForwarder && !asBuffer(value).includes('$')) return true;
  const { streams, values } = decodeCustomerRecord(value);
  return (
    (values.length > 0 && !isForwarder) || streams.some(({ aggregateType }) => !isReserved(aggregateType))
  );
}

/** Parses only a key that contains the prefix. */
function hasIdPrefix(key: Uint8Array, prefix: string): boolean {
  return asBuffer(key).includes(prefix) && parseCustomerKey(key)?.customerId.startsWith(prefix) === true;
}

export function customerOf(who: Uint8Array): string {
  return asBuffer(who).toString('utf8', 4);
}

function addressOf(who: Uint8Array): CustomerAddress {
  return customerAddress('', customerOf(who), asBuffer(who).readUInt32BE());
}
