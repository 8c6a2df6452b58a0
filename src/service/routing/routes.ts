import { customerHash } from '../../core/hash.js';
import type { PartitionMap } from '../../core/partition-map.js';
import type { LeaderUpdate } from '../../core/raft/frame.js';
import type { PartitionTable } from '../../engines/raft/replica/partition-table.js';
import type { Replica } from '../../engines/raft/replica/replica.js';
import type { GossipMember } from '../../ports/membership.js';
import { groupOf } from '../partition-directory.js';

export interface RoutesOptions {
  ownNodeId: string;
  map: () => PartitionMap;
  table: PartitionTable;
  /** This node's. */
  replicaOf: (group: number) => Replica | undefined;
  members: () => readonly GossipMember[];
  /** How many of the group there should be; 0 while that is not known. */
  replicasWanted: (group: number) => number;
}

/** A customer by id, or by hash where the id is not known. */
export type CustomerKey = string | number;

/** Who serves what, as far as this node knows. */
export class Routes {
  private readonly options: RoutesOptions;

  constructor(options: RoutesOptions) {
    this.options = options;
  }

  groupOfCustomer(customer: CustomerKey): number {
    const hash = typeof customer === 'string' ? customerHash('', customer) : customer;
    const map = this.options.map();
    // Of a node that is still joining any partition will do: it knows of no leader.
    return groupOf(map.isEmpty ? 0 : map.numberOf(hash));
  }

  /** The node that leads the customer's partition, unless it is this one. */
  ownerOf(customer: CustomerKey): string | undefined {
    return this.otherLeader(this.groupOfCustomer(customer));
  }

  otherLeader(group: number): string | undefined {
    const { table, ownNodeId } = this.options;
    const leader = table.leaderNodeId(group);
    return leader === ownNodeId ? undefined : leader;
  }

  hasOtherReplicas(customer: CustomerKey): boolean {
    const { table, replicasWanted } = this.options;
    const group = this.groupOfCustomer(customer);
    // A node that has just started has heard of nobody.
    return (table.get(group)?.configuration.replicas.length ?? replicasWanted(group)) > 1;
  }

  /** Who can read a group's rows out, the best one first: at home, else where they are newest. */
  serversOf(group: number): string[] {
    const { table, ownNodeId, replicaOf, members } = this.options;
    const own = replicaOf(group);
    const health = new Map(members().map((one) => [one.nodeId, one.health]));
    const isWell = (nodeId: string) => !['failed', 'left'].includes(health.get(nodeId) ?? '');
    const others = newestFirst(table.get(group)).filter((nodeId) => nodeId !== ownNodeId && isWell(nodeId));
    if (own === undefined) return others;
    return isVoting(own) ? [ownNodeId, ...others] : [...others, ownNodeId];
  }

  /** What is known of every group; undefined where nothing is. */
  *allUpdates(): Iterable<LeaderUpdate | undefined> {
    const { map, table } = this.options;
    for (let group = 0; group <= map().ranges.length; group++) yield table.get(group);
  }
}

/** The leader's node, then the other voters', then the learners'. */
function newestFirst(news: LeaderUpdate | undefined): string[] {
  if (news === undefined) return [];
  const replicas = [...news.configuration.replicas].sort(
    (a, b) => Number(b.role === 'voter') - Number(a.role === 'voter'),
  );
  const nodeIds = [news.leaderNodeId, ...replicas.map(({ nodeId }) => nodeId)];
  return [...new Set(nodeIds)].filter((nodeId) => nodeId !== '');
}

function isVoting({ log, replicaId }: Replica): boolean {
  if (log === undefined || log.stopped !== undefined) return false;
  return log.raft.configuration.replicas.some(({ id, role }) => id === replicaId && role === 'voter');
}
