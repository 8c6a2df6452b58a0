import type { CustomerState } from '../core/model/customer-state.js';
import type { Key } from '../core/model/derived.js';
import type { CallOptions, LookupOutcome } from './call-types.js';

/** A part of all keys, in their order: numbers, then texts, then lists. `{}` is all of them. */
export interface KeyRange {
  /** Texts that begin with this one, or lists that begin with the members of this one. */
  prefix?: Key | undefined;
  /** From this key on. */
  from?: Key | undefined;
  /** Up to this key, and without it. */
  to?: Key | undefined;
}

export interface PageOptions extends CallOptions {
  /** How many at most. Default: all. */
  limit?: number | undefined;
  /** Goes on after an earlier answer: its `nextPageToken`. */
  pageToken?: string | undefined;
}

export interface KeysOptions extends PageOptions {
  /** Highest key first. Default false. */
  descending?: boolean | undefined;
}

export interface StatesOption {
  /** Look up the states as well, as `getMany` does. */
  states: true;
}

/** Asked for page by page while it is iterated, so that it may be long. Iterate it once. */
export interface Pages<Item> extends AsyncIterable<Item> {
  /** All of it. Give a `limit` when there may be many. */
  toArray(): Promise<Item[]>;
  /** For `pageToken`, when all items up to the `limit` have been taken. Undefined: there were no more. */
  readonly nextPageToken: string | undefined;
}

export interface FoundCustomer {
  customerId: string;
  /** The key that it was found by; undefined without an index. */
  key: Key | undefined;
}

/** With the state when `status` is `found`: the customer may have been removed meanwhile. */
export type FoundState<State> = FoundCustomer & LookupOutcome<State>;

/** What a definition tells the client; a name alone will do. */
export interface NamedIndex<State> {
  readonly name: string;
  readonly aggregateType: string;
  readonly '~state'?: State;
}

/** The indexes of the built-in `customer`. */
export type BuiltInIndexName = 'email' | 'phone' | 'tag' | 'order' | 'last-order';

/** As `NamedIndex`. */
export interface NamedProjection<Total> {
  readonly kind: 'projection';
  readonly name: string;
  readonly initial?: Total;
}

/** What a projection has counted. */
export interface ProjectionClient<Total> {
  /** Undefined: no event has counted for the key, or its total was dropped. */
  get(key: Key, options?: CallOptions): Promise<Total | undefined>;
  /** In the order of the keys. Without `keys`, all. */
  list(keys?: Key | KeyRange, options?: KeysOptions): Pages<{ key: Key; value: Total }>;
}

export interface CustomerQueries {
  /**
   * Customers by the keys of an index, in the order of the keys: `find('email', 'ana@example.com')`. Whoever has appended
   * finds it.
   * @param index its definition, or its name
   * @param keys one key, or a range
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
  /** All customers, in an order that stays the same. */
  list<State>(options: PageOptions & StatesOption): Pages<FoundState<State>>;
  list(options?: PageOptions): Pages<FoundCustomer>;
}
