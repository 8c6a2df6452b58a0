import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { decodeTotal } from '../../src/codec/derived-rows.js';
import { createModel, customer, defineProjection } from '../../src/core/model/index.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, anOrder } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { newDatabase, onEmbeddedEngine, openNode } from './engine.js';
import { all, model, rowsOf } from './view-model.js';

let node: RingfoldNode;
let database = newDatabase();
const open = async () => {
  node = await openNode({ database, model });
};
afterEach(async () => {
  await node.close();
  database = newDatabase();
});

const start = () => node.start({ client: 'localhost:1', control: 'localhost:2' });
const totals = async () => {
  const { entries } = await onceBuilt(() =>
    node.queries.readProjection({ ...all, projection: 'points-by-parity' }, anyCall),
  );
  return Object.fromEntries(entries.map(({ key, value }) => [String(key), JSON.parse(utf8Text(value))]));
};

describe('a projection', () => {
  it('whose keys are lists is asked by their first member as well', async () => {
    const byDay = defineProjection({
      name: 'by-day',
      version: 1,
      initial: 0,
      from: { aggregate: customer, events: ['order-placed'] },
      key: ({ data }) => [data.orderId, data.total.currency],
      add: (total) => total + 1,
      merge: (a, b) => a + b,
    });
    node = await openNode({ database, model: createModel([customer], [byDay]) });
    for (const day of ['12-01', '12-02', '12-03', '13-01'])
      await node.store.append(anAppend('ada', [anOrder(day)]), anyCall);
    const days = async (keys: object) => {
      const { entries } = await onceBuilt(() =>
        node.queries.readProjection({ ...all, projection: 'by-day', keys }, anyCall),
      );
      return entries.map(({ key }) => (key as string[])[0]);
    };
    expect(await days({ from: '12-02' })).toEqual(['12-02', '12-03', '13-01']);
    expect(await days({ from: '12-02', to: '13-01' })).toEqual(['12-02', '12-03']);
    expect(await days({ prefix: '12-' })).toEqual(['12-01', '12-02', '12-03']);
    expect(await days({ equals: '12-03' })).toEqual(['12-03']);
    expect(await days({ equals: ['12-03', 'USD'] })).toEqual(['12-03']);
  });

  it('counts every event once, whatever happens between', async () => {
    await open();
    const earn = (points: number) =>
      node.store.append(anAppend(`c${points % 10}`, [anEvent('loyalty-points-earned', { points })]), anyCall);
    await Promise.all(Array.from({ length: 50 }, (_, at) => earn(at + 1)));
    expect(await totals()).toEqual({ even: 650, odd: 625 });
    await node.close();
    await open();
    for (let points = 51; points <= 100; points++) await earn(points);
    expect(await totals()).toEqual({ even: 2550, odd: 2500 });
  });

  onEmbeddedEngine(() => {
    it('shows an append whole or not at all, also one that takes several steps to read', async () => {
      const settings = { partitions: 1, deriveIntervalMs: 3_600_000, tailBytesPerPartition: 1024 * 1024 };
      node = await openNode({ database, model, settings });
      expect(await totals()).toEqual({});
      const metadata = Buffer.from(JSON.stringify({ note: 'x'.repeat(100_000) }));
      const earned = [1, 3, 5, 7, 9].map((points) => ({
        ...anEvent('loyalty-points-earned', { points }),
        metadata,
      }));
      await node.store.append(anAppend('ada', earned), anyCall);
      const seen: unknown[] = [];
      let isCounted = false;
      const counting = totals().then(() => {
        isCounted = true;
      });
      while (!isCounted) {
        await setImmediate();
        const rows = await rowsOf(database, 'total');
        seen.push(...rows.map(({ value }) => JSON.parse(utf8Text(decodeTotal(value).value))));
      }
      await counting;
      expect(new Set(seen)).toEqual(new Set([25]));
    });

    it('ends keys after their last event, and begins them anew', async () => {
      const lastTag = defineProjection({
        name: 'last-tag',
        version: 1,
        initial: [] as string[],
        expiresAfterMs: 1000,
        from: { aggregate: customer, events: ['tagged'] },
        add: (tags, { data }) => [...tags, data.tag],
      });
      let nowMs = 1_000_000;
      node = await openNode({
        database,
        model: createModel([customer], [lastTag]),
        clock: { ...systemClock, nowMs: () => nowMs },
      });
      const tag = (name: string) =>
        node.store.append(anAppend('ada', [anEvent('tagged', { tag: name })]), anyCall);
      const read = async () => {
        const { entries } = await onceBuilt(() =>
          node.queries.readProjection({ ...all, projection: 'last-tag' }, anyCall),
        );
        return entries.map(({ key, value }) => [key, JSON.parse(utf8Text(value))]);
      };
      const rows = async () => (await rowsOf(database, 'total')).length;
      await tag('a');
      nowMs += 900;
      await tag('b');
      nowMs += 900;
      expect(await read()).toEqual([['ada', ['a', 'b']]]);
      nowMs += 200;
      expect(await read()).toEqual([]);
      expect(await rows()).toBe(1);
      await start();
      await expect.poll(rows).toBe(0);
      await tag('c');
      expect(await read()).toEqual([['ada', ['c']]]);
    });
  });
});

describe('a total with expiresAfterMs', () => {
  const EXPIRES_AFTER_MS = 3000;
  const countByTag = (version: number) =>
    defineProjection({
      name: 'recent',
      version,
      initial: 0,
      expiresAfterMs: EXPIRES_AFTER_MS,
      from: { aggregate: customer, events: ['tagged'] },
      key: ({ data }) => data.tag,
      add: (total) => total + 1,
      merge: (a, b) => a + b,
    });

  let nowMs = 1_000_000;
  let skippedMs = 0;
  const clock = {
    ...systemClock,
    nowMs: () => nowMs,
    monotonicMs: () => systemClock.monotonicMs() + skippedMs,
  };

  async function openVersion(version: number) {
    const model = createModel([customer], [countByTag(version)]);
    node = await openNode({ database, model, clock, settings: { partitions: 8, deriveIntervalMs: 5 } });
    await start();
  }

  const tag = (customerId: string, name: string) =>
    node.store.append(anAppend(customerId, [anEvent('tagged', { tag: name })]), anyCall);

  async function page(limit = 100, pageToken = '') {
    const request = { projection: 'recent', keys: {}, limit, pageToken, isDescending: false };
    const { entries, nextPageToken } = await onceBuilt(() => node.queries.readProjection(request, anyCall));
    const totals = Object.fromEntries(entries.map(({ key, value }) => [key, JSON.parse(utf8Text(value))]));
    return { totals, nextPageToken };
  }

  it('logs once that a key has too many bursts to expire separately', async () => {
    const lines: string[] = [];
    const warn = (_: object, line: string) => void (line.includes('bursts') && lines.push(line));
    const logger = { debug() {}, info() {}, warn, error() {} };
    node = await openNode({ database, model: createModel([customer]), clock });
    for (let count = 0; count < 131; count++) {
      nowMs += EXPIRES_AFTER_MS;
      await tag('ada', 'a');
    }
    await node.close();
    node = await openNode({ database, model: createModel([customer], [countByTag(1)]), clock, logger });
    await onceBuilt(() => node.queries.readProjection({ ...all, projection: 'recent' }, anyCall));
    expect(lines).toHaveLength(1);
  });

  it('fills pages past the keys that have expired', async () => {
    await openVersion(1);
    for (const name of ['a', 'b', 'd', 'f', 'h']) await tag(name, name);
    nowMs += EXPIRES_AFTER_MS;
    for (const name of ['c', 'e', 'g']) await tag(name, name);
    const first = await page(2);
    expect(first.totals).toEqual({ c: 1, e: 1 });
    expect(await page(2, first.nextPageToken)).toEqual({ totals: { g: 1 }, nextPageToken: '' });
  });

  onEmbeddedEngine(() => {
    async function split(partition: number) {
      await node.admin.splitPartition({ partition, atHash: undefined });
      await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
    }

    const storedRows = async () => (await rowsOf(database, 'total')).length;

    it('is what one counter for all partitions would hold, through sweeps, splits and a new version', async () => {
      await openVersion(1);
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
      await openVersion(2);
      expect((await page()).totals).toEqual(expected());
    });

    it('leaves the store when it has expired everywhere', async () => {
      await openVersion(1);
      for (let at = 0; at < 12; at++) await tag(`c${at}`, 'gone');
      await page();
      nowMs += 60_000;
      await tag('c0', 'kept');
      await page();
      skippedMs += 60_000;
      await waitUntil(async () => (await storedRows()) === 1, 'only the live total is stored');
      expect((await page()).totals).toEqual({ kept: 1 });
    });
  });
});
