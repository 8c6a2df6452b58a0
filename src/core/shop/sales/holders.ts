import { haveDifferentAddresses } from '../buyer-names.js';
import { isShop } from '../vendors.js';
import { isActive, isAdHoc, isCharge, type LedgerEntry, timeApartMs } from './claim.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import { entriesOf } from './draft.js';
import { shares } from './evidence.js';
import type { Ledger } from './ledger.js';
import { TIME_TOLERANCE_MS } from './line-events.js';
import { best } from './rank.js';
import type { Report } from './report.js';
import { placesOrder } from './same-order.js';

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

/** Whether the report's own source has stated its order or payment for the customer. */
export function hasSaleOf(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
  return hasEntry(
    report,
    holder,
    (entry, main) =>
      isActiveCopy(entry, main) || (isCharge(entry) && isCharge(main) && entry.source === main.source),
  );
}

/** Whether the customer has the report's order from an earlier statement that named another buyer, or may have. */
export function isFormerBuyer(report: Report, holder: Omit<Holder, 'isLinked'>): boolean {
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

/** If only undated files have the order, the import's own rules for customers apply. */
export function holdersOfCopies(main: LedgerEntry, holdings: readonly Holding[]): Holding[] {
  const copies = holdings.flatMap(({ entries }) => entries.filter((entry) => isActiveCopy(entry, main)));
  const isDated = [main, ...copies].some(({ asOfMs }) => asOfMs !== undefined);
  return isDated ? holdings.filter(({ entries }) => copies.some((copy) => entries.includes(copy))) : [];
}

function dateOf({ asOfMs }: LedgerEntry): number {
  return asOfMs ?? 0;
}

/**
 * A source can give a sale to another buyer, as when it corrects a guest's address. Its latest statement decides.
 * @param holders the customers who have the sale, in a claim that `isOfSale`
 * @param head the statement that names `home`, if it can take the sale there
 */
export function latestHolderOf(
  own: Holding,
  holders: readonly Holding[],
  isOfSale: (entry: LedgerEntry) => boolean,
  main: LedgerEntry | undefined,
): Holding {
  const dateAt = ({ entries }: Holding) => Math.max(...entries.filter(isOfSale).map(dateOf));
  // Writers who mend a race must agree on the customer, or each could take the sale from the other.
  const latest = best(holders, (one) => [
    dateAt(one),
    -holders.filter(({ customerId }) => customerId < one.customerId).length,
  ])!;
  const isOfPerson = (one: Holding) => one === own || (one.isLinked && own.isLinked);
  if (isOfPerson(latest) || main?.asOfMs === undefined) return latest;
  // A tie moves the sale only to a customer who has never had it, so that repeats move nothing back.
  const isNew = !own.entries.some(({ id, source }) => id === main.id && source === main.source);
  const isLater = main.asOfMs > dateAt(latest) || (main.asOfMs === dateAt(latest) && isNew);
  const moves =
    isLater &&
    namesOtherBuyer(main, own, latest, latest.entries.find(isOfSale)) &&
    !isOutranked(main, latest);
  return moves ? (holders.find(isOfPerson) ?? own) : latest;
}

/** A caller's id and a vendor's guest may be one buyer whom nothing has linked yet. */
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

/** If a shop has the order too, only the shop can give it to another buyer. */
function isOutranked(main: LedgerEntry, { entries }: Holding): boolean {
  const isOfShop = (entry: LedgerEntry) => placesOrder(entry) && isActive(entry) && isShop(entry.source);
  return (
    placesOrder(main) &&
    !isShop(main.source) &&
    entries.some((entry) => isOfShop(entry) && entry.key === main.key)
  );
}

/** Whether nobody has the order, because a later statement than this one has withdrawn it. */
export function hasMovedToNobody(main: LedgerEntry, holdings: readonly Holding[]): boolean {
  const copies = holdings.flatMap(({ entries }) => entries.filter((entry) => isCopy(entry, main)));
  return copies.every(({ move }) => move === 'out') && copies.some((entry) => dateOf(entry) > dateOf(main));
}

export function isActiveCopy(stored: LedgerEntry, main: LedgerEntry): boolean {
  return isActive(stored) && isCopy(stored, main);
}

/**
 * One source has reported one order for two customers. A source may number each customer's orders from one, so the time
 * must match too.
 */
function isCopy(stored: LedgerEntry, main: LedgerEntry): boolean {
  if (!placesOrder(stored) || !placesOrder(main) || isAdHoc(stored) || isAdHoc(main)) return false;
  if (main.entrance === 'tracking') return false;
  const isOneName = stored.id === main.id || (stored.key === main.key && stored.shop === main.shop);
  const toleranceMs = stored.entrance === 'report' && main.entrance === 'report' ? 0 : TIME_TOLERANCE_MS;
  return isOneName && stored.source === main.source && timeApartMs(stored, main) <= toleranceMs;
}
