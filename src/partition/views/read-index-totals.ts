/**
 * Reads the totals of an index in one partition, at a cost that does not grow with a key's customers. An index with
 * amounts has a row with each key's count and sum. In any other index, a key's own posting has the count.
 */
import { decodeSum, encodeSum } from '../../codec/derived-rows.js';
import { addSums, type KeyPage, type KeyQuery, type KeyRow, NO_PAGE } from '../../core/key-pages.js';
import { decodeKey, encodeKey } from '../../core/model/ordered-key.js';
import type { Index } from '../../core/model/view-types.js';
import { type CheckpointRecord, hasAmounts, type Sum } from '../../core/stream/checkpoints.js';
import { areShortBytesEqual, NO_BYTES } from '../../lib/binary/bytes.js';
import type { PartitionScope } from '../partition-scope.js';
import { parseDerivedKey } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { collect, countIn, livePostings, mayHaveRemoved, rangeOf, rowsOf } from './read-keys.js';

/** Postings that one read returns. The next read skips the remaining customers of the last key. */
const POSTINGS_PER_READ = 64;
/** Appended to a key, it sorts after the key's customers, because UTF-8 has no byte 0xff. */
const AFTER_CUSTOMERS = Buffer.alloc(5, 0xff);

type Counted = readonly [key: Uint8Array, total: Sum];

/**
 * The partition must have no rows of customers that a split has moved away.
 * @param query with `equals` if it names exactly one stored key
 */
export async function readIndexTotals(
  scope: PartitionScope,
  index: Index,
  record: CheckpointRecord,
  query: KeyQuery & { readonly equals: Uint8Array | undefined },
): Promise<KeyPage> {
  const { number } = record;
  if (mayHaveRemoved(scope, record)) {
    const ones = async function* (): AsyncIterable<Counted> {
      for await (const { key } of livePostings(scope, record, query)) yield [key, withoutSum(1)];
    };
    return await collect(added(ones(), index), query);
  }
  if (query.equals === undefined || query.after !== undefined)
    return await collect(added((hasAmounts(index) ? sums : counts)(scope, number, query), index), query);
  const row = await rowOf(scope, hasAmounts(index) ? 'sum' : 'posting', number, query.equals);
  if (row === undefined) return NO_PAGE;
  const value = hasAmounts(index) ? row : encodeSum(withoutSum(countIn(row)));
  return { rows: [{ key: query.equals, who: NO_BYTES, value }], hasMore: false };
}

/** Adds up neighbours that count under the same key. */
async function* added(counted: AsyncIterable<Counted>, { countedKey }: Index): AsyncIterable<KeyRow> {
  const rowOfTotal = ([key, total]: Counted) => ({ key, who: NO_BYTES, value: encodeSum(total) });
  let open: Counted | undefined;
  for await (const [stored, total] of counted) {
    const key = countedKey === undefined ? stored : encodeKey(countedKey(decodeKey(stored).key));
    if (open !== undefined && areShortBytesEqual(open[0], key)) open = [key, addSums(open[1], total)];
    else {
      if (open !== undefined) yield rowOfTotal(open);
      open = [key, total];
    }
  }
  if (open !== undefined) yield rowOfTotal(open);
}

async function* sums(scope: PartitionScope, checkpoint: number, query: KeyQuery): AsyncIterable<Counted> {
  for await (const { key, value } of rowsOf(scope, checkpoint, 'sum', query))
    yield [parseDerivedKey(key).rest, decodeSum(value)];
}

async function* counts(scope: PartitionScope, checkpoint: number, query: KeyQuery): AsyncIterable<Counted> {
  const { keys } = scope;
  const reverse = query.isDescending;
  let last: Uint8Array = NO_BYTES;
  let customers = 0;
  for (let range = rangeOf(keys, checkpoint, 'posting', query); ;) {
    // After a key with many customers, the next one probably has many too.
    const limit = customers > POSTINGS_PER_READ ? 1 : POSTINGS_PER_READ;
    const rows = await scope.page(range, { limit, reverse });
    for (const { key: rowKey, value } of rows) {
      const { rest } = parseDerivedKey(rowKey);
      const key = rest.subarray(0, decodeKey(rest).length);
      if (areShortBytesEqual(key, last)) continue;
      last = key;
      const own = key.length === rest.length ? value : await rowOf(scope, 'posting', checkpoint, key);
      customers = own === undefined ? 0 : countIn(own);
      if (customers > 0) yield [key, withoutSum(customers)];
    }
    if (rows.length < limit) return;
    range = reverse
      ? { ...range, end: keys.ofCheckpoint('posting', checkpoint, last) }
      : { ...range, start: keys.ofCheckpoint('posting', checkpoint, last, AFTER_CUSTOMERS) };
  }
}

function rowOf(scope: PartitionScope, kind: 'posting' | 'sum', checkpoint: number, key: Uint8Array) {
  return withRows(scope, () => scope.get(scope.keys.ofCheckpoint(kind, checkpoint, key)));
}

function withoutSum(customers: number): Sum {
  return { customers, sum: 0n };
}
