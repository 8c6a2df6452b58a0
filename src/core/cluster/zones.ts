import { splitHostPort } from '../../lib/network/host-port.js';
import type { Member } from './cluster-record.js';

type PlacedMember = Pick<Member, 'nodeId' | 'zone' | 'addresses'>;

/**
 * Names the nodes that can fail together with a member, such as `zone 'rack-7'` or `host 10.0.0.1`. A founder has no
 * address in the first record, and is alone in its zone until it has.
 */
export function zoneOf(member: PlacedMember): string {
  if (member.zone !== '') return `zone '${member.zone}'`;
  const host = hostOf(member);
  return host === undefined ? `node ${member.nodeId}` : `host ${host}`;
}

/** The host at which other nodes reach a member. Its client address may be a port that another machine publishes. */
export function hostOf({ addresses }: Pick<Member, 'addresses'>): string | undefined {
  return splitHostPort(addresses.peer)?.host.toLowerCase();
}

/** Where a node runs. */
export interface Site {
  readonly nodeId: string;
  readonly zone: string;
  readonly host: string | undefined;
}

export function siteOf(member: PlacedMember): Site {
  return { nodeId: member.nodeId, zone: zoneOf(member), host: hostOf(member) };
}

/** More than a group has voters, so that a shared zone always outweighs shared hosts. */
const ZONE_WEIGHT = 100;

/** Returns how badly a node would fit beside others, by the number in its zone and then by the number on its host. */
export function crowding({ zone, host }: Site, others: readonly Site[]): number {
  let sum = 0;
  for (const other of others) if (other.zone === zone) sum += ZONE_WEIGHT + Number(other.host === host);
  return sum;
}

/** Repeatedly picks the first of the nodes that fit best beside the chosen ones. */
export function spreadOver<Node extends Site>(nodes: readonly Node[], count: number): Node[] {
  const chosen: Node[] = [];
  const cost = (node: Node) => (chosen.includes(node) ? Infinity : crowding(node, chosen));
  while (chosen.length < count) {
    const least = nodes.some((node) => cost(node) === 0) ? 0 : Math.min(...nodes.map(cost));
    chosen.push(nodes.find((node) => cost(node) === least)!);
  }
  return chosen;
}
