/** Chooses the customer for whom a payment provider's charge counts. */
import { isActive, isCharge, type LedgerEntry, referenceName } from './ledger-entry.js';
import { areOtherShops, placesOrder } from './match-orders.js';
import { mayPay } from './match-payments.js';
import { type Holding, latestHolderOf } from './order-holders.js';
import { shareAmount } from './order-identity.js';
import { isUnique, shares } from './payment-references.js';
import { areCompatible } from './possible-duplicates.js';
import { best } from './rank.js';

/** Returns a customer's charges, each as a group of the payment and its refunds. */
export function chargesIn({ entries }: Holding): LedgerEntry[][] {
  const all = entries.filter(isCharge);
  const payments = all.filter(({ kind }) => kind === 'payment');
  const paymentOf = (entry: LedgerEntry) =>
    payments.find(
      (one) =>
        one.source === entry.source &&
        (shares(one.references, entry.references) || entry.sameAs.includes(one.id)),
    );
  return [...Map.groupBy([...new Set([...payments, ...all])], (entry) => paymentOf(entry) ?? entry).values()];
}

export function isSameCharge(one: LedgerEntry, other: LedgerEntry): boolean {
  if (!isCharge(one) || one.source !== other.source) return false;
  // Earlier releases stored charges without references, so compare the entry ids too. Two customers may have the same
  // id by chance, so the time or the order number must also match.
  const isSameLine =
    one.id === other.id &&
    one.atMs === other.atMs &&
    (one.atMs !== undefined || shares(one.numbers, other.numbers));
  const namesOf = (entry: LedgerEntry) =>
    entry.references.filter(isUnique).map((reference) => referenceName(entry, reference));
  return isSameLine || shares(namesOf(one), namesOf(other));
}

/**
 * Returns the customer for whom a charge counts: the one whose order it pays, or else the payer whom the provider has
 * named last. For an unlinked customer the order number is not enough, because one provider account may serve several
 * shops.
 */
export function buyerOf(
  given: readonly LedgerEntry[],
  payer: Holding,
  holdings: readonly Holding[],
  main?: LedgerEntry,
): Holding {
  const isOfCharge = (entry: LedgerEntry) => given.some((one) => isSameCharge(entry, one));
  const charge = [...given, ...holdings.flatMap(({ entries }) => entries.filter(isOfCharge))];
  const references = charge.flatMap((entry) => entry.references).filter(isUnique);
  const payments = charge.filter(({ kind }) => kind === 'payment');
  const isHeld = (entry: LedgerEntry) => isOfCharge(entry) && entry.move !== 'out';
  const holders = holdings.filter(({ entries }) => entries.some(isHeld));
  const isDating = (entry: LedgerEntry) => isHeld(entry) && entry.kind === 'payment';
  const latest = holders.length === 0 ? payer : latestHolderOf(payer, holders, isDating, main);
  const rankOf = (holding: Holding) => {
    const ofOrders = holding.entries.filter((entry) => !isCharge(entry) && isActive(entry));
    const named = ofOrders.filter((entry) => charge.some((one) => names(one, entry)));
    const holds = holders.includes(holding);
    const isPaid = (entry: LedgerEntry) =>
      entry.scope === 'order' &&
      (entry.kind === 'order' || entry.kind === 'payment') &&
      payments.some((payment) => shareAmount(payment, entry) && areCompatible(payment, entry));
    const isOfShop = ({ shop }: LedgerEntry) =>
      shop !== undefined && charge.some((one) => one.key !== undefined && one.shop === shop);
    const isPerson = holding === payer || holds || (holding.isLinked && payer.isLinked);
    return [
      ofOrders.some(
        (entry) =>
          entry.scope === 'order' && shares(entry.references, references) && mayPay(given[0]!, entry),
      ),
      named.some(isOfShop),
      isPerson && named.some(placesOrder),
      named.some(isPaid),
      ofOrders.some((entry) => charge.some((one) => areMerged(one, entry))),
      holding === latest,
    ];
  };
  return best(holdings, rankOf)!;
}

/** Whether an import has recorded that the two entries are the same money. */
function areMerged(one: LedgerEntry, other: LedgerEntry): boolean {
  return one.sameAs.includes(other.id) || other.sameAs.includes(one.id);
}

function names(charge: LedgerEntry, ofOrder: LedgerEntry): boolean {
  return (
    shares(charge.numbers, ofOrder.numbers) && (charge.key === undefined || !areOtherShops(charge, ofOrder))
  );
}

/** Whether a charge names an order that its `buyer` lacks and another customer has. */
export function isUnproven(
  charge: readonly LedgerEntry[],
  buyer: Holding,
  holdings: readonly Holding[],
): boolean {
  const hasOrder = ({ entries }: Holding) =>
    entries.some((entry) => placesOrder(entry) && isActive(entry) && charge.some((one) => names(one, entry)));
  return charge.some(isActive) && !hasOrder(buyer) && holdings.some(hasOrder);
}
