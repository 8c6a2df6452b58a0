/**
 * How far the builds of indexes and projections are in the whole cluster. Each node reports on the partitions that it
 * leads. `status`, refusals and waiting commands all add those reports up here, and take their words from here.
 */
import { HASH_SPACE_SIZE } from './hash.js';
import type { KeyRange } from './key-range.js';
import { isBuiltInViewVersion } from './model/built-in-versions.js';
import { isReserved } from './reserved-names.js';

export interface ViewName {
  readonly kind: 'index' | 'projection';
  readonly name: string;
  readonly version: number;
}

/** A node's indexes and projections in the partitions that it leads. */
export interface NodeBuilds {
  readonly ranges: readonly KeyRange[];
  /** Every view of the node's model, whether it is built or not. */
  readonly views: readonly NodeBuild[];
}

export interface NodeBuild extends ViewName {
  /** Reports, webhooks or removals search it, so the store is not ready without it. */
  readonly isNeeded: boolean;
  /** The part of the ranges whose past is counted, in hashes. */
  readonly countedHashes: number;
  readonly isBuilding: boolean;
  /** It is built, but so far behind that a query may be refused. */
  readonly isCatchingUp: boolean;
  /** It cannot go on until an operator acts. */
  readonly hasStopped: boolean;
  /** The estimated time until the build ends. 0 if there is no estimate. */
  readonly leftMs: number;
}

/** A view that does not answer in all partitions yet. */
export interface ViewBuild extends ViewName {
  /** Reports, webhooks or removals search it, so the store is not ready without it. */
  readonly isNeeded: boolean;
  readonly state: 'building' | 'catching_up' | 'stopped';
  /** The share of the cluster's key range that is counted. It is at most 99. */
  readonly percent: number;
  /** The estimated time until the build ends. Absent until there is an estimate. */
  readonly leftMs?: number;
}

export interface ClusterBuilds {
  /** Whether every partition was reported. The others count as not begun. */
  readonly isComplete: boolean;
  /** Leaves out a view that waits for its first query. */
  readonly builds: readonly ViewBuild[];
}

export function clusterBuildsOf(nodes: readonly NodeBuilds[]): ClusterBuilds {
  const leaders = nodes.filter(({ ranges }) => ranges.length > 0);
  const ranges = leaders.flatMap((node) => node.ranges).sort((a, b) => a.start - b.start);
  const isComplete =
    ranges[0]?.start === 0 &&
    ranges.every(({ end }, at) => end === (ranges[at + 1]?.start ?? HASH_SPACE_SIZE));
  const reported = leaders.flatMap(({ views }) => views);
  const builds = [...Map.groupBy(reported, keyOfView).values()].flatMap((parts): ViewBuild[] => {
    const { kind, name, version } = parts[0]!;
    const isNeeded = parts.some((part) => part.isNeeded);
    const isEverywhere = parts.length === leaders.length;
    const state = stateOf(parts, isNeeded && !isEverywhere);
    if (state === undefined) return [];
    const countedHashes = parts.reduce((sum, part) => sum + part.countedHashes, 0);
    const percent = Math.min(99, Math.floor((100 * countedHashes) / HASH_SPACE_SIZE));
    // Nodes build side by side, so the slowest decides.
    const timesMs = parts.filter((part) => part.isBuilding).map((part) => part.leftMs);
    const hasEstimate = state === 'building' && isComplete && isEverywhere && !timesMs.includes(0);
    return [
      { kind, name, version, isNeeded, state, percent, ...(hasEstimate && { leftMs: Math.max(...timesMs) }) },
    ];
  });
  return { isComplete, builds };
}

/** Whether the view would answer at once in every partition. */
export function isBuiltEverywhere(nodes: readonly NodeBuilds[], view: ViewName): boolean {
  const parts = nodes.flatMap(({ views }) => views).filter((part) => keyOfView(part) === keyOfView(view));
  const countedHashes = parts.reduce((sum, part) => sum + part.countedHashes, 0);
  const isCounted = clusterBuildsOf(nodes).isComplete && countedHashes === HASH_SPACE_SIZE;
  return isCounted && stateOf(parts, false) === undefined;
}

/** @param isMissed a leader's model lacks a view that writes need */
function stateOf(parts: readonly NodeBuild[], isMissed: boolean): ViewBuild['state'] | undefined {
  if (isMissed || parts.some((part) => part.hasStopped)) return 'stopped';
  if (parts.some((part) => part.isBuilding)) return 'building';
  return parts.some((part) => part.isCatchingUp) ? 'catching_up' : undefined;
}

export function keyOfView({ kind, name, version }: ViewName): string {
  return `${kind}/${name}/${version}`;
}

/** Whether the author's views, and the indexes that writes need, answer in every partition. */
export function isReady({ isComplete, builds }: ClusterBuilds): boolean {
  return isComplete && !builds.some(delaysReadiness);
}

/** The other built-in views begin at their first query, or have an earlier version that answers meanwhile. */
export function delaysReadiness({ isNeeded, version }: ViewBuild): boolean {
  return isNeeded || !isBuiltInViewVersion(version);
}

type Progress = Pick<ViewBuild, 'state' | 'percent' | 'leftMs'>;

/** `42 %, about 3 min left`. */
export function progressText(build: Progress): string {
  const parts = [build.state === 'building' && `${build.percent} %`, outlookText(build)];
  return parts.filter(Boolean).join(', ');
}

/** The progress without its percentage. Empty while there is no estimate. */
export function outlookText({ state, leftMs }: Progress): string {
  if (state !== 'building') return state === 'stopped' ? 'stopped' : 'catching up with the latest events';
  return leftMs === undefined ? '' : `about ${roughTime(leftMs)} left`;
}

function roughTime(durationMs: number): string {
  const seconds = Math.ceil(durationMs / 5000) * 5;
  if (seconds < 90) return `${seconds} s`;
  return seconds < 90 * 60 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3600).toFixed(1)} h`;
}

/** Groups builds by their progress, so views that share a pass are named together. */
export function byProgress(builds: readonly ViewBuild[]): [progress: string, builds: ViewBuild[]][] {
  return [...Map.groupBy(builds, progressText)];
}

/** `indexes 'email' and 'order' (42 %); projection 'sales' version 2 (0 %)`. */
export function buildsText(builds: readonly ViewBuild[]): string {
  return byProgress(builds)
    .map(([progress, views]) => `${viewsText(views).text} (${progress})`)
    .join('; ');
}

/** Names views for users. Reserved indexes get no name, because nobody can search them. */
export function viewsText(views: readonly ViewName[]): { text: string; isPlural: boolean } {
  const named = views.filter(({ name }) => !isReserved(name));
  if (named.length === 0)
    return { text: views.length > 1 ? 'internal indexes' : 'an internal index', isPlural: views.length > 1 };
  const kinds = [...Map.groupBy(named, ({ kind }) => kind)].map(([kind, own]) => {
    const names = own.map(({ name, version }) =>
      isBuiltInViewVersion(version) ? `'${name}'` : `'${name}' version ${version}`,
    );
    const last = names.pop();
    return names.length === 0 ? `${kind} ${last}` : `${PLURALS[kind]} ${names.join(', ')} and ${last}`;
  });
  return { text: kinds.join(', and '), isPlural: named.length > 1 };
}

const PLURALS = { index: 'indexes', projection: 'projections' } as const;
