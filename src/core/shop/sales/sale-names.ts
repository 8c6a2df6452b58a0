/** Names that find a sale under any buyer. Suppressions are stored under their digests, so the forms cannot change. */
import { type Claim, isCharge, isLoose, referenceName } from './claim.js';
import { claimsOf } from './draft.js';
import { internalIdIn, isUnique, timesOf } from './evidence.js';
import type { Report } from './report.js';
import { isHead } from './same-order.js';

/** Tables round times to the minute. */
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/** Returns the name of a source's order or of a provider's payment. Other claims have none. */
export function saleNameOf(claim: Claim): string | undefined {
  return (isCharge(claim) ? paymentNamesOf(claim) : orderNamesOf(claim))[0];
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
  return saleNameOf(headOf(report));
}

/** Returns the names to suppress when the claim's holder is removed. */
export function namesToSuppress(claim: Claim): string[] {
  const names = [...orderNamesOf(claim), ...paymentNamesOf(claim)];
  return isHead(claim) ? [...names, ...mentionNamesOf(claim, 0), ...numberNamesOf(claim)] : names;
}

/** Returns the names whose suppression keeps the report out. A charge also stays out with the order that it pays. */
export function namesToCheck(report: Report): string[] {
  const head = headOf(report);
  if (isCharge(head))
    return [...paymentNamesOf(head), ...mentionNamesOf(head, 0), ...mentionNamesOf(head, 1)];
  const id = internalIdIn(head.line.metadata);
  return [...orderNamesOf(head), ...(id === undefined ? [] : [internalIdNameOf(head, id)])];
}

/**
 * Returns the names of the orders that a payment mentions. A number alone may be another shop's, so their suppression only
 * keeps a late payment from bringing its payer back.
 */
export function namesOfPaidOrders(report: Report): string[] {
  const head = headOf(report);
  return isCharge(head) ? numberNamesOf(head) : [];
}

/** Returns the keys under which the indexes `order` and `payment` have the holders of a named sale. */
export function searchKeysOfSale(name: string): { orders: string[]; payments: string[] } {
  const [kind, id] = JSON.parse(name) as [string, string];
  return kind === 'order'
    ? { orders: [id, `#${id}`], payments: [] }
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

function headOf(report: Report): Claim {
  return claimsOf(report, { customerId: '', nowMs: 0 })[0]!;
}

/** A source may number each customer's orders from one, so the time is part of the name. */
function orderNamesOf(claim: Claim): string[] {
  const { source, shop = '', key, atMs, entrance, line } = claim;
  if (!isHead(claim) || isLoose(claim) || entrance === 'tracking') return [];
  return timesOf(atMs, line.metadata).map((timeMs) =>
    JSON.stringify(['order', key, source, shop, Math.floor(timeMs / MINUTE_MS)]),
  );
}

function paymentNamesOf(claim: Claim): string[] {
  return claim.references
    .filter(isUnique)
    .map((reference) => JSON.stringify(['payment', referenceName(claim, reference)]));
}

function numberNamesOf({ numbers }: Claim): string[] {
  return numbers.map((number) => JSON.stringify(['number', number]));
}

/** An order's number, amount and day are what a charge repeats of it. */
function mentionNamesOf({ numbers, amount, atMs }: Claim, daysEarlier: number): string[] {
  if (amount === undefined || atMs === undefined) return [];
  const day = Math.floor(atMs / DAY_MS) - daysEarlier;
  return numbers.map((number) => JSON.stringify(['paid', number, amount.currency, amount.amountMinor, day]));
}
