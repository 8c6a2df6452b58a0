/** What an order and its cancellation are worth, given all entries about them. */

import { flatMap } from '../../../lib/collections/flat-map.js';
import { sorted } from '../../../lib/collections/sorted.js';
import type { OrderItem } from '../customer-events.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import {
  countedBy,
  isActive,
  isAdHoc,
  isManual,
  type LedgerEntry,
  rankByArrival,
  rankByDate,
  statedBy,
} from './ledger-entry.js';
import { moneyOfMajor } from './major-units.js';
import type { Order } from './match-orders.js';
import { shareAmount } from './order-identity.js';
import { best, compareRanks } from './rank.js';
import type { SaleEvent } from './report.js';
import { parseSaleData } from './sale-data.js';
import { adHocSums, latestOfEach } from './source-totals.js';
import { storedReportOf } from './stored-report.js';
import { effectOf, isSameMoney, minorIn, NOTHING, plus, type Sums, sumsOf, total } from './sums.js';

export interface OrderValue {
  readonly order: Order;
  /** The entry whose total counts. Undefined if nothing places the order. */
  readonly winner: LedgerEntry | undefined;
  readonly currency: string | undefined;
  readonly placed: Sums;
  readonly cancelled: Sums;
}

export function orderValueOf(order: Order): OrderValue {
  const own = order.entries.filter(({ kind }) => kind === 'order');
  const stating = order.placings.some(isActive) ? own.filter(isActive) : [];
  const corrections = own.filter(isManual);
  const winner = winnerOf(stating, corrections);
  if (winner === undefined) {
    const placed = adHocSums(corrections, []);
    return { order, winner, currency: undefined, placed, cancelled: cancelledOf(order, undefined, placed) };
  }
  const byDate = [
    winner,
    ...sorted(stating, (one, other) => compareRanks(rankByDate(other), rankByDate(one))),
  ];
  const currency = (byDate.find(({ line }) => line.open === undefined) ?? winner).amount?.currency;
  const major = winner.line.open?.major;
  const amount =
    major === undefined || currency === undefined ? winner.amount : moneyOfMajor(major, currency);
  const itemCount = byDate.find((entry) => entry.itemCount !== undefined)?.itemCount;
  const stated = sumsOf(amount, 1, itemCount ?? (isAdHoc(winner) ? 0 : 1));
  // A manual correction applies until a source states another total, or a later date.
  const isOnlyStatement = stating.length === 1 && winner.asOfMs === undefined;
  const holds = ({ customerId, first }: LedgerEntry) =>
    isOnlyStatement ||
    (customerId === winner.customerId
      ? first.revision > winner.changed.revision
      : !stating.some((entry) => entry.customerId === customerId));
  const placed = corrections.length === 0 ? stated : plus(stated, countedBy(corrections.filter(holds)));
  return { order, winner, currency, placed, cancelled: cancelledOf(order, winner, placed) };
}

/**
 * Returns the entry whose total counts, which is normally the one with the latest date. A tracked checkout knows
 * nothing of later edits, so it does not beat an undated entry. If dates cannot decide, the entry that last changed the
 * stored total wins.
 */
function winnerOf(
  stating: readonly LedgerEntry[],
  corrections: readonly LedgerEntry[],
): LedgerEntry | undefined {
  const isDated = ({ asOfMs }: LedgerEntry) => asOfMs !== undefined;
  const outranks = (entry: LedgerEntry) =>
    isDated(entry) && (entry.entrance !== 'tracking' || entry.line.role === 'update');
  if (stating.every(isDated) || stating.some(outranks)) return best(stating, rankByDate);
  return best(stating, ({ events, changed, first, customerId }) => {
    const later = corrections.filter((one) => one.customerId === customerId).map((one) => one.first);
    const hasCounted = changed !== first || events[0]?.type === 'order-placed';
    return [hasCounted, best([changed, ...later], rankByArrival)!.recordedAtMs, changed.revision];
  });
}

/**
 * Returns the cancelled amount. A shop's cancellation covers the order's current total. An ad hoc one may cover a part.
 */
function cancelledOf(order: Order, winner: LedgerEntry | undefined, placed: Sums): Sums {
  const { entries, placings } = order;
  const all = entries.filter(({ kind }) => kind === 'cancellation');
  if (all.length === 0) return NOTHING;
  // A custom file may name a shop as its source, and still cancel only a part of the order.
  const isPart = (entry: LedgerEntry) =>
    entry.asOfMs === undefined &&
    placings.some(({ source }) => source === entry.source) &&
    !placings.some((placing) => shareAmount(placing, entry)) &&
    (entry.amount?.amountMinor ?? 0) < minorIn(placed, entry.amount?.currency);
  const isOwn = (entry: LedgerEntry) => isAdHoc(entry) || isManual(entry) || isPart(entry);
  const whole = latestOfEach(
    all.filter((entry) => !isOwn(entry)),
    [order],
  ).filter(isActive);
  const adHoc = all.filter(isOwn);
  if (winner === undefined) {
    const stated = best(
      whole.filter(({ line, amount }) => line.open === undefined && amount !== undefined),
      rankByDate,
    );
    return stated === undefined ? adHocSums(adHoc, []) : statedBy(stated);
  }
  const isShared = placings.length > 1 || winner.asOfMs !== undefined;
  const isWhole = (entry: LedgerEntry) => isShared && isActive(entry) && cancelsTotal(entry, order);
  if (whole.length === 0 && !adHoc.some(isWhole)) return adHocSums(adHoc, placings);
  const stated = best(
    all.filter(isActive).map(({ changed }) => changed),
    rankByArrival,
  )!;
  const holds = (entry: LedgerEntry) =>
    isManual(entry) && compareRanks(rankByArrival(entry.first), rankByArrival(stated)) > 0;
  return plus(placed, countedBy(all.filter(holds)));
}

/** Whether a cancellation is for the whole order: its amount is a source's total, or the total stored at that moment. */
function cancelsTotal({ amount, customerId, first }: LedgerEntry, { placings, entries }: Order): boolean {
  if (placings.some((placing) => isSameMoney(placing.amount, amount))) return true;
  if (entries.length > ENTRIES_PER_SALE_MAX) return false;
  const events = entries.flatMap((entry) =>
    entry.kind === 'order' && entry.customerId === customerId ? entry.events : [],
  );
  const before = total(events.filter(({ revision }) => revision < first.revision).map(effectOf));
  return isSameMoney(before.amounts[0], amount);
}

/** Returns the order's current number. A tracked message may have the shop's internal id instead, so it comes last. */
export function latestKeyOf({ order, winner }: OrderValue): string | undefined {
  if (winner?.entrance !== 'tracking') return winner?.key;
  const others = order.placings.filter((entry) => entry.entrance !== 'tracking' && isActive(entry));
  return (best(others, rankByDate) ?? winner).key;
}

export function itemsIn({ data }: { readonly data: unknown }): readonly OrderItem[] | undefined {
  return parseSaleData(data).items;
}

/** Returns the stored event with the order's current items. Among holders, it prefers the one whose total counts. */
export function itemsEventOf({ order, winner }: OrderValue): SaleEvent | undefined {
  const events = flatMap(order.entries, ({ kind, events }) =>
    kind === 'order' ? events.filter(itemsIn) : [],
  );
  if (events.length < 2) return events[0];
  const lasts = Array.from(
    Map.groupBy(events, ({ customerId }) => customerId).values(),
    (own) => best(own, ({ revision }) => [revision])!,
  );
  return best(lasts, (event) => [
    storedReportOf(event).asOfMs === undefined &&
      !order.placings.some(({ customerId }) => customerId === event.customerId),
    event.customerId === winner?.customerId,
    event.recordedAtMs,
  ]);
}
