import { compareBytes } from '../lib/binary/bytes.js';
import type { KeyRange } from './key-range.js';
import type { EncodedKeyRange } from './model/view-types.js';
import type { Sum } from './stream/checkpoints.js';

/** Asks for a page of an index, a projection or the list of customers, in key order. */
export interface KeyQuery {
  readonly range: EncodedKeyRange;
  /** The last position of the previous page. */
  readonly after: KeyPlace | undefined;
  readonly limit: number;
  readonly isDescending: boolean;
  /** Asks an index for the total of each key, instead of its customers. */
  readonly isTotals?: boolean | undefined;
}

/** A row's position: rows are ordered by key, then by customer. */
export interface KeyPlace {
  readonly key: Uint8Array;
  /** The customer's hash (4 bytes) and id; empty in totals. */
  readonly who: Uint8Array;
}

export interface KeyRow extends KeyPlace {
  /** In a projection, the total as JSON. In the totals of an index, an encoded `Sum`. */
  readonly value: Uint8Array;
}

export interface KeyPage {
  readonly rows: readonly KeyRow[];
  /** There is more after the last row. */
  readonly hasMore: boolean;
  /** The pools of the partitions' shared totals. See `total-pools.ts`. */
  readonly pools?: readonly KeyRange[];
}

/** The customers that each search of a run has found, as in `KeyPlace.who`. Undefined for a search that was left out. */
export type RunMatches = (Uint8Array[] | undefined)[];

/** The approximate size of a page. A page that exceeds it ends early. */
export const PAGE_BYTES_MAX = 1024 * 1024;
const ROW_OVERHEAD_BYTES = 16;

export function rowSizeBytes({ key, who, value }: KeyRow): number {
  return ROW_OVERHEAD_BYTES + key.length + who.length + value.length;
}

export function comparePlaces(one: KeyPlace, other: KeyPlace): number {
  return compareBytes(one.key, other.key) || compareBytes(one.who, other.who);
}

/**
 * Merges pages of different customers, each of which has the first `limit` rows of its own.
 * @param combine merges all rows at one position into one
 */
export function mergePages(
  pages: readonly KeyPage[],
  { limit, isDescending }: Pick<KeyQuery, 'limit' | 'isDescending'>,
  combine: (rows: readonly KeyRow[]) => KeyRow,
): KeyPage {
  const filled = pages.filter(({ rows, hasMore }) => rows.length > 0 || hasMore);
  if (filled.length < 2) return filled[0] ?? NO_PAGE;
  const order = (one: KeyPlace, other: KeyPlace) =>
    isDescending ? comparePlaces(other, one) : comparePlaces(one, other);
  // Stop where the first incomplete page ends: beyond that position, its rows are still missing from the merge.
  const ends = filled.flatMap(({ rows, hasMore }) => (hasMore ? rows.slice(-1) : []));
  const end =
    ends.length === 0 ? undefined : ends.reduce((one, other) => (order(other, one) < 0 ? other : one));
  const merged: KeyRow[] = [];
  let sizeBytes = 0;
  for (const rows of byPlace(filled, order)) {
    const isUnsure = end !== undefined && order(rows[0], end) > 0;
    if (isUnsure || merged.length === limit || sizeBytes >= PAGE_BYTES_MAX)
      return { rows: merged, hasMore: true };
    const row = rows.length === 1 ? rows[0] : combine(rows);
    merged.push(row);
    sizeBytes += rowSizeBytes(row);
  }
  return { rows: merged, hasMore: end !== undefined };
}

export function addSums(one: Sum, other: Sum): Sum {
  return { customers: one.customers + other.customers, sum: one.sum + other.sum };
}

export const NO_PAGE: KeyPage = { rows: [], hasMore: false };

/** Yields the rows of each position, in order. It never sorts all rows, because a merged page needs only the first. */
function* byPlace(
  pages: readonly KeyPage[],
  order: (one: KeyPlace, other: KeyPlace) => number,
): Iterable<[KeyRow, ...KeyRow[]]> {
  const cursors = pages.map(({ rows }) => ({ rows, at: 0 }));
  for (;;) {
    let first: typeof cursors = [];
    for (const cursor of cursors) {
      const row = cursor.rows[cursor.at];
      if (row === undefined) continue;
      const sign = first[0] === undefined ? -1 : order(row, first[0].rows[first[0].at]!);
      if (sign < 0) first = [cursor];
      else if (sign === 0) first.push(cursor);
    }
    if (first.length === 0) return;
    yield first.map((cursor) => cursor.rows[cursor.at++]) as [KeyRow, ...KeyRow[]];
  }
}
