import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clusterGroupPlacement } from '../../../src/core/cluster/cluster-group-placement.js';
import type { ClusterRecord } from '../../../src/core/cluster/cluster-record.js';
import { votersOf } from '../../../src/core/cluster/placement.js';
import { seededPrng } from '../../support/seeds.js';
import { times } from '../../support/thorough.js';
import {
  type ClusterShape,
  clusterOf,
  countsIn,
  gapOf,
  movesBetween,
  placed,
  withSplit,
} from './placed-clusters.js';

const upTo = (max: number) => fc.integer({ min: 1, max });
const repeated = <Item>(count: number, item: Item) => Array<Item>(count).fill(item);
const shapesOf = (zones: fc.Arbitrary<number[][]>, isNamed: fc.Arbitrary<boolean> = fc.boolean()) =>
  fc.record({
    zones,
    isNamed,
    partitionCount: upTo(100),
    replicationFactor: fc.constantFrom(1, 3, 3, 3, 5, 9),
    seed: fc.nat(),
  });
const someOf = <Item>(item: fc.Arbitrary<Item>) => fc.array(item, { minLength: 1, maxLength: 4 });
const anyShapes = shapesOf(someOf(someOf(upTo(3))), fc.constant(true));
const equalShapes = shapesOf(
  fc.oneof(
    upTo(14).map((nodes) => [[nodes]]),
    upTo(14).map((hosts) => [repeated(hosts, 1)]),
    fc.constantFrom(2, 4, 14).map((nodes) => [repeated(3, nodes)]),
    fc
      .tuple(upTo(3), upTo(4), upTo(3))
      .map(([zones, hosts, nodes]) => repeated(zones, repeated(hosts, nodes))),
  ),
);
const check = (shapes: fc.Arbitrary<ClusterShape>, law: (shape: ClusterShape) => void) =>
  fc.assert(fc.property(shapes, law), { numRuns: times(30, 500) });

const zoneOf = (nodeId: string) => nodeId.slice(0, 1);
const hostOf = (nodeId: string) => nodeId.slice(0, nodeId.lastIndexOf('.'));
const sharing = (nodeId: string, others: readonly string[], placeOf: typeof zoneOf) =>
  others.filter((other) => placeOf(other) === placeOf(nodeId)).length;

/** No node outside the group would share a zone with fewer, or a zone with as many and a host with fewer. */
function expectSpread(group: readonly string[], nodeIds: readonly string[]): void {
  const better = group.flatMap((held) => {
    const others = group.filter((one) => one !== held);
    const gain = (free: string, placeOf: typeof zoneOf) =>
      sharing(held, others, placeOf) - sharing(free, others, placeOf);
    return nodeIds.filter((free) => !group.includes(free) && (gain(free, zoneOf) || gain(free, hostOf)) > 0);
  });
  expect(better, `instead of one of ${group}`).toEqual([]);
}

function withDeath(record: ClusterRecord): ClusterRecord {
  return { ...record, members: record.members.with(0, { ...record.members[0]!, status: 'dead' }) };
}

describe('the placement', () => {
  it('lets equal nodes differ by two replicas at most, and by one partition to own', () =>
    check(equalShapes, (shape) => {
      const record = clusterOf(shape);
      const placement = placed(record);
      expect(gapOf(countsIn(record, placement.flat()))).toBeLessThanOrEqual(2);
      const owners = placement.map(([owner]) => owner!);
      expect(gapOf(countsIn(record, owners))).toBeLessThanOrEqual(1);
    }));

  it('lets the nodes of a host differ by two replicas at most, whatever the other hosts are like', () =>
    check(anyShapes, (shape) => {
      const record = clusterOf(shape);
      const replicas = placed(record).flat();
      for (const members of Map.groupBy(record.members, ({ nodeId }) => hostOf(nodeId)).values())
        expect(gapOf(countsIn({ ...record, members }, replicas))).toBeLessThanOrEqual(2);
    }));

  it('spreads the voters of every group over the zones, and then over their hosts', () =>
    check(anyShapes, (shape) => {
      const record = clusterOf(shape);
      const nodeIds = record.members.map(({ nodeId }) => nodeId);
      expectSpread(clusterGroupPlacement(record).voters, nodeIds);
      for (const held of placed(record)) {
        expect(new Set(held).size).toBe(Math.min(record.replicationFactor, nodeIds.length));
        // An owner must vote, so it cannot be the one of an even number that does not.
        expectSpread(held.length % 2 === 0 ? held : votersOf(held).voters, nodeIds);
      }
    }));

  it('takes the vote of a fourth replica from the host that has two', () => {
    const record = clusterOf({ zones: [[2, 1, 1]], isNamed: true, partitionCount: 16, replicationFactor: 5 });
    for (const held of placed(record)) expect(new Set(votersOf(held).voters.map(hostOf)).size).toBe(3);
  });

  it('lets the cluster record survive the loss of a host in a named zone', () => {
    const { voters } = clusterGroupPlacement(
      clusterOf({ zones: [[3, 1, 1]], isNamed: true, partitionCount: 8 }),
    );
    expect(voters.map(hostOf)).toEqual(['0.0', '0.1', '0.2']);
  });

  it('spreads owners evenly over zones of different sizes', () => {
    const record = clusterOf({ zones: [[4], [4], [2]], partitionCount: 80 });
    const owners = placed(record).map(([owner]) => owner!);
    expect(countsIn(record, owners)).toEqual(repeated(10, 8));
  });

  it('fills a small zone no more than it must', () => {
    const record = clusterOf({ zones: [[2], [10]], partitionCount: 60 });
    const counts = countsIn(record, placed(record).flat());
    expect(counts.slice(0, 2).reduce((sum, count) => sum + count)).toBe(60);
    expect(gapOf(counts.slice(2))).toBeLessThanOrEqual(2);
  });

  it('depends neither on the order of the members, nor on those that have left', () =>
    check(anyShapes, (shape) => {
      const record = clusterOf(shape);
      const gone = { ...record.members[0]!, nodeId: '0', status: 'removed' } as const;
      const members = seededPrng(shape.seed!).shuffled([...record.members, gone]);
      expect(placed({ ...record, members })).toEqual(placed(record));
    }));

  it.each([
    { name: 'loses a node', nodes: 8, movesMax: 1.5 * 24, change: withDeath },
    { name: 'splits a partition', nodes: 24, movesMax: 15, change: withSplit },
  ])(
    'moves on average at most $movesMax replicas when a cluster of $nodes $name',
    ({ nodes, movesMax, change }) => {
      const moves = Array.from({ length: 10 }, (_, seed) => {
        const record = clusterOf({ zones: [[nodes]], partitionCount: 8 * nodes, seed });
        return movesBetween(placed(record), placed(change(record)));
      });
      expect(moves.reduce((sum, count) => sum + count) / moves.length).toBeLessThanOrEqual(movesMax);
    },
  );

  it('is exactly that of commit 76f80b0b at level 12, because all leaders must agree during a roll', () => {
    const digest = createHash('sha256');
    for (const zones of [
      [[4]],
      [[1, 1, 1, 1, 1]],
      [[4, 4, 4]],
      [[3, 1, 1]],
      [[2, 2], [3, 1], [1]],
      [[14], [2]],
    ])
      for (const isNamed of [false, true])
        for (const replicationFactor of [1, 3, 5]) {
          const { members, ...record } = clusterOf(
            { zones, isNamed, replicationFactor, partitionCount: 30 },
            12,
          );
          // The seed of the run must not change the ids.
          const fixed = members
            .map((one) => ({ ...one, nodeId: `node ${one.joinedAtIndex}` }))
            .sort((one, other) => (one.nodeId < other.nodeId ? -1 : 1));
          const released = { ...record, members: fixed };
          digest.update(JSON.stringify([placed(released), clusterGroupPlacement(released)]));
        }
    expect(digest.digest('hex').slice(0, 16)).toBe('a90bba97e6726cc3');
  });
});
