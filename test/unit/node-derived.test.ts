import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { encodeCursor } from '../../src/codec/checkpoint.js';
import { decodeTotal } from '../../src/codec/derived-rows.js';
import { RingfoldError } from '../../src/core/errors.js';
import {
  createModel,
  customer,
  defineAggregate,
  defineIndex,
  defineProjection,
} from '../../src/core/model/index.js';
import { selectKeys } from '../../src/core/model/ordered-key.js';
import { groupOf } from '../../src/engines/raft/groups.js';
import { utf8Text } from '../../src/lib/bytes.js';
import { ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { raftOf } from '../support/raft-node.js';
import { drain } from '../support/rows.js';
import { anAppend, anEvent } from '../support/store-requests.js';
import { storageOn } from '../support/test-storage.js';
import { WAIT_MS_MAX } from '../support/wait-until.js';

const byEmail = defineIndex({
  ...{ name: 'by-email', version: 1, of: customer },
  keys: ({ profile }) => [profile.email],
});
const byTag = defineIndex({ name: 'by-tag', version: 1, of: customer, keys: ({ tags }) => tags });
const pointsByParity = defineProjection({
  ...{ name: 'points-by-parity', version: 1, initial: 0 },
  from: { aggregate: customer, events: ['loyalty-points-earned'] },
  key: ({ data }) => (data.points % 2 === 0 ? 'even' : 'odd'),
  add: (total, { data }) => total + data.points,
  merge: (a, b) => a + b,
});
const model = createModel([customer], [byEmail, byTag, pointsByParity]);

let node: RingfoldNode;
let store = new MemoryStore();
const open = async () => {
  node = await openTestNode({ store, model });
};
afterEach(async () => {
  await node.close();
  store = new MemoryStore();
});

const start = () => node.start({ client: 'localhost:1', control: 'localhost:2' });
const rowsOf = (kind: keyof typeof ROW_KINDS) =>
  drain(
    storageOn(store).scan({ start: Buffer.of(1, ROW_KINDS[kind]), end: Buffer.of(1, ROW_KINDS[kind] + 1) }),
  );
/** Returns how to count the scans of events that begin from now on. */
function watchEventScans(): () => number {
  const scan = vi.spyOn(storageOn(store), 'scan');
  return () => scan.mock.calls.filter(([{ start }]) => start[1] === ROW_KINDS.commit).length;
}

const all = { keys: {}, limit: 100, pageToken: '', isDescending: false };
const register = (customerId: string, email: string) =>
  node.store.append(anAppend(customerId, [anEvent('registered', { email })]), anyCall);
const find = async (index: string, request = {}) => {
  const { customers } = await node.queries.find({ ...all, index, ...request }, anyCall);
  return customers.map(({ customerId }) => customerId);
};
const totals = async () => {
  const { entries } = await node.queries.readProjection({ ...all, projection: 'points-by-parity' }, anyCall);
  return Object.fromEntries(entries.map(({ key, value }) => [String(key), JSON.parse(utf8Text(value))]));
};

describe('an index', () => {
  it('does not read the store when more was appended than the tail usually holds', async () => {
    const settings = { partitions: 1, tailBytesPerPartition: 16 * 1024 };
    node = await openTestNode({ store, model, settings });
    await find('by-email');
    const eventScans = watchEventScans();
    await Promise.all(Array.from({ length: 200 }, (_, at) => register(`c${at}`, `c${at}@example.com`)));
    expect(await find('by-email', { keys: { equals: 'c0@example.com' } })).toEqual(['c0']);
    expect(eventScans()).toBe(0);
  });

  it('leaves the cache to callers while it is built', async () => {
    await open();
    await register('ada', 'ada@example.com');
    await node.close();
    await open();
    expect(await find('by-email')).toEqual(['ada']);
    expect(node.foldCache.sizeBytes).toBe(0);
  });

  it('gets the state that a lookup returns, without fields that a fold set to undefined', async () => {
    const cart = defineAggregate({
      ...{ type: 'cart', stateVersion: 1, initial: {} as Record<string, number | undefined> },
      events: {
        counted: {
          schema: z.object({ sku: z.string(), count: z.int().optional() }),
          fold: (state, { data }) => ({ ...state, [data.sku]: data.count }),
        },
      },
    });
    const bySku = defineIndex({ name: 'by-sku', version: 1, of: cart, keys: (state) => Object.keys(state) });
    node = await openTestNode({ store, model: createModel([cart], [bySku]) });
    const count = (data: object) =>
      node.store.append({ ...anAppend('ada', [anEvent('counted', data)]), aggregateType: 'cart' }, anyCall);
    await count({ sku: 'tea', count: 2 });
    expect(await find('by-sku')).toEqual(['ada']);
    await count({ sku: 'tea' });
    expect(await find('by-sku')).toEqual([]);
  });

  it('is counted before the interval is over when enough events wait to fill a step', async () => {
    node = await openTestNode({ store, model, settings: { partitions: 1, deriveIntervalMs: 3_600_000 } });
    await start();
    await register('ada', 'ada@example.com');
    await find('by-email');
    await Promise.all(Array.from({ length: 300 }, (_, at) => register(`c${at}`, `c${at}@example.com`)));
    await expect.poll(async () => (await rowsOf('posting')).length).toBeGreaterThan(250);
  });

  it('reads no event twice after a stop', async () => {
    node = await openTestNode({ store, model, settings: { deriveIntervalMs: 3_600_000 } });
    await start();
    await register('ada', 'ada@example.com');
    await find('by-email');
    await register('bob', 'bob@example.com');
    await node.close();
    await open();
    const eventScans = watchEventScans();
    expect(await find('by-email')).toEqual(['ada', 'bob']);
    expect(eventScans()).toBe(0);
  });

  it('is counted anew for a new version, and then the one before leaves the store', async () => {
    await open();
    await register('ada', 'ada@example.com');
    expect(await find('by-email')).toEqual(['ada']);
    await node.close();
    const upperCase = defineIndex({
      ...{ name: 'by-email', version: 2, of: customer },
      keys: ({ profile }) => [profile.email?.toUpperCase()],
    });
    node = await openTestNode({ store, model: createModel([customer], [upperCase]) });
    expect(await find('by-email', { keys: { equals: 'ADA@EXAMPLE.COM' } })).toEqual(['ada']);
    await start();
    await vi.waitFor(async () => {
      for (const partition of node.partitions) {
        await jobs.erase(partition);
      }
      const all = await drain(storageOn(store).scan({ start: Buffer.of(0), end: Buffer.of(0xff) }));
      const rows = all.map(({ key }) => Buffer.from(key).toString('latin1'));
      expect(rows.some((key) => key.includes('ADA@EXAMPLE.COM'))).toBe(true);
      expect(rows.some((key) => key.includes('ada@example.com'))).toBe(false);
    }, WAIT_MS_MAX);
  });
});

it('an index that another leader has dropped meanwhile is counted again', async () => {
  node = await openTestNode({ store, model, settings: { partitions: 1, deriveIntervalMs: 3_600_000 } });
  await register('ada', 'ada@example.com');
  expect(await find('by-email')).toEqual(['ada']);
  const partition = node.partitions[0]!;
  const { appliedIndex: derivedAtIndex } = partition;
  const log = raftOf(node).groups.replicas.get(groupOf(0))!.log!;
  const newer = { id: 'index/by-email/2', counter: 0, aggregateType: 'customer', isByCustomer: false };
  const outcome = await log.propose(
    {
      ...{ kind: 'set', space: '', customerId: '', actor: '', stampedAtMs: 0, derivedAtIndex },
      keepers: [{ ...newer, fingerprint: '', customers: [], totals: [] }],
      dropped: ['index/by-email/1'],
      cursor: encodeCursor({ fromIndex: derivedAtIndex, sentEvents: 0 }),
    },
    anyCall,
  );
  expect(outcome).toMatchObject({ isApplied: true });
  await jobs.erase(partition);
  expect(await find('by-email')).toEqual(['ada']);
});

describe('a projection', () => {
  it('shows an append whole or not at all, also one that takes several steps to read', async () => {
    const settings = { partitions: 1, deriveIntervalMs: 3_600_000, tailBytesPerPartition: 1024 * 1024 };
    node = await openTestNode({ store, model, settings });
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
      const rows = await drain(storageOn(store).scan({ start: Buffer.of(1, 0x33), end: Buffer.of(1, 0x34) }));
      seen.push(...rows.map(({ value }) => JSON.parse(utf8Text(decodeTotal(value).value))));
    }
    await counting;
    expect(new Set(seen)).toEqual(new Set([25]));
  });

  it('ends keys after their last event, and begins them anew', async () => {
    const lastTag = defineProjection({
      ...{ name: 'last-tag', version: 1, initial: [] as string[], expiresAfterMs: 1000 },
      from: { aggregate: customer, events: ['tagged'] },
      add: (tags, { data }) => [...tags, data.tag],
    });
    let nowMs = 1_000_000;
    node = await openTestNode({
      ...{ store, model: createModel([customer], [lastTag]) },
      clock: { ...systemClock, nowMs: () => nowMs },
    });
    const tag = (name: string) =>
      node.store.append(anAppend('ada', [anEvent('tagged', { tag: name })]), anyCall);
    const read = async () => {
      const { entries } = await node.queries.readProjection({ ...all, projection: 'last-tag' }, anyCall);
      return entries.map(({ key, value }) => [key, JSON.parse(utf8Text(value))]);
    };
    const rows = async () => {
      const whole = await drain(
        storageOn(store).scan({ start: Buffer.of(1, 0x33), end: Buffer.of(1, 0x34) }),
      );
      return whole.length;
    };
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

it.each([byTag, undefined])('a copy that is replaced meanwhile answers nothing', async (definition) => {
  await open();
  await register('ada', 'ada@example.com');
  const query = { definition, range: selectKeys({}), equals: undefined, after: undefined, limit: 1 };
  const pages = node.partitions.map(({ views }) =>
    views.read({ ...query, isDescending: false, patienceMs: 1000 }, anyCall),
  );
  for (const partition of node.partitions) partition.retire(new RingfoldError('UNAVAILABLE', 'moved'));
  for (const page of await Promise.allSettled(pages))
    expect(page).toMatchObject({ status: 'rejected', reason: { message: 'moved' } });
});
