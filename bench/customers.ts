import { type CustomerState, customer } from '../src/core/model/index.js';
import { checkThat } from './harness.js';

/** What Ringfold and its peers are compared with: customers with a history, and appends to others. */

/** As peers store it, which know no models: what a fold needs, and nothing that key and position say. */
export interface StoredEvent {
  readonly type: string;
  readonly version: number;
  readonly data: unknown;
  readonly occurredAtMs: number;
  readonly recordedAtMs: number;
}

/** Unless a scenario gives another even number. */
export const EVENTS_PER_CUSTOMER = 20;
const FIRST_AT_MS = Date.UTC(2026, 0, 1);
const BETWEEN_EVENTS_MS = 60_000;
/** Prime to every number of customers in use: walking by it visits all of them in a scattered order. */
const STRIDE = 7919;
const CURRENCY = 'USD';
const LAST_TAG = 'vip';

export function customerNames(customers: number): string[] {
  return Array.from({ length: customers }, (_, at) => `customer-${(at * STRIDE) % customers}`);
}

/** Whom appends go to, so that those who are looked up keep their number of events. */
export function writerNames(customers: number): string[] {
  return Array.from({ length: customers }, (_, at) => `writer-${(at * STRIDE) % customers}`);
}

/** Every customer registers, is tagged, and orders and pays in between. */
function ordersAmong(eventCount: number): number {
  return (eventCount - 2) / 2;
}

export function historyOf(customerId: string, eventCount = EVENTS_PER_CUSTOMER): StoredEvent[] {
  const events = [
    { type: 'registered', data: { name: `Name of ${customerId}`, email: `${customerId}@example.com` } },
    ...Array.from({ length: ordersAmong(eventCount) }, (_, order) => [
      { type: 'order-placed', data: orderData(order) },
      { type: 'payment-received', data: { amount: orderData(order).total, method: 'card' } },
    ]).flat(),
    { type: 'tagged', data: { tag: LAST_TAG } },
  ];
  return events.map((event, revision) => stored(event, FIRST_AT_MS + revision * BETWEEN_EVENTS_MS));
}

/** One of the events that are appended. */
export function orderEvent(at: number): StoredEvent {
  return stored({ type: 'order-placed', data: orderData(at) }, FIRST_AT_MS + at);
}

function orderData(at: number) {
  return {
    orderId: `order-${at}`,
    itemCount: 1 + (at % 5),
    total: { amountMinor: 1000 + (at % 9000), currency: CURRENCY },
  };
}

/** What somebody bought. Peers store the day, the sum is that of all. */
export interface Order {
  readonly buyer: string;
  readonly day: string;
  readonly amountMinor: number;
}

const DAYS = 365;
const DAY_MS = 24 * 3_600_000;
const ORDERS_PER_BUYER = 100;

/** Those of one buyer after the other, each on many days. */
export function ordersOf(from: number, to: number): Order[] {
  return Array.from({ length: to - from }, (_, place) => {
    const at = from + place;
    const day = new Date(FIRST_AT_MS + ((at * STRIDE) % DAYS) * DAY_MS).toISOString().slice(0, 10);
    return { buyer: `buyer-${Math.floor(at / ORDERS_PER_BUYER)}`, day, amountMinor: 1000 + (at % 9000) };
  });
}

/** That an answer is the revenue of each day, in order. */
export function revenueCheck(orders: number): (days: readonly (readonly [string, number])[]) => void {
  const expected = new Map<string, number>();
  for (const { day, amountMinor } of ordersOf(0, orders))
    expected.set(day, (expected.get(day) ?? 0) + amountMinor);
  const text = JSON.stringify([...expected].sort());
  return (days) => checkThat(JSON.stringify(days) === text, `the revenue of ${days.length} days`);
}

function stored(event: { type: string; data: unknown }, atMs: number): StoredEvent {
  return { type: event.type, version: 1, data: event.data, occurredAtMs: atMs, recordedAtMs: atMs };
}

/** With the model's own folds, as a client would that reads events and has no Ringfold. */
export function foldHistory(customerId: string, events: readonly StoredEvent[]): CustomerState {
  let state: unknown = customer.initial;
  for (let revision = 0; revision < events.length; revision++) {
    const { type, version, data, occurredAtMs, recordedAtMs } = events[revision]!;
    state = customer.fold(state, {
      type,
      version,
      data,
      metadata: NO_METADATA,
      customerId,
      revision,
      occurredAtMs,
      recordedAtMs,
    });
  }
  return state as CustomerState;
}

const NO_METADATA = {};

/** That an answer is the state of a customer of so many events; cheap enough for every one. */
export function checkState(
  customerId: string,
  state: CustomerState | undefined,
  eventCount = EVENTS_PER_CUSTOMER,
): void {
  const isRight =
    state?.profile.email === `${customerId}@example.com` &&
    state.orders.placed === ordersAmong(eventCount) &&
    state.tags[0] === LAST_TAG;
  // Making the message for every answer would be measured with the lookup.
  if (!isRight) checkThat(false, `the state of ${customerId} is ${JSON.stringify(state)}`);
}
