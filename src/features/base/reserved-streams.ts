/**
 * Features, such as identity and segments, are built on the store's ordinary calls. They keep their data in reserved
 * aggregates, whose names begin with `$`, and in hidden customers. So they work on every engine, and need no
 * replication or backup of their own.
 *
 * There are no transactions across customers. A feature reads at one moment (`reading/`), writes with expected
 * revisions (`optimistic-updates.ts`), and orders its writes so that a retry finishes what a failure has left.
 */

import type { Calls } from '../../api/calls.js';
import type { FindRequest, FoundCustomer, ReachablePage } from '../../core/customer-queries.js';
import {
  type CustomerReading,
  hasEvents,
  ofStream,
  type WantedCustomer,
} from '../../core/customer-reading.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  ExpectedRevision,
  GetResult,
  RecordedEvent,
  StreamEvents,
} from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { EventOf, StateOf } from '../../core/model/aggregate-definition.js';
import { eventOf, type TypedEvent } from '../../core/model/stored-json.js';
import { AttemptBudget, unlessConflict } from '../../core/retry-budget.js';
import { isOldFact, markedIfHistory } from '../../core/shop/history.js';
import { andThen } from '../../lib/async/reply.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import type { Random } from '../../ports/random.js';

/** The calls that features are written against. They are routed to the owner, and check no rights. */
export type FeatureCalls = { -readonly [Name in FeatureCallName]: Calls[Name] } & {
  /**
   * As `find` in an index, but goes on without partitions that are down. It waits at most a second for one, and not at
   * all if it is known to be down.
   * @throws UNAVAILABLE while the index is being built, during a restore, and if no partition answers
   */
  findReachable(request: FindRequest, context: CallContext): Promise<ReachablePage>;
};

type FeatureCallName =
  | 'get'
  | 'getValues'
  | 'append'
  | 'checkAppends'
  | 'write'
  | 'remove'
  | 'redact'
  | 'read'
  | 'explain'
  | 'subscribe'
  | 'find';

/**
 * Returns calls that delegate to `calls()`, which is evaluated anew for each call.
 * They mark the writes of a call that brings history.
 */
export function featureCalls(calls: () => FeatureCalls): FeatureCalls {
  return {
    get: (request, context) => calls().get(request, context),
    getValues: (request, context) => calls().getValues(request, context),
    append: (request, context) => calls().append(markedIfHistory(request, context), context),
    checkAppends: (request, context) => calls().checkAppends(request, context),
    write: (request, context) => calls().write(markedIfHistory(request, context), context),
    remove: (request, context) => calls().remove(request, context),
    redact: (request, context) => calls().redact(request, context),
    read: (request, context) => calls().read(request, context),
    explain: (request, context) => calls().explain(request, context),
    subscribe: (request, context) => calls().subscribe(request, context),
    find: (request, context) => calls().find(request, context),
    findReachable: (request, context) => calls().findReachable(request, context),
  };
}

/** A state, and the revision that a change of it must expect. */
export interface Revised<State> {
  readonly state: State;
  readonly revision: number;
}

/** Returns the newest state that a reachable copy has. It may lag, so use it only while the partition has no owner. */
export type ReadCopies = <Defined extends Aggregate>(
  customerId: string,
  aggregate: Defined,
) => Promise<Revised<StateOf<Defined>> | undefined>;

/** Asks a customer's owner once, without a full reading (see `Readings.peek`). */
type Peek = (
  wanted: WantedCustomer,
  context: CallContext,
) => CustomerReading | Promise<CustomerReading> | undefined;

type Found<Defined extends Aggregate> = Revised<StateOf<Defined>> | undefined;

/** Several states of one customer, fetched in one call. */
export interface CustomerStates {
  /** Whether the customer never had an event. Undefined if one call cannot tell. */
  readonly isBlank: boolean | undefined;
  /** As `ReservedStreams.get`. It asks the owner again only for a state that the first answer lacks. */
  get<Defined extends Aggregate>(aggregate: Defined): Found<Defined> | Promise<Found<Defined>>;
}

/** Typed reads and conditional writes of reserved streams. */
export class ReservedStreams {
  readonly calls: FeatureCalls;
  private readonly random: Random;
  /**
   * Caches parsed states by their bytes. This node returns the same bytes until a state changes, so each local state is
   * parsed once.
   */
  private readonly parsed = new WeakMap<Uint8Array, unknown>();
  readonly #peek: Peek | undefined;

  constructor(calls: FeatureCalls, random: Random, peek?: Peek) {
    this.#peek = peek;
    this.calls = calls;
    this.random = random;
  }

  /** Returns a stream's state and revision, or undefined if it has no events. The state is shared: never change it. */
  async get<Defined extends Aggregate>(
    customerId: string,
    { type }: Defined,
    context: CallContext,
  ): Promise<Revised<StateOf<Defined>> | undefined> {
    const found = await this.lookUp(customerId, type, context);
    return found.status === 'found' ? this.#revised(found.state, found.revision) : undefined;
  }

  /** Gets several states of a customer in one call to its owner. */
  statesOf(
    customerId: string,
    aggregates: readonly Aggregate[],
    context: CallContext,
  ): CustomerStates | Promise<CustomerStates> {
    const streams = aggregates.map(({ type }) => ({ aggregateType: type, withState: true }));
    return andThen(
      this.#peek?.({ customerId, streams }, context),
      (reading): CustomerStates => ({
        isBlank: reading && reading.heads.length === 0,
        get: (aggregate) => {
          const head = reading && ofStream(reading.heads, aggregate.type);
          if (reading !== undefined && !hasEvents(head)) return undefined;
          const state = reading && ofStream(reading.contents, aggregate.type)?.state;
          return state ? this.#revised(state, head!.lastRevision) : this.get(customerId, aggregate, context);
        },
      }),
    );
  }

  #revised<State>(bytes: Uint8Array, revision: number): Revised<State> {
    let state = this.parsed.get(bytes);
    if (state === undefined) {
      state = parseJsonBytes(bytes);
      this.parsed.set(bytes, state);
    }
    return { state: state as State, revision };
  }

  lookUp(customerId: string, aggregateType: string, context: CallContext): GetResult | Promise<GetResult> {
    return this.calls.get(
      { customerId, aggregateType, consistency: 'linearizable', sessionToken: '' },
      context,
    );
  }

  /** Returns the stream's new revision, or undefined if the stream or a guard is not as expected. */
  async append<Defined extends Aggregate>(
    customerId: string,
    { type: aggregateType }: Defined,
    change: Pick<AppendRequest, 'expected' | 'guards' | 'isImported' | 'notRemovedAfter'> & {
      events: readonly EventOf<Defined>[];
      appendId?: Uint8Array;
    },
    context: CallContext,
  ): Promise<number | undefined> {
    const { expected, guards, isImported, notRemovedAfter, appendId = this.random.uuid() } = change;
    const events = (change.events as readonly { type: string; data: unknown }[]).map(({ type, data }) => ({
      type,
      data: utf8Bytes(JSON.stringify(data)),
      metadata: NO_BYTES,
    }));
    try {
      const request = {
        customerId,
        aggregateType,
        expected,
        events,
        appendId,
        guards,
        isImported,
        notRemovedAfter,
      };
      return (await this.calls.append(request, context)).lastRevision;
    } catch (thrown) {
      return unlessConflict(thrown);
    }
  }

  async *events<Defined extends Aggregate>(
    customerId: string,
    aggregate: Defined,
    context: CallContext,
  ): AsyncGenerator<TypedEvent<Defined> & Pick<RecordedEvent, 'metadata' | 'occurredAtMs' | 'recordedAtMs'>> {
    const all = {
      customerId,
      aggregateType: aggregate.type,
      direction: 'forwards',
      limit: Number.POSITIVE_INFINITY,
    } as const;
    for await (const { events } of this.calls.read(
      { ...all, consistency: 'linearizable', sessionToken: '' },
      context,
    ))
      for (const event of events)
        yield Object.assign(eventOf(aggregate, event), {
          metadata: event.metadata,
          occurredAtMs: event.occurredAtMs,
          recordedAtMs: event.recordedAtMs,
        });
  }

  /** Erases one text field of a stored event. @param text replaces it. Default: the usual mark. */
  async redact(
    customerId: string,
    { type }: Aggregate,
    revision: number,
    field: string,
    context: CallContext,
    text?: string,
  ): Promise<void> {
    const replacement = text === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(text));
    await this.calls.redact(
      { customerId, aggregateType: type, revision, path: [field], replacement },
      context,
    );
  }

  /** Removes a stream, unless it has changed since that revision or is the identity of a customer with data. */
  async remove(
    customerId: string,
    { type: aggregateType }: Aggregate,
    expectedRevision: number,
    context: CallContext,
  ): Promise<void> {
    try {
      await this.calls.remove({ customerId, aggregateType, expectedRevision }, context);
    } catch (thrown) {
      unlessConflict(thrown);
    }
  }
}

/** Makes an append in one write with appends to the customer's other streams. With those, it cannot have guards. */
export async function appendWith(
  calls: Pick<FeatureCalls, 'append' | 'write'>,
  append: AppendRequest,
  others: readonly StreamEvents[],
  context: CallContext,
): Promise<AppendResult> {
  if (others.length === 0) return await calls.append(append, context);
  const { customerId, aggregateType, expected, events, appendId, notRemovedAfter, isImported } = append;
  const streams = [{ aggregateType, expected, events }, ...others];
  const written = await calls.write(
    { customerId, appendId, streams, values: [], notRemovedAfter, isImported },
    context,
  );
  return { ...written.streams[0]!, sessionToken: written.sessionToken, repeated: written.repeated };
}

/** Yields every match in an index, page by page. */
export async function* findAll(
  calls: Pick<FeatureCalls, 'find'>,
  index: string,
  keys: FindRequest['keys'],
  context: CallContext,
): AsyncIterable<FoundCustomer> {
  const request = { index, keys, isDescending: false, limit: LIMITS.pageItemsMax };
  let pageToken = '';
  do {
    const page = await calls.find({ ...request, pageToken }, context);
    yield* page.customers;
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
}

export const LINEARIZABLE = { consistency: 'linearizable', sessionToken: '' } as const;
export const ANY: ExpectedRevision = { kind: 'any' };
export const STREAM_EXISTS: ExpectedRevision = { kind: 'stream_exists' };

/** Expects the stream as it was read. */
export function unchanged(read: { revision: number | undefined } | undefined): ExpectedRevision {
  return read?.revision === undefined ? { kind: 'no_stream' } : { kind: 'exact', revision: read.revision };
}

/**
 * The context for the calls that a feature makes on a caller's behalf. They must be forwarded even if the caller routes
 * its own calls, and their answers do not count against its memory. They share one budget of attempts.
 */
export class InnerContext implements CallContext {
  readonly principal: string;
  readonly deadlineMs: number;
  readonly attempts: AttemptBudget;
  readonly place: CallContext['place'];
  readonly isHistory: boolean | undefined;
  private readonly outer: CallContext;

  constructor(outer: CallContext, place = outer.place, isHistory = outer.isHistory) {
    this.principal = outer.principal;
    this.deadlineMs = outer.deadlineMs;
    this.attempts = outer.attempts ?? new AttemptBudget();
    this.place = place;
    this.isHistory = isHistory;
    this.outer = outer;
  }

  /** A getter, because the outer context creates its signal only when it is asked. */
  get signal(): AbortSignal | undefined {
    return this.outer.signal;
  }

  get trace(): CallContext['trace'] {
    return this.outer.trace;
  }

  get cancellation(): CallContext['cancellation'] {
    return this.outer.cancellation;
  }

  get isCancelled(): boolean | undefined {
    return this.outer.isCancelled;
  }
}

/** Returns the context in which to store a fact of this time. */
export function contextForFact(atMs: number | undefined, nowMs: number, context: CallContext): CallContext {
  return isOldFact(atMs, nowMs, context) ? new InnerContext(context, context.place, true) : context;
}
