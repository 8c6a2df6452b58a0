/** What readers take from a ledger: the orders with their sums, and the events that count for a person. */

import { flatMap } from '../../../lib/collections/flat-map.js';
import { type Balance, balancesOf, countedBalancesOf, moneyBalanceOf, ofKind } from './balances.js';
import { differenceEvents, placedEventsOf } from './balancing-events.js';
import type { Ledger } from './ledger.js';
import { isActive, type LedgerEntry } from './ledger-entry.js';
import { type Sale, salesOf } from './match-payments.js';
import { itemsEventOf, type OrderValue } from './order-value.js';
import { best } from './rank.js';
import { type EntryKind, NOTE_EVENT, type SaleEvent } from './report.js';
import { correctedCopies } from './reversed-duplicates.js';
import { effectOf, isNothing, minorIn, minus, NOTHING, type Sums, sumsOf, total } from './sums.js';

/** An order in one currency. Amounts are in the minor unit. */
export interface OrderSums {
  readonly id: string | undefined;
  readonly shop: string | undefined;
  readonly customerId: string;
  /** Undefined if only a cancellation or correction of the order is stored. */
  readonly placedAtMs: number | undefined;
  readonly cancelledAtMs: number | undefined;
  /** Undefined if a user's own model keeps amounts in another form. */
  readonly currency: string | undefined;
  readonly totalMinor: number;
  readonly cancelledMinor: number;
  readonly paidMinor: number;
  readonly refundedMinor: number;
  /** The total, less the greater of cancelled and refunded. */
  readonly netSalesMinor: number;
  readonly itemCount: number;
  /** The sources that have reported the order. One without a name is listed as `append` or `file`. */
  readonly sources: readonly string[];
  /** The customers whose streams each have a copy of the order. */
  readonly holderIds: readonly string[];
  /** Whether some of its entries may belong to another order with the same number. */
  readonly isDoubtful: boolean;
  /** Its `order-placed` event. */
  readonly placement: SaleEvent | undefined;
  /**
   * The event with the order's current items. If the order has a row for each of several currencies, only the first has
   * it.
   */
  readonly itemsEvent: SaleEvent | undefined;
}

/** One sale as a reader sees it: its orders, and how to make its events count once for a person. */
export interface SalesView {
  readonly orders: readonly OrderSums[];
  /** Stored events to skip when folding a person's state, because a linked customer has the same order or payment. */
  readonly surplus: readonly SaleEvent[];
  /**
   * Corrections to add when folding a person's state. They are not stored. Each borrows its customer, revision and
   * times from a stored event of the sale.
   */
  readonly adjustments: readonly SaleEvent[];
  /** The `order-placed` events that a later event of their stream, or an adjustment, has voided. */
  readonly voided: readonly SaleEvent[];
  /**
   * Returns the duplicate payments and refunds that were reversed, with their corrections. They cancel out, so a fold
   * keeps both.
   */
  correctedCopies(): SaleEvent[];
}

/**
 * With `exceptions`, sales that cannot have surplus events, adjustments or voided orders get an empty view, which is
 * faster.
 */
export type WantedSales = 'all' | 'exceptions';

const EMPTY_VIEW: SalesView = {
  orders: [],
  surplus: [],
  adjustments: [],
  voided: [],
  correctedCopies: () => [],
};

/**
 * Yields one view for each sale, so that a node can run other calls in between. Sums are recomputed only where several
 * customers share a sale. Otherwise the events count as they are stored.
 */
export function* viewsOf(ledger: Ledger, wanted: WantedSales = 'all'): Generator<SalesView> {
  for (const group of ledger.index.groups()) {
    const isShared = group.some(({ customerId }) => customerId !== group[0]!.customerId);
    if (wanted === 'exceptions' && !isShared && !group.some(hasVoid)) {
      yield EMPTY_VIEW;
      continue;
    }
    for (const sale of salesOf(group)) {
      const balances = isShared ? balancesOf(sale) : countedBalancesOf(sale);
      const selections = isShared ? balances.map(selectionOf) : [];
      const surplus = flatMap(selections, (one) => one.surplus);
      const adjustments = flatMap(selections, (one) => one.adjustments);
      yield {
        orders: ordersOf(sale, balances),
        surplus,
        adjustments,
        voided: voidedIn(sale, surplus, adjustments),
        correctedCopies: () => balances.flatMap((balance) => correctedCopies(balance, surplus)),
      };
    }
  }
}

function voidedIn(
  { entries, orders }: Sale,
  surplus: readonly SaleEvent[],
  adjustments: readonly SaleEvent[],
): SaleEvent[] {
  const voids = adjustments.filter(({ type }) => type === 'order-voided');
  if (voids.length === 0 && !entries.some(hasVoid)) return [];
  const placements = new Set(orders.flatMap((order) => placedEventsOf(ofKind(order.entries, 'order'))));
  for (const _ of voids) placements.delete([...placements].findLast((event) => !surplus.includes(event))!);
  return eventsOf(entries).filter((event) => event.type === 'order-placed' && !placements.has(event));
}

function hasVoid({ events }: LedgerEntry): boolean {
  return events.some(({ type }) => type === 'order-voided');
}

export function netSalesMinor(totalMinor: number, cancelledMinor: number, refundedMinor: number): number {
  return totalMinor - Math.max(cancelledMinor, refundedMinor);
}

/** Removes duplicates. Most lists here repeat a single value, so that case avoids building a set. */
function distinct<Value>(values: readonly Value[]): Value[] {
  return values.every((value) => value === values[0]) ? values.slice(0, 1) : [...new Set(values)];
}

function eventsOf(entries: readonly LedgerEntry[]): SaleEvent[] {
  return flatMap(entries, ({ events }) => events);
}

/**
 * Chooses which events count when several customers have one sale. It prefers stored events that add up to the target
 * without adjustments, because a custom model may lack the correction events.
 */
function selectionOf(balance: Balance): Pick<SalesView, 'surplus' | 'adjustments'> {
  const { entries, target, value, kind } = balance;
  const all = eventsOf(entries);
  const lackOf = (events: readonly SaleEvent[]) => minus(target, total(events.map(effectOf)));
  const byStream = (events: readonly SaleEvent[]) => [
    ...Map.groupBy(events, ({ customerId }) => customerId).values(),
  ];
  const holderIds = new Set(value?.order.placings.map(({ customerId }) => customerId));
  const streams = byStream(all);
  const ofOthers = all.filter(({ customerId }) => !holderIds.has(customerId));
  const withoutRepeats = (events: readonly SaleEvent[]) =>
    [
      ...Map.groupBy(events, (event) => event.type + JSON.stringify(effectOf(event).amounts)).values(),
    ].flatMap((equal) => best(byStream(equal), ({ length }) => [length])!);
  const completed = streams.map((own) => withoutRepeats([...new Set([...own, ...ofOthers])]));
  // An append without a time must not replace the time that a source has stated.
  const isUndatedAppend = value?.winner?.entrance === 'append' && value.winner.atMs === undefined;
  const dated = isUndatedAppend ? value.order.placings.find(({ atMs }) => atMs !== undefined) : undefined;
  const preferredId = (dated ?? value?.winner)?.customerId;
  const kept = best([...completed, ...streams, withoutRepeats(all), all, []], (events) => {
    const { count, amounts } = lackOf(events);
    const isPreferred = kind === 'order' && events.some((one) => one.customerId === preferredId);
    const lackingMinor = amounts.reduce((sum, { amountMinor }) => sum + Math.abs(amountMinor), 0);
    return [
      isNothing(lackOf(events)),
      count === 0,
      count > 0,
      isPreferred,
      amounts.every(({ amountMinor }) => amountMinor > 0),
      -lackingMinor,
    ];
  })!;
  const counting = new Set(kept);
  const surplus = all.filter((event) => !counting.has(event) && event.type !== NOTE_EVENT);
  const owner =
    entries.findLast((entry) => isActive(entry) && entry.events.length > 0) ??
    entries.find(({ events }) => events.length > 0);
  if (owner === undefined) return { surplus, adjustments: [] };
  const adjustments = differenceEvents(balance, lackOf(kept), owner).map(({ type, data }) => ({
    ...owner.events[0]!,
    type,
    data,
  }));
  return { surplus, adjustments };
}

function ordersOf(sale: Sale, balances: readonly Balance[]): OrderSums[] {
  const targetOf = (kind: EntryKind, value?: OrderValue) =>
    balances.find((one) => one.kind === kind && (value === undefined || one.value === value))?.target ??
    NOTHING;
  const values: OrderValue[] = [];
  for (const { kind, value, target: placed } of balances) {
    if (kind !== 'order') continue;
    const { order, winner, currency } = value!;
    const cancelled = targetOf('cancellation', value);
    if (!isNothing(placed) || !isNothing(cancelled))
      values.push({ order, winner, currency, placed, cancelled });
  }
  const paid = sharesOf('payment', targetOf('payment'), values);
  const refunded = sharesOf('refund', targetOf('refund'), values);
  const sources = distinct(
    sale.entries.filter(({ move }) => move !== 'out').map((one) => one.source || one.entrance),
  ).sort();
  return flatMap(values, (value, at) => rowsOf(value, paid[at]!, refunded[at]!, sources));
}

/**
 * Splits a sale's payments or refunds among its orders. Each gets what its own entries state, and the first gets the
 * rest.
 */
function sharesOf(kind: EntryKind, whole: Sums, values: readonly OrderValue[]): Sums[] {
  let rest = whole;
  const others = values.slice(1).map((value) => {
    const { amounts } = moneyBalanceOf(kind, value.order.entries, [value]).target;
    const share = total(
      amounts.map(({ amountMinor, currency }) =>
        sumsOf({ amountMinor: Math.min(amountMinor, minorIn(rest, currency)), currency }),
      ),
    );
    rest = minus(rest, share);
    return share;
  });
  return [rest, ...others];
}

function rowsOf(value: OrderValue, paid: Sums, refunded: Sums, sources: readonly string[]): OrderSums[] {
  const { order, winner, placed, cancelled } = value;
  const placements = placedEventsOf(order.placings);
  const placement = placements.find(({ customerId }) => customerId === winner?.customerId) ?? placements[0];
  const placing =
    order.placings.find(({ events }) => events.includes(placement!)) ?? winner ?? order.entries[0]!;
  const cancellation = cancelled.count > 0 ? ofKind(order.entries, 'cancellation').find(isActive) : undefined;
  const amounts = flatMap([placed, cancelled, paid, refunded], (sums) => sums.amounts);
  const currencies = distinct([
    value.currency ?? placing.amount?.currency ?? amounts[0]?.currency,
    ...amounts.map(({ currency }) => currency),
  ]);
  return currencies.map((currency, at) => {
    const totalMinor = minorIn(placed, currency);
    const cancelledMinor = minorIn(cancelled, currency);
    const refundedMinor = minorIn(refunded, currency);
    return {
      id: placing.orderId,
      shop: order.placings.find(({ shop }) => shop !== undefined)?.shop,
      customerId: placing.customerId,
      placedAtMs: winner && (order.placings.find(({ atMs }) => atMs !== undefined) ?? placing).seenAtMs,
      cancelledAtMs: cancellation?.seenAtMs,
      currency,
      totalMinor,
      cancelledMinor,
      paidMinor: minorIn(paid, currency),
      refundedMinor,
      netSalesMinor: netSalesMinor(totalMinor, cancelledMinor, refundedMinor),
      itemCount: at === 0 ? placed.itemCount : 0,
      sources,
      holderIds: distinct(placements.map(({ customerId }) => customerId)),
      isDoubtful: order.isDoubtful,
      placement,
      itemsEvent: at === 0 ? itemsEventOf(value) : undefined,
    };
  });
}
