/** Decides who keeps an order that one source has reported for several customers. */
import { haveDifferentAddresses } from '../buyer-emails.js';
import { isShop } from '../vendors.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import type { Ledger } from './ledger.js';
import { isActive, isAdHoc, isCharge, type LedgerEntry, timeApartMs } from './ledger-entry.js';
import { placesOrder } from './match-orders.js';
import { areDistinctById, isSameById, isSameCheckout, TIME_TOLERANCE_MS } from './order-identity.js';
import { shares } from './payment-references.js';
import { best, compareRanks, type Rank } from './rank.js';
import type { Report } from './report.js';
import { entriesOf } from './report-draft.js';

/** The details that show whether two customers are different buyers. */
export interface Buyer {
  /** Every email address that the person has had as their own, and not only on a receipt. */
  readonly addresses: ReadonlySet<string>;
  /** Whether one of the person's customer ids was chosen by the application, and not by Ringfold. */
  readonly hasCallerId: boolean;
}

/** A customer who may have the order or payment of a report. */
export interface Holder {
  readonly customerId: string;
  /** The ledger of this customer's stream alone. */
  readonly ledger: Ledger;
  /** Whether this is the customer that the report names, or is linked to that customer. */
  readonly isLinked: boolean;
  /** Identifies the buyer. A report can give a sale to another buyer only if this is set for both customers. */
  readonly buyer?: Buyer | undefined;
}

/** A customer, with the stored entries that may belong to the report's sale. */
export interface Holding extends Holder {
  readonly entries: readonly LedgerEntry[];
}

/** Whether the customer has placed the order that the report is about. */
export function hasOrderOf(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return hasEntry(
    report,
    holder,
    (entry, main) => placesOrder(entry) && isActive(entry) && entry.key === main.key,
  );
}

/** Whether the order that the report is about has left the customer. */
export function hasLostOrderOf(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return (
    holder.ledger.hasMovesOut &&
    hasEntry(
      report,
      holder,
      (entry, main) => placesOrder(entry) && entry.move === 'out' && entry.key === main.key,
    )
  );
}

/** Whether the report's own source has stated its order or payment for the customer. */
export function hasSaleOf(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return hasEntry(
    report,
    holder,
    (entry, main) =>
      isActiveCopy(entry, main) || (isCharge(entry) && isCharge(main) && entry.source === main.source),
  );
}

/**
 * Whether the report takes its order from this customer: the stored copy is not newer, and no common customer number
 * shows that the buyer is the same. A stronger source's record keeps the order where it is.
 */
export function isFormerBuyer(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  const keeps = (entry: LedgerEntry, main: LedgerEntry) =>
    placesOrder(entry) &&
    isActive(entry) &&
    entry.key === main.key &&
    outranks(entry, main) &&
    (isShop(entry.source) || (entry.entrance !== 'append' && isSameCheckout(entry, main)));
  if (hasEntry(report, holder, keeps)) return false;
  return hasEntry(report, holder, (entry, main) => {
    const number = main.line.metadata?.customerNumber;
    const isSameAccount = number !== undefined && entry.line.metadata?.customerNumber === number;
    return isActiveCopy(entry, main) && !isSameAccount && dateOf(entry) <= dateOf(main);
  });
}

function hasEntry(
  report: Report,
  { customerId, ledger }: Omit<Holder, 'isLinked'>,
  matches: (stored: LedgerEntry, main: LedgerEntry) => boolean,
): boolean {
  const fresh = entriesOf(report, { customerId, nowMs: 0 });
  return (ledger.index.around(fresh, ENTRIES_PER_SALE_MAX) ?? []).some((entry) => matches(entry, fresh[0]!));
}

/**
 * Returns the customers who have an active copy of the order. Returns none if no statement has a date, because the
 * import then chooses the customer by its own rules.
 */
export function holdersOfCopies(main: LedgerEntry, holdings: readonly Holding[]): Holding[] {
  const copies = holdings.flatMap(({ entries }) => entries.filter((entry) => isActiveCopy(entry, main)));
  const isDated = [main, ...copies].some(({ asOfMs }) => asOfMs !== undefined);
  return isDated ? holdings.filter(({ entries }) => copies.some((copy) => entries.includes(copy))) : [];
}

function dateOf({ asOfMs }: LedgerEntry): number {
  return asOfMs ?? 0;
}

/**
 * Returns the customer whom the source has named last as the buyer. That changes when a shop corrects a guest's
 * address, for example.
 * @param own the customer that the report names
 * @param holders the customers who have an entry for which `isOfSale` is true
 * @param main the report's first entry, or undefined if the report cannot move the sale
 */
export function latestHolderOf(
  own: Holding,
  holders: readonly Holding[],
  isOfSale: (entry: LedgerEntry) => boolean,
  main: LedgerEntry | undefined,
): Holding {
  const dateAt = ({ entries }: Holding) => Math.max(...entries.filter(isOfSale).map(dateOf));
  // Break ties by customer id. Concurrent writers must choose the same customer, or each could undo the other's move.
  const latest = best(holders, (one) => [
    main !== undefined && isOutranked(main, one),
    dateAt(one),
    -holders.filter(({ customerId }) => customerId < one.customerId).length,
  ])!;
  const isOfPerson = (one: Holding) => one === own || (one.isLinked && own.isLinked);
  if (isOfPerson(latest) || main?.asOfMs === undefined) return latest;
  // A tie moves the sale only to a customer who has never had it, so that repeats move nothing back.
  const isNew = !own.entries.some((entry) => isSameEntry(entry, main));
  const isLater = main.asOfMs > dateAt(latest) || (main.asOfMs === dateAt(latest) && isNew);
  const moves =
    isLater &&
    namesOtherBuyer(main, own, latest, latest.entries.find(isOfSale)) &&
    !isOutranked(main, latest);
  return moves ? (holders.find(isOfPerson) ?? own) : latest;
}

/**
 * Whether the report's customer is a different buyer from the holder. If only one has an id from the application, they
 * may be one buyer who is not linked yet, so their email addresses or customer numbers must differ.
 */
function namesOtherBuyer(
  main: LedgerEntry,
  { buyer: named }: Holding,
  { buyer: holder }: Holding,
  stored?: LedgerEntry,
): boolean {
  if (named === undefined || holder === undefined) return false;
  if (haveDifferentAddresses(named.addresses, holder.addresses)) return true;
  const [number, storedNumber] = [main, stored].map((entry) => entry?.line.metadata?.customerNumber);
  if (number !== undefined && storedNumber !== undefined) return number !== storedNumber;
  return named.hasCallerId === holder.hasCallerId && !shares([...named.addresses], [...holder.addresses]);
}

/** Of two sources with one order, the one of higher rank names the buyer. Their names break a tie. */
export function rankOfSource(entry: LedgerEntry): Rank {
  return [isShop(entry.source), isAdHoc(entry), entry.entrance !== 'tracking', entry.source];
}

export function outranks(one: LedgerEntry, other: LedgerEntry): boolean {
  return one.source !== other.source && compareRanks(rankOfSource(one), rankOfSource(other)) > 0;
}

/** Whether a shop has stated the order and the report's source is no shop. Only a shop can then change the buyer. */
function isOutranked(main: LedgerEntry, { entries }: Holding): boolean {
  const isOfShop = (entry: LedgerEntry) => placesOrder(entry) && isActive(entry) && isShop(entry.source);
  return (
    placesOrder(main) &&
    !isShop(main.source) &&
    entries.some((entry) => isOfShop(entry) && entry.key === main.key)
  );
}

/** Whether a later statement has taken the order from all its holders, as happens when its new buyer was removed. */
export function hasMovedToNobody(main: LedgerEntry, holdings: readonly Holding[]): boolean {
  const copies = holdings.flatMap(({ entries }) => entries.filter((entry) => isCopy(entry, main)));
  return copies.every(({ move }) => move === 'out') && copies.some((entry) => dateOf(entry) > dateOf(main));
}

/**
 * Whether a custom file repeats a line that has left its customer, and that nobody has now. A removal suppresses no name
 * for such a line, so only the voided entry shows that it was removed with its new holder.
 */
export function repeatsRemovedLine(main: LedgerEntry, holdings: readonly Holding[]): boolean {
  if (main.entrance !== 'file' || !isAdHoc(main)) return false;
  const isLine = (entry: LedgerEntry) => isSameEntry(entry, main);
  const stored = holdings.flatMap(({ entries }) => entries.filter(isLine));
  return holdings[0]!.entries.some(isLine) && stored.every(({ move }) => move === 'out');
}

/** Whether a report's first entry restates one that its own customer has stored. */
export function isSameEntry(stored: LedgerEntry, main: LedgerEntry): boolean {
  const isOneName = stored.id === main.id && stored.source === main.source;
  return isSameById(stored, main) || (isOneName && !areDistinctById(stored, main));
}

export function isActiveCopy(stored: LedgerEntry, main: LedgerEntry): boolean {
  return isActive(stored) && isCopy(stored, main);
}

/**
 * Whether two entries are the same order from the same source, even under different customers. A source may number each
 * customer's orders from one, so without an internal id the time must match too.
 */
export function isCopy(stored: LedgerEntry, main: LedgerEntry): boolean {
  if (!placesOrder(stored) || !placesOrder(main) || isAdHoc(stored) || isAdHoc(main)) return false;
  if (main.entrance === 'tracking') return false;
  if (isSameById(stored, main)) return true;
  if (areDistinctById(stored, main)) return false;
  const isOneName = stored.id === main.id || (stored.key === main.key && stored.shop === main.shop);
  const toleranceMs = stored.entrance === 'report' && main.entrance === 'report' ? 0 : TIME_TOLERANCE_MS;
  return isOneName && stored.source === main.source && timeApartMs(stored, main) <= toleranceMs;
}
