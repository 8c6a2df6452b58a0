import { clockOffsetText } from '../../core/clock-offset.js';
import { shortId } from '../../core/short-id.js';
import type { ClusterStatus } from './cluster-status.js';
import type { Finding } from './finding.js';

/** Nodes whose clocks differ from those of the others. */
export function clockFindings({ members }: ClusterStatus): Finding[] {
  return members.flatMap(({ member: { nodeId }, node }): Finding[] => {
    if (node?.clockOffset === undefined) return [];
    const message = clockOffsetText(`node ${shortId(nodeId)}`, node.clockOffset);
    return [{ severity: 'warning', kind: 'clock_wrong', message, nodeIds: [nodeId] }];
  });
}
