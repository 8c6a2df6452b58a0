import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { MemoryStore } from '../../../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../../../src/adapters/system-clock.js';
import type { SubscribeRequest, SubscriptionStep } from '../../../../src/core/customer-store.js';
import { RingfoldError } from '../../../../src/core/errors.js';
import { customerHash, HASH_SPACE_SIZE } from '../../../../src/core/hash.js';
import { createModel, customer, defineIndex, defineProjection } from '../../../../src/core/model/index.js';
import { NO_BYTES, utf8Text } from '../../../../src/lib/binary/bytes.js';
import type { Partition } from '../../../../src/partition/partition.js';
import { SlotKeys } from '../../../../src/partition/rows/keys.js';
import { HASHED_KINDS } from '../../../../src/partition/rows/row-kinds.js';
import type { RingfoldNode } from '../../../../src/service/node.js';
import { countingScheduler } from '../../../support/counting-scheduler.js';
import * as jobs from '../../../support/job-rounds.js';
import { onceBuilt } from '../../../support/once-built.js';
import { anyCall, openTestNode } from '../../../support/open-node.js';
import { drain } from '../../../support/rows.js';
import {
  aGet,
  anAppend,
  anEvent,
  anOrder,
  appendIdOf,
  aRead,
  aRemove,
  aSubscription,
  aWrite,
  eventsOf,
  orderIdOf,
  orderIdsOf,
  stateOf,
  valuesOf,
} from '../../../support/store-requests.js';
import { storageOn } from '../../../support/test-storage.js';
import { repeatUntil, waitUntil } from '../../../support/wait-until.js';

const byEmail = defineIndex({
  name: 'by-email',
  version: 1,
  of: customer,
  keys: ({ profile }) => [profile.email],
});
const orders = { aggregate: customer, events: ['order-placed'] } as const;
const orderCount = defineProjection({
  name: 'order-count',
  version: 1,
  initial: 0,
  from: orders,
  key: () => 'all',
  add: (total) => total + 1,
  merge: (a, b) => a + b,
});
const ordersByCustomer = defineProjection({
  name: 'orders-by-customer',
  version: 1,
  initial: 0,
  from: orders,
  add: (total) => total + 1,
});
const model = createModel([customer], [byEmail, orderCount, ordersByCustomer]);

const CUSTOMERS = Array.from({ length: 40 }, (_, at) => `c${at}`);
const [LOWER, UPPER] = [0, 1].map((half) =>
  CUSTOMERS.filter((customerId) => Math.floor(customerHash('', customerId) / 2 ** 31) === half),
) as [string[], string[]];

let store: MemoryStore;
let node: RingfoldNode;

async function open(): Promise<void> {
  node = await openTestNode({ store, model, settings: { partitions: 1 } });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
}

beforeEach(async () => {
  store = new MemoryStore();
  await open();
  for (const [at, customerId] of CUSTOMERS.entries()) {
    const events = [anEvent('registered', { email: `${customerId}@example.com` }), anOrder(`o${at}`)];
    await node.store.append(anAppend(customerId, events, { appendId: appendIdOf(at) }), anyCall);
  }
});
afterEach(() => node.close());

async function split(partition: number, atHash?: number): Promise<number> {
  const { child } = await node.admin.splitPartition({ partition, atHash });
  await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
  return child;
}

async function cleared(partition: Partition): Promise<void> {
  await repeatUntil(async () => {
    await jobs.erase(partition);
    return !partition.erasure.isUnfinished;
  }, 'the rows are cleared');
}

const order = (customerId: string, orderId: string) =>
  node.store.append(anAppend(customerId, [anOrder(orderId)]), anyCall);

describe('a split partition', () => {
  it('has half of the customers, and the new one the others, with all that they had', async () => {
    expect(await split(0)).toBe(1);
    expect(node.map.ranges).toEqual([
      { start: 0, end: 2 ** 31 },
      { start: 2 ** 31, end: HASH_SPACE_SIZE },
    ]);
    for (const [at, customerId] of CUSTOMERS.entries()) {
      const events = [anEvent('registered', { email: `${customerId}@example.com` }), anOrder(`o${at}`)];
      const again = anAppend(customerId, events, { appendId: appendIdOf(at) });
      expect(await node.store.append(again, anyCall)).toMatchObject({ repeated: true, lastRevision: 1 });
      expect(await order(customerId, 'next')).toMatchObject({ firstRevision: 2 });
      expect((await stateOf(node.store, customerId)).state.orders.placed).toBe(2);
    }
  });

  it('can be split again, and is the same after a restart', async () => {
    const quarter = 2 ** 30;
    await split(0);
    expect(await split(0, quarter)).toBe(2);
    expect(await split(1, 3 * quarter)).toBe(3);
    await node.close();
    await open();
    expect(node.map.ranges.map(({ start }) => start / quarter)).toEqual([0, 2, 1, 3]);
    for (const [at, customerId] of CUSTOMERS.entries()) {
      await order(customerId, 'next');
      expect(orderIdsOf((await eventsOf(node.store, customerId)).slice(1))).toEqual([`o${at}`, 'next']);
    }
  });

  it('leaves no row of those who have gone', async () => {
    const [partition] = node.partitions;
    const { slot } = partition!.keys;
    await split(0);
    await cleared(partition!);
    const keys = new SlotKeys(slot);
    for (const kind of HASHED_KINDS) {
      const left = keys.ofHashes(kind, { start: 2 ** 31, end: HASH_SPACE_SIZE });
      expect(await drain(storageOn(store).scan(left))).toEqual([]);
    }
  });

  it('serves on when somebody who leaves is being read, who is to be read again', async () => {
    const who = UPPER[0]!;
    for (let at = 0; at < 300; at++) await order(who, `${at}`);
    const batches = node.store.read(aRead(who), anyCall)[Symbol.asyncIterator]();
    await batches.next();
    await split(0);
    await cleared(node.partitions[0]!);
    const rest = async () => {
      while (!(await batches.next()).done);
    };
    await expect(rest()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await order(LOWER[0]!, 'next');
    expect((await eventsOf(node.store, who)).length).toBe(302);
  });

  it('deletes no values that have left, though their time was over', async () => {
    await node.close();
    let laterMs = 0;
    const clock = { ...systemClock, nowMs: () => systemClock.nowMs() + laterMs };
    node = await openTestNode({ store, model, clock, settings: { partitions: 1 } });
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    const coupon = { name: 'coupon', value: 'x', ttlMs: 60_000 };
    for (const customerId of UPPER) await node.store.write(aWrite(customerId, [coupon]), anyCall);
    await split(0);
    const [partition] = node.partitions;
    const before = partition!.appliedIndex;
    laterMs = 60_000;
    await jobs.expire(partition!);
    expect(partition!.appliedIndex).toBe(before);
  });

  it('keeps values, with their versions, and removed customers removed', async () => {
    const [gone, here] = UPPER as [string, string];
    await node.store.write(aWrite(here, [{ name: 'cart', value: ['a'] }]), anyCall);
    await node.store.remove(aRemove(gone), anyCall);
    const before = await valuesOf(node.store, here);
    await split(0);
    expect(await valuesOf(node.store, here)).toEqual(before);
    expect((await stateOf(node.store, gone)).result.status).not.toBe('found');
    const at = CUSTOMERS.indexOf(gone);
    const events = [anEvent('registered', { email: `${gone}@example.com` }), anOrder(`o${at}`)];
    const late = node.store.append(anAppend(gone, events, { appendId: appendIdOf(at) }), anyCall);
    expect(await late).toMatchObject({ repeated: true });
  });
});

it.each([
  ['from where there is none', '0'.repeat(32), 'has no replica of partition 0: it is on'],
  ['to where there is one', undefined, 'has a replica of partition 0 already'],
])('a replica cannot be moved %s', async (_, from, message) => {
  const { nodeId } = node;
  const move = { partition: 0, fromNodeId: from ?? nodeId, toNodeId: nodeId };
  const moved = node.admin.movePartition(move);
  await expect(moved).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining(message),
  });
});

describe('an export', () => {
  /** Each event once, in pieces as a client takes them: where one breaks off for now it goes on after the last. */
  async function exported(onPiece = async () => {}): Promise<Map<string, number[]>> {
    const revisions = new Map<string, number[]>();
    for (let after = NO_BYTES, isDone = false; !isDone;) {
      try {
        for await (const { customers, cursor } of node.store.export({ after }, anyCall)) {
          for (const { customerId, events } of customers) {
            const known = revisions.get(customerId) ?? [];
            revisions.set(customerId, [...known, ...events.map(({ revision }) => revision)]);
          }
          after = cursor;
          await onPiece();
        }
        isDone = true;
      } catch (error) {
        if (!RingfoldError.from(error).retryable) throw error;
      }
    }
    return revisions;
  }
  const tags = Array.from({ length: 200 }, () => anEvent('tagged', { tag: 'x'.repeat(100) }));
  const all = new Map(CUSTOMERS.map((customerId) => [customerId, [...Array(2 + tags.length).keys()]]));

  beforeEach(async () => {
    for (const customerId of CUSTOMERS) await node.store.append(anAppend(customerId, tags), anyCall);
  });

  it.each([0, 1, 2, 3])(
    'has everything once when its partition is split after piece %i',
    async (splitAfter) => {
      let pieces = 0;
      const found = await exported(async () => {
        if (pieces++ !== splitAfter) return;
        await split(0);
        await cleared(node.partitions[0]!);
      });
      expect(pieces).toBeGreaterThan(3);
      expect(found).toEqual(all);
    },
  );

  it('has everything once while a partition is about to be split', async () => {
    await split(0);
    await node.admin.splitPartition({ partition: 0 });
    expect(node.record!.splits.length).toBe(1);
    expect(await exported()).toEqual(all);
  });
});

describe('what is derived of a split partition', () => {
  const all = { keys: {}, limit: 1000, pageToken: '', isDescending: false };
  const totals = async (projection: string) => {
    const { entries } = await onceBuilt(() => node.queries.readProjection({ ...all, projection }, anyCall));
    return Object.fromEntries(entries.map(({ key, value }) => [String(key), JSON.parse(utf8Text(value))]));
  };
  const find = async (email: string) => {
    const request = { ...all, index: 'by-email', keys: { equals: email } };
    return (await onceBuilt(() => node.queries.find(request, anyCall))).customers.map(
      ({ customerId }) => customerId,
    );
  };

  it('stays exact: indexes, totals, and those by customer', async () => {
    expect(await totals('order-count')).toEqual({ all: 40 });
    expect(await find('c3@example.com')).toEqual(['c3']);
    await order(UPPER[0]!, 'uncounted');
    await split(0);
    expect(await totals('order-count')).toEqual({ all: 41 });
    for (const customerId of CUSTOMERS) expect(await find(`${customerId}@example.com`)).toEqual([customerId]);
    for (const customerId of [...LOWER.slice(0, 3), ...UPPER.slice(0, 3)]) await order(customerId, 'more');
    expect(await totals('order-count')).toEqual({ all: 47 });
    const byCustomer = await totals('orders-by-customer');
    expect(Object.keys(byCustomer).length).toBe(40);
    expect(byCustomer[UPPER[0]!]).toBe(3);
    expect(byCustomer[LOWER[0]!]).toBe(2);
    const { customers } = await node.queries.find({ ...all, index: undefined }, anyCall);
    expect(customers.map(({ customerId }) => customerId).sort()).toEqual([...CUSTOMERS].sort());
  });

  it('is no reason to suspect damage when a customer leaves in the middle of a step', async () => {
    let [aheadMs, isPausing] = [0, false];
    let resume: (() => void) | undefined;
    const scheduler = countingScheduler(1, { workMs: () => aheadMs });
    const addStep = scheduler.add.bind(scheduler);
    scheduler.add = (lane, step) => {
      if (isPausing) [isPausing, resume] = [false, () => addStep(lane, step)];
      else addStep(lane, step);
    };
    const clock = { ...systemClock, scheduler };
    // The first customer uses up the step's time slice, and the next slice begins after the split.
    const slow = defineIndex({
      name: 'slow',
      version: 1,
      of: customer,
      keys: ({ profile }) => {
        if (aheadMs === 0) [aheadMs, isPausing] = [10, true];
        return [profile.email];
      },
    });
    await node.close();
    node = await openTestNode({
      store,
      clock,
      model: createModel([customer], [slow]),
      settings: { partitions: 1 },
    });
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    for (const customerId of CUSTOMERS)
      await node.store.get(aGet(customerId, { asOf: { kind: 'revision', revision: 0 } }), anyCall);
    await waitUntil(() => resume !== undefined, 'the step has paused');
    await split(0);
    await cleared(node.partitions[0]!);
    resume!();
    const { customers } = await node.queries.find({ ...all, index: 'slow' }, anyCall);
    expect(customers.map(({ customerId }) => customerId).sort()).toEqual(CUSTOMERS.toSorted());
    expect(node.quarantined).toEqual([]);
  });

  it('forgets who has left, so that a key that two customers share finds both once', async () => {
    await find('shared@example.com');
    const [one, other] = [LOWER[0]!, UPPER[0]!];
    const change = (customerId: string, email: string) =>
      node.store.append(anAppend(customerId, [anEvent('email-changed', { email })]), anyCall);
    await change(other, 'shared@example.com');
    await change(one, 'shared@example.com');
    expect((await find('shared@example.com')).sort()).toEqual([one, other].sort());
    await split(0);
    expect((await find('shared@example.com')).sort()).toEqual([one, other].sort());
    await change(other, 'other@example.com');
    expect(await find('shared@example.com')).toEqual([one]);
    await change(one, 'one@example.com');
    expect(await find('shared@example.com')).toEqual([]);
  });
});

describe('a subscription', () => {
  /** Order ids until it has caught up; and its checkpoint there. */
  async function take(
    more: Partial<SubscribeRequest>,
    steps = node.store.subscribe(aSubscription(more), anyCall),
  ) {
    const ids: string[] = [];
    let last: SubscriptionStep | undefined;
    for await (const step of steps) {
      ids.push(...step.events.filter(({ event }) => event.type === 'order-placed').map(orderIdOf));
      last = step;
      if (step.caughtUp) break;
    }
    return { ids, checkpoint: last!.checkpoint };
  }

  it('goes on at a checkpoint from before the split, and misses and repeats nothing', async () => {
    const { ids, checkpoint } = await take({});
    expect(ids.length).toBe(40);
    for (const customerId of [LOWER[0]!, UPPER[0]!]) await order(customerId, `old ${customerId}`);
    await split(0);
    for (const customerId of [LOWER[1]!, UPPER[1]!]) await order(customerId, `new ${customerId}`);
    const after = await take({ start: { kind: 'checkpoint', checkpoint } });
    expect(after.ids.sort()).toEqual(
      [`new ${LOWER[1]}`, `new ${UPPER[1]}`, `old ${LOWER[0]}`, `old ${UPPER[0]}`].sort(),
    );
    await split(1);
    await order(UPPER[2]!, 'last');
    const end = await take({ start: { kind: 'checkpoint', checkpoint: after.checkpoint } });
    expect(end.ids).toEqual(['last']);
    expect((await take({})).ids.length).toBe(45);
  });

  it('that is open while the partition is split goes on with both parts', async () => {
    const seen: string[] = [];
    const ending = new AbortController();
    const steps = node.store.subscribe(aSubscription(), { ...anyCall, signal: ending.signal });
    const reading = (async () => {
      for await (const { events } of steps)
        seen.push(...events.filter(({ event }) => event.type === 'order-placed').map(orderIdOf));
    })();
    await waitUntil(() => seen.length === 40, 'all was sent');
    await split(0);
    for (const customerId of CUSTOMERS) await order(customerId, `new ${customerId}`);
    await waitUntil(() => seen.length >= 80, 'the new ones were sent');
    ending.abort();
    await reading;
    expect(new Set(seen).size).toBe(80);
    expect(seen.length).toBe(80);
  });

  it('to a partition that the cluster was founded with has all that was split off', async () => {
    await split(0);
    expect((await take({ partitions: [0] })).ids.length).toBe(40);
    expect((await take({ partitions: [1] })).ids.length).toBe(UPPER.length);
  });
});

describe('a session', () => {
  it('reads what it has written before the split', async () => {
    const { sessionToken } = await order(UPPER[0]!, 'mine');
    await split(0);
    const read = { consistency: 'session', sessionToken } as const;
    expect(orderIdsOf((await eventsOf(node.store, UPPER[0]!, read)).slice(1))).toContain('mine');
    expect((await stateOf(node.store, LOWER[0]!, read)).state.orders.placed).toBe(1);
  });
});
