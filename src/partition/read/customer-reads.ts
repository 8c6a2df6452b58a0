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
} from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { Model } from '../../core/model/model.js';
import type { MarkedPosition } from '../../core/stream/history-marks.js';
import { type FoldedState, headOf } from '../../core/stream/records.js';
import type { PartitionCopy } from '../copy.js';
import { customerAddress } from '../rows/keys.js';
import { withRows } from '../rows/with-rows.js';
import { PartitionScope } from '../scope.js';
import { movedOn } from '../split/moved-on.js';
import { expectValues, readValues } from '../values/values.js';
import { explainValue } from './explain-value.js';
import type { Found, Lookups } from './lookup.js';
import { newestShape } from './newest-shape.js';
import type { Positions } from './positions.js';
import { readStream } from './stream-reader.js';

/** A read whose session token was decoded. */
export type PlacedRead<Request> = Request & {
  /** What must be applied here first, with consistency `session`. */
  session?: MarkedPosition;
  /** Where the state of `notModifiedSince` was answered; undefined when that is not known. */
  held?: MarkedPosition;
  /** A state that was recorded later counts as modified: before a restore, its revision may have been another state. */
  comparableUntilMs?: number;
};

/**
 * Reads of one customer's states, events and values. They answer synchronously when nothing has to be waited for. Unlike
 * work in a scope, they outlast a split if their customer stays.
 */
export class CustomerReads {
  private readonly copy: PartitionCopy;
  private readonly model: Model;
  private readonly positions: Positions;
  private readonly lookups: Lookups;
  private readonly newest: (event: RecordedEvent) => RecordedEvent;

  constructor(copy: PartitionCopy, model: Model, positions: Positions, lookups: Lookups) {
    this.copy = copy;
    this.model = model;
    this.positions = positions;
    this.lookups = lookups;
    this.newest = newestShape(model);
  }

  get(request: PlacedRead<GetRequest>, hash: number, room?: AnswerRoom): GetResult | Promise<GetResult> {
    this.copy.checkServing();
    const barrier = this.barrierOf(request);
    if (barrier === undefined) return this.getApplied(request, hash, room);
    return this.getAfter(barrier, request, hash, room);
  }

  values(
    request: PlacedRead<GetValuesRequest>,
    hash: number,
    room?: AnswerRoom,
  ): GetValuesResult | Promise<GetValuesResult> {
    this.copy.checkServing();
    const barrier = this.barrierOf(request);
    const result = barrier === undefined ? this.valuesNow(request, hash, room) : undefined;
    if (result instanceof Promise) return result.then((late) => late ?? this.values(request, hash, room));
    return result ?? this.valuesLater(request, hash, room, barrier);
  }

  async *read(request: PlacedRead<ReadRequest>, hash: number): AsyncIterable<ReadBatch> {
    const { copy } = this;
    copy.checkServing();
    this.model.aggregate(request.aggregateType);
    await this.barrierOf(request);
    copy.checkServing();
    this.checkHere(hash);
    copy.operations++;
    const address = customerAddress('', request.customerId, hash);
    const scope = new PartitionScope(copy);
    try {
      const head = headOf(await withRows(copy, () => copy.customer(address)), request.aggregateType);
      if (head === undefined) return;
      for await (const { events, lastRevision } of readStream(copy, address, head, request)) {
        this.checkHere(hash);
        yield { events: request.asStored ? events : events.map(this.newest), lastRevision };
      }
    } catch (thrown) {
      const error = scope.report(thrown);
      // The rows of a customer who has left with a split are cleared, which looks like a removal.
      this.checkHere(hash);
      throw error;
    }
    this.checkHere(hash);
  }

  async explain(request: ExplainRequest, hash: number, context: CallContext): Promise<Explanation> {
    const aggregate = this.model.aggregate(request.aggregateType);
    return await explainValue(this, { aggregate, clock: this.copy.clock }, request, hash, context);
  }

  /** What a read has to wait for, if anything. */
  private barrierOf(request: {
    consistency: Consistency;
    session?: MarkedPosition;
  }): Promise<void> | undefined {
    const { consistency, session } = request;
    if (consistency === 'linearizable') return this.copy.log.readBarrier();
    if (consistency === 'eventual' || session === undefined) return undefined;
    return this.positions.reach(session);
  }

  /** The partition may have been split since the request came. */
  private checkHere(hash: number): void {
    if (!this.copy.keys.has(hash)) throw movedOn();
  }

  // `get` and `getApplied` hold no closures, whose variables would be allocated for every cached lookup too.
  private getAfter(
    barrier: Promise<void>,
    request: PlacedRead<GetRequest>,
    hash: number,
    room: AnswerRoom | undefined,
  ): Promise<GetResult> {
    return barrier.then(() => {
      // A snapshot may have taken this copy's place meanwhile.
      this.copy.checkServing();
      return this.getApplied(request, hash, room);
    });
  }

  private getApplied(
    request: PlacedRead<GetRequest>,
    hash: number,
    room: AnswerRoom | undefined,
  ): GetResult | Promise<GetResult> {
    this.checkHere(hash);
    this.copy.operations++;
    const { customerId, aggregateType, asOf } = request;
    const aggregate = this.model.aggregate(aggregateType);
    const cached = asOf === undefined ? this.lookups.cache.get(customerId, aggregateType) : undefined;
    return cached?.current
      ? this.stateResult(request, cached, room)
      : this.fold(request, aggregate, hash, room);
  }

  private fold(
    request: PlacedRead<GetRequest>,
    aggregate: Aggregate,
    hash: number,
    room: AnswerRoom | undefined,
  ): GetResult | Promise<GetResult> {
    const { customerId, asOf } = request;
    room?.check();
    const found = this.copy.guard(() =>
      this.lookups.find(customerAddress('', customerId, hash), aggregate, asOf),
    );
    if (!(found instanceof Promise)) return this.result(request, found, room);
    const scope = new PartitionScope(this.copy);
    const { lastRedactionIndex } = this.copy;
    return found.then(
      (late) => {
        this.checkHere(hash);
        // The answer's token would vouch for a state from before the redaction.
        if (this.copy.lastRedactionIndex !== lastRedactionIndex)
          return this.fold(request, aggregate, hash, room);
        return this.result(request, late, room);
      },
      (thrown: unknown) => Promise.reject(scope.report(thrown)),
    );
  }

  private result(request: PlacedRead<GetRequest>, found: Found, room: AnswerRoom | undefined): GetResult {
    if (found.status === 'found') return this.stateResult(request, found.folded, room);
    return { sessionToken: this.positions.sessionToken(), ...found };
  }

  private stateResult(
    request: PlacedRead<GetRequest>,
    folded: FoldedState,
    room: AnswerRoom | undefined,
  ): GetResult {
    const { revision, stateVersion, recordedAtMs, state } = folded;
    const sessionToken = this.positions.sessionToken();
    const since = request.notModifiedSince;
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

  /** Undefined: the store has a newer value than readers may see yet. */
  private valuesNow(
    request: GetValuesRequest,
    hash: number,
    room: AnswerRoom | undefined,
  ): GetValuesResult | undefined | Promise<GetValuesResult | undefined> {
    const { copy } = this;
    this.checkHere(hash);
    copy.operations++;
    room?.check();
    const address = customerAddress('', request.customerId, hash);
    const read = () => {
      const values = copy.guard(() => readValues(copy, address, request));
      room?.claim(values?.reduce((sum, { value }) => sum + value.length, 0) ?? 0);
      return values && { values, sessionToken: this.positions.sessionToken() };
    };
    return withRows(copy, read, (hold) => {
      if (copy.customers.expect(address, hold) && !request.namesOnly)
        expectValues(copy, address, request.names, hold);
    });
  }

  private async valuesLater(
    request: GetValuesRequest,
    hash: number,
    room: AnswerRoom | undefined,
    barrier: Promise<void> | undefined,
  ): Promise<GetValuesResult> {
    const { copy } = this;
    await barrier;
    for (;;) {
      copy.checkServing();
      // The batch may be published during the await, and no later one may follow.
      const nextIndex = copy.log.appliedIndex + 1;
      const result = await this.valuesNow(request, hash, room);
      if (result !== undefined) return result;
      await copy.log.whenApplied(nextIndex);
    }
  }
}
