/** Chooses the stream for a report, and finds what other customers hold of the same sale. */
import { groupBy } from '../../../lib/group-by.js';
import { CORRECTED_TO_FIELD } from '../../names.js';
import { isProvider } from '../vendors.js';
import {
  type Claim,
  isAffirming,
  isCharge,
  isLoose,
  referenceName,
  SAME_AS,
  SEPARATE_FROM,
  timeApartMs,
} from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import { claimsOf } from './draft.js';
import { isUnique, paymentKeys, shares } from './evidence.js';
import type { Ledger } from './ledger.js';
import { TIME_TOLERANCE_MS } from './line-events.js';
import { itemsEventOf, itemsIn, orderValueOf } from './order-value.js';
import { areCompatible } from './overlaps.js';
import { best, compareRanks, type Rank } from './rank.js';
import type { Line, Report } from './report.js';
import { mayPay, salesOf } from './same-money.js';
import { areOtherShops, isHead, type Order, shareAmount } from './same-order.js';
import { REPORTED_FIELD } from './stored-report.js';
import type { WarningCode } from './warnings.js';

/** A customer who may have the order or payment of a report. */
export interface Holder {
  readonly customerId: string;
  /** Of this customer's stream alone. */
  readonly ledger: Ledger;
  /** Whether it is the report's customer, or the same person. */
  readonly isLinked: boolean;
}

/** The report's own customer. */
export interface NamedHolder extends Holder {
  /** Whether it takes a sale from another buyer, if the report is the later one. */
  readonly takesOver: boolean;
}

/** A report, and the customer on whose stream to decide it. */
export interface Step {
  readonly customerId: string;
  readonly report: Report;
}

export interface Placement extends Step {
  /**
   * Stored claims that count for the wrong customer. Store each gift before its withdrawal, and neither if one of them is
   * refused. The next report finishes an interrupted move.
   */
  readonly moves: readonly { readonly gift: Step; readonly withdrawal: Step }[];
  readonly warnings: readonly WarningCode[];
  /** The source has since given the order to a buyer who was removed, so the report must not be stored. */
  readonly isOutdated?: boolean;
}

/** The keys under which the indexes `order` and `payment` have the other holders of a report. */
export function searchKeysOf(report: Report): { orders: string[]; payments: string[] } {
  const claims = claimsOf(report, { customerId: '', nowMs: 0 });
  const [head] = claims as [Claim];
  const ids =
    head.key === undefined ? head.numbers.flatMap((number) => [number, number.toUpperCase()]) : [head.key];
  const chargedAtMs = isProvider(head.source) && head.entrance === 'file' ? head.atMs : undefined;
  const references = claims.flatMap((claim) => claim.references);
  return {
    orders: [...new Set(ids)].flatMap((id) => [id, `#${id}`]),
    payments: isLoose(head)
      ? []
      : [...new Set(paymentKeys(references, isCharge(head) ? [] : head.numbers, chargedAtMs))],
  };
}

/** Whether the customer has placed the order that the report is about. */
export function hasOrderOf(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return hasClaim(
    report,
    holder,
    (claim, head) => isHead(claim) && isAffirming(claim) && claim.key === head.key,
  );
}

/** Whether the customer has the report's order from an earlier statement that named another buyer, or may have. */
export function isFormerBuyer(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return hasClaim(report, holder, (claim, head) => {
    const number = head.line.metadata?.customerNumber;
    const isSameAccount = number !== undefined && claim.line.metadata?.customerNumber === number;
    return isTwin(claim, head) && !isSameAccount && dateOf(claim) <= dateOf(head);
  });
}

/** Returns the steps that take the report's order from a customer, and give it to nobody. */
export function withdrawalsOf(report: Report, holder: Omit<Holder, 'isLinked'>): Step[] {
  const fresh = claimsOf(report, { customerId: holder.customerId, nowMs: 0 });
  const claims = holder.ledger.index.around(fresh, CLAIMS_PER_SALE_MAX) ?? [];
  return partsOfOrder(fresh[0]!, claims).map((claim) => moveOf(claim, holder).withdrawal);
}

/** Whether another writer has restated the claim since its withdrawal was planned. The withdrawal must then not be stored. */
export function isOvertaken({ customerId, report }: Step, ledger: Ledger): boolean {
  const stored = ledger.find(customerId, report, report.lines[0]!);
  return report.move === 'out' && stored !== undefined && stored.asOfMs !== report.asOfMs;
}

function hasClaim(
  report: Report,
  { customerId, ledger }: Omit<Holder, 'isLinked'>,
  matches: (stored: Claim, head: Claim) => boolean,
): boolean {
  const fresh = claimsOf(report, { customerId, nowMs: 0 });
  return (ledger.index.around(fresh, CLAIMS_PER_SALE_MAX) ?? []).some((claim) => matches(claim, fresh[0]!));
}

/** The claims of one customer that the report touches. */
interface Holding extends Holder {
  readonly claims: readonly Claim[];
}

export function placementOf(
  report: Report,
  own: NamedHolder,
  others: readonly Holder[],
  nowMs: number,
): Placement {
  const atHome = { customerId: own.customerId, report, moves: [], warnings: [] };
  if (others.length === 0 && !own.ledger.hasWithdrawals) return atHome;
  const fresh = claimsOf(report, { customerId: own.customerId, nowMs });
  const [head] = fresh as [Claim];
  const holdings = [
    own,
    ...others.toSorted((one, other) => (one.customerId < other.customerId ? -1 : 1)),
  ].map(
    (holder): Holding => ({
      ...holder,
      claims: holder.ledger.index.around(fresh, CLAIMS_PER_SALE_MAX) ?? [],
    }),
  );
  const home = holdings[0]!;
  if (hasLeftForGood(head, holdings)) return { ...atHome, isOutdated: true, warnings: ['older'] };
  if (others.length === 0) return atHome;
  const bid = own.takesOver && head.fact !== 'refund' ? bidOf(head, home) : undefined;
  const holder = isCharge(head) ? buyerOf(fresh, home, holdings, bid) : holderOfOrder(head, holdings, bid);
  const { customerId } = holder;
  const moves = isCharge(head)
    ? []
    : twinsOf(head, holdings).flatMap((from) => movesOfOrder(head, from, holder));
  const warnings = new Set<WarningCode>();
  const after = holdings.map((one) => (one === holder ? { ...one, claims: [...one.claims, ...fresh] } : one));
  for (const from of holdings) {
    for (const charge of chargesIn(from)) {
      const isReported = isCharge(head) && charge.some((claim) => isSameCharge(claim, head));
      const payer = after.find((one) => one.customerId === from.customerId)!;
      const buyer = isReported ? holder : buyerOf(charge, payer, after);
      const isForPerson =
        buyer.customerId === customerId || (buyer.isLinked && holder.isLinked && !from.isLinked);
      if (!isForPerson || from === holder) {
        if (from !== holder && !isCharge(head) && isUnproven(charge, buyer, after))
          warnings.add('maybe-other-customer');
        continue;
      }
      // A move may have ended after its withdrawal.
      const isLost = ({ id }: Claim) =>
        !holdings.some(({ claims }) => claims.some((one) => one.id === id && one.move !== 'out'));
      for (const claim of charge) if (claim.move !== 'out' || isLost(claim)) moves.push(moveOf(claim, buyer));
    }
  }
  if (isCharge(head) && isUnproven(fresh, holder, holdings)) warnings.add('maybe-other-customer');
  if (holder !== home && !holder.isLinked) warnings.add('other-customer');
  if (moves.length > 0) warnings.add('moved');
  const isMarked = holder !== home && report.entrance === 'tracking';
  return {
    customerId,
    report: isMarked ? { ...report, move: 'in' } : report,
    moves,
    warnings: [...warnings],
  };
}

/** The customer's own stream if it has the order, else the one that a link or the report's own id proves. */
function holderOfOrder(head: Claim, holdings: readonly Holding[], bid: Rank | undefined): Holding {
  const home = holdings[0]!;
  const twins = twinsOf(head, holdings);
  if (twins.some((one) => one !== home && !one.isLinked))
    return latestHolderOf(home, twins, (claim) => isTwin(claim, head), bid);
  const person = holdings.filter((one) => one === home || one.isLinked);
  const isStored = ({ id, source, move }: Claim) =>
    id === head.id && source === head.source && move !== 'out';
  const retried = (head.entrance === 'tracking' ? person : [home]).find(({ claims }) =>
    claims.some(isStored),
  );
  const placing = orderOf(head, [...person.flatMap(({ claims }) => claims), head])?.heads ?? [];
  const holds = ({ claims }: Holding) =>
    placing.some((claim) => isAffirming(claim) && claims.includes(claim));
  return retried ?? person.find(holds) ?? home;
}

function orderOf(claim: Claim, claims: readonly Claim[]): Order | undefined {
  return salesOf(claims)
    .flatMap(({ orders }) => orders)
    .find((order) => order.claims.includes(claim));
}

/** If only undated files have the order, the import's own rules for customers apply. */
function twinsOf(head: Claim, holdings: readonly Holding[]): Holding[] {
  const twins = holdings.flatMap(({ claims }) => claims.filter((claim) => isTwin(claim, head)));
  const isDated = [head, ...twins].some(({ asOfMs }) => asOfMs !== undefined);
  return isDated ? holdings.filter(({ claims }) => twins.some((twin) => claims.includes(twin))) : [];
}

function dateOf({ asOfMs }: Claim): number {
  return asOfMs ?? 0;
}

/**
 * Returns the rank with which a dated statement claims a sale for its customer. It wins a tie only if that customer has never
 * had the sale, so that repeats move nothing back.
 */
function bidOf(head: Claim, { claims }: Holding): Rank | undefined {
  if (head.asOfMs === undefined) return undefined;
  return [head.asOfMs, !claims.some(({ id, source }) => id === head.id && source === head.source)];
}

/**
 * A source can give a sale to another buyer, as when it corrects a guest's address. The latest statement decides.
 * @param holders the customers who have the sale, in a claim that `isOfSale`
 */
function latestHolderOf(
  home: Holding,
  holders: readonly Holding[],
  isOfSale: (claim: Claim) => boolean,
  bid: Rank | undefined,
): Holding {
  const dateAt = ({ claims }: Holding) => Math.max(...claims.filter(isOfSale).map(dateOf));
  // Writers who mend a race must agree on the customer, or each could take the sale from the other.
  const latest = best(holders, (one) => [
    dateAt(one),
    -holders.filter(({ customerId }) => customerId < one.customerId).length,
  ])!;
  const isOfPerson = (one: Holding) => one === home || (one.isLinked && home.isLinked);
  if (isOfPerson(latest) || bid === undefined || compareRanks(bid, [dateAt(latest), false]) <= 0)
    return latest;
  return holders.find(isOfPerson) ?? home;
}

/** Whether nobody has the order, because a later statement than this one has withdrawn it. */
function hasLeftForGood(head: Claim, holdings: readonly Holding[]): boolean {
  const copies = holdings.flatMap(({ claims }) => claims.filter((claim) => isCopy(claim, head)));
  return copies.every(({ move }) => move === 'out') && copies.some((claim) => dateOf(claim) > dateOf(head));
}

function isTwin(stored: Claim, head: Claim): boolean {
  return isAffirming(stored) && isCopy(stored, head);
}

/**
 * One source has reported one order for two customers. A source may number each customer's orders from one, so the time
 * must match too.
 */
function isCopy(stored: Claim, head: Claim): boolean {
  if (!isHead(stored) || !isHead(head) || isLoose(stored) || isLoose(head)) return false;
  if (head.entrance === 'tracking') return false;
  const isOneName = stored.id === head.id || (stored.key === head.key && stored.shop === head.shop);
  const toleranceMs = stored.entrance === 'report' && head.entrance === 'report' ? 0 : TIME_TOLERANCE_MS;
  return isOneName && stored.source === head.source && timeApartMs(stored, head) <= toleranceMs;
}

function movesOfOrder(head: Claim, from: Holding, to: Holding) {
  const stays = from === to || (from.isLinked && to.isLinked);
  return stays ? [] : partsOfOrder(head, from.claims).map((claim) => moveOf(claim, to));
}

/** Returns the claims of one customer that move with the order. */
function partsOfOrder(head: Claim, claims: readonly Claim[]): Claim[] {
  const twin = claims.find((claim) => isTwin(claim, head));
  if (twin === undefined) return [];
  const order = orderOf(twin, claims)!;
  const itemsEvent = itemsEventOf(orderValueOf(order));
  const data = { ...Object(twin.line.data), ...(itemsEvent && { items: itemsIn(itemsEvent) }) };
  // The twin leaves last, because it leads the next report to the rest.
  const parts = order.claims.filter((claim) => claim !== twin && claim.move !== 'out' && !isLoose(claim));
  return [...parts, { ...twin, line: { ...twin.line, data } }];
}

/** A customer's charges, each with its refunds. */
function chargesIn({ claims }: Holding): Claim[][] {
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

function isSameCharge(one: Claim, other: Claim): boolean {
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
function buyerOf(given: readonly Claim[], payer: Holding, holdings: readonly Holding[], bid?: Rank): Holding {
  const isOfCharge = (claim: Claim) => given.some((one) => isSameCharge(claim, one));
  const charge = [...given, ...holdings.flatMap(({ claims }) => claims.filter(isOfCharge))];
  const references = charge.flatMap((claim) => claim.references).filter(isUnique);
  const payments = charge.filter(({ fact }) => fact === 'payment');
  const isHeld = (claim: Claim) => isOfCharge(claim) && claim.move !== 'out';
  const holders = holdings.filter(({ claims }) => claims.some(isHeld));
  const isDating = (claim: Claim) => isHeld(claim) && claim.fact === 'payment';
  const latest = holders.length === 0 ? payer : latestHolderOf(payer, holders, isDating, bid);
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
      holding.claims.some((claim) => isHeld(claim) && isMerged(claim, holding)),
      holding === latest,
    ];
  };
  return best(holdings, rankOf)!;
}

/** Whether an import has matched the charge with other money of this customer. */
function isMerged({ id, sameAs }: Claim, { claims }: Holding): boolean {
  return claims.some((other) => !isCharge(other) && (sameAs.includes(other.id) || other.sameAs.includes(id)));
}

function names(charge: Claim, ofOrder: Claim): boolean {
  return (
    shares(charge.numbers, ofOrder.numbers) && (charge.key === undefined || !areOtherShops(charge, ofOrder))
  );
}

/** Whether only a stranger has the order that a charge names. */
function isUnproven(charge: readonly Claim[], buyer: Holding, holdings: readonly Holding[]): boolean {
  const hasOrder = ({ claims }: Holding) =>
    claims.some((claim) => isHead(claim) && isAffirming(claim) && charge.some((one) => names(one, claim)));
  return charge.some(isAffirming) && !hasOrder(buyer) && holdings.some(hasOrder);
}

function moveOf(claim: Claim, to: Pick<Holder, 'customerId'>): Placement['moves'][number] {
  const { id, entrance, source, shop, asOfMs, scope, atMs } = claim;
  const metadata = { ...claim.line.metadata };
  for (const field of [CORRECTED_TO_FIELD, REPORTED_FIELD, SAME_AS, SEPARATE_FROM]) delete metadata[field];
  const line: Line = { ...claim.line, id, scope, metadata, occurredAtMs: atMs };
  const report = { entrance, source, shop, asOfMs };
  return {
    gift: { customerId: to.customerId, report: { ...report, move: 'in', lines: [line] } },
    withdrawal: { customerId: claim.customerId, report: { ...report, move: 'out', lines: [line] } },
  };
}
