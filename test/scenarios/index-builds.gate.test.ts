import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { createModel, defineAggregate, defineIndex } from '../../src/core/model/index.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import type { StoryNodeOptions } from './support/story-node.js';

interface Tab {
  sum: number;
  billed: number | null;
}
const NO_TAB: Tab = { sum: 0, billed: null };

/** A bill depends on earlier events, which the index of bills does not list. */
const defineTab = (type: string, retain?: { maxCount: number }) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: NO_TAB,
    ...(retain && { retain }),
    events: {
      added: { schema: z.int(), fold: (tab, { data }) => ({ ...tab, sum: tab.sum + data }) },
      billed: { schema: z.null(), fold: (tab) => ({ ...tab, billed: tab.sum }) },
    },
  });
const tab = defineTab('tab');
const shortTab = defineTab('short-tab', { maxCount: 2 });

const byBill = defineIndex({
  name: 'bill',
  version: 1,
  of: tab,
  events: ['billed'],
  keys: ({ billed }) => [billed ?? undefined],
});
const bySum = defineIndex({
  name: 'sum',
  version: 1,
  of: shortTab,
  keys: ({ sum }) => [sum, `mod ${sum % 3}`],
});

/** One node that begins without indexes, and a dumb oracle of its customers. */
class Bar {
  readonly cluster: Cluster;
  private readonly parts = { model: createModel([tab, shortTab]) };
  private readonly tabs = { tab: new Map<string, Tab>(), 'short-tab': new Map<string, Tab>() };

  constructor(settings: StoryNodeOptions['settings']) {
    this.cluster = new Cluster({ parts: this.parts, settings });
  }

  get a() {
    return this.cluster.node('a');
  }

  async restartWith(...indexes: (typeof byBill)[]): Promise<void> {
    this.a.crash();
    this.parts.model = createModel([tab, shortTab], indexes);
    await this.cluster.run(this.a.start());
  }

  /** Each number is added, and null is a bill. */
  append(customerId: string, aggregateType: keyof Bar['tabs'], ...amounts: (number | null)[]) {
    const tabs = this.tabs[aggregateType];
    for (const amount of amounts) {
      const { sum, billed } = tabs.get(customerId) ?? NO_TAB;
      tabs.set(customerId, amount === null ? { sum, billed: sum } : { sum: sum + amount, billed });
    }
    const events = amounts.map((amount) => anEvent(amount === null ? 'billed' : 'added', amount));
    return this.a.node.store.append(anAppend(customerId, events, { aggregateType }), anyCall);
  }

  remove(customerId: string) {
    for (const tabs of Object.values(this.tabs)) tabs.delete(customerId);
    return this.a.node.store.remove({ customerId }, anyCall);
  }

  /** Gives each customer an amount and then a bill, in two appends. */
  async bill(customerCount: number): Promise<void> {
    const ids = Array.from({ length: customerCount }, (_, at) => `guest-${at}`);
    await this.cluster.run(Promise.all(ids.map((id, at) => this.append(id, 'tab', at))));
    await this.cluster.run(Promise.all(ids.map((id) => this.append(id, 'tab', null))));
  }

  async expectBills(): Promise<void> {
    const expected = [...this.tabs.tab].flatMap(([id, { billed }]) =>
      billed === null ? [] : `${billed} ${id}`,
    );
    expect(await this.entriesOf('bill')).toEqual(expected.sort());
  }

  async expectSums(): Promise<void> {
    const tabs = [...this.tabs['short-tab']];
    const expected = tabs.flatMap(([id, { sum }]) => [`${sum} ${id}`, `mod ${sum % 3} ${id}`]);
    expect(await this.entriesOf('sum')).toEqual(expected.sort());
  }

  private async entriesOf(index: string): Promise<string[]> {
    const request = { index, keys: {}, limit: 1000, pageToken: '', isDescending: false };
    const { customers } = await this.cluster.run(this.a.node.queries.find(request, anyCall));
    return customers.map(({ key, customerId }) => `${key} ${customerId}`).sort();
  }
}

describe('the build of an index', () => {
  async function barWithBills(customerCount: number, settings: StoryNodeOptions['settings'] = {}) {
    const bar = new Bar(settings);
    await bar.cluster.start('a');
    await bar.bill(customerCount);
    return bar;
  }

  test('reads no commit a second time', async () => {
    const bar = await barWithBills(100);
    const reads = bar.a.disk.watchReads(({ kind, isScan }) => kind === 'commit' && !isScan);
    await bar.restartWith(byBill);
    await bar.expectBills();
    expect(reads).toEqual([]);
  });

  test('leaves out the commits of a removed stream that are still on disk', async () => {
    const bar = await barWithBills(3);
    await bar.cluster.run(bar.append('ada', 'tab', 7));
    await bar.cluster.run(bar.remove('ada'));
    await bar.cluster.run(bar.append('ada', 'tab', 40, null));
    await bar.restartWith(byBill);
    await bar.expectBills();
  });

  test('displaces no customer from the caches', async () => {
    const bar = await barWithBills(100, { customerCacheBytes: 4096, foldCacheBytes: 4096 });
    const build = bar.a.disk.holdScans(({ kind }) => kind === 'commit');
    await bar.restartWith(byBill);
    const regulars = ['guest-11', 'guest-22', 'guest-33'];
    const lookUp = (id: string) => bar.a.node.store.get(aGet(id, { aggregateType: 'tab' }), anyCall);
    await bar.cluster.run(Promise.all(regulars.map(lookUp)));
    build.end();
    await bar.expectBills();

    const reads = bar.a.disk.watchReads(({ key }) => regulars.some((id) => key.includes(id)));
    await bar.cluster.run(Promise.all(regulars.map(lookUp)));
    await bar.cluster.run(Promise.all(regulars.map((id) => bar.append(id, 'tab', 1))));
    expect(reads).toEqual([]);
  });

  test('scans two partitions at a time', async () => {
    const bar = await barWithBills(40, { partitions: 6 });
    const scans = bar.a.disk.holdScans(({ kind }) => kind === 'commit');
    await bar.restartWith(byBill);
    await bar.cluster.pass(500);
    expect(scans.caught).toHaveLength(2);
    scans.end();
    await bar.expectBills();
  });

  test.each([1, 2, 3])('agrees with an oracle amid writes, a split and crashes (seed %i)', async (seed) => {
    const random = Prng.seeded(seed);
    const bar = new Bar({ feedStepEventsMax: 5, truncationIntervalMs: 50, foldCacheBytes: 16 * 1024 });
    const { cluster } = bar;
    const act = async (count: number) => {
      for (let done = 0; done < count; done++) {
        // A few customers get most events, so that retention truncates their streams.
        const id = `guest-${random.below(random.pick([3, 60]))}`;
        const aggregateType = random.pick(['tab', 'short-tab'] as const);
        const amounts = Array.from({ length: random.between(1, 4) }, () => random.pick([null, 1, 2, 5, 9]));
        if (random.chance(0.04)) await cluster.run(bar.remove(id));
        else if (random.chance(0.1))
          await cluster.run(bar.a.node.store.get(aGet(id, { aggregateType }), anyCall));
        else await cluster.run(bar.append(id, aggregateType, ...amounts));
      }
    };
    const stepCount = () =>
      bar.a.disk.written.filter(({ puts }) => puts.some(({ kind }) => kind === 'keepers')).length;
    await cluster.start('a');
    await act(300);
    await cluster.eventually('a stream is truncated', () => bar.a.disk.rows({ kind: 'cut' }).length > 0);

    for (let crashes = 0; crashes < 3; crashes++) {
      const stepsBefore = stepCount();
      await bar.restartWith(byBill, bySum);
      await cluster.until('the build goes on', () => stepCount() > stepsBefore);
      if (crashes === 1) await cluster.run(bar.a.node.admin.splitPartition({ partition: 0 }));
      await act(random.between(3, 8));
      expect(bar.a.node.partitions.some(({ views }) => views.isBuilding('tab'))).toBe(true);
    }
    await cluster.eventually('the partition is split', () => bar.a.node.partitions.length === 2);
    for (let round = 0; round < 4; round++) {
      await bar.expectBills();
      await bar.expectSums();
      await act(40);
    }
  });
});
