/** Decides which payments and refunds belong together, and to which orders. */
import { flatMap } from '../../../lib/collections/flat-map.js';
import { sorted } from '../../../lib/collections/sorted.js';
import { ENTRIES_PER_REFERENCE_MAX, momentKey } from './entry-index.js';
import {
  isAdHoc,
  isCharge,
  type LedgerEntry,
  referenceName,
  sourceGroupOf,
  timeApartMs,
} from './ledger-entry.js';
import { areOtherShops, isDeletedOrder, type Order, Orders, placesOrder } from './match-orders.js';
import { haveDifferentIds, isDeleted, isSameButUnnamed, TIME_TOLERANCE_MS } from './order-identity.js';
import { isUnique } from './payment-references.js';
import { best, compareRanks } from './rank.js';
import { isMoney } from './report.js';

/**
 * Orders with their payments and refunds. A sale has several orders if one charge paid them all, and none if a charge
 * names none.
 */
export interface Sale {
  readonly orders: readonly Order[];
  readonly entries: readonly LedgerEntry[];
}

/** Groups entries into sales. The order of the entries does not affect the result. */
export function salesOf(unsorted: readonly LedgerEntry[]): Sale[] {
  const entries = sorted(unsorted, compareByTime);
  const orders = new Orders(entries);
  const charges: LedgerEntry[] = [];
  for (const entry of entries) {
    if (needsEvidence(entry)) charges.push(entry);
    else if (!placesOrder(entry)) orders.orderFor(entry, entry.numbers[0]).entries.push(entry);
  }
  if (charges.length === 0 && orders.all.length === 1) return [{ orders: orders.all, entries }];
  const sets = new DisjointSets();
  for (const order of orders.all) sets.join([order, ...order.entries]);
  joinCharges(charges, orders, sets);
  const deleted = orders.all.filter(isDeletedOrder);
  if (charges.length > 0) joinReplacements(deleted, orders, sets);
  const byId = Map.groupBy(entries, ({ id, customerId }) => id + customerId);
  for (const entry of entries)
    for (const id of entry.sameAs) sets.join([entry, ...(byId.get(id + entry.customerId) ?? [])]);
  // A sale's first order gets the money that names no order, so deleted orders come last.
  const ordersBySet = Map.groupBy(
    [...orders.all.filter((order) => !isDeletedOrder(order)), ...deleted],
    (order) => sets.find(order),
  );
  return Array.from(
    Map.groupBy(entries, (entry) => sets.find(entry)),
    ([set, own]) => ({ orders: ordersBySet.get(set) ?? [], entries: own }),
  );
}

/** The charge for a deleted order has also paid the order that replaces it, which has the same number and time. */
function joinReplacements(deleted: readonly Order[], orders: Orders, sets: DisjointSets): void {
  for (const order of deleted) {
    const former = order.placings.find(isDeleted)!;
    const replaces = (one: LedgerEntry) =>
      one.key === former.key &&
      one.shop === former.shop &&
      haveDifferentIds(one, former) &&
      timeApartMs(one, former) <= TIME_TOLERANCE_MS;
    sets.join([order, ...orders.all.filter(({ placings }) => placings.some(replaces))]);
  }
}

function compareByTime(one: LedgerEntry, other: LedgerEntry): number {
  const tie = ({ customerId, first, id }: LedgerEntry) => [customerId, first.revision, id];
  return one.seenAtMs - other.seenAtMs || compareRanks(tie(one), tie(other));
}

/** Whether a payment or refund is matched by its references and description, and not simply by its order id. */
function needsEvidence(entry: LedgerEntry): boolean {
  if (!isMoney(entry.kind)) return false;
  return entry.key === undefined || isCharge(entry) || (isAdHoc(entry) && entry.references.length > 0);
}

function joinCharges(charges: readonly LedgerEntry[], orders: Orders, sets: DisjointSets): void {
  for (const same of Map.groupBy(charges, (one) =>
    isAdHoc(one) ? (momentKey(one) ?? one) : one.source + one.id,
  ).values())
    sets.join(same);
  // Programs may reuse a reference for unrelated payments. So it joins ad hoc entries only if they lack an order id, or
  // if a provider's charge has it too.
  for (const [reference, same] of byReference(charges)) {
    // A source may name its shop only in some reports of a payment and its refunds.
    const named = same.filter(
      (one) =>
        one.shop !== undefined && (isUnique(reference) || same.some((other) => isSameButUnnamed(one, other))),
    );
    const namedFor = (one: LedgerEntry) =>
      (one.shop === undefined && named.find(({ source }) => source === one.source)) || one;
    const nameOf = (one: LedgerEntry) =>
      `${referenceName(namedFor(one), reference)}\0${isUnique(reference) ? '' : one.source}`;
    const [first = [], ...others] = Map.groupBy(same.filter(isCharge), nameOf).values();
    sets.join([
      ...first,
      ...same.filter((one) => !isCharge(one) && (first.length > 0 || one.key === undefined)),
    ]);
    for (const other of others) sets.join(other);
  }
  const ofOrders = byReference(flatMap(orders.all, ({ entries }) => entries));
  const ofStream = Map.groupBy(
    flatMap(orders.all, ({ entries }) => entries),
    ({ id, customerId }) => id + customerId,
  );
  for (const charge of Map.groupBy(charges, (entry) => sets.find(entry)).values()) {
    const payment = charge.find(({ kind, move }) => kind === 'payment' && move !== 'out') ?? charge[0]!;
    const linked = charge.flatMap(({ sameAs, customerId }) =>
      sameAs.flatMap((id) => ofStream.get(id + customerId) ?? []),
    );
    const naming = charge
      .flatMap(({ references }) => references.flatMap((reference) => ofOrders.get(reference) ?? []))
      .filter((entry) => sourceGroupOf(entry) !== sourceGroupOf(payment) && mayPay(payment, entry));
    // A charge pays orders of only one shop. Take the shop whose order is nearest in time.
    const nearest = best(naming, ({ seenAtMs }) => [-Math.abs(seenAtMs - payment.seenAtMs)]);
    const proven = [...linked, ...naming.filter((entry) => !areOtherShops(entry, nearest!))];
    const numbers = new Set(charge.flatMap(({ numbers }) => numbers));
    for (const entry of proven) numbers.delete(entry.numbers[0]!);
    sets.join([payment, ...proven, ...Array.from(numbers, (number) => orders.orderFor(payment, number))]);
  }
}

/**
 * Whether the shops allow a charge to pay an order. Only a report's shop must match, because the `--source` of a
 * provider's file need not name a shop.
 */
export function mayPay(charge: LedgerEntry, ofOrder: LedgerEntry): boolean {
  return charge.entrance !== 'report' || !areOtherShops(charge, ofOrder);
}

function byReference(entries: readonly LedgerEntry[]): Map<string, LedgerEntry[]> {
  const pairs = flatMap(entries, (entry) => entry.references.map((reference) => ({ reference, entry })));
  const sharing = new Map<string, LedgerEntry[]>();
  for (const [reference, same] of Map.groupBy(pairs, ({ reference }) => reference))
    if (same.length <= ENTRIES_PER_REFERENCE_MAX)
      sharing.set(
        reference,
        same.map(({ entry }) => entry),
      );
  return sharing;
}

class DisjointSets {
  readonly #parents = new Map<object, object>();

  /** Returns the same member for all members of a set. */
  find(member: object): object {
    const path: object[] = [];
    let root = member;
    for (; this.#parents.has(root); root = this.#parents.get(root)!) path.push(root);
    for (const passed of path) this.#parents.set(passed, root);
    return root;
  }

  join(members: readonly object[]): void {
    const [root, ...others] = new Set(members.map((member) => this.find(member)));
    for (const other of others) this.#parents.set(other, root!);
  }
}
