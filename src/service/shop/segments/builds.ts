/** When a partition must evaluate all its persons, and which changes are then backfills. */
import { RingfoldError } from '../../../core/errors.js';
import type { KeyRange } from '../../../core/key-range.js';
import type { Backfill } from '../../../core/shop/segment-trigger.js';
import type { Definition, Definitions } from '../../../features/segments/definitions.js';
import type { MembershipTimes } from '../../../features/segments/membership-plan.js';
import type { Build, Gap, Progress } from './segments-checkpoint.js';

/** A partition learns of a definition within this time, unless it has no leader. */
const NOTICE_MS = 2000;
/**
 * The furthest that a partition's member lists are assumed to lag. An older `asOfMs` proves no lag, because an idle
 * partition saves nothing.
 */
const BEHIND_MS_MAX = 60_000;

/**
 * Begins the build that the definitions call for. Each evaluation covers all segments, so a new definition joins a build
 * that is under way, and gets the hashes that it has missed afterwards. Another model begins the build again.
 * `built` is a new object if the change must be saved before anybody is evaluated.
 */
export function withNeededBuild(progress: Progress, definitions: Definitions, nowMs: number): Progress {
  const { segments, modelFingerprint } = definitions;
  const target = progress.building ?? progress.built;
  const isOtherModel = target.modelFingerprint !== modelFingerprint;
  const isResumed = (segment: Definition) =>
    !hasFailed(segment) && (isOtherModel || isOpen(gapOf(segment, progress)));
  const isStopped = (segment: Definition) => hasFailed(segment) && !isOpen(gapOf(segment, progress));
  const isVoid = isOtherModel || segments.some(isResumed);

  let { built, building } = progress;
  if (isVoid || segments.some(isStopped)) {
    const gaps = segments.flatMap((segment): Gap | never[] => {
      const known = gapOf(segment, progress);
      const fromMs = known?.fromMs ?? Math.max(progress.asOfMs, nowMs - BEHIND_MS_MAX);
      const open = { revision: segment.revision, fromMs };
      if (hasFailed(segment)) return open;
      return isResumed(segment) ? { ...open, toMs: nowMs } : (known ?? []);
    });
    // Clear the fingerprint when a build starts over. Half-built lists match no model, not even the earlier one if it
    // comes back.
    built = { ...built, modelFingerprint: isVoid ? '' : built.modelFingerprint, gaps };
  }
  const revision = Math.max(...segments.map((segment) => segment.revision));
  if (isVoid || (building?.next ?? target).revision < revision) {
    const fresh = { revision, modelFingerprint, beganAtMs: nowMs, nextHash: 0 };
    building = isVoid || building === undefined ? fresh : joined(building, fresh);
  }
  return { ...progress, built, building };
}

function joined(running: Build, fresh: Build): Build {
  // A build that stops short of the partition's end leaves the next one a whole pass.
  if (running.endHash !== undefined) return { ...running, next: fresh };
  return running.nextHash === 0 ? fresh : { ...running, next: { ...fresh, endHash: running.nextHash } };
}

/** Reports the share that each build has covered as if it lay at the start of the range. */
export function buildReport(building: Build | undefined, { start, end }: KeyRange) {
  if (building === undefined) return { nextHash: start };
  const inRange = (hash = end) => Math.min(end, Math.max(start, hash));
  const { revision, nextHash, endHash, next } = building;
  const reached = inRange(inRange(nextHash) + end - inRange(endHash));
  if (next === undefined) return { nextHash: reached };
  return {
    nextHash: inRange(start + reached - inRange(next.endHash)),
    earlierRevision: revision,
    earlierNextHash: reached,
  };
}

export function withFinishedBuild(progress: Progress): Progress {
  const { revision, modelFingerprint, next } = progress.building!;
  const open = progress.built.gaps?.filter(isOpen) ?? [];
  const built = { revision, modelFingerprint, gaps: open.length > 0 ? open : undefined };
  return { ...progress, built, building: next };
}

/**
 * Returns the time up to which a change of a membership is a backfill. The stored membership may come from an earlier
 * condition or model, and a different result for the time that it covers is not the person's doing. Undefined if it
 * already comes from the current ones.
 */
export function buildBackfill(
  segment: Definition,
  { lastChangeMs, pendingSinceMs }: MembershipTimes,
  progress: Progress,
  { nowMs, restoredAtMs }: { nowMs: number; restoredAtMs: number },
): Backfill | undefined {
  const { revision, definedAtMs } = segment;
  const { built, building } = progress;
  const gap = gapOf(segment, progress);
  let coveredMs: number;
  if (built.revision < revision) {
    // A definition is older than its build if an import has brought it from another cluster.
    const own = [building, building?.next].find((build) => build && build.revision >= revision);
    coveredMs = (own?.beganAtMs ?? nowMs) - NOTICE_MS;
  } else if (gap !== undefined) coveredMs = Math.min(gap.fromMs, pendingSinceMs - 1);
  else return undefined;
  const untilMs = Math.max(coveredMs, definedAtMs, restoredAtMs);
  if (lastChangeMs > Math.max(untilMs, gap?.toMs ?? 0)) return undefined;
  const cause = built.revision === -1 && restoredAtMs >= definedAtMs ? 'restore' : 'definition';
  return { cause, untilMs: Math.max(untilMs, lastChangeMs) };
}

function hasFailed({ predicate }: Definition): boolean {
  return predicate instanceof RingfoldError;
}

function gapOf({ revision }: Definition, { built }: Progress): Gap | undefined {
  return built.gaps?.find((gap) => gap.revision === revision);
}

function isOpen(gap: Gap | undefined): boolean {
  return gap !== undefined && gap.toMs === undefined;
}
