import { isReserved } from '../../core/reserved-names.js';
import { byProgress, clusterBuildsOf, type ViewBuild, viewsText } from '../../core/view-builds.js';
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

export function buildsOf({ members }: ClusterStatus): readonly ViewBuild[] {
  return clusterBuildsOf(members.flatMap(({ node }) => node?.builds ?? [])).builds;
}
