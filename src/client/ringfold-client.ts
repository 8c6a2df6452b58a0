/**
 * The Node.js client. A method checks its arguments before it sends anything, encodes them with a row of the table of
 * calls, and converts the answer to a public type. `calls/` has these steps for each subject, and `transport/` chooses
 * nodes and retries. A call is repeated only if that is safe: an append keeps its append id in every attempt. The
 * client is also published as a package of its own, so it imports no native code and none of the node's services.
 */

import { CUSTOMER_STORE_SERVICE } from '../api/customer-store-service.js';
import type { RestoreAnswer, RestoreStep } from '../core/backup-restore.js';
import { checkCustomerId } from '../core/check-names.js';
import type { GetResult } from '../core/customer-store.js';
import type { Aggregate } from '../core/model/aggregate.js';
import type { Model } from '../core/model/model.js';
import type { Key } from '../core/model/view-types.js';
import type { ReadableModelRequest } from '../core/readable-model.js';
import { aggregateClient, aggregateOf } from './aggregate-client.js';
import type { AggregateClient } from './aggregate-types.js';
import { appendMany } from './calls/append-many.js';
import { appendRequest } from './calls/append-request.js';
import { awaitErasure } from './calls/await-erasure.js';
import { checkAppends } from './calls/check-appends.js';
import { CALL_OPTIONS, checkRequest } from './calls/check-request.js';
import { askClusterId, askFeatureLevel, askReadableModel } from './calls/cluster-facts.js';
import { QueryClient } from './calls/customer-queries.js';
import { CustomerValues } from './calls/customer-values.js';
import { explain } from './calls/explain.js';
import { getMany } from './calls/get-many.js';
import { readHistories, restoreHistories } from './calls/histories.js';
import { KeyedLock } from './calls/keyed-lock.js';
import {
  checkHedging,
  getRequest,
  isLinearizable,
  markedAsPartial,
  readRequest,
} from './calls/lookup-request.js';
import { PeopleClient } from './calls/people.js';
import { StreamReading } from './calls/read-events.js';
import { redact } from './calls/redact.js';
import { callRemoval, removeRequest } from './calls/removal.js';
import { ReportClient } from './calls/reports.js';
import { appendResult, lookup } from './calls/results.js';
import { SegmentClient } from './calls/segments.js';
import { ClientSession } from './calls/session.js';
import { GrpcSubscription, subscribeRequest } from './calls/subscription.js';
import { type UnaryCall, unaryCall } from './calls/unary-call.js';
import { UPDATE_RETRIES_DEFAULT, update } from './calls/update.js';
import { checkArray, checkedArguments, checkOptionNames, invalid, shown } from './check-arguments.js';
import { ConsumerControl } from './consume/consumer-control.js';
import { EventConsumer } from './consume/event-consumer.js';
import type { ConsumeOptions, Consumer, EventHandler } from './consume-types.js';
import type {
  Identified,
  IdentifierControl,
  Identifiers,
  IdentifyOptions,
  Linked,
  LinkOptions,
  Person,
  PersonLookupOptions,
  Persons,
  Unlinked,
} from './people-types.js';
import type {
  FoundState,
  IndexTotal,
  KeyRange,
  KeysOptions,
  NamedIndex,
  NamedProjection,
  PageOptions,
  Pages,
  ProjectionClient,
} from './query-types.js';
import type { Order, Report, ReportResult } from './report-types.js';
import type { SegmentNames } from './segment-types.js';
import { traced, tracedStream } from './tracing/call-trace.js';
import { outsideTrace } from './tracing/open-telemetry.js';
import { type CallBounds, callBounds } from './transport/call-bounds.js';
import type { ClusterConnections } from './transport/cluster-connections.js';
import { hedged } from './transport/hedge.js';
import { type CheckedRequest, callNode, callOwner, exchangeWithOwner } from './transport/owner-calls.js';
import { withRetries } from './transport/retry.js';
import type {
  AppendCheck,
  AppendItem,
  AppendOptions,
  AppendOutcome,
  AppendResult,
  AwaitErasureOptions,
  CallOptions,
  Client,
  CustomerHistory,
  Decide,
  ErasureReceipt,
  EventReading,
  ExplainOptions,
  Explanation,
  GetOptions,
  HistoriesOptions,
  Lookup,
  LookupOutcome,
  NearCacheStatistics,
  NewEvent,
  ReadableModel,
  ReadOptions,
  RedactionItem,
  RedactResult,
  RemovalItem,
  RemoveOptions,
  RemoveResult,
  RestoreOutcome,
  Session,
  SubscribeOptions,
  SubscribeWithRedactionsOptions,
  SubscribeWithRemovalsOptions,
  Subscription,
  SubscriptionItem,
  UpdateOptions,
} from './types.js';
import type { CustomerChanges, WriteOptions, WriteResult } from './value-types.js';

const FRESHNESS_OPTIONS = ['consistency', 'sessionToken'];
const APPEND_OPTIONS = [...CALL_OPTIONS, 'aggregate', 'appendId', 'expected'];
const GET_MANY_OPTIONS = [...CALL_OPTIONS, ...FRESHNESS_OPTIONS, 'aggregate'];
const GET_OPTIONS = [
  ...GET_MANY_OPTIONS,
  'atRevision',
  'atTime',
  'occurredBy',
  'notModifiedSince',
  'hedgeAfterMs',
];
const READ_OPTIONS = [...GET_MANY_OPTIONS, 'direction', 'fromRevision', 'toRevision', 'limit', 'asStored'];
const UPDATE_OPTIONS = [...CALL_OPTIONS, 'aggregate', 'retries'];
const SUBSCRIBE_OPTIONS = [
  ...CALL_OPTIONS,
  'from',
  'partitions',
  'aggregates',
  'eventTypes',
  'removals',
  'redactions',
  'asStored',
];
const HISTORIES_OPTIONS = [...CALL_OPTIONS, 'customerId'];
const REMOVE_OPTIONS = [...CALL_OPTIONS, 'aggregate', 'expectedRevision'];

/** The public client of a cluster. The methods are documented in types.ts. */
export class RingfoldClient implements Client {
  protected readonly nodes: ClusterConnections;
  protected readonly deadlineMs: number;
  readonly #call: UnaryCall;
  readonly #runningConsumers = new Set<EventConsumer>();
  readonly values: CustomerValues;
  readonly consumers: ConsumerControl;
  readonly persons: Persons;
  readonly identifiers: IdentifierControl;
  readonly segments: SegmentClient;
  private readonly people: PeopleClient;
  private readonly reports: ReportClient;
  private readonly queries: QueryClient;
  private readonly locks: KeyedLock;

  constructor(nodes: ClusterConnections, deadlineMs: number) {
    this.nodes = nodes;
    this.deadlineMs = deadlineMs;
    this.#call = unaryCall(nodes, deadlineMs);
    this.values = new CustomerValues(nodes, deadlineMs);
    this.queries = new QueryClient(nodes, deadlineMs, (ids, options) => this.getMany(ids, options));
    this.consumers = new ConsumerControl(this.#call);
    this.people = new PeopleClient(nodes, deadlineMs, (customerId) => this.forget(customerId));
    this.persons = this.people;
    this.identifiers = this.people;
    this.reports = new ReportClient(nodes, deadlineMs, (customerId) => this.forget(customerId));
    this.segments = new SegmentClient(nodes, deadlineMs);
    this.locks = new KeyedLock(nodes);
  }

  get nearCacheStatistics(): NearCacheStatistics | undefined {
    return undefined;
  }

  // `append` and `get` are not async, which would add promises to every call.
  append(
    customerId: string,
    events: NewEvent | readonly NewEvent[],
    options: AppendOptions = {},
  ): Promise<AppendResult> {
    try {
      const checked = checkRequest(options, APPEND_OPTIONS, this.deadlineMs, () => {
        const { aggregate, appendId, expected } = options;
        return CUSTOMER_STORE_SERVICE.append.requestSerialize(
          appendRequest({ customerId, events, aggregate, appendId, expected }),
        );
      });
      return callOwner(this.nodes, customerId, 'append', checked, (result) =>
        appendResult(result, options.appendId),
      );
    } catch (thrown) {
      return Promise.reject(thrown);
    }
  }

  async write(customerId: string, changes: CustomerChanges, options?: WriteOptions): Promise<WriteResult> {
    return this.values.write(customerId, changes, options);
  }

  async appendMany(items: readonly AppendItem[], options: CallOptions = {}): Promise<AppendOutcome[]> {
    const bounds = this.boundsOf(options, CALL_OPTIONS, () => checkArray(items, 'items'));
    return appendMany(this.nodes, items, bounds);
  }

  async checkAppends(items: readonly AppendItem[], options: CallOptions = {}): Promise<AppendCheck[]> {
    const bounds = this.boundsOf(options, CALL_OPTIONS, () => checkArray(items, 'items'));
    return traced('checkAppends', bounds, () => checkAppends(this.nodes, items, bounds), items.length);
  }

  get<State = unknown>(customerId: string, options: GetOptions = {}): Promise<Lookup<State>> {
    try {
      const checked = checkRequest(options, GET_OPTIONS, this.deadlineMs, () => {
        checkHedging(options);
        return CUSTOMER_STORE_SERVICE.get.requestSerialize(getRequest(customerId, options));
      });
      const found = this.#lookUp<State>(customerId, checked, options);
      return options.occurredBy === undefined ? found : found.then(markedAsPartial);
    } catch (thrown) {
      return Promise.reject(thrown);
    }
  }

  #lookUp<State>(customerId: string, checked: CheckedRequest, options: GetOptions): Promise<Lookup<State>> {
    if (isLinearizable(options)) return callOwner(this.nodes, customerId, 'get', checked, lookup<State>);
    return this.getFromReplica(customerId, checked, options.hedgeAfterMs).then(lookup<State>);
  }

  private getFromReplica(
    customerId: string,
    { request, bounds }: CheckedRequest,
    hedgeAfterMs: number | undefined,
  ): Promise<GetResult> {
    const { nodes } = this;
    const ask = (within: CallBounds) =>
      exchangeWithOwner(nodes, customerId, 'get', request, within, nodes.routeToReplica(customerId));
    const attempt = () => (hedgeAfterMs === undefined ? ask(bounds) : hedged(hedgeAfterMs, bounds, ask));
    return traced('get', bounds, () => withRetries(nodes, bounds, attempt));
  }

  async getMany<State = unknown>(
    customerIds: readonly string[],
    options: Pick<GetOptions, 'aggregate' | 'consistency' | 'sessionToken'> & CallOptions = {},
  ): Promise<LookupOutcome<State>[]> {
    const bounds = this.boundsOf(options, GET_MANY_OPTIONS, () => checkArray(customerIds, 'customerIds'));
    return getMany(this.nodes, customerIds, options, bounds);
  }

  async update<State = unknown>(
    customerId: string,
    decide: Decide<State>,
    options: UpdateOptions = {},
  ): Promise<AppendResult | undefined> {
    const call = checkedArguments(() => {
      checkOptionNames(options, UPDATE_OPTIONS);
      const { aggregate, retries = UPDATE_RETRIES_DEFAULT } = options;
      if (typeof decide !== 'function') throw invalid(`decide must be a function, not ${shown(decide)}`);
      if (!(Number.isInteger(retries) && retries >= 0) && retries !== Number.POSITIVE_INFINITY)
        throw invalid(`retries must be a whole number of at least 0, or Infinity, not ${shown(retries)}`);
      return { customerId, decide, aggregate, retries, bounds: callBounds(options, this.deadlineMs) };
    });
    return update(this, this.nodes, this.locks, call);
  }

  for<Defined extends Aggregate>(defined: Defined | Model<Defined>, type?: string): AggregateClient<Defined>;
  for<Total>(projection: NamedProjection<Total> | string): ProjectionClient<Total>;
  for<Defined extends Aggregate>(
    defined: Defined | Model<Defined> | NamedProjection<unknown> | string,
    type?: string,
  ): AggregateClient<Defined> | ProjectionClient<unknown> {
    if (typeof defined === 'string') return this.queries.projection(defined);
    if (typeof defined !== 'object' || defined === null)
      throw invalid(`for needs a definition, or the name of a projection, not ${shown(defined)}`);
    if ('kind' in defined) return this.queries.projection(defined.name);
    return aggregateClient(this, 'aggregates' in defined ? aggregateOf(defined, type) : defined);
  }

  find(
    index: NamedIndex<unknown> | string,
    keys: Key | KeyRange,
    options: KeysOptions = {},
  ): Pages<FoundState<never>> {
    if (index === undefined) throw invalid('find needs an index: list has all customers');
    return this.queries.find(index, keys, options) as Pages<FoundState<never>>;
  }

  totals<Sum>(
    index: NamedIndex<unknown, Sum> | string,
    keys: Key | KeyRange = {},
    options: KeysOptions = {},
  ): Pages<IndexTotal<Sum>> {
    return this.queries.totals(index as NamedIndex<unknown>, keys, options) as Pages<IndexTotal<Sum>>;
  }

  list(options: PageOptions = {}): Pages<FoundState<never>> {
    return this.queries.find(undefined, {}, options) as Pages<FoundState<never>>;
  }

  identify(ids: Identifiers, options?: IdentifyOptions): Promise<Identified> {
    return this.people.identify(ids, options);
  }

  link(customerId: string, otherId: string, options?: LinkOptions): Promise<Linked> {
    return this.people.link(customerId, otherId, options);
  }

  unlink(customerId: string, otherId: string, options?: LinkOptions): Promise<Unlinked> {
    return this.people.unlink(customerId, otherId, options);
  }

  person<State = unknown>(
    who: string | Identifiers,
    options?: PersonLookupOptions,
  ): Promise<Person<State> | undefined> {
    return this.people.person(who, options);
  }

  report(report: Report, options?: CallOptions): Promise<ReportResult> {
    return this.reports.report(report, options);
  }

  orders(who: string | Identifiers, options?: CallOptions): Promise<Order[]> {
    return this.reports.orders(who, options);
  }

  segmentsOf(customerId: string, options?: CallOptions): Promise<SegmentNames> {
    return this.segments.of(customerId, options);
  }

  session(): Session {
    return new ClientSession(this, this.nodes, this.deadlineMs);
  }

  read(customerId: string, options: ReadOptions = {}): EventReading {
    const { request, bounds } = checkedArguments(() => {
      checkOptionNames(options, READ_OPTIONS);
      return {
        request: readRequest(customerId, options),
        bounds: callBounds(options, Number.POSITIVE_INFINITY),
      };
    });
    return new StreamReading(this.nodes, request, bounds, this.deadlineMs);
  }

  async explain<Value = unknown>(
    customerId: string,
    path: string | readonly (string | number)[],
    options: ExplainOptions = {},
  ): Promise<Explanation<Value>> {
    return explain(this.#call, customerId, path, options);
  }

  subscribe(
    options: SubscribeWithRedactionsOptions,
  ): Subscription<SubscriptionItem | RemovalItem | RedactionItem>;
  subscribe(options: SubscribeWithRemovalsOptions): Subscription<SubscriptionItem | RemovalItem>;
  subscribe(options?: SubscribeOptions): Subscription;
  subscribe(options: SubscribeOptions = {}): Subscription<SubscriptionItem | RemovalItem | RedactionItem> {
    const { request, bounds } = checkedArguments(() => {
      checkOptionNames(options, SUBSCRIBE_OPTIONS);
      return { request: subscribeRequest(options), bounds: callBounds(options, Number.POSITIVE_INFINITY) };
    });
    return new GrpcSubscription(this.nodes, request, bounds, this.deadlineMs);
  }

  consume(name: string, handler: EventHandler): Consumer;
  consume(name: string, options: ConsumeOptions, handler: EventHandler): Consumer;
  consume(name: string, ...[options, handler]: [EventHandler] | [ConsumeOptions, EventHandler]): Consumer {
    if (typeof options === 'function') return this.consume(name, {}, options);
    const consumer = outsideTrace(() => new EventConsumer(this.nodes, name, options, handler!));
    this.#runningConsumers.add(consumer);
    void consumer.ended.then(() => this.#runningConsumers.delete(consumer));
    return consumer;
  }

  histories(options: HistoriesOptions = {}): AsyncIterable<CustomerHistory> {
    const { customerId } = options;
    const bounds = checkedArguments(() => {
      checkOptionNames(options, HISTORIES_OPTIONS);
      if (customerId !== undefined) checkCustomerId(customerId);
      return callBounds(options, Number.POSITIVE_INFINITY);
    });
    const histories = readHistories(this.nodes, customerId, bounds, this.deadlineMs);
    return tracedStream(CUSTOMER_STORE_SERVICE.export, bounds, histories);
  }

  async restore(histories: readonly CustomerHistory[], options: CallOptions = {}): Promise<RestoreOutcome[]> {
    const bounds = this.boundsOf(options, CALL_OPTIONS, () => checkArray(histories, 'histories'));
    return await restoreHistories(this.nodes, histories, bounds);
  }

  async restoreBackup(step: RestoreStep, options: CallOptions = {}): Promise<RestoreAnswer> {
    const { nodes } = this;
    const { restoreBackup } = CUSTOMER_STORE_SERVICE;
    const bounds = this.boundsOf(options, CALL_OPTIONS);
    const request = restoreBackup.requestSerialize(step);
    return await callNode(nodes, restoreBackup, { request, bounds });
  }

  async remove(customerId: string, options: RemoveOptions = {}): Promise<RemoveResult> {
    const { nodes, deadlineMs } = this;
    const { remove } = CUSTOMER_STORE_SERVICE;
    const checked = checkRequest(options, REMOVE_OPTIONS, deadlineMs, () =>
      remove.requestSerialize(removeRequest(customerId, options)),
    );
    return callRemoval(nodes, customerId, remove, checked);
  }

  redact(...given: Parameters<Client['redact']>): Promise<RedactResult> {
    return redact(this.#call, given);
  }

  awaitErasure(customerIds: readonly string[], options: AwaitErasureOptions = {}): Promise<ErasureReceipt> {
    return awaitErasure(this.nodes, this.deadlineMs, customerIds, options);
  }

  async clusterId(options: CallOptions = {}): Promise<string> {
    return askClusterId(this.nodes, this.boundsOf(options, CALL_OPTIONS));
  }

  async featureLevel(options: CallOptions = {}): Promise<number> {
    return askFeatureLevel(this.nodes, this.boundsOf(options, CALL_OPTIONS));
  }

  async readableModel(options: CallOptions & ReadableModelRequest = {}): Promise<ReadableModel> {
    const bounds = this.boundsOf(options, [
      ...CALL_OPTIONS,
      'withOutline',
      'withNames',
      'withBuilds',
      'withSchema',
    ]);
    return askReadableModel(this.nodes, bounds, {
      withOutline: options.withOutline === true,
      withNames: options.withNames === true,
      withBuilds: options.withBuilds === true,
      withSchema: options.withSchema === true,
    });
  }

  async close(): Promise<void> {
    const consumers = [...this.#runningConsumers];
    const caller = consumers.find(({ isCaller }) => isCaller);
    if (caller === undefined) return this.nodes.close();
    // The calling handler needs the connections to store its result.
    const closed = Promise.all(consumers.map(({ ended }) => ended)).then(() => this.nodes.close());
    void Promise.allSettled(consumers.map((consumer) => consumer.close()));
    await caller.close().catch(() => undefined);
    // If that has returned early, the handler is still running and must not wait for itself.
    if (!this.#runningConsumers.has(caller)) await closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Drops what a client with a cache has kept of a customer. */
  protected forget(_customerId: string): void {}

  /** Checks the call as a whole. Invalid items fail individually later. */
  private boundsOf(options: CallOptions, known: readonly string[], checkItems?: () => void): CallBounds {
    const bounds = checkedArguments(() => {
      checkOptionNames(options, known);
      checkItems?.();
      return callBounds(options, this.deadlineMs);
    });
    this.nodes.throwIfEnded(bounds);
    return bounds;
  }
}
