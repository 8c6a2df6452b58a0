import { expect, it } from 'vitest';
import { MemoryStore } from '../../../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../../../src/adapters/system-clock.js';
import { customerHash, HASH_SPACE_SIZE } from '../../../../src/core/hash.js';
import { LIMITS } from '../../../../src/core/limits.js';
import {
  AutomaticSplits,
  type AutomaticSplitsOptions,
} from '../../../../src/engines/raft/split/automatic-splits.js';
import type { Partition } from '../../../../src/partition/partition.js';
import { leadingHash, SlotKeys } from '../../../../src/partition/rows/keys.js';
import type { ByteRange } from '../../../../src/ports/storage.js';
import { anyCall, openTestNode, silentLogger } from '../../../support/open-node.js';
import { drain } from '../../../support/rows.js';
import { anAppend, anOrder, eventsOf } from '../../../support/store-requests.js';
import { waitUntil } from '../../../support/wait-until.js';

const SIZE = 1000;
const member = (nodeId: string, status = 'active') => ({ nodeId, status });
const OTHERS = Array.from({ length: 3 }, (_, at) => ({ start: at, end: at + 1 }));
const record = {
  // As many as two nodes need; the others are in nobody's way.
  featureLevel: 4,
  partitions: [{ start: 0, end: HASH_SPACE_SIZE }, ...OTHERS],
  splits: [],
  members: [member('a'), member('b'), member('gone', 'removed')],
};
const recordWith = (more: object) => ({ record: { ...record, ...more } });
const replicasOn = (replicas: Record<string, string>) => {
  const there = Object.entries(replicas).map(([nodeId, role]) => ({ nodeId, role }));
  return { table: { get: () => ({ configuration: { replicas: there } }) } };
};
const gossip = (health: string) => ({ membership: { members: () => [{ nodeId: 'b', health }] as never } });

/** Options of the growth, and fields of what the node knows about its cluster. */
type Overrides = Partial<AutomaticSplitsOptions> & { record?: object; table?: object };

/** Partitions that are split after a look, of one partition with customers of these sizes at these hashes. */
async function splitsOf(customers: Record<number, number>, more: Overrides = {}) {
  const keys = new SlotKeys(1);
  const partition = { number: 0, keys, range: keys.range, sizeBytes: 0 } as Partition;
  const commits = keys.all('commit');
  const sizeBytes = async ({ start, end }: ByteRange) => {
    if (start[1] !== commits.start[1]) return 0;
    const hashOf = (key: Uint8Array, none: number) => (key.length > 6 ? leadingHash(key) : none);
    const [from, to] = [hashOf(start, 0), hashOf(end, HASH_SPACE_SIZE)];
    const inside = Object.entries(customers).filter(([hash]) => Number(hash) >= from && Number(hash) < to);
    return inside.reduce((sum, [, size]) => sum + size, 0);
  };
  const split: number[] = [];
  const growth = new AutomaticSplits({
    storage: { sizeBytes } as never,
    logger: silentLogger,
    splitSizeBytes: SIZE,
    ...gossip('alive'),
    cluster: { nodeId: 'a', record, ...replicasOn({ a: 'voter', b: 'learner' }), ...more } as never,
    groups: { leads: () => true },
    placement: { wantedOf: () => ({ voters: ['a'], learners: ['b'] }) },
    commands: { split: async (number) => ({ child: split.push(number), atHash: 0 }) },
    ...more,
  });
  await growth.poll([partition]);
  expect(partition.sizeBytes).toBe(Object.values(customers).reduce((sum, size) => sum + size, 0));
  return split;
}

const [LOW, HIGH] = [5, HASH_SPACE_SIZE - 5];
const LARGE = { [LOW]: SIZE, [HIGH]: SIZE };

it('a partition that has outgrown its size is split', async () => {
  expect(await splitsOf(LARGE)).toEqual([0]);
  expect(await splitsOf({ [LOW]: SIZE / 2, [HIGH]: SIZE / 2 })).toEqual([]);
});

it('a partition is not split for a single customer, which it cannot divide', async () => {
  expect(await splitsOf({ [LOW]: 1, [HIGH]: 100 * SIZE })).toEqual([]);
});

it.each<[string, Overrides]>([
  ['it is not led here', { groups: { leads: () => false } }],
  ['a node is down', gossip('failed')],
  ['a node is stopped', gossip('left')],
  ['a node is to leave', recordWith({ members: [member('a'), member('b', 'draining')] })],
  ['a replica is on its way', replicasOn({ a: 'voter', c: 'learner' })],
  ['a replica is missing', replicasOn({ a: 'voter' })],
  ['that is turned off', { splitSizeBytes: 0 }],
  ['another one is being split', recordWith({ splits: [{}] })],
  ['there are as many as there may be', recordWith({ partitions: Array(LIMITS.partitionCountMax).fill({}) })],
])('no partition is split while %s', async (_, more) => {
  expect(await splitsOf(LARGE, more)).toEqual([]);
});

it('a node splits its partitions as they grow, and tells their size and load', async () => {
  /** As large on its disk as what is in it. */
  class MeasuredStore extends MemoryStore {
    override async sizeBytes(range: ByteRange): Promise<number> {
      return (await drain(this.scan(range))).reduce(
        (sum, { key, value }) => sum + key.length + value.length,
        0,
      );
    }
  }
  const node = await openTestNode({
    store: new MeasuredStore(),
    settings: { partitions: 1, splitSizeBytes: 20_000 },
    // What is done now and then is done at once.
    clock: { ...systemClock, schedule: (delayMs, run) => systemClock.schedule(delayMs / 300, run) },
  });
  try {
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    const customers = Array.from({ length: 200 }, (_, at) => `c${at}`);
    for (const customerId of customers)
      await node.store.append(anAppend(customerId, [anOrder('1')]), anyCall);
    const replicas = () => node.admin.describeThisNode().replicas;
    const areSmall = () =>
      replicas().length > 1 && replicas().every(({ sizeBytes }) => sizeBytes > 0 && sizeBytes <= 20_000);
    await waitUntil(areSmall, 'all partitions are small');
    for (const customerId of customers) expect(await eventsOf(node.store, customerId)).toHaveLength(1);
    const read = (partition: number) =>
      customers.filter((customerId) => node.map.numberOf(customerHash('', customerId)) === partition).length;
    for (const { partition, operations } of replicas())
      expect(operations).toBeGreaterThanOrEqual(read(partition));
  } finally {
    await node.close();
  }
});

it('of too few partitions for all nodes the widest is split, however small', async () => {
  const small = { [LOW]: 1 };
  const few = { ...record, partitions: record.partitions.slice(0, 3) };
  expect(await splitsOf(small, recordWith(few))).toEqual([0]);
  const [wide, ...others] = few.partitions;
  expect(await splitsOf(small, recordWith({ partitions: [others[0], wide, others[1]] }))).toEqual([]);
  expect(await splitsOf(small, { ...recordWith(few), splitSizeBytes: 0 })).toEqual([]);
});
