/** Compares what the claims of a sale are worth with what their events have counted. */
import { flatMap } from '../../../lib/flat-map.js';
import { groupBy } from '../../../lib/group-by.js';
import type { Money } from '../customer-events.js';
import {
  type Claim,
  countedBy,
  isAffirming,
  isCharge,
  isLoose,
  isManual,
  isReversal,
  voiceOf,
} from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import { shares } from './evidence.js';
import { itemsIn, moneyOfMajor, type OrderValue, orderValueOf } from './order-value.js';
import { best } from './rank.js';
import type { Fact } from './report.js';
import type { Sale } from './same-money.js';
import { areEqual, isSameMoney, minorIn, minus, NOTHING, plus, type Sums, sumsOf, total } from './sums.js';
import { latestOfEach, looseSums, mayIncludeFailed, providerSums } from './voices.js';
import type { WarningCode } from './warnings.js';

/** One fact of an order, or all payments or all refunds of a sale. */
export interface Balance {
  readonly fact: Fact;
  readonly claims: readonly Claim[];
  /** What the events of the claims should add up to. */
  readonly target: Sums;
  /** For money, the sale's first order. */
  readonly value: OrderValue | undefined;
  readonly warnings: readonly WarningCode[];
}

/** The balances of the orders come first. Every order has one, even if nothing places it. */
export function balancesOf(sale: Sale): Balance[] {
  return balancesWith(sale, moneyBalanceOf);
}

/** The same balances for sums that count as they are stored. It does not weigh the sources of money against each other. */
export function countedBalancesOf(sale: Sale): Balance[] {
  const balances = balancesWith(sale, (fact, claims) => ({
    fact,
    claims: ofFact(claims, fact),
    target: NOTHING,
    value: undefined,
    warnings: [],
  }));
  return balances.map(({ fact, claims, value }) => ({
    fact,
    claims,
    target: countedBy(claims),
    value,
    warnings: [],
  }));
}

function balancesWith(sale: Sale, balanceOfMoney: typeof moneyBalanceOf): Balance[] {
  const values = sale.orders.map(orderValueOf);
  const balances: Balance[] = [];
  for (const value of values) {
    const { order, placed, cancelled, currency } = value;
    const claims = ofFact(order.claims, 'order');
    const warnings: WarningCode[] = order.isDoubtful ? ['doubtful-order'] : [];
    if (
      order.heads.some(
        ({ amount, line }) => currency && line.open === undefined && amount?.currency !== currency,
      )
    )
      warnings.push('two-currencies');
    balances.push({ fact: 'order', claims, target: placed, value, warnings });
    const cancelling = ofFact(order.claims, 'cancellation');
    if (cancelling.length > 0)
      balances.push({ fact: 'cancellation', claims: cancelling, target: cancelled, value, warnings: [] });
  }
  for (const fact of ['payment', 'refund'] as const) {
    if (sale.claims.some((claim) => claim.fact === fact))
      balances.push(balanceOfMoney(fact, sale.claims, values));
  }
  return balances;
}

export function ofFact(claims: readonly Claim[], fact: Fact): Claim[] {
  return claims.filter((claim) => claim.fact === fact);
}

/** The source that reports the most is right: it has the newer export, or knows of a second charge or a gift card. */
export function moneyBalanceOf(fact: Fact, ofSale: readonly Claim[], values: readonly OrderValue[]): Balance {
  const claims = ofFact(ofSale, fact);
  const value = values.find(({ winner }) => winner !== undefined) ?? values[0];
  // A program's correction belongs to its own payments, if it has any.
  const hasOwn = claims.some((claim) => isLoose(claim) && !isManual(claim)) || claims.every(isManual);
  const byHand = hasOwn ? [] : claims.filter(isManual);
  const stating = hasOwn ? claims : claims.filter((claim) => !isManual(claim));
  const further = furtherMoney(stating, values);
  const included = further.length === 0 ? stating : stating.filter((claim) => !further.includes(claim));
  const voices = [...groupBy(included, voiceOf).values()];
  const payments = ofFact(ofSale, 'payment');
  const sums = voices
    .map((own) => sumsOfVoice(own, values, payments))
    .filter(({ amounts }) => amounts.length > 0);
  const warnings: WarningCode[] = [];
  let target = sums[0] ?? NOTHING;
  if (sums.length > 1) {
    // Undated files keep the currency that was counted first.
    const isUndated = stating.some(({ asOfMs }) => asOfMs === undefined);
    const counted = isUndated ? countedBy(stating).amounts[0]?.currency : undefined;
    const currencies = sums.flatMap(({ amounts }) => amounts.map(({ currency }) => currency));
    const currency = best(currencies, (code) => [code === counted, code === value?.currency, code]);
    target = best(sums, (one) => [minorIn(one, currency), one.amounts.length])!;
    if (currencies.some((code) => minorIn(target, code) === 0)) warnings.push('two-currencies');
    if (mayBeParts(voices.flat().filter(isAffirming))) warnings.push('several-providers');
  }
  if (further.length > 0) target = plus(target, sumsOfVoice(further, values));
  if (hasEqualLines(stating)) warnings.push('may-count-twice');
  if (stating.some(isReversal) && stating.some((sum) => mayIncludeFailed(sum, stating)))
    warnings.push('undated-stays');
  if (byHand.length > 0) target = withCorrections(target, countedBy(stating), countedBy(byHand));
  return { fact, claims, target, value, warnings };
}

/**
 * Returns the loose claims that no other source can have included: they are newer than every running sum, and have
 * another amount. If the order is too small for them, they are taken for repeats after all.
 */
function furtherMoney(claims: readonly Claim[], values: readonly OrderValue[]): Claim[] {
  const loose = claims.filter(isLoose);
  const others = claims.filter((claim) => !isLoose(claim) && isAffirming(claim));
  if (loose.length === 0 || others.length === 0 || claims.length > CLAIMS_PER_SALE_MAX) return [];
  const covers = (other: Claim, claim: Claim) =>
    isSameMoney(other.amount, claim.amount) ||
    other.amount?.currency !== claim.amount?.currency ||
    (other.scope === 'single'
      ? shares(other.references, claim.references)
      : claim.seenAtMs <= (other.asOfMs ?? other.changed.recordedAtMs));
  const further = loose.filter((claim) => !isManual(claim) && !others.some((other) => covers(other, claim)));
  if (further.length === 0 || loose.some(isManual)) return [];
  const [added, all] = [sumsOfVoice(further, values), sumsOfVoice(loose, values)];
  const placed = total(values.map((value) => value.placed));
  const hasRoom = (stated: Sums) =>
    !areEqual(stated, added) &&
    !areEqual(stated, all) &&
    (placed.count === 0 ||
      plus(stated, added).amounts.every((sum) => sum.amountMinor <= minorIn(placed, sum.currency)));
  return [...groupBy(others, voiceOf).values()].every((own) => hasRoom(sumsOfVoice(own, values)))
    ? further
    : [];
}

/** Lines of a user's own files add up, even if a shop and its provider each have one for the same money. */
function hasEqualLines(claims: readonly Claim[]): boolean {
  const lines = claims.filter((claim) => isLoose(claim) && claim.asOfMs !== undefined);
  const first = lines[0];
  return lines.some(
    ({ source, amount, references }) =>
      source !== first!.source &&
      isSameMoney(amount, first!.amount) &&
      !shares(references, first!.references),
  );
}

function sumsOfVoice(
  claims: readonly Claim[],
  values: readonly OrderValue[],
  payments: readonly Claim[] = [],
): Sums {
  const [first] = claims as [Claim];
  if (isLoose(first))
    return looseSums(
      claims,
      flatMap(values, ({ order }) => order.heads),
    );
  const latest = latestOfEach(claims);
  if (first.entrance !== 'tracking' || first.fact !== 'refund' || values.length === 0)
    return providerSums(latest, payments);
  const counting = new Set(latest);
  return total(
    values.map((value) =>
      trackedRefunds(
        value.order.claims.filter((one) => counting.has(one)),
        value,
      ),
    ),
  );
}

/** A message may list prices before a discount, or be sent under two ids. So tracked refunds never exceed their order. */
function trackedRefunds(claims: readonly Claim[], value: OrderValue): Sums {
  const { amounts } = total(claims.map((claim) => sumsOf(amountOf(claim, value))));
  const limitOf = (currency: string) =>
    currency === value.currency ? Math.max(0, minorIn(value.placed, currency)) : Number.POSITIVE_INFINITY;
  return total(
    amounts.map(({ amountMinor, currency }) =>
      sumsOf({ amountMinor: Math.min(amountMinor, limitOf(currency)), currency }),
    ),
  );
}

/** Resolves a refund whose amount depends on its order. Returns undefined while the order or a price is unknown. */
export function amountOf(
  { line: { open }, amount }: Claim,
  value: OrderValue | undefined,
): Money | undefined {
  const currency = value?.currency;
  if (open === undefined || value === undefined || currency === undefined) return amount;
  const { major, products = [] } = open;
  if (major === undefined && products.length === 0)
    return { amountMinor: minorIn(value.placed, currency), currency };
  // An edit may have removed the refunded product, so earlier lists count too.
  const lists = products.length === 0 ? [] : ofFact(value.order.claims, 'order');
  const items = lists.flatMap(({ line, events }) => [...events, line].flatMap((one) => itemsIn(one) ?? []));
  // A tracked order pairs the ids of its products with their SKUs, because a refund may name either.
  const pairs = lists.flatMap(({ line }) => line.metadata?.productIds).filter(Array.isArray);
  let { amountMinor } = moneyOfMajor(major ?? 0, currency);
  for (const { skus, quantity } of products) {
    const names = [...skus, ...pairs.filter(([id]) => skus.includes(id)).map(([, sku]) => sku)];
    const item = items.find((one) => names.includes(Object(one).sku) && one.price?.currency === currency);
    if (item === undefined) return amount;
    amountMinor += item.price!.amountMinor * quantity;
  }
  return { amountMinor: Math.max(0, Math.round(amountMinor)) || 0, currency };
}

/** Two providers may each have taken a part of the total. Only the shop's own sum can show that. */
function mayBeParts(claims: readonly Claim[]): boolean {
  const charge = claims.find(isCharge);
  if (charge === undefined || claims.some(({ scope }) => scope === 'order')) return false;
  const references = claims.flatMap((one) => (one.source === charge.source ? one.references : []));
  const isOther = (one: Claim) => voiceOf(one) !== voiceOf(charge) && one.entrance !== 'tracking';
  return claims.some((one) => isOther(one) && !shares(one.references, references));
}

/** A correction by hand stays. It counts towards a difference in the same direction, which it may have anticipated. */
function withCorrections(target: Sums, counted: Sums, byHand: Sums): Sums {
  const lacking = minus(target, counted).amounts.map(({ amountMinor, currency }) => {
    const sign = Math.sign(amountMinor);
    const doneMinor = Math.max(0, sign * minorIn(byHand, currency));
    return sumsOf({ amountMinor: sign * Math.max(0, Math.abs(amountMinor) - doneMinor), currency });
  });
  return plus(plus(counted, byHand), total(lacking));
}
