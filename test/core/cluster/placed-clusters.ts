import { makeHashringRing } from '../../../src/adapters/hashring-ring.js';
import type { ClusterRecord } from '../../../src/core/cluster/cluster-record.js';
import { type Placement, placementOf } from '../../../src/core/cluster/placement.js';
import type { Ring } from '../../../src/core/cluster/ring.js';
import { FEATURE_LEVEL } from '../../../src/core/feature-levels.js';
import { member, recordOf } from '../../support/cluster-records.js';
import { seededPrng } from '../../support/seeds.js';

export interface ClusterShape {
  /** For each zone, the number of nodes on each of its hosts. */
  zones: readonly (readonly number[])[];
  partitionCount: number;
  replicationFactor?: number;
  /** Without names, each host is a zone. */
  isNamed?: boolean;
  seed?: number;
}

/** A node's id is `ZONE.HOST.RANDOM`. Nodes have joined host by host, and a shape with more at its end keeps their ids. */
export function clusterOf(shape: ClusterShape, featureLevel = FEATURE_LEVEL): ClusterRecord {
  const prng = seededPrng(shape.seed ?? 0);
  let joinedAtIndex = 0;
  const members = shape.zones.flatMap((hosts, zone) =>
    hosts.flatMap((count, host) =>
      Array.from({ length: count }, () => {
        const peer = `h${zone}-${host}:${++joinedAtIndex}`;
        return member(`${zone}.${host}.${prng.uint32()}`, {
          zone: shape.isNamed ? `zone ${zone}` : '',
          addresses: { client: peer, control: peer, peer },
          joinedAtIndex,
        });
      }),
    ),
  );
  return { ...recordOf(members, shape), featureLevel };
}

const RINGS_MAX = 250;
const rings = new Map<string, Ring>();

/** Making a ring takes longer than placing a small cluster on it. */
function cachedRing(nodeIds: readonly string[]): Ring {
  if (rings.size > RINGS_MAX) rings.clear();
  return rings.getOrInsertComputed(nodeIds.join(), () => makeHashringRing(nodeIds));
}

export const placed = (record: ClusterRecord) => placementOf(record, cachedRing);

/** How often each member is among the ids. */
export function countsIn({ members }: ClusterRecord, nodeIds: readonly string[]): number[] {
  return members.map(({ nodeId }) => nodeIds.filter((one) => one === nodeId).length);
}

export const gapOf = (counts: readonly number[]) => Math.max(...counts) - Math.min(...counts);

/** Counts the replicas that must be copied. A new partition begins as a part of its parent, and is left out. */
export function movesBetween(before: Placement, after: Placement): number {
  return before.flatMap((held, at) => after[at]!.filter((nodeId) => !held.includes(nodeId))).length;
}

export function withSplit(record: ClusterRecord): ClusterRecord {
  const atHash = Math.floor(record.partitions[0]!.end / 2);
  return { ...record, partitions: [...record.partitions, { start: atHash, end: atHash }] };
}
