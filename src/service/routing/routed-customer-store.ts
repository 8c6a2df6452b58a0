import type {
  AppendRequest,
  AppendResult,
  CallContext,
  CustomerHistory,
  CustomerStore,
  ExplainRequest,
  Explanation,
  ExportChunk,
  ExportRequest,
  GetRequest,
  GetResult,
  GetValuesRequest,
  GetValuesResult,
  ReadBatch,
  ReadRequest,
  RemoveRequest,
  RemoveResult,
  RestoreResult,
  SubscribeRequest,
  SubscriptionStep,
  WriteRequest,
  WriteResult,
} from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { isBeingRestored } from '../../partition/restore/restoration.js';
import { hasMovedOn } from '../../partition/split/moved-on.js';
import { damagedCopyError } from '../damaged-copy.js';
import type { CustomerCalls } from './customer-calls.js';
import { exportParts } from './export-parts.js';
import type { OwnerWatch } from './owner-watch.js';
import type { CustomerKey } from './routes.js';

export interface RoutedCustomerStoreOptions {
  local: CustomerStore;
  remote: CustomerCalls;
  ownerWatch: OwnerWatch;
  /** The node that leads the customer's partition, as far as is known, unless it is this one. */
  ownerOf: (customer: CustomerKey) => string | undefined;
  map: () => PartitionMap;
  /** The customer's partition has more than one replica. */
  hasOtherReplicas: (customer: CustomerKey) => boolean;
  subscribe: (request: SubscribeRequest, context: CallContext) => AsyncIterable<SubscriptionStep>;
  /** Of a customer whose partition was just split: resolves when it can be found where it is now; false: it is here still. */
  hasMoved: (customerId: string) => Promise<boolean>;
  /** Returns the error to report: a refusal for the feature level is checked first. */
  confirmRefusal: (error: unknown) => Promise<unknown>;
  /** A request was passed on. */
  onProxied: () => void;
}

/** Nothing was done. */
const NOT_DONE_HERE: ReadonlySet<ErrorCode> = new Set(['NOT_OWNER']);
/** Nothing will be done here. Something may have been: damage or a full disk can be found while an entry is written. */
const NOT_SERVED_HERE: ReadonlySet<ErrorCode> = new Set(['NOT_OWNER', 'STORAGE_DAMAGED', 'STORAGE_FULL']);
/** A replica that is too far behind, has no leader or is hurt says nothing of what its owner has. */
const NOT_READ_HERE: ReadonlySet<ErrorCode> = new Set([
  'NOT_OWNER',
  'STORAGE_DAMAGED',
  'STORAGE_FAILED',
  'STORAGE_FULL',
  'UNAVAILABLE',
]);

/**
 * Takes every request and passes those for another owner on, one hop: whoever serves a request that was
 * passed on answers NOT_OWNER rather than pass it on again.
 */
export class RoutedCustomerStore implements CustomerStore {
  private readonly options: RoutedCustomerStoreOptions;

  constructor(options: RoutedCustomerStoreOptions) {
    this.options = options;
  }

  append(request: AppendRequest, context: CallContext): Promise<AppendResult> {
    const { local, remote } = this.options;
    return local.append(request, context).catch((error: unknown) => {
      // With an append id it is done once however often it is passed on; without one only if nothing was done here.
      const codes = request.appendId.length > 0 ? NOT_SERVED_HERE : NOT_DONE_HERE;
      return this.askOwner(error, request.customerId, codes, context, (owner, watched) =>
        remote.append(owner, request, watched),
      );
    });
  }

  async write(request: WriteRequest, context: CallContext): Promise<WriteResult> {
    const { local, remote } = this.options;
    try {
      return await local.write(request, context);
    } catch (error) {
      // As with an append.
      const codes = request.appendId.length > 0 ? NOT_SERVED_HERE : NOT_DONE_HERE;
      return await this.askOwner(error, request.customerId, codes, context, (owner, watched) =>
        remote.write(owner, request, watched),
      );
    }
  }

  getValues(request: GetValuesRequest, context: CallContext): GetValuesResult | Promise<GetValuesResult> {
    const fromOwner = (error: unknown) =>
      this.askOwner(error, request.customerId, NOT_READ_HERE, context, (owner, watched) =>
        this.options.remote.getValues(owner, request, watched),
      );
    try {
      const result = this.options.local.getValues(request, context);
      return result instanceof Promise ? result.catch(fromOwner) : result;
    } catch (error) {
      return fromOwner(error);
    }
  }

  get(request: GetRequest, context: CallContext): GetResult | Promise<GetResult> {
    try {
      const result = this.options.local.get(request, context);
      if (!(result instanceof Promise)) return result;
      return result.catch((error: unknown) => this.getFromOwner(error, request, context));
    } catch (error) {
      return this.getFromOwner(error, request, context);
    }
  }

  private async getFromOwner(error: unknown, request: GetRequest, context: CallContext): Promise<GetResult> {
    if (hasMovedOn(error) && (await this.options.hasMoved(request.customerId)))
      return await this.get(request, context);
    const { remote } = this.options;
    return await this.askOwner(error, request.customerId, NOT_READ_HERE, context, (owner, watched) =>
      remote.get(owner, request, watched),
    );
  }

  read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch> {
    const { local, remote } = this.options;
    return this.stream(local.read(request, context), request.customerId, context, (owner, watched) =>
      remote.read(owner, request, watched),
    );
  }

  async *export(request: ExportRequest, context: CallContext): AsyncIterable<ExportChunk> {
    const { customerId, partition, after } = request;
    if (customerId !== undefined) return yield* this.exportPart(request, customerId, context);
    const { local } = this.options;
    const map = this.options.map();
    // The node belongs to no cluster yet, and says so.
    if (map.isEmpty) return yield* local.export(request, context);
    if (partition !== undefined) {
      const range = map.ranges[partition];
      if (range === undefined || range.start === range.end)
        throw new RingfoldError('INVALID_ARGUMENT', `this cluster has no partition ${partition}`);
      return yield* this.exportPart(request, range.start, context);
    }
    for (const part of exportParts(after, this.options.map)) {
      const { start } = this.options.map().ranges[part.partition!]!;
      yield* this.exportPart(part, start, context);
    }
  }

  private exportPart(
    request: ExportRequest,
    customer: CustomerKey,
    context: CallContext,
  ): AsyncIterable<ExportChunk> {
    const { local, remote } = this.options;
    return this.stream(local.export(request, context), customer, context, (owner, watched) =>
      remote.export(owner, request, watched),
    );
  }

  /** What this node sends, or else the owner; once something was sent, nobody else can go on with it. */
  private async *stream<Item>(
    here: AsyncIterable<Item>,
    customer: CustomerKey,
    context: CallContext,
    there: (owner: string, context: CallContext) => AsyncIterable<Item>,
  ): AsyncIterable<Item> {
    let hasBegun = false;
    try {
      for await (const item of here) {
        hasBegun = true;
        yield item;
      }
    } catch (error) {
      if (hasBegun) throw this.told(error, customer);
      const owner = this.ownerAfter(error, customer, NOT_READ_HERE, context);
      try {
        yield* this.options.ownerWatch.items(owner, customer, context, (watched) => there(owner, watched));
      } catch (later) {
        throw this.told(later, customer);
      }
    }
  }

  subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep> {
    return this.options.subscribe(request, context);
  }

  async remove(request: RemoveRequest, context: CallContext): Promise<RemoveResult> {
    const { local, remote } = this.options;
    try {
      return await local.remove(request, context);
    } catch (error) {
      return await this.askOwner(error, request.customerId, NOT_DONE_HERE, context, (owner, watched) =>
        remote.remove(owner, request, watched),
      );
    }
  }

  async explain(request: ExplainRequest, context: CallContext): Promise<Explanation> {
    const { local, remote } = this.options;
    try {
      return await local.explain(request, context);
    } catch (error) {
      return await this.askOwner(error, request.customerId, NOT_READ_HERE, context, (owner, watched) =>
        remote.explain(owner, request, watched),
      );
    }
  }

  async restore(history: CustomerHistory, context: CallContext): Promise<RestoreResult> {
    const { local, remote } = this.options;
    try {
      return await local.restore(history, context);
    } catch (error) {
      return await this.askOwner(error, history.customerHash, NOT_SERVED_HERE, context, (owner, watched) =>
        remote.restore(owner, history, watched),
      );
    }
  }

  private async askOwner<Result>(
    thrown: unknown,
    customer: CustomerKey,
    codes: ReadonlySet<ErrorCode>,
    context: CallContext,
    ask: (owner: string, context: CallContext) => Promise<Result>,
  ): Promise<Result> {
    const { ownerWatch, confirmRefusal } = this.options;
    try {
      const owner = this.ownerAfter(thrown, customer, codes, context);
      return await ownerWatch.answer(owner, customer, context, (watched) => ask(owner, watched));
    } catch (error) {
      throw await confirmRefusal(this.told(error, customer));
    }
  }

  /** Who to ask instead. @throws the error when that does not help */
  private ownerAfter(
    thrown: unknown,
    customer: CustomerKey,
    codes: ReadonlySet<ErrorCode>,
    context: CallContext,
  ): string {
    const error = RingfoldError.from(thrown);
    // Whoever can ask the owner itself is told so; what is wrong with a replica here it cannot go round.
    const isTold = context.isForOwner === true && error.code === 'NOT_OWNER';
    // The replica here may only be behind the end of a restore.
    const mayHelp = codes.has(error.code) || isBeingRestored(error);
    const owner = mayHelp && !isTold ? this.options.ownerOf(customer) : undefined;
    if (owner === undefined) throw this.told(error, customer);
    this.options.onProxied();
    return owner;
  }

  private told(thrown: unknown, customer: CustomerKey): RingfoldError {
    return damagedCopyError(thrown, () => this.options.hasOtherReplicas(customer));
  }
}
