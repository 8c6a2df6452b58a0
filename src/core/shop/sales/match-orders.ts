/**
 * Decides which entries are about the same order. The internal id decides if both have one (`order-identity.ts`).
 * Otherwise they need the same number, must pass `mayBeCopies`, and must have the same shop, a total that both have had
 * at some time, or times within two days.
 */
import { sorted } from '../../../lib/collections/sorted.js';
import { isShop } from '../vendors.js';
import { isAdHoc, isManual, type LedgerEntry, timeApartMs } from './ledger-entry.js';
import {
  areDistinctById,
  isDeleted,
  isSameButUnnamed,
  isSameById,
  isSameCheckout,
  SAME_CHECKOUT_WITHIN_MS,
  shareAmount,
} from './order-identity.js';
import { internalIdReference } from './payment-references.js';
import { best, compareRanks, type Rank } from './rank.js';
import { Timeline } from './timeline.js';

const DAY_MS = 24 * 60 * 60_000;
export const SAME_ORDER_WITHIN_MS = 2 * DAY_MS;
/**
 * The longest time between two records of one payment. An invoice may be paid weeks after the order, but a subscription
 * charges the same amount again after four weeks.
 */
export const SAME_PAYMENT_WITHIN_MS = 27 * DAY_MS;

/**
 * Orders of a customer with one internal id. Past this limit, only the latest are compared, with the warning
 * `not-compared`.
 */
export const ORDERS_PER_ID_MAX = 16;

export interface Order {
  /** The entries that say the order was placed. Empty while only its payments, refunds or changes are known. */
  readonly placings: LedgerEntry[];
  /** The placings, and the payments, refunds, cancellations and changes that have the order's id. */
  readonly entries: LedgerEntry[];
  /** Whether one of the entries could equally belong to another order with the same number. */
  isDoubtful: boolean;
}

export function placesOrder(entry: LedgerEntry): boolean {
  return entry.kind === 'order' && entry.line.role !== 'update' && !isManual(entry);
}

/** Groups entries into orders, and finds an order by its number. */
export class Orders {
  readonly all: Order[] = [];
  readonly #placed = new Map<string | undefined, Timeline<Order>>();
  readonly #byInternalId = new Map<string, Order[]>();
  readonly #unplaced = new Map<string | undefined, Order[]>();

  /** @param entries sorted by time. An entry is added only if it places an order; use `orderFor` for the others. */
  constructor(entries: readonly LedgerEntry[]) {
    const placings = entries.filter(placesOrder);
    const undone = placings.length > 1 ? copiesUndoneByHand(entries) : undefined;
    // Entries with a shop or an internal id go first, so that all their orders exist when the vaguer entries are matched.
    for (const placing of sorted(placings, (one, other) => matchingPassOf(one) - matchingPassOf(other))) {
      const isMatched = placing.key !== undefined && !undone?.has(placing);
      const order = isMatched ? this.#orderOfPlacing(placing) : this.#newOrder();
      if (!order.placings.some(({ numbers }) => numbers[0] === placing.numbers[0]))
        this.#place(order, placing);
      order.placings.push(placing);
      order.entries.push(placing);
    }
  }

  /** Returns the order with this number that a payment, refund, cancellation or change belongs to. */
  orderFor(entry: LedgerEntry, number: string | undefined): Order {
    const near = number === undefined ? [] : this.#near(number, entry);
    const placed = near.filter((order) => mayBelongTo(entry, order));
    const found = choose(placed, (order) => rankForPart(entry, order), entry);
    if (found !== undefined) return found;
    const unplaced = this.#unplaced.get(number) ?? [];
    const isOfShop = ({ entries: [first] }: Order) => first === undefined || !areOtherShops(first, entry);
    const order = unplaced.find(isOfShop) ?? this.#newOrder();
    if (!unplaced.includes(order)) this.#unplaced.set(number, [...unplaced, order]);
    return order;
  }

  #near(number: string | undefined, { seenAtMs }: LedgerEntry): Order[] {
    return this.#placed.get(number)?.nearest(seenAtMs) ?? [];
  }

  #orderOfPlacing(placing: LedgerEntry): Order {
    const { internalId } = placing;
    if (internalId === undefined) return this.#orderOfTrackedId(placing) ?? this.#orderByNumber(placing);
    const withId = this.#byInternalId.get(internalId) ?? [];
    const same = withId.find(({ placings }) => placings.some((other) => isSameById(placing, other)));
    if (same !== undefined) return same;
    const order = this.#orderByNumber(placing);
    const isOfShop = ({ source, shop }: LedgerEntry) => source === placing.source && shop === placing.shop;
    order.isDoubtful ||= withId.some((other) => other !== order && other.placings.some(isOfShop));
    this.#byInternalId.set(internalId, [...withId, order].slice(-ORDERS_PER_ID_MAX));
    return order;
  }

  /** Returns the only order whose internal id a message may have in place of the number. */
  #orderOfTrackedId(placing: LedgerEntry): Order | undefined {
    if (placing.entrance !== 'tracking') return undefined;
    const fits = ({ placings }: Order) => placings.some((other) => isSameCheckout(placing, other));
    const [order, ...others] = new Set(
      this.#byInternalId.get(internalIdReference(placing.key!))?.filter(fits),
    );
    const isNumberOfOther = this.#near(placing.numbers[0], placing).some((one) => one !== order && fits(one));
    return others.length > 0 || isNumberOfOther ? undefined : order;
  }

  #orderByNumber(placing: LedgerEntry): Order {
    const candidates = this.#near(placing.numbers[0], placing).filter((order) => mayBeCopyIn(order, placing));
    const fitting = candidates.filter(({ placings }) =>
      placings.some((other) => isSameOrder(placing, other)),
    );
    const found = choose(fitting, (one) => rankForPlacing(placing, one), placing);
    const order = found ?? this.#newOrder();
    order.isDoubtful ||= found
      ? !found.placings.some((other) => areAlike(placing, other))
      : candidates.length > 0;
    return order;
  }

  #place(order: Order, { numbers: [number], seenAtMs }: LedgerEntry): void {
    const timeline = this.#placed.get(number) ?? new Timeline();
    this.#placed.set(number, timeline);
    timeline.add(seenAtMs, order);
  }

  #newOrder(): Order {
    this.all.push({ placings: [], entries: [], isDoubtful: false });
    return this.all.at(-1)!;
  }
}

/** Returns the order of the highest rank. In a tie, the time decides, and the order is marked as doubtful. */
function choose(
  orders: readonly Order[],
  rankOf: (order: Order) => Rank,
  entry: LedgerEntry,
): Order | undefined {
  const byTime = ({ placings }: Order) => {
    const laterMs = entry.seenAtMs - placings[0]!.seenAtMs;
    return [laterMs > -SAME_ORDER_WITHIN_MS, -Math.abs(laterMs)];
  };
  const chosen = best(orders, (order) => [...rankOf(order), ...byTime(order)]);
  if (orders.some((order) => order !== chosen && compareRanks(rankOf(order), rankOf(chosen!)) === 0))
    chosen!.isDoubtful = true;
  return chosen;
}

function matchingPassOf({ shop, entrance, internalId }: LedgerEntry): number {
  const pass = shop !== undefined ? 0 : entrance === 'file' || entrance === 'report' ? 1 : 2;
  return 2 * pass + Number(internalId === undefined);
}

/** A renumbered order also has placings with other numbers, which say nothing about this one. */
function mayBeCopyIn({ placings }: Order, placing: LedgerEntry): boolean {
  const named = underNameOf(placing, placings).filter(({ key }) => key === placing.key);
  return named.length > 0 && named.every((other) => mayBeCopies(placing, other));
}

/** A long id can give one order two shop names. An entry with one of them is not compared with the other. */
function underNameOf({ shop }: LedgerEntry, placings: readonly LedgerEntry[]): readonly LedgerEntry[] {
  if (shop === undefined || !placings.some((one) => one.shop === shop)) return placings;
  return placings.filter((one) => one.shop === shop || one.shop === undefined);
}

export function isDeletedOrder({ placings }: Order): boolean {
  return placings.some(isDeleted);
}

export function areOtherShops(one: LedgerEntry, other: LedgerEntry): boolean {
  if (one.shop !== undefined && other.shop !== undefined && one.shop !== other.shop) return true;
  return one.source !== other.source && isShop(one.source) && isShop(other.source);
}

function mayBeCopies(one: LedgerEntry, other: LedgerEntry): boolean {
  if (one.key !== other.key || areOtherShops(one, other) || areDistinctById(one, other)) return false;
  if (one.id === other.id) return true;
  const isOneSource = one.source === other.source && one.entrance !== 'append' && other.entrance !== 'append';
  if (isOneSource && one.shop !== other.shop) return isSameButUnnamed(one, other);
  // Two plain appends to one customer are always two orders. So are two imported lines with different ids.
  const isOneEntrance = one.customerId === other.customerId && one.entrance === other.entrance;
  return !(isOneEntrance && (one.entrance === 'append' || one.entrance === 'file'));
}

/**
 * Whether two entries with one order number are one order. For one customer, they are unless both total and time
 * differ.
 */
function isSameOrder(one: LedgerEntry, other: LedgerEntry): boolean {
  const lacksTime = ({ atMs, entrance }: LedgerEntry) => atMs === undefined || entrance === 'tracking';
  return (
    areAlike(one, other) || (one.customerId === other.customerId && (lacksTime(one) || lacksTime(other)))
  );
}

/** Whether two entries have more in common than the order number, which two shops may both use. */
function areAlike(one: LedgerEntry, other: LedgerEntry): boolean {
  if (one.shop !== undefined && one.shop === other.shop) return true;
  const isUntimed = one.atMs === undefined || other.atMs === undefined;
  if (isUntimed && one.entrance === 'report' && one.source === other.source) return true;
  return shareAmount(one, other) || areClose(one, other);
}

function areClose(one: LedgerEntry, other: LedgerEntry, withinMs = SAME_ORDER_WITHIN_MS): boolean {
  return Math.abs(one.seenAtMs - other.seenAtMs) <= withinMs || timeApartMs(one, other) <= withinMs;
}

function rankForPlacing(placing: LedgerEntry, { placings }: Order): Rank {
  return [
    placings.some(({ id }) => id === placing.id),
    placings.some((other) => areClose(placing, other, SAME_CHECKOUT_WITHIN_MS)),
    placings.some((other) => areClose(placing, other)),
    placings.some((other) => shareAmount(placing, other)),
    !placings.some(isDeleted),
  ];
}

function haveSameWriter(one: LedgerEntry, other: LedgerEntry): boolean {
  const isOneWriter = isAdHoc(one)
    ? isAdHoc(other) && one.entrance === other.entrance
    : one.source === other.source;
  return isOneWriter && one.customerId === other.customerId;
}

function mayBelongTo(entry: LedgerEntry, { placings }: Order): boolean {
  if (entry.key === undefined) return true;
  const named = placings.filter(({ key }) => key === entry.key);
  if (named.length === 0 && entry.references.length === 0) return false;
  const own = entry.scope === 'order' ? named.filter((placing) => haveSameWriter(placing, entry)) : [];
  if (own.length > 0 && own.every(({ namesakeId }) => namesakeId !== entry.namesakeId)) return false;
  if (!isAdHoc(entry)) return !underNameOf(entry, placings).some((placing) => areOtherShops(placing, entry));
  const isLongBefore = ({ atMs, entrance }: LedgerEntry) =>
    entrance !== 'tracking' && atMs !== undefined && entry.seenAtMs < atMs - SAME_PAYMENT_WITHIN_MS;
  return placings.some((placing) => haveSameWriter(placing, entry) || !isLongBefore(placing));
}

function rankForPart(entry: LedgerEntry, { placings, entries }: Order): Rank {
  const ofSameWriter = placings.filter((placing) => haveSameWriter(placing, entry));
  // A shop's file has one line of each kind per order, so prefer an order that lacks this kind.
  const isSameKindOfLine = (other: LedgerEntry) =>
    other.kind === entry.kind &&
    other.key === entry.key &&
    other.shop === entry.shop &&
    other.entrance === entry.entrance &&
    haveSameWriter(other, entry);
  // A redirected tracked message was sent for a linked customer, so it does not count as this customer's own.
  const wasRedirected = ({ entrance, move }: LedgerEntry) => entrance === 'tracking' && move === 'in';
  const isOfSender = (placing: LedgerEntry) =>
    (placing.customerId === entry.customerId && !wasRedirected(placing)) !== wasRedirected(entry);
  const earlier = isAdHoc(entry)
    ? ofSameWriter.filter(({ first }) => first.revision < entry.first.revision)
    : [];
  return [
    entry.scope !== 'order' || !entries.some(isSameKindOfLine),
    entry.shop !== undefined && placings.some(({ shop }) => shop === entry.shop),
    !wasRedirected(entry) && ofSameWriter.some(({ shop }) => shop === entry.shop),
    !wasRedirected(entry) && ofSameWriter.length > 0,
    // Any other linked customer may be the sender, so an order that one of them has tracked goes first.
    wasRedirected(entry) &&
      entries.some((other) => other.entrance === 'tracking' && other.kind === 'order' && isOfSender(other)),
    entry.key !== undefined && placings.some(isOfSender),
    earlier.some(({ orderId }) => orderId === entry.orderId),
    earlier[0]?.first.revision ?? -1,
    placings.some((placing) => shareAmount(placing, entry)),
    !placings.some(isDeleted),
  ];
}

/**
 * Returns duplicate orders of which a user has already cancelled or corrected one. They stay separate orders, because
 * voiding the duplicate would subtract it a second time.
 */
function copiesUndoneByHand(entries: readonly LedgerEntry[]): Set<LedgerEntry> {
  const undone = new Set<LedgerEntry>();
  const areCopies = (one: LedgerEntry, other: LedgerEntry) =>
    mayBeCopies(one, other) || isSameById(one, other);
  // The numbers of a renumbered order form one group.
  const ids = new Map(entries.flatMap(({ key, internalId }) => (internalId ? [[key, internalId]] : [])));
  for (const own of Map.groupBy(
    entries,
    ({ customerId, key }) => `${ids.get(key) ?? key}\0${customerId}`,
  ).values()) {
    const placedTwice = own.filter((entry) => placesOrder(entry) && entry.events[0]?.type === 'order-placed');
    const isVoided = own.some(
      (one) => placesOrder(one) && one.events.some(({ type }) => type === 'order-voided'),
    );
    if (placedTwice.length !== 2 || isVoided || !areCopies(placedTwice[0]!, placedTwice[1]!)) continue;
    const copy = best(placedTwice, ({ first }) => [first.revision])!;
    const undoes = ({ entrance, kind, first, amount, line }: LedgerEntry) =>
      entrance === 'append' &&
      first.revision > copy.first.revision &&
      (kind === 'cancellation' || line.type === 'order-voided' || line.type === 'order-corrected') &&
      placedTwice.some((placing) => placing.amount?.amountMinor === Math.abs(amount?.amountMinor ?? 0));
    if (own.some(undoes)) for (const placing of placedTwice) undone.add(placing);
  }
  return undone;
}
