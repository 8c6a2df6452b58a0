/** What an order and its cancellation are worth, given all claims about them. */
import { flatMap } from '../../../lib/flat-map.js';
import { groupBy } from '../../../lib/group-by.js';
import { decimalsOf } from '../../../lib/money.js';
import { sorted } from '../../../lib/sorted.js';
import type { Money, OrderItem } from '../customer-events.js';
import {
  type Claim,
  countedBy,
  isAffirming,
  isLoose,
  isManual,
  rankByArrival,
  rankByDate,
  statedBy,
} from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import { best, compareRanks } from './rank.js';
import type { SaleEvent } from './report.js';
import { type Order, shareAmount } from './same-order.js';
import { storedReportOf } from './stored-report.js';
import {
  effectOf,
  isSameMoney,
  itemCountIn,
  minorIn,
  NOTHING,
  plus,
  type Sums,
  sumsOf,
  total,
} from './sums.js';
import { latestOfEach, looseSums } from './voices.js';

export interface OrderValue {
  readonly order: Order;
  /** The claim whose total counts. Undefined if nothing places the order. */
  readonly winner: Claim | undefined;
  readonly currency: string | undefined;
  readonly placed: Sums;
  readonly cancelled: Sums;
}

export function orderValueOf(order: Order): OrderValue {
  const own = order.claims.filter(({ fact }) => fact === 'order');
  const stating = order.heads.some(isAffirming) ? own.filter(isAffirming) : [];
  const corrections = own.filter(isManual);
  const winner = winnerOf(stating, corrections);
  if (winner === undefined) {
    const placed = looseSums(corrections, []);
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
  const itemCount = byDate.map(({ line }) => itemCountIn(line.data)).find((count) => count !== undefined);
  const stated = sumsOf(amount, 1, itemCount ?? (isLoose(winner) ? 0 : 1));
  // A correction by hand holds until a source states another total, or a later date.
  const isOnlyWord = stating.length === 1 && winner.asOfMs === undefined;
  const holds = ({ customerId, first }: Claim) =>
    isOnlyWord ||
    (customerId === winner.customerId
      ? first.revision > winner.changed.revision
      : !stating.some((claim) => claim.customerId === customerId));
  const placed = corrections.length === 0 ? stated : plus(stated, countedBy(corrections.filter(holds)));
  return { order, winner, currency, placed, cancelled: cancelledOf(order, winner, placed) };
}

/**
 * The latest date wins. A tracked placement says nothing about later edits, so it does not outrank an undated claim.
 * Without dates, the stored total stays: the winner is the claim that changed it last.
 */
function winnerOf(stating: readonly Claim[], corrections: readonly Claim[]): Claim | undefined {
  const isDated = ({ asOfMs }: Claim) => asOfMs !== undefined;
  const outranks = (claim: Claim) =>
    isDated(claim) && (claim.entrance !== 'tracking' || claim.line.role === 'update');
  if (stating.every(isDated) || stating.some(outranks)) return best(stating, rankByDate);
  return best(stating, ({ events, changed, first, customerId }) => {
    const later = corrections.filter((one) => one.customerId === customerId).map((one) => one.first);
    const hasCounted = changed !== first || events[0]?.type === 'order-placed';
    return [hasCounted, best([changed, ...later], rankByArrival)!.recordedAtMs, changed.revision];
  });
}

/** A shop cancels an order as a whole, whatever its total has become. A loose claim may cancel a part. */
function cancelledOf(order: Order, winner: Claim | undefined, placed: Sums): Sums {
  const { claims, heads } = order;
  const all = claims.filter(({ fact }) => fact === 'cancellation');
  if (all.length === 0) return NOTHING;
  // A file of one's own may name a shop as its source, and still cancel a part.
  const isPart = (claim: Claim) =>
    claim.asOfMs === undefined &&
    heads.some(({ source }) => source === claim.source) &&
    !heads.some((head) => shareAmount(head, claim)) &&
    (claim.amount?.amountMinor ?? 0) < minorIn(placed, claim.amount?.currency);
  const isOwn = (claim: Claim) => isLoose(claim) || isManual(claim) || isPart(claim);
  const whole = latestOfEach(all.filter((claim) => !isOwn(claim))).filter(isAffirming);
  const loose = all.filter(isOwn);
  if (winner === undefined) {
    const stated = best(
      whole.filter(({ line, amount }) => line.open === undefined && amount !== undefined),
      rankByDate,
    );
    return stated === undefined ? looseSums(loose, []) : statedBy(stated);
  }
  const isShared = heads.length > 1 || winner.asOfMs !== undefined;
  const isWhole = (claim: Claim) => isShared && isAffirming(claim) && cancelsTotal(claim, order);
  if (whole.length === 0 && !loose.some(isWhole)) return looseSums(loose, heads);
  const stated = best(
    all.filter(isAffirming).map(({ changed }) => changed),
    rankByArrival,
  )!;
  const holds = (claim: Claim) =>
    isManual(claim) && compareRanks(rankByArrival(claim.first), rankByArrival(stated)) > 0;
  return plus(placed, countedBy(all.filter(holds)));
}

/** Whether a cancellation has a source's total, or the total that its stream had at that moment. */
function cancelsTotal({ amount, customerId, first }: Claim, { heads, claims }: Order): boolean {
  if (heads.some((head) => isSameMoney(head.amount, amount))) return true;
  if (claims.length > CLAIMS_PER_SALE_MAX) return false;
  const events = claims.flatMap((claim) =>
    claim.fact === 'order' && claim.customerId === customerId ? claim.events : [],
  );
  const before = total(events.filter(({ revision }) => revision < first.revision).map(effectOf));
  return isSameMoney(before.amounts[0], amount);
}

/** Moves the decimal point in the text, because 1.005 × 100 is below 100.5 in floating point. */
export function moneyOfMajor(major: number, currency: string): Money {
  return {
    amountMinor: Math.round(Number(`${major.toFixed(8)}e${decimalsOf(currency) ?? 0}`)) || 0,
    currency,
  };
}

export function itemsIn({ data }: { readonly data: unknown }): readonly OrderItem[] | undefined {
  const { items } = Object(data);
  return Array.isArray(items) ? items : undefined;
}

/** The stored event that has the order's current items. The winner's stream takes precedence over other holders. */
export function itemsEventOf({ order, winner }: OrderValue): SaleEvent | undefined {
  const events = flatMap(order.claims, ({ fact, events }) =>
    fact === 'order' ? events.filter(itemsIn) : [],
  );
  if (events.length < 2) return events[0];
  const lasts = Array.from(
    groupBy(events, ({ customerId }) => customerId).values(),
    (own) => best(own, ({ revision }) => [revision])!,
  );
  return best(lasts, (event) => [
    storedReportOf(event).asOfMs === undefined &&
      !order.heads.some(({ customerId }) => customerId === event.customerId),
    event.customerId === winner?.customerId,
    event.recordedAtMs,
  ]);
}
