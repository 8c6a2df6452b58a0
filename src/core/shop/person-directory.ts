/** The list of persons and the search, in domain types. */
import type { Key } from '../model/view-types.js';
import type { Traits } from './trait-values.js';

export const PERSON_SORTS = ['id', 'paid', 'ordered', 'orders', 'last-order', 'net-sales'] as const;
export type PersonSort = (typeof PERSON_SORTS)[number];

export const CURRENCY_CODE = /^[A-Z]{3}$/;

export interface ListPersonsRequest {
  /** Undefined: all persons. */
  readonly segment?: string;
  readonly sort: PersonSort;
  readonly descending: boolean;
  /** The currency for `net-sales`, `paid` and `ordered`. Undefined: the most frequent. */
  readonly currency?: string;
  /** Counts again, even if the last count is recent. */
  readonly recount: boolean;
  /** If true, a call during the first count returns the persons found so far. Otherwise it fails with UNAVAILABLE. */
  readonly partial: boolean;
  readonly limit: number;
  /** Undefined for the first page. */
  readonly pageToken?: string;
}

export interface ListedSpend {
  readonly currency: string;
  /** The total of the orders, less cancellations. */
  readonly orderedMinor: number;
  /** The payments, less refunds. */
  readonly paidMinor: number;
  /** The net sales of all orders. Absent if the person has refunds and the orders cannot be read in full. */
  readonly netSalesMinor?: number;
}

/** A row of the list. It is plain JSON, because HTTP sends it unchanged and the console sorts such rows too. */
export interface ListedPerson {
  readonly id: string;
  readonly customerIds: readonly string[];
  readonly name?: string;
  readonly email?: string;
  readonly phone?: string;
  readonly traits?: Traits;
  /** The time of the latest event of the built-in `activity`, in the format of `momentText`. */
  readonly lastSeenAt?: string;
  /** Only a device or browser is known. */
  readonly anonymous?: boolean;
  /** The state cannot be computed. */
  readonly unreadable?: boolean;
  /** Placed orders. Only the built-in customer has this field and the next two. */
  readonly orders?: number;
  /** In the format of `momentText`. */
  readonly lastOrderAt?: string;
  readonly spend?: readonly ListedSpend[];
}

export interface PersonPage {
  readonly persons: readonly ListedPerson[];
  /** Undefined on the last page, and on a partial one. */
  readonly nextPageToken?: string;
  /** The persons in all pages. */
  readonly count: number;
  /** When the persons were counted and sorted. Undefined on a partial page. */
  readonly countedAtMs?: number;
  /** The progress of a count that is running. */
  readonly countingPercent?: number;
  /** The currencies of the persons' amounts, the most frequent first. */
  readonly currencies: readonly string[];
  /** The currency that amounts are sorted by. */
  readonly currency?: string;
}

export interface SearchRequest {
  /** An id, a key, the beginning of a key, or words of a name. */
  readonly text: string;
}

/** A match by id has neither an index nor a key. */
export interface SearchMatch {
  readonly customerId: string;
  readonly aggregate: string;
  readonly index?: string;
  readonly key?: Key;
}

export interface SearchResult {
  readonly customers: readonly SearchMatch[];
  readonly hasMore: boolean;
  /** Why the result may be incomplete. */
  readonly failures: readonly string[];
  /** The indexes that are still being built. */
  readonly building: readonly string[];
  /** How far one of them is in the whole cluster, such as `42 %, about 3 min left`. Absent if that is not known. */
  readonly buildProgress?: string | undefined;
}
