/** Names that find a sale under any buyer. Suppressions are stored under their digests, so the forms cannot change. */
import { isAdHoc, isCharge, type LedgerEntry, referenceName } from './claim.js';
import { entriesOf } from './draft.js';
import { internalIdIn, isUnique, timesOf } from './evidence.js';
import type { Report } from './report.js';
import { placesOrder } from './same-order.js';
import { type SearchKeys, spellingsOf } from './search-keys.js';

/** Tables round times to the minute. */
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/** Returns the name of a source's order or of a provider's payment. Other claims have none. */
export function saleNameOf(entry: LedgerEntry): string | undefined {
  return (isCharge(entry) ? paymentNamesOf(entry) : orderNamesOf(entry))[0];
}

/** Names an order by the shop's internal id, which is all that its deletion says. */
export function internalIdNameOf(
  { source, shop = '' }: Pick<Report, 'source' | 'shop'>,
  reference: string,
): string {
  return JSON.stringify(['order-id', reference, source, shop]);
}

/** Returns the name of the order or payment that a report is about. */
export function reportedSaleOf(report: Report): string | undefined {
  return saleNameOf(mainEntryOf(report));
}

/** Returns the names to suppress when the claim's holder is removed. */
export function namesToSuppress(entry: LedgerEntry): string[] {
  const names = [...orderNamesOf(entry), ...paymentNamesOf(entry)];
  return placesOrder(entry) ? [...names, ...mentionNamesOf(entry, 0), ...numberNamesOf(entry)] : names;
}

/** Returns the names whose suppression keeps the report out. A charge also stays out with the order that it pays. */
export function namesToCheck(report: Report): string[] {
  const main = mainEntryOf(report);
  if (isCharge(main))
    return [...paymentNamesOf(main), ...mentionNamesOf(main, 0), ...mentionNamesOf(main, 1)];
  const id = internalIdIn(main.line.metadata);
  return [...orderNamesOf(main), ...(id === undefined ? [] : [internalIdNameOf(main, id)])];
}

/**
 * Returns the names of the orders that a payment mentions. A number alone may be another shop's, so their suppression only
 * keeps a late payment from bringing its payer back.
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

/** Whether two names are of one order, even if a file had the shop's local time. */
export function mayBeSameOrder(one: string | undefined, other: string): boolean {
  const [parts, otherParts] = [one ?? '[]', other].map((name) => JSON.parse(name) as unknown[]) as [
    unknown[],
    unknown[],
  ];
  const distanceMs = Math.abs(Number(parts.pop()) - Number(otherParts.pop())) * MINUTE_MS;
  return distanceMs <= DAY_MS && String(parts) === String(otherParts);
}

export function isSaleName(text: string): boolean {
  try {
    const [kind, id] = JSON.parse(text);
    return (kind === 'order' || kind === 'payment') && typeof id === 'string' && id !== '';
  } catch {
    return false;
  }
}

function mainEntryOf(report: Report): LedgerEntry {
  return entriesOf(report, { customerId: '', nowMs: 0 })[0]!;
}

/** A source may number each customer's orders from one, so the time is part of the name. */
function orderNamesOf(entry: LedgerEntry): string[] {
  const { source, shop = '', key, atMs, entrance, line } = entry;
  if (!placesOrder(entry) || isAdHoc(entry) || entrance === 'tracking') return [];
  return timesOf(atMs, line.metadata).map((timeMs) =>
    JSON.stringify(['order', key, source, shop, Math.floor(timeMs / MINUTE_MS)]),
  );
}

function paymentNamesOf(entry: LedgerEntry): string[] {
  return entry.references
    .filter(isUnique)
    .map((reference) => JSON.stringify(['payment', referenceName(entry, reference)]));
}

function numberNamesOf({ numbers }: LedgerEntry): string[] {
  return numbers.map((number) => JSON.stringify(['number', number]));
}

/** An order's number, amount and day are what a charge repeats of it. */
function mentionNamesOf({ numbers, amount, atMs }: LedgerEntry, daysEarlier: number): string[] {
  if (amount === undefined || atMs === undefined) return [];
  const day = Math.floor(atMs / DAY_MS) - daysEarlier;
  return numbers.map((number) => JSON.stringify(['paid', number, amount.currency, amount.amountMinor, day]));
}
