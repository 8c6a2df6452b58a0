/** Customers of ten events, with four paid orders from 2025. Their amounts differ. */
import type { Client, NewEvent } from '../src/client/index.js';
import { checkThat, type Scale, SEED } from './harness.js';
import { eachOf } from './peers/peer.js';
import { patiently } from './ringfold-nodes.js';

export const CUSTOMERS: Record<Scale['name'], number> = { full: 200_000, small: 100 };
export const ORDERS_PER_CUSTOMER = 4;
/** One in so many customers is linked to the next. */
export const LINK_EVERY = 50;
const CUSTOMERS_PER_BATCH = 100;

export function dataText({ name }: Scale): string {
  return `${CUSTOMERS[name]} customers of 10 events, with ${ORDERS_PER_CUSTOMER} orders of two items; one in ${LINK_EVERY} is linked to another`;
}

export const idOf = (at: number) => `customer-${at}`;
export const amountOf = (at: number) => 1000 + ((at * 7919 + SEED) % 9000);
const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });

export function orderOf(at: number, orderId: string, number: number): NewEvent {
  const items = [500, amountOf(at) - 500].map((price) => ({
    sku: `SKU-${price % 997}`,
    name: `Article ${price % 997}`,
    quantity: 1,
    price: euros(price),
  }));
  return {
    type: 'order-placed',
    occurredAt: new Date(Date.UTC(2025, number * 3, 1 + (at % 90))),
    data: { orderId, itemCount: 2, total: euros(amountOf(at)), items },
  };
}

function historyOf(at: number): NewEvent[] {
  const address = { street: `${at} Main Street`, city: 'Springfield', country: ['DE', 'FR', 'NL'][at % 3] };
  const sales = Array.from({ length: ORDERS_PER_CUSTOMER }, (_, number) => {
    const orderId = `${at}-${number}`;
    return [
      orderOf(at, orderId, number),
      { type: 'payment-received', data: { orderId, amount: euros(amountOf(at)) } },
    ];
  });
  return [
    { type: 'registered', data: { name: `Customer ${at}`, email: `${idOf(at)}@example.com`, address } },
    { type: 'consent-given', data: { purpose: 'email-marketing' } },
    ...sales.flat(),
  ];
}

export async function fill(client: Client, customers: number): Promise<void> {
  await eachOf(customers / CUSTOMERS_PER_BATCH, 4, async (part) => {
    const numbers = Array.from({ length: CUSTOMERS_PER_BATCH }, (_, at) => part * CUSTOMERS_PER_BATCH + at);
    const items = numbers.map((at) => ({ customerId: idOf(at), events: historyOf(at) }));
    for (const outcome of await client.appendMany(items, patiently))
      checkThat(outcome.ok, `an append failed: ${outcome.ok ? '' : outcome.error.message}`);
    for (const at of numbers) if (at % LINK_EVERY === 0) await client.link(idOf(at), idOf(at + 1), patiently);
  });
}
