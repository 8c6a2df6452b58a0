/**
 * The read path. A read first waits for what its consistency requires. A lookup then returns the cached state
 * (`fold-cache.ts`), or folds the later events into the last stored state (`lookup.ts`).
 *
 * Readers see only published rows, and the customer's row says which events exist. Revisions have no gaps, so a missing
 * commit is detected. Cached and folded states only save time, and can be lost without harm.
 *
 * On a slow disk, a read preloads its rows before it does anything else (`preloadRows`).
 */

import type { ConsumerState } from '../../core/access-report.js';
import { occurredByOf } from '../../core/as-of.js';
import { watchCaller } from '../../core/call-end.js';
import type { CustomerReading, WantedCustomer } from '../../core/customer-reading.js';
import type {
  AnswerRoom,
  CallContext,
  Consistency,
  ExplainRequest,
  Explanation,
  GetRequest,
  GetResult,
  GetValuesRequest,
  GetValuesResult,
  ReadBatch,
  ReadRequest,
  RecordedEvent,
  StoredStreamPart,
} from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { Model } from '../../core/model/model.js';
import { newestShape } from '../../core/model/upcast.js';
import { type FoldedState, headOf } from '../../core/stream/records.js';
import type { MarkedPosition } from '../../core/stream/term-marks.js';
import { andThen } from '../../lib/async/reply.js';
import type { RequestTrace } from '../../lib/async/request-trace.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { checkStillWanted } from '../../ports/call-checks.js';
import type { RowHold } from '../../ports/remote-rows.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { customerStates } from '../consumers/customer-states.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import { type CustomerAddress, customerAddress } from '../rows/keys.js';
import { type ExpectRows, preloadRows, withRows } from '../rows/prefetch-rows.js';
import { movedOn } from '../split/moved-customer-error.js';
import { expectValues, readValues } from '../values/values.js';
import { explainValue } from './explain-value.js';
import type { Caller } from './long-fold.js';
import type { Found, Lookups } from './lookup.js';
import { expectReading, readCustomer } from './read-customer.js';
import type { Positions } from './session-positions.js';
import { expectRead, type ReadPace, readStream } from './stream-reader.js';

/** A read whose session token was decoded. */
export type PlacedRead<Request> = Request & {
  /** What must be applied here first, with consistency `session`. */
  session?: MarkedPosition;
  /** The position at which the caller got the state in `notModifiedSince`. Undefined if it is unknown. */
  held?: MarkedPosition;
  /** A state that was recorded later counts as modified: before a restore, its revision may have been another state. */
  comparableUntilMs?: number;
};

/** Scans of one partition's disk for reads of events. Their rows arrive together, and are checked without a pause. */
const SCANS_AT_ONCE_MAX = 8;

type ReadContext = Caller & Pick<CallContext, 'room'>;

/**
 * Reads of one customer's states, events and values. They answer synchronously when nothing has to be waited for. Unlike
 * work in a scope, they outlast a split if their customer stays.
 */
export class CustomerReads {
  private readonly copy: PartitionCopy;
  private readonly model: Model;
  private readonly positions: Positions;
  private readonly lookups: Lookups;
  readonly #scans = new Semaphore(SCANS_AT_ONCE_MAX);
  private readonly newest: (event: RecordedEvent) => RecordedEvent;

  constructor(copy: PartitionCopy, model: Model, positions: Positions, lookups: Lookups) {
    this.copy = copy;
    this.model = model;
    this.positions = positions;
    this.lookups = lookups;
    this.newest = newestShape(model);
  }

  get(request: PlacedRead<GetRequest>, hash: number, context?: ReadContext): GetResult | Promise<GetResult> {
    return this.copy.storage.slowRows === undefined
      ? this.#get(request, hash, context)
      : this.#getPreloaded(request, hash, context);
  }

  #getPreloaded(request: PlacedRead<GetRequest>, hash: number, context: ReadContext | undefined) {
    const address = customerAddress('', request.customerId, hash);
    const loading = this.#preload(hash, context?.trace, (hold) =>
      this.lookups.expectLookup(address, this.model.aggregate(request.aggregateType), request.asOf, hold),
    );
    return andThen(loading, () => this.#get(request, hash, context));
  }

  #get(
    request: PlacedRead<GetRequest>,
    hash: number,
    context: ReadContext | undefined,
  ): GetResult | Promise<GetResult> {
    this.copy.checkServing();
    const barrier = this.barrierOf(request, hash, context);
    if (barrier === undefined) return this.getApplied(request, hash, context);
    return this.getAfter(barrier, request, hash, context);
  }

  values(
    request: PlacedRead<GetValuesRequest>,
    hash: number,
    context?: ReadContext,
  ): GetValuesResult | Promise<GetValuesResult> {
    const loading = this.#preload(hash, context?.trace, (hold) =>
      this.#expectValues(request, customerAddress('', request.customerId, hash), hold),
    );
    return andThen(loading, () => this.#values(request, hash, context));
  }

  #values(
    request: PlacedRead<GetValuesRequest>,
    hash: number,
    context: ReadContext | undefined,
  ): GetValuesResult | Promise<GetValuesResult> {
    this.copy.checkServing();
    const barrier = this.barrierOf(request, hash, context);
    const result = barrier === undefined ? this.valuesNow(request, hash, context) : undefined;
    if (result instanceof Promise) return result.then((late) => late ?? this.#values(request, hash, context));
    return result ?? this.valuesLater(request, hash, context, barrier);
  }

  async *read(
    request: PlacedRead<ReadRequest>,
    hash: number,
    context?: CallContext,
  ): AsyncIterable<ReadBatch> {
    const { copy, newest, model } = this;
    const pace = this.#paceOf(context);
    const loading = this.#preload(hash, context?.trace, (hold) => {
      const address = customerAddress('', request.customerId, hash);
      const head =
        copy.customers.expect(address, hold) && headOf(copy.customer(address), request.aggregateType);
      if (head) expectRead(copy, address, head, request, hold);
    });
    if (loading !== undefined) await loading;
    copy.checkServing();
    if (!request.asStored) model.aggregate(request.aggregateType);
    yield* this.scan(request, hash, context, async function* (address) {
      const head = headOf(await withRows(copy, () => copy.customer(address)), request.aggregateType);
      // Stored events need no model. Without any, an unknown aggregate is probably misspelt.
      if (head === undefined) return void model.aggregate(request.aggregateType);
      for await (const { events, lastRevision } of readStream(copy, address, head, request, pace))
        yield { events: request.asStored ? events : events.map(newest), lastRevision };
    });
  }

  /** The heads of all the customer's streams and what is wanted of them, behind one barrier. */
  customer(
    wanted: WantedCustomer,
    hash: number,
    context: ReadContext,
  ): CustomerReading | Promise<CustomerReading> {
    const loading = this.#preload(hash, context.trace, (hold) => {
      const address = customerAddress('', wanted.customerId, hash);
      const expectState = (type: string) =>
        this.lookups.expectLookup(address, this.model.aggregate(type), undefined, hold);
      expectReading(this.copy, address, wanted, expectState, hold);
    });
    return andThen(loading, () => this.#customer(wanted, hash, context));
  }

  #customer(wanted: WantedCustomer, hash: number, context: ReadContext) {
    this.copy.checkServing();
    const barrier = this.copy.log.readBarrier(hash, context);
    if (barrier !== undefined) context.trace?.until('replicating', barrier);
    return andThen(barrier, () => this.#customerApplied(wanted, hash, context));
  }

  #customerApplied(wanted: WantedCustomer, hash: number, context: ReadContext) {
    const { copy } = this;
    const { customerId } = wanted;
    this.checkHere(hash);
    copy.countRead();
    const lookUp = (aggregateType: string) =>
      this.#lookUp({ customerId, aggregateType, consistency: 'eventual', sessionToken: '' }, hash, context);
    const reading = copy.guard(() =>
      readCustomer(copy, customerAddress('', customerId, hash), wanted, lookUp),
    );
    if (!(reading instanceof Promise)) return reading;
    const scope = new PartitionScope(copy);
    // Check that the customer is still in this partition. The rows of a customer who has left with a split are cleared,
    // which looks like a removal.
    return reading
      .catch((thrown) => Promise.reject(scope.report(thrown)))
      .finally(() => this.checkHere(hash));
  }

  /**
   * Returns a stream's cached state, however old, without folding or waiting. `laterEventCount` includes applied events
   * that readers cannot see yet. Returns undefined if this copy cannot tell at once.
   */
  peek(
    customerId: string,
    hash: number,
    aggregateType: string,
  ): { state: Uint8Array | undefined; laterEventCount: number } | undefined {
    const { copy } = this;
    const address = customerAddress('', customerId, hash);
    copy.checkServing();
    if (!copy.keys.has(hash) || !copy.customers.isLoaded(address)) return undefined;
    const head = headOf(copy.customers.latest(address, 'peek'), aggregateType);
    const cached = head && this.lookups.cache.peek(customerId, aggregateType);
    return { state: cached?.state, laterEventCount: (head?.lastRevision ?? -1) - (cached?.revision ?? -1) };
  }

  /** What another node needs to answer the lookup with its own model. This node's model plays no part. */
  storedStream(request: PlacedRead<GetRequest>, hash: number): AsyncIterable<StoredStreamPart> {
    this.copy.checkServing();
    return this.scan(request, hash, undefined, (address) => this.storedParts(request, address));
  }

  async explain(request: ExplainRequest, hash: number, context: CallContext): Promise<Explanation> {
    const aggregate = this.model.aggregate(request.aggregateType);
    return await explainValue(this, { aggregate, clock: this.copy.clock }, request, hash, context);
  }

  async consumerStates(customerId: string, hash: number, context?: ReadContext): Promise<ConsumerState[]> {
    this.copy.checkServing();
    const read = () => customerStates(new PartitionScope(this.copy), customerId);
    const states: ConsumerState[] = [];
    for await (const state of this.scan({ customerId, consistency: 'linearizable' }, hash, context, read))
      states.push(state);
    return states;
  }

  private async *scan<Item>(
    request: Pick<PlacedRead<ReadRequest>, 'customerId' | 'consistency' | 'session'>,
    hash: number,
    context: ReadContext | undefined,
    itemsOf: (address: CustomerAddress) => AsyncIterable<Item>,
  ): AsyncIterable<Item> {
    const { copy } = this;
    const trace = context?.trace;
    const barrier = this.barrierOf(request, undefined, context);
    if (barrier !== undefined) trace?.until('replicating', barrier);
    await barrier;
    copy.checkServing();
    this.checkHere(hash);
    copy.countRead();
    const scope = new PartitionScope(copy);
    trace?.begin('reading');
    try {
      for await (const item of itemsOf(customerAddress('', request.customerId, hash))) {
        this.checkHere(hash);
        trace?.end('reading');
        try {
          yield item;
        } finally {
          trace?.begin('reading');
        }
      }
    } catch (thrown) {
      const error = scope.report(thrown);
      // Check that the customer is still in this partition. The rows of a customer who has left with a split are
      // cleared, which looks like a removal.
      this.checkHere(hash);
      throw error;
    } finally {
      trace?.end('reading');
    }
    this.checkHere(hash);
  }

  private async *storedParts(request: GetRequest, address: CustomerAddress): AsyncIterable<StoredStreamPart> {
    const { start, rest } = await withRows(this.copy, () => {
      const { found, rest } = this.lookups.storedStart(address, request.aggregateType, request.asOf);
      return {
        start: this.result({ ...request, notModifiedSince: undefined }, address.hash, found, undefined),
        rest,
      };
    });
    yield start;
    if (rest === undefined) return;
    const { head, fromRevision, target } = rest;
    const limit = target.lastRevision - fromRevision + 1;
    const read = { ...request, direction: 'forwards', fromRevision, limit } as const;
    for await (const { events, lastRevision } of readStream(this.copy, address, head, read, this.#paceOf())) {
      const lateAt = events.findIndex(({ recordedAtMs }) => recordedAtMs > target.recordedAtMsMax);
      yield { events: lateAt === -1 ? events : events.slice(0, lateAt), lastRevision };
      if (lateAt !== -1) return;
    }
  }

  #preload(hash: number, trace: RequestTrace | undefined, expect: ExpectRows): Promise<void> | undefined {
    const loading = preloadRows(this.copy, expect, hash);
    if (loading !== undefined) trace?.until('reading', loading);
    return loading;
  }

  /** What a read has to wait for, if anything. */
  private barrierOf(
    request: {
      consistency: Consistency;
      session?: MarkedPosition;
    },
    hash?: number,
    context?: ReadContext,
  ): Promise<void> | undefined {
    const { consistency, session } = request;
    if (consistency === 'linearizable') return this.copy.log.readBarrier(hash, context);
    const { whyOutdated } = this.copy.log;
    if (whyOutdated !== undefined) throw whyOutdated;
    if (consistency === 'eventual' || session === undefined) return undefined;
    return this.positions.reach(session);
  }

  /**
   * Returns a read's session token. A linearizable lookup may overtake acknowledged writes of other customers. Its
   * token still covers them, because a caller may keep only its latest token.
   */
  #tokenOf({ consistency }: { consistency: Consistency }, hash: number): string {
    return this.positions.sessionToken(
      consistency === 'linearizable' ? this.copy.log.visibleIndexOf?.(hash) : undefined,
    );
  }

  #paceOf(context?: CallContext): ReadPace {
    const { clock, remote } = this.copy;
    return {
      slice: new TimeSlice(clock, 'read', context),
      scan: (read) =>
        remote === undefined ? this.#scans.run(read, context && watchCaller(context, clock)) : read(),
    };
  }

  /** Throws if a split has moved the customer away since the request arrived. */
  private checkHere(hash: number): void {
    if (!this.copy.keys.has(hash)) throw movedOn();
  }

  // `get` and `getApplied` hold no closures, whose variables would be allocated for every cached lookup too.
  private getAfter(
    barrier: Promise<void>,
    request: PlacedRead<GetRequest>,
    hash: number,
    context: ReadContext | undefined,
  ): Promise<GetResult> {
    const trace = context?.trace;
    trace?.begin('replicating');
    return barrier.then(
      () => {
        trace?.end('replicating');
        // A snapshot may have taken this copy's place meanwhile.
        this.copy.checkServing();
        return this.getApplied(request, hash, context);
      },
      (thrown: unknown) => {
        trace?.end('replicating');
        throw thrown;
      },
    );
  }

  private getApplied(
    request: PlacedRead<GetRequest>,
    hash: number,
    context: ReadContext | undefined,
  ): GetResult | Promise<GetResult> {
    this.checkHere(hash);
    this.copy.countRead();
    return this.#lookUp(request, hash, context);
  }

  #lookUp(
    request: PlacedRead<GetRequest>,
    hash: number,
    context: ReadContext | undefined,
  ): GetResult | Promise<GetResult> {
    const { customerId, aggregateType, asOf } = request;
    const aggregate = this.model.aggregate(aggregateType);
    const cached = asOf === undefined ? this.lookups.cache.get(customerId, aggregateType) : undefined;
    return cached?.current
      ? this.stateResult(request, hash, cached, context?.room)
      : this.#foldWhenAllowed(request, aggregate, hash, context);
  }

  #foldWhenAllowed(
    request: PlacedRead<GetRequest>,
    aggregate: Aggregate,
    hash: number,
    context: ReadContext | undefined,
  ): GetResult | Promise<GetResult> {
    // On a remote store most folds wait for their rows, and many must share one query.
    const folds = this.copy.remote === undefined ? context?.room?.folds : undefined;
    // A barrier releases many lookups at once, and each fold has a head start. So a port's folds count as new calls.
    if (!folds?.isFull && (context?.room === undefined || this.copy.clock.scheduler.admitCall())) {
      const result = this.fold(request, aggregate, hash, context);
      return folds !== undefined && result instanceof Promise ? folds.run(() => result) : result;
    }
    const scope = new PartitionScope(this.copy);
    const foldInTurn = async () => {
      await scope.nextSlice();
      return await this.fold(request, aggregate, hash, context);
    };
    return folds?.run(foldInTurn, watchCaller(context!, this.copy.clock)) ?? foldInTurn();
  }

  private fold(
    request: PlacedRead<GetRequest>,
    aggregate: Aggregate,
    hash: number,
    context: ReadContext | undefined,
  ): GetResult | Promise<GetResult> {
    const { customerId, asOf } = request;
    // A port's caller may have gone while the lookup waited for its start, a barrier or its turn.
    if (context?.room !== undefined) checkStillWanted(context, this.copy.clock);
    context?.room?.check();
    const found = this.copy.guard(() =>
      this.lookups.find(customerAddress('', customerId, hash), aggregate, asOf, context),
    );
    if (!(found instanceof Promise)) return this.result(request, hash, found, context?.room);
    const scope = new PartitionScope(this.copy);
    const { lastRedactionIndex } = this.copy;
    return found.then(
      (late) => {
        this.checkHere(hash);
        // If a redaction came during the fold, fold again. Otherwise a state from before the redaction would get a
        // session token from after it.
        if (this.copy.lastRedactionIndex !== lastRedactionIndex)
          return this.fold(request, aggregate, hash, context);
        return this.result(request, hash, late, context?.room);
      },
      (thrown: unknown) => Promise.reject(scope.report(thrown)),
    );
  }

  private result(
    request: PlacedRead<GetRequest>,
    hash: number,
    found: Found,
    room: AnswerRoom | undefined,
  ): GetResult {
    if (found.status === 'found') return this.stateResult(request, hash, found.folded, room);
    return { sessionToken: this.#tokenOf(request, hash), ...found };
  }

  private stateResult(
    request: PlacedRead<GetRequest>,
    hash: number,
    folded: FoldedState,
    room: AnswerRoom | undefined,
  ): GetResult {
    const { revision, stateVersion, recordedAtMs, state } = folded;
    const sessionToken = this.#tokenOf(request, hash);
    // A revision does not identify a state that lacks some events.
    const since = occurredByOf(request.asOf) === undefined ? request.notModifiedSince : undefined;
    const isSame = since?.revision === revision && since.stateVersion === stateVersion;
    const isComparable = recordedAtMs <= (request.comparableUntilMs ?? recordedAtMs);
    // A redaction keeps the revision. Only a token shows that the caller's state is from after it.
    const isRedacted = (folded.redactedAtIndex ?? 0) > (request.held?.index ?? 0);
    if (isSame && isComparable && !isRedacted && this.positions.isOfThisHistory(since, request.held)) {
      return { status: 'not_modified', revision, stateVersion, recordedAtMs, sessionToken };
    }
    room?.claim(state.length);
    return { status: 'found', state, revision, stateVersion, recordedAtMs, sessionToken };
  }

  /** Reads a customer's values. Returns undefined if the store has a newer value than readers may see yet. */
  private valuesNow(
    request: GetValuesRequest,
    hash: number,
    context: ReadContext | undefined,
  ): GetValuesResult | undefined | Promise<GetValuesResult | undefined> {
    const { copy } = this;
    this.checkHere(hash);
    copy.countRead();
    const room = context?.room;
    room?.check();
    const address = customerAddress('', request.customerId, hash);
    const read = () => {
      const values = copy.guard(() => readValues(copy, address, request));
      room?.claim(values?.reduce((sum, { value }) => sum + value.length, 0) ?? 0);
      return values && { values, sessionToken: this.#tokenOf(request, hash) };
    };
    const result = withRows(copy, read, (hold) => this.#expectValues(request, address, hold));
    if (result instanceof Promise) context?.trace?.until('reading', result);
    return result;
  }

  #expectValues({ names, namesOnly }: GetValuesRequest, address: CustomerAddress, hold: RowHold): void {
    if (this.copy.customers.expect(address, hold) && !namesOnly)
      expectValues(this.copy, address, names, hold);
  }

  private async valuesLater(
    request: GetValuesRequest,
    hash: number,
    context: ReadContext | undefined,
    barrier: Promise<void> | undefined,
  ): Promise<GetValuesResult> {
    const { copy } = this;
    context?.trace?.begin('replicating');
    try {
      await barrier;
    } finally {
      context?.trace?.end('replicating');
    }
    for (;;) {
      copy.checkServing();
      // Take the index before the read. The pending batch may be published during the read, and waiting for a later one
      // might never end.
      const nextIndex = copy.log.appliedIndex + 1;
      const result = await this.valuesNow(request, hash, context);
      if (result !== undefined) return result;
      await copy.log.whenApplied(nextIndex);
    }
  }
}
