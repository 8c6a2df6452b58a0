/** The removal of one customer whose sale is, or was, unfinished. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { anAppend, anEvent, eventsOf } from '../../support/store-requests.js';
import { order, SimulatedShop } from './simulated-shop.js';

const BUSY = new RingfoldError('UNAVAILABLE', 'the leader has changed');
const NOTHING = { netSalesMinor: 0, paidMinor: 0, refundedMinor: 0 };

let shop: SimulatedShop;
let serial = 0;

beforeAll(async () => {
  shop = await SimulatedShop.start({ nodes: 3, settings: { partitions: 6 } });
});
afterEach(() => {
  shop.beforeJobWrite = undefined;
  return shop.rest();
});
afterAll(() => shop[Symbol.asyncDispose]());

function newId(): string {
  while (shop.cluster.partitionOf(`user-${++serial}`) === shop.ordinaryPartition);
  return `user-${serial}`;
}

const remove = (customerId: string, more = {}) =>
  shop.node.store.remove({ customerId, ...more }, shop.context);

/** Stores an order for a new buyer, and stops before the former buyer loses it. The cluster's job cannot go on either. */
async function halfMove() {
  const [id, former, latest] = [String(++serial), newId(), newId()];
  await shop.node.store.append(anAppend(latest, [anEvent('tagged', { tag: 'app' })]), shop.context);
  await shop.send(order(id, former, 1));
  shop.beforeJobWrite = (_id, _type, { principal }) => principal === '' && Promise.reject(BUSY);
  for (let writesMax = 1; (await shop.ordersOf(latest)).length === 0; writesMax++)
    await shop.send(order(id, latest, 2), undefined, writesMax);
  expect(await shop.markedIds()).toEqual([latest]);
  expect(await shop.sumsOf(former)).toMatchObject({ netSalesMinor: 4000 });
  return { former, latest };
}

it('takes the order from its former buyer first', async () => {
  const { former, latest } = await halfMove();
  await remove(latest);
  expect(await shop.sumsOf(former)).toEqual(NOTHING);
  expect(await eventsOf(shop.node.store, latest)).toEqual([]);
});

it('fails while a partition is down, and keeps the mark', async () => {
  const { former, latest } = await halfMove();
  await shop.takeDown(shop.ordinaryPartition);
  await expect(remove(latest)).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringMatching(/not removed.*partition.*--aggregate customer/),
  });
  shop.beforeJobWrite = undefined;
  await shop.rest();
  expect(await shop.sumsOf(former)).toEqual(NOTHING);
});

it('needs no other partition once the stream customer is removed', async () => {
  const { latest } = await halfMove();
  await shop.takeDown(shop.ordinaryPartition);
  await remove(latest, { aggregateType: 'customer' });
  await remove(latest);
  expect(await eventsOf(shop.node.store, latest)).toEqual([]);
});

it('keeps its place among the writes of a customer whose marks are cleared', async () => {
  const { latest } = await halfMove();
  shop.beforeJobWrite = undefined;
  await shop.rest();
  const { store } = shop.cluster.leaderOf(shop.cluster.partitionOf(latest))!.node;
  const tag = (tag: string) => store.append(anAppend(latest, [anEvent('tagged', { tag })]), shop.context);
  const removal = () => store.remove({ customerId: latest }, shop.context);
  await Promise.all([tag('first'), removal(), tag('second'), removal(), tag('third')]);
  expect(await eventsOf(store, latest)).toHaveLength(1);
});
