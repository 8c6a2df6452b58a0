import { describe, expect, it, onTestFinished } from 'vitest';
import { SLOW_READS_MIN } from '../../src/adapters/logged-storage/slow-reads.js';
import { LoggedStorage } from '../../src/adapters/logged-storage.js';
import { MemoryLogFiles } from '../../src/adapters/memory/memory-log-files.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { createModel, customer as customerAggregate, customerModel } from '../../src/core/model/index.js';
import { latin1Text, utf8Bytes } from '../../src/lib/binary/bytes.js';
import { ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import type { ShopNode } from '../../src/service/shop/shop.js';
import { ConsumedNode, done, HOUR_MS, nameOf } from '../support/consumed-node.js';
import { anyCall, openTestNode, type TestNodeOptions } from '../support/open-node.js';
import {
  aGet,
  anAppend,
  anOrder,
  appendIdOf,
  aRemove,
  aWrite,
  eventsOf,
  orderIdsOf,
  stateOf,
  valuesOf,
} from '../support/store-requests.js';
import { openWithoutLog } from '../support/test-storage.js';
import { untilOrdersAreIndexed } from '../support/until-orders-are-indexed.js';

const { customer, commit, value, appendId, foldedState, tombstone } = ROW_KINDS;
const CUSTOMER_KINDS: readonly number[] = [customer, commit, value, appendId, foldedState, tombstone];
const OTHERS = Array.from({ length: 2 * SLOW_READS_MIN }, (_, at) => `other-${at}`);
const MODEL_WITH_RULE = createModel([
  customerAggregate.extend({
    stateVersion: 1,
    initial: {},
    events: { 'order-placed': { allow: () => true } },
  }),
]);

/** The first read of each customer's row takes 1 ms, on a clock that nothing else moves. */
class SlowStore extends MemoryStore {
  nowMs = 0;
  /** Reads for which the main thread has waited. */
  missCount = 0;
  preloadCount = 0;
  readonly cached = new Set<string>();
  /** Preloads end only after this. */
  diskAnswers = Promise.resolve();

  override getSync(key: Uint8Array): Uint8Array | undefined {
    const row = super.getSync(key);
    if (row === undefined || !CUSTOMER_KINDS.includes(key[1]!) || this.cached.has(latin1Text(key)))
      return row;
    this.cached.add(latin1Text(key));
    this.missCount++;
    this.nowMs++;
    return row;
  }

  override async preload(keys: Uint8Array[]): Promise<void> {
    this.preloadCount++;
    await this.diskAnswers;
    for (const key of keys) this.cached.add(latin1Text(key));
  }

  /** Holds preloads until the returned function is called. */
  stall(): () => void {
    let resume!: () => void;
    this.diskAnswers = new Promise((resolve) => {
      resume = resolve;
    });
    return resume;
  }
}

/** Returns a node with empty caches. Ada has four orders in three commits, and a value. */
async function restartedNode(more: TestNodeOptions = {}) {
  const [disk, files] = [new SlowStore(), new MemoryLogFiles()];
  const slowReads = {
    clock: { monotonicMs: () => disk.nowMs },
    preload: (keys: Uint8Array[]) => disk.preload(keys),
    threadsMax: 3,
  };
  const openStorage = async () =>
    (await LoggedStorage.open(await openWithoutLog(disk), files, { newLogId: () => 1, slowReads })).storage;
  const options = { ...more, store: disk, openStorage, settings: { partitions: 1 } };
  const first = await openTestNode(options);
  for (const id of OTHERS) await first.store.append(anAppend(id, [anOrder(id)]), anyCall);
  await first.store.append(anAppend('ada', [anOrder('a'), anOrder('b')]), anyCall);
  await first.store.append(anAppend('ada', [anOrder('c')]), anyCall);
  await first.store.append(anAppend('ada', [anOrder('d')], { appendId: appendIdOf(1) }), anyCall);
  await first.store.write(aWrite('ada', [{ name: 'cart', value: 7 }]), anyCall);
  await first.close();
  const node = await openTestNode(options);
  onTestFinished(() => node.close());
  await untilOrdersAreIndexed(node);
  disk.preloadCount = 0;
  return { node, disk };
}

/** Returns a node that has just noticed that its disk is slow. */
async function nodeOnSlowDisk(more?: TestNodeOptions) {
  const { node, disk } = await restartedNode(more);
  disk.cached.clear();
  for (const id of OTHERS) await stateOf(node.store, id);
  disk.missCount = 0;
  disk.preloadCount = 0;
  return { node, disk };
}

const placed = async ({ store }: ShopNode, id: string, more = {}) =>
  (await stateOf(store, id, more)).state?.orders.placed;

describe('on a slow disk', () => {
  it.each<[string, (node: ShopNode) => Promise<unknown>, unknown]>([
    ['a lookup', (node) => placed(node, 'ada'), 4],
    ['a lookup of the past', (node) => placed(node, 'ada', { asOf: { kind: 'revision', revision: 2 } }), 3],
    ['a read of events', async ({ store }) => orderIdsOf(await eventsOf(store, 'ada')), [...'abcd']],
    ['a read of values', async ({ store }) => (await valuesOf(store, 'ada')).cart?.value, 7],
    [
      'a reading of a customer',
      async (node) => {
        const streams = [{ aggregateType: 'customer', withState: true, eventsFrom: 0 }];
        const { contents } = await node.readCustomer({ customerId: 'ada', streams }, anyCall);
        return [contents[0]?.state !== undefined, contents[0]?.events?.length];
      },
      [true, 4],
    ],
    [
      'an append',
      async ({ store }) => (await store.append(anAppend('ada', [anOrder('e')]), anyCall)).lastRevision,
      4,
    ],
    [
      'a repeated append',
      async ({ store }) =>
        (await store.append(anAppend('ada', [anOrder('d')], { appendId: appendIdOf(1) }), anyCall)).repeated,
      true,
    ],
  ])('%s does not stop the main thread', async (_, call, answer) => {
    const { node, disk } = await nodeOnSlowDisk();
    expect(await call(node)).toEqual(answer);
    expect(disk.missCount).toBe(0);
    expect(disk.preloadCount).toBeGreaterThan(0);
  });

  it('a cached customer is read and written while another one waits for the disk', async () => {
    const { node, disk } = await nodeOnSlowDisk();
    await node.store.append(anAppend('other-0', [anOrder('x')]), anyCall);
    const resume = disk.stall();
    const waiting = placed(node, 'ada');
    expect(await placed(node, 'other-1')).toBe(1);
    expect(await placed(node, 'other-0')).toBe(2);
    await node.store.append(anAppend('other-0', [anOrder('y')]), anyCall);
    resume();
    expect(await waiting).toBe(4);
    expect(disk.missCount).toBe(0);
  });

  it('a lookup that has waited sees a removal from that time', async () => {
    const { node, disk } = await nodeOnSlowDisk();
    const resume = disk.stall();
    const waiting = node.store.get(aGet('ada'), anyCall);
    expect(disk.preloadCount).toBeGreaterThan(0);
    disk.diskAnswers = Promise.resolve();
    await node.store.remove(aRemove('ada'), anyCall);
    resume();
    expect((await waiting).status).toBe('removed');
  });

  it("a customer's appends keep their order, although only the first waits for the disk", async () => {
    const { node, disk } = await nodeOnSlowDisk();
    const resume = disk.stall();
    const first = node.store.append(anAppend('ada', [anOrder('e')]), anyCall);
    disk.nowMs += 60_000;
    const second = node.store.append(anAppend('ada', [anOrder('f')]), anyCall);
    await node.store.append(anAppend('other-0', [anOrder('x')]), anyCall);
    resume();
    expect([(await first).lastRevision, (await second).lastRevision]).toEqual([4, 5]);
    expect(disk.missCount).toBe(0);
  });

  it.each([
    ['without rules', customerModel],
    ['with a rule', MODEL_WITH_RULE],
  ])('an append %s that a timer has overtaken is recorded after the timer was due', async (_, model) => {
    let disk!: SlowStore;
    const consumed = await ConsumedNode.open({ model }, async (options) => {
      const opened = await nodeOnSlowDisk(options);
      disk = opened.disk;
      return opened.node;
    });
    const { store } = consumed.node;
    const taken = await consumed.take(OTHERS.length + 1);
    const later = [{ name: 'remind', afterMs: HOUR_MS, data: utf8Bytes('null') }];
    await consumed.finish(
      taken.filter((delivery) => nameOf(delivery) === 'other-0 0'),
      done({ later }),
    );
    const resume = disk.stall();
    const waiting = consumed.append('other-0', { appendId: appendIdOf(2) });
    disk.diskAnswers = Promise.resolve();
    consumed.wallAheadMs = 2 * HOUR_MS;
    expect((await consumed.take(1)).map(nameOf)).toEqual(['other-0 remind']);
    resume();
    await waiting;
    const [first, second] = await eventsOf(store, 'other-0');
    expect(second!.recordedAtMs - first!.recordedAtMs).toBeGreaterThan(HOUR_MS);
  });
});

it('a store in the page cache is read without preloads', async () => {
  const { node, disk } = await restartedNode();
  disk.cached.has = () => true;
  disk.nowMs += 60_000;
  for (const id of OTHERS) expect(await placed(node, id)).toBe(1);
  expect(disk.preloadCount).toBe(0);
});
