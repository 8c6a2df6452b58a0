import { decodeCursor } from '../../../codec/checkpoint.js';
import { RingfoldError } from '../../../core/errors.js';
import { SEGMENTS_CHECKPOINT_ID, segmentEvents } from '../../../core/model/segment-events.js';
import type { Cursor } from '../../../core/stream/cursor.js';
import type { PartitionScope } from '../../../partition/partition-scope.js';
import { saveCheckpoints } from '../../../partition/write/save-checkpoints.js';

/** How far a partition has come. It is stored as the checkpoint's fingerprint. */
export interface Progress {
  /** The cluster that saved the checkpoint. One that a restore has brought from another cluster is ignored. */
  readonly clusterId: string;
  /** All persons were evaluated with this revision of the definitions, and this model. */
  readonly built: BuildTarget & { readonly gaps?: readonly Gap[] | undefined };
  readonly building?: Build | undefined;
  /** Every event after the cursor was appended after this time. */
  readonly asOfMs: number;
}

/** The build that is under way. Earlier releases stored neither `endHash` nor `next`. */
export interface Build extends BuildTarget {
  readonly beganAtMs: number;
  /** The build has passed all hashes before this one. */
  readonly nextHash: number;
  /** The previous build has covered the hashes from this one on. */
  readonly endHash?: number | undefined;
  /** The build of the definitions that have arrived since this one began. */
  readonly next?: Build | undefined;
}

export interface BuildTarget {
  readonly revision: number;
  readonly modelFingerprint: string;
}

/** A time in which a segment's list was not kept by the present model. The end of the next build drops it. */
export interface Gap {
  /** The revision of the segment's definition. */
  readonly revision: number;
  /** The list has the answers of an earlier model up to this time. */
  readonly fromMs: number;
  /** When the present model took over. Absent while the segment has failed. */
  readonly toMs?: number;
}

export function hasCheckpoint(scope: PartitionScope): boolean {
  return recordOf(scope) !== undefined;
}

export function loadCheckpoint(
  scope: PartitionScope,
  clusterId: string,
): { cursor: Cursor; progress: Progress } | undefined {
  const record = recordOf(scope);
  const progress: Progress | undefined = record && JSON.parse(record.fingerprint);
  return progress?.clusterId === clusterId ? { cursor: decodeCursor(record!.cursor), progress } : undefined;
}

/** Returns the saved cursor, which may have passed the entry itself. @throws UNAVAILABLE if the entry did not apply */
export async function saveCheckpoint(
  scope: PartitionScope,
  cursor: Cursor,
  progress: Progress,
): Promise<Cursor> {
  const change = {
    id: SEGMENTS_CHECKPOINT_ID,
    counter: recordOf(scope)?.counter ?? 0,
    fingerprint: JSON.stringify(progress),
    aggregateType: segmentEvents.type,
    isByCustomer: true,
    customers: [],
    totals: [],
  };
  const changes = { keepers: [change], dropped: [], derivedAtIndex: scope.appliedIndex, isRedefining: true };
  if (await saveCheckpoints(scope, cursor, changes)) return decodeCursor(recordOf(scope)!.cursor);
  throw new RingfoldError('UNAVAILABLE', 'another node has gone further with the segments');
}

export async function dropCheckpoint(scope: PartitionScope): Promise<void> {
  if (!hasCheckpoint(scope)) return;
  await saveCheckpoints(
    scope,
    { fromIndex: 0, sentEvents: 0 },
    { keepers: [], dropped: [SEGMENTS_CHECKPOINT_ID], derivedAtIndex: 0 },
  );
}

function recordOf(scope: PartitionScope) {
  return scope.checkpoints().keepers.find(({ id }) => id === SEGMENTS_CHECKPOINT_ID);
}
