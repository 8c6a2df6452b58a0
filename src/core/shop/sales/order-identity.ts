/**
 * Compares orders by their shop's internal id. An order may get another number or date, and two orders may share a
 * number. If either entry lacks the id, the ids decide nothing.
 *
 * The ids of entries still derive from the number. Ids from the internal id would keep a file without ids from
 * recognising a webhook's order, and an older import from recognising any. So a renumbered order has entries for each
 * number, which are matched here. It is voided and placed again under its new number, so that indexes and projections
 * follow. A redated order keeps its stored time, unless it also gets another number or buyer.
 *
 * Two shops can use the same short id. So without a shop's name or a site, the time, the buyer or the total must match
 * too. If a file gives such an order a new number, two of the three must match, even in a named shop.
 *
 * A long id with an equal time decides before the shops' names, which a user may have left out or changed.
 */
import { UNDATED_AT_MS } from '../../undated-time.js';
import { type LedgerEntry, timeApartMs } from './ledger-entry.js';
import { moneyOfMajor } from './major-units.js';
import { internalIdIn, internalIdReference, isUnique } from './payment-references.js';
import { isSameMoney } from './sums.js';

/** Times this close count as equal, because CSV exports round times to the minute. */
export const TIME_TOLERANCE_MS = 60_000;
/** Times this close are those of one checkout. They are better evidence than a total, which an edit may have changed. */
export const SAME_CHECKOUT_WITHIN_MS = 5 * 60_000;
/** A file may have been read in the wrong time zone. */
export const ZONE_DIFFERENCE_MS_MAX = 14 * 60 * 60_000;

export function isDeleted({ line }: LedgerEntry): boolean {
  return line.metadata?.deletedByMs !== undefined;
}

export function shareAmount(one: LedgerEntry, other: LedgerEntry): boolean {
  if (isSameMoney(one.amount, other.amount)) return true;
  return one.amounts.some((amount) => other.amounts.some((another) => isSameMoney(amount, another)));
}

/** Like `shareAmount`, but a tracked total without a currency is read in the other entry's. */
export function shareTotal(one: LedgerEntry, other: LedgerEntry): boolean {
  const fits = ({ line: { open } }: LedgerEntry, { amounts }: LedgerEntry) =>
    amounts.some((amount) => isSameMoney(amount, moneyOfMajor(open!.major!, amount.currency)));
  if (one.line.open?.major !== undefined) return fits(one, other);
  return other.line.open?.major === undefined ? shareAmount(one, other) : fits(other, one);
}

/** Whether two orders have had the same total, and both sources say that they were placed within minutes. */
export function isSameCheckout(one: LedgerEntry, other: LedgerEntry): boolean {
  const isClose = one.atMs !== UNDATED_AT_MS && timeApartMs(one, other) <= SAME_CHECKOUT_WITHIN_MS;
  return isClose && shareTotal(one, other);
}

/**
 * Whether the ids show that two entries are one order. A short id needs a second sign, because two unnamed shops may both
 * use it, and a file may have row numbers in its column.
 */
export function isSameById(one: LedgerEntry, other: LedgerEntry): boolean {
  const { internalId, source, shop } = one;
  if (internalId === undefined || internalId !== other.internalId) return false;
  if (source !== other.source) return false;
  const isSameTime = timeApartMs(one, other) <= TIME_TOLERANCE_MS;
  // Two shops may count their orders from the same long number, so an id that repeats the number proves nothing.
  const isDistinctive = ({ key = '' }: LedgerEntry) =>
    isUnique(internalId) && internalId !== internalIdReference(key);
  if (shop !== other.shop && !(isSameTime && [one, other].every(isDistinctive))) return false;
  const isSameCustomer = one.customerId === other.customerId;
  const signCount = [isSameTime, isSameCustomer, shareAmount(one, other)].filter(Boolean).length;
  const isRenumbered = one.key !== other.key;
  // An order has two numbers at one date only if a plugin has numbered it in the second of its creation.
  if (isRenumbered && one.asOfMs === other.asOfMs) return signCount === 3;
  if (isUnique(internalId) || (isSameTime && !isRenumbered)) return true;
  const [site, otherSite] = [one, other].map(({ line }) => line.metadata?.site);
  if (shop === undefined && site !== undefined && otherSite !== undefined) return site === otherSite;
  if (!isRenumbered) return shop !== undefined || signCount > 0;
  const areWebhooks = one.entrance === 'report' && other.entrance === 'report';
  return areWebhooks ? shop !== undefined || isSameTime || isSameCustomer : signCount > 1;
}

/**
 * Whether one source has stated an order or a payment both with its shop's name and without. The unnamed entry may also
 * be from a second shop, so the time must match, or the amount if a time is missing.
 * @param other has the same order number, or the same payment id
 */
export function isSameButUnnamed(one: LedgerEntry, other: LedgerEntry): boolean {
  if (one.source !== other.source || (one.shop === undefined) === (other.shop === undefined)) return false;
  const isUntimed = [one, other].some(({ atMs }) => atMs === undefined || atMs === UNDATED_AT_MS);
  return isUntimed ? shareAmount(one, other) : timeApartMs(one, other) <= TIME_TOLERANCE_MS;
}

/** Whether the ids show that two entries with one number are two orders. */
export function areDistinctById(one: LedgerEntry, other: LedgerEntry): boolean {
  if (!haveDifferentIds(one, other)) return false;
  if ([one, other].some((entry) => entry.namesakeId !== undefined || isDeleted(entry))) return true;
  return !hasNumberForId(one, other) && replacedOf(one, other) === undefined;
}

/** Whether an order with this id was ever stored in the entry. Earlier releases merged orders with one number. */
export function hasHadId({ events }: LedgerEntry, internalId: string | undefined): boolean {
  return events.some(({ metadata }) => internalIdIn(metadata) === internalId);
}

export function haveDifferentIds(one: LedgerEntry, other: LedgerEntry): boolean {
  const areKnown = one.internalId !== undefined && other.internalId !== undefined;
  return areKnown && one.source === other.source && one.internalId !== other.internalId;
}

/**
 * Returns the entry that the other one seems to replace. A bulk editor deletes an order, and creates an equal one with a
 * higher id. No file reports the deletion, so both would count for ever.
 */
export function replacedOf(one: LedgerEntry, other: LedgerEntry): LedgerEntry | undefined {
  const [older, newer] = isLaterId(other.internalId, one.internalId) ? [one, other] : [other, one];
  const haveCoexisted = (older.asOfMs ?? 0) >= (newer.asOfMs ?? Number.POSITIVE_INFINITY);
  const areEqual = timeApartMs(one, other) <= TIME_TOLERANCE_MS && isSameMoney(one.amount, other.amount);
  return older.entrance === 'file' && !haveCoexisted && areEqual ? older : undefined;
}

export function isLaterId(id: string | undefined, than: string | undefined): boolean {
  if (id === undefined || than === undefined) return false;
  return id.length === than.length ? id > than : id.length > than.length;
}

/** Whether one id may only be the order's number. Some exports have nothing else in the column `order_id`. */
function hasNumberForId(one: LedgerEntry, other: LedgerEntry): boolean {
  const isNumber = ({ internalId, key = '', entrance, events }: LedgerEntry) =>
    internalId === internalIdReference(key) &&
    (entrance === 'file' || events.findLast(({ metadata }) => internalIdIn(metadata))?.isImported === true);
  const isOneExport =
    one.asOfMs !== undefined && one.asOfMs === other.asOfMs && one.entrance === other.entrance;
  return !isOneExport && [one, other].some(isNumber) && timeApartMs(one, other) <= ZONE_DIFFERENCE_MS_MAX;
}
