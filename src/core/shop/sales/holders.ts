import { haveDifferentAddresses } from '../buyer-names.js';
import { isShop } from '../vendors.js';
import { type Claim, isAffirming, isCharge, isLoose, timeApartMs } from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import { claimsOf } from './draft.js';
import { shares } from './evidence.js';
import type { Ledger } from './ledger.js';
import { TIME_TOLERANCE_MS } from './line-events.js';
import { best } from './rank.js';
import type { Report } from './report.js';
import { isHead } from './same-order.js';

/** What tells two persons apart. */
export interface Buyer {
  /** All own addresses that the person has had. */
  readonly addresses: ReadonlySet<string>;
  /** Whether the person has an id that a caller has chosen. */
  readonly hasCallerId: boolean;
}

/** A customer who may have the order or payment of a report. */
export interface Holder {
  readonly customerId: string;
  /** The ledger of this customer's stream alone. */
  readonly ledger: Ledger;
  /** Whether it is the report's customer, or the same person. */
  readonly isLinked: boolean;
  /** A sale moves to another buyer only if both holders have this description. */
  readonly buyer?: Buyer | undefined;
}

/** The claims of one customer that the report touches. */
export interface Holding extends Holder {
  readonly claims: readonly Claim[];
}

/** Whether the customer has placed the order that the report is about. */
export function hasOrderOf(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return hasClaim(
    report,
    holder,
    (claim, head) => isHead(claim) && isAffirming(claim) && claim.key === head.key,
  );
}

/** Whether the report's own source has stated its order or payment for the customer. */
export function hasSaleOf(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return hasClaim(
    report,
    holder,
    (claim, head) =>
      isTwin(claim, head) || (isCharge(claim) && isCharge(head) && claim.source === head.source),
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

function hasClaim(
  report: Report,
  { customerId, ledger }: Omit<Holder, 'isLinked'>,
  matches: (stored: Claim, head: Claim) => boolean,
): boolean {
  const fresh = claimsOf(report, { customerId, nowMs: 0 });
  return (ledger.index.around(fresh, CLAIMS_PER_SALE_MAX) ?? []).some((claim) => matches(claim, fresh[0]!));
}

/** If only undated files have the order, the import's own rules for customers apply. */
export function twinsOf(head: Claim, holdings: readonly Holding[]): Holding[] {
  const twins = holdings.flatMap(({ claims }) => claims.filter((claim) => isTwin(claim, head)));
  const isDated = [head, ...twins].some(({ asOfMs }) => asOfMs !== undefined);
  return isDated ? holdings.filter(({ claims }) => twins.some((twin) => claims.includes(twin))) : [];
}

function dateOf({ asOfMs }: Claim): number {
  return asOfMs ?? 0;
}

/**
 * A source can give a sale to another buyer, as when it corrects a guest's address. Its latest statement decides.
 * @param holders the customers who have the sale, in a claim that `isOfSale`
 * @param head the statement that names `home`, if it can take the sale there
 */
export function latestHolderOf(
  home: Holding,
  holders: readonly Holding[],
  isOfSale: (claim: Claim) => boolean,
  head: Claim | undefined,
): Holding {
  const dateAt = ({ claims }: Holding) => Math.max(...claims.filter(isOfSale).map(dateOf));
  // Writers who mend a race must agree on the customer, or each could take the sale from the other.
  const latest = best(holders, (one) => [
    dateAt(one),
    -holders.filter(({ customerId }) => customerId < one.customerId).length,
  ])!;
  const isOfPerson = (one: Holding) => one === home || (one.isLinked && home.isLinked);
  if (isOfPerson(latest) || head?.asOfMs === undefined) return latest;
  // A tie moves the sale only to a customer who has never had it, so that repeats move nothing back.
  const isNew = !home.claims.some(({ id, source }) => id === head.id && source === head.source);
  const isLater = head.asOfMs > dateAt(latest) || (head.asOfMs === dateAt(latest) && isNew);
  const moves =
    isLater &&
    namesOtherBuyer(head, home, latest, latest.claims.find(isOfSale)) &&
    !isOutranked(head, latest);
  return moves ? (holders.find(isOfPerson) ?? home) : latest;
}

/** A caller's id and a vendor's guest may be one buyer whom nothing has linked yet. */
function namesOtherBuyer(
  head: Claim,
  { buyer: named }: Holding,
  { buyer: holder }: Holding,
  stored?: Claim,
): boolean {
  if (named === undefined || holder === undefined) return false;
  if (haveDifferentAddresses(named.addresses, holder.addresses)) return true;
  const [number, storedNumber] = [head, stored].map((claim) => claim?.line.metadata?.customerNumber);
  if (number !== undefined && storedNumber !== undefined) return number !== storedNumber;
  return named.hasCallerId === holder.hasCallerId && !shares([...named.addresses], [...holder.addresses]);
}

/** If a shop has the order too, only the shop can give it to another buyer. */
function isOutranked(head: Claim, { claims }: Holding): boolean {
  const isOfShop = (claim: Claim) => isHead(claim) && isAffirming(claim) && isShop(claim.source);
  return (
    isHead(head) && !isShop(head.source) && claims.some((claim) => isOfShop(claim) && claim.key === head.key)
  );
}

/** Whether nobody has the order, because a later statement than this one has withdrawn it. */
export function hasLeftForGood(head: Claim, holdings: readonly Holding[]): boolean {
  const copies = holdings.flatMap(({ claims }) => claims.filter((claim) => isCopy(claim, head)));
  return copies.every(({ move }) => move === 'out') && copies.some((claim) => dateOf(claim) > dateOf(head));
}

export function isTwin(stored: Claim, head: Claim): boolean {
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
