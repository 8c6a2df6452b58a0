import type { Key } from '../core/model/view-types.js';
import type { CustomerState } from '../core/shop/customer-state.js';
import type { CallOptions, LookupOutcome } from './call-types.js';

/** A range of keys. Keys sort as numbers, then texts, then lists. `{}` selects all. */
export interface KeyRange {
  /** Texts that begin with this text, or lists that begin with the items of this list. */
  prefix?: Key | undefined;
  /** The lower bound, inclusive. */
  from?: Key | undefined;
  /** The upper bound, exclusive. */
  to?: Key | undefined;
}

export interface PageOptions extends CallOptions {
  /** The most items to return. Default: all. */
  limit?: number | undefined;
  /** The `nextPageToken` of an earlier result, to continue after it. */
  pageToken?: string | undefined;
}

export interface KeysOptions extends PageOptions {
  /** Highest key first. Default false. */
  descending?: boolean | undefined;
}

export interface StatesOption {
  /** Look up the states as well, as `getMany` does: those of the index's aggregate, or of `customer` for `list`. */
  states: true;
}

/** A result that is fetched page by page as it is iterated, so it may be long. Iterate it once. */
export interface Pages<Item> extends AsyncIterable<Item> {
  /** Collects all items. Set a `limit` if there may be many. */
  toArray(): Promise<Item[]>;
  /**
   * The `pageToken` to continue with, set once all items up to the `limit` are taken. Undefined if there are no more.
   */
  readonly nextPageToken: string | undefined;
}

export interface FoundCustomer {
  customerId: string;
  /** The key that matched. Undefined for `list`. */
  key: Key | undefined;
}

/** Has the state only if `status` is `found`, because the customer may have been removed in the meantime. */
export type FoundState<State> = FoundCustomer & LookupOutcome<State>;

/** The fields of an index definition that the client needs. Calls also accept the name alone. */
export interface NamedIndex<State, Sum = number | undefined> {
  readonly name: string;
  readonly aggregateType: string;
  readonly '~state'?: State;
  readonly '~total'?: { readonly sum: Sum };
}

/** The total of one key in an index. */
export interface IndexTotal<Sum = number | undefined> {
  key: Key;
  /** The number of customers that have the key. */
  customers: number;
  /** The sum of their amounts. Undefined unless the index has `amounts`. */
  sum: Sum;
}

/** The indexes of the built-in `customer`. */
export type BuiltInIndexName = 'email' | 'phone' | 'tag' | 'order' | 'payment' | 'last-order' | 'name';

/** Like `NamedIndex`, for a projection. */
export interface NamedProjection<Total> {
  readonly kind: 'projection';
  readonly name: string;
  readonly initial?: Total;
}

/** Reads the totals of a projection. */
export interface ProjectionClient<Total> {
  /** Resolves with undefined if no event has counted for the key, or its total was dropped. */
  get(key: Key, options?: CallOptions): Promise<Total | undefined>;
  /** Lists totals in key order. Without `keys`, it lists all. */
  list(keys?: Key | KeyRange, options?: KeysOptions): Pages<{ key: Key; value: Total }>;
}

export interface CustomerQueries {
  /**
   * Finds customers by an index, in key order: `find('email', 'ana@example.com')`. It sees the caller's earlier
   * appends.
   * @param index its definition, or its name
   * @param keys one key, or a range
   * @throws FOLD_FAILED if an index of your model has left out a customer
   */
  find<State = CustomerState>(
    index: BuiltInIndexName,
    keys: Key | KeyRange,
    options: KeysOptions & StatesOption,
  ): Pages<FoundState<State>>;
  find<State>(
    index: NamedIndex<State> | string,
    keys: Key | KeyRange,
    options: KeysOptions & StatesOption,
  ): Pages<FoundState<State>>;
  find(
    index: NamedIndex<unknown> | string,
    keys: Key | KeyRange,
    options?: KeysOptions,
  ): Pages<FoundCustomer>;
  /**
   * Counts the customers of each key in an index, and sums their amounts, in key order: `totals('tag', 'vip')`. A key
   * without customers is omitted. It sees the caller's earlier appends.
   * @param index its definition, or its name
   * @param keys one key, or a range. Default: all.
   * @throws FOLD_FAILED if the index has left out a customer, or a sum is no safe integer
   */
  totals<Sum = number | undefined>(
    index: NamedIndex<unknown, Sum> | string,
    keys?: Key | KeyRange,
    options?: KeysOptions,
  ): Pages<IndexTotal<Sum>>;
  /** Lists all customers, in a stable order. */
  list<State>(options: PageOptions & StatesOption): Pages<FoundState<State>>;
  list(options?: PageOptions): Pages<FoundCustomer>;
}
