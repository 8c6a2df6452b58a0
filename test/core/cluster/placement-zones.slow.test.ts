import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { makeHashringRing } from '../../../src/adapters/hashring-ring.js';
import { clusterGroupPlacement } from '../../../src/core/cluster/cluster-group-placement.js';
import type { ClusterRecord } from '../../../src/core/cluster/cluster-record.js';
import { placementOf, votersOf } from '../../../src/core/cluster/placement.js';
import { member, recordOf } from '../../support/cluster-records.js';
import { times } from '../../support/thorough.js';

/** A node's id begins with the letter of its zone. */
function clusterOf(
  sizes: readonly number[],
  partitionCount: number,
  replicationFactor: number,
  seed = 0,
): ClusterRecord {
  const members = sizes.flatMap((size, at) => {
    const zone = 'abcdef'[at]!;
    return Array.from({ length: size }, (_, node) => member(`${zone}${node}-${seed}`, { zone }));
  });
  return recordOf(members, { partitionCount, replicationFactor });
}

const clusters = fc
  .tuple(
    fc.array(fc.oneof(fc.integer({ min: 1, max: 2 }), fc.integer({ min: 1, max: 8 })), {
      minLength: 1,
      maxLength: 6,
    }),
    fc.integer({ min: 1, max: 80 }),
    fc.constantFrom(1, 3, 3, 5, 7, 9),
    fc.nat(),
  )
  .map((shape) => clusterOf(...shape));
const runs = { numRuns: times(60, 3000) };

const placed = (record: ClusterRecord) => placementOf(record, makeHashringRing);
const countsByZone = (nodeIds: readonly string[]) =>
  [...'abcdef'].map((zone) => nodeIds.filter((nodeId) => nodeId.startsWith(zone)).length);
const spreadOf = (nodeIds: readonly string[]) => countsByZone(nodeIds).toSorted((a, b) => b - a);
const survivesAnyZone = (voters: readonly string[]) => 2 * spreadOf(voters)[0]! < voters.length;

/** The oracle takes the first node of each zone, then the second of each, and so on. */
function bestSpread({ members }: ClusterRecord, count: number): number[] {
  const dealt = members.map(({ nodeId }) => nodeId).toSorted((a, b) => Number(a[1]) - Number(b[1]));
  return spreadOf(dealt.slice(0, count));
}

describe('placement over zones of any sizes', () => {
  it('spreads the voters of every partition as evenly as the zones allow', async () => {
    await fc.assert(
      fc.property(clusters, (record) => {
        for (const nodeIds of placed(record)) {
          const { voters } = votersOf(nodeIds);
          expect(new Set(nodeIds).size).toBe(Math.min(record.replicationFactor, record.members.length));
          expect(spreadOf(voters)).toEqual(bestSpread(record, voters.length));
        }
      }),
      { ...runs, examples: [[clusterOf([4, 4, 2], 80, 3)], [clusterOf([2, 1, 1], 16, 5)]] },
    );
  });

  it('lets the cluster record survive the loss of a zone if partitions of three replicas do', async () => {
    await fc.assert(
      fc.property(clusters, (any) => {
        const record = { ...any, replicationFactor: 3 };
        if (bestSpread(record, 3)[2] === 1)
          expect(survivesAnyZone(clusterGroupPlacement(record).voters)).toBe(true);
      }),
      { ...runs, examples: [[clusterOf([3, 1, 1], 8, 3)]] },
    );
  });

  it('loads no node with more than 1.25 times the average of the busiest zone', async () => {
    await fc.assert(
      fc.property(clusters, (record) => {
        const replicas = placed(record).flat();
        const nodeIds = record.members.map(({ nodeId }) => nodeId);
        const sizes = countsByZone(nodeIds);
        const average = Math.max(...countsByZone(replicas).map((count, zone) => count / (sizes[zone] || 1)));
        for (const nodeId of nodeIds)
          expect(replicas.filter((held) => held === nodeId).length).toBeLessThanOrEqual(
            Math.ceil(1.25 * average),
          );
      }),
      runs,
    );
  });

  it('is exactly that of the previous release, because all nodes must agree during an upgrade', () => {
    const digest = createHash('sha256');
    for (const sizes of [[4, 4, 2], [3, 1, 1], [2, 1, 1], [8, 1], [5], [6, 3, 2, 1]])
      for (const replicationFactor of [1, 3, 5]) {
        const record = clusterOf(sizes, 80, replicationFactor);
        digest.update(JSON.stringify([placed(record), clusterGroupPlacement(record)]));
      }
    expect(digest.digest('hex').slice(0, 16)).toBe('1631fff28290407e');
  });
});
