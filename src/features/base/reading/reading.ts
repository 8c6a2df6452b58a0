import {
  eventCountOf,
  type Head,
  hasEvents,
  LATEST_EVENTS_MAX,
  ofStream,
  type WantedCustomer,
  type WantedStream,
} from '../../../core/customer-reading.js';
import type {
  CallContext,
  ExplainRequest,
  Explanation,
  GetRequest,
  GetResult,
  ReadBatch,
  ReadRequest,
  RecordedEvent,
} from '../../../core/customer-store.js';
import type { Model } from '../../../core/model/model.js';
import { isReserved } from '../../../core/reserved-names.js';
import { andThen, areReady } from '../../../lib/async/reply.js';
import { InnerContext } from '../reserved-streams.js';
import type { Pin } from './observed-heads.js';
import { CHEAP_EVENTS_MAX, type PinnedStreams } from './pinned-streams.js';
import type { CachedResult, Dependency, ResultCache } from './result-cache.js';

const NO_STREAMS: readonly WantedStream[] = [];

export type Presence = 'found' | 'removed' | 'not_found';

export type EventRange = Pick<ReadRequest, 'customerId' | 'aggregateType'> & Partial<ReadRequest>;

/** A result that is a pure function of some streams. */
export interface Derivation<Value> {
  readonly key: string;
  /** Whether a cached value fits what it depends on besides the streams. Default: yes. */
  fits?(value: Value): boolean;
  /** Roughly the value's memory. Undefined: it is not worth caching. */
  bytesOf(value: Value): number | undefined;
  /** Lets a cached value outlast a few appends to the streams of these aggregates. */
  readonly growth?: {
    readonly aggregateTypes: ReadonlySet<string>;
    /** Returns the value with the new events, which have no order. Undefined: it must be computed again. */
    add(value: Value, events: readonly RecordedEvent[]): Value | undefined;
  };
}

/** What all parts of one attempt share. */
export interface Attempt {
  readonly streams: PinnedStreams;
  readonly model: Model;
  readonly cache: ResultCache;
  /**
   * Cached results that were too new for an earlier attempt. They are kept, because the cache may be too new for this
   * one too.
   */
  readonly carried: Map<string, CachedResult>;
  readonly derived: Map<string, { readonly part: Reading; readonly value: Promise<unknown> }>;
}

/**
 * Customers at one set of heads. A customer is pinned when it is first needed. A reading is also a call's context, and the
 * features' `get`, `read` and `explain` are answered from it if they are given it. `Readings.run` makes one.
 */
export class Reading extends InnerContext {
  readonly #attempt: Attempt;
  /** The streams that this part of the work has used. */
  readonly #pins = new Set<Pin>();

  constructor(context: CallContext, attempt: Attempt) {
    super(context);
    this.#attempt = attempt;
  }

  /**
   * Fetches these streams' contents with the heads of each customer that is pinned from now on, which saves a call to
   * its owner.
   */
  want(...streams: WantedStream[]): void {
    this.#attempt.streams.wanted = streams;
  }

  /** Like `want`, but the state is fetched for every part of the work, even for one whose result is cached. */
  alwaysWantState(aggregateType: string): void {
    this.#attempt.streams.fetchEagerly(aggregateType);
  }

  /**
   * Pins these customers together, where the work would find them one by one. A customer that the work does not use has
   * no effect on its result, even if the read fails.
   */
  readAhead(customers: readonly WantedCustomer[] = []): void {
    const { streams } = this.#attempt;
    for (const one of customers) streams.pin(streams.heads.unitOf(one.customerId), one.streams);
  }

  /** Returns the stream's pinned head, or undefined if the stream has no events. */
  async head(customerId: string, aggregateType: string): Promise<Head | undefined> {
    const { head } = await this.#use(customerId, { aggregateType });
    return hasEvents(head) ? head : undefined;
  }

  /** Returns the heads of the customers whose stream has events, in the same order. */
  async heads(
    customers: readonly { readonly customerId: string }[],
    aggregateType: string,
  ): Promise<Map<string, Head>> {
    const pins = customers.map(({ customerId }) => this.#use(customerId, { aggregateType }));
    const heads = new Map<string, Head>();
    for (const { unit, head } of areReady(pins) ? pins : await Promise.all(pins))
      if (hasEvents(head)) heads.set(unit.customerId, head);
    return heads;
  }

  /** Returns whether the stream has events. Unlike with `head`, later appends do not invalidate the answer. */
  async presence(customerId: string, aggregateType: string): Promise<Presence> {
    const { head } = await this.#use(customerId, { aggregateType }, true);
    return head === undefined ? 'not_found' : hasEvents(head) ? 'found' : 'removed';
  }

  /** Like `presence`, over all the customer's ordinary streams, also those of aggregates that the model lacks. */
  async presenceInAny(customerId: string): Promise<Presence> {
    const [unit] = this.#pinAll([{ customerId }]);
    if (unit!.pinned === undefined) await unit!.pinning;
    const types = new Set([
      ...this.#attempt.model.aggregates.map(({ type }) => type),
      ...unit!.pinned!.heads.map(({ aggregateType }) => aggregateType).filter((type) => !isReserved(type)),
    ]);
    const all = await Promise.all(Array.from(types, (type) => this.presence(customerId, type)));
    return all.includes('found') ? 'found' : all.includes('removed') ? 'removed' : 'not_found';
  }

  /** Like `heads`, but the result need not be of the reading's moment, so a pinned customer is not asked again. */
  async glanceAt(
    customers: readonly { readonly customerId: string }[],
    aggregateType: string,
  ): Promise<Map<string, Head>> {
    const heads = new Map<string, Head>();
    for (const unit of this.#pinAll(customers)) {
      if (unit.pinned === undefined) await unit.pinning;
      const head = ofStream(unit.pinned!.heads, aggregateType);
      if (hasEvents(head)) heads.set(unit.customerId, head);
    }
    return heads;
  }

  /** As `head`, for a caller that reads the stream up to there with an ordinary call. */
  async headToRead(customerId: string, aggregateType: string): Promise<Head | undefined> {
    const pin = await this.#use(customerId, { aggregateType });
    pin.isPaged = true;
    return hasEvents(pin.head) ? pin.head : undefined;
  }

  /** Looks up a state at the pinned head. The answer has no session token. */
  get(request: GetRequest): GetResult | Promise<GetResult> {
    const { customerId, aggregateType, asOf } = request;
    const { model, streams } = this.#attempt;
    model.aggregate(aggregateType);
    const pin = this.#use(customerId, { aggregateType, withState: asOf === undefined });
    return andThen(pin, (pinned) => streams.get(pinned, request));
  }

  /** As `get`, for a state of this node's model. */
  async state(customerId: string, aggregateType: string, asOf?: GetRequest['asOf']): Promise<GetResult> {
    return await this.get({
      customerId,
      aggregateType,
      asOf,
      consistency: 'linearizable',
      sessionToken: '',
      needsOwnModel: true,
    });
  }

  async *read(request: ReadRequest): AsyncGenerator<ReadBatch> {
    const { customerId, aggregateType } = request;
    yield* this.#attempt.streams.read(await this.#use(customerId, { aggregateType }), request);
  }

  /** As `read`, by default oldest first and up to the head. */
  events(range: EventRange): AsyncGenerator<ReadBatch> {
    const { customerId, aggregateType, fromRevision, toRevision, asStored } = range;
    const { direction = 'forwards', limit = Number.POSITIVE_INFINITY } = range;
    const consistency = 'linearizable';
    return this.read({
      customerId,
      aggregateType,
      direction,
      fromRevision,
      toRevision,
      limit,
      asStored,
      consistency,
      sessionToken: '',
    });
  }

  async explain(request: ExplainRequest): Promise<Explanation> {
    const { customerId, aggregateType } = request;
    return await this.#attempt.streams.explain(await this.#use(customerId, { aggregateType }), request);
  }

  /**
   * Makes the attempt start over if any used stream changes before it ends. Call it if another node has answered a part
   * of the work, at a moment of its own.
   */
  requireUnchanged(): void {
    this.#attempt.streams.heads.mustStayUnchanged = true;
  }

  /** Ends the attempt, because a value that was read in another way is newer than the stream's head. */
  async startOver(customerId: string, aggregateType: string): Promise<never> {
    throw this.#attempt.streams.overtaken(await this.#use(customerId, { aggregateType }));
  }

  /**
   * Returns a cached result if the streams that it was derived from are unchanged, and computes it otherwise.
   * @param compute must read everything through the reading that it is given
   */
  async derive<Value>(how: Derivation<Value>, compute: (part: Reading) => Promise<Value>): Promise<Value> {
    const { derived } = this.#attempt;
    let shared = derived.get(how.key);
    if (shared === undefined) {
      const part = this.part();
      shared = { part, value: part.#cachedOrComputed(how, compute) };
      derived.set(how.key, shared);
    }
    try {
      return (await shared.value) as Value;
    } finally {
      for (const pin of shared.part.#pins) this.#pins.add(pin);
    }
  }

  /** Returns a view of this reading that tracks its own dependencies, for a result that is passed to `keep`. */
  part(): Reading {
    return new Reading(this, this.#attempt);
  }

  /** The streams that this part has used. */
  get dependencies(): Dependency[] {
    return Array.from(this.#pins, (pin) => pin.dependency);
  }

  /**
   * The present tick, if an ordinary call has read a stream of this part. That call may have seen a redaction which the
   * heads do not show. A reading that has pinned the stream earlier, and uses a result of this part, must `inherit` it.
   */
  get pagedAtTick(): number | undefined {
    for (const pin of this.#pins) if (pin.isPaged) return this.#attempt.streams.heads.tick();
    return undefined;
  }

  /** Makes the reading check at its end that the used streams have had no redaction, unless it has pinned them later. */
  inherit(pagedAtTick: number | undefined): void {
    if (pagedAtTick !== undefined) for (const pin of this.#pins) pin.inherit(pagedAtTick);
  }

  /** Caches a result of the streams that this part has used. */
  keep<Value>({ key, bytesOf }: Derivation<Value>, value: Value): void {
    const { cache, streams } = this.#attempt;
    // Cache nothing from an interrupted attempt, because the work may have ignored the error and gone on.
    if (streams.interruption !== undefined) return;
    const sizeBytes = bytesOf(value);
    if (sizeBytes === undefined) cache.delete(key);
    else cache.set(key, { value, dependencies: this.dependencies, pagedAtTick: this.pagedAtTick }, sizeBytes);
  }

  /**
   * Returns a cached result at the heads of this reading. It asks all owners at once. After the first difference it waits
   * for none, so a customer who was unlinked cannot hold up the call.
   */
  async cached<Value>(how: Derivation<Value>): Promise<Value | undefined> {
    const { cache, streams } = this.#attempt;
    const cached = fitting(how, cache.get(how.key));
    if (cached === undefined) return undefined;
    const { dependencies } = cached;
    const units = this.#pinAll(dependencies);
    const pins: Pin[] = [];
    const grown: { pin: Pin; fromRevision: number }[] = [];
    let isCurrent = true;
    for (const [at, dependency] of dependencies.entries()) {
      const unit = units[at]!;
      if (unit.pinned === undefined && isCurrent) await unit.pinning;
      const pin =
        unit.pinned && streams.heads.pinOf(unit, dependency.aggregateType, dependency.isPresenceOnly);
      if (pin === undefined) continue;
      pins.push(pin);
      if (pin.confirms(dependency)) continue;
      const canGrow = how.growth?.aggregateTypes.has(pin.aggregateType);
      const fromRevision = canGrow ? firstNewRevision(dependency, pin) : undefined;
      if (fromRevision === undefined) isCurrent = false;
      else grown.push({ pin, fromRevision });
    }
    if (!isCurrent) return undefined;
    let value: Value | undefined = cached.value;
    if (grown.length > 0) {
      const added = grown.map(({ pin, fromRevision }) => streams.latest(pin, fromRevision));
      const events = added.length === 1 ? [await added[0]] : await Promise.all(added);
      value = events.every((some) => some !== undefined) ? how.growth!.add(value, events.flat()) : undefined;
      if (value === undefined) return undefined;
    }
    for (const pin of pins) this.#record(pin).inherit(cached.pagedAtTick);
    if (grown.length > 0) this.keep(how, value);
    return value;
  }

  /** Returns a cached result whose streams have had nothing but appends. It may have events beyond the heads. */
  async related<Value>(how: Derivation<Value>): Promise<Value | undefined> {
    const cached = fitting(how, this.#attempt.cache.get(how.key));
    return cached && (await this.#growthSince(how.key, cached)) !== 'none' ? cached.value : undefined;
  }

  /** As `related`, but the result has no events beyond the heads. */
  async earlier<Value>(how: Derivation<Value>): Promise<Value | undefined> {
    const { cache, carried } = this.#attempt;
    const { key } = how;
    for (const result of [cache.get(key), carried.get(key)]) {
      const cached = fitting(how, result);
      const growth = cached && (await this.#growthSince(key, cached));
      if (growth === 'grown') return cached!.value;
      if (growth !== 'ahead' || carried.has(key) || isCheap(cached!)) continue;
      carried.set(key, cached!);
      const { customerId, aggregateType } = cached!.dependencies[0]!;
      await this.startOver(customerId, aggregateType);
    }
    return undefined;
  }

  async #cachedOrComputed<Value>(how: Derivation<Value>, compute: (part: Reading) => Promise<Value>) {
    const cached = await this.cached(how);
    if (cached !== undefined) return cached;
    const value = await compute(this);
    this.keep(how, value);
    return value;
  }

  /**
   * Compares a cached result with the pinned heads. Returns `ahead` if the result has newer events. If a stream has
   * changed other than by appends, drops the result, which may hold erased data, and returns `none`.
   */
  async #growthSince(
    key: string,
    { dependencies, pagedAtTick }: CachedResult,
  ): Promise<'grown' | 'ahead' | 'none'> {
    const { streams, cache } = this.#attempt;
    const units = this.#pinAll(dependencies);
    let isAhead = false;
    for (const [at, dependency] of dependencies.entries()) {
      const unit = units[at]!;
      if (unit.pinned === undefined) await unit.pinning;
      const pin = streams.heads.pinOf(unit, dependency.aggregateType, dependency.isPresenceOnly);
      const { head } = dependency;
      pin.inherit(pagedAtTick);
      if (pin.confirms(dependency) || !hasEvents(head)) continue;
      if (pin.head?.token !== head.token) {
        cache.delete(key);
        return 'none';
      }
      isAhead ||= pin.head.lastRevision < head.lastRevision;
    }
    return isAhead ? 'ahead' : 'grown';
  }

  #pinAll(customers: readonly { readonly customerId: string }[]) {
    const { streams } = this.#attempt;
    return customers.map(({ customerId }) => {
      const unit = streams.heads.unitOf(customerId);
      streams.pin(unit, NO_STREAMS);
      return unit;
    });
  }

  #use(customerId: string, stream: WantedStream, isPresenceOnly = false): Pin | Promise<Pin> {
    const { streams } = this.#attempt;
    const { aggregateType } = stream;
    const unit = streams.heads.unitOf(customerId);
    if (unit.pinned === undefined && unit.pinning === undefined) {
      const own = { ...stream, ...ofStream(streams.wanted, aggregateType) };
      streams.pin(unit, [own, ...streams.wanted.filter((one) => one.aggregateType !== aggregateType)]);
    }
    const record = () => this.#record(streams.heads.pinOf(unit, aggregateType, isPresenceOnly));
    return unit.pinned === undefined ? unit.pinning!.then(record) : record();
  }

  #record(pin: Pin): Pin {
    pin.isUsed = true;
    this.#pins.add(pin);
    return pin;
  }
}

function fitting<Value>({ fits }: Derivation<Value>, result: CachedResult | undefined) {
  const cached = result as CachedResult<Value> | undefined;
  return cached !== undefined && (fits?.(cached.value) ?? true) ? cached : undefined;
}

/**
 * Returns the first revision that a cached result lacks. Undefined unless the stream has had a few appends since the
 * result, and nothing else.
 */
function firstNewRevision({ head: earlier }: Dependency, { head, isPresenceOnly }: Pin): number | undefined {
  if (isPresenceOnly || !hasEvents(head) || (earlier !== undefined && earlier.token !== head.token))
    return undefined;
  const fromRevision = earlier === undefined ? head.firstRevision : earlier.lastRevision + 1;
  const count = head.lastRevision + 1 - fromRevision;
  return count > 0 && count <= LATEST_EVENTS_MAX ? fromRevision : undefined;
}

function isCheap({ dependencies }: CachedResult): boolean {
  const heads = dependencies.flatMap(({ head }) => head ?? []);
  return eventCountOf(heads) <= CHEAP_EVENTS_MAX;
}
