import { FEATURE_LEVELS } from '../feature-levels.js';
import type { ClusterRecord, Member } from './cluster-record.js';
import { voterCountOf, type WantedReplicas } from './placement.js';
import { hostOf, type Site, spreadOver, zoneOf } from './zones.js';

/**
 * Chooses the voters of the cluster group: as many as a partition has for up to two members, three for three or four,
 * and five for more. All other members are learners unless they are dead. Voters are chosen by seniority and spread over
 * zones and their hosts. A new node therefore changes the voters only if it adds one of these or raises their number,
 * and the founder votes until it leaves.
 *
 * Dead members count towards the number of voters, and keep any vote that no active member can take. A failure alone
 * never reduces the number of votes.
 */
export function clusterGroupPlacement(record: ClusterRecord): WantedReplicas {
  const hostIn = record.featureLevel >= FEATURE_LEVELS.evenReplicas ? hostOf : () => undefined;
  const members = record.members.map((member) => ({ ...member, zone: zoneOf(member), host: hostIn(member) }));
  const active = members.filter((member) => member.status === 'active');
  const dead = members.filter((member) => member.status === 'dead');
  const count = active.length === 0 ? 0 : voterCount(record, [...active, ...dead]);
  const living = spreadOver(active.sort(bySeniority), Math.min(count, active.length));
  const voters = [...living, ...dead.sort(bySeniority).slice(0, count - living.length)];
  const learners = members.filter(
    (member) => (member.status === 'active' || member.status === 'draining') && !voters.includes(member),
  );
  return { voters: voters.map(nodeIdOf), learners: learners.map(nodeIdOf) };
}

function voterCount(record: ClusterRecord, members: readonly Site[]): number {
  if (members.length < 3) return voterCountOf(Math.min(members.length, record.replicationFactor));
  return members.length < 5 || areThreeSafer(record, members) ? 3 : 5;
}

/**
 * Whether three voters would survive the loss of any zone or host, while five would not. With zones of 3, 1 and 1 nodes, five
 * voters have their majority in one zone. Partitions of three replicas survive the loss of that zone, so the record
 * must too.
 */
function areThreeSafer({ replicationFactor }: ClusterRecord, members: readonly Site[]): boolean {
  if (replicationFactor !== 3) return false;
  const hasMajorityIn = (domain: 'zone' | 'host', count: number) =>
    Map.groupBy(spreadOver(members, count), (voter) => voter[domain])
      .values()
      .some((voters) => 2 * voters.length > count);
  return (['zone', 'host'] as const).some((domain) => hasMajorityIn(domain, 5) && !hasMajorityIn(domain, 3));
}

function bySeniority(one: Member, other: Member): number {
  return one.joinedAtIndex - other.joinedAtIndex || (one.nodeId < other.nodeId ? -1 : 1);
}

function nodeIdOf({ nodeId }: Member): string {
  return nodeId;
}
