/** Finds the orders, payments and refunds that several customers of a person have, as after imports under two ids. */

import { groupBy } from '../lib/group-by.js';
import type { FoldedEvent } from './model/aggregate.js';
import { isSameOrder, orderKey } from './same-order.js';
import type { Money } from './shop/customer-events.js';
import { TRACKING_SOURCE } from './write-keys.js';

/** The events of each group add up to one fact about an order. */
const FACTS: ReadonlyMap<string, string> = new Map([
  ['order-placed', 'order'],
  ['order-corrected', 'order'],
  ['order-itemized', 'order'],
  ['order-cancelled', 'cancellation'],
  ['payment-received', 'payment'],
  ['payment-corrected', 'payment'],
  ['payment-refunded', 'refund'],
  ['refund-corrected', 'refund'],
]);

/** A model of the user's own may lack any of these. */
interface Sale {
  readonly orderId?: unknown;
  readonly total?: Money;
  readonly amount?: Money;
}

export interface Copies {
  /** The events that must not be counted. */
  readonly surplus: ReadonlySet<FoldedEvent>;
  /** For each order that several customers have: its `order-placed` events. */
  readonly orders: readonly (readonly FoldedEvent[])[];
}

export function isSale(type: string): boolean {
  return FACTS.has(type);
}

const TRACKED = { source: TRACKING_SOURCE };
const UNTRACKED = {};

/** Keeps only what `findCopies` reads, so that the sales of a long history fit in memory. */
export function saleOutline(event: FoldedEvent): FoldedEvent {
  const { type, version, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs } = event;
  const { orderId, total, amount } = saleOf(event);
  const data = { orderId, total, amount } satisfies Record<keyof Sale, unknown>;
  const metadata = event.metadata.source === TRACKING_SOURCE ? TRACKED : UNTRACKED;
  return { type, version, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs, data, metadata };
}

/** Only events of different customers are copies. Each customer's own events count as they do in its own state. */
export function findCopies(events: readonly FoldedEvent[]): Copies {
  const sales = events.filter(({ type }) => isSale(type));
  const surplus = new Set<FoldedEvent>();
  const orders: FoldedEvent[][] = [];
  for (const [orderId, ofId] of groupBy(sales, orderIdOf)) {
    if (new Set(ofId.map(({ customerId }) => customerId)).size < 2) continue;
    const placed = orderId === '' ? [] : sameOrders(ofId.filter(({ type }) => type === 'order-placed'));
    for (const copies of placed) {
      const holders = new Set(copies.map(({ customerId }) => customerId));
      if (holders.size < 2) continue;
      orders.push(copies);
      const ofOrder = ofId.filter(({ customerId }) => holders.has(customerId));
      for (const event of outrankedReports(ofOrder)) surplus.add(event);
    }
    // With several orders of this id, only the time tells which one a payment belongs to.
    const others = ofId.filter((event) => !surplus.has(event) && FACTS.get(event.type) !== 'order');
    for (const event of repeats(others, orderId === '' || placed.length > 1)) surplus.add(event);
  }
  return { surplus, orders };
}

/** Empty for an event without an order. */
function orderIdOf(event: FoldedEvent): string {
  const { orderId } = saleOf(event);
  return typeof orderId === 'string' || typeof orderId === 'number' ? orderKey(`${orderId}`) : '';
}

function saleOf({ data }: FoldedEvent): Sale {
  return Object(data);
}

function moneyOf(event: FoldedEvent): Partial<Money> {
  const { amount, total } = saleOf(event);
  return Object(amount ?? total);
}

function moneyText(event: FoldedEvent): string {
  const { amountMinor, currency } = moneyOf(event);
  return `${amountMinor} ${currency}`;
}

function sameOrders(placed: readonly FoldedEvent[]): FoldedEvent[][] {
  const copyOf = (event: FoldedEvent) => ({ total: saleOf(event).total, occurredAtMs: event.occurredAtMs });
  const orders: FoldedEvent[][] = [];
  for (const event of placed) {
    const order = orders.find(([first]) => isSameOrder(copyOf(first!), copyOf(event)));
    if (order === undefined) orders.push([event]);
    else order.push(event);
  }
  return orders;
}

/**
 * Each customer has its own report of a shared order, and one counts for each fact. For the order that is the latest
 * report. For money it is the highest, because exports give running sums.
 */
function outrankedReports(ofOrder: readonly FoldedEvent[]): FoldedEvent[] {
  const factOf = (event: FoldedEvent) =>
    FACTS.get(event.type) === 'order' ? 'order' : `${FACTS.get(event.type)} ${moneyOf(event).currency}`;
  return [...groupBy(ofOrder, factOf)].flatMap(([fact, ofFact]) => {
    const rankOf = (report: readonly FoldedEvent[]) =>
      fact === 'order'
        ? report.reduce((latest, { recordedAtMs }) => Math.max(latest, recordedAtMs), 0)
        : report.reduce((sum, event) => sum + (Number(moneyOf(event).amountMinor) || 0), 0);
    const reports = [...groupBy(ofFact, ({ customerId }) => customerId).values()];
    return reports
      .sort((one, other) => rankOf(other) - rankOf(one))
      .slice(1)
      .flat();
  });
}

/** Tracking stores each message once in a person, so two tracked refunds are two refunds, whichever customers have them. */
function reporterOf({ customerId, type, metadata }: FoldedEvent): string {
  return metadata.source === TRACKING_SOURCE && type === 'payment-refunded' ? '' : customerId;
}

/** Equal events count as often as the customer with the most of them has them. */
function repeats(events: readonly FoldedEvent[], needsSameTime: boolean): FoldedEvent[] {
  const keyOf = (event: FoldedEvent) =>
    `${event.type} ${moneyText(event)} ${needsSameTime ? event.occurredAtMs : ''}`;
  return [...groupBy(events, keyOf).values()].flatMap((equal) => {
    const reports = [...groupBy(equal, reporterOf).values()];
    return reports
      .sort((one, other) => other.length - one.length)
      .slice(1)
      .flat();
  });
}
