/** Chooses the customer for a provider's payment. */
import { groupBy } from '../../../lib/group-by.js';
import { type Claim, isAffirming, isCharge, referenceName } from './claim.js';
import { isUnique, shares } from './evidence.js';
import { type Holding, latestHolderOf } from './holders.js';
import { areCompatible } from './overlaps.js';
import { best } from './rank.js';
import { mayPay } from './same-money.js';
import { areOtherShops, isHead, shareAmount } from './same-order.js';

/** A customer's charges, each with its refunds. */
export function chargesIn({ claims }: Holding): Claim[][] {
  const all = claims.filter(isCharge);
  const payments = all.filter(({ fact }) => fact === 'payment');
  const paymentOf = (claim: Claim) =>
    payments.find(
      (one) =>
        one.source === claim.source &&
        (shares(one.references, claim.references) || claim.sameAs.includes(one.id)),
    );
  return [...groupBy([...new Set([...payments, ...all])], (claim) => paymentOf(claim) ?? claim).values()];
}

export function isSameCharge(one: Claim, other: Claim): boolean {
  if (!isCharge(one) || one.source !== other.source) return false;
  // Earlier releases stored charges without references. An id alone may be unique only within its customer.
  const isSameLine =
    one.id === other.id &&
    one.atMs === other.atMs &&
    (one.atMs !== undefined || shares(one.numbers, other.numbers));
  const namesOf = (claim: Claim) =>
    claim.references.filter(isUnique).map((reference) => referenceName(claim, reference));
  return isSameLine || shares(namesOf(one), namesOf(other));
}

/**
 * A charge belongs to the customer whose order it has paid, or else to the payer whom the provider has named last. An order
 * number alone proves nothing about a stranger, because one account with a provider may serve several shops.
 */
export function buyerOf(
  given: readonly Claim[],
  payer: Holding,
  holdings: readonly Holding[],
  head?: Claim,
): Holding {
  const isOfCharge = (claim: Claim) => given.some((one) => isSameCharge(claim, one));
  const charge = [...given, ...holdings.flatMap(({ claims }) => claims.filter(isOfCharge))];
  const references = charge.flatMap((claim) => claim.references).filter(isUnique);
  const payments = charge.filter(({ fact }) => fact === 'payment');
  const isHeld = (claim: Claim) => isOfCharge(claim) && claim.move !== 'out';
  const holders = holdings.filter(({ claims }) => claims.some(isHeld));
  const isDating = (claim: Claim) => isHeld(claim) && claim.fact === 'payment';
  const latest = holders.length === 0 ? payer : latestHolderOf(payer, holders, isDating, head);
  const rankOf = (holding: Holding) => {
    const ofOrders = holding.claims.filter((claim) => !isCharge(claim) && isAffirming(claim));
    const named = ofOrders.filter((claim) => charge.some((one) => names(one, claim)));
    const holds = holders.includes(holding);
    const isPaid = (claim: Claim) =>
      claim.scope === 'order' &&
      (claim.fact === 'order' || claim.fact === 'payment') &&
      payments.some((payment) => shareAmount(payment, claim) && areCompatible(payment, claim));
    const isOfShop = ({ shop }: Claim) =>
      shop !== undefined && charge.some((one) => one.key !== undefined && one.shop === shop);
    const isPerson = holding === payer || holds || (holding.isLinked && payer.isLinked);
    return [
      ofOrders.some(
        (claim) =>
          claim.scope === 'order' && shares(claim.references, references) && mayPay(given[0]!, claim),
      ),
      named.some(isOfShop),
      isPerson && named.some(isHead),
      named.some(isPaid),
      ofOrders.some((claim) => charge.some((one) => areMerged(one, claim))),
      holding === latest,
    ];
  };
  return best(holdings, rankOf)!;
}

/** Whether an import has taken the two for the same money. */
function areMerged(one: Claim, other: Claim): boolean {
  return one.sameAs.includes(other.id) || other.sameAs.includes(one.id);
}

function names(charge: Claim, ofOrder: Claim): boolean {
  return (
    shares(charge.numbers, ofOrder.numbers) && (charge.key === undefined || !areOtherShops(charge, ofOrder))
  );
}

/** Whether only a stranger has the order that a charge names. */
export function isUnproven(charge: readonly Claim[], buyer: Holding, holdings: readonly Holding[]): boolean {
  const hasOrder = ({ claims }: Holding) =>
    claims.some((claim) => isHead(claim) && isAffirming(claim) && charge.some((one) => names(one, claim)));
  return charge.some(isAffirming) && !hasOrder(buyer) && holdings.some(hasOrder);
}
