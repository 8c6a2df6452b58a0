import type { ConfigurationChange, Replica, ReplicaId } from '../raft/types.js';
import { Group, type GroupView, quorumOf } from './group-view.js';

export type Step = ConfigurationChange | { readonly kind: 'transfer_leadership'; readonly to: ReplicaId };

/**
 * Time for which the preferred owner must be fit before it gets the leadership. Otherwise a flapping node would take
 * leaderships with it each time it fails.
 */
export const LEADERSHIP_SETTLE_MS = 5_000;

/**
 * Returns the leader's next safe step from its configuration towards the placement, or undefined if there is none now.
 * The same view gives the same step, and the steps end if all nodes are healthy.
 *
 * Each step keeps these rules:
 * - The new configuration has a live quorum. If a quorum of n voters is live, this holds after promoting a live
 * learner, removing a voter that is not live, or removing any voter when n is even. Removing a live voter when n is odd
 * needs a check.
 * - A failure never removes a vote. A voter leaves only if as many remain as the placement wants, or if it is
 * quarantined and must make way for its successor on the same node.
 * - A voter is therefore replaced by promoting the new one first. Three of four must then agree, which tolerates one
 * failure, as two of three did. Demoting first would leave two voters that must both be live.
 * - An even number of voters tolerates no more failures than one fewer. A step leads there only if the next step can
 * follow at once. The exception is a second voter, without which a write would be acknowledged from one disk.
 * - Two voters need each other, so a group that should have two gets there only while both are fit.
 * - The leader never removes its own vote. It hands over first.
 */
export function nextStep(view: GroupView): Step | undefined {
  if (view.isChangePending || !view.hasCommittedInTerm) return undefined;
  const group = new Group(view);
  // No member is active.
  if (group.wanted.voters.length === 0) return undefined;
  // Without a live quorum nothing can commit, and a change could only do harm.
  if (group.liveCount(group.voters) < quorumOf(group.voters.length)) return undefined;
  return (
    dropLearner(group) ??
    dropQuarantinedVoter(group) ??
    changeVoters(group) ??
    (view.movesAllowed ? addLearner(group) : undefined) ??
    handToPreferred(group, view)
  );
}

/** Returns the replica that should take over the leadership and could. `nextStep` needs to know since when. */
export function preferredLeader(view: GroupView): ReplicaId | undefined {
  return new Group(view).preferredSuccessor?.id;
}

/** Returns a replica that could take over the leadership now, or undefined if there is none. */
export function successorOf(view: GroupView): ReplicaId | undefined {
  return new Group(view).bestSuccessor?.id;
}

function dropLearner(group: Group): Step | undefined {
  const { voters, learners } = group.wanted;
  const dropped = group.learners.find(
    (learner) =>
      group.isQuarantined(learner) || !(voters.includes(learner.nodeId) || learners.includes(learner.nodeId)),
  );
  return dropped && { kind: 'remove', replica: dropped.id };
}

/** Removes a quarantined voter. That is safe: it is not live, so the live voters remain a quorum without it. */
function dropQuarantinedVoter(group: Group): Step | undefined {
  const dropped = group.voters.filter((voter) => group.isQuarantined(voter));
  const other = dropped.find(({ id }) => id !== group.leader);
  if (other !== undefined) return { kind: 'remove', replica: other.id };
  return dropped.length === 0 ? undefined : handToBest(group);
}

function changeVoters(group: Group): Step | undefined {
  const [count, target] = [group.voters.length, group.wanted.voters.length];
  if (count > target) return mayShrink(group) ? dropLeaving(group) : undefined;
  const ready = group.readyLearners;
  if (count === target) {
    if (ready.length === 0 || group.leaving.length === 0) return undefined;
    return handOverEarly(group) ?? { kind: 'promote', replica: ready[0]!.id };
  }
  // From three on, an odd number of voters grows by two, one directly after the other.
  const enough = count === 1 || count % 2 === 0 ? 1 : 2;
  return ready.length < enough ? undefined : { kind: 'promote', replica: ready[0]!.id };
}

function mayShrink(group: Group): boolean {
  const { voters, leaving, wanted } = group;
  if (voters.length % 2 === 0) return true;
  if (voters.length > 3 || wanted.voters.length !== 2) return mayLoseTwo(group);
  return voters.every((voter) => voter === leaving[0] || group.isFit(voter));
}

/**
 * Whether an odd number of voters may now shrink by two, one after the other. It may not if a remaining voter has
 * failed and the group would tolerate fewer failures than now. Voters that are not live leave first, so a quorum is
 * live in between too.
 */
function mayLoseTwo(group: Group): boolean {
  const { voters, leaving } = group;
  const remaining = voters.length - 2;
  const live = group.liveCount(voters);
  const toleratedNow = live - quorumOf(voters.length);
  const toleratedThen = live - group.liveCount(leaving.slice(0, 2)) - quorumOf(remaining);
  const toleratedAtMost = remaining - quorumOf(remaining);
  return toleratedThen >= Math.min(toleratedNow, toleratedAtMost);
}

/** Drops the first leaving voter. The leader hands over instead. */
function dropLeaving(group: Group): Step | undefined {
  const leaving = group.leaving[0];
  if (leaving === undefined) return undefined;
  if (leaving.id === group.leader) return handToBest(group);
  const learns = group.wanted.learners.includes(leaving.nodeId);
  return { kind: learns ? 'demote' : 'remove', replica: leaving.id };
}

/**
 * If only the leader is leaving and the preferred owner can lead, hands over before the group gets another voter.
 */
function handOverEarly(group: Group): Step | undefined {
  const isLeaderAlone = group.leaving.length === 1 && group.leaving[0]!.id === group.leader;
  return isLeaderAlone ? handTo(group.preferredSuccessor) : undefined;
}

function addLearner(group: Group): Step | undefined {
  const nodeId = [...group.wanted.voters, ...group.wanted.learners].find(
    (wanted) => group.replicaOn(wanted) === undefined && group.isNodeWell(wanted),
  );
  return nodeId === undefined ? undefined : { kind: 'add_learner', nodeId };
}

function handToPreferred(group: Group, { preferredSinceMs, nowMs }: GroupView): Step | undefined {
  if (preferredSinceMs === undefined || nowMs - preferredSinceMs < LEADERSHIP_SETTLE_MS) return undefined;
  return handTo(group.preferredSuccessor);
}

function handToBest(group: Group): Step | undefined {
  return handTo(group.bestSuccessor);
}

function handTo(successor: Replica | undefined): Step | undefined {
  return successor && { kind: 'transfer_leadership', to: successor.id };
}
