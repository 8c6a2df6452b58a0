import type { ClusterRecord, Member } from './cluster-record.js';
import { voterCountOf, type WantedReplicas } from './placement.js';
import { zoneOf } from './zones.js';

/**
 * Chooses the voters of the cluster group: as many as a partition has for up to two members, three for three or four,
 * and five for more. All other members are learners unless they are dead. Voters are chosen by seniority and spread over
 * zones. A new node therefore changes the voters only if it adds a zone or raises their number, and the founder votes
 * until it leaves.
 *
 * Dead members count towards the number of voters, and keep any vote that no active member can take. A failure alone
 * never reduces the number of votes.
 */
export function clusterGroupPlacement(record: ClusterRecord): WantedReplicas {
  const members = record.members.map((member) => ({ ...member, zone: zoneOf(member) }));
  const active = members.filter((member) => member.status === 'active');
  const dead = members.filter((member) => member.status === 'dead');
  const count = active.length === 0 ? 0 : voterCount(record, [...active, ...dead]);
  const living = spreadOverZones(active.sort(bySeniority), Math.min(count, active.length));
  const voters = [...living, ...dead.sort(bySeniority).slice(0, count - living.length)];
  const learners = members.filter(
    (member) => (member.status === 'active' || member.status === 'draining') && !voters.includes(member),
  );
  return { voters: voters.map(nodeIdOf), learners: learners.map(nodeIdOf) };
}

function voterCount(record: ClusterRecord, members: readonly Member[]): number {
  if (members.length < 3) return voterCountOf(Math.min(members.length, record.replicationFactor));
  return members.length < 5 || areThreeSafer(record, members) ? 3 : 5;
}

/**
 * Whether three voters would survive the loss of any zone, while five would not. With zones of 3, 1 and 1 nodes, five
 * voters have their majority in one zone. Partitions of three replicas survive the loss of that zone, so the record
 * must too.
 */
function areThreeSafer({ replicationFactor }: ClusterRecord, members: readonly Member[]): boolean {
  if (replicationFactor !== 3) return false;
  return (
    hasMajorityInOneZone(spreadOverZones(members, 5)) && !hasMajorityInOneZone(spreadOverZones(members, 3))
  );
}

function hasMajorityInOneZone(voters: readonly Member[]): boolean {
  return voters.some((voter) => 2 * countInZoneOf(voter, voters) > voters.length);
}

function countInZoneOf({ zone }: Member, members: readonly Member[]): number {
  return members.filter((member) => member.zone === zone).length;
}

/** Repeatedly picks the first member from the zones that have the fewest chosen members. */
function spreadOverZones(members: readonly Member[], count: number): Member[] {
  const chosen: Member[] = [];
  while (chosen.length < count) {
    const inZoneOf = (member: Member) => countInZoneOf(member, chosen);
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
