import { shortId } from '../../core/short-id.js';
import type { ClusterStatus, MemberStatusView } from './cluster-status.js';
import type { Finding } from './finding.js';
import { partitionNames } from './number-ranges.js';

/** The effects of data directories that are old copies. Such a node's own state is one of the sicknesses. */
export function oldCopyFindings(status: ClusterStatus): Finding[] {
  return [...blocked(status), ...status.members.flatMap(rolledBack)];
}

/** Old replicas are replaced by a leader, so they stay for as long as their group cannot elect one. */
function blocked({ members, partitions }: ClusterStatus): Finding[] {
  const nodeIds = members.filter(isOldCopy).map(({ member }) => member.nodeId);
  if (nodeIds.length === 0) return [];
  const silentIds = members.filter(({ node }) => node === undefined).map(({ member }) => member.nodeId);
  const outIds = new Set([...nodeIds, ...silentIds]);
  const lacksMajority = (ids: readonly string[]) =>
    2 * ids.filter((id) => outIds.has(id)).length >= ids.length;
  const isBlocked = partitions.some(({ replicas, placement }) => {
    const voters = replicas.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId);
    return lacksMajority(voters.length > 0 ? voters : placement);
  });
  const activeIds = members.flatMap(({ member }) => (member.status === 'active' ? member.nodeId : []));
  if (!isBlocked && !lacksMajority(activeIds)) return [];
  const current = members.find((view) => view.node !== undefined && !isOldCopy(view));
  const hint =
    current === undefined ? '' : `. That of node ${shortId(current.member.nodeId)} is not known to be old`;
  const message =
    `no majority is left to replace the old data of ${nodeIds.length === 1 ? 'node' : 'nodes'} ` +
    `${nodeIds.map(shortId).join(', ')}. Start the nodes that are down, or put the current data directories back. ` +
    `If those are gone for good, stop all nodes, and run \`ringfold recover --force-new-cluster\` on the newest directory${hint}`;
  return [{ severity: 'problem', kind: 'old_copies_block', message, nodeIds }];
}

function isOldCopy({ node }: MemberStatusView): boolean {
  return node?.sicknesses?.some(({ cause }) => cause === 'old_copy') === true;
}

function rolledBack({ member: { nodeId }, node }: MemberStatusView): Finding[] {
  const partitions = node?.rolledBackPartitions ?? [];
  if (partitions.length === 0) return [];
  const missing = partitions.filter(
    (number) => !node!.replicas.some(({ partition }) => partition === number),
  );
  const advice =
    missing.length === 0
      ? 'Repeat them, or restore a backup'
      : `The copy lacks ${partitionNames(missing)}, so restore a backup into a new cluster`;
  const message =
    `node ${shortId(nodeId)} was started on an old copy of its data directory, and is the only voter of ` +
    `${partitionNames(partitions)}. Later writes there are lost, removals included. ${advice}`;
  return [{ severity: 'warning', kind: 'rolled_back', message, nodeIds: [nodeId] }];
}
