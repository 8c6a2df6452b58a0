import { expect, it } from 'vitest';
import { sleep } from '../../src/ports/clock.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { aWrite, valuesOf } from '../support/store-requests.js';

const TTL_MS = 2000;
const GONE_WITHIN_MS = 1000;

it('a new leader ends the values that expire, and keeps the others', async () => {
  await using cluster = await MemoryCluster.start({ nodes: 3 });
  const ids = Array.from({ length: 40 }, (_, at) => `customer ${at}`);
  const leader = cluster.leaderOf(cluster.partitionOf(ids[0]!))!;
  const { store } = cluster.nodes.find((one) => one !== leader)!.node;
  const put = (id: string) =>
    aWrite(id, [
      { name: 'cart', value: [id] },
      { name: 'seen', value: id, ttlMs: TTL_MS },
    ]);
  const stored = () => Promise.all(ids.map((id) => cluster.patiently(() => valuesOf(store, id))));
  const holding = (value: unknown) => expect.objectContaining({ value });

  await Promise.all(ids.map((id) => store.write(put(id), anyCall)));
  const expired = sleep(cluster.clock, TTL_MS + GONE_WITHIN_MS);
  await cluster.crash(leader);
  expect(await stored()).toEqual(ids.map((id) => ({ cart: holding([id]), seen: holding(id) })));
  await expired;
  expect(await stored()).toEqual(ids.map((id) => ({ cart: holding([id]) })));
});
