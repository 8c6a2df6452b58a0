/**
 * Sums the amounts that one source has reported for a sale, without counting any of them twice.
 *
 * Sums do not only grow: a refund can fail, or a dispute be won. Such a *reversal* is an entry of its own, with the
 * times of its beginning and its end. It is subtracted only from a sum that is dated between the two, because Stripe
 * promises no charge event after a failed refund, and a later sum already lacks the refund. A reversal whose charge is
 * unknown is not kept, because it names no customer.
 */
import {
  isActive,
  isAdHoc,
  isReversal,
  type LedgerEntry,
  rankByDate,
  referenceName,
  statedBy,
} from './ledger-entry.js';
import { type Order, SAME_ORDER_WITHIN_MS } from './match-orders.js';
import { isSameButUnnamed } from './order-identity.js';
import { shares } from './payment-references.js';
import { best } from './rank.js';
import { minorIn, minus, NOTHING, plus, type Sums, sumsOf, total } from './sums.js';
import { Timeline } from './timeline.js';

const STRIPE_DISPUTE = /^refund:(?:dp|du|pdp)_/;

/**
 * Keeps only the latest entry where a source has stated the same thing in several streams, through two entrances, or
 * under two numbers of one order.
 * @param orders the orders that the entries belong to
 */
export function latestOfEach(entries: readonly LedgerEntry[], orders: readonly Order[] = []): LedgerEntry[] {
  const present = entries.filter(({ move }) => move !== 'out');
  if (present.length < 2) return present;
  // One report may name a payment by its charge, and another by the payment intent that the charge refers to.
  const ownIds = new Map(
    present.flatMap(({ scope, references: [own, ...others] }) =>
      others.map((other) => [scope + other, own!]),
    ),
  );
  const internalIdOf = (entry: LedgerEntry) =>
    entry.scope === 'order'
      ? orders.find((order) => order.entries.includes(entry))?.placings.find(({ internalId }) => internalId)
          ?.internalId
      : undefined;
  // Within one sale, a payment without a shop is the named one with its id.
  const named = new Map(present.flatMap((one) => (one.shop === undefined ? [] : [[one.source, one]])));
  const nameOf = (entry: LedgerEntry) => {
    const {
      source,
      scope,
      key,
      references: [own],
      id,
    } = entry;
    if (isAdHoc(entry) || (scope !== 'order' && own === undefined)) return source + id;
    if (scope === 'order') return `${source} ${scope} ${internalIdOf(entry) ?? key}`;
    const ofShop = entry.shop === undefined ? (named.get(source) ?? entry) : entry;
    return `${source} ${scope} ${referenceName(ofShop, ownIds.get(scope + own) ?? own!)}`;
  };
  // Imported lines of one customer that have different ids are different payments, even if they share a reference.
  const areLines = (same: readonly LedgerEntry[]) =>
    internalIdOf(same[0]!) === undefined &&
    same.every(
      ({ entrance, customerId, shop }) =>
        entrance === 'file' && customerId === same[0]!.customerId && shop === same[0]!.shop,
    );
  const byId = Array.from(
    Map.groupBy(present, (one) => `${one.source} ${one.id} ${internalIdOf(one)}`).values(),
    latestOf,
  );
  return [...Map.groupBy(byId, nameOf).values()].flatMap((same) => (areLines(same) ? same : latestOf(same)));
}

/**
 * Returns the latest version of one entry. If an undated one may be newer, the highest wins, because exported sums
 * grow.
 */
function latestOf(same: readonly LedgerEntry[]): LedgerEntry {
  const dated = best(same, rankByDate)!;
  const candidates = same.filter((entry) => entry === dated || mayBeNewer(entry, dated));
  return best(candidates, (entry) => rankByDate(entry).slice(1))!;
}

/** Whether an undated entry may be newer than a dated one, because it was stored after that date. */
export function mayBeNewer(
  undated: LedgerEntry,
  { asOfMs = Number.NEGATIVE_INFINITY }: LedgerEntry,
): boolean {
  return undated.asOfMs === undefined && undated.changed.recordedAtMs > asOfMs;
}

/**
 * Sums one source's entries. A provider may report both a payment's refund total and each refund, which must count
 * once.
 */
export function providerSums(entries: readonly LedgerEntry[], payments: readonly LedgerEntry[]): Sums {
  const running = entries.filter(({ scope }) => scope === 'payment');
  if (running.length === 0) return sumOf(entries);
  const singles = entries.filter(({ scope }) => scope !== 'payment');
  const parts = Map.groupBy(singles, (single) =>
    running.find(({ references }) => shares(references, single.references)),
  );
  const ofPayments = running.map((sum) => refundsOfPayment(sum, parts.get(sum) ?? [], payments));
  // A refund's first reference is its own id, and the second its payment's. Without the second, the refund may be part
  // of any payment's refund total, so it is not added to them.
  const ofOthers = (parts.get(undefined) ?? []).filter(({ references }) => references.length > 1);
  return highest([plus(total(ofPayments), sumOf(ofOthers)), sumOf(singles)]);
}

/**
 * Returns the refunds of one payment, with its lost disputes. Stripe's total leaves those out, unless an import has
 * added them. A dispute may cover money that was refunded too, so adding it is capped at the amount paid.
 */
function refundsOfPayment(
  sum: LedgerEntry,
  parts: readonly LedgerEntry[],
  payments: readonly LedgerEntry[],
): Sums {
  const running = parts.filter(isReversal).reduce((rest, reversal) => {
    const part = sumsOf({ ...reversal.amount!, amountMinor: reversedMinorOf(sum, reversal) });
    const left = minus(rest, part);
    return left.amounts.every(({ amountMinor }) => amountMinor > 0) ? left : rest;
  }, statedBy(sum));
  const stated = highest([running, sumOf(parts)]);
  const disputes = parts.filter((part) => isDispute(part) && isActive(part));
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

/**
 * Returns how much to subtract from a refund total for a failed refund or a won dispute. A total that is dated after
 * the reversal already leaves it out.
 */
function reversedMinorOf(sum: LedgerEntry, reversal: LedgerEntry): number {
  const { atMs: beganAtMs = 0, asOfMs: endedAtMs = 0, amount } = reversal;
  const { asOfMs } = sum;
  if (isDispute(reversal)) {
    if (!hasDispute(sum) || (asOfMs ?? 0) >= endedAtMs) return 0;
    const { sumWithoutDispute } = sum.line.metadata!;
    const rest = Number.isSafeInteger(sumWithoutDispute) ? Number(sumWithoutDispute) : 0;
    return Math.min(amount!.amountMinor, sum.amount!.amountMinor - rest);
  }
  // Dates have whole seconds. If a refund is made and fails within one second, the total with that date still includes
  // it.
  const isIncluded =
    asOfMs !== undefined && asOfMs >= beganAtMs && (asOfMs < endedAtMs || asOfMs === beganAtMs);
  return isIncluded ? amount!.amountMinor : 0;
}

/** Whether an undated sum may include a refund that has failed. */
export function mayIncludeFailed(sum: LedgerEntry, entries: readonly LedgerEntry[]): boolean {
  if (sum.scope !== 'payment' || sum.asOfMs !== undefined || !isActive(sum)) return false;
  return entries.some((one) => isReversal(one) && !isDispute(one) && shares(one.references, sum.references));
}

function isDispute({ references: [own = ''] }: LedgerEntry): boolean {
  return STRIPE_DISPUTE.test(own);
}

function hasDispute({ line, amount }: LedgerEntry): boolean {
  return amount !== undefined && line.metadata?.sumWithDispute === amount.amountMinor;
}

function sumOf(entries: readonly LedgerEntry[]): Sums {
  return total(entries.map(statedBy));
}

/**
 * Sums ad hoc entries. Linked customers may have copies of each other's events, so an amount counts only as often as
 * any one customer has it. If several customers have the order, the highest of their sums counts.
 */
export function adHocSums(all: readonly LedgerEntry[], placings: readonly LedgerEntry[]): Sums {
  if (all.length < 2) return total(all.map(statedBy));
  const dated = all.filter(({ asOfMs }) => asOfMs !== undefined);
  const entries = withoutDuplicates([
    ...all.filter(({ asOfMs }) => asOfMs === undefined),
    ...latestOfEach(dated),
  ]);
  const writerOf = ({ customerId, asOfMs }: LedgerEntry) =>
    asOfMs === undefined ? customerId : dated[0]!.customerId;
  const holders = new Set(placings.map(({ customerId }) => customerId));
  const sumFor = (holder?: string) => {
    const own = entries.filter(
      ({ customerId, asOfMs }) => customerId === holder || !holders.has(customerId) || asOfMs !== undefined,
    );
    const equals = Map.groupBy(own, amountName);
    const counted = [...equals.values()].flatMap(
      (equal) => best([...Map.groupBy(equal, writerOf).values()], ({ length }) => [length])!,
    );
    return total(counted.map(statedBy));
  };
  return holders.size === 0 ? sumFor() : highestByCurrency(Array.from(holders, sumFor));
}

function amountName({ line, amount }: LedgerEntry): string {
  return `${line.type} ${amount?.amountMinor} ${amount?.currency}`;
}

/**
 * Drops each entry that duplicates another of its stream, such as a payment that was both appended and imported. Equal
 * instalments stay.
 */
function withoutDuplicates(entries: readonly LedgerEntry[]): LedgerEntry[] {
  const paired = new Set<LedgerEntry>();
  return [...Map.groupBy(entries, (entry) => `${amountName(entry)} ${entry.customerId}`).values()].flatMap(
    (equal) => {
      const kept = new Timeline<LedgerEntry>();
      return equal
        .sort((one, other) => one.seenAtMs - other.seenAtMs)
        .filter((entry) => {
          const first = kept
            .nearest(entry.seenAtMs)
            .find((other) => !paired.has(other) && isDuplicate(entry, other));
          if (first === undefined) kept.add(entry.seenAtMs, entry);
          else paired.add(first);
          return first === undefined;
        });
    },
  );
}

function isDuplicate(one: LedgerEntry, other: LedgerEntry): boolean {
  const isDated = one.asOfMs !== undefined || other.asOfMs !== undefined;
  if (isSameButUnnamed(one, other)) return true;
  if (one.entrance === other.entrance)
    return isDated && one.source !== other.source && shares(one.references, other.references);
  const [line, append] = one.entrance === 'file' ? [one, other] : [other, one];
  if (shares(one.references, other.references) || one.kind === 'cancellation') return true;
  if (line.atMs === undefined) return append.first.revision < line.first.revision;
  return Math.abs(line.atMs - append.seenAtMs) <= SAME_ORDER_WITHIN_MS;
}

function highest(all: readonly Sums[]): Sums {
  return best(all, ({ amounts, count }) => [amounts.length, amounts[0]?.amountMinor ?? 0, count]) ?? NOTHING;
}

function highestByCurrency(all: readonly Sums[]): Sums {
  const byCurrency = Map.groupBy(
    all.flatMap(({ amounts }) => amounts),
    ({ currency }) => currency,
  );
  const amounts = Array.from(byCurrency.values(), (same) => best(same, ({ amountMinor }) => [amountMinor])!);
  return { ...highest(all), amounts };
}
