import type { Coverage, FindPage, FindRequest } from '../../core/customer-queries.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { isModelFault } from '../../core/model/model-fault.js';
import type { Identifier } from '../../core/shop/people.js';
import { paymentKeys } from '../../core/shop/sales/payment-references.js';
import type { Report } from '../../core/shop/sales/report.js';
import { type SearchKeys, searchKeysOf } from '../../core/shop/sales/search-keys.js';
import { emailSpellings } from '../../lib/network/email-spellings.js';
import type { FeatureCalls } from './reserved-streams.js';

/**
 * Other customers with a report's order number or payment id that are compared with it. Past this limit, the answer has
 * the warning `common-id`.
 */
export const HOLDERS_PER_KEY_MAX = 32;

interface SearchParts {
  readonly calls: Pick<FeatureCalls, 'find' | 'findReachable'>;
  readonly model: Model;
}

export interface HolderSearch {
  readonly customerIds: readonly string[];
  readonly lacksIndex: boolean;
  readonly hasMore: boolean;
  /** The failure of a partition that the search has left out. */
  readonly missing?: RingfoldError | undefined;
}

export const NO_SEARCH: HolderSearch = { customerIds: [], lacksIndex: false, hasMore: false };

/** Finds the customers who may have a part of the report's sale. @throws UNAVAILABLE while an index is being built */
export function searchHolders(
  parts: SearchParts,
  report: Report,
  context: CallContext,
  coverage?: Coverage,
): Promise<HolderSearch> {
  return searchSale(parts, searchKeysOf(report), context, coverage);
}

/** As `searchHolders`, by the keys of the indexes `order` and `payment`. */
export function searchSale(
  parts: SearchParts,
  { orders, payments }: SearchKeys,
  context: CallContext,
  coverage?: Coverage,
): Promise<HolderSearch> {
  return search(
    parts,
    [
      ...orders.map((equals) => ({ index: 'order', equals })),
      ...payments.map((equals) => ({ index: 'payment', equals })),
    ],
    context,
    coverage,
  );
}

/** Finds the customers who have a provider's payment. @throws as `searchHolders` */
export function searchPayers(
  parts: SearchParts,
  paymentId: string,
  context: CallContext,
): Promise<HolderSearch> {
  const wanted = paymentKeys([paymentId], [], undefined).map((equals) => ({ index: 'payment', equals }));
  return search(parts, wanted, context);
}

async function search(
  parts: SearchParts,
  wanted: readonly { index: string; equals: string }[],
  context: CallContext,
  coverage: Coverage = 'complete',
): Promise<HolderSearch> {
  const pages = await Promise.all(
    wanted
      .filter(({ index }) => hasBuiltInIndex(parts, index))
      .map(({ index, equals }) =>
        findPage(
          parts.calls,
          coverage,
          { index, keys: { equals }, limit: HOLDERS_PER_KEY_MAX, pageToken: '', isDescending: false },
          context,
        ),
      ),
  );
  return {
    customerIds: pages.flatMap(({ customers }) => customers.map(({ customerId }) => customerId)),
    lacksIndex: pages.length < wanted.length,
    hasMore: pages.some(({ nextPageToken }) => nextPageToken !== ''),
    missing: pages.find(({ missing }) => missing !== undefined)?.missing,
  };
}

/** Finds the reachable customers whose profiles have an email address or a phone number. @throws as `searchHolders` */
export async function searchProfiles(
  parts: SearchParts,
  { kind, value, spelling }: Identifier,
  countMax: number,
  context: CallContext,
): Promise<HolderSearch> {
  // A model's own index `email` may give each spelling of an address a key of its own.
  const keys = kind === 'email' ? emailSpellings(value, spelling) : [value];
  if (keys.length === 1) return await searchKey(parts, kind, value, countMax, context);
  const searches = await Promise.all(keys.map((key) => searchKey(parts, kind, key, countMax, context)));
  return {
    customerIds: [...new Set(searches.flatMap(({ customerIds }) => customerIds))],
    lacksIndex: searches.some(({ lacksIndex }) => lacksIndex),
    hasMore: searches.some(({ hasMore }) => hasMore),
    missing: searches.find(({ missing }) => missing !== undefined)?.missing,
  };
}

async function searchKey(
  parts: SearchParts,
  index: string,
  equals: string,
  countMax: number,
  context: CallContext,
): Promise<HolderSearch> {
  if (!hasBuiltInIndex(parts, index)) return { ...NO_SEARCH, lacksIndex: true };
  const customerIds: string[] = [];
  let missing: RingfoldError | undefined;
  let pageToken = '';
  do {
    // Nearly all addresses have one customer, and a small page is cheaper.
    const limit =
      pageToken === '' ? HOLDERS_PER_KEY_MAX : Math.min(LIMITS.pageItemsMax, countMax - customerIds.length);
    const request = { index, keys: { equals }, limit, pageToken, isDescending: false };
    const page = await parts.calls.findReachable(request, context);
    customerIds.push(...page.customers.map(({ customerId }) => customerId));
    missing ??= page.missing;
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && customerIds.length < countMax);
  return { customerIds, lacksIndex: false, hasMore: pageToken !== '', missing };
}

export function findPage(
  calls: SearchParts['calls'],
  coverage: Coverage,
  request: FindRequest,
  context: CallContext,
): Promise<FindPage & Pick<HolderSearch, 'missing'>> {
  return coverage === 'complete' ? calls.find(request, context) : calls.findReachable(request, context);
}

/** Whether a step has failed because a partition cannot serve it at the moment. */
export function isUnreachable(thrown: unknown): thrown is RingfoldError {
  return thrown instanceof RingfoldError && thrown.retryable && !isModelFault(thrown);
}

/**
 * Whether the built-in index of this name is in use. A custom index of the same name is ignored, because it may have
 * any keys.
 */
export function hasBuiltInIndex({ model }: Pick<SearchParts, 'model'>, name: string): boolean {
  return model.indexes.some((index) => index.name === name && isBuiltInViewVersion(index.version));
}
