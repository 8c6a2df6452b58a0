/** The customers of a large store. Each follows from its number, so that any answer can be checked without a list. */
import type { Client, CustomerState, NewEvent } from '../../src/client/index.js';
import { checkThat } from '../harness.js';
import { amountOf, idOf, orderOf } from '../shop-customers.js';

export const ORDERS_PER_CUSTOMER = 3;
export const EVENTS_PER_CUSTOMER = 2 + ORDERS_PER_CUSTOMER;
/** One in so many customers has a linked device. */
export const DEVICE_EVERY = 5;
/** A fifth of the customers have net sales of at least this. */
export const BIG_SALES_MINOR = ORDERS_PER_CUSTOMER * 8200;
/** A prime that is larger than any store, so that walking by it visits every customer once, in a scattered order. */
const STRIDE = 179_424_673;

export const nameOf = (at: number) => `Customer ${at}`;
export const emailOf = (at: number) => `${idOf(at)}@example.com`;
export const deviceOf = (at: number) => `device-${at}`;
export const salesOf = (at: number) => ORDERS_PER_CUSTOMER * amountOf(at);
export const numberOf = (customerId: string) => Number(customerId.slice(idOf(0).length - 1));
export const scattered = (step: number, count: number) => ((step % count) * (STRIDE % count)) % count;

/** Of each ten customers, one places new orders and one, who has a device, may be removed. The others never change. */
export const buyerAt = (step: number, customers: number) => 10 * scattered(step, customers / 10) + 7;
export const leaverAt = (step: number, customers: number) => 10 * scattered(step, customers / 10) + 5;
export function bystanderAt(step: number, customers: number): number {
  const at = scattered(step, customers);
  return at % 10 === 5 || at % 10 === 7 ? at + 1 : at;
}

export function historyOf(at: number): NewEvent[] {
  const address = { street: `${at} Main Street`, city: 'Springfield', country: ['DE', 'FR', 'NL'][at % 3] };
  const occurredAt = new Date(Date.UTC(2024, 0, 1, 0, 0, at));
  return [
    { type: 'registered', occurredAt, data: { name: nameOf(at), email: emailOf(at), address } },
    { type: 'consent-given', occurredAt, data: { purpose: 'email-marketing' } },
    ...Array.from({ length: ORDERS_PER_CUSTOMER }, (_, number) => orderOf(at, `${at}-${number}`, number)),
  ];
}

export function sumOver(customers: number, valueAt: (at: number) => number): number {
  let sum = 0;
  for (let at = 0; at < customers; at++) sum += valueAt(at);
  return sum;
}

export const bigSpendersAmong = (customers: number) =>
  sumOver(customers, (at) => (salesOf(at) >= BIG_SALES_MINOR ? 1 : 0));

export function checkState(at: number, state: CustomerState | undefined): void {
  const isRight = state?.profile.email === emailOf(at) && state.spend.EUR?.placedMinor === salesOf(at);
  checkThat(isRight, `the state of ${idOf(at)}`);
}

export async function lookUp(client: Client, at: number): Promise<void> {
  const lookup = await client.get<CustomerState>(idOf(at));
  checkState(at, lookup.status === 'found' ? lookup.state : undefined);
}

export async function lookUpByDevice(client: Client, at: number): Promise<void> {
  checkState(at, (await client.person<CustomerState>({ anonymous: deviceOf(at) }))?.state);
}

export async function findByEmail(client: Client, at: number): Promise<void> {
  const found = await client.find('email', emailOf(at)).toArray();
  checkThat(found.length === 1 && found[0]!.customerId === idOf(at), `the search for ${emailOf(at)}`);
}
