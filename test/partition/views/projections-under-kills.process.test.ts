import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { loadModel } from '../../../src/adapters/model-file.js';
import { type AppendItem, type Client, connect, RingfoldError } from '../../../src/client/index.js';
import type { ProjectedEvent, Projection } from '../../../src/core/model/view-types.js';
import { DERIVED_ROW_KINDS } from '../../../src/partition/rows/row-kinds.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { contentsOf } from '../../support/replica-contents.js';
import { seededPrng } from '../../support/seeds.js';
import { times } from '../../support/thorough.js';

const MODEL = fileURLToPath(new URL('./models/sales.ts', import.meta.url));
const CUSTOMERS = times(200, 10_000);
const EVENTS = times(20_000, 1_000_000);
/** Each appends sales and as many payments. */
const SALES_PER_APPEND = 2;
const APPENDS_AT_ONCE = 200;
const WRITERS = 4;
const DAYS = 30;
const GONE = times(5, 50);
const SALES_BEFORE_REMOVAL = 10;
const SALES_AFTER_REMOVAL = 3;
const KILLS_APART_MS = times(3000, 10_000);
const PATIENCE_MS = 60_000;

interface Sale {
  readonly number: number;
  readonly day: string;
  readonly cents: number;
}

it(`${EVENTS} events of ${CUSTOMERS} customers count once each while nodes are killed and one joins`, async () => {
  const cluster = await LocalCluster.start(3, { partitionCount: 8, args: ['--model', MODEL] });
  await using client = connect({ addresses: cluster.nodes.map(({ process }) => process.address) });
  const sales = new Sales(client);
  const balances: unknown[] = [];
  const startedAtMs = performance.now();
  let isOver = false;
  const watching = (async () => {
    const projection = client.for({ kind: 'projection', name: 'balance' });
    while (!isOver) {
      const [look] = await Promise.allSettled([projection.get('all')]);
      if (look.status === 'fulfilled') balances.push(look.value);
      // On a busy machine a killed node may be missed for longer than a call waits.
      else if (!RingfoldError.from(look.reason).retryable) throw look.reason;
      await pause(times(20, 0));
    }
  })();
  const killing = disturb(
    cluster,
    () => isOver,
    () => sales.share,
  );
  await Promise.all([sales.sellAll(), sales.sellToGone()]);
  const seconds = (performance.now() - startedAtMs) / 1000;
  isOver = true;
  const [kills] = await Promise.all([killing, watching]);
  await cluster.settled({ isQuiet: true });

  // An append is counted whole, or not yet.
  expect(new Set(balances.filter((balance) => balance !== undefined))).toEqual(new Set([0]));
  const { projections } = await loadModel([MODEL]);
  for (const projection of projections) {
    const expected = sales.countedBy(projection);
    for (const node of cluster.running) {
      const found = await node.client.for(projection).list({}, { deadlineMs: PATIENCE_MS }).toArray();
      const of = (isGone: boolean) => found.filter(({ key }) => String(key).startsWith('gone') === isGone);
      expect(new Map(of(false).map(({ key, value }) => [key, value])), projection.name).toEqual(expected);
      sales.judgeGone(projection.name, new Map(of(true).map(({ key, value }) => [String(key), value])));
    }
  }
  await cluster.settled({ isQuiet: true });
  await cluster.killAll();
  const byGroup = new Map<string, string>();
  for (const contents of await Promise.all(cluster.nodes.map(contentsOf))) {
    for (const [group, kinds] of contents) {
      for (const kind of DERIVED_ROW_KINDS) {
        const { digest } = kinds.get(kind)!;
        expect(digest, `${kind} of group ${group}`).toBe(byGroup.get(`${group} ${kind}`) ?? digest);
        byGroup.set(`${group} ${kind}`, digest);
      }
    }
  }
  console.log(
    `${EVENTS} events in ${seconds.toFixed(1)} s with ${kills} kills, ${balances.length} looks meanwhile; ` +
      `${projections.length} projections are equal to a serial run at ${cluster.nodes.length} nodes`,
  );
});

/** Kills somebody again and again, and has one more node join half way. */
async function disturb(cluster: LocalCluster, isOver: () => boolean, share: () => number): Promise<number> {
  const random = seededPrng(1);
  let kills = 0;
  while (!isOver()) {
    await new Promise((resolve) => setTimeout(resolve, KILLS_APART_MS));
    if (cluster.nodes.length === 3 && share() > 0.5) await cluster.add();
    const victim = random.pick(cluster.running);
    await victim.kill('SIGKILL');
    kills++;
    await victim.restart();
  }
  if (cluster.nodes.length === 3) await cluster.add();
  return kills;
}

class Sales {
  private readonly client: Client;
  private readonly random = seededPrng(2);
  private readonly sold: { customerId: string; sale: Sale }[] = [];
  private readonly soldToGone = new Map<string, readonly Sale[]>();
  private numbers = 0;

  constructor(client: Client) {
    this.client = client;
  }

  /** Of all that is to be sold. */
  get share(): number {
    return (this.sold.length * 2) / EVENTS;
  }

  async sellAll(): Promise<void> {
    const write = async () => {
      while (this.share < 1) {
        const left = Math.ceil((EVENTS / 2 - this.sold.length) / SALES_PER_APPEND);
        const items = Array.from({ length: Math.min(APPENDS_AT_ONCE, left) }, () => {
          const customerId = `customer-${this.random.below(CUSTOMERS)}`;
          const sales = Array.from({ length: SALES_PER_APPEND }, () =>
            this.saleOn(`day ${this.random.below(DAYS)}`),
          );
          for (const sale of sales) this.sold.push({ customerId, sale });
          return itemOf(customerId, sales);
        });
        await this.append(items);
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, write));
  }

  /** To customers who are removed between, and come back. */
  async sellToGone(): Promise<void> {
    for (let number = 0; number < GONE; number++) {
      const customerId = `gone-${number}`;
      const sell = async (count: number) => {
        for (let at = 0; at < count; at++) {
          const sale = this.saleOn(customerId);
          this.soldToGone.set(customerId, [...(this.soldToGone.get(customerId) ?? []), sale]);
          await this.append([itemOf(customerId, [sale])]);
        }
      };
      await sell(SALES_BEFORE_REMOVAL);
      await this.remove(customerId);
      await sell(SALES_AFTER_REMOVAL);
    }
  }

  /** One event after the other, by key; without customers that were removed. */
  countedBy({ eventTypes, keyOf, add, initial, aggregateType }: Projection): Map<unknown, unknown> {
    const totals = new Map<unknown, unknown>();
    const count = (customerId: string, type: string, data: object) => {
      if (eventTypes.size > 0 && !eventTypes.has(type)) return;
      const event = { customerId, type, data, aggregateType } as ProjectedEvent;
      const key = keyOf(event);
      if (key !== undefined) totals.set(key, add(totals.has(key) ? totals.get(key) : initial, event));
    };
    for (const { customerId, sale } of this.sold) {
      count(customerId, 'sold', sale);
      count(customerId, 'paid', { cents: sale.cents });
    }
    return totals;
  }

  /** What was sold after the removal counts in any case, and what was before at most once. */
  judgeGone(projection: string, found: ReadonlyMap<string, unknown>): void {
    if (projection === 'balance') return;
    expect([...found.keys()].toSorted()).toEqual([...this.soldToGone.keys()].toSorted());
    for (const [customerId, sales] of this.soldToGone) {
      const total = found.get(customerId);
      const after = sales.slice(SALES_BEFORE_REMOVAL);
      const cents = (some: readonly Sale[]) => some.reduce((sum, sale) => sum + sale.cents, 0);
      if (projection === 'by-customer') expect(total).toEqual({ count: after.length, cents: cents(after) });
      if (projection === 'by-day') {
        expect(total).toBeGreaterThanOrEqual(cents(after));
        expect(total).toBeLessThanOrEqual(cents(sales));
      }
      if (projection !== 'numbers-of-gone') continue;
      const numbers = total as readonly number[];
      expect(new Set(numbers).size).toBe(numbers.length);
      expect(sales.map(({ number }) => number)).toEqual(expect.arrayContaining([...numbers]));
      expect(numbers).toEqual(expect.arrayContaining(after.map(({ number }) => number)));
    }
  }

  /** Whatever became of an attempt: nobody else appends to the customer, so that it may be repeated. */
  private async remove(customerId: string): Promise<void> {
    for (;;) {
      const [removal] = await Promise.allSettled([
        this.client.remove(customerId, { deadlineMs: PATIENCE_MS }),
      ]);
      if (removal.status === 'fulfilled') return;
      if (!RingfoldError.from(removal.reason).retryable) throw removal.reason;
    }
  }

  private saleOn(day: string): Sale {
    return { number: this.numbers++, day, cents: this.random.between(1, 1000) };
  }

  /** Until all are acknowledged, each with its id. */
  private async append(items: readonly AppendItem[]): Promise<void> {
    for (let left = items; left.length > 0;) {
      const outcomes = await this.client.appendMany(left, { deadlineMs: PATIENCE_MS });
      for (const outcome of outcomes) if (!outcome.ok && !outcome.error.retryable) throw outcome.error;
      left = left.filter((_, at) => !outcomes[at]!.ok);
    }
  }
}

function itemOf(customerId: string, sales: readonly Sale[]): AppendItem {
  const events = sales.flatMap((sale) => [
    { type: 'sold', data: sale },
    { type: 'paid', data: { cents: sale.cents } },
  ]);
  return { customerId, events, aggregate: 'sales', appendId: randomUUID() };
}
