/** Invents the past of the demo's shop. */

import type { NewEvent } from '../../client/types.js';
import type { Prng } from '../../lib/numbers/prng.js';
import type { CustomerEvent } from '../generate/customer-state.js';
import { CURRENCY, MARKETING, PRODUCTS } from './shop.js';
import { type Order, type Shoppers, VISIT_MS_MAX, type Visit } from './shoppers.js';

/** The history of one customer. */
export interface CustomerHistory {
  /** The ids that the shop had for the customer. An id shared with an earlier customer links the two. */
  readonly ids: { customerId?: string; email?: string; anonymous?: string };
  readonly isGuest?: boolean;
  readonly events: readonly DatedEvent[];
  readonly activity: readonly DatedEvent[];
}

/** A person's customers, the oldest first. */
export type PersonHistory = readonly CustomerHistory[];

type DatedEvent = NewEvent & { occurredAt: Date };

/** The person whom the suggested commands ask about. */
export const ANA = { customerId: 'ana', email: 'ana@example.com' } as const;

const DAY_MS = 86_400_000;
const HISTORY_DAYS = 540;
/** Only the visits of this many recent days are tracked. That halves the events, and so the demo's start-up time. */
const TRACKED_DAYS = 60;
const SHARES = { accounts: 0.6, guests: 0.1 };

/** @param nowMs no event is later */
export function inventHistory(shoppers: Shoppers, personCount: number, nowMs: number): PersonHistory[] {
  const endMs = nowMs - VISIT_MS_MAX;
  const others = Array.from({ length: personCount - 1 }, () => {
    const kind = shoppers.prng.float();
    if (kind < SHARES.accounts) return account(shoppers, endMs);
    if (kind < SHARES.accounts + SHARES.guests) return [guest(shoppers, pastTime(shoppers, endMs), endMs)];
    return [visitor(shoppers, endMs - someDaysMs(shoppers.prng, 0, TRACKED_DAYS))];
  });
  return [...others, ana(shoppers, endMs)];
}

/** Picks a random time in the shop's past. Recent times are more likely, so the shop grows. */
function pastTime({ prng }: Shoppers, endMs: number): number {
  return endMs - Math.floor(HISTORY_DAYS * DAY_MS * prng.float() ** 1.3);
}

function someDaysMs(prng: Prng, daysMin: number, daysMax: number): number {
  return Math.floor((daysMin + prng.float() * (daysMax - daysMin)) * DAY_MS);
}

function visitor(shoppers: Shoppers, atMs: number): CustomerHistory {
  const visit = shoppers.visit(atMs, shoppers.prng.chance(0.25) ? 'fills-cart' : 'looks');
  return { ids: { anonymous: shoppers.newDeviceId() }, events: [], activity: activityOf(visit) };
}

function guest(
  shoppers: Shoppers,
  atMs: number,
  endMs: number,
  profile = shoppers.newProfile(),
): CustomerHistory {
  const { name, email } = profile;
  const order = shoppers.order(atMs);
  const events = [
    dated(atMs, { type: 'name-changed', data: { name } }),
    dated(atMs, { type: 'email-changed', data: { email } }),
    ...saleEvents(shoppers, order, endMs),
  ];
  return { ids: guestIds(order, email), isGuest: true, events, activity: [] };
}

function guestIds({ id }: Order, email: string): CustomerHistory['ids'] {
  return { customerId: id.replace('#', 'guest-'), email };
}

function account(shoppers: Shoppers, endMs: number): PersonHistory {
  const { prng } = shoppers;
  const profile = shoppers.newProfile();
  const registeredAtMs = pastTime(shoppers, endMs);
  const sinceRegistration = () => registeredAtMs + Math.floor(prng.float() * (endMs - registeredAtMs));
  const isTracked = (atMs: number) => atMs > endMs - TRACKED_DAYS * DAY_MS;
  const events = [
    dated(registeredAtMs, { type: 'registered', data: profile }),
    dated(registeredAtMs, { type: 'traits-changed', data: { traits: shoppers.newTraits() } }),
  ];
  if (prng.chance(0.6)) {
    events.push(
      dated(registeredAtMs, { type: 'consent-given', data: { purpose: MARKETING, source: 'sign-up' } }),
    );
    if (prng.chance(0.15))
      events.push(dated(sinceRegistration(), { type: 'consent-withdrawn', data: { purpose: MARKETING } }));
  }
  const activity: DatedEvent[] = [];
  const nextVisit = (atMs: number) => atMs + someDaysMs(prng, 5, 90);
  for (let atMs = registeredAtMs; atMs <= endMs && prng.chance(0.8); atMs = nextVisit(atMs)) {
    const visit = shoppers.visit(atMs, prng.chance(0.7) ? 'orders' : 'looks');
    if (isTracked(atMs)) activity.push(...activityOf(visit));
    if (visit.order !== undefined) events.push(...saleEvents(shoppers, visit.order, endMs));
  }
  const before = () => registeredAtMs - someDaysMs(prng, 1, 10);
  const device = isTracked(registeredAtMs - 10 * DAY_MS) ? visitor(shoppers, before()) : undefined;
  const earlier = [
    ...(device ? [device] : []),
    ...(prng.chance(0.06) ? [guest(shoppers, before(), endMs, profile)] : []),
  ];
  const ids = { ...device?.ids, customerId: shoppers.newAccountId(), email: profile.email };
  return [...earlier, { ids, events: byTime(events), activity }];
}

/**
 * Returns Ana's history. She ordered as a guest, opened an account, and has not ordered for months. Two days ago she
 * looked at a teapot.
 */
function ana(shoppers: Shoppers, endMs: number): PersonHistory {
  const daysAgo = (days: number) => endMs - Math.round(days * DAY_MS);
  const { sencha, matcha, oolong, cups, teapot } = PRODUCTS;
  const address = { street: 'Lindenallee 12', city: 'Hamburg', postalCode: '20259', country: 'DE' };
  const profile = { name: 'Ana Lima', email: ANA.email, address };
  const moved = { street: 'Gartenweg 3', city: 'Leipzig', postalCode: '04109', country: 'DE' };
  const [first, second, third] = [
    shoppers.order(daysAgo(410.2), [sencha, cups]),
    shoppers.order(daysAgo(301.1), [matcha, sencha, oolong]),
    shoppers.order(daysAgo(124.3), [matcha, oolong, cups]),
  ];
  const asGuest = [
    dated(first.atMs, { type: 'email-changed', data: { email: ANA.email } }),
    ...paidOrder(first),
  ];
  const events = [
    dated(daysAgo(301.11), { type: 'registered', data: profile }),
    dated(daysAgo(301.11), { type: 'consent-given', data: { purpose: MARKETING, source: 'sign-up' } }),
    dated(daysAgo(301.11), {
      type: 'traits-changed',
      data: { traits: { plan: 'free', favourite: 'green' } },
    }),
    ...paidOrder(second),
    dated(daysAgo(230.4), { type: 'traits-changed', data: { traits: { plan: 'club' } } }),
    dated(daysAgo(170.2), { type: 'address-changed', data: { address: moved } }),
    ...paidOrder(third),
    refund(third, cups.priceMinor, daysAgo(117.1)),
  ];
  const device = { anonymous: shoppers.newDeviceId() };
  return [
    { ids: guestIds(first, ANA.email), isGuest: true, events: asGuest, activity: [] },
    { ids: device, events: [], activity: activityOf(shoppers.visit(daysAgo(2.2), 'looks', [teapot])) },
    { ids: { ...ANA, ...device }, events, activity: [] },
  ];
}

function saleEvents({ prng }: Shoppers, order: Order, endMs: number): DatedEvent[] {
  const refundedAtMs = order.atMs + someDaysMs(prng, 2, 14);
  if (refundedAtMs > endMs || !prng.chance(0.07)) return paidOrder(order);
  return [...paidOrder(order), refund(order, prng.pick(order.items).price!.amountMinor, refundedAtMs)];
}

function paidOrder({ id: orderId, atMs, items, totalMinor }: Order): DatedEvent[] {
  const total = { amountMinor: totalMinor, currency: CURRENCY };
  return [
    dated(atMs, { type: 'order-placed', data: { orderId, itemCount: items.length, total, items } }),
    dated(atMs, { type: 'payment-received', data: { orderId, amount: total, method: 'card' } }),
  ];
}

function refund({ id: orderId }: Order, amountMinor: number, atMs: number): DatedEvent {
  const amount = { amountMinor, currency: CURRENCY };
  return dated(atMs, { type: 'payment-refunded', data: { orderId, amount, reason: 'damaged in the post' } });
}

function activityOf({ actions }: Visit): DatedEvent[] {
  return actions.map(({ type, data, atMs }) => ({ type, data, occurredAt: new Date(atMs) }));
}

function dated(atMs: number, event: CustomerEvent): DatedEvent {
  return { ...event, occurredAt: new Date(atMs) };
}

function byTime(events: readonly DatedEvent[]): DatedEvent[] {
  return events.toSorted((one, other) => one.occurredAt.getTime() - other.occurredAt.getTime());
}
