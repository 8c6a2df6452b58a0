/// <reference lib="esnext.disposable" preserve="true" />
// For `Symbol.asyncDispose`, which the compiler target of a user may lack.
/** The public interface of the client. */
import type { RestoreAnswer, RestoreStep } from '../core/backup-restore.js';
import type { CustomerHistory, RestoreResult } from '../core/customer-store.js';
import type { ErrorCode } from '../core/errors.js';
import type { Aggregate } from '../core/model/aggregate.js';
import type { Model } from '../core/model/model.js';
import type { AggregateClient } from './aggregate-types.js';
import type {
  AppendItem,
  AppendOptions,
  AppendOutcome,
  AppendResult,
  CallOptions,
  Decide,
  EventReading,
  ExplainOptions,
  Explanation,
  GetOptions,
  HistoriesOptions,
  Lookup,
  LookupOutcome,
  NearCacheStatistics,
  NewEvent,
  ReadOptions,
  RecordedEvent,
  RemovalItem,
  RemoveOptions,
  RemoveResult,
  RestoreOutcome,
  SubscribeOptions,
  SubscribeWithRemovalsOptions,
  Subscription,
  SubscriptionItem,
  UpdateOptions,
} from './call-types.js';
import type { ConsumeOptions, Consumer, Consumers, EventHandler } from './consume-types.js';
import type { CustomerQueries, NamedProjection, ProjectionClient } from './query-types.js';
import type { CustomerChanges, Values, WriteOptions, WriteResult } from './value-types.js';

export type * from './call-types.js';

/**
 * Reads that see all that was written or read through it, from any replica: cheaper than linearizable ones, which ask the
 * leader. Lasts as long as the object.
 */
export interface Session extends Pick<Client, 'append' | 'update'> {
  /** Its reads take no `consistency` and no `sessionToken`. */
  readonly values: Values;
  get<State = unknown>(
    customerId: string,
    options?: Omit<GetOptions, 'consistency' | 'sessionToken'>,
  ): Promise<Lookup<State>>;
  read(
    customerId: string,
    options?: Omit<ReadOptions, 'consistency' | 'sessionToken'>,
  ): AsyncIterable<RecordedEvent>;
}

type IsUnion<Whole, Part = Whole> = Part extends Whole ? ([Whole] extends [Part] ? false : true) : never;

/** A connection to Ringfold. Every method fails with RingfoldError and nothing else. */
export interface Client extends CustomerQueries {
  append(
    customerId: string,
    events: NewEvent | readonly NewEvent[],
    options?: AppendOptions,
  ): Promise<AppendResult>;
  appendMany(items: readonly AppendItem[], options?: CallOptions): Promise<AppendOutcome[]>;
  get<State = unknown>(customerId: string, options?: GetOptions): Promise<Lookup<State>>;
  getMany<State = unknown>(
    customerIds: readonly string[],
    options?: Pick<GetOptions, 'aggregate' | 'consistency' | 'sessionToken'> & CallOptions,
  ): Promise<LookupOutcome<State>[]>;
  /**
   * Reads, lets `decide` say what should happen, and appends that if nothing else has happened meanwhile; otherwise once
   * more. Undefined when there was nothing to append.
   * @throws what `decide` throws; REVISION_CONFLICT when somebody else was faster each time
   */
  update<State = unknown>(
    customerId: string,
    decide: Decide<State>,
    options?: UpdateOptions,
  ): Promise<AppendResult | undefined>;
  /**
   * Appends to several aggregates of a customer and changes their values, all of it or nothing:
   * `write('ana', { appends: [{ events: ordered }], values: [{ name: 'cart', delete: true }] })`.
   * @throws REVISION_CONFLICT when an aggregate or a value is not as expected
   */
  write(customerId: string, changes: CustomerChanges, options?: WriteOptions): Promise<WriteResult>;
  /** State that needs no history: a cart, when the customer was last seen, a flag. */
  readonly values: Values;
  /**
   * These calls for one kind of aggregate, with its states and events typed: `client.for(customer)`, or of a model:
   * `client.for(shopModel, 'cart')`. A model of one aggregate needs no name: `client.for(customerModel)`.
   * @throws INVALID_ARGUMENT when the model has no such aggregate, or none was named and it has several
   */
  for<Defined extends Aggregate>(aggregate: Defined): AggregateClient<Defined>;
  for<Defined extends Aggregate, Type extends Defined['type']>(
    model: Model<Defined>,
    type: Type,
  ): AggregateClient<Extract<Defined, { readonly type: Type }>>;
  for<Defined extends Aggregate>(
    model: Model<Defined>,
    ...type: IsUnion<Defined> extends true ? [type: Defined['type']] : []
  ): AggregateClient<Defined>;
  /**
   * What a projection has counted: `client.for(revenueByDay).get('2026-12-24')`.
   * @param projection its definition, or its name
   */
  for<Total>(projection: NamedProjection<Total> | string): ProjectionClient<Total>;
  /** Reads of its own writes from any replica. */
  session(): Session;
  read(customerId: string, options?: ReadOptions): EventReading;
  /**
   * Which events are behind a value of the state: `explain('ana', 'profile.email')`.
   * @param path as in `spend.EUR.paidMinor`, `items[0].sku`, `consents["e.mail"]`, or its members; empty: the whole state
   */
  explain<Value = unknown>(
    customerId: string,
    path: string | readonly (string | number)[],
    options?: ExplainOptions,
  ): Promise<Explanation<Value>>;
  /**
   * What is stored of all customers, or of one with every aggregate of it: as it is stored, removals included, and in an
   * order that stays the same. For copies that `restore` takes; `ringfold export` writes them to a file.
   */
  histories(options?: HistoriesOptions): AsyncIterable<CustomerHistory>;
  /**
   * Stores histories as they were: no schema is applied, and revisions, append ids and times are kept. May be repeated.
   * One outcome for each; a customer's histories must be given in their order. At most 3 MiB at a time.
   */
  restore(histories: readonly CustomerHistory[], options?: CallOptions): Promise<RestoreOutcome[]>;
  /** One step of `ringfold restore`. Applications have no use for it, and its arguments may change. */
  restoreBackup(step: RestoreStep, options?: CallOptions): Promise<RestoreAnswer>;
  /** The id of the cluster that answers, as `ringfold status` shows it. It never changes. */
  clusterId(options?: CallOptions): Promise<string>;
  /** The feature level that the cluster uses, which `ringfold upgrade` raises. 0: the node is too old to say. */
  featureLevel(options?: CallOptions): Promise<number>;
  subscribe(options: SubscribeWithRemovalsOptions): Subscription<SubscriptionItem | RemovalItem>;
  subscribe(options?: SubscribeOptions): Subscription;
  /**
   * Reacts to events, together with all processes that use the same name: each event is for one of them, a customer's come one
   * after the other, and those of many customers at once. What the handler returns is done exactly once:
   * `consume('points', (event) => ({ append: [{ customerId: friend, events: earned }] }))`.
   * @throws INVALID_ARGUMENT
   */
  consume(name: string, handler: EventHandler): Consumer;
  consume(name: string, options: ConsumeOptions, handler: EventHandler): Consumer;
  /** How far consumers are, and the events that they have trouble with. */
  readonly consumers: Consumers;
  /**
   * Removes for good. Made again by itself only when it has certainly not been done: the node had no room for it, or
   * was never reached. A repeat of one that was done would remove what was appended since; so when it fails with
   * UNAVAILABLE, STORAGE_FULL, DEADLINE_EXCEEDED or the like and its message says that its fate is unknown, look with
   * `get` before you repeat it.
   */
  remove(customerId: string, options?: RemoveOptions): Promise<RemoveResult>;
  /** Undefined without a near cache. */
  readonly nearCacheStatistics?: NearCacheStatistics;
  /** Lets go of the connection; calls under way fail with CLOSED. Idempotent. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

export type { CustomerHistory, ErrorCode, RestoreResult };
