import type { WantedReplicas } from './placement.js';
import type { ClusterRecord, Member } from './record.js';

/**
 * Chooses the voters of the cluster group: one for up to two members, three for three or four, and five for more. All
 * other members are learners unless they are dead. Voters are chosen by seniority and spread over zones. A new node
 * therefore changes the voters only if it adds a zone or raises their number, and the founder votes until it leaves.
 *
 * Dead members count towards the number of voters, and keep any vote that no active member can take. A failure alone
 * never reduces the number of votes.
 */
export function clusterGroupPlacement(record: ClusterRecord): WantedReplicas {
  const active = record.members.filter((member) => member.status === 'active');
  const dead = record.members.filter((member) => member.status === 'dead');
  const count = active.length === 0 ? 0 : voterCount(active.length + dead.length);
  const living = spreadOverZones(active.sort(bySeniority), Math.min(count, active.length));
  const voters = [...living, ...dead.sort(bySeniority).slice(0, count - living.length)];
  const learners = record.members.filter(
    (member) => (member.status === 'active' || member.status === 'draining') && !voters.includes(member),
  );
  return { voters: voters.map(nodeIdOf), learners: learners.map(nodeIdOf) };
}

function voterCount(activeCount: number): number {
  if (activeCount >= 5) return 5;
  if (activeCount >= 3) return 3;
  return Math.min(1, activeCount);
}

/** Repeatedly picks the first member from the zones that have the fewest chosen members. */
function spreadOverZones(members: readonly Member[], count: number): Member[] {
  const chosen: Member[] = [];
  while (chosen.length < count) {
    const inZoneOf = ({ zone }: Member) =>
      zone === '' ? 0 : chosen.filter((one) => one.zone === zone).length;
    const left = members.filter((member) => !chosen.includes(member));
    const fewest = Math.min(...left.map(inZoneOf));
    chosen.push(left.find((member) => inZoneOf(member) === fewest)!);
  }
  return chosen;
}

function bySeniority(one: Member, other: Member): number {
  return one.joinedAtIndex - other.joinedAtIndex || (one.nodeId < other.nodeId ? -1 : 1);
}

function nodeIdOf({ nodeId }: Member): string {
  return nodeId;
}
