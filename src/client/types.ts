/// <reference lib="esnext.disposable" preserve="true" />
// For `Symbol.asyncDispose`, which the compiler target of a user may lack.
/** The public interface of the client. */
import type { RestoreAnswer, RestoreStep } from '../core/backup-restore.js';
import type { CustomerHistory, RestoreResult } from '../core/customer-store.js';
import type { ErrorCode } from '../core/errors.js';
import type { Aggregate } from '../core/model/aggregate.js';
import type { Model } from '../core/model/model.js';
import type { ReadableModel, ReadableModelRequest } from '../core/readable-model.js';
import type { AggregateClient } from './aggregate-types.js';
import type {
  AppendCheck,
  AppendItem,
  AppendOptions,
  AppendOutcome,
  AppendResult,
  AwaitErasureOptions,
  CallOptions,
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
  ReadOptions,
  RecordedEvent,
  RedactionItem,
  RedactOptions,
  RedactResult,
  RemovalItem,
  RemoveOptions,
  RemoveResult,
  RestoreOutcome,
  RevisionInput,
  SubscribeOptions,
  SubscribeWithRedactionsOptions,
  SubscribeWithRemovalsOptions,
  Subscription,
  SubscriptionItem,
  UpdateOptions,
} from './call-types.js';
import type { ConsumeOptions, Consumer, Consumers, EventHandler } from './consume-types.js';
import type { PeopleCalls } from './people-types.js';
import type { CustomerQueries, NamedProjection, ProjectionClient } from './query-types.js';
import type { ReportCalls } from './report-types.js';
import type { SegmentCalls } from './segment-types.js';
import type { CustomerChanges, Values, WriteOptions, WriteResult } from './value-types.js';

export type * from './call-types.js';

/**
 * A session's reads see everything that it has written or read before. Any replica can serve them, so they are cheaper
 * than linearizable reads, which ask the leader. A session lasts as long as the object.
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

/**
 * A connection to Ringfold. Methods fail only with RingfoldError.
 *
 * Calls that a node cannot take yet wait in the client. A waiting call takes about 2 KiB of memory, plus up to four
 * times the size of its request.
 */
export interface Client extends CustomerQueries, PeopleCalls, ReportCalls, SegmentCalls {
  append(
    customerId: string,
    events: NewEvent | readonly NewEvent[],
    options?: AppendOptions,
  ): Promise<AppendResult>;
  /** Runs several appends. Each is atomic and has its own outcome, so check `ok` on each. */
  appendMany(items: readonly AppendItem[], options?: CallOptions): Promise<AppendOutcome[]>;
  get<State = unknown>(customerId: string, options?: GetOptions): Promise<Lookup<State>>;
  /** Looks up several customers. A lookup that fails has the status `failed`, and does not fail the others. */
  getMany<State = unknown>(
    customerIds: readonly string[],
    options?: Pick<GetOptions, 'aggregate' | 'consistency' | 'sessionToken'> & CallOptions,
  ): Promise<LookupOutcome<State>[]>;
  /**
   * Reads the state, calls `decide`, and appends its events unless the stream has changed in the meantime, in which
   * case it starts over. Resolves with undefined if there was nothing to append.
   * @throws any error of `decide`; REVISION_CONFLICT when every attempt met a concurrent append
   */
  update<State = unknown>(
    customerId: string,
    decide: Decide<State>,
    options?: UpdateOptions,
  ): Promise<AppendResult | undefined>;
  /**
   * Appends to several aggregates of a customer and changes its values, all or nothing: `write('ana', { appends: [{
   * events: ordered }], values: [{ name: 'cart', delete: true }] })`. Each aggregate after the first gets its own
   * append id, derived from the call's.
   * @throws REVISION_CONFLICT when an aggregate or a value is not as expected
   */
  write(customerId: string, changes: CustomerChanges, options?: WriteOptions): Promise<WriteResult>;
  /** State that needs no history: a cart, when the customer was last seen, a flag. */
  readonly values: Values;
  /**
   * Returns a client for one aggregate, with typed states and events: `client.for(customer)`, or from a model,
   * `client.for(shopModel, 'cart')`. A model with one aggregate needs no name: `client.for(customerModel)`.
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
   * Returns a client for a projection's totals: `client.for(revenueByDay).get('2026-12-24')`.
   * @param projection its definition, or its name
   */
  for<Total>(projection: NamedProjection<Total> | string): ProjectionClient<Total>;
  /** Starts a session, which reads its own writes from any replica. */
  session(): Session;
  read(customerId: string, options?: ReadOptions): EventReading;
  /**
   * Finds the events behind a value of the state: `explain('ana', 'profile.email')`.
   * @param path like `spend.EUR.paidMinor`, `items[0].sku` or `consents["e.mail"]`, or a list of its parts; empty for
   *   the whole state
   */
  explain<Value = unknown>(
    customerId: string,
    path: string | readonly (string | number)[],
    options?: ExplainOptions,
  ): Promise<Explanation<Value>>;
  /**
   * Yields the histories of all customers, or of one, exactly as stored, including removals, in a stable order.
   * `restore` accepts them, and `ringfold export` writes them to a file.
   */
  histories(options?: HistoriesOptions): AsyncIterable<CustomerHistory>;
  /**
   * Stores histories unchanged: no schema is applied, and revisions, append ids and times are kept. It is safe to
   * repeat, and returns one outcome per history. Pass a customer's histories in order, and at most 3 MiB per call.
   */
  restore(histories: readonly CustomerHistory[], options?: CallOptions): Promise<RestoreOutcome[]>;
  /**
   * Says what `appendMany` would do, and stores nothing. It serves `ringfold import`, and the form of its result may
   * change between releases.
   */
  checkAppends(items: readonly AppendItem[], options?: CallOptions): Promise<AppendCheck[]>;
  /** One step of `ringfold restore`. Applications have no use for it, and its arguments may change. */
  restoreBackup(step: RestoreStep, options?: CallOptions): Promise<RestoreAnswer>;
  /** The id of the cluster that answers, as `ringfold status` shows it. It never changes. */
  clusterId(options?: CallOptions): Promise<string>;
  /** The cluster's feature level, which `ringfold upgrade` raises. 0 if the node is too old to report it. */
  featureLevel(options?: CallOptions): Promise<number>;
  /**
   * The caller's account and the aggregates that it may read. A program that keeps a copy of the data can check that
   * copy against them.
   */
  readableModel(options?: CallOptions & ReadableModelRequest): Promise<ReadableModel>;
  /**
   * Follows the events of all customers. Each stream's events arrive in order.
   *
   * The iteration fails with INVALID_CHECKPOINT if retention has dropped events that the subscriber has not received.
   * `details.checkpoint` then continues with the remaining ones.
   *
   * After a restore, the iteration fails with INVALID_CHECKPOINT if the subscriber may have seen events that the backup
   * lacks. `details.reason` is one of:
   * - `newerThanBackup`: the subscriber had read past the end of the backup.
   * - `restoredUntil`: the restore used `--until`.
   * - `otherHistory`, `tooOld`: the checkpoint comes from another copy of the store, or from many elections before the
   *   backup.
   * - `otherPartitions`: the numbers in `partitions` cover different customers in this cluster.
   * - `otherCluster`: this cluster was not restored from the checkpoint's cluster.
   *
   * Except for the last two, `details.checkpoint` continues without a repeat. If it would have more than about 70
   * distinct positions, it is the end of the backup instead, and `details.skipsEvents` is set.
   */
  subscribe(
    options: SubscribeWithRedactionsOptions,
  ): Subscription<SubscriptionItem | RemovalItem | RedactionItem>;
  subscribe(options: SubscribeWithRemovalsOptions): Subscription<SubscriptionItem | RemovalItem>;
  subscribe(options?: SubscribeOptions): Subscription;
  /**
   * Runs a handler for events, shared among all processes that use the same name. Each event goes to one process. A
   * stream's events are handled in order, and different customers concurrently. The effects that the handler returns
   * apply exactly once: `consume('points', (event) => ({ append: [{ customerId: friend, events: earned }] }))`.
   * @throws INVALID_ARGUMENT
   */
  consume(name: string, handler: EventHandler): Consumer;
  consume(name: string, options: ConsumeOptions, handler: EventHandler): Consumer;
  /** The progress of consumers, and their failed events. */
  readonly consumers: Consumers;
  /**
   * Removes a customer or one of its streams permanently. The client retries only if the removal was certainly not
   * done: the node had no room for it, or was never reached. Repeating a completed removal would also remove later
   * appends. So if its error has `details.outcome` 'unknown', check with `get` before you repeat it.
   */
  remove(customerId: string, options?: RemoveOptions): Promise<RemoveResult>;
  /**
   * Replaces one value of a stored event permanently: `redact('ana', 4, 'note')`. States and indexes follow at once, and
   * `awaitErasure` waits until the old value has left the disks. It is safe to repeat.
   * @param path in the event as it is stored, like `note`, `items[0].name` or `metadata.ip`, or a list of its parts
   * @throws INVALID_EVENT if the event would not pass its schema; INVALID_ARGUMENT if it has no such value
   */
  redact(
    customerId: string,
    revision: RevisionInput,
    path: string | readonly (string | number)[],
    options?: RedactOptions,
  ): Promise<RedactResult>;
  /**
   * Waits until everything that was removed or redacted of these customers before the call has left the files of every node. Check
   * `complete`: after `waitMs` it resolves anyway, and names the nodes that have not confirmed.
   * @param customerIds empty for all customers
   */
  awaitErasure(customerIds: readonly string[], options?: AwaitErasureOptions): Promise<ErasureReceipt>;
  /** Undefined without a near cache. */
  readonly nearCacheStatistics?: NearCacheStatistics;
  /**
   * Closes the client. Calls in flight fail with CLOSED. Idempotent. Without it, a program exits about a second after
   * its last call. If one of its consumers' handlers calls this, the consumers close first and store their results.
   */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

export type { CustomerHistory, ErrorCode, ReadableModel, RestoreResult };
