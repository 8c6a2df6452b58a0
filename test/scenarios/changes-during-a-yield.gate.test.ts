/** Holds each kind of long work where it has yielded, and changes the partition under it. */
import { describe, expect, test } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { NO_BYTES, parseJsonBytes } from '../../src/lib/binary/bytes.js';
import { APPENDS_PER_STEP, appendBatch, batchGet } from '../../src/server/grpc/batch-calls.js';
import { dispatcherOf } from '../support/fake-dispatcher.js';
import { anyCall, silentLogger } from '../support/open-node.js';
import { aGet, anAppend, anOrder, eventsOf, orderIdsOf } from '../support/store-requests.js';
import { trackerOn } from '../support/tracker.js';
import { Cluster } from './support/cluster.js';
import { findByEmail, LEAVING, placeOrders, register, STAYING } from './support/customers.js';
import { ERASE_SOON, moveReplica, nodesByRole } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const CUSTOMERS = [...LEAVING, ...STAYING];
/** The customer that is removed, or that leaves with the split. */
const ADA = CUSTOMERS[0]!;
const SERVER_KEY = { name: 'shop', isBrowser: false, key: '', digest: '', rate: 1000, createdAtMs: 0 };

const emailOf = (customerId: string) => `${customerId}@example.com`;
const numbers = (length: number) => Array.from({ length }, (_, at) => `${at}`);
const batchesOn = ({ node, clock }: StoryNode) => ({
  dispatcher: dispatcherOf(node.store),
  clock,
  logger: silentLogger,
});

/** Repeats a call as a client does. Any error that it may not repeat fails the test. */
async function retried<Result>(call: () => Result | Promise<Result>): Promise<Result> {
  try {
    return await call();
  } catch (thrown) {
    expect(thrown).toMatchObject({ retryable: true });
    return await call();
  }
}

const CHANGES: Record<string, (leader: StoryNode, other: StoryNode) => unknown> = {
  // A removal reads the customer's consents, and waits for a running fold during a part of its time.
  removal: ({ node, clock }) =>
    node.store.remove({ customerId: ADA }, { ...anyCall, deadlineMs: clock.monotonicMs() + 4000 }),
  split: ({ node }) => node.admin.splitPartition({ partition: 0 }),
  'change of leader': ({ node }, other) => node.admin.transferLeader(0, other.id, anyCall),
};

/** Each entry runs work of that name, and checks its result for the customers that were not removed. */
const WORKS: Record<string, (at: StoryNode, kept: readonly string[]) => Promise<void>> = {
  async BatchGet(at, kept) {
    const gets = CUSTOMERS.toReversed().map((id) => aGet(id));
    const results = (await batchGet(batchesOn(at), gets, anyCall)).toReversed();
    expect(results).toMatchObject(
      CUSTOMERS.map((id) => ({ status: kept.includes(id) ? 'found' : 'removed', revision: 5 })),
    );
  },

  async fold({ node }, kept) {
    const result = await retried(() => node.store.get(aGet(ADA), anyCall));
    // A removal ends the fold, although that has read its last commit.
    expect(result.status).toBe(kept.includes(ADA) ? 'found' : 'removed');
    if (result.status === 'found')
      expect(parseJsonBytes(result.state)).toMatchObject({ orders: { placed: 5 } });
  },

  async AppendBatch(at, kept) {
    const appends = numbers(20).flatMap((order) => CUSTOMERS.map((id) => anAppend(id, [anOrder(order)])));
    const results = await appendBatch(batchesOn(at), appends, anyCall);
    expect(results.filter((result) => result instanceof RingfoldError)).toEqual([]);
    for (const id of kept)
      expect(orderIdsOf((await eventsOf(at.node.store, id)).slice(6))).toEqual(numbers(20));
  },

  async tracking({ node, clock }, kept) {
    const batch = CUSTOMERS.map((userId) => ({ type: 'page', userId, messageId: userId }));
    const tracker = trackerOn(node, { clock });
    expect((await retried(() => tracker.track(SERVER_KEY, undefined, { batch }))).size).toBe(0);
    for (const id of kept)
      expect(await eventsOf(node.store, id, { aggregateType: 'activity' })).toHaveLength(1);
  },

  async views(at, kept) {
    for (const id of CUSTOMERS)
      expect(await retried(() => findByEmail(at, emailOf(id)))).toEqual(kept.includes(id) ? [id] : []);
  },

  async scan({ node }, kept) {
    const exported = await retried(async () => {
      const customerIds: string[] = [];
      for await (const { customers } of node.store.export({ after: NO_BYTES }, anyCall))
        customerIds.push(...customers.flatMap(({ events }) => events.map(({ customerId }) => customerId)));
      return customerIds;
    });
    for (const id of kept) expect(exported.filter((one) => one === id)).toHaveLength(6);
  },
};

describe.each(Object.keys(CHANGES))('a %s', (change) => {
  test.each([
    ['BatchGet', 3],
    ['fold', 2],
    ['AppendBatch', 1],
    ['tracking', 20],
    ['views', 3],
    ['scan', 1],
  ])(
    'while %s has yielded gives the right result, and leaves no state behind',
    async (work, earlierCount) => {
      const cluster = new Cluster({ model: builtInModel, settings: ERASE_SOON, stepsPerMs: 0.5 });
      await cluster.start('a', 'b', 'c');
      const [leader, other] = await nodesByRole(cluster);
      await cluster.run(Promise.all(CUSTOMERS.map((id) => register(leader, id, emailOf(id)))));
      await cluster.run(Promise.all(CUSTOMERS.map((id) => placeOrders(leader, id, ...'vwxyz'))));

      const held = leader.holdYield(work, earlierCount);
      const working = WORKS[work]!(leader, change === 'removal' ? CUSTOMERS.slice(1) : CUSTOMERS);
      await cluster.until('the work has yielded', () => held.hasCaught);
      await cluster.pass(50);
      await cluster.run(CHANGES[change]!(leader, other));
      await cluster.pass(50);
      held.end();
      await cluster.run(working);

      if (change !== 'removal') await cluster.run(CHANGES.removal!(leader, other));
      await cluster.pass(200);
      for (const { node } of cluster.nodes) {
        expect(node.quarantined).toEqual([]);
        expect(Buffer.concat(node.foldCache.buffers()).includes(emailOf(ADA))).toBe(false);
      }
    },
  );
});

describe('entries that are applied in steps', () => {
  const placeMany = (at: StoryNode, count: number) =>
    Promise.all(numbers(count).map((order) => placeOrders(at, ADA, order)));
  const storedOrders = async ({ node }: StoryNode) => orderIdsOf(await eventsOf(node.store, ADA));

  test('share one slow sync on an only voter, and are neither answered nor shown before it', async () => {
    const cluster = new Cluster({ stepsPerMs: 0.5 });
    const [a] = await cluster.start('a');
    a.disk.writeMs = 20;
    await cluster.run(placeOrders(a, 'bob', 'first'));
    await cluster.pass(100);
    const held = a.holdYield('apply', 3);
    let answerCount = 0;
    const appends = numbers(500).map((order) => placeOrders(a, ADA, order).then(() => answerCount++));
    const writeCount = a.disk.written.length;
    await cluster.until('some entries are applied', () => held.hasCaught);
    expect(await cluster.run(a.node.store.get(aGet(ADA), anyCall))).toMatchObject({ status: 'not_found' });
    await cluster.pass(50);
    expect(answerCount).toBe(0);

    held.end();
    await cluster.run(Promise.all(appends));
    const commitCounts = a.disk.written
      .slice(writeCount)
      .map(({ puts }) => puts.filter(({ kind }) => kind === 'commit').length);
    expect(commitCounts.filter((count) => count > 0)).toEqual([500]);
    expect(await cluster.run(storedOrders(a))).toEqual(numbers(500));
  });

  test('reach the new replica of an only voter', async () => {
    const cluster = new Cluster({ settings: { replicationFactor: 1 }, stepsPerMs: 0.5 });
    await cluster.start('a', 'b', 'c');
    const [from, to] = await nodesByRole(cluster);
    await cluster.run(moveReplica(from, { from, to }));
    const held = from.holdYield('apply', 1);
    const appends = placeMany(from, 100);
    await cluster.pass(200);
    expect(held.hasCaught).toBe(true);
    held.end();
    await cluster.run(appends);
    await cluster.settle();
    expect(await cluster.placement()).toEqual([to]);
    expect(await cluster.run(storedOrders(to))).toEqual(numbers(100));
  });

  test('are answered by a leader that hands over before it has applied them', async () => {
    const cluster = new Cluster({ stepsPerMs: 0.5 });
    await cluster.start('a', 'b', 'c');
    const [leader, other] = await nodesByRole(cluster);
    const held = leader.holdYield('apply');
    const appends = placeMany(leader, 200);
    await cluster.until('the entries are committed', () => held.hasCaught);
    await cluster.run(leader.node.admin.transferLeader(0, other.id, anyCall));
    expect((await cluster.run(appends)).filter(({ repeated }) => repeated)).toEqual([]);
    expect(await cluster.run(storedOrders(other))).toEqual(numbers(200));
  });
});

describe("a customer's appends in batches", () => {
  const others = numbers(200).map((id) => anAppend(id, [anOrder(id)]));
  const order = (orderId: string) => anAppend(ADA, [anOrder(orderId)]);

  test('do not overtake one that a full mailbox has refused', async () => {
    const cluster = new Cluster({ settings: { mailboxRequestsMax: 10 } });
    const [a] = await cluster.start('a');
    const held = a.holdYield('AppendBatch');
    const appends = [
      ...others.slice(0, 20),
      order('first'),
      ...others.slice(20, 63),
      order('second'),
      ...others.slice(63),
    ];
    const results = appendBatch(batchesOn(a), appends, anyCall);
    await cluster.pass(100);
    held.end();
    const own = (await cluster.run(results)).filter((_, at) => appends[at]!.customerId === ADA);
    expect(own).toMatchObject([{ code: 'RESOURCE_EXHAUSTED' }, { code: 'RESOURCE_EXHAUSTED' }]);
  });

  test('do not start once their batch is cancelled', async () => {
    const cluster = new Cluster();
    const [a] = await cluster.start('a');
    let startedCount = 0;
    const append: typeof a.node.store.append = (...call) => {
      startedCount++;
      return a.node.store.append(...call);
    };
    const batches = { dispatcher: dispatcherOf({ append }), clock: a.clock, logger: silentLogger };
    const bulkCall = { ...anyCall, isCancelled: false };
    const held = a.holdYield('AppendBatch');
    const bulk = appendBatch(batches, others, bulkCall);
    bulkCall.isCancelled = true;
    held.end();
    expect((await cluster.run(bulk)).at(-1)).toMatchObject({ code: 'CANCELLED' });
    expect(startedCount).toBe(APPENDS_PER_STEP);
  });
});
