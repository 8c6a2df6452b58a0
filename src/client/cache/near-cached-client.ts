import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { aggregateTypeOrDefault } from '../../codec/wire/checks.js';
import type { GetResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { deepFreeze } from '../../lib/json/deep-freeze.js';
import { answer, FoundLookup } from '../calls/answer.js';
import { CALL_OPTIONS, checkRequest } from '../calls/check-request.js';
import { getRequest } from '../calls/lookup-request.js';
import { lookup } from '../calls/results.js';
import { RingfoldClient } from '../ringfold-client.js';
import { traced } from '../tracing/call-trace.js';
import type { CallBounds } from '../transport/call-bounds.js';
import type { ClusterConnections, Route } from '../transport/cluster-connections.js';
import type { Connection } from '../transport/connection.js';
import type { ExchangeRequest } from '../transport/exchange-stream.js';
import { withRetries } from '../transport/retry.js';
import type {
  AppendItem,
  AppendOptions,
  AppendOutcome,
  AppendResult,
  CallOptions,
  GetOptions,
  Lookup,
  LookupOutcome,
  NearCacheStatistics,
  NewEvent,
  RedactResult,
  RemoveOptions,
  RemoveResult,
} from '../types.js';
import type { CustomerChanges, WriteOptions, WriteResult } from '../value-types.js';
import type { NearCache } from './near-cache.js';

/** After this many hits, lookups wait for the next turn of the event loop. A run of hits would otherwise starve it. */
const HITS_PER_TURN_MAX = 1_024;
const DEFAULT_AGGREGATE = aggregateTypeOrDefault('');
const CACHEABLE_OPTIONS = [...CALL_OPTIONS, 'aggregate'];

/** A client that answers lookups from a near cache while the cached states are fresh enough. */
export class NearCachedClient extends RingfoldClient {
  private readonly cache: NearCache;
  private hitsInTurn = 0;
  /** Lookups that wait for a later turn, in order. */
  private readonly waiting: (() => void)[] = [];

  constructor(nodes: ClusterConnections, deadlineMs: number, cache: NearCache) {
    super(nodes, deadlineMs);
    this.cache = cache;
    cache.onUse = () => nodes.markUsed();
    cache.onFailure = (connection, error) => nodes.recordFailure(connection, error);
  }

  override get nearCacheStatistics(): NearCacheStatistics {
    return this.cache.statistics;
  }

  // Not async: a hit should cost little more than its promise.
  override get<State = unknown>(customerId: string, options?: GetOptions): Promise<Lookup<State>> {
    const aggregate = options === undefined ? DEFAULT_AGGREGATE : aggregateOfPlainLookup(options);
    if (aggregate === undefined) return this.getPastCache(customerId, options);
    if (this.hitsInTurn >= HITS_PER_TURN_MAX) return this.getNextTurn(customerId, options);
    const found = this.cache.find(aggregate, customerId);
    if (found === undefined) return this.ask(customerId, aggregate, options);
    this.hitsInTurn++;
    return Promise.resolve(copyOf(found) as Lookup<State>);
  }

  override async getMany<State = unknown>(
    customerIds: readonly string[],
    options?: Pick<GetOptions, 'aggregate' | 'consistency' | 'sessionToken'> & CallOptions,
  ): Promise<LookupOutcome<State>[]> {
    const outcomes = await super.getMany<State>(customerIds, options);
    for (const [at, outcome] of outcomes.entries()) {
      if (outcome.status !== 'failed')
        this.cache.recordSeen(options?.aggregate || DEFAULT_AGGREGATE, customerIds[at]!, outcome);
    }
    return outcomes;
  }

  override async append(
    customerId: string,
    events: NewEvent | readonly NewEvent[],
    options?: AppendOptions,
  ): Promise<AppendResult> {
    try {
      return await super.append(customerId, events, options);
    } finally {
      // Drop the cached states even after a failure: a conflict proves the cached state stale, and other failures leave
      // the outcome unknown.
      this.cache.forget(customerId);
    }
  }

  override async write(
    customerId: string,
    changes: CustomerChanges,
    options?: WriteOptions,
  ): Promise<WriteResult> {
    try {
      return await super.write(customerId, changes, options);
    } finally {
      this.cache.forget(customerId);
    }
  }

  override async appendMany(items: readonly AppendItem[], options?: CallOptions): Promise<AppendOutcome[]> {
    try {
      return await super.appendMany(items, options);
    } finally {
      if (Array.isArray(items)) for (const item of items) this.cache.forget(item?.customerId);
    }
  }

  override async remove(customerId: string, options?: RemoveOptions): Promise<RemoveResult> {
    try {
      return await super.remove(customerId, options);
    } finally {
      this.cache.forget(customerId);
    }
  }

  protected override forget(customerId: string): void {
    this.cache.forget(customerId);
  }

  override async redact(...given: Parameters<RingfoldClient['redact']>): Promise<RedactResult> {
    try {
      return await super.redact(...given);
    } finally {
      this.cache.forget(given[0]);
    }
  }

  private async getNextTurn<State>(customerId: string, options?: GetOptions): Promise<Lookup<State>> {
    if (this.waiting.length === 0) setImmediate(() => this.beginTurn());
    await new Promise<void>((resolve) => this.waiting.push(resolve));
    return this.get<State>(customerId, options);
  }

  /** Wakes only one turn's worth of lookups. Waking all each time would take seconds for a hundred thousand. */
  private beginTurn(): void {
    this.hitsInTurn = 0;
    const woken = this.waiting.splice(0, HITS_PER_TURN_MAX);
    if (this.waiting.length > 0) setImmediate(() => this.beginTurn());
    for (const goOn of woken) goOn();
  }

  /** Bypasses the cache, for lookups that specify their own consistency, or a particular state. */
  private async getPastCache<State>(customerId: string, options?: GetOptions): Promise<Lookup<State>> {
    const found = await super.get<State>(customerId, options);
    this.cache.recordSeen(options?.aggregate || DEFAULT_AGGREGATE, customerId, found);
    return found;
  }

  private async ask<State>(
    customerId: string,
    aggregate: string,
    options: GetOptions = {},
  ): Promise<Lookup<State>> {
    const { nodes, deadlineMs } = this;
    const { request, bounds } = checkRequest(options, CACHEABLE_OPTIONS, deadlineMs, () =>
      CUSTOMER_STORE_SERVICE.get.requestSerialize(getRequest(customerId, options)),
    );
    const attempt = () => this.askOwner(customerId, aggregate, request, bounds);
    return (await traced('get', bounds, () => withRetries(nodes, bounds, attempt))) as Lookup<State>;
  }

  /** Like `exchangeWithOwner`, but caches the answer. */
  private async askOwner(
    customerId: string,
    aggregate: string,
    request: Buffer,
    bounds: CallBounds,
  ): Promise<Lookup<unknown>> {
    const { nodes } = this;
    const ask = ({ connection, isPassedOn }: Route) =>
      this.askAt(connection, aggregate, { customerId, request, passOn: isPassedOn }, bounds);
    const route = nodes.routeTo(customerId);
    try {
      return await ask(route);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const next = nodes.afterFailure(route, error);
      if (next === undefined) throw error;
      return await ask(next).catch((failure: RingfoldError) => {
        nodes.recordFailure(next.connection, failure);
        throw failure;
      });
    }
  }

  private async askAt(
    connection: Connection,
    aggregate: string,
    call: Pick<ExchangeRequest<'get'>, 'customerId' | 'request' | 'passOn'>,
    bounds: CallBounds,
  ): Promise<Lookup<unknown>> {
    const { cache } = this;
    const kept = cache.begin(connection, aggregate, call.customerId);
    if (kept === undefined) {
      // Another lookup is already fetching this state for the cache.
      const found = frozenLookup(await connection.exchange({ kind: 'get', ...call }, bounds));
      cache.recordSeen(aggregate, call.customerId, found);
      return found;
    }
    try {
      const watched = { kind: 'watch', watch: kept.number, ...call } as const;
      const { found: result, epoch } = await connection.exchange(watched, bounds);
      const found = frozenLookup(result);
      cache.keep(kept, epoch, found, result.status === 'found' ? result.state.length : 0);
      return copyOf(found);
    } catch (thrown) {
      cache.drop(kept);
      throw thrown;
    }
  }
}

/**
 * Returns the aggregate of a lookup that only wants the newest state. Returns undefined for other lookups, and for
 * invalid options, which the uncached path then refuses.
 */
function aggregateOfPlainLookup(options: GetOptions): string | undefined {
  try {
    if (typeof options !== 'object' || options === null) return undefined;
    for (const name of Object.keys(options)) {
      if (!CACHEABLE_OPTIONS.includes(name)) return undefined;
    }
    const { aggregate, signal, deadlineMs } = options;
    if (signal !== undefined && signal.aborted !== false) return undefined;
    if (deadlineMs !== undefined && !(deadlineMs > 0)) return undefined;
    // An empty name means the default aggregate.
    if (aggregate === undefined || aggregate === '') return DEFAULT_AGGREGATE;
    return typeof aggregate === 'string' ? aggregate : undefined;
  } catch {
    return undefined;
  }
}

/** Freezes every state, cached or not, so that code that changes one fails consistently. */
function frozenLookup(result: GetResult): Lookup<unknown> {
  const found = lookup(result);
  if (found.status === 'found') deepFreeze(found.state);
  return found;
}

/** Gives the caller its own copy of everything but the frozen state. */
function copyOf(found: Lookup<unknown>): Lookup<unknown> {
  if (found.status !== 'found') return answer({ ...found });
  const { state, revision, stateVersion, recordedAt, sessionToken } = found;
  return new FoundLookup(state, revision, stateVersion, new Date(recordedAt.getTime()), sessionToken);
}
