import { shortId } from '../../core/short-id.js';
import { FOUNDING_WAIT } from '../../core/sickness.js';
import { printable } from '../../lib/text/printable.js';
import { type ClusterStatus, unsteadyIdsOf } from './cluster-status.js';
import type { Finding } from './finding.js';

const MISSED_UPGRADE =
  'it is cut off, and has missed the upgrade. If it runs an older release, start it with the new one. ' +
  'Otherwise check the network between the peer ports';

/** Nodes that run but cannot do their work, and nodes that fail again and again. */
export function healthFindings(status: ClusterStatus): Finding[] {
  const unsteadyIds = unsteadyIdsOf(status);
  return status.members.flatMap(({ member: { nodeId }, node, hasMissedUpgrade }) => {
    // A lost database has a finding of its own, which names all nodes that share the problem.
    const sicknesses = (node?.sicknesses ?? []).filter(({ cause }) => cause !== 'database_unavailable');
    const findings = sicknesses.map(
      ({ cause, message }): Finding => ({
        severity: 'problem',
        kind: 'member_sick',
        message: `node ${shortId(nodeId)} is sick: ${cause === 'cut_off' && hasMissedUpgrade ? MISSED_UPGRADE : printable(message)}`,
        nodeIds: [nodeId],
      }),
    );
    if (node?.unreadyReasons?.includes(FOUNDING_WAIT))
      findings.push({
        severity: 'problem',
        kind: 'too_few_nodes',
        message: FOUNDING_WAIT,
        nodeIds: [nodeId],
      });
    if (!unsteadyIds.has(nodeId)) return findings;
    const message = `node ${shortId(nodeId)} comes and goes, so other nodes keep its partitions for now. See its log`;
    return [...findings, { severity: 'warning', kind: 'member_unsteady', message, nodeIds: [nodeId] }];
  });
}
