/** Counts for large outages, and for a move that is refused for good. */
import { expect, it } from 'vitest';
import { customer } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { MARKS_PER_CUSTOMER_MAX } from '../../../src/features/identity/sale-marks.js';
import { Semaphore } from '../../../src/lib/async/semaphore.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { shopifyOrder } from '../webhooks/connected-shop.js';
import { hook, order, SimulatedShop } from './simulated-shop.js';

const LONG = { timeout: 900_000 };

function forEach<Result>(count: number, act: (at: number) => Promise<Result>): Promise<Result[]> {
  const callers = new Semaphore(32);
  return Promise.all(Array.from({ length: count }, (_, at) => callers.run(() => act(at))));
}

async function callsDuring(shop: SimulatedShop, durationMs: number): Promise<number> {
  let count = 0;
  shop.cluster.network.intercept = () => void count++;
  await shop.pass(durationMs);
  shop.cluster.network.intercept = undefined;
  return count;
}

it('stores most new orders and webhooks while one of 48 partitions is down', LONG, async () => {
  await using shop = await SimulatedShop.start({ nodes: 6, settings: { partitions: 48 } });
  const webhook = (id: number) => hook(shopifyOrder(id, `hook-${id}@example.com`, { id }, { id }));
  const report = (id: number) => order(`R${id}`, { kind: 'email', value: `buyer-${id}@example.com` }, 1);
  await shop.connect([webhook(1)]);
  await shop.send(webhook(1));
  await shop.takeDown(shop.ordinaryPartition);
  for (const statementOf of [report, webhook]) {
    // About 84 % of the webhooks are stored. With a smaller sample, some seeds fall below the bound by chance.
    const answers = await forEach(800, (at) => shop.send(statementOf(1000 + at), shop.cluster.nodes[at % 6]));
    expect(answers.filter((answer) => answer?.startsWith('stored')).length / answers.length).toBeGreaterThan(
      0.8,
    );
  }
});

it('finishes 10,000 marks after an outage, and makes few calls until then', LONG, async () => {
  await using shop = await SimulatedShop.start({ nodes: 3, settings: { partitions: 12 } });
  const down = shop.ordinaryPartition;
  const ids = Array.from({ length: 2000 }, (_, at) => `user-${at}`);
  const former = ids.find((id) => shop.cluster.partitionOf(id) === down)!;
  const [till, ...others] = ids.filter((id) => shop.cluster.partitionOf(id) !== down);
  // The till gets more marks than a customer lists. Every fiftieth order comes from the former buyer.
  const buyerOf = (at: number) => (at < 1.5 * MARKS_PER_CUSTOMER_MAX ? till! : others[at % others.length]!);
  await forEach(250, (at) => shop.send(order(`O${50 * at}`, former, 1)));
  await shop.takeDown(down);
  const answers = await forEach(12_500, (at) => shop.send(order(`O${at}`, buyerOf(at), 2)));
  const stored = answers.flatMap((answer, at) => (answer === 'stored unfinished' ? at : []));
  expect(stored.length).toBeGreaterThan(10_000);
  expect(stored.filter((at) => buyerOf(at) === till).length).toBeGreaterThan(MARKS_PER_CUSTOMER_MAX);
  expect(await callsDuring(shop, 30_000)).toBeLessThan(30 * 20);
  expect(await shop.findings()).toHaveLength(1);
  await shop.rest();
  const movedCount = stored.filter((at) => at % 50 === 0).length;
  expect((await shop.sumsOf(former)).paidMinor).toBe(4000 * (250 - movedCount));
  expect((await shop.sumsOf(till!, ...others)).paidMinor).toBe(4000 * stored.length);
  expect(await shop.findings()).toEqual([]);
});

it(
  'writes nothing and backs off while a rule refuses a move, until the buyers are linked',
  LONG,
  async () => {
    let refusalCount = 0;
    const events = { 'order-voided': { allow: () => `no, for the ${++refusalCount}th time` } };
    const model = builtInModel.withAggregates([customer.extend({ stateVersion: 1, initial: {}, events })]);
    await using shop = await SimulatedShop.start({ nodes: 1, model, settings: { partitions: 2 } });
    await shop.send(order('1001', 'ann', 1));
    expect(await shop.send(order('1001', 'bob', 2))).toContain('not-moved');
    const written: string[] = [];
    shop.beforeJobWrite = (customerId) => written.push(customerId);
    await shop.pass(600_000);
    expect(written).toEqual([]);
    expect(refusalCount).toBeLessThan(15);
    expect(await shop.findings()).toEqual([expect.stringContaining('order 1001 of till cannot move')]);
    await shop.node.store.link({ customerId: 'ann', otherId: 'bob', evidence: '' }, shop.context);
    await shop.pass(302_000);
    expect(await shop.findings()).toEqual([]);
    expect(await shop.sumsOf('ann')).toMatchObject({ netSalesMinor: 4000, paidMinor: 4000 });
  },
);

it('ends the finding when a refused move is made by hand', LONG, async () => {
  let isRefused = true;
  const events = { 'order-voided': { allow: () => !isRefused || 'no' } };
  const model = builtInModel.withAggregates([customer.extend({ stateVersion: 1, initial: {}, events })]);
  await using shop = await SimulatedShop.start({ nodes: 1, model, settings: { partitions: 2 } });
  await shop.send(order('1001', 'ann', 1));
  await shop.send(order('1001', 'bob', 2));
  await shop.pass(4500);
  isRefused = false;
  const voided = anEvent('order-voided', {
    orderId: '1001',
    itemCount: 1,
    total: { amountMinor: 4000, currency: 'EUR' },
  });
  await shop.node.store.append(anAppend('ann', [voided]), shop.context);
  isRefused = true;
  await shop.rest();
  expect(await shop.sumsOf('ann', 'bob')).toMatchObject({ netSalesMinor: 4000, paidMinor: 4000 });
});
