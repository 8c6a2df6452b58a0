import { decodePosting, decodeTotal } from '../../codec/derived-rows.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import {
  comparePlaces,
  type KeyPage,
  type KeyQuery,
  type KeyRow,
  PAGE_BYTES_MAX,
  rowSizeBytes,
} from '../../core/key-pages.js';
import type { Projection } from '../../core/model/derived.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import type { TotalChange } from '../../core/stream/log-entry.js';
import { asBuffer, latin1Text, NO_BYTES } from '../../lib/bytes.js';
import type { ByteRange, Row, Storage } from '../../ports/storage.js';
import {
  type CustomerAddress,
  customerAddress,
  type DerivedRowKind,
  parseCustomerKey,
  parseDerivedKey,
  type SlotKeys,
} from '../rows/keys.js';
import { customerPart } from '../write/apply-set.js';
import { compactRuns, decodeRuns, encodeRuns, hasRuns, type Lifetime, mergeFor } from './total-runs.js';

export interface KeyRows {
  storage: Storage;
  keys: SlotKeys;
  /** Of the index or projection. */
  checkpoint: number;
  nowMs: number;
}

/** Rows read at a time, besides those asked for. */
const PAGE_ROWS = 64;

/** Who is found by one key: for most keys without a scan. Undefined: there are several. */
export function findOne(source: KeyRows, key: Uint8Array): KeyPage | undefined {
  const row = source.storage.getSync(source.keys.ofCheckpoint('posting', source.checkpoint, key));
  if (row === undefined) return { rows: [], hasMore: false };
  const { customerId, more } = decodePosting(row);
  if (more > 0) return undefined;
  if (!source.keys.has(customerHash('', customerId))) return { rows: [], hasMore: false };
  return { rows: [{ key, who: customerPart(customerId), value: NO_BYTES }], hasMore: false };
}

/** A page of customers by their keys in an index. */
export async function readPostings(source: KeyRows, query: KeyQuery): Promise<KeyPage> {
  // Those who have left with a split may still be found for a while.
  const isHere = ({ who }: KeyRow) => source.keys.has(asBuffer(who).readUInt32BE());
  return await collect(postings(source, query), query, isHere);
}

/** A page of a projection's totals. */
export async function readTotals(
  source: KeyRows & { isByCustomer: boolean },
  query: KeyQuery,
): Promise<KeyPage> {
  const isHere = ({ key }: KeyRow) =>
    !source.isByCustomer || source.keys.has(customerHash('', String(decodeKey(key).key)));
  return await collect(totals(source, query), query, isHere);
}

async function collect(
  found: AsyncIterable<KeyRow>,
  { after, limit, isDescending }: KeyQuery,
  isHere: (row: KeyRow) => boolean,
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

async function* totals(source: KeyRows, query: KeyQuery): AsyncIterable<KeyRow> {
  for await (const { key, value } of rowsOf(source, 'total', query)) {
    const total = decodeTotal(value);
    if (total.expiresAtMs > 0 && total.expiresAtMs <= source.nowMs) continue;
    yield { key: parseDerivedKey(key).rest, who: NO_BYTES, value: total.value };
  }
}

/**
 * One customer of a key is in the key's own row, the others have rows that follow it, in the order of the customers. The one
 * is put between them.
 */
async function* postings(source: KeyRows, query: KeyQuery): AsyncIterable<KeyRow> {
  const { storage, keys, checkpoint } = source;
  const order = (one: KeyRow, other: KeyRow) => comparePlaces(one, other) * (query.isDescending ? -1 : 1);
  const ownOf = (key: Uint8Array, row: Uint8Array | undefined): KeyRow | undefined => {
    const customerId = row === undefined ? '' : decodePosting(row).customerId;
    return customerId === '' ? undefined : { key, who: customerPart(customerId), value: NO_BYTES };
  };
  let current: Uint8Array = NO_BYTES;
  let own: KeyRow | undefined;
  if (query.after !== undefined && !query.isDescending) {
    // Its row is not read again, but its customer may come after those of the page before.
    current = query.after.key;
    own = ownOf(current, storage.getSync(keys.ofCheckpoint('posting', checkpoint, current)));
  }
  for await (const row of rowsOf(source, 'posting', query)) {
    const { rest } = parseDerivedKey(row.key);
    const key = rest.subarray(0, decodeKey(rest).length);
    const isOwnRow = key.length === rest.length;
    if (!asBuffer(key).equals(current)) {
      if (own !== undefined) yield own;
      current = key;
      own = ownOf(key, isOwnRow ? row.value : storage.getSync(keys.ofCheckpoint('posting', checkpoint, key)));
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

async function* rowsOf(source: KeyRows, kind: DerivedRowKind, query: KeyQuery): AsyncIterable<Row> {
  const scan = source.storage.scan(rangeOf(source, kind, query), { reverse: query.isDescending });
  try {
    for (;;) {
      const rows = await scan.next(Math.min(query.limit + 1, PAGE_ROWS));
      if (rows.length === 0) return;
      yield* rows;
    }
  } finally {
    await scan.close();
  }
}

/** What is left of the range after the page before: a key may have very many customers. */
function rangeOf(
  { keys, checkpoint }: KeyRows,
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

/** Totals that are deleted with one entry. */
const EXPIRED_MAX = 1000;

/** The first keys of a projection whose time is over. */
export async function expiredTotals({ storage, keys, checkpoint, nowMs }: KeyRows): Promise<Uint8Array[]> {
  const expired: Uint8Array[] = [];
  const range = {
    start: keys.ofCheckpoint('total', checkpoint),
    end: keys.ofCheckpoint('total', checkpoint + 1),
  };
  const scan = storage.scan(range);
  try {
    for (let rows = await scan.next(PAGE_ROWS); rows.length > 0; rows = await scan.next(PAGE_ROWS)) {
      for (const { key, value } of rows) {
        const { expiresAtMs } = decodeTotal(value);
        if (expiresAtMs > 0 && expiresAtMs <= nowMs) expired.push(parseDerivedKey(key).rest);
        if (expired.length === EXPIRED_MAX) return expired;
      }
    }
    return expired;
  } finally {
    await scan.close();
  }
}

export interface KeyLifetime extends Lifetime {
  readonly key: Uint8Array;
}

/** The changes by which these keys keep fewer runs. @param lifetimes in the order of their keys; at least one */
export async function compactedTotals(
  source: KeyRows,
  projection: Projection,
  lifetimes: readonly KeyLifetime[],
): Promise<TotalChange[]> {
  const byKey = new Map(lifetimes.map((lifetime) => [latin1Text(lifetime.key), lifetime]));
  const range = { start: lifetimes[0]!.key, end: Buffer.concat([lifetimes.at(-1)!.key, ONE_MORE]) };
  const changes: TotalChange[] = [];
  for await (const { key, value } of totals(source, {
    range,
    after: undefined,
    limit: PAGE_ROWS,
    isDescending: false,
  })) {
    const lifetime = byKey.get(latin1Text(key));
    if (lifetime === undefined || !hasRuns(value)) continue;
    const runs = decodeRuns(value, source.nowMs);
    try {
      const left = compactRuns(runs, lifetime, mergeFor(projection, key));
      if (left.length < runs.length)
        changes.push({ key, value: left.length === 0 ? undefined : encodeRuns(left), expiresAtMs: 0 });
    } catch (thrown) {
      // Readers of this key get the same failure of `merge`. The other keys go on.
      if (RingfoldError.from(thrown).code !== 'FOLD_FAILED') throw thrown;
    }
  }
  return changes;
}

/** A page of all customers that have events, in the order of their rows. */
export async function listCustomers(
  { storage, keys }: Pick<KeyRows, 'storage' | 'keys'>,
  { after, limit }: Pick<KeyQuery, 'after' | 'limit'>,
): Promise<KeyPage> {
  const all = keys.all('customer');
  const start =
    after === undefined ? all.start : Buffer.concat([keys.customer(addressOf(after.who)), ONE_MORE]);
  const scan = storage.scan({ start, end: all.end }, { limit: limit + 1 });
  try {
    const rows: KeyRow[] = [];
    for (let page = await scan.next(PAGE_ROWS); page.length > 0; page = await scan.next(PAGE_ROWS)) {
      for (const { key } of page) {
        if (rows.length === limit) return { rows, hasMore: true };
        rows.push({
          key: NO_BYTES,
          who: customerPart(parseCustomerKey(key)?.customerId ?? ''),
          value: NO_BYTES,
        });
      }
    }
    return { rows, hasMore: false };
  } finally {
    await scan.close();
  }
}

const ONE_MORE = Buffer.of(0);

function addressOf(who: Uint8Array): CustomerAddress {
  const bytes = asBuffer(who);
  return customerAddress('', bytes.toString('utf8', 4), bytes.readUInt32BE());
}
