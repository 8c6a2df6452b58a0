import { afterEach, describe, expect, it } from 'vitest';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { createModel, customer, defineProjection } from '../../src/core/model/index.js';
import { utf8Text } from '../../src/lib/bytes.js';
import { Prng } from '../../src/lib/prng.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { drain } from '../support/rows.js';
import { anAppend, anEvent } from '../support/store-requests.js';
import { storageOn } from '../support/test-storage.js';
import { waitUntil } from '../support/wait-until.js';

const EXPIRES_AFTER_MS = 3000;
const countByTag = (version: number) =>
  defineProjection({
    ...{ name: 'recent', version, initial: 0, expiresAfterMs: EXPIRES_AFTER_MS },
    from: { aggregate: customer, events: ['tagged'] },
    key: ({ data }) => data.tag,
    add: (total) => total + 1,
    merge: (a, b) => a + b,
  });

let node: RingfoldNode;
let store = new MemoryStore();
let nowMs = 1_000_000;
let skippedMs = 0;
const clock = {
  ...systemClock,
  nowMs: () => nowMs,
  monotonicMs: () => systemClock.monotonicMs() + skippedMs,
};

async function open(version = 1) {
  const model = createModel([customer], [countByTag(version)]);
  node = await openTestNode({ store, model, clock, settings: { partitions: 8, deriveIntervalMs: 5 } });
  await node.start({ client: '127.0.0.1:1', control: '127.0.0.1:2' });
}
afterEach(async () => {
  await node.close();
  store = new MemoryStore();
});

const tag = (customerId: string, name: string) =>
  node.store.append(anAppend(customerId, [anEvent('tagged', { tag: name })]), anyCall);

async function page(limit = 100, pageToken = '') {
  const request = { projection: 'recent', keys: {}, limit, pageToken, isDescending: false };
  const { entries, nextPageToken } = await node.queries.readProjection(request, anyCall);
  const totals = Object.fromEntries(entries.map(({ key, value }) => [key, JSON.parse(utf8Text(value))]));
  return { totals, nextPageToken };
}

async function split(partition: number) {
  await node.admin.splitPartition({ partition, atHash: undefined });
  await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
}

const storedRows = async () =>
  (await drain(storageOn(store).scan({ start: Buffer.of(1, 0x33), end: Buffer.of(1, 0x34) }))).length;

describe('a total with expiresAfterMs', () => {
  it('is what one counter for all partitions would hold, through sweeps, splits and a new version', async () => {
    await open();
    const prng = Prng.seeded(11);
    const counters = new Map<string, { count: number; lastMs: number }>();
    const expected = () =>
      Object.fromEntries(
        [...counters].flatMap(([name, { count, lastMs }]) =>
          nowMs - lastMs < EXPIRES_AFTER_MS ? [[name, count]] : [],
        ),
      );
    for (let step = 0; step < 300; step++) {
      nowMs += 100 * prng.between(0, 10);
      if (step % 20 === 0) skippedMs += 60_000;
      if (step % 70 === 30) await split(step % 8);
      const name = prng.pick(['hot', 'hot', 'hot', 'hot', 'warm', 'warm', 'cold']);
      counters.set(name, { count: (expected()[name] ?? 0) + 1, lastMs: nowMs });
      await tag(`c${prng.between(0, 40)}`, name);
      expect((await page()).totals).toEqual(expected());
    }
    await node.close();
    await open(2);
    expect((await page()).totals).toEqual(expected());
  });

  it('leaves the store when it has expired everywhere', async () => {
    await open();
    for (let at = 0; at < 12; at++) await tag(`c${at}`, 'gone');
    await page();
    nowMs += 60_000;
    await tag('c0', 'kept');
    await page();
    skippedMs += 60_000;
    await waitUntil(async () => (await storedRows()) === 1, 'only the live total is stored');
    expect((await page()).totals).toEqual({ kept: 1 });
  });

  it('fills pages past the keys that have expired', async () => {
    await open();
    for (const name of ['a', 'b', 'd', 'f', 'h']) await tag(name, name);
    nowMs += EXPIRES_AFTER_MS;
    for (const name of ['c', 'e', 'g']) await tag(name, name);
    const first = await page(2);
    expect(first.totals).toEqual({ c: 1, e: 1 });
    expect(await page(2, first.nextPageToken)).toEqual({ totals: { g: 1 }, nextPageToken: '' });
  });
});
