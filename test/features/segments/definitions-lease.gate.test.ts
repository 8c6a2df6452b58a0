import { expect, it, onTestFinished, vi } from 'vitest';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import { DEFINITIONS_ID } from '../../../src/features/segments/aggregates.js';
import { sleep } from '../../../src/ports/clock.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { segmentsOf } from '../../support/segments.js';
import { anAppend, anOrder } from '../../support/store-requests.js';

const name = 'buyers';
const ordered = (gte: number) => ({ state: 'orders.placed', gte });
const current = (...names: string[]) => ({ names, staleSegments: [], hasStaleDefinitions: false });

/** A buyer outside the definitions' partition. The reader leads nothing, so no job of its own reads the definitions. */
async function shop(confirmEveryRead = false) {
  const settings = { partitions: 2, heartbeatMs: 150, electionTimeoutMs: 600, confirmEveryRead };
  const cluster = await MemoryCluster.start({ nodes: 3, settings });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await cluster.until(() => cluster.leaderOf(0) !== cluster.leaderOf(1), 'balanced leaders');
  await cluster.settled();
  const partition = cluster.partitionOf(DEFINITIONS_ID);
  const customerId = [...'abcdefgh'].find((id) => cluster.partitionOf(id) !== partition)!;
  const owner = cluster.leaderOf(partition)!.node;
  const reader = cluster.nodes.find(
    (one) => one !== cluster.leaderOf(0) && one !== cluster.leaderOf(1),
  )!.node;
  await owner.store.append(anAppend(customerId, [anOrder('1')]), anyCall);
  return {
    cluster,
    owner,
    reader,
    customerId,
    define: segmentsOf(() => owner.store).define,
    ask: async () => await reader.store.getPersonSegments({ customerId }, anyCall),
    async takeDown() {
      cluster.network.mutedGroups.add(groupOf(partition));
      await sleep(cluster.clock, 300);
    },
  };
}

it('every node sees a change once it has returned, also an unchanged repeat', async () => {
  const { cluster, owner, define, ask } = await shop();
  await define('other', ordered(9));
  const steps = [
    [() => define(name, ordered(1)), current(name)],
    [() => define(name, ordered(2)), current()],
    [() => define(name, ordered(1)), current(name)],
    [() => owner.store.deleteSegment({ name }, anyCall), current()],
  ] as const;
  for (const [change, expected] of steps) {
    await sleep(cluster.clock, 100);
    await ask();
    const calls = [change(), sleep(cluster.clock, 20).then(async () => await change())];
    await Promise.race(calls);
    expect(await ask()).toEqual(expected);
    await Promise.all(calls);
  }
});

it.each([
  [false, 1],
  [true, 5],
])('with confirmEveryRead %s, five answers read the definitions %i times', async (confirms, reads) => {
  const { reader, ask } = await shop(confirms);
  const get = vi.spyOn(reader.ownCalls, 'get');
  for (let count = 0; count < 5; count++) await ask();
  expect(get).toHaveBeenCalledTimes(reads);
});

it('a lease counts from when the node asked', async () => {
  const { cluster, reader, ask } = await shop();
  const { get } = reader.ownCalls;
  const slowGet = vi.spyOn(reader.ownCalls, 'get').mockImplementation(async (...given) => {
    const [found] = await Promise.all([get(...given), sleep(cluster.clock, 100)]);
    return found;
  });
  expect([await ask(), await ask()]).toEqual([current(), current()]);
  expect(slowGet).toHaveBeenCalledTimes(2);
});

it('while the definitions are down, only a person and its segments are answered, from current data and with a flag', async () => {
  const { cluster, reader, customerId, define, ask, takeDown } = await shop();
  const { store } = reader;
  await define(name, ordered(2));
  expect(await ask()).toEqual(current());
  await takeDown();
  await store.append(anAppend(customerId, [anOrder('2')]), anyCall);
  const startMs = cluster.clock.monotonicMs();
  expect(await ask()).toEqual({ names: [name], staleSegments: [], hasStaleDefinitions: true });
  const request = {
    person: { who: customerId, aggregateType: 'customer' },
    aggregateTypes: [],
    withSegments: true,
  };
  expect(await store.getPersonOverview(request, anyCall)).toMatchObject({
    segments: [name],
    staleSegments: [],
    hasStaleDefinitions: true,
  });
  expect(cluster.clock.monotonicMs() - startMs).toBeLessThan(1100);
  const page = { name, limit: 1, pageToken: '' };
  for (const members of [page, { ...page, customerId }])
    await expect(store.listSegmentMembers(members, anyCall)).rejects.toMatchObject({ retryable: true });

  cluster.network.heal();
  await cluster.settled();
  expect(await ask()).toEqual(current(name));
});

it('a node fails without the definitions if it has read none, or none since a restore', async () => {
  const { owner, customerId, ask, takeDown } = await shop();
  const askOwner = async () => await owner.store.getPersonSegments({ customerId }, anyCall);
  await askOwner();
  await takeDown();
  await expect(ask()).rejects.toMatchObject({ retryable: true });
  expect(await askOwner()).toEqual({ names: [], staleSegments: [], hasStaleDefinitions: true });
  const { catalog } = owner.engine;
  const restored = { ...catalog.record, restore: { restoreId: 'another' } } as typeof catalog.record;
  vi.spyOn(catalog, 'record', 'get').mockReturnValue(restored);
  await expect(askOwner()).rejects.toMatchObject({ retryable: true });
});
