import { decodeCheckpoint, decodeCursor, encodeCursor, invalidCheckpoint } from '../../codec/checkpoint.js';
import { RingfoldError } from '../../core/errors.js';
import { isSameRange, type KeyRange } from '../../core/key-range.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { type HistoryMarks, OMITTED_MARK } from '../../core/stream/history-marks.js';
import { areWithinBounds, narrowedCursor } from '../../core/stream/inherited-cursor.js';
import type { Partition } from '../../partition/partition.js';
import type { Clock } from '../../ports/clock.js';
import { DAMAGE_CODES } from './blamed-partitions.js';

/** Encoded cursors by partition. */
export type Cursors = ReadonlyMap<number, Uint8Array>;

/**
 * Each once; all of them when none is named. One that the cluster was founded with stands for all that was split off, so that
 * whoever shares the partitions among several programs need not know of splits.
 * @throws INVALID_ARGUMENT (no such partition)
 */
export function wantedPartitions(named: readonly number[], map: PartitionMap): number[] {
  const count = map.ranges.length;
  const beyond = named.find((number) => number >= count);
  if (beyond !== undefined) {
    const message = `there is no partition ${beyond}; this store has 0 to ${count - 1}`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  if (named.length === 0) return [...map.inOrder];
  return [
    ...new Set(named.flatMap((number) => map.numbersIn(map.foundedRange(number) ?? map.ranges[number]!))),
  ];
}

/**
 * The cursors by the partitions that there are now: one that was split since has the part of each, which begins where the
 * whole was.
 */
export function dividedCursors(cursors: Cursors, map: PartitionMap): Map<number, Uint8Array> {
  const divided = new Map<number, Uint8Array>();
  for (const [number, encoded] of cursors) {
    const current = map.ranges[number];
    const cursor = decodeCursor(encoded);
    const range = cursor.range ?? map.foundedRange(number);
    // One of another store stays as it is: whoever serves the partition says so.
    const isSplit = range !== undefined && current !== undefined && isPartOf(current, range);
    if (!isSplit) divided.set(number, encoded);
    else
      for (const part of map.numbersIn(range))
        if (!divided.has(part)) divided.set(part, encodeCursor(partOf(cursor, map.ranges[part]!)));
  }
  return divided;
}

function partOf(cursor: Cursor, range: KeyRange): Cursor {
  return { ...narrowedCursor(cursor, range), range };
}

/** @throws INVALID_CHECKPOINT for more cursors than any cluster gives out: dividing them would take too long */
export function checkBounds(cursors: Cursors): void {
  const inherited = [...cursors.values()].flatMap((encoded) => decodeCursor(encoded).inherited ?? []);
  if (!areWithinBounds(inherited)) throw invalidCheckpoint();
}

/** @throws UNAVAILABLE when one of the cursors is of a split that is not known here: its new partition would be missed */
export function checkSplitsAreKnown(cursors: Cursors, map: PartitionMap): void {
  for (const [number, encoded] of cursors) {
    const { range } = decodeCursor(encoded);
    const current = map.ranges[number];
    const isKnown = current !== undefined && (range === undefined || !isPartOf(range, current));
    if (isKnown) continue;
    const message =
      'the checkpoint is from after a split of which this node has not heard; try again. If that does not help, the store ' +
      'was restored from an older copy: subscribe from the beginning, or from a checkpoint that is as old';
    throw new RingfoldError('UNAVAILABLE', message);
  }
}

/** Of a partition that nobody has begun with. Only what was split names its range. */
export function beginningOf(number: number, map: PartitionMap): Uint8Array {
  const range = map.ranges[number]!;
  const founded = map.foundedRange(number);
  const isAsFounded = founded !== undefined && isSameRange(founded, range);
  return encodeCursor({ fromIndex: 0, sentEvents: 0, ...(!isAsFounded && { range }) });
}

/** It lacks something that the whole has. */
function isPartOf(part: KeyRange, whole: KeyRange): boolean {
  return part.start >= whole.start && part.end <= whole.end && !isSameRange(part, whole);
}

/** @throws INVALID_CHECKPOINT, also when it is another cluster's */
export function checkedCursors(checkpoint: string, ownClusterId: string): Cursors {
  const { clusterId, cursors } = decodeCheckpoint(checkpoint);
  if (clusterId === ownClusterId) return cursors;
  const message = `the checkpoint is of cluster ${clusterId}, this is cluster ${ownClusterId}`;
  throw new RingfoldError('INVALID_CHECKPOINT', message);
}

/** The partition that a cursor should be of, as the asked replica has it. */
export interface CursorPartition {
  readonly number: number;
  readonly range: KeyRange;
  readonly foundedRange: KeyRange | undefined;
  readonly marks: HistoryMarks;
}

/**
 * Why a cursor is not of this partition's history, as far as the replica has applied that.
 * @param committed up to where its leader has committed; undefined when another one leads
 */
export function whyNotOfHistory(
  { number, range, foundedRange, marks }: CursorPartition,
  cursor: Cursor,
  committed: number | undefined,
): RingfoldError | undefined {
  const { range: known = foundedRange ?? range, mark = 0 } = cursor;
  if (!isSameRange(known, range)) return isSplitOff(known, range) ? beingSplit(number) : ofOtherRange(number);
  const ahead = committed === undefined ? undefined : whyAhead(number, cursor, committed);
  if (ahead !== undefined || mark === OMITTED_MARK || marks.has({ index: reachedIndex(cursor), mark }))
    return ahead;
  return notOfThisStore(`the commits that it has seen of partition ${number} are not those of this store`);
}

/** Why a cursor is not of this store: it is ahead of what the partition's leader has committed. */
export function whyAhead(partition: number, cursor: Cursor, committed: number): RingfoldError | undefined {
  const reached = reachedIndex(cursor);
  if (reached <= committed) return undefined;
  return notOfThisStore(
    `it says that commit ${reached} of partition ${partition} was sent, but the store ends at ${committed}`,
  );
}

/** The one has lost hashes that the other still has: one of the two has not heard of a split yet. */
function isSplitOff(one: KeyRange, other: KeyRange): boolean {
  return one.start === other.start || one.end === other.end;
}

function beingSplit(partition: number): RingfoldError {
  return new RingfoldError('UNAVAILABLE', `partition ${partition} is being split; try again`);
}

function ofOtherRange(partition: number): RingfoldError {
  return notOfThisStore(`its partition ${partition} has other customers`);
}

function notOfThisStore(why: string): RingfoldError {
  return new RingfoldError(
    'INVALID_CHECKPOINT',
    `the checkpoint does not fit this store: ${why}. Either it belongs to another store, or this one was restored ` +
      'from an older copy. Subscribe from the beginning, or from a checkpoint that is as old as the copy',
  );
}

/**
 * Up to where each partition that this node leads was committed at some moment after the call. Those that do not say so
 * in time, since they have lost their quorum, or are hurt, are left out: the others should not wait for them.
 *
 * @throws when none says so: why the first one that is hurt does not, or else the first one
 */
export async function ledIndexes(
  numbers: Iterable<number>,
  partition: (number: number) => Partition,
  clock: Clock,
  patienceMs: number,
): Promise<ReadonlyMap<number, number>> {
  const found = new Map<number, number>();
  const errors: RingfoldError[] = [];
  const answers = Array.from(numbers, async (number) => {
    try {
      found.set(number, await partition(number).readIndex());
    } catch (thrown) {
      errors.push(RingfoldError.from(thrown));
    }
  });
  let cancel = () => {};
  const timeout = new Promise<void>((resolve) => {
    if (Number.isFinite(patienceMs)) cancel = clock.schedule(patienceMs, resolve);
  });
  await Promise.race([Promise.all(answers), timeout]);
  cancel();
  if (found.size === 0) throw errors.find(({ code }) => DAMAGE_CODES.has(code)) ?? errors[0] ?? noAnswer();
  // A copy: what comes later is for the next one.
  return new Map(found);
}

function noAnswer(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'no partition has said in time how far it is committed; try again');
}
