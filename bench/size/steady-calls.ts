import type { Client, CustomerState } from '../../src/client/index.js';
import { checkThat, closedLoop } from '../harness.js';
import { Load } from '../open-loop.js';
import { idOf } from '../shop-customers.js';
import { buyerAt, bystanderAt, lookUp, ORDERS_PER_CUSTOMER } from './customers.js';
import type { Done } from './job-cost.js';
import type { LargeStore } from './large-store.js';
import { CALLERS } from './loading-jobs.js';

/** Calls that arrive one by one cost far more than batched ones. These rates leave most of two cores to the job. */
export const LOOKUPS_PER_SECOND = 50;
export const ORDERS_PER_SECOND = 2;
const ORDERING_CALLERS = 4;

/**
 * Runs the work beside steady lookups and orders, which have the client's default deadline.
 * @throws Error if one of them fails, or if an acknowledged order is missing afterwards
 */
export async function besideSteadyCalls(store: LargeStore, work: () => Promise<number>): Promise<Done> {
  const { client, customers, newOrders: first } = store;
  const offset = first * (LOOKUPS_PER_SECOND / ORDERS_PER_SECOND);
  const startedAtMs = performance.now();
  const failed = (what: string) => (cause: Error) => {
    const seconds = Math.round((performance.now() - startedAtMs) / 1000);
    throw new Error(`a steady ${what} failed after ${seconds} s: ${cause.message}`, { cause });
  };
  const lookups = new Load(
    (step) => lookUp(client, bystanderAt(offset + step, customers)).catch(failed('lookup')),
    LOOKUPS_PER_SECOND,
  );
  const orders = new Load(
    () => placeOrder(client, store.newOrders++, customers).catch(failed('order')),
    ORDERS_PER_SECOND,
  );
  const count = await work().finally(() => Promise.all([lookups.stop(), orders.stop()]));
  await closedLoop(CALLERS, store.newOrders - first, (step) => checkOrder(store, first + step));
  const { p99Ms, maxMs } = lookups.take();
  return { count, lookupP99Ms: p99Ms, slowestCallMs: Math.max(maxMs, orders.take().maxMs) };
}

/** Places the next orders as fast as a few callers can. */
export async function placeOrders(store: LargeStore, count: number): Promise<void> {
  await closedLoop(ORDERING_CALLERS, count, () =>
    placeOrder(store.client, store.newOrders++, store.customers),
  );
}

export async function placeOrder(client: Client, step: number, customers: number): Promise<void> {
  const customerId = idOf(buyerAt(step, customers));
  const order = { id: `new-${step}`, currency: 'EUR', totalMinor: 2500 };
  const { status } = await client.report({ source: 'app', customerId, asOf: new Date(), order });
  // The client may have repeated the report after a change of leader. `checkOrder` counts the orders.
  checkThat(status !== 'suppressed', `the report of order ${order.id} is ${status}`);
}

async function checkOrder({ client, customers, newOrders }: LargeStore, step: number): Promise<void> {
  // The buyers take turns.
  const buyers = customers / 10;
  const expected = ORDERS_PER_CUSTOMER + Math.ceil((newOrders - (step % buyers)) / buyers);
  const customerId = idOf(buyerAt(step, customers));
  const lookup = await client.get<CustomerState>(customerId);
  const placed = lookup.status === 'found' ? lookup.state.orders.placed : 0;
  checkThat(placed === expected, `${customerId} has ${placed} orders, not ${expected}`);
}
