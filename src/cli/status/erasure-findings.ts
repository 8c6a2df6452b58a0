import { shortId } from '../../core/short-id.js';
import { sizeText } from '../../lib/numbers/byte-size.js';
import { ageText } from '../../lib/time/duration.js';
import type { ClusterStatus, MemberStatusView } from './cluster-status.js';
import type { Finding, FindingKind } from './finding.js';

/** A node that spends a larger share of its time on erasure gets a warning. */
const BUSY_SHARE_MAX = 0.1;

/** Reports nodes that erase late or at a high cost. These are warnings, because such a node serves and goes on erasing. */
export function erasureFindings({ members }: ClusterStatus): Finding[] {
  return members.flatMap((view) => {
    const messages: [FindingKind, string | undefined][] = [
      ['erasure_late', lateText(view)],
      ['erasure_busy', busyText(view)],
      ['manifest_overgrown', manifestText(view)],
    ];
    const { nodeId } = view.member;
    return messages.flatMap(([kind, text]): Finding | [] =>
      text === undefined
        ? []
        : { severity: 'warning', kind, message: `node ${shortId(nodeId)} ${text}`, nodeIds: [nodeId] },
    );
  });
}

function lateText({ node }: MemberStatusView): string | undefined {
  if (node?.erasure === undefined) return undefined;
  const { oldestAgeMs, withinMs } = node.erasure;
  if (oldestAgeMs <= withinMs) return undefined;
  const [place, remedy] = node.database
    ? ["PostgreSQL's rows", "Check the database's load and the node's log"]
    : ['its files', "Let a running backup or copy end, and check the node's disk and log"];
  return (
    `erases late: data that was removed or redacted ${ageText(oldestAgeMs)} ago is still in ${place}, ` +
    `and --erase-within-ms is ${ageText(withinMs)}. ${remedy}. If this keeps happening, raise --erase-within-ms`
  );
}

function busyText({ node }: MemberStatusView): string | undefined {
  // PostgreSQL only deletes rows, so fewer rounds would save no work.
  if (node?.erasure === undefined || node.database) return undefined;
  const { busyMs, measuredMs, withinMs } = node.erasure;
  if (busyMs <= BUSY_SHARE_MAX * measuredMs) return undefined;
  return (
    `has spent ${Math.ceil((100 * busyMs) / measuredMs)} % of the last ${ageText(measuredMs)} on erasure. ` +
    `Raise --erase-within-ms from ${ageText(withinMs)}, and ask for fewer receipts, so that more removals share a round`
  );
}

function manifestText({ node }: MemberStatusView): string | undefined {
  if (node?.overgrownManifestBytes === undefined) return undefined;
  return (
    `cannot shrink LevelDB's MANIFEST file, which has grown to ${sizeText(node.overgrownManifestBytes)}: ` +
    'its disk is nearly full, or its reads never pause. Free some space if needed, and restart the node'
  );
}
