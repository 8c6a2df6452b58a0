/**
 * A plain hash ring moves the fewest replicas when nodes change, but loads the nodes unevenly. So the placement starts
 * from the ring, and then evens out the replicas and the owners (`even-placement.ts`). Zones and hosts outrank an even
 * load. docs/internals/decisions/0110-even-replicas.md gives the cost in extra moves.
 *
 * The placement does not remember earlier positions, because they would have to be part of the replicated record.
 */

import { FEATURE_LEVELS } from '../feature-levels.js';
import { HASH_SPACE_SIZE } from '../hash.js';
import { assignOwners } from './assign-owners.js';
import { assignReplicas, PREFERENCES_FIRST, type Preferences } from './assign-replicas.js';
import { byNodeId } from './by-node-id.js';
import type { ClusterRecord, Member } from './cluster-record.js';
import { placeEvenly } from './even-placement.js';
import type { MakeRing } from './ring.js';
import { spreadReplicas } from './spread-replicas.js';
import { siteOf, zoneOf } from './zones.js';

/** The nodes that should hold a partition, in order of preference: the first one should lead. */
export type PartitionPlacement = readonly string[];

/** By partition number. */
export type Placement = readonly PartitionPlacement[];

/** The target configuration of a group. */
export interface WantedReplicas {
  /** As many nodes as `voterCountOf` allows. The first should lead. */
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

/** An older record places replicas without regard to hosts. They move at `ringfold upgrade`, which checks for room. */
const HOST_ZONES_LEVEL = 12;

/** Below level 13, no node gets more than this multiple of the average, rounded up, unless the zones require it. */
const LOAD_MAX = 1.25;

/**
 * Decides which nodes should hold each partition. It depends only on the record, so all leaders agree.
 *
 * Only active members get replicas, up to the replication factor. If they are too few, dead members keep their places,
 * last in order. Only draining and removal reduce the number of votes, never a failure.
 *
 * This takes 100 to 200 ms for 4,096 partitions, so cache the result until `record.index` changes.
 */
export function placementOf(record: ClusterRecord, makeRing: MakeRing): Placement {
  const nodes = record.members.filter((member) => member.status === 'active').sort(byNodeId);
  if (nodes.length === 0) return record.partitions.map(() => []);
  const replicaCount = Math.min(record.replicationFactor, nodes.length);
  const place = record.featureLevel >= FEATURE_LEVELS.evenReplicas ? evenNodeIds : boundedNodeIds;
  const kept = keptPlaces(record, nodes.length);
  return place(record, nodes, replicaCount, preferencesOf(record, nodes, makeRing)).map(
    (living, partition) => [...moved(living, partition, record), ...kept],
  );
}

function evenNodeIds(record: ClusterRecord, nodes: Member[], replicaCount: number, preferences: Preferences) {
  const sites = nodes.map(siteOf);
  const count = Math.min(PREFERENCES_FIRST, nodes.length);
  // A partition that needs more than its first preferences takes the other nodes in order of id.
  const choices = record.partitions.map((_, at) => [
    ...preferences(at, count).map((node) => sites[node]!),
    ...sites,
  ]);
  return placeEvenly(sites, choices, replicaCount).map((held) => held.map(({ nodeId }) => nodeId));
}

/** The previous release's placement, which must not change: leaders of both releases alternate during a roll. */
function boundedNodeIds(
  record: ClusterRecord,
  nodes: Member[],
  replicaCount: number,
  preferences: Preferences,
) {
  const partitionCount = record.partitions.length;
  const zones = zoneNumbers(nodes, record.featureLevel >= HOST_ZONES_LEVEL);
  const replicas = assignReplicas({
    partitionCount,
    preferences,
    zones,
    replicaCount,
    loadMax: loadMax(partitionCount * replicaCount, nodes.length),
  });
  const owners = assignOwners(replicas, nodes.length, ownedMax(record, replicas, nodes.length));
  const balanced = owners.map((owner, partition) => [
    owner,
    ...replicas[partition]!.filter((node) => node !== owner),
  ]);
  const spread = spreadReplicas({ replicas: balanced, preferences, zones, loadMax });
  return spread.map((held) => held.map((node) => nodes[node]!.nodeId));
}

/** Applies the operators' moves. A move has no effect while its target is not active. */
function moved(nodeIds: readonly string[], partition: number, { moves, members }: ClusterRecord): string[] {
  const after = [...nodeIds];
  for (const { partition: of, fromNodeId, toNodeId } of moves) {
    const at = of === partition ? after.indexOf(fromNodeId) : -1;
    const isActive = members.some(({ nodeId, status }) => nodeId === toNodeId && status === 'active');
    if (at !== -1 && isActive && !after.includes(toNodeId)) after[at] = toNodeId;
  }
  return after;
}

/**
 * Returns the dead members that stay in the placement, so that it has as many voters as if they were alive. A dead
 * member gets no new replica, so it may be listed for a partition in which it never votes.
 */
function keptPlaces(record: ClusterRecord, activeCount: number): string[] {
  const dead = record.members.filter(({ status }) => status === 'dead').sort(byNodeId);
  const voters = voterCountOf(Math.min(record.replicationFactor, activeCount + dead.length));
  return dead.slice(0, Math.max(0, voters - activeCount)).map(({ nodeId }) => nodeId);
}

/**
 * Returns how many of a group's replicas vote. An even number of voters tolerates no more failures than one fewer, and
 * spreads worse over zones. Two replicas both vote all the same, because one voter acknowledges from one disk.
 */
export function voterCountOf(replicaCount: number): number {
  if (replicaCount === 2) return 2;
  return replicaCount % 2 === 1 ? replicaCount : Math.max(0, replicaCount - 1);
}

/**
 * Returns the most partitions that one node should lead. Leaders are spread as evenly as the replicas allow, because
 * with few partitions 25 % above the average is a whole partition.
 */
function ownedMax(
  { partitions }: ClusterRecord,
  replicas: readonly (readonly number[])[],
  nodeCount: number,
): number {
  const held = new Array<number>(nodeCount).fill(0);
  for (const nodes of replicas) for (const node of nodes) held[node] = held[node]! + 1;
  const replicaCount = replicas[0]?.length ?? 1;
  return Math.max(
    Math.ceil(partitions.length / nodeCount),
    Math.ceil(Math.max(...held) / Math.max(1, replicaCount)),
  );
}

/** Returns the largest share of `total` that one of `nodeCount` nodes gets. */
export function loadMax(total: number, nodeCount: number): number {
  return Math.ceil((total * LOAD_MAX) / nodeCount);
}

export function votersOf(placement: PartitionPlacement): WantedReplicas {
  const count = voterCountOf(placement.length);
  return { voters: placement.slice(0, count), learners: placement.slice(count) };
}

function preferencesOf(record: ClusterRecord, nodes: readonly Member[], makeRing: MakeRing): Preferences {
  const ring = makeRing(nodes.map((node) => node.nodeId));
  const numbers = new Map(nodes.map((node, number) => [node.nodeId, number]));
  return (partition, count) => {
    // Keyed by the start of the range, which stays the same when other partitions are split.
    const key = `partition ${record.partitions[partition]!.start / HASH_SPACE_SIZE}`;
    return ring.preference(key, count).map((nodeId) => numbers.get(nodeId)!);
  };
}

/** Returns the zone number of each node. */
function zoneNumbers(nodes: readonly Member[], areHostsZones: boolean): number[] {
  const numbers = new Map<string, number>();
  return nodes.map((node) => {
    const name = areHostsZones || node.zone !== '' ? zoneOf(node) : node.nodeId;
    const number = numbers.get(name) ?? numbers.size;
    numbers.set(name, number);
    return number;
  });
}
