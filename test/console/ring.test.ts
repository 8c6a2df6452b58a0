import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  ALL_HASHES,
  laneOf,
  lengthOf,
  pointOf,
  RIM,
  sectorPath,
  withGap,
} from '../../console/views/cluster/ring-geometry.js';
import { placeOf, ringOf, roleOf } from '../../console/views/cluster/ring-model.js';
import { askMembers } from '../../src/cli/status/cluster-status.js';
import { diagnosisOf } from '../../src/cli/status/diagnosis.js';
import type { MemberView, NodeView, PartitionView } from '../../src/core/cluster-admin.js';
import { RingfoldError } from '../../src/core/errors.js';
import { xxHash32 } from '../../src/core/hash.js';
import { clusterJson } from '../../src/server/http/cluster-json.js';
import { clusterView, nodeIdOf, nodeView } from '../support/made-up-cluster.js';

const [A, B, C, D] = [nodeIdOf(1), nodeIdOf(2), nodeIdOf(3), nodeIdOf(4)];

type NodeChange = Partial<MemberView> & { answer?: Partial<NodeView> | 'none' };

/** The cluster has four nodes and four partitions. Partition 0 is on A, B and C, and A leads it. */
async function ringWith(nodes: Record<string, NodeChange>, rows: Partial<PartitionView>[] = []) {
  const view = clusterView({ memberCount: 4, partitionCount: 4 });
  const changed = view.members.map((member) => ({ ...member, ...nodes[member.nodeId] }));
  const members = await askMembers(changed, async ({ nodeId }) => {
    const answer = nodes[nodeId]?.answer;
    if (answer === 'none') throw new RingfoldError('UNAVAILABLE', 'no route');
    return { ...nodeView(view, nodeId), ...answer };
  });
  const partitions = view.partitions.map((row, at) => ({ ...row, ...rows[at] }));
  return ringOf(clusterJson(diagnosisOf({ ...view, members, partitions })));
}

const replicasOn = (voters: string[], learners: string[] = []): PartitionView['replicas'] =>
  [...voters, ...learners].map((nodeId, replicaId) => ({
    nodeId,
    replicaId,
    role: voters.includes(nodeId) ? 'voter' : 'learner',
  }));

describe('geometry', () => {
  it('runs clockwise, and gives a range its share of the length', () => {
    expect(pointOf(2 ** 30, 100).x).toBeGreaterThan(95);
    expect(pointOf(2 ** 31, 100)).toEqual({ x: 0, y: 100 });
    expect(lengthOf({ start: 5, end: 5 + 2 ** 29 }, 100) / lengthOf(ALL_HASHES, 100)).toBeCloseTo(1 / 8, 9);
  });

  it('draws a single partition the long way round', () => {
    const band = { radius: 90, width: 20 };
    expect(sectorPath(ALL_HASHES, band)).toMatch(/A100 100 0 1 1 .*A80 80 0 1 0 /);
    expect(sectorPath({ start: 0, end: 2 ** 31 }, band)).toContain('A100 100 0 0 1 0 100L0 80A80 80 0 0 0 ');
  });

  it.each([1, 2 ** 20, 2 ** 32])('keeps most of a range of %i hashes beside its gap', (size) => {
    const { start, end } = withGap({ start: 0, end: size });
    expect((end - start) / size).toBeGreaterThan(0.8);
    expect(end).toBeLessThan(size);
  });

  it.each([1, 3, 12, 100])('fits %i lanes between the rim and the centre', (count) => {
    const [first, last] = [laneOf(0, count), laneOf(count - 1, count)];
    expect(first.radius + first.width / 2).toBeLessThan(RIM.radius - RIM.width / 2);
    expect(last.radius - last.width / 2).toBeGreaterThan(100);
  });
});

describe('states', () => {
  const sicknesses = [{ cause: 'disk_stalled', message: 'its disk has stalled' }];
  const replicas = nodeView(clusterView(), B).replicas.map((one) => ({
    ...one,
    problem: 'the disk is full',
  }));

  it.each<[string, string, NodeChange, RegExp]>([
    ['dead', 'problem', { status: 'dead' }, /22222222 is dead/],
    ['failed', 'problem', { health: 'failed' }, /does not answer the other nodes/],
    ['no answer', 'problem', { answer: 'none' }, /no route/],
    ['sick', 'problem', { answer: { sicknesses } }, /disk has stalled/],
    ['running', 'problem', { answer: { replicas } }, /disk is full/],
    ['suspect', 'warning', { health: 'suspect' }, /is suspect/],
    ['draining', 'warning', { status: 'draining' }, /^$/],
    ['draining, stopped', 'problem', { status: 'draining', health: 'left' }, /was stopped/],
  ])('marks only the node at fault: %s, with a %s', async (state, severity, change, cause) => {
    const { nodes } = await ringWith({ [B]: change });
    expect(nodes.map((node) => node.severity)).toEqual([undefined, severity, undefined, undefined]);
    expect(nodes[1]!.state).toBe(state);
    expect(nodes[1]!.causes.join()).toMatch(cause);
  });

  it('marks unavailable ranges, even if they still list a leader', async () => {
    const down = { health: 'failed', answer: 'none' } as const;
    const { ranges } = await ringWith({ [B]: down, [C]: down }, [{}, {}, {}, { leaderNodeId: undefined }]);
    expect(ranges.map(({ outage }) => outage)).toEqual([
      'no majority',
      'no majority',
      'leader does not answer',
      'no leader',
    ]);
  });
});

describe('moves', () => {
  it.each([
    [replicasOn([A, B, C]), { from: [C], to: [D] }, 'arriving'],
    [replicasOn([A, B, C], [D]), { from: [C], to: [D] }, 'arriving'],
    [replicasOn([A, B, C, D]), { from: [C], to: [] }, 'replica'],
    [replicasOn([A, B, D]), undefined, 'replica'],
  ])('follows step %# of a move', async (replicas, move, role) => {
    const [range] = (await ringWith({}, [{ replicas, placement: [A, B, D] }])).ranges;
    expect([range!.move, roleOf(range!, D)]).toEqual([move, role]);
  });

  it('sees no move in a permanent learner, the place of a dead node, or an unknown placement', async () => {
    const { ranges } = await ringWith({ [D]: { status: 'dead' } }, [
      { replicas: replicasOn([A, B, D], [C]), placement: [A, B, D, C] },
      { replicas: replicasOn([B, C]), placement: [B, C, D] },
      { placement: [] },
    ]);
    expect(ranges.filter(({ move }) => move)).toEqual([]);
  });
});

describe("a customer's place", () => {
  it('is the range with the hash of its UTF-8 bytes, also after splits', async () => {
    const ring = await ringWith({}, [
      { start: 0, end: 1e9 },
      { start: 3e9, end: 2 ** 32 },
      { start: 15e8, end: 3e9 },
      { start: 1e9, end: 15e8 },
    ]);
    await fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom(...'aZ7 ë李🙂'), minLength: 1 }), (id) => {
        const hash = xxHash32(Buffer.from(`\0${id}`));
        const range = ring.ranges.find(({ start, end }) => start <= hash && hash < end);
        expect(placeOf(ring, id)).toEqual({ hash, range });
      }),
    );
  });

  it('is refused for an id that is too long', async () => {
    expect(placeOf(await ringWith({}), 'ü'.repeat(1000)).error?.message).toContain('at most 256');
  });
});
