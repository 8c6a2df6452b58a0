/** How ranges of keys lie to LevelDB's tables. */

import type { ByteRange } from '../../ports/key-value-store.js';
import type { LiveTable } from './verify/manifest.js';

/** A close of the store waits for the compaction of one span. Merging this many tables takes a few seconds. */
const TABLES_PER_SPAN_MAX = 64;

/** A range to compact, with the tables that may hold its rows. */
export interface Span extends ByteRange {
  readonly tables: LiveTable[];
}

/**
 * Returns the spans that cover the ranges, in order. Ranges with no whole table between them become one span, because
 * apart they would rewrite the same tables twice. Ranges that no table overlaps are left out.
 */
export function spansOf(ranges: readonly ByteRange[], tables: readonly LiveTable[]): Span[] {
  const apart = joined(ranges.toSorted(byStart), (before, range) => isAtMost(range.start, before.end));
  const afterTable = new Set<ByteRange>();
  for (const table of tables) {
    const next = apart[firstEndingAfter(apart, table.keys.first)];
    if (next !== undefined && !overlaps(table, next)) afterTable.add(next);
  }
  const spans = withTables(
    joined(apart, (_, range) => !afterTable.has(range)),
    tables,
  );
  return withTables(spans.flatMap(partsOf), tables);
}

/** Divides a long span where tables begin. */
function partsOf({ start, end, tables }: Span): ByteRange[] {
  const inner = tables
    .map(({ keys }) => keys.first)
    .filter((first) => !isAtMost(first, start))
    .sort(compare)
    .filter((_, at) => (at + 1) % TABLES_PER_SPAN_MAX === 0);
  return [start, ...inner].map((from, at) => ({ start: from, end: inner[at] ?? end }));
}

/** Assigns tables to ranges that are sorted and do not overlap. Ranges without a table are left out. */
export function withTables(ranges: readonly ByteRange[], tables: readonly LiveTable[]): Span[] {
  const spans = ranges.map(({ start, end }): Span => ({ start, end, tables: [] }));
  for (const table of tables) {
    let at = firstEndingAfter(spans, table.keys.first);
    for (; at < spans.length && overlaps(table, spans[at]!); at++) spans[at]!.tables.push(table);
  }
  return spans.filter((span) => span.tables.length > 0);
}

export function overlaps({ keys }: LiveTable, { start, end }: ByteRange): boolean {
  return isAtMost(start, keys.last) && !isAtMost(end, keys.first);
}

/** Returns the part of a range that lies within the bounds of a table that overlaps it. */
export function partIn({ keys }: LiveTable, { start, end }: ByteRange): ByteRange {
  const afterLast = Buffer.concat([keys.last, Buffer.of(0)]);
  return {
    start: isAtMost(start, keys.first) ? keys.first : start,
    end: isAtMost(end, afterLast) ? end : afterLast,
  };
}

export function isEmpty({ start, end }: ByteRange): boolean {
  return isAtMost(end, start);
}

function joined(
  sorted: readonly ByteRange[],
  belongsTo: (before: ByteRange, range: ByteRange) => boolean,
): ByteRange[] {
  const result: ByteRange[] = [];
  for (const range of sorted) {
    const before = result.at(-1);
    if (before === undefined || !belongsTo(before, range)) result.push({ ...range });
    else if (isAtMost(before.end, range.end)) before.end = range.end;
  }
  return result;
}

function firstEndingAfter(sorted: readonly ByteRange[], key: Uint8Array): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isAtMost(sorted[middle]!.end, key)) low = middle + 1;
    else high = middle;
  }
  return low;
}

function byStart(first: ByteRange, second: ByteRange): number {
  return compare(first.start, second.start);
}

function isAtMost(first: Uint8Array, second: Uint8Array): boolean {
  return compare(first, second) <= 0;
}

/** Keys mostly differ within their first bytes, and `Buffer.compare` costs several times as much as reading those. */
function compare(first: Uint8Array, second: Uint8Array): number {
  const length = Math.min(first.length, second.length);
  for (let at = 0; at < length; at++) if (first[at] !== second[at]) return first[at]! - second[at]!;
  return first.length - second.length;
}
