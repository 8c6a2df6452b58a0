/**
 * Names that identify a sale, whoever its buyer is. When a person is removed, the names of their sales are suppressed,
 * so that later reports cannot bring the sales back. Hashes of the names are stored, so their forms must not change.
 *
 * - An order is named by its source, shop, number and minute of placement. Another buyer's order with that name is
 *   still stored if the two have different internal ids.
 * - The shop's internal id keeps an order out under any number and date. An id of fewer than seven digits needs the
 *   same number or minute too.
 * - In an unnamed WooCommerce shop, the id needs the same minute or site. Without a site, number and total are enough.
 * - A charge that was never stored stays out if it names a removed order, has its amount, and was made on the order's
 *   day or the next.
 */
import { hasUniqueNumbers, vendorOf } from '../vendors.js';
import { isAdHoc, isCharge, type LedgerEntry, referenceName } from './ledger-entry.js';
import { placesOrder } from './match-orders.js';
import { areDistinctById, hasHadId, isSameById } from './order-identity.js';
import { internalIdIn, internalIdReference, isUnique, timesOf } from './payment-references.js';
import type { Report } from './report.js';
import { entriesOf } from './report-draft.js';
import { type SearchKeys, spellingsOf } from './search-keys.js';

/** Names have times in whole minutes, because CSV exports round to the minute. */
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/** Returns the name of a source's order or of a provider's payment. Other entries have none. */
export function saleNameOf(entry: LedgerEntry): string | undefined {
  return (isCharge(entry) ? paymentNamesOf(entry) : orderNamesOf(entry))[0];
}

/** Names an order by the shop's internal id. The webhook for a deleted order has only that id. */
export function internalIdNameOf(
  { source, shop = '' }: Pick<Report, 'source' | 'shop'>,
  reference: string,
): string {
  return JSON.stringify(['order-id', reference, source, shop]);
}

/** Names a removed person's order by the shop's internal id. It also shows that the order's deletion is harmless. */
export function removedIdNameOf(
  { source, shop = '' }: Pick<Report, 'source' | 'shop'>,
  reference: string,
): string {
  return JSON.stringify(['removed-order-id', reference, source, shop]);
}

/**
 * Returns the names of which one must be suppressed, besides `removedIdNameOf`, to show that an order is a removed one.
 * None is needed for a long id within one shop. Two unnamed shops may use one id, and a short one may be a row number.
 */
export function namesConfirmingId(
  entry: LedgerEntry,
  reference: string,
  use: 'suppress' | 'check',
): string[] {
  const { source, shop = '', atMs = 0 } = entry;
  const timed = JSON.stringify([
    'removed-order-id-at',
    reference,
    source,
    shop,
    Math.floor(atMs / MINUTE_MS),
  ]);
  if (shop === '' && !hasUniqueNumbers(vendorOf(source)))
    return [timed, ...untimedNamesOf(entry, reference, use)];
  return isUnique(reference) ? [] : [timed, ...numberNamesOf(entry)];
}

/** Names a redated order of an unnamed shop. The site decides if both records have one, and else the number and total. */
function untimedNamesOf(
  { source, key, amount, line }: LedgerEntry,
  reference: string,
  use: 'suppress' | 'check',
): string[] {
  const site = line.metadata?.site;
  const byTotal = (hadSite: boolean) =>
    JSON.stringify([
      'removed-order-id-total',
      reference,
      source,
      key,
      amount?.currency,
      amount?.amountMinor,
      hadSite,
    ]);
  if (site === undefined) return use === 'suppress' ? [byTotal(false)] : [byTotal(false), byTotal(true)];
  return [JSON.stringify(['removed-order-id-site', reference, source, site]), byTotal(use === 'suppress')];
}

/** Whether an order surely has its internal id. Some exports have only the number in the column `order_id`. */
export function hasOwnId({ internalId: id, key = '', entrance }: LedgerEntry): boolean {
  return id !== undefined && (entrance !== 'file' || id !== internalIdReference(key));
}

/** Returns the name which records that the removed order with this name had an internal id. */
export function identifiedNameOf(orderName: string): string {
  return orderName.replace('["', '["identified-');
}

export function orderNameOf(
  { key, source, shop = '' }: Pick<LedgerEntry, 'key'> & Pick<Report, 'source' | 'shop'>,
  timeMs: number,
): string {
  return JSON.stringify(['order', key, source, shop, Math.floor(timeMs / MINUTE_MS)]);
}

/** Returns the name of the order or payment that a report is about. */
export function reportedSaleOf(report: Report): string | undefined {
  return saleNameOf(mainEntryOf(report));
}

/** Returns the names to suppress when the entry's holder is removed. */
export function namesToSuppress(entry: LedgerEntry): string[] {
  const names = [...orderNamesOf(entry), ...paymentNamesOf(entry)];
  if (!placesOrder(entry)) return names;
  const identified = hasOwnId(entry) ? orderNamesOf(entry).map(identifiedNameOf) : [];
  return [
    ...names,
    ...mentionNamesOf(entry, 0),
    ...numberNamesOf(entry),
    ...removedIdNamesOf(entry),
    ...identified,
  ];
}

/** Returns the names that keep an order out under another number or date. */
export function removedIdNamesOf(entry: LedgerEntry): string[] {
  const id = internalIdIn(entry.line.metadata);
  return id === undefined ? [] : [removedIdNameOf(entry, id), ...namesConfirmingId(entry, id, 'suppress')];
}

/** Returns a sale's names apart from its internal id. For a charge, they include the order that it pays. */
export function namesToCheck(main: LedgerEntry): string[] {
  return isCharge(main)
    ? [...paymentNamesOf(main), ...mentionNamesOf(main, 0), ...mentionNamesOf(main, 1)]
    : orderNamesOf(main);
}

/**
 * Returns names for the order numbers that a payment mentions. Another shop may use the same number, so a suppressed
 * one does not drop the payment. It only keeps the payment from bringing a removed payer back.
 */
export function namesOfPaidOrders(report: Report): string[] {
  const main = mainEntryOf(report);
  return isCharge(main) ? numberNamesOf(main) : [];
}

/** Returns the keys under which the indexes `order` and `payment` have the holders of a named sale. */
export function searchKeysOfSale(name: string): SearchKeys {
  const [kind, id] = JSON.parse(name) as [string, string];
  return kind === 'order'
    ? { orders: spellingsOf(id), payments: [] }
    : { orders: [], payments: id.split(' ').slice(0, 1) };
}

/** Whether two names may be of one order. Their times may differ by a day, because a file may use the shop's time zone. */
export function mayBeSameOrder(one: string | undefined, other: string): boolean {
  const [parts, otherParts] = [one ?? '[]', other].map((name) => JSON.parse(name) as unknown[]) as [
    unknown[],
    unknown[],
  ];
  const distanceMs = Math.abs(Number(parts.pop()) - Number(otherParts.pop())) * MINUTE_MS;
  return distanceMs <= DAY_MS && String(parts) === String(otherParts);
}

/** Whether a stored entry may be the order that its shop has anonymised. */
export function mayBeAnonymised(stored: LedgerEntry, anonymised: LedgerEntry): boolean {
  if (isSameById(stored, anonymised)) return true;
  const isNamesake = areDistinctById(stored, anonymised) && !hasHadId(stored, anonymised.internalId);
  return !isNamesake && mayBeSameOrder(saleNameOf(stored), saleNameOf(anonymised)!);
}

export function isSaleName(text: string): boolean {
  try {
    const [kind, id] = JSON.parse(text);
    return (kind === 'order' || kind === 'payment') && typeof id === 'string' && id !== '';
  } catch {
    return false;
  }
}

export function mainEntryOf(report: Report): LedgerEntry {
  return entriesOf(report, { customerId: '', nowMs: 0 })[0]!;
}

/** Returns an order's names. They include its time, because a source may number each customer's orders from one. */
function orderNamesOf(entry: LedgerEntry): string[] {
  const { atMs, entrance, line } = entry;
  if (!placesOrder(entry) || isAdHoc(entry) || entrance === 'tracking') return [];
  return timesOf(atMs, line.metadata).map((timeMs) => orderNameOf(entry, timeMs));
}

function paymentNamesOf(entry: LedgerEntry): string[] {
  return entry.references
    .filter(isUnique)
    .map((reference) => JSON.stringify(['payment', referenceName(entry, reference)]));
}

function numberNamesOf({ numbers }: LedgerEntry): string[] {
  return numbers.map((number) => JSON.stringify(['number', number]));
}

/** Returns names made of order number, amount and day, which an order and its charge have in common. */
function mentionNamesOf({ numbers, amount, atMs }: LedgerEntry, daysEarlier: number): string[] {
  if (amount === undefined || atMs === undefined) return [];
  const day = Math.floor(atMs / DAY_MS) - daysEarlier;
  return numbers.map((number) => JSON.stringify(['paid', number, amount.currency, amount.amountMinor, day]));
}
