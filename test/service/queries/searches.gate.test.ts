import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { FindPage } from '../../../src/core/customer-queries.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import { sleep } from '../../../src/ports/clock.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anOrder } from '../../support/store-requests.js';

const PARTITIONS = 6;
const SOON_MS = 100;

const query = (equals: string, index = 'order') => ({
  index,
  keys: { equals },
  limit: 32,
  pageToken: '',
  isDescending: false,
});
const idsOf = ({ customers }: FindPage) => customers.map(({ customerId }) => customerId).sort();

/** Three nodes. Each partition has one buyer, with the order `all` and an order that is named like the buyer. */
async function shop() {
  const settings = {
    partitions: PARTITIONS,
    heartbeatMs: 150,
    electionTimeoutMs: 600,
    deriveIntervalMs: 1000,
    tailBytesPerPartition: 1,
  };
  const cluster = await MemoryCluster.start({ nodes: 3, model: builtInModel, settings });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const { clock } = cluster;
  const asker = cluster.nodes[0]!;
  const calls = asker.node.ownCalls;
  const ids = Array.from({ length: 99 }, (_, at) => `buyer${at}`);
  const buyers = Array.from(
    { length: PARTITIONS },
    (_, number) => ids.find((id) => cluster.partitionOf(id) === number)!,
  );
  const ledBy = (member: unknown) => buyers.filter((_, number) => cluster.leaderOf(number) === member);
  await cluster.until(() => cluster.nodes.every((member) => ledBy(member).length === 2), 'balanced leaders');
  await cluster.settled();
  for (const id of buyers) await calls.append(anAppend(id, [anOrder('all'), anOrder(id)]), anyCall);
  await cluster.patiently(async () => calls.find(query('all'), anyCall));
  const sent: string[] = [];
  cluster.network.intercept = (_, call) => {
    if ('method' in call && call.method.startsWith('Key')) sent.push(`${call.method} ${call.principal}`);
    return undefined;
  };
  return {
    cluster,
    asker,
    calls,
    buyers,
    ledBy,
    sent,
    takeDown: (id: string) => cluster.network.mutedGroups.add(groupOf(cluster.partitionOf(id))),
    /** Searches for two keys at once, as an order does. */
    async reach() {
      const startMs = clock.monotonicMs();
      const [page] = await Promise.all(
        ['all', 'none'].map((key) => calls.findReachable(query(key), anyCall)),
      );
      return { ids: idsOf(page!), missing: page!.missing?.code, tookMs: clock.monotonicMs() - startMs };
    },
  };
}

describe('a search of the reachable partitions', () => {
  it.each([
    ['its own node', 0],
    ['another node', 1],
  ])('waits once for a partition of %s, omits only that one, and notices its return', async (_, at) => {
    const { cluster, buyers, ledBy, takeDown, reach } = await shop();
    const [lost] = ledBy(cluster.nodes[at]);
    const partial = { ids: buyers.filter((id) => id !== lost).sort(), missing: 'UNAVAILABLE' };
    takeDown(lost!);
    await sleep(cluster.clock, 200);
    const [first, second] = [await reach(), await reach()];
    expect([first, second]).toMatchObject([partial, partial]);
    expect(first.tookMs).toBeLessThan(1010);
    expect(second.tookMs).toBeLessThan(SOON_MS);

    cluster.network.heal();
    await cluster.settled();
    await sleep(cluster.clock, 250);
    expect(await reach()).toMatchObject({ ids: buyers.toSorted(), missing: undefined });
  });

  it('waits at most a second for a silent node, and is complete after the elections', async () => {
    const { cluster, buyers, ledBy, reach } = await shop();
    const lost = ledBy(cluster.nodes[1]);
    cluster.isolate(cluster.nodes[1]!);
    const { ids, missing, tookMs } = await reach();
    expect(tookMs).toBeLessThan(1010);
    expect(ids).toEqual(expect.arrayContaining(buyers.filter((id) => !lost.includes(id))));
    expect(missing === undefined).toBe(ids.length === PARTITIONS);
    await sleep(cluster.clock, 2000);
    expect(await reach()).toMatchObject({ ids: buyers.toSorted(), missing: undefined });
  });

  it('does not wait for a partition that has long been down, while `find` fails and backs off', async () => {
    const { cluster, calls, ledBy, takeDown, reach, sent } = await shop();
    takeDown(ledBy(cluster.nodes[1])[0]!);
    await sleep(cluster.clock, 5000);
    const failure = expect(
      calls.find(query('all'), { ...anyCall, principal: 'strict' }),
    ).rejects.toMatchObject({ retryable: true });
    const { ids, tookMs } = await reach();
    expect(ids).toHaveLength(PARTITIONS - 1);
    expect(tookMs).toBeLessThan(SOON_MS);
    await failure;
    expect(sent.filter((one) => one.endsWith('strict')).length).toBeLessThan(25);
    await expect(
      calls.find(query('all'), { ...anyCall, deadlineMs: cluster.clock.monotonicMs() + 50 }),
    ).rejects.toMatchObject({ retryable: true });
  });

  it('fails while its index is being built, which delays no other search', async () => {
    const { cluster, calls, buyers, reach } = await shop();
    const { storage } = cluster.nodes[1]!;
    const scan = storage.scan.bind(storage);
    const slowDisk = sleep(cluster.clock, 3000);
    vi.spyOn(storage, 'scan').mockImplementation((...given) => {
      const rows = scan(...given);
      return { next: (rowsMax) => slowDisk.then(() => rows.next(rowsMax)), close: () => rows.close() };
    });
    const building = calls.findReachable(query('vip', 'tag'), anyCall);
    const other = await reach();
    await expect(building).rejects.toThrow("index 'tag' is still being built");
    expect(other).toMatchObject({ ids: buyers.toSorted(), missing: undefined });
    expect(other.tookMs).toBeLessThan(SOON_MS);
  });
});

describe('searches for single keys', () => {
  it('share a call by owner and principal', async () => {
    const { calls, buyers, sent } = await shop();
    const findAll = async (principal: string, keys = buyers) => {
      const pages = await Promise.all(keys.map((id) => calls.find(query(id), { ...anyCall, principal })));
      expect(pages.flatMap(idsOf)).toEqual(keys);
    };
    await Promise.all([findAll('a'), findAll('b')]);
    expect(sent.splice(0).sort()).toEqual(['KeyRun a', 'KeyRun a', 'KeyRun b', 'KeyRun b']);
    await findAll('a', Array(258).fill(buyers[0]));
    expect(sent.splice(0)).toEqual(Array(4).fill('KeyRun a'));
  });

  it('see every acknowledged write, and give the same pages together as alone', async () => {
    const { calls } = await shop();
    const buyAndFind = async (id: string) => {
      await calls.append(anAppend(id, [anOrder('common')]), anyCall);
      for (const order of [`${id}a`, `${id}b`]) {
        await calls.append(anAppend(id, [anOrder(order)]), anyCall);
        const [page] = await Promise.all([order, 'none'].map((key) => calls.find(query(key), anyCall)));
        expect(idsOf(page!)).toEqual([id]);
      }
    };
    await Promise.all(Array.from({ length: 12 }, (_, at) => buyAndFind(`new${at}`)));
    const requests = ['all', 'common', 'none'].flatMap((key) => [
      query(key),
      { ...query(key), limit: 1 },
      { ...query(key), limit: 3, isDescending: true },
    ]);
    const together = await Promise.all(requests.map((request) => calls.find(request, anyCall)));
    for (const [at, request] of requests.entries())
      expect(together[at]).toEqual(await calls.find(request, anyCall));
  });

  it('keep their own deadlines and cancellations', async () => {
    const { cluster, calls } = await shop();
    cluster.isolate(cluster.nodes[1]!);
    const abort = new AbortController();
    const startMs = cluster.clock.monotonicMs();
    const [cancelled, hurried, patient] = [{ signal: abort.signal }, { deadlineMs: startMs + 50 }, {}].map(
      (own) => calls.find(query('all'), { ...anyCall, ...own }),
    );
    abort.abort();
    await expect(cancelled).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(cluster.clock.monotonicMs()).toBe(startMs);
    await expect(hurried).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
    expect(cluster.clock.monotonicMs() - startMs).toBeLessThan(SOON_MS);
    expect(idsOf(await patient!)).toHaveLength(PARTITIONS);
  });
});
