// A split leaves the rows of views and consumers in both halves, and a sweep deletes those of the moved customers.
import { describe, expect, test } from 'vitest';
import { customerHash, HASH_SPACE_SIZE } from '../../src/core/hash.js';
import {
  createModel,
  defineAggregate,
  defineIndex,
  defineProjection,
  z,
} from '../../src/core/model/index.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import type { KeyValueStore } from '../../src/ports/key-value-store.js';
import type { Storage } from '../../src/ports/storage.js';
import { done } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, aRemove } from '../support/store-requests.js';
import { openTestStorage } from '../support/test-storage.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, STAYING, tracesOf } from './support/customers.js';
import { GROUP, nodesByRole } from './support/steps.js';
import { rowKey } from './support/stored-rows.js';
import type { StoryNode } from './support/story-node.js';

const WITHIN_MS = 4000;
/** Makes a short build take many steps. */
const EVENTS_PER_STEP = 5;
const GONE = LEAVING[0]!;
const KEPT = STAYING[0]!;

const defineCard = (type: string) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: '',
    events: { issued: { schema: z.string(), fold: (_, { data }) => data } },
  });
const card = defineCard('card');
const indexNamed = (name: string) => defineIndex({ name, version: 1, of: card, keys: (number) => [number] });
const byNumber = indexNamed('number');
const lastNumber = (expiresAfterMs?: number) =>
  defineProjection({
    name: 'last-number',
    version: 1,
    initial: '',
    expiresAfterMs,
    from: { aggregate: card, events: ['issued'] },
    add: (_, { data }) => data,
  });
const modelWith = (...views: NonNullable<Parameters<typeof createModel>[1]>) => createModel([card], views);
const guests = (count: number, name = 'guest') => Array.from({ length: count }, (_, at) => `${name}-${at}`);
const numberOf = (customerId: string) => `number of ${customerId}`;

/** A cluster whose model can change, and that counts the totals that its scans read. */
class Club {
  readonly cluster: Cluster;
  readonly #parts;
  totalsRead = 0;

  constructor(model: ReturnType<typeof modelWith>, feedStepEventsMax?: number) {
    this.#parts = { model };
    const openStorage = async (store: KeyValueStore) => this.#counting(await openTestStorage(store));
    const settings = { eraseWithinMs: WITHIN_MS, feedStepEventsMax };
    this.cluster = new Cluster({ parts: this.#parts, settings, openStorage });
  }

  get a(): StoryNode {
    return this.cluster.node('a');
  }

  async issue(customerIds: readonly string[]): Promise<void> {
    const append = (id: string) =>
      this.a.node.store.append(
        anAppend(id, [anEvent('issued', numberOf(id))], { aggregateType: 'card' }),
        anyCall,
      );
    for (let at = 0; at < customerIds.length; at += 500)
      await this.cluster.run(Promise.all(customerIds.slice(at, at + 500).map(append)));
    await this.cluster.pass(2000);
  }

  async restartWith(model: ReturnType<typeof modelWith>, whileDown?: () => void): Promise<void> {
    await this.cluster.run(this.a.stop());
    whileDown?.();
    this.#parts.model = model;
    await this.cluster.run(this.a.start());
  }

  async split(): Promise<void> {
    const { cluster, a } = this;
    await cluster.run(a.node.admin.splitPartition({ partition: 0 }));
    await cluster.until('the partition is split', () => a.node.partitions.length === 2);
  }

  async find(customerId: string): Promise<string[]> {
    const keys = { equals: numberOf(customerId) };
    const request = { index: 'number', keys, limit: 10, pageToken: '', isDescending: false };
    const { customers } = await this.cluster.run(this.a.node.queries.find(request, anyCall));
    return customers.map((found) => found.customerId);
  }

  async remove(): Promise<void> {
    await this.cluster.run(this.a.node.store.remove(aRemove(GONE), anyCall));
  }

  async hasReceipt(): Promise<boolean> {
    const request = { customerHashes: [customerHash('', GONE)], waitMs: 2 * WITHIN_MS };
    return (await this.cluster.run(this.a.node.store.awaitErasure(request, anyCall))).isComplete;
  }

  async expectErasure(): Promise<void> {
    expect(await this.hasReceipt()).toBe(true);
    expect(this.cluster.nodes.flatMap((node) => tracesOf(GONE, node))).toEqual([]);
  }

  /** A process of a consumer stores a state for each of two customers, and leaves. */
  async consume(): Promise<void> {
    const { cluster, a } = this;
    const session = { nodeId: '', sessionId: 'process' };
    const consumer = { name: 'mail', aggregateTypes: ['card'], eventTypes: [] };
    const take = { ...session, consumer, start: { kind: 'beginning' }, capacity: 10, doneIds: [] } as const;
    const taken = await cluster.run(
      a.node.consumers.takeEvents({ ...take, waitMs: 1000, receivedId: 0, isLeaving: false }, anyCall),
    );
    expect(taken).toHaveLength(2);
    const deliveries = taken.map(({ id }) => ({ id, outcome: done({ state: utf8Bytes('1') }) }));
    await cluster.run(a.node.consumers.finishEvents({ ...session, consumer: 'mail', deliveries }, anyCall));
    await cluster.pass(60_000);
  }

  #counting(storage: Storage): Storage {
    const scan: Storage['scan'] = (range, options) => {
      const rows = storage.scan(range, options);
      const next = async (rowsMax: number) => {
        const page = await rows.next(rowsMax);
        if (rowKey(range.start).kind === 'total') this.totalsRead += page.length;
        return page;
      };
      return { next, close: () => rows.close() };
    };
    return new Proxy(storage, {
      get: (_, name: keyof Storage) => {
        const member = name === 'scan' ? scan : storage[name];
        return typeof member === 'function' ? member.bind(storage) : member;
      },
    });
  }
}

async function clubWith(
  model: ReturnType<typeof modelWith>,
  customerIds = [GONE, KEPT],
  feedStepEventsMax?: number,
): Promise<Club> {
  const club = new Club(model, feedStepEventsMax);
  await club.cluster.start('a');
  await club.issue(customerIds);
  return club;
}

/** Keeps the first partition from sweeping after its split. */
function failSweep(a: StoryNode) {
  const { slot } = a.disk.placeOf(GROUP);
  const isSplit = () => a.node.partitions[0]!.range.end < HASH_SPACE_SIZE;
  return a.disk.failReads(
    (read) => read.slot === slot && read.kind === 'customerKeys' && read.isScan && isSplit(),
  );
}

describe('a removal after a split', () => {
  test('has no receipt, and counts in the status of every node, until the other half is swept', async () => {
    const club = new Club(modelWith(byNumber));
    const { cluster } = club;
    await cluster.start('a', 'b', 'c');
    await club.issue([GONE, KEPT]);
    // The split may give the first partition another leader.
    const sweeps = (await nodesByRole(cluster)).map(failSweep);
    await club.split();
    await cluster.settle();
    await club.remove();
    const agesMs = () => cluster.nodes.map(({ node }) => node.admin.describeThisNode().erasure!.oldestAgeMs);
    expect(await club.hasReceipt()).toBe(false);
    expect(cluster.nodes.map((node) => tracesOf(GONE, node).includes('posting'))).toEqual([true, true, true]);
    expect(Math.min(...agesMs())).toBeGreaterThan(WITHIN_MS);

    for (const sweep of sweeps) sweep.end();
    await club.expectErasure();
    expect(agesMs()).toEqual([0, 0, 0]);
    expect(await club.find(KEPT)).toEqual([KEPT]);
  });

  test.each([byNumber, lastNumber()])('reaches the $kind that the model no longer has', async (view) => {
    const club = await clubWith(modelWith(view, indexNamed('other')));
    await club.restartWith(modelWith(indexNamed('other')));
    await club.split();
    await club.remove();
    await club.expectErasure();

    await club.restartWith(modelWith(view, byNumber === view ? lastNumber() : byNumber));
    expect(await club.find(KEPT)).toEqual([KEPT]);
  });

  test('reaches the states of a consumer without a process', async () => {
    const club = await clubWith(modelWith());
    await club.consume();
    await club.split();
    await club.remove();
    await club.expectErasure();
    expect(tracesOf(KEPT, club.a)).toContain('total');
  });

  test('reaches the states of a consumer that cannot run, because the model lacks its aggregate', async () => {
    const club = await clubWith(modelWith());
    await club.consume();
    await club.restartWith(createModel([defineCard('other')]));
    await club.split();
    await club.remove();
    await club.expectErasure();
    expect(tracesOf(KEPT, club.a)).toContain('total');
  });
});

describe('long work of the views', () => {
  const INDEXES = [byNumber, ...guests(29, 'index').map(indexNamed)];
  const CUSTOMERS = [GONE, KEPT, ...guests(20)];

  /** The number of batches so far that have put or deleted index rows in the first partition. */
  function stepCount({ a: { disk } }: Club, change: 'puts' | 'deletes'): number {
    const { slot } = disk.placeOf(GROUP);
    return disk.written.filter((batch) =>
      batch[change].some((row) => row.slot === slot && row.kind === 'customerKeys'),
    ).length;
  }

  /** Searches without a pause until the work ends. Returns the number of steps that each search has waited for. */
  async function searchDuring(club: Club, change: 'puts' | 'deletes', hasEnded: () => boolean) {
    const waits: number[] = [];
    while (!hasEnded()) {
      expect(waits.length, 'searches before the work ends').toBeLessThan(300);
      const before = stepCount(club, change);
      expect(await club.find(KEPT)).toEqual([KEPT]);
      waits.push(stepCount(club, change) - before);
      // A search that need not wait takes no time.
      await club.cluster.pass(0.5);
    }
    return waits;
  }

  /** A node that has begun to build an index, in many steps. */
  async function clubWithBuild(): Promise<Club> {
    const club = await clubWith(modelWith(byNumber), [GONE, KEPT, ...guests(300)], EVENTS_PER_STEP);
    await club.restartWith(modelWith(byNumber, indexNamed('new')));
    return club;
  }

  const isBuilding = ({ a }: Club) => a.node.partitions[0]!.views.isBuilding('card');

  test('a search waits for few steps of the sweep, which ends although searches never do', async () => {
    const club = await clubWith(modelWith(...INDEXES), CUSTOMERS);
    const { a, cluster } = club;
    // Hold the sweep until the new partition answers, because a search waits for that too.
    const reads = failSweep(a);
    await club.split();
    await cluster.settle();
    await cluster.pass(1000);
    reads.end();
    await cluster.until('the sweep begins', () => stepCount(club, 'deletes') > 0);
    const waits = await searchDuring(club, 'deletes', () => stepCount(club, 'deletes') === INDEXES.length);
    expect(Math.max(...waits)).toBeLessThanOrEqual(3);
  });

  test('a search waits for no step of a build, which ends although searches never do', async () => {
    const club = await clubWithBuild();
    await club.cluster.until('the build begins', () => isBuilding(club));
    const before = stepCount(club, 'puts');
    const waits = await searchDuring(club, 'puts', () => !isBuilding(club));
    expect(stepCount(club, 'puts') - before).toBeGreaterThan(8);
    expect(Math.max(...waits)).toBe(0);
  });

  test('the sweep does not wait for a build', async () => {
    const club = await clubWith(modelWith(byNumber), [GONE, KEPT, ...guests(300)], EVENTS_PER_STEP);
    const { a, cluster } = club;
    const reads = failSweep(a);
    await club.split();
    await club.restartWith(modelWith(byNumber, indexNamed('new')), () => reads.end());
    await cluster.until('the sweep has begun', () => stepCount(club, 'deletes') > 0);
    expect(isBuilding(club)).toBe(true);
  });

  test('the sweep of moved customers reads each total once, and so does the check of each replica', async () => {
    const customers = guests(6000);
    const club = await clubWith(modelWith(lastNumber()), customers);
    await club.split();
    club.totalsRead = 0;
    await club.cluster.pass(2 * WITHIN_MS);
    expect(club.a.disk.rows({ kind: 'total' })).toHaveLength(customers.length);
    // Each half sweeps all totals, and checks its own.
    expect(club.totalsRead).toBeLessThan(3.3 * customers.length);
  });

  test('the sweep of expired totals reads each total once', async () => {
    const LIFE_MS = 100_000;
    const club = await clubWith(modelWith(lastNumber(LIFE_MS)), guests(3500, 'old'));
    await club.cluster.pass(LIFE_MS - 20_000);
    // The totals that stay come first in the order of keys.
    await club.issue(guests(2500, 'new'));
    club.totalsRead = 0;
    await club.cluster.pass(60_000);
    expect(club.a.disk.rows({ kind: 'total' })).toHaveLength(2500);
    expect(club.totalsRead).toBeLessThan(1.1 * 6000);
  });
});
