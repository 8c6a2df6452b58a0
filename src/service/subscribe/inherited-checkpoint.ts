/** Checkpoints of a cluster that this one was restored from. See docs/internals/decisions/0034-positions-across-a-restore.md. */
import {
  type Checkpoint,
  decodeCursor,
  encodeCheckpoint,
  encodeCursor,
  invalidCheckpoint,
  OFFER_LENGTH_MAX,
} from '../../codec/checkpoint.js';
import {
  indexBaseAfter,
  mapOfOrigin,
  type Origin,
  type OriginPart,
} from '../../core/cluster/restore-origins.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import { intersectionOf, type KeyRange } from '../../core/key-range.js';
import { LIMITS } from '../../core/limits.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { inheritCursor } from '../../core/stream/inherited-cursor.js';
import { FORGOTTEN_MARK, OMITTED_MARK, TermMarks } from '../../core/stream/term-marks.js';
import { momentText } from '../../lib/time/moment.js';
import { type Cursors, wantedPartitions } from './subscription-start.js';

export interface RestoredCluster {
  readonly clusterId: string;
  readonly map: PartitionMap;
  readonly origins: readonly Origin[];
}

/** A cursor of the checkpoint, for the hashes that it shares with one part of the backup. */
interface Share {
  readonly cursor: Cursor;
  readonly range: KeyRange;
  readonly part: OriginPart;
}

/** Why a checkpoint is refused, the gravest reason first. Programs find it in the error's details. */
const REASONS = ['otherHistory', 'newerThanBackup', 'restoredUntil', 'tooOld'] as const;
type Reason = (typeof REASONS)[number];

/** The most shares that a valid checkpoint can have, since neither its cursors nor the backup's parts overlap. */
const SHARES_MAX = 2 * LIMITS.partitionCountMax;
const ALL_HASHES: KeyRange = { start: 0, end: HASH_SPACE_SIZE };
const QUOTED_OFFER_LENGTH_MAX = 500;

/**
 * Translates the checkpoint into one cursor for all hashes, which `dividedCursors` gives to each partition.
 *
 * @param named the partitions that the subscriber asks for
 * @throws INVALID_CHECKPOINT
 */
export function inheritedCursors(
  checkpoint: Checkpoint,
  named: readonly number[],
  cluster: RestoredCluster,
): Cursors {
  const origin = cluster.origins.find(({ clusterId }) => clusterId === checkpoint.clusterId);
  if (origin === undefined) throw unknownCluster(checkpoint.clusterId, cluster.clusterId);
  const shares = sharesOf(checkpoint, origin);
  checkSameCustomers(named, checkpoint.cursors, shares, origin, cluster.map);
  const reasons = new Set(shares.map((share) => reasonToRefuse(share, origin)));
  const reason = REASONS.find((one) => reasons.has(one));
  if (reason === undefined) return translated(shares, origin, cluster);
  throw refusal(reason, shares, origin, cluster);
}

function sharesOf({ cursors }: Checkpoint, origin: Origin): Share[] {
  const map = mapOfOrigin(origin);
  const shares: Share[] = [];
  for (const [number, encoded] of cursors) {
    const cursor = decodeCursor(encoded);
    const whole = cursor.range ?? map.foundedRange(number);
    if (whole === undefined) throw invalidCheckpoint();
    for (const part of origin.parts) {
      const range = intersectionOf(whole, part);
      if (range !== undefined) shares.push({ cursor, range, part });
    }
    if (shares.length > SHARES_MAX) throw invalidCheckpoint();
  }
  return shares;
}

function reasonToRefuse({ cursor, part }: Share, { untilMs }: Origin): Reason | undefined {
  const { mark = 0 } = cursor;
  const reached = reachedIndex(cursor);
  if (reached > (endOfMark(mark, part) ?? Number.POSITIVE_INFINITY)) return 'otherHistory';
  if (reached > part.index) return 'newerThanBackup';
  const known = new TermMarks(part.marks).at(reached);
  if (mark !== OMITTED_MARK && known !== mark) return known === FORGOTTEN_MARK ? 'tooOld' : 'otherHistory';
  return untilMs === undefined ? undefined : 'restoredUntil';
}

/** Returns the index at which the backup's history left the mark; undefined if it never had the mark, or still has it. */
function endOfMark(mark: number, { marks }: OriginPart): number | undefined {
  const at = marks.findIndex((one) => one.mark === mark);
  const next = at === -1 && mark !== 0 ? undefined : marks[at + 1];
  return next && next.firstIndex - 1;
}

function translated(shares: readonly Share[], origin: Origin, { origins }: RestoredCluster): Cursors {
  const sources = shares.map(({ cursor, range, part }) => ({
    cursor: endingAt(cursor, endOfMark(cursor.mark ?? 0, part) ?? part.index),
    range,
    restoredAtIndex: part.restoredAtIndex,
    indexBase: origin.indexBase,
    // After a second restore, the rows of the cluster in between are still to come.
    ...(origin === origins[0] && { lastIndex: part.index }),
  }));
  return forAllHashes(inheritCursor(sources, ALL_HASHES));
}

function forAllHashes(cursor: Cursor): Cursors {
  return new Map([[0, encodeCursor({ ...cursor, range: ALL_HASHES })]]);
}

/**
 * Limits a cursor to `index`. Later indexes are not in the backup. A cluster that was restored from it uses them for
 * other events.
 */
function endingAt(cursor: Cursor, index: number): Cursor {
  const { fromIndex, scan } = cursor;
  if (fromIndex >= index) return { ...cursor, fromIndex: index, sentEvents: 0, scan: undefined };
  return { ...cursor, scan: scan && { ...scan, toIndex: Math.min(scan.toIndex, index) } };
}

/**
 * Refuses a subscription whose named partitions hold other customers since the restore. That happens if the cluster has
 * another number of partitions.
 */
function checkSameCustomers(
  named: readonly number[],
  cursors: Cursors,
  shares: readonly Share[],
  origin: Origin,
  map: PartitionMap,
): void {
  if (named.length === 0) return;
  const rangesIn = (one: PartitionMap, ownCursors?: Cursors) => {
    const existing = named.filter((number) => one.rangeOf(number) !== undefined);
    if (existing.length === 0) return [];
    return wantedPartitions(existing, one, ownCursors).map((number) => one.ranges[number]!);
  };
  const [before, now] = [rangesIn(mapOfOrigin(origin), cursors), rangesIn(map)];
  const followed = shares.map(({ range }) => range);
  if (areSame(before, now) || (covers(followed, now) && !areSame(followed, before))) return;
  const numbers = map.inOrder.filter((number) => covers(followed, [map.ranges[number]!]));
  const theirs = numbers.map((number) => map.ranges[number]!);
  const remedy = !covers(theirs, followed)
    ? `Restore into a cluster with ${origin.foundedPartitionCount} partitions, or a multiple of that`
    : numbers.length === map.inOrder.length
      ? 'Subscribe without naming partitions'
      : `Name these partitions instead: ${numbers.join(', ')}`;
  throw new RingfoldError(
    'INVALID_CHECKPOINT',
    `the checkpoint is from before a restore, and the partitions that the subscription names have other customers now. ${remedy}`,
    { details: { reason: 'otherPartitions' } },
  );
}

function areSame(one: readonly KeyRange[], other: readonly KeyRange[]): boolean {
  return covers(one, other) && covers(other, one);
}

function covers(ranges: readonly KeyRange[], wanted: readonly KeyRange[]): boolean {
  const sorted = ranges.toSorted((a, b) => a.start - b.start);
  const reachedFrom = (hash: number) =>
    sorted.reduce((reached, { start, end }) => (start <= reached ? Math.max(reached, end) : reached), hash);
  return wanted.every(({ start, end }) => reachedFrom(start) >= end);
}

function refusal(
  reason: Reason,
  shares: readonly Share[],
  origin: Origin,
  cluster: RestoredCluster,
): RingfoldError {
  const { clusterId } = cluster;
  const exact = encodeCheckpoint({ clusterId, cursors: translated(shares, origin, cluster) });
  const skipsEvents = exact.length > OFFER_LENGTH_MAX;
  const end = { fromIndex: indexBaseAfter(origin), sentEvents: 0, range: ALL_HASHES };
  const checkpoint = skipsEvents
    ? encodeCheckpoint({
        clusterId,
        cursors: forAllHashes({ fromIndex: 0, sentEvents: 0, inherited: [end] }),
      })
    : exact;
  const aim = skipsEvents ? 'after the last event of the backup' : 'without repeating an event';
  const offer =
    checkpoint.length > QUOTED_OFFER_LENGTH_MAX
      ? "the checkpoint in this error's details"
      : `this checkpoint: ${checkpoint}`;
  return new RingfoldError(
    'INVALID_CHECKPOINT',
    `${causeOf(reason, origin)}. To continue ${aim}, use ${offer}`,
    {
      details: { reason, ...(skipsEvents && { skipsEvents }), checkpoint },
    },
  );
}

function causeOf(reason: Reason, { takenAtMs, untilMs = takenAtMs }: Origin): string {
  const backup = `the backup of ${momentText(takenAtMs)} that this cluster was restored from`;
  switch (reason) {
    case 'otherHistory':
      return `the checkpoint belongs to another copy of the store than ${backup}`;
    case 'newerThanBackup':
      return `the checkpoint is newer than ${backup}: events that the subscriber received after the backup are lost`;
    case 'restoredUntil':
      return `this cluster was restored up to ${momentText(untilMs)}: any later events that the subscriber received are lost`;
    case 'tooOld':
      return `the checkpoint is too old to be checked against ${backup}`;
  }
}

function unknownCluster(clusterId: string, ownClusterId: string): RingfoldError {
  return new RingfoldError(
    'INVALID_CHECKPOINT',
    `the checkpoint is of cluster ${clusterId}, this is cluster ${ownClusterId}. Check the address. If this cluster is ` +
      'to be restored from that one, subscribe again after the restore. An import, or a backup of format 1, keeps no checkpoints: ' +
      'subscribe from now to skip the stored events, or from the beginning to receive them all again',
    { details: { reason: 'otherCluster' } },
  );
}
