/** Decides which claims are about the same order. */
import { groupBy } from '../../../lib/group-by.js';
import { sorted } from '../../../lib/sorted.js';
import { isShop } from '../vendors.js';
import { type Claim, isLoose, isManual, timeApartMs } from './claim.js';
import { best, compareRanks, type Rank } from './rank.js';
import { isSameMoney } from './sums.js';
import { Timeline } from './timeline.js';

const DAY_MS = 24 * 60 * 60_000;
export const SAME_ORDER_WITHIN_MS = 2 * DAY_MS;
/** Times this close are better evidence than a total, which an edit may have changed. */
const SAME_CHECKOUT_WITHIN_MS = 5 * 60_000;
/** An invoice may be paid weeks after the order, but a subscription charges the same amount again after four weeks. */
export const SAME_PAYMENT_WITHIN_MS = 27 * DAY_MS;

export interface Order {
  /** The claims that place it. Empty while only its payments, refunds or changes are known. */
  readonly heads: Claim[];
  /** The heads, and all other claims that have its id. */
  readonly claims: Claim[];
  /** A claim may as well belong to another order with the same number. */
  isDoubtful: boolean;
}

export function isHead(claim: Claim): boolean {
  return claim.fact === 'order' && claim.line.role !== 'update' && !isManual(claim);
}

/** The orders of some claims, by their number. */
export class Orders {
  readonly all: Order[] = [];
  readonly #placed = new Map<string | undefined, Timeline<Order>>();
  readonly #unplaced = new Map<string | undefined, Order[]>();

  /** @param claims in order of time. Only the heads among them are added. */
  constructor(claims: readonly Claim[]) {
    const heads = claims.filter(isHead);
    const undone = heads.length > 1 ? copiesUndoneByHand(claims) : undefined;
    // Claims that know their shop come first, so that the others can choose among all orders.
    for (const head of sorted(heads, (one, other) => vaguenessOf(one) - vaguenessOf(other))) {
      const rivals = head.key === undefined || undone?.has(head) ? [] : this.#near(head.numbers[0], head);
      const fitting = rivals.filter((order) => fits(head, order));
      const order = choose(fitting, (one) => rankForHead(head, one), head) ?? this.#place(head);
      if (order.heads.length > 0) order.isDoubtful ||= !order.heads.some((other) => areAlike(head, other));
      else order.isDoubtful = rivals.some(({ heads }) => heads.every((other) => mayBeCopies(head, other)));
      order.heads.push(head);
      order.claims.push(head);
    }
  }

  /** Returns the order with this number that a payment, refund, cancellation or change belongs to. */
  orderFor(claim: Claim, number: string | undefined): Order {
    const near = number === undefined ? [] : this.#near(number, claim);
    const placed = near.filter((order) => mayBelongTo(claim, order));
    const found = choose(placed, (order) => rankForPart(claim, order), claim);
    if (found !== undefined) return found;
    const unplaced = this.#unplaced.get(number) ?? [];
    const isOfShop = ({ claims: [first] }: Order) => first === undefined || !areOtherShops(first, claim);
    const order = unplaced.find(isOfShop) ?? this.#newOrder();
    if (!unplaced.includes(order)) this.#unplaced.set(number, [...unplaced, order]);
    return order;
  }

  #near(number: string | undefined, { seenAtMs }: Claim): Order[] {
    return this.#placed.get(number)?.nearest(seenAtMs) ?? [];
  }

  #place({ numbers: [number], seenAtMs }: Claim): Order {
    const order = this.#newOrder();
    const timeline = this.#placed.get(number) ?? new Timeline();
    this.#placed.set(number, timeline);
    timeline.add(seenAtMs, order);
    return order;
  }

  #newOrder(): Order {
    this.all.push({ heads: [], claims: [], isDoubtful: false });
    return this.all.at(-1)!;
  }
}

/** Chooses by the evidence. If that ties, the time decides, and the order is marked as doubtful. */
function choose(orders: readonly Order[], rankOf: (order: Order) => Rank, claim: Claim): Order | undefined {
  const byTime = ({ heads }: Order) => {
    const laterMs = claim.seenAtMs - heads[0]!.seenAtMs;
    return [laterMs > -SAME_ORDER_WITHIN_MS, -Math.abs(laterMs)];
  };
  const chosen = best(orders, (order) => [...rankOf(order), ...byTime(order)]);
  if (orders.some((order) => order !== chosen && compareRanks(rankOf(order), rankOf(chosen!)) === 0))
    chosen!.isDoubtful = true;
  return chosen;
}

function vaguenessOf({ shop, entrance }: Claim): number {
  return shop !== undefined ? 0 : entrance === 'file' || entrance === 'report' ? 1 : 2;
}

function fits(head: Claim, { heads }: Order): boolean {
  return heads.every((other) => mayBeCopies(head, other)) && heads.some((other) => isSameOrder(head, other));
}

export function areOtherShops(one: Claim, other: Claim): boolean {
  if (one.shop !== undefined && other.shop !== undefined && one.shop !== other.shop) return true;
  return one.source !== other.source && isShop(one.source) && isShop(other.source);
}

function mayBeCopies(one: Claim, other: Claim): boolean {
  if (one.key !== other.key || areOtherShops(one, other)) return false;
  if (one.id === other.id) return true;
  // A source that names one of its shops means another shop when it names none.
  const isOneSource = one.source === other.source && one.entrance !== 'append' && other.entrance !== 'append';
  if (isOneSource && one.shop !== other.shop) return false;
  // An append stores what it is given, and a file's line is recognised by its append id.
  const isOneEntrance = one.customerId === other.customerId && one.entrance === other.entrance;
  return !(isOneEntrance && (one.entrance === 'append' || one.entrance === 'file'));
}

/** Within one stream the number is enough, unless the sources disagree on both the total and the time. */
function isSameOrder(one: Claim, other: Claim): boolean {
  const lacksTime = ({ atMs, entrance }: Claim) => atMs === undefined || entrance === 'tracking';
  return (
    areAlike(one, other) || (one.customerId === other.customerId && (lacksTime(one) || lacksTime(other)))
  );
}

/** Two shops may number their orders alike, so a match needs more than the number. */
function areAlike(one: Claim, other: Claim): boolean {
  if (one.shop !== undefined && one.shop === other.shop) return true;
  const isUntimed = one.atMs === undefined || other.atMs === undefined;
  if (isUntimed && one.entrance === 'report' && one.source === other.source) return true;
  return shareAmount(one, other) || areClose(one, other);
}

export function shareAmount(one: Claim, other: Claim): boolean {
  if (isSameMoney(one.amount, other.amount)) return true;
  return one.amounts.some((amount) => other.amounts.some((another) => isSameMoney(amount, another)));
}

function areClose(one: Claim, other: Claim, withinMs = SAME_ORDER_WITHIN_MS): boolean {
  return Math.abs(one.seenAtMs - other.seenAtMs) <= withinMs || timeApartMs(one, other) <= withinMs;
}

function rankForHead(head: Claim, { heads }: Order): Rank {
  return [
    heads.some(({ id }) => id === head.id),
    heads.some((other) => areClose(head, other, SAME_CHECKOUT_WITHIN_MS)),
    heads.some((other) => areClose(head, other)),
    heads.some((other) => shareAmount(head, other)),
  ];
}

function areSiblings(one: Claim, other: Claim): boolean {
  const isOneWriter = isLoose(one)
    ? isLoose(other) && one.entrance === other.entrance
    : one.source === other.source;
  return isOneWriter && one.customerId === other.customerId;
}

function mayBelongTo(claim: Claim, { heads }: Order): boolean {
  if (claim.key === undefined) return true;
  if (claim.key !== heads[0]!.key && claim.references.length === 0) return false;
  if (!isLoose(claim)) return !heads.some((head) => areOtherShops(head, claim));
  const isLongBefore = ({ atMs, entrance }: Claim) =>
    entrance !== 'tracking' && atMs !== undefined && claim.seenAtMs < atMs - SAME_PAYMENT_WITHIN_MS;
  return heads.some((head) => areSiblings(head, claim) || !isLongBefore(head));
}

function rankForPart(claim: Claim, { heads, claims }: Order): Rank {
  const siblings = heads.filter((head) => areSiblings(head, claim));
  // A shop's file has one line for each fact of an order.
  const isRival = (other: Claim) =>
    other.fact === claim.fact && other.entrance === claim.entrance && areSiblings(other, claim);
  // A message that a link has brought here came from a customer who did not have the order yet.
  const isForeign = ({ entrance, move }: Claim) => entrance === 'tracking' && move === 'in';
  const isAtHome = (head: Claim) =>
    (head.customerId === claim.customerId && !isForeign(head)) !== isForeign(claim);
  const earlier = isLoose(claim) ? siblings.filter(({ first }) => first.revision < claim.first.revision) : [];
  return [
    claim.scope !== 'order' || !claims.some(isRival),
    claim.shop !== undefined && heads.some(({ shop }) => shop === claim.shop),
    !isForeign(claim) && siblings.some(({ shop }) => shop === claim.shop),
    !isForeign(claim) && siblings.length > 0,
    claim.key !== undefined && heads.some(isAtHome),
    earlier.some(({ orderId }) => orderId === claim.orderId),
    earlier[0]?.first.revision ?? -1,
    heads.some((head) => shareAmount(head, claim)),
  ];
}

/** Somebody who saw an order twice may have cancelled or corrected one copy. Voiding it would subtract it again. */
function copiesUndoneByHand(claims: readonly Claim[]): Set<Claim> {
  const undone = new Set<Claim>();
  for (const own of groupBy(claims, ({ customerId, key }) => `${key}\0${customerId}`).values()) {
    const placing = own.filter((claim) => isHead(claim) && claim.events[0]?.type === 'order-placed');
    const isVoided = own.some((one) => isHead(one) && one.events.some(({ type }) => type === 'order-voided'));
    if (placing.length !== 2 || isVoided || !mayBeCopies(placing[0]!, placing[1]!)) continue;
    const copy = best(placing, ({ first }) => [first.revision])!;
    const undoes = ({ entrance, fact, first, amount, line }: Claim) =>
      entrance === 'append' &&
      first.revision > copy.first.revision &&
      (fact === 'cancellation' || line.type === 'order-voided' || line.type === 'order-corrected') &&
      placing.some((head) => head.amount?.amountMinor === Math.abs(amount?.amountMinor ?? 0));
    if (own.some(undoes)) for (const head of placing) undone.add(head);
  }
  return undone;
}
