/** A person by the rules of docs/reference/people.md, for the events that the writers append. */
import type { Customers, StoredEvent, Stream } from './timeline.js';

export const PURPOSE = 'newsletter';
export const CURRENCY = 'EUR';
/** A page view's `secret` begins with it until it is redacted. */
export const SECRET_PREFIX = 'secret-';

export interface NaivePerson {
  /** The oldest first, which gives the person its id. */
  readonly customerIds: readonly string[];
  /** The events of `customer`, oldest first. No two have the same time, so their order in the streams does not matter. */
  readonly events: Stream;
  /** The events of `activity`, oldest first. */
  readonly views: Stream;
}

export function personOf(customerId: string, customers: Customers): NaivePerson {
  const customerIds = linkedIds(customerId, customers);
  const merged = (type: 'customer' | 'activity') =>
    customerIds.flatMap((id) => customers[id]![type]).sort((a, b) => a.occurredAtMs - b.occurredAtMs);
  return { customerIds, events: merged('customer'), views: merged('activity') };
}

/** Returns the customer and all that links join to it, the oldest first. */
export function linkedIds(customerId: string, customers: Customers): string[] {
  const ids = new Set([customerId]);
  for (const id of ids) for (const otherId of partnersOf(id, customers)) ids.add(otherId);
  const sinceMs = (id: string) => Number(customers[id]!.$identity[0]?.data.sinceMs);
  return [...ids].sort().sort((a, b) => sinceMs(a) - sinceMs(b));
}

/** A link exists while both customers have its half. */
export function partnersOf(customerId: string, customers: Customers): string[] {
  return halvesOf(customerId, customers).filter((id) => halvesOf(id, customers).includes(customerId));
}

/** Returns the customers to which this one has a half of a link. */
export function halvesOf(customerId: string, customers: Customers): string[] {
  const ids = new Set<string>();
  for (const { type, data } of customers[customerId]!.$identity) {
    if (type === 'linked') ids.add(String(data.customerId));
    if (type === 'unlinked' || type === 'link-dropped') ids.delete(String(data.customerId));
  }
  return [...ids];
}

export function hasEvents({ events, views }: NaivePerson): boolean {
  return events.length + views.length > 0;
}

export function ordersIn(events: Stream): Stream {
  return events.filter(({ type }) => type === 'order-placed');
}

export function totalMinorOf(orders: Stream): number {
  return orders.reduce((sum, { data }) => sum + (data.total as { amountMinor: number }).amountMinor, 0);
}

export function emailIn(events: Stream): string | undefined {
  return events.findLast(({ type }) => type === 'email-changed')?.data.email as string | undefined;
}

export function hasConsent(events: Stream): boolean {
  return lastConsentIn(events)?.type === 'consent-given';
}

/** Returns the address on a list that rests on the consent. docs/reference/segments.md has the rule. */
export function consentedEmailOf({ customerIds, events }: NaivePerson): string | undefined {
  const streams = customerIds.map((id) => events.filter(({ customerId }) => customerId === id));
  const withdrawnAtMs = events.findLast(({ type }) => type === 'consent-withdrawn')?.occurredAtMs ?? 0;
  const addresses = streams
    .filter((own) => hasConsent(own) && lastConsentIn(own)!.occurredAtMs > withdrawnAtMs)
    .flatMap((own) => emailIn(own) ?? []);
  return addresses.find((address) => address === emailIn(events)) ?? addresses.sort()[0];
}

function lastConsentIn(events: Stream): StoredEvent | undefined {
  return events.findLast(({ type }) => type.startsWith('consent-'));
}
