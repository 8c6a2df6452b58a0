/**
 * A checkpoint of bounded size, for the `Last-Event-ID` header: proxies refuse a header of 8 KiB, and a checkpoint
 * takes about 20 characters for each partition. Keeping checkpoints in the cluster and sending a handle would make
 * every reader a writer.
 *
 * Most partitions need only their log index, and these indexes are close to each other. They go into a compressed
 * table. A few cursors stay whole, in an ordinary checkpoint after a dot: those in the middle of a scan or a commit,
 * and a sample whose term marks reveal a store that was restored from an older copy. If the table is still too long,
 * its indexes are rounded down. That repeats events after a resume, and never skips one.
 *
 * After a restore the table also has the inherited cursors, which can be as many as the old cluster had partitions.
 *
 * Only about eight partitions keep their term marks. So a store that was restored from an older copy is noticed only if
 * one of these has changed since the copy, or if any partition ends before its cursor.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { mapOfOrigin, type Origin } from '../core/cluster/restore-origins.js';
import { RingfoldError } from '../core/errors.js';
import type { KeyRange } from '../core/key-range.js';
import type { PartitionMap } from '../core/partition-map.js';
import type { Cursor, InheritedCursor } from '../core/stream/cursor.js';
import { areWithinBounds, narrowedCursor, PASSED_ALL } from '../core/stream/inherited-cursor.js';
import { OMITTED_MARK } from '../core/stream/term-marks.js';
import {
  type Checkpoint,
  decodeCheckpoint,
  decodeCursor,
  encodeCheckpoint,
  encodeCursor,
  invalidCheckpoint,
} from './checkpoint.js';
import { ringfold } from './generated/messages.js';
import { seal } from './sealed-text.js';

const { CursorTable } = ringfold.internal;
const tableSeal = seal('ringfold cursor table');

/**
 * The largest compressed table. It keeps a message id under 7 KiB, even with the whole cursors and one more cursor of
 * the longest kind.
 */
const TABLE_BYTES_MAX = 4200;
const WHOLE_BYTES_MAX = 512;
const WHOLE_OVERHEAD_BYTES = 8;
const MARKED_CURSORS = 8;
const INFLATED_BYTES_MAX = 128 * 1024;

export interface ShortCheckpoint {
  /** The compressed table of log indexes, which is the part of the text before the dot. */
  readonly table: string;
  /** The cursors that are kept whole. They take precedence over the table. */
  readonly cursors: ReadonlyMap<number, Uint8Array>;
}

export function shortenCheckpoint({ cursors }: Checkpoint): ShortCheckpoint {
  const decoded = new Map([...cursors].map(([partition, bytes]) => [partition, decodeCursor(bytes)]));
  const newestFirst = [...decoded].sort(([, a], [, b]) => b.fromIndex - a.fromIndex);
  const wanted = [
    ...newestFirst.filter(([, cursor]) => isAmid(cursor) || cursor.inherited?.some(isAmid)),
    ...newestFirst.slice(0, MARKED_CURSORS),
    ...newestFirst.slice(MARKED_CURSORS).filter(([, cursor]) => cursor.acceptedIndex && !isAmid(cursor)),
  ];
  const whole = new Map<number, Uint8Array>();
  let freeBytes = WHOLE_BYTES_MAX;
  for (const [partition] of wanted) {
    const bytes = besideTable(cursors.get(partition)!);
    if (bytes.length + WHOLE_OVERHEAD_BYTES > freeBytes) continue;
    freeBytes -= bytes.length + WHOLE_OVERHEAD_BYTES;
    whole.set(partition, bytes);
  }
  const medianIndex = newestFirst[newestFirst.length >> 1]?.[1].fromIndex ?? 0;
  return { table: tableSeal.close(tableOf(decoded, medianIndex)), cursors: whole };
}

/** Returns a whole cursor without the inherited cursors that the table has. */
export function besideTable(encoded: Uint8Array): Uint8Array {
  const cursor = decodeCursor(encoded);
  if (cursor.inherited === undefined) return encoded;
  let freeBytes = WHOLE_BYTES_MAX / 2;
  const inherited = cursor.inherited.filter(isAmid).filter((one) => {
    freeBytes -= encodeCursor(one).length;
    return freeBytes >= 0;
  });
  return encodeCursor({ ...cursor, inherited });
}

function isAmid({ scan, sentEvents }: Cursor): boolean {
  return scan !== undefined || sentEvents > 0;
}

function tableOf(cursors: ReadonlyMap<number, Cursor>, medianIndex: number): Uint8Array {
  const rows = Array.from({ length: Math.max(-1, ...cursors.keys()) + 1 }, (_, at) => cursors.get(at));
  const rowWidths = rows.map((row) => (row?.range === undefined ? 0 : row.range.end - row.range.start));
  const widths = [...new Set(rowWidths)];
  const places = new Map(widths.map((width, place) => [width, place + 1]));
  const widthPlaces = rows.map((row, at) => (row === undefined ? 0 : places.get(rowWidths[at]!)!));
  const inherited = [...cursors.values()]
    .flatMap((cursor) => cursor.inherited ?? [])
    .sort((a, b) => a.range.start - b.range.start);
  const inheritedGaps = inherited.map(({ range }, at) => range.start - (inherited[at - 1]?.range.end ?? 0));
  const inheritedWidths = inherited.map(({ range }) => range.end - range.start);
  for (let unit = 1; unit <= Number.MAX_SAFE_INTEGER; unit *= 4) {
    const base = Math.floor(medianIndex / unit);
    const offsets = rows.map((row) => (row === undefined ? 0 : Math.floor(row.fromIndex / unit) - base));
    const inheritedIndexes = inherited.map(({ fromIndex }) =>
      fromIndex === PASSED_ALL ? -1 : Math.floor(fromIndex / unit),
    );
    const columns = { offsets, widths, widthPlaces, inheritedGaps, inheritedWidths, inheritedIndexes };
    const table = deflateRawSync(CursorTable.encode({ unit, base, ...columns }).finish());
    if (table.length <= TABLE_BYTES_MAX) return table;
    if (offsets.every((offset) => offset === 0) && inheritedIndexes.every((index) => index <= 0)) break;
  }
  // No rounding makes the table fit, because the ranges are too irregular. Return an empty table: a partition without a
  // cursor starts at its beginning.
  return deflateRawSync(CursorTable.encode({}).finish());
}

export function encodeShortCheckpoint(table: string, whole: Checkpoint): string {
  return `${table}.${encodeCheckpoint(whole)}`;
}

/**
 * Decodes a short checkpoint or an ordinary one.
 * @param ownMap has the start of each range, which never changes
 * @param origins the clusters that this one was restored from
 * @throws INVALID_CHECKPOINT; UNAVAILABLE if the checkpoint is from after a split that the map lacks
 */
export function decodeShortCheckpoint(
  text: string,
  ownMap: PartitionMap,
  origins: readonly Origin[] = [],
): Checkpoint {
  const dot = text.indexOf('.');
  const whole = decodeCheckpoint(text.slice(dot + 1));
  if (dot === -1) return whole;
  const origin = origins.find(({ clusterId }) => clusterId === whole.clusterId);
  const map = origin === undefined ? ownMap : mapOfOrigin(origin);
  const table = readTable(text.slice(0, dot));
  const { unit, base, offsets, widths, widthPlaces } = table;
  const cursors = new Map<number, Cursor>();
  for (const [partition, place] of widthPlaces.entries()) {
    if (place === 0 || (origin !== undefined && map.rangeOf(partition) === undefined)) continue;
    const fromIndex = (base + offsets[partition]!) * unit;
    const width = widths[place - 1];
    if (width === undefined || !Number.isSafeInteger(fromIndex) || fromIndex < 0) throw invalidCheckpoint();
    const start = width === 0 ? 0 : startOf(partition, map);
    const range = width === 0 ? undefined : { start, end: start + width };
    cursors.set(partition, { fromIndex, sentEvents: 0, mark: OMITTED_MARK, range });
  }
  for (const [partition, encoded] of whole.cursors) cursors.set(partition, decodeCursor(encoded));
  const inherited = inheritedOf(table);
  if (!areWithinBounds(inherited)) throw invalidCheckpoint();
  const encoded = [...cursors].map(([partition, cursor]): [number, Uint8Array] => {
    // The range of a partition that was split off after the backup is unknown, so its parent's cursor covers it.
    const atBackup = origin && map.rangeOf(partition);
    const range = atBackup && cursor.range && cursor.range.end < atBackup.end ? atBackup : cursor.range;
    return [
      partition,
      encodeCursor(withInherited({ ...cursor, range }, inherited, map.foundedRange(partition))),
    ];
  });
  return { ...whole, cursors: new Map(encoded) };
}

function inheritedOf(table: ringfold.internal.CursorTable): InheritedCursor[] {
  const { unit, inheritedGaps, inheritedWidths, inheritedIndexes } = table;
  let end = 0;
  return inheritedIndexes.map((index, at) => {
    const start = end + inheritedGaps[at]!;
    end = start + inheritedWidths[at]!;
    const fromIndex = index === -1 ? PASSED_ALL : index * unit;
    if (![start, end, fromIndex].every((one) => Number.isSafeInteger(one) && one >= 0))
      throw invalidCheckpoint();
    return { range: { start, end }, fromIndex, sentEvents: 0 };
  });
}

function withInherited(
  cursor: Cursor,
  all: readonly InheritedCursor[],
  founded: KeyRange | undefined,
): Cursor {
  const range = cursor.range ?? founded;
  if (all.length === 0 || cursor.fromIndex > 0 || range === undefined) return cursor;
  return narrowedCursor({ ...cursor, inherited: cursor.inherited?.concat(all) ?? all }, range);
}

function readTable(text: string): ringfold.internal.CursorTable {
  try {
    return CursorTable.decode(inflateRawSync(tableSeal.open(text)!, { maxOutputLength: INFLATED_BYTES_MAX }));
  } catch (cause) {
    throw invalidCheckpoint(cause);
  }
}

function startOf(partition: number, map: PartitionMap): number {
  const range = map.rangeOf(partition);
  if (range !== undefined) return range.start;
  throw new RingfoldError('UNAVAILABLE', `this node has not heard of partition ${partition} yet; try again`);
}
