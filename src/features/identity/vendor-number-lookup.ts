import type { Coverage } from '../../core/customer-queries.js';
import type { CallContext } from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import { defineBuiltInIndex, reservedIndex, withKeyRows } from '../../core/model/define-index.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { customer } from '../../core/shop/customer.js';
import type { Identifier } from '../../core/shop/people.js';
import { plainNumber } from '../../core/shop/profile/lists/shopify-ids.js';
import {
  type ImportedNumber,
  importedNumberOf,
  NUMBERED_EVENTS,
  numberKindOf,
  type VendorNumber,
  vendorNumber,
} from '../../core/shop/vendor-customer-numbers.js';
import { shortSha256 } from '../../lib/binary/sha256.js';
import { findPage, type HolderSearch } from '../base/find-customers-by-index.js';
import { findAll } from '../base/reserved-streams.js';
import type { CustomerIdentity } from './customer-identities.js';
import type { IdentityServices } from './services.js';

const SEPARATOR = '\t';

/** Finds the customers under which an import has stored a vendor's number. */
export const numbersIndex = withKeyRows(
  reservedIndex(
    defineBuiltInIndex({
      name: 'numbers',
      version: 1,
      of: customer,
      eventKeys(event) {
        const imported = importedNumberOf(event);
        return imported === undefined ? [] : [prefixOf(imported) + imported.origin];
      },
      events: NUMBERED_EVENTS,
    }),
  ),
);

export interface NumberedCustomer extends ImportedNumber {
  readonly customerId: string;
}

export function identifierOf(number: VendorNumber): Identifier | undefined {
  const kind = numberKindOf(number, shortSha256);
  return kind === undefined ? undefined : { kind, value: number.number };
}

/** Returns the numbers that a customer has as identifiers. */
export function vendorNumbersOf({ identifiers }: CustomerIdentity): VendorNumber[] {
  return identifiers.flatMap(({ kind, value }) => {
    const vendor = kind.split('-')[0]!;
    const number = vendorNumber(vendor, kind.slice(vendor.length + 1), plainNumber(value));
    return identifierOf(number)?.kind === kind ? number : [];
  });
}

/** Yields the entries of one number, or all of them in the order of their numbers. @throws UNAVAILABLE */
export async function* numberedCustomers(
  services: IdentityServices,
  wanted: VendorNumber | undefined,
  context: CallContext,
): AsyncIterable<NumberedCustomer> {
  if (!services.model.indexes.includes(numbersIndex)) return;
  const keys = wanted === undefined ? {} : { prefix: prefixOf(wanted) };
  for await (const { customerId, key } of findAll(services.streams.calls, numbersIndex.name, keys, context)) {
    const [vendor = '', shop = '', number = '', origin] = String(key).split(SEPARATOR);
    yield { customerId, vendor, shop, number, origin: origin as ImportedNumber['origin'] };
  }
}

/**
 * Returns the customers that an imported number proves to be its account. A list has the account's own address. A sale may
 * have had a contact, so it counts only if the number and its customer have no other.
 */
export async function customersOfNumber(
  services: IdentityServices,
  wanted: VendorNumber,
  context: CallContext,
  coverage: Coverage = 'complete',
): Promise<Pick<HolderSearch, 'customerIds' | 'missing'>> {
  if (!services.model.indexes.includes(numbersIndex)) return { customerIds: [] };
  // Search for whole keys, because a prefix makes every partition scan its store.
  const find = (origin: ImportedNumber['origin']) => {
    const keys = { equals: prefixOf(wanted) + origin };
    const request = {
      index: numbersIndex.name,
      keys,
      limit: LIMITS.pageItemsMax,
      pageToken: '',
      isDescending: false,
    };
    return findPage(services.streams.calls, coverage, request, context);
  };
  const [list, sale] = await Promise.all([find('list'), find('sale')]);
  const missing = list.missing ?? sale.missing;
  if (list.customers.length > 0 || sale.customers.length !== 1 || missing !== undefined)
    return { customerIds: list.customers.map(({ customerId }) => customerId), missing };
  const { customerId } = sale.customers[0]!;
  const isRival = (other: ImportedNumber) =>
    other.origin !== 'contact' &&
    other.vendor === wanted.vendor &&
    other.shop === wanted.shop &&
    other.number !== wanted.number;
  return { customerIds: (await numbersOf(services, customerId, context)).some(isRival) ? [] : [customerId] };
}

/** Reads a customer's numbers from its events. */
export async function numbersOf(
  { streams, model }: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<(ImportedNumber & { readonly atMs: number })[]> {
  if (!model.aggregates.some(({ type }) => type === customer.type)) return [];
  const numbers = new Map<string, ImportedNumber & { atMs: number }>();
  for await (const event of streams.events(customerId, customer, context)) {
    const imported = importedNumberOf({ type: event.type, metadata: metadataOf(event) });
    if (imported)
      numbers.set(prefixOf(imported) + imported.origin, { ...imported, atMs: event.occurredAtMs });
  }
  return [...numbers.values()];
}

function prefixOf({ vendor, shop, number }: VendorNumber): string {
  return [vendor, shop, number, ''].join(SEPARATOR);
}
