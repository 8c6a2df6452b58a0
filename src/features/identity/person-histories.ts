import { LRUCache } from 'lru-cache';
import type {
  CallContext,
  ExplainRequest,
  Explanation,
  GetRequest,
  GetResult,
  RecordedEvent,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { eventsBehind } from '../../core/model/events-behind.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { PartialFold } from '../../core/model/partial-fold.js';
import { findCopies } from '../../core/order-copies.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../lib/bytes.js';
import { Semaphore } from '../../lib/semaphore.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { IDENTITY_LIMITS } from './limits.js';
import type { Member } from './members.js';
import {
  countedEvents,
  isMerged,
  type MergedEvent,
  mergeStreams,
  withComparableTimes,
} from './merge-events.js';
import type { IdentityParts } from './parts.js';
import { isKnown } from './person-graph.js';

/** @limit people Cached states of persons with several customers, per node. The least recently used are folded again. */
const CACHE_BYTES_MAX = 32 * 1024 * 1024;
/** Roughly the memory of one customer's entry in a cached state. */
const VERSION_BYTES = 250;
/** @limit people Histories of persons in memory at once, per node. Further calls wait. */
const HISTORIES_AT_ONCE_MAX = 4;
/** Roughly the size of an event besides its data. */
const EVENT_BYTES = 100;

type Found = Extract<GetResult, { status: 'found' }>;
type Version = NonNullable<GetRequest['notModifiedSince']>;

export interface PersonState {
  /** Empty if the streams are not merged. */
  readonly state: Uint8Array;
  readonly stateVersion: number;
  /** If the streams are not merged: each customer's own state. */
  readonly ownStates?: ReadonlyMap<string, Uint8Array>;
}

interface CachedState extends PersonState {
  /** For each customer: the state that it had, or undefined if it had no events. */
  readonly versions: ReadonlyMap<string, Version | undefined>;
}

interface PersonEvent extends MergedEvent {
  readonly recorded: RecordedEvent;
}

/** Reads and folds the events of a person's customers together. The customers are given as `inOrder` sorts them. */
export class PersonHistories {
  private readonly parts: IdentityParts;
  private readonly permits = new Semaphore(HISTORIES_AT_ONCE_MAX);
  private readonly cache = new LRUCache<string, CachedState>({
    maxSize: CACHE_BYTES_MAX,
    sizeCalculation: ({ state, versions }) => state.length + versions.size * VERSION_BYTES,
  });

  constructor(parts: IdentityParts) {
    this.parts = parts;
  }

  async state(
    members: readonly Member[],
    aggregate: Aggregate,
    context: CallContext,
    asOf?: GetRequest['asOf'],
  ): Promise<PersonState> {
    const key = `${aggregate.type}\0${members[0]!.customerId}`;
    const cached = members.length > 1 && asOf === undefined ? this.cache.get(key) : undefined;
    if (cached !== undefined && (await this.isCurrent(cached, members, aggregate, context))) return cached;
    const found = await this.lookUp(members, aggregate, context, asOf);
    const [first] = found.values();
    if (first === undefined) return { state: NO_BYTES, stateVersion: aggregate.stateVersion };
    if (members.length === 1 || (isMerged(aggregate) && isOneHistory(members, found))) return first;
    const state = isMerged(aggregate)
      ? await this.permits.run(() => this.fold(members, found, aggregate, context))
      : undefined;
    if (state === undefined) return unmerged(found);
    const versions = new Map(members.map(({ customerId }) => [customerId, versionOf(found.get(customerId))]));
    const folded = { state, stateVersion: aggregate.stateVersion, versions };
    if (asOf === undefined) this.cache.set(key, folded);
    return folded;
  }

  /** The events that the person's state is folded from. Undefined if the streams are not merged, or only one has events. */
  async counted(
    members: readonly Member[],
    aggregate: Aggregate,
    context: CallContext,
    asOf?: GetRequest['asOf'],
  ) {
    const found = await this.lookUp(members, aggregate, context, asOf);
    if (found.size < 2 || !isMerged(aggregate)) return undefined;
    const slices = new TimeSlice(this.parts.clock, context);
    const history = await this.permits.run(() => this.history(members, found, aggregate, slices, context));
    return history?.map(({ recorded }) => recorded);
  }

  /** All events in order of occurrence, copies included. */
  events(
    members: readonly Member[],
    stream: { aggregateType: string; asStored?: boolean },
    context: CallContext,
  ) {
    return this.permits.run(async () => mergeStreams(await this.load(members, stream, context)));
  }

  /** @throws as the call `explain`; INVALID_ARGUMENT if the streams are not merged */
  async explain(
    members: readonly Member[],
    request: ExplainRequest,
    context: CallContext,
  ): Promise<Explanation> {
    const { streams, model, clock } = this.parts;
    const aggregate = model.aggregate(request.aggregateType);
    const found = await this.lookUp(members, aggregate, context);
    if (found.size === 0 || (isOneHistory(members, found) && (members.length === 1 || isMerged(aggregate)))) {
      const [customerId = request.customerId] = found.keys();
      return await streams.calls.explain({ ...request, customerId }, context);
    }
    return await this.permits.run(async () => {
      const slices = new TimeSlice(clock, context);
      const history = isMerged(aggregate)
        ? await this.history(members, found, aggregate, slices, context)
        : undefined;
      if (history === undefined) {
        const message = `the aggregate '${aggregate.type}' has a state for each customer and none for the person: ask about one customer`;
        throw new RingfoldError('INVALID_ARGUMENT', message);
      }
      const { value, places } = await slices.run(
        eventsBehind(new PartialFold(aggregate, history, request.path)),
      );
      const events = places.map((place) => history[place]!.recorded);
      if (sizeOf(events) > LIMITS.explainedBytesMax) {
        const message = `the ${events.length} events behind the value do not fit one answer: ask for a smaller part of the state`;
        throw new RingfoldError('REQUEST_TOO_LARGE', message);
      }
      return {
        value: value === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(value)),
        events,
        revision: 0,
      };
    });
  }

  /** The ids of the orders that both groups of customers have. */
  sharedOrders(one: readonly Member[], other: readonly Member[], context: CallContext): Promise<string[]> {
    const isOfOne = ({ customerId }: MergedEvent) => one.some((member) => member.customerId === customerId);
    return this.permits.run(async () => {
      const streams = await this.load([...one, ...other], { aggregateType: 'customer' }, context);
      const placed = streams.flat().filter(({ type }) => type === 'order-placed');
      return findCopies(placed.map(foldedEvent))
        .orders.filter((copies) => copies.some(isOfOne) && !copies.every(isOfOne))
        .map(([first]) => String(Object(first!.data).orderId));
    });
  }

  private async isCurrent(
    { versions }: CachedState,
    members: readonly Member[],
    { type }: Aggregate,
    context: CallContext,
  ) {
    if (versions.size !== members.length || !members.every(({ customerId }) => versions.has(customerId)))
      return false;
    const checks = members.map(async ({ customerId }) => {
      const notModifiedSince = versions.get(customerId);
      const { status } = await this.parts.streams.calls.get(
        { customerId, aggregateType: type, notModifiedSince, consistency: 'linearizable', sessionToken: '' },
        context,
      );
      return notModifiedSince === undefined ? status !== 'found' : status === 'not_modified';
    });
    return (await Promise.all(checks)).every(Boolean);
  }

  /** The states of the customers that have events. */
  private async lookUp(
    members: readonly Member[],
    { type }: Aggregate,
    context: CallContext,
    asOf?: GetRequest['asOf'],
  ) {
    const { streams } = this.parts;
    const lookups = await Promise.all(
      members.map(async ({ customerId }) => streams.lookUp(customerId, type, context, asOf)),
    );
    const found = new Map<string, Found>();
    for (const [at, lookup] of lookups.entries())
      if (lookup.status === 'found') found.set(members[at]!.customerId, lookup);
    return found;
  }

  /** Undefined if a stream was truncated. */
  private async fold(
    members: readonly Member[],
    found: ReadonlyMap<string, Found>,
    aggregate: Aggregate,
    context: CallContext,
  ) {
    const slices = new TimeSlice(this.parts.clock, context);
    const history = await this.history(members, found, aggregate, slices, context);
    if (history === undefined) return undefined;
    let state = aggregate.initial;
    for (const event of history) {
      state = aggregate.fold(state, event);
      if (slices.isOver) await slices.next();
    }
    const bytes = utf8Bytes(JSON.stringify(state));
    if (bytes.length <= LIMITS.stateBytesMax) return bytes;
    const message = `the person's state of '${aggregate.type}' has more than ${LIMITS.stateBytesMax} bytes: let the model keep less`;
    throw new RingfoldError('FOLD_FAILED', message);
  }

  /** The events to fold, up to the given states. Undefined if a stream was truncated under an earlier model. */
  private async history(
    members: readonly Member[],
    found: ReadonlyMap<string, Found>,
    { type: aggregateType }: Aggregate,
    slices: TimeSlice,
    context: CallContext,
  ): Promise<PersonEvent[] | undefined> {
    const withEvents = members.filter(({ customerId }) => found.has(customerId));
    const streams = await this.load(withEvents, { aggregateType }, context, found);
    for (const [first] of streams)
      if (first !== undefined && (await this.isTruncatedAt(first, context))) return undefined;
    const events: PersonEvent[] = [];
    for (const recorded of mergeStreams(streams)) {
      events.push({ ...foldedEvent(recorded), isImported: recorded.isImported, recorded });
      if (slices.isOver) await slices.next();
    }
    if (aggregateType !== 'customer') return withComparableTimes(events);
    const customerIds = new Set(members.map(({ customerId }) => customerId));
    const isClosed = members.filter(isKnown).every(({ customerId }) => isClosedState(found.get(customerId)));
    return withComparableTimes(countedEvents(events, { customerIds, isClosed }));
  }

  private async isTruncatedAt({ customerId, aggregateType, revision }: RecordedEvent, context: CallContext) {
    if (revision === 0) return false;
    const asOf = { kind: 'revision', revision: revision - 1 } as const;
    const request = {
      customerId,
      aggregateType,
      asOf,
      consistency: 'linearizable',
      sessionToken: '',
    } as const;
    return (await this.parts.streams.calls.get(request, context)).status === 'found';
  }

  private load(
    members: readonly Member[],
    stream: { aggregateType: string; asStored?: boolean },
    context: CallContext,
    upTo?: ReadonlyMap<string, Found>,
  ): Promise<RecordedEvent[][]> {
    let [count, sizeBytes] = [0, 0];
    const slices = new TimeSlice(this.parts.clock, context);
    const read = async ({ customerId }: Member) => {
      // A short stream is read without waiting, and a person may have many.
      if (slices.isOver) await slices.next();
      const all: RecordedEvent[] = [];
      const range = { toRevision: upTo?.get(customerId)?.revision, limit: Number.POSITIVE_INFINITY };
      const batches = this.parts.streams.calls.read(
        {
          customerId,
          ...stream,
          ...range,
          direction: 'forwards',
          consistency: 'linearizable',
          sessionToken: '',
        },
        context,
      );
      for await (const { events } of batches) {
        count += events.length;
        sizeBytes += sizeOf(events);
        if (count > IDENTITY_LIMITS.mergedEventsMax || sizeBytes > IDENTITY_LIMITS.mergedBytesMax)
          throw tooLong(stream.aggregateType);
        for (const event of events) all.push(event);
      }
      return all;
    };
    const readers = new Semaphore(STREAMS_AT_ONCE_MAX);
    return Promise.all(members.map((member) => readers.run(() => read(member))));
  }
}

const STREAMS_AT_ONCE_MAX = 16;

/** Whether the only stream gives the person's state as it is. A second known customer would keep the person open. */
function isOneHistory(members: readonly Member[], found: ReadonlyMap<string, Found>): boolean {
  return found.size === 1 && members.filter(isKnown).every(({ customerId }) => found.has(customerId));
}

function versionOf(found: Found | undefined): Version | undefined {
  return (
    found && { revision: found.revision, stateVersion: found.stateVersion, sessionToken: found.sessionToken }
  );
}

function isClosedState(found: Found | undefined): boolean {
  return found !== undefined && Boolean(Object(JSON.parse(utf8Text(found.state))).closed);
}

/** @throws MODEL_OUTDATED while nodes differ in their models, because one answer names one version */
function unmerged(found: ReadonlyMap<string, Found>): PersonState {
  const [stateVersion, other] = new Set([...found.values()].map((lookup) => lookup.stateVersion));
  if (other !== undefined)
    throw new RingfoldError(
      'MODEL_OUTDATED',
      "the nodes of the person's customers have different state versions: give all nodes the same model",
    );
  const ownStates = new Map([...found].map(([customerId, { state }]) => [customerId, state]));
  return { state: NO_BYTES, stateVersion: stateVersion!, ownStates };
}

function sizeOf(events: readonly RecordedEvent[]): number {
  return events.reduce((sum, { data, metadata }) => sum + data.length + metadata.length + EVENT_BYTES, 0);
}

function tooLong(aggregateType: string): RingfoldError {
  const { mergedEventsMax, mergedBytesMax } = IDENTITY_LIMITS;
  const message =
    `the person has more '${aggregateType}' events than can be merged (${mergedEventsMax}, or ${mergedBytesMax} bytes): ` +
    'read each customer by itself';
  return new RingfoldError('REQUEST_TOO_LARGE', message);
}
