/** How far a view is in one partition, and how a query is refused meanwhile. `core/view-builds.ts` has the cluster's sum. */
import { decodeCursor } from '../../codec/checkpoint.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { KeyRange } from '../../core/key-range.js';
import { isReserved } from '../../core/reserved-names.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { ViewName } from '../../core/view-builds.js';
import type { PartitionScope } from '../partition-scope.js';
import { type Derived, idOf } from './derive-step.js';

const RETRY_BEHIND_MS = 500;
/** A build's speed is reported after this time. Its first steps say little. */
const MEASURED_MS_MIN = 2000;

export interface PartitionBuild {
  /** `unasked`: the view waits for its first query. */
  readonly state: 'unasked' | 'building' | 'built' | 'stopped';
  /** The share of the partition's past that is counted, from 0 to 1. */
  readonly share: number;
  /** The speed of a build. 0 if it is not known. */
  readonly sharePerMs: number;
  /** The appends that a built view has not counted. Infinite if it must scan the store for them. */
  readonly appendsBehind: number;
  /** For how long a built view has been working through a backlog. */
  readonly behindMs: number;
}

/** What the meter reads of a track (`view-track.ts`). */
interface Track {
  readonly views: ReadonlyMap<Derived, unknown>;
  readonly progress: number;
  readonly readIndex: number;
  readonly countedIndex: number;
  readonly behindMs: number;
}

/** Measures the builds of one deriver. */
export class BuildMeter {
  readonly #scope: PartitionScope;
  readonly #starts = new Map<Derived, { atMs: number; share: number }>();

  constructor(scope: PartitionScope) {
    this.#scope = scope;
  }

  /** Call it before each step that scans. A view's time begins with its first step, not while it waits for a pass. */
  recordStep(track: Track): void {
    const start = { atMs: this.#scope.clock.monotonicMs(), share: track.progress };
    for (const view of track.views.keys()) if (!this.#starts.has(view)) this.#starts.set(view, start);
  }

  /** Without a track, as after a change of leader, the stored checkpoint tells how far the view is. */
  buildOf(view: Derived, track: Track | undefined, isWanted: boolean): PartitionBuild {
    const { range, tail, clock } = this.#scope;
    const stored = storedCursor(this.#scope, view);
    if (stored !== undefined && stored.fromIndex > 0) {
      const appendsBehind =
        tail.countAfter(track?.countedIndex ?? stored.fromIndex) ?? Number.POSITIVE_INFINITY;
      return { state: 'built', share: 1, sharePerMs: 0, appendsBehind, behindMs: track?.behindMs ?? 0 };
    }
    // A track that has ended its pass may scan again before it saves.
    const tracked = track && (track.readIndex > 0 ? 1 : track.progress);
    const share = Math.min(1, Math.max(0, tracked ?? (stored ? countedShare(stored, range) : 0)));
    const start = this.#starts.get(view);
    const elapsedMs = start === undefined ? 0 : clock.monotonicMs() - start.atMs;
    const sharePerMs = elapsedMs < MEASURED_MS_MIN ? 0 : Math.max(0, share - start!.share) / elapsedMs;
    const state = isWanted || stored !== undefined ? 'building' : 'unasked';
    return { state, share, sharePerMs, appendsBehind: 0, behindMs: 0 };
  }
}

/** The share of the partition's past that a cursor has passed, from 0 to 1. A scan goes in the order of the hashes. */
export function countedShare({ fromIndex, scan }: Cursor, { start, end }: KeyRange): number {
  if (scan === undefined) return fromIndex === 0 ? 0 : 1;
  return scan.last === undefined ? 0 : (customerHash('', scan.last.customerId) - start) / (end - start);
}

/** Whether the view has ended its first pass over the partition. */
export function isBuilt(scope: PartitionScope, view: Derived): boolean {
  return (storedCursor(scope, view)?.fromIndex ?? 0) > 0;
}

function storedCursor(scope: PartitionScope, view: Derived): Cursor | undefined {
  const viewId = idOf(view);
  const record = scope.checkpoints().keepers.find(({ id }) => id === viewId);
  return record && decodeCursor(record.cursor);
}

/** @param progress of the whole cluster, which a single partition does not know */
export function beingBuilt({ kind, name }: ViewName, progress?: string): RingfoldError {
  const view = isReserved(name) ? 'an internal index' : `${kind} '${name}'`;
  return new RingfoldError(
    'UNAVAILABLE',
    `${view} is still being built${progress === undefined ? '' : ` (${progress})`}; try again`,
    { retryAfterMs: RETRY_BEHIND_MS, details: { isBeingBuilt: true, ...(progress && { progress }) } },
  );
}
