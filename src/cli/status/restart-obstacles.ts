/**
 * What `ringfold status --wait` waits for. It judges two statuses in a row, because one cannot show that a replica keeps
 * up: under steady writes, each is always a few entries behind its leader.
 */
import { shortId } from '../../core/short-id.js';
import { clusterBuildsOf } from '../../core/view-builds.js';
import { printable } from '../../lib/text/printable.js';
import type { ClusterStatus } from './cluster-status.js';
import { type FindingKind, findingsOf } from './findings.js';
import { partitionNames } from './number-ranges.js';

export interface Obstacle {
  readonly message: string;
  /** Describes how far the work is. A value that the wait has not seen before counts as progress. */
  readonly progress?: string;
}

/** Other findings do not endanger a restart, and a restart is the remedy for many of them. */
const AWAITED: ReadonlySet<FindingKind> = new Set([
  'member_failed',
  'member_dead',
  'member_suspect',
  'member_silent',
  'member_sick',
  'too_few_voters',
  'replica_problem',
  'old_copies_block',
  'being_restored',
  'database_unavailable',
  'derived_being_built',
  'derived_stopped',
]);

/** @param earlier each replica must have applied what was committed then */
export function restartObstacles(status: ClusterStatus, earlier: ClusterStatus): Obstacle[] {
  const found = findingsOf(status).filter(({ kind }) => AWAITED.has(kind));
  const obstacles = [...found, ...nodeObstacles(status), ...partitionObstacles(status, earlier)];
  const { isComplete } = clusterBuildsOf(status.members.flatMap(({ node }) => node?.builds ?? []));
  return obstacles.length > 0 || isComplete ? obstacles : [{ message: 'some partitions do not answer' }];
}

/** Whether a build has counted more, or other work has reached a new stage, since the calls that have filled `seen`. */
export function hasProgressed(status: ClusterStatus, obstacles: readonly Obstacle[], seen: Set<string>) {
  const views = status.members.flatMap(({ node }) => node?.builds?.views ?? []);
  const sizeBefore = seen.size;
  for (const { name, countedHashes } of views) seen.add(`${name} ${countedHashes}`);
  for (const { progress } of obstacles) if (progress !== undefined) seen.add(progress);
  return seen.size > sizeBefore;
}

function nodeObstacles({ members }: ClusterStatus): Obstacle[] {
  return members.flatMap(({ member, node }) => {
    const name = `node ${shortId(member.nodeId)}`;
    const { unreadyReasons = [], unbuiltSegmentHashes = 0 } = node ?? {};
    const obstacles: Obstacle[] = [];
    if (member.status === 'draining') obstacles.push({ message: `${name} is leaving the cluster` });
    if (unreadyReasons.length > 0)
      obstacles.push({ message: `${name} is not ready: ${printable(unreadyReasons.join('; '))}` });
    if (unbuiltSegmentHashes > 0)
      obstacles.push({
        message: `${name} is building segments`,
        progress: `${name} ${unbuiltSegmentHashes}`,
      });
    return obstacles;
  });
}

function partitionObstacles(status: ClusterStatus, earlier: ClusterStatus): Obstacle[] {
  const [now, before] = [replicasOf(status), replicasOf(earlier)];
  const groups = Map.groupBy(status.partitions, ({ partition, leaderNodeId, placement, replicas }) => {
    if (leaderNodeId === undefined) return 'there is no leader for';
    if (replicas.length !== placement.length || replicas.some(({ nodeId }) => !placement.includes(nodeId)))
      return 'replicas are moving in';
    const own = now.get(partition) ?? [];
    const committed = Math.max(...(before.get(partition) ?? []).map(({ commitIndex }) => commitIndex));
    if (own.filter(({ appliedIndex }) => appliedIndex >= committed).length < replicas.length)
      return 'a replica is behind in';
    // Only leaders build, so a restarted node begins the builds of its new model when its partitions have returned.
    return leaderNodeId === placement[0] ? '' : 'the preferred node does not yet lead';
  });
  groups.delete('');
  return [...groups].map(([text, rows]) => ({
    message: `${text} ${partitionNames(rows.map(({ partition }) => partition))}`,
    progress: `${text} ${rows.length}`,
  }));
}

function replicasOf({ members }: ClusterStatus) {
  return Map.groupBy(
    members.flatMap(({ node }) => node?.replicas ?? []),
    ({ partition }) => partition,
  );
}
