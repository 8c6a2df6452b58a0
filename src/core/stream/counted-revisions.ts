/**
 * Totals that customers share keep removed events. So a removal records which events each projection had counted, and a
 * restore of the customer marks them (docs/internals/decisions/0102-a-restored-event-keeps-its-identity.md).
 */
import type { CheckpointRecord } from './checkpoints.js';

/** One build of a projection. A projection that is dropped and built again has the same id, but another number. */
export type ProjectionBuild = Pick<CheckpointRecord, 'id' | 'number' | 'isRestored'>;

/** Takes the place of a build's number after the restore of a whole backup, which numbers the checkpoints anew. */
export const RESTORED_BUILD = 0;

export interface RevisionRange {
  readonly start: number;
  readonly end: number;
}

/** What the projections had counted of the removed events of one stream. Nothing is known outside its own range. */
export interface CountedStream extends RevisionRange {
  readonly aggregateType: string;
  /** A build has several ranges only if it has missed events between them. */
  readonly ranges: readonly (ProjectionBuild & RevisionRange)[];
}

/** A projection has the first `eventCount` events of a commit in its totals. */
export interface CountedEvents extends ProjectionBuild {
  readonly eventCount: number;
}

/**
 * Adds a removal to the record of a stream.
 * @param removed the revisions since the stream's previous removal
 * @param projections all that are stored, each with the first revision that it has not counted. Others are forgotten.
 */
export function withCounted(
  before: CountedStream | undefined,
  removed: Omit<CountedStream, 'ranges'>,
  projections: readonly (ProjectionBuild & { readonly end: number })[],
): CountedStream {
  const ranges = projections.flatMap((projection) => {
    const { id, number, end } = projection;
    const own = rangesOf(before, projection).map((range) => ({ ...range, number }));
    if (end <= removed.start) return own;
    const start = own.at(-1)?.end === removed.start ? own.pop()!.start : removed.start;
    return [...own, { id, number, start, end }];
  });
  return { ...removed, start: before?.end === removed.start ? before.start : removed.start, ranges };
}

/**
 * Returns the projections that had counted events of a commit.
 * @param firstRevisions where the commit was stored before each of its removals
 */
export function countedEventsOf(
  stream: CountedStream | undefined,
  projections: readonly ProjectionBuild[],
  firstRevisions: readonly number[],
  eventCountMax: number,
): CountedEvents[] {
  return projections.flatMap((projection) => {
    const { id, number } = projection;
    const counts = rangesOf(stream, projection).flatMap((range) =>
      firstRevisions.filter((first) => isWithin(range, first)).map((first) => range.end - first),
    );
    return counts.length === 0
      ? []
      : { id, number, eventCount: Math.min(eventCountMax, Math.max(...counts)) };
  });
}

/** Whether a projection had counted the event at this revision before its removal. */
export function hadCounted(
  stream: CountedStream | undefined,
  build: ProjectionBuild,
  revision: number,
): boolean {
  return rangesOf(stream, build).some((range) => isWithin(range, revision));
}

export function isWithin(range: RevisionRange | undefined, revision: number): boolean {
  return range !== undefined && range.start <= revision && revision < range.end;
}

export function rangesOf(stream: CountedStream | undefined, { id, number, isRestored }: ProjectionBuild) {
  return (stream?.ranges ?? []).filter(
    (range) =>
      range.id === id && (range.number === number || (isRestored && range.number === RESTORED_BUILD)),
  );
}
