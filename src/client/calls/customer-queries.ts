import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { ExchangeResults } from '../../api/exchange.js';
import type { KeysRequest } from '../../core/customer-queries.js';
import { LIMITS } from '../../core/limits.js';
import { checkKey } from '../../core/model/ordered-key.js';
import type { Key, KeySelection } from '../../core/model/view-types.js';
import {
  checkedArguments,
  checkFieldNames,
  checkLimit,
  checkOneOf,
  checkOptionNames,
  checkText,
  invalid,
  shown,
} from '../check-arguments.js';
import type {
  FoundCustomer,
  FoundState,
  IndexTotal,
  KeyRange,
  KeysOptions,
  NamedIndex,
  Pages,
  ProjectionClient,
} from '../query-types.js';
import { type CallBounds, callBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import type { CalledMethod } from '../transport/connection.js';
import { callNode } from '../transport/owner-calls.js';
import { callShared } from '../transport/shared-calls.js';
import type { CallOptions, Client } from '../types.js';
import { CALL_OPTIONS } from './check-request.js';
import { parsedJson } from './json-bytes.js';

const LIST_OPTIONS = [...CALL_OPTIONS, 'limit', 'pageToken', 'states'];
const FIND_OPTIONS = [...LIST_OPTIONS, 'descending'];
const TOTALS_OPTIONS = [...CALL_OPTIONS, 'limit', 'pageToken', 'descending'];
/** The page size when states are requested. It is small, because a page's states are all in memory at once. */
const PAGE_STATES_MAX = 100;

type QueryKind = 'find' | 'readProjection' | 'readTotals';
type FindOptions = KeysOptions & { states?: boolean };

/** A page of results, and the token of the next page. */
interface Page<Item> {
  readonly items: readonly Item[];
  readonly nextPageToken: string;
}

/** Queries over all customers. Any node answers them, by asking the others. */
export class QueryClient {
  private readonly nodes: ClusterConnections;
  private readonly deadlineMs: number;
  private readonly getMany: Client['getMany'];

  constructor(nodes: ClusterConnections, deadlineMs: number, getMany: Client['getMany']) {
    this.nodes = nodes;
    this.deadlineMs = deadlineMs;
    this.getMany = getMany;
  }

  /** @param index undefined lists all customers */
  find(
    index: NamedIndex<unknown> | string | undefined,
    keys: Key | KeyRange,
    options: FindOptions,
  ): Pages<FoundCustomer | FoundState<unknown>> {
    const { name, aggregate, states, request, bounds } = checkedArguments(() => {
      checkOptionNames(options, index === undefined ? LIST_OPTIONS : FIND_OPTIONS);
      const { states = false } = options;
      checkOneOf(states, [true, false], 'states');
      const named = typeof index === 'object' ? index : { name: index, aggregateType: undefined };
      if (named.name !== undefined) checkText(named.name, 'the name of an index');
      return { name: named.name, aggregate: named.aggregateType, states, ...keysRequest(keys, options) };
    });
    const { find } = CUSTOMER_STORE_SERVICE;
    const pageItemsMax = states ? PAGE_STATES_MAX : LIMITS.pageItemsMax;
    return new PageReading(request, pageItemsMax, async (part) => {
      const encoded = find.requestSerialize({ index: name, ...part });
      const page = await this.call('find', find, encoded, part, bounds);
      const { customers, nextPageToken, aggregateType = aggregate } = page;
      if (!states) return { items: customers, nextPageToken };
      const ids = customers.map(({ customerId }) => customerId);
      const outcomes = await this.getMany(ids, { ...this.optionsWithin(bounds), aggregate: aggregateType });
      // Assign to the lookup's result, to keep the `toJSON` that it inherits.
      const items = customers.map((customer, at) => Object.assign(outcomes[at]!, customer));
      return { items, nextPageToken };
    });
  }

  totals(index: NamedIndex<unknown> | string, keys: Key | KeyRange, options: KeysOptions): Pages<IndexTotal> {
    const name = typeof index === 'object' ? index?.name : index;
    const { request, bounds } = checkedArguments(() => {
      checkOptionNames(options, TOTALS_OPTIONS);
      checkText(name, 'the name of an index');
      return keysRequest(keys, options);
    });
    const { readTotals } = CUSTOMER_STORE_SERVICE;
    return new PageReading(request, LIMITS.pageItemsMax, async (part) => {
      const encoded = readTotals.requestSerialize({ index: name, ...part });
      const { totals, nextPageToken } = await this.call('readTotals', readTotals, encoded, part, bounds);
      return { items: totals, nextPageToken };
    });
  }

  projection<Total>(name: string): ProjectionClient<Total> {
    const list = (keys: Key | KeyRange, options: KeysOptions) => {
      const { request, bounds } = checkedArguments(() => {
        checkOptionNames(options, TOTALS_OPTIONS);
        checkText(name, 'the name of a projection');
        return keysRequest(keys, options);
      });
      const { readProjection } = CUSTOMER_STORE_SERVICE;
      return new PageReading(request, LIMITS.pageItemsMax, async (part) => {
        const encoded = readProjection.requestSerialize({ projection: name, ...part });
        const page = await this.call('readProjection', readProjection, encoded, part, bounds);
        const items = page.entries.map(({ key, value }) => ({
          key,
          value: parsedJson(value, 'a total') as Total,
        }));
        return { items, nextPageToken: page.nextPageToken };
      });
    };
    return {
      get: async (key, options = {}) => {
        checkOptionNames(options, CALL_OPTIONS);
        const [found] = await list(checkKey(key), { ...options, limit: 1 }).toArray();
        return found?.value;
      },
      list: (keys = {}, options = {}) => list(keys, options),
    };
  }

  private call<Kind extends QueryKind>(
    kind: Kind,
    method: CalledMethod<ExchangeResults[Kind]>,
    request: Buffer,
    { keys }: KeysRequest,
    bounds: CallBounds,
  ): Promise<ExchangeResults[Kind]> {
    const { nodes } = this;
    const within = { ...bounds, deadlineAtMs: this.deadlineOfPage(bounds) };
    // A query with a short answer uses the multiplexed stream, because a separate gRPC call would cost as much as the query.
    if (keys.equals !== undefined || kind === 'readTotals')
      return callShared(nodes, kind, { request, bounds: within });
    return callNode(nodes, method, { request, bounds: within });
  }

  private optionsWithin(bounds: CallBounds): CallOptions {
    const leftMs = this.deadlineOfPage(bounds) - performance.now();
    return { signal: bounds.signal, deadlineMs: Math.max(1, leftMs) };
  }

  /** The caller's deadline covers all pages. Without one, each page gets the client's default. */
  private deadlineOfPage({ deadlineAtMs }: CallBounds): number {
    return Number.isFinite(deadlineAtMs) ? deadlineAtMs : performance.now() + this.deadlineMs;
  }
}

/** @throws INVALID_ARGUMENT */
function keysRequest(
  keys: Key | KeyRange,
  options: KeysOptions,
): { request: KeysRequest; bounds: CallBounds } {
  const { limit = Number.POSITIVE_INFINITY, pageToken = '', descending = false } = options;
  checkLimit(limit);
  checkText(pageToken, 'pageToken');
  checkOneOf(descending, [true, false], 'descending');
  return {
    request: { keys: selectionOf(keys), limit, pageToken, isDescending: descending },
    bounds: callBounds(options, Number.POSITIVE_INFINITY),
  };
}

function selectionOf(keys: Key | KeyRange): KeySelection {
  if (typeof keys !== 'object' || keys === null || Array.isArray(keys)) return { equals: checkKey(keys) };
  // A Date or a Map has no fields either, and must not select all keys.
  if (Object.keys(keys).length === 0 && !isPlain(keys)) {
    throw invalid(
      `a key must be a text, a number or a list of them, or a range { prefix, from, to }, not ${shown(keys)}`,
    );
  }
  checkFieldNames(keys, ['prefix', 'from', 'to'], 'a range of keys');
  const { prefix, from, to } = keys as KeyRange;
  for (const key of [prefix, from, to]) if (key !== undefined) checkKey(key);
  return { prefix, from, to };
}

/** Whether the value is a plain object, even one from another realm, which has its own `Object`. */
function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Fetches pages as it is iterated. */
class PageReading<Item> implements Pages<Item> {
  nextPageToken: string | undefined;
  private readonly items: AsyncGenerator<Item, void, undefined>;

  constructor(
    request: KeysRequest,
    pageItemsMax: number,
    pageOf: (request: KeysRequest) => Promise<Page<Item>>,
  ) {
    this.items = this.read(request, pageItemsMax, pageOf);
  }

  [Symbol.asyncIterator](): AsyncIterator<Item> {
    return this.items;
  }

  async toArray(): Promise<Item[]> {
    const items: Item[] = [];
    for await (const item of this.items) items.push(item);
    return items;
  }

  private async *read(
    request: KeysRequest,
    pageItemsMax: number,
    pageOf: (request: KeysRequest) => Promise<Page<Item>>,
  ): AsyncGenerator<Item, void, undefined> {
    const { keys, isDescending } = request;
    let { limit, pageToken } = request;
    do {
      const page = await pageOf({ keys, limit: Math.min(limit, pageItemsMax), pageToken, isDescending });
      for (const item of page.items) yield item;
      limit -= page.items.length;
      pageToken = page.nextPageToken;
    } while (limit > 0 && pageToken !== '');
    this.nextPageToken = pageToken || undefined;
  }
}
