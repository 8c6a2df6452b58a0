import { decodeCheckpoint, decodeCursor, encodeCursor, invalidCheckpoint } from '../../codec/checkpoint.js';
import { RingfoldError } from '../../core/errors.js';
import { isSameRange, type KeyRange } from '../../core/key-range.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { ACCEPTS_ALL, type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { areWithinBounds, narrowedCursor } from '../../core/stream/inherited-cursor.js';
import { OMITTED_MARK, type TermMarks } from '../../core/stream/term-marks.js';

/** Encoded cursors by partition. */
export type Cursors = ReadonlyMap<number, Uint8Array>;

/**
 * Returns the named partitions, each once, or all if none is named. A founding partition stands for everything that was
 * split off from it, so that programs that share out the partitions need not know of splits. Any other partition stands
 * for those of its descendants that the cursors have followed, so that a subscriber keeps the customers it began with.
 * @throws INVALID_ARGUMENT (no such partition); UNAVAILABLE if the split that creates one is not done here
 */
export function wantedPartitions(
  named: readonly number[],
  map: PartitionMap,
  cursors: Cursors = new Map(),
): number[] {
  const count = map.ranges.length;
  const beyond = named.find((number) => number >= count);
  if (beyond !== undefined) {
    const message = `there is no partition ${beyond}; this store has 0 to ${count - 1}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  if (named.length === 0) return [...map.inOrder];
  const reserved = named.find((number) => map.rangeOf(number) === undefined);
  if (reserved !== undefined) throw beingSplit(reserved);
  const followed = dividedCursors(cursors, map);
  const partsOf = (number: number) =>
    map
      .withDescendants(number)
      .filter((part) => number < map.foundedCount || part === number || followed.has(part));
  return [...new Set(named.flatMap(partsOf))];
}

/** Maps cursors to today's partitions. After a split, each part continues at the position of the whole. */
export function dividedCursors(cursors: Cursors, map: PartitionMap): Map<number, Uint8Array> {
  const divided = new Map<number, Uint8Array>();
  for (const [number, encoded] of cursors) {
    const current = map.rangeOf(number);
    const cursor = decodeCursor(encoded);
    const range = cursor.range ?? map.foundedRange(number);
    // A cursor of another store is left as it is. The node that serves the partition refuses it.
    const isSplit = range !== undefined && current !== undefined && isProperPartOf(current, range);
    if (!isSplit) divided.set(number, encoded);
    else
      for (const part of map.numbersIn(range))
        if (!divided.has(part)) divided.set(part, encodeCursor(partOf(cursor, map.ranges[part]!)));
  }
  return divided;
}

export function acceptingTruncations(cursors: Cursors): Cursors {
  const accepting = (encoded: Uint8Array) =>
    encodeCursor({ ...decodeCursor(encoded), acceptedIndex: ACCEPTS_ALL });
  return new Map([...cursors].map(([number, encoded]) => [number, accepting(encoded)]));
}

function partOf(cursor: Cursor, range: KeyRange): Cursor {
  return { ...narrowedCursor(cursor, range), range };
}

/** @throws INVALID_CHECKPOINT for more cursors than any cluster gives out: dividing them would take too long */
export function checkBounds(cursors: Cursors): void {
  const inherited = [...cursors.values()].flatMap((encoded) => decodeCursor(encoded).inherited ?? []);
  if (!areWithinBounds(inherited)) throw invalidCheckpoint();
}

/** Whether the cursor is from after a split that the map does not have. With that map, one of the parts would be missed. */
export function isAfterUnknownSplit(number: number, encoded: Uint8Array, map: PartitionMap): boolean {
  const { range } = decodeCursor(encoded);
  const current = map.rangeOf(number);
  return current === undefined || (range !== undefined && isProperPartOf(range, current));
}

/** @throws UNAVAILABLE if a cursor is from after a split that this node does not know */
export function checkSplitsAreKnown(cursors: Cursors, map: PartitionMap): void {
  for (const [number, encoded] of cursors) {
    if (!isAfterUnknownSplit(number, encoded, map)) continue;
    const message =
      'the checkpoint is from after a split of which this node has not heard; try again. If that does not help, the store ' +
      'was restored from an older copy: subscribe from the beginning, or from a checkpoint that is as old';
    throw new RingfoldError('UNAVAILABLE', message);
  }
}

/** Returns the cursor at the start of a partition. It names the range only after a split. */
export function beginningOf(number: number, map: PartitionMap): Uint8Array {
  const range = map.ranges[number]!;
  const founded = map.foundedRange(number);
  const isAsFounded = founded !== undefined && isSameRange(founded, range);
  return encodeCursor({ fromIndex: 0, sentEvents: 0, ...(!isAsFounded && { range }) });
}

function isProperPartOf(part: KeyRange, whole: KeyRange): boolean {
  return part.start >= whole.start && part.end <= whole.end && !isSameRange(part, whole);
}

/** @throws INVALID_CHECKPOINT, also when it is another cluster's */
export function checkedCursors(checkpoint: string, ownClusterId: string): Cursors {
  const { clusterId, cursors } = decodeCheckpoint(checkpoint);
  if (clusterId === ownClusterId) return cursors;
  const message = `the checkpoint is of cluster ${clusterId}, this is cluster ${ownClusterId}`;
  throw new RingfoldError('INVALID_CHECKPOINT', message);
}

/** The copy of a partition that a cursor is checked against. */
export interface CursorPartition {
  readonly number: number;
  readonly range: KeyRange;
  readonly foundedRange: KeyRange | undefined;
  readonly marks: TermMarks;
}

/**
 * Returns an error if the cursor does not belong to the history that this copy has applied.
 * @param committed the partition's committed index; undefined if another node owns it
 */
export function whyNotOfHistory(
  { number, range, foundedRange, marks }: CursorPartition,
  cursor: Cursor,
  committed: number | undefined,
): RingfoldError | undefined {
  const { range: known = foundedRange ?? range, mark = 0 } = cursor;
  if (!isSameRange(known, range)) return isSplitOff(known, range) ? beingSplit(number) : otherRange(number);
  const ahead = committed === undefined ? undefined : whyAhead(number, cursor, committed);
  if (ahead !== undefined || mark === OMITTED_MARK || marks.has({ index: reachedIndex(cursor), mark }))
    return ahead;
  return notOfThisStore(`the commits that it has seen of partition ${number} are not those of this store`);
}

/** Returns an error if the cursor is ahead of the partition's committed index, and so belongs to another store. */
export function whyAhead(partition: number, cursor: Cursor, committed: number): RingfoldError | undefined {
  const reached = reachedIndex(cursor);
  if (reached <= committed) return undefined;
  return notOfThisStore(
    `it says that commit ${reached} of partition ${partition} was sent, but the store ends at ${committed}`,
  );
}

/** Ranges with a common end differ by a split that one side does not know yet. */
function isSplitOff(one: KeyRange, other: KeyRange): boolean {
  return one.start === other.start || one.end === other.end;
}

export function beingSplit(partition: number): RingfoldError {
  return new RingfoldError('UNAVAILABLE', `partition ${partition} is being split; try again`);
}

function otherRange(partition: number): RingfoldError {
  return notOfThisStore(`its partition ${partition} has other customers`);
}

function notOfThisStore(why: string): RingfoldError {
  return new RingfoldError(
    'INVALID_CHECKPOINT',
    `the checkpoint does not fit this store: ${why}. Either it belongs to another store, or this one was restored ` +
      'from an older copy. Subscribe from the beginning, or from a checkpoint that is as old as the copy',
  );
}
