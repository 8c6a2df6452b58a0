/** Adds up the claims of one voice. */
import { groupBy } from '../../../lib/group-by.js';
import {
  type Claim,
  isAffirming,
  isLoose,
  isReversal,
  rankByDate,
  referenceName,
  statedBy,
} from './claim.js';
import { shares } from './evidence.js';
import { best } from './rank.js';
import { SAME_ORDER_WITHIN_MS } from './same-order.js';
import { minorIn, minus, NOTHING, plus, type Sums, sumsOf, total } from './sums.js';
import { Timeline } from './timeline.js';

const STRIPE_DISPUTE = /^refund:(?:dp|du|pdp)_/;

/** Keeps one of the claims that a source has made about the same thing, in several streams or through two entrances. */
export function latestOfEach(claims: readonly Claim[]): Claim[] {
  const present = claims.filter(({ move }) => move !== 'out');
  if (present.length < 2) return present;
  // One report may name a payment by its charge, and another by the payment intent that the charge refers to.
  const ownIds = new Map(
    present.flatMap(({ scope, references: [own, ...others] }) =>
      others.map((other) => [scope + other, own!]),
    ),
  );
  const nameOf = (claim: Claim) => {
    const {
      source,
      scope,
      key,
      references: [own],
      id,
    } = claim;
    if (isLoose(claim) || (scope !== 'order' && own === undefined)) return source + id;
    return `${source} ${scope} ${scope === 'order' ? key : referenceName(claim, ownIds.get(scope + own) ?? own!)}`;
  };
  // Lines of files in one stream are told apart by their ids alone.
  const areLines = (same: readonly Claim[]) =>
    same.every(({ entrance, customerId }) => entrance === 'file' && customerId === same[0]!.customerId);
  const byId = Array.from(groupBy(present, ({ source, id }) => source + id).values(), latestOf);
  return [...groupBy(byId, nameOf).values()].flatMap((same) => (areLines(same) ? same : latestOf(same)));
}

/** An undated export has running sums, so the highest is the latest. */
function latestOf(same: readonly Claim[]): Claim {
  const dated = best(same, rankByDate)!;
  const rivals = same.filter((claim) => claim === dated || mayBeNewer(claim, dated));
  return best(rivals, (claim) => rankByDate(claim).slice(1))!;
}

/** An undated statement is known to be older only if it was stored before the other's date. */
export function mayBeNewer(undated: Claim, { asOfMs = Number.NEGATIVE_INFINITY }: Claim): boolean {
  return undated.asOfMs === undefined && undated.changed.recordedAtMs > asOfMs;
}

/** A provider may state the sum of a payment's refunds, and each refund too. */
export function providerSums(claims: readonly Claim[], payments: readonly Claim[]): Sums {
  const running = claims.filter(({ scope }) => scope === 'payment');
  if (running.length === 0) return sumOf(claims);
  const singles = claims.filter(({ scope }) => scope !== 'payment');
  const parts = groupBy(singles, (single) =>
    running.find(({ references }) => shares(references, single.references)),
  );
  const ofPayments = running.map((sum) => refundsOfPayment(sum, parts.get(sum) ?? [], payments));
  // The first reference is the refund's own id. Without a second, it may be part of any of the sums.
  const ofOthers = (parts.get(undefined) ?? []).filter(({ references }) => references.length > 1);
  return highest([plus(total(ofPayments), sumOf(ofOthers)), sumOf(singles)]);
}

/** Stripe's sum of refunds leaves out a lost dispute, unless an import has added it. A bank may dispute the refunded part too. */
function refundsOfPayment(sum: Claim, parts: readonly Claim[], payments: readonly Claim[]): Sums {
  const running = parts.filter(isReversal).reduce((rest, reversal) => {
    const part = sumsOf({ ...reversal.amount!, amountMinor: reversedMinorOf(sum, reversal) });
    const left = minus(rest, part);
    return left.amounts.every(({ amountMinor }) => amountMinor > 0) ? left : rest;
  }, statedBy(sum));
  const stated = highest([running, sumOf(parts)]);
  const disputes = parts.filter((part) => isDispute(part) && isAffirming(part));
  if (disputes.length === 0 || hasDispute(sum)) return stated;
  const both = plus(running, sumOf(disputes));
  const paid = highest(
    payments
      .filter(({ source, references }) => source === sum.source && shares(references, sum.references))
      .map(statedBy),
  );
  const exceedsPaid = paid.amounts.some(({ amountMinor, currency }) => minorIn(both, currency) > amountMinor);
  return highest([stated, exceedsPaid ? paid : both]);
}

/** Returns the part of a sum that a reversal takes back. Only a sum from before the reversal's end can include it. */
function reversedMinorOf(sum: Claim, reversal: Claim): number {
  const { atMs: beganAtMs = 0, asOfMs: endedAtMs = 0, amount } = reversal;
  const { asOfMs } = sum;
  if (isDispute(reversal)) {
    if (!hasDispute(sum) || (asOfMs ?? 0) >= endedAtMs) return 0;
    const { sumWithoutDispute } = sum.line.metadata!;
    const rest = Number.isSafeInteger(sumWithoutDispute) ? Number(sumWithoutDispute) : 0;
    return Math.min(amount!.amountMinor, sum.amount!.amountMinor - rest);
  }
  // If a refund fails within its first second, the greater of that second's sums has it.
  const isIncluded =
    asOfMs !== undefined && asOfMs >= beganAtMs && (asOfMs < endedAtMs || asOfMs === beganAtMs);
  return isIncluded ? amount!.amountMinor : 0;
}

/** Whether an undated sum may include a refund that has failed. */
export function mayIncludeFailed(sum: Claim, claims: readonly Claim[]): boolean {
  if (sum.scope !== 'payment' || sum.asOfMs !== undefined || !isAffirming(sum)) return false;
  return claims.some((one) => isReversal(one) && !isDispute(one) && shares(one.references, sum.references));
}

function isDispute({ references: [own = ''] }: Claim): boolean {
  return STRIPE_DISPUTE.test(own);
}

function hasDispute({ line, amount }: Claim): boolean {
  return amount !== undefined && line.metadata?.sumWithDispute === amount.amountMinor;
}

function sumOf(claims: readonly Claim[]): Sums {
  return total(claims.map(statedBy));
}

/**
 * Equal claims count as often as the customer with the most of them has them. Of the customers that each have their own
 * copy of the order, the one with the highest sum counts.
 */
export function looseSums(all: readonly Claim[], heads: readonly Claim[]): Sums {
  if (all.length < 2) return total(all.map(statedBy));
  const dated = all.filter(({ asOfMs }) => asOfMs !== undefined);
  const claims = withoutEchoes([...all.filter(({ asOfMs }) => asOfMs === undefined), ...latestOfEach(dated)]);
  const writerOf = ({ customerId, asOfMs }: Claim) =>
    asOfMs === undefined ? customerId : dated[0]!.customerId;
  const holders = new Set(heads.map(({ customerId }) => customerId));
  const sumFor = (holder?: string) => {
    const own = claims.filter(
      ({ customerId, asOfMs }) => customerId === holder || !holders.has(customerId) || asOfMs !== undefined,
    );
    const equals = groupBy(own, amountName);
    const counted = [...equals.values()].flatMap(
      (equal) => best([...groupBy(equal, writerOf).values()], ({ length }) => [length])!,
    );
    return total(counted.map(statedBy));
  };
  return holders.size === 0 ? sumFor() : highestByCurrency(Array.from(holders, sumFor));
}

function amountName({ line, amount }: Claim): string {
  return `${line.type} ${amount?.amountMinor} ${amount?.currency}`;
}

/** Drops the claims that repeat an equal one of their stream. Equal instalments stay, because their times differ. */
function withoutEchoes(claims: readonly Claim[]): Claim[] {
  const paired = new Set<Claim>();
  return [...groupBy(claims, (claim) => `${amountName(claim)} ${claim.customerId}`).values()].flatMap(
    (equal) => {
      const kept = new Timeline<Claim>();
      return equal
        .sort((one, other) => one.seenAtMs - other.seenAtMs)
        .filter((claim) => {
          const first = kept
            .nearest(claim.seenAtMs)
            .find((other) => !paired.has(other) && isEcho(claim, other));
          if (first === undefined) kept.add(claim.seenAtMs, claim);
          else paired.add(first);
          return first === undefined;
        });
    },
  );
}

function isEcho(one: Claim, other: Claim): boolean {
  const isDated = one.asOfMs !== undefined || other.asOfMs !== undefined;
  if (one.entrance === other.entrance)
    return isDated && one.source !== other.source && shares(one.references, other.references);
  const [line, append] = one.entrance === 'file' ? [one, other] : [other, one];
  if (shares(one.references, other.references) || one.fact === 'cancellation') return true;
  if (line.atMs === undefined) return append.first.revision < line.first.revision;
  return Math.abs(line.atMs - append.seenAtMs) <= SAME_ORDER_WITHIN_MS;
}

function highest(all: readonly Sums[]): Sums {
  return best(all, ({ amounts, count }) => [amounts.length, amounts[0]?.amountMinor ?? 0, count]) ?? NOTHING;
}

function highestByCurrency(all: readonly Sums[]): Sums {
  const byCurrency = groupBy(
    all.flatMap(({ amounts }) => amounts),
    ({ currency }) => currency,
  );
  const amounts = Array.from(byCurrency.values(), (same) => best(same, ({ amountMinor }) => [amountMinor])!);
  return { ...highest(all), amounts };
}
