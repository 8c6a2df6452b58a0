/** Creates the events that close the gap between a sale's stored sums and its right sums. */
import { flatMap } from '../../../lib/collections/flat-map.js';
import { sorted } from '../../../lib/collections/sorted.js';
import { decimalsOf } from '../../../lib/numbers/money.js';
import { REDACTED } from '../../redaction.js';
import type { Money, OrderItem } from '../customer-events.js';
import type { Balance } from './balances.js';
import { isAdHoc, isReversal, type LedgerEntry } from './ledger-entry.js';
import { itemsEventOf, itemsIn, latestKeyOf, type OrderValue } from './order-value.js';
import { orderKey } from './payment-references.js';
import { CORRECTING_EVENTS, isMoney, type NewSaleEvent, type SaleEvent, STATING_EVENTS } from './report.js';
import { parseSaleData, rawSaleData } from './sale-data.js';
import { areEqual, effectOf, isNothing, minorIn, minus, type Sums } from './sums.js';

/**
 * Returns the events that add `lacking` to the sums. They have no metadata or times yet.
 * @param owner the entry that the events are appended for
 */
export function differenceEvents(balance: Balance, lacking: Sums, owner: LedgerEntry): NewSaleEvent[] {
  if (isNothing(lacking)) return [];
  return isMoney(balance.kind)
    ? lacking.amounts.map((amount) => moneyEvent(balance, amount, owner))
    : orderEvents(balance, lacking, owner);
}

/** Like `differenceEvents`, but an order that has a new number is placed under it, so that the index `order` finds it. */
export function eventsUnderLatestNumber(balance: Balance, lacking: Sums, owner: LedgerEntry): NewSaleEvent[] {
  const { kind, value, entries } = balance;
  const isRenumbered =
    kind === 'order' && entries.some(({ key }) => key !== owner.key) && owner.key === latestKeyOf(value!);
  const placements = isRenumbered ? placedEventsOf(entries) : [];
  const voids = placements.filter((event) => keyOf(event) !== owner.key).map(voidOf);
  const rest = voids.reduce((sums, event) => minus(sums, effectOf(event)), lacking);
  return rest.count < 0
    ? differenceEvents(balance, lacking, owner)
    : [...differenceEvents(balance, rest, owner), ...voids];
}

function voidOf(placement: SaleEvent) {
  const { orderId, itemCount, total } = rawSaleData(placement.data);
  return { type: 'order-voided', data: { orderId, itemCount, total } };
}

function keyOf({ data }: NewSaleEvent): string {
  return orderKey(parseSaleData(data).orderId ?? '');
}

/** Returns a payment or refund with the owner's data for a positive amount, and otherwise a correction. */
export function moneyEvent(balance: Balance, amount: Money, owner: LedgerEntry): NewSaleEvent {
  const { kind, entries } = balance;
  if (amount.amountMinor > 0) {
    const data = { ...rawSaleData(owner.line.data), amount };
    if (owner.entrance === 'tracking') data.orderId = orderIdOf(balance, owner);
    return { type: STATING_EVENTS[kind], data };
  }
  const orderId = [owner, ...entries].find((one) => one.orderId !== undefined)?.orderId;
  const reason =
    amount.amountMinor === 0
      ? `${owner.source || 'the file'} reports a ${kind} that is already counted`
      : isReversal(owner)
        ? 'the refund has failed, or the dispute was won'
        : `more was counted for this customer than the sources report`;
  return {
    type: CORRECTING_EVENTS[amount.amountMinor === 0 ? 'payment' : kind],
    data: { amount, ...(orderId !== undefined && { orderId }), reason },
  };
}

/** Returns the order id as the stored `order-placed` spells it, such as `#1001` or `1001`. */
export function orderIdOf({ value }: Balance, owner: LedgerEntry): string | undefined {
  const placing = value?.order.placings.find(
    ({ events, key }) =>
      key === (latestKeyOf(value) ?? key) && events.some(({ type }) => type === 'order-placed'),
  );
  return (placing ?? owner).orderId;
}

function orderEvents(balance: Balance, lacking: Sums, owner: LedgerEntry): NewSaleEvent[] {
  const { kind, entries, target, value } = balance;
  const { type, data } = owner.line;
  if (isAdHoc(owner) && type === STATING_EVENTS[kind] && areEqual(effectOf(owner.line), lacking))
    return [{ type, data }];
  const orderId = orderIdOf(balance, owner);
  const currency =
    value?.currency ?? lacking.amounts[0]?.currency ?? entries.find(({ amount }) => amount)?.amount?.currency;
  const events: NewSaleEvent[] = [];
  let rest = lacking;
  const add = (type: string, data: object) => {
    events.push({ type, data });
    rest = minus(rest, effectOf({ type, data }));
  };
  while (rest.count > 0) {
    const sums = target.count === 1 ? target : rest;
    const total = { amountMinor: Math.max(0, minorIn(sums, currency)), currency };
    const {
      orderId: _id,
      itemCount: _count,
      total: _total,
      items: _items,
      reopened: _reopened,
      ...others
    } = rawSaleData(data);
    add(STATING_EVENTS[kind], { orderId, itemCount: Math.max(1, sums.itemCount), total, ...others });
  }
  const copies = placedEventsOf(entries);
  while (kind === 'order' && rest.count < 0 && copies.length > 0) {
    add('order-voided', voidOf(copies.pop()!).data);
  }
  while (!isNothing(kind === 'order' ? { ...rest, count: 0 } : rest)) {
    const [total = { amountMinor: 0, currency }] = rest.amounts;
    const reopens = kind === 'cancellation' && rest.count < 0;
    const before = rest;
    add(CORRECTING_EVENTS[kind], {
      orderId,
      itemCount: rest.itemCount,
      total,
      ...(reopens && { reopened: true }),
    });
    // A sum beyond the safe integers cannot be corrected. The model refuses the event.
    if (areEqual(before, rest)) break;
  }
  return events;
}

/** The `order-placed` events of the entries that no later event has voided, in their order of arrival. */
export function placedEventsOf(entries: readonly LedgerEntry[]) {
  const events = sorted(
    flatMap(entries, (entry) => entry.events),
    (one, other) => one.recordedAtMs - other.recordedAtMs || one.revision - other.revision,
  );
  const placements: SaleEvent[] = [];
  for (const event of events) {
    if (event.type === 'order-placed') placements.push(event);
    if (event.type !== 'order-voided') continue;
    const at = placements.findLastIndex(
      (one) => one.customerId === event.customerId && keyOf(one) === keyOf(event),
    );
    if (at >= 0) placements.splice(at, 1);
  }
  return placements;
}

/** Returns the stored `order-placed` events that new events of the same stream void. */
export function placementsVoidedBy(
  events: readonly NewSaleEvent[],
  entries: readonly LedgerEntry[],
): SaleEvent[] {
  const voids = events.filter(({ type }) => type === 'order-voided');
  const placements = voids.length === 0 ? [] : placedEventsOf(entries);
  return voids.flatMap((event) =>
    placements.splice(
      placements.findLastIndex((one) => keyOf(one) === keyOf(event)),
      1,
    ),
  );
}

/**
 * Adds an order's items to its events. The source whose total counts may replace stored items. Any source may supply
 * missing ones.
 * @param submitted the items of the line that is being decided
 * @param wins whether that line is new, and has the total that counts
 */
export function withItems(
  events: readonly NewSaleEvent[],
  balance: Balance,
  owner: LedgerEntry,
  submitted: readonly OrderItem[] | undefined,
  wins: boolean,
): readonly NewSaleEvent[] {
  const value = balance.value!;
  if (value.winner === undefined) return events;
  const storedEvent = itemsEventOf(value);
  const stored = storedEvent && itemsIn(storedEvent);
  const [first, ...others] = events;
  if (first?.type === 'order-placed') {
    const items = wins ? (submitted ?? stored) : (stored ?? submitted);
    if (items === undefined) return events;
    const data = { ...rawSaleData(first.data), items: inCurrency(items, value) };
    return [{ ...first, data }, ...others];
  }
  if (submitted === undefined) return events;
  const items = inCurrency(submitted, value);
  const pricesOf = (list: readonly OrderItem[]) => JSON.stringify(list.map((item) => item?.price));
  const isEdited = (list: readonly OrderItem[]) =>
    !areSameGoods(list, items) || (events.length > 0 && pricesOf(list) !== pricesOf(items));
  if (stored !== undefined && !(wins && isEdited(stored))) return events;
  return [...events, { type: 'order-itemized', data: { orderId: orderIdOf(balance, owner), items } }];
}

/** Restates item prices in the order's currency if a tracked message named no currency. Only the decimal point moves. */
function inCurrency(items: readonly OrderItem[], { order, currency }: OrderValue): readonly OrderItem[] {
  if (currency === undefined || !order.entries.some(({ kind, line }) => kind === 'order' && line.open))
    return items;
  return items.map((item) => {
    if (typeof item?.price?.currency !== 'string' || item.price.currency === currency) return item;
    const shift = (decimalsOf(currency) ?? 0) - (decimalsOf(item.price.currency) ?? 0);
    return {
      ...item,
      price: { amountMinor: Number(`${Number(item.price.amountMinor).toFixed(8)}e${shift}`), currency },
    };
  });
}

/**
 * Whether two lists have the same goods. Their names, prices and order may differ: products are renamed, names are
 * redacted, and a table and the API differ in what a price includes.
 */
export function areSameGoods(stored: unknown, now: unknown): boolean {
  if (!Array.isArray(stored) || !Array.isArray(now)) return false;
  // An empty stored list means that an intake stage removes the items, so there is nothing to compare.
  if (stored.length === 0) return true;
  const haveSkus = [...stored, ...now].every(
    (item: OrderItem | null) => ![undefined, REDACTED].includes(JSON.stringify(item?.sku)),
  );
  const goods = (items: readonly (OrderItem | null)[]) =>
    items
      .map((item) => `${item?.quantity} ${haveSkus ? item?.sku : ''}`)
      .sort()
      .join('\n');
  return goods(stored) === goods(now);
}
