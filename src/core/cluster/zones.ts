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
