import type { AdminClient, MemberList, MemberView } from '../client/admin-types.js';
import type { CallOptions } from '../client/types.js';
import { shortId } from '../core/short-id.js';
import { counted, printable } from '../lib/text/printable.js';
import { askMembers, isSick } from './status/cluster-status.js';
import { TOLERANT_MEMBERS_MIN } from './status/voter-findings.js';
import { workingMembers } from './status/working-members.js';

/** A member that has not described itself within this time is judged by gossip alone. */
const DESCRIBE_MS_MAX = 2000;

export interface DrainConfirmation {
  /** Set if the remaining cluster would not survive a failure. */
  readonly warning: string | undefined;
  readonly question: string;
}

/** What `ringfold drain` and the screen of `ringfold cluster` ask before a drain. */
export async function drainConfirmation(
  member: MemberView,
  cluster: MemberList,
  admin: AdminClient,
  { signal }: CallOptions,
): Promise<DrainConfirmation> {
  const others = workingMembers(cluster.members).filter(({ nodeId }) => nodeId !== member.nodeId);
  const views = await askMembers(others, ({ nodeId }) =>
    admin.describeNode({ nodeId, signal, deadlineMs: DESCRIBE_MS_MAX }),
  );
  // `ringfold drain` also serves old clusters, whose nodes may ignore `nodeId` and describe themselves.
  const sick = views.filter((view) => isSick(view) && view.node?.nodeId === view.member.nodeId);
  const sickIds = sick.map(({ member }) => member.nodeId);
  return {
    warning: toleranceWarning(others.length - sick.length, sickIds, cluster),
    question: `Drain node ${memberName(member)} and remove it for good?`,
  };
}

function toleranceWarning(
  left: number,
  sickIds: readonly string[],
  { replicationFactor }: MemberList,
): string | undefined {
  if (left >= TOLERANT_MEMBERS_MIN && replicationFactor >= TOLERANT_MEMBERS_MIN) return undefined;
  const reason =
    left < TOLERANT_MEMBERS_MIN
      ? `without this node, the cluster has ${counted(left, 'working node')}`
      : `each partition has only ${counted(replicationFactor, 'replica')}`;
  const sick = sickIds.map((nodeId) => ` Node ${printable(shortId(nodeId))} is sick.`).join('');
  return `warning: ${reason}, so no other node may fail.${sick}`;
}

export function memberName({ nodeId, addresses }: MemberView): string {
  return `${printable(shortId(nodeId))} (${printable(addresses.client)})`;
}
