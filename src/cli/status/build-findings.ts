import { isReserved } from '../../core/reserved-names.js';
import {
  byProgress,
  clusterBuildsOf,
  keyOfView,
  type NodeBuilds,
  type ViewBuild,
  type ViewName,
  viewsText,
} from '../../core/view-builds.js';
import type { ClusterStatus } from './cluster-status.js';
import type { Finding } from './finding.js';

/** One warning for each pass. A view that has stopped has a finding of another kind. */
export function buildFindings(status: ClusterStatus): Finding[] {
  const running = buildsOf(status).filter(({ state }) => state !== 'stopped');
  return byProgress(running).map(([progress, builds]) => {
    const { text, isPlural } = viewsText(builds);
    const { state, percent, leftMs } = builds[0]!;
    const doing = state === 'building' ? `being built: ${progress}` : progress;
    const views = builds.filter(({ name }) => !isReserved(name)).map(({ kind, name }) => ({ kind, name }));
    return {
      severity: 'warning',
      kind: 'derived_being_built',
      message: `${text} ${isPlural ? 'are' : 'is'} ${doing}`,
      build: { views, percent, leftMs },
    };
  });
}

export function buildsOf(status: ClusterStatus): readonly ViewBuild[] {
  const nodes = status.members.flatMap(({ node }) => node ?? []);
  const reported = nodes.flatMap((node): readonly ViewName[] => node.builds?.views ?? node.derived);
  const views = [...new Map(reported.map((view) => [keyOfView(view), view])).values()];
  return clusterBuildsOf(nodes.map((node) => node.builds ?? olderReport(node, views, status))).builds;
}

/** An older node lists only unfinished views, so the others count as built there. */
function olderReport(
  { nodeId, derived }: NonNullable<ClusterStatus['members'][number]['node']>,
  views: readonly ViewName[],
  { partitions }: ClusterStatus,
): NodeBuilds {
  const ranges = partitions
    .filter(({ leaderNodeId }) => leaderNodeId === nodeId)
    .map(({ start, end }) => ({ start, end }));
  const hashes = ranges.reduce((sum, { start, end }) => sum + end - start, 0);
  const unknown = { isNeeded: false, isCatchingUp: false, hasStopped: false, leftMs: 0 };
  return {
    ranges,
    views: views.map((view) => {
      const { countedPercent = 100 } = derived.find((one) => keyOfView(one) === keyOfView(view)) ?? {};
      return {
        ...view,
        ...unknown,
        countedHashes: (hashes * countedPercent) / 100,
        isBuilding: countedPercent < 100,
      };
    }),
  };
}
