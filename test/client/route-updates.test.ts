import { beforeAll, describe, expect, it } from 'vitest';
import { RouteTable } from '../../src/client/transport/route-table.js';
import type { MemberView, PartitionView, TopologyUpdate } from '../../src/core/cluster-admin.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { customerHash } from '../../src/core/hash.js';
import { equalKeyRanges } from '../../src/core/key-range.js';
import { PartitionMap } from '../../src/core/partition-map.js';
import type { RouteUpdate } from '../../src/core/routes.js';
import { routeUpdates } from '../../src/service/routing/route-updates.js';
import { ManualClock } from '../support/manual-clock.js';

const member = (nodeId: string, more: Partial<MemberView> = {}): MemberView => ({
  nodeId,
  zone: '',
  status: 'active',
  health: 'alive',
  leaders: 0,
  replicas: 0,
  featureLevelMax: 2,
  addresses: { client: `${nodeId}:1`, control: `${nodeId}:2`, peer: `${nodeId}:3` },
  ...more,
});
const ONE = new PartitionMap(equalKeyRanges(1));
const row = (leaderNodeId: string | undefined, term: number): PartitionView => ({
  partition: 0,
  start: 0,
  end: 2 ** 32,
  leaderNodeId,
  term,
  configurationIndex: 1,
  placement: ['a', 'b'],
  replicas: [{ nodeId: 'a', replicaId: 1, role: 'voter' }],
});
const update = (version: number, more: Partial<TopologyUpdate>): TopologyUpdate => ({
  clusterId: 'c',
  version,
  isComplete: false,
  members: [],
  partitions: [],
  ...more,
});

async function* then(updates: readonly TopologyUpdate[], last: Promise<void>): AsyncIterable<TopologyUpdate> {
  yield* updates;
  await last;
}

it('clients are told who owns what, and where, when that changes and not when anything else does', async () => {
  const updates = [
    update(1, { isComplete: true, members: [member('a')], partitions: [row('a', 1)] }),
    update(2, { members: [member('a', { leaders: 1, health: 'suspect' })] }),
    update(3, { partitions: [row('a', 2)] }),
    update(4, { partitions: [row(undefined, 3)] }),
    update(5, { members: [member('a', { status: 'removed' })] }),
    update(6, { isComplete: true, members: [member('b')], partitions: [] }),
  ];
  const told = [];
  for await (const one of routeUpdates(then(updates, Promise.resolve()), new ManualClock(), engineWith(ONE)))
    told.push(one);
  const partition = { partition: 0, start: 0, end: 2 ** 32, replicaNodeIds: ['a'] };
  expect(told).toEqual([
    {
      clusterId: 'c',
      ownerlessCount: 0,
      version: 1,
      isComplete: true,
      nodes: [{ nodeId: 'a', address: 'a:1', zone: '' }],
      featureLevel: FEATURE_LEVEL,
      partitions: [{ ...partition, leaderNodeId: 'a' }],
    },
    {
      clusterId: 'c',
      ownerlessCount: 0,
      version: 4,
      isComplete: false,
      nodes: [],
      partitions: [{ ...partition, leaderNodeId: '' }],
    },
    {
      clusterId: 'c',
      ownerlessCount: 0,
      version: 5,
      isComplete: false,
      nodes: [{ nodeId: 'a', address: '', zone: '' }],
      partitions: [],
    },
    {
      clusterId: 'c',
      ownerlessCount: 0,
      version: 6,
      featureLevel: FEATURE_LEVEL,
      isComplete: true,
      nodes: [{ nodeId: 'b', address: 'b:1', zone: '' }],
      partitions: [],
    },
  ]);
});

it('a beat comes when nothing changes, and no timer is left when it ends', async () => {
  const clock = new ManualClock();
  let end = () => {};
  const last = new Promise<void>((resolve) => {
    end = resolve;
  });
  const updates = then([update(7, { isComplete: true })], last);
  const told = routeUpdates(updates, clock, engineWith(ONE))[Symbol.asyncIterator]();
  expect((await told.next()).value).toMatchObject({ version: 7, isComplete: true });
  for (let beat = 0; beat < 2; beat++) {
    const next = told.next();
    await clock.advance(1000);
    expect((await next).value).toEqual({
      clusterId: 'c',
      ownerlessCount: 0,
      version: 7,
      isComplete: false,
      nodes: [],
      partitions: [],
    });
  }
  const next = told.next();
  end();
  expect((await next).done).toBe(true);
  expect(clock.timersLeft).toBe(0);
});

describe('of a cluster that was founded with two partitions', () => {
  const HALF = 2 ** 31;
  const part = (partition: number, start: number, end: number, leader: string): PartitionView => ({
    ...row(leader, 1),
    partition,
    start,
    end,
  });
  /** Partition 1 is split, then 0, then what was split off of 1 gets another leader. */
  const updates = [
    update(1, { isComplete: true, partitions: [part(0, 0, HALF, 'a'), part(1, HALF, 2 * HALF, 'b')] }),
    update(3, { partitions: [part(1, HALF, HALF * 1.5, 'b'), part(2, HALF * 1.5, 2 * HALF, 'b')] }),
    update(4, { partitions: [part(0, 0, HALF / 2, 'a'), part(3, HALF / 2, HALF, 'a')] }),
    update(5, { partitions: [part(2, HALF * 1.5, 2 * HALF, 'c')] }),
  ];
  const told: RouteUpdate[] = [];
  beforeAll(async () => {
    const map = new PartitionMap(equalKeyRanges(2));
    const all = routeUpdates(then(updates, Promise.resolve()), new ManualClock(), engineWith(map));
    for await (const one of all) told.push(one);
  });

  it('a client knows the owner of every part', () => {
    const table = new RouteTable();
    for (const one of told) table.apply({ ...one, nodes: [] });
    const owners = [0.2, 0.7, 1.2, 1.7].map((at) => table.partitionOf(customerAt(at * HALF))!.leaderNodeId);
    expect(owners).toEqual(['a', 'a', 'b', 'c']);
  });
});

/** One whose hash is near. */
function customerAt(hash: number): string {
  for (let number = 0; ; number++)
    if (Math.abs(customerHash('', `c${number}`) - hash) < 2 ** 26) return `c${number}`;
}

function engineWith(map: PartitionMap) {
  return {
    ownership: { map, owns: () => false, hasContact: () => true, hearsOwner: () => true },
    catalog: { featureLevel: FEATURE_LEVEL, record: undefined },
    health: { isSick: false },
  };
}
