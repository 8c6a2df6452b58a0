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
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { eventsBehind } from '../../core/model/events-behind.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { PartialFold } from '../../core/model/partial-fold.js';
import type { SalesView } from '../../core/shop/sales/sales-view.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../lib/bytes.js';
import { HEAP_SHARE_BYTES } from '../../lib/heap-share.js';
import { Semaphore } from '../../lib/semaphore.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { CountedHistory } from './counted-history.js';
import type { Member } from './members.js';
import { comparableTimes, isMerged } from './merge-events.js';
import { type HistoryRequest, MergedHistory, sizeOf } from './merged-history.js';
import type { IdentityParts } from './parts.js';
import { isKnown } from './person-graph.js';
import { sharedOrderIds, visitSales } from './person-sales.js';

/** @limit people Cached states of persons with several customers, per node. The least recently used are folded again. */
const CACHE_BYTES_MAX = 32 * 1024 * 1024;
/** Roughly the memory of one customer's entry in a cached state. */
const VERSION_BYTES = 250;
/** @limit people Histories that fit into one page and that a node merges at the same time. Further calls wait. */
const HISTORIES_AT_ONCE_MAX = 4;
/** Roughly the memory that an explanation takes for each event, for each stored byte, and for each object or list. */
const EXPLAINED_BYTES = { event: 400, byte: 2, container: 64 };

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

/** Reads and folds the events of a person's customers together. The customers are given as `inOrder` sorts them. */
export class PersonHistories {
  private readonly parts: IdentityParts;
  private readonly permits = new Semaphore(HISTORIES_AT_ONCE_MAX);
  /** Long histories have their own queue, so that they do not delay other persons. */
  private readonly longPermit = new Semaphore(1);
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
    const fromCache = async () => {
      const state = asOf === undefined ? this.cache.get(key) : undefined;
      return state && (await this.isCurrent(state, members, aggregate, context)) ? state : undefined;
    };
    const cached = members.length > 1 ? await fromCache() : undefined;
    if (cached !== undefined) return cached;
    const found = await this.lookUp(members, aggregate, context, asOf);
    const [first] = found.values();
    if (first === undefined) return { state: NO_BYTES, stateVersion: aggregate.stateVersion };
    if (members.length === 1 || (isMerged(aggregate) && isOneHistory(members, found))) return first;
    if (!isMerged(aggregate)) return unmerged(found);
    const fold = async (history: MergedHistory) => {
      const counted = await this.count(history, members, found, aggregate, context);
      if (counted === undefined) return unmerged(found);
      const state = await this.fold(counted, aggregate);
      const versions = new Map(
        members.map(({ customerId }) => [customerId, versionOf(found.get(customerId))]),
      );
      const folded = { state, stateVersion: aggregate.stateVersion, versions };
      if (asOf === undefined) this.cache.set(key, folded);
      return folded;
    };
    return await this.withHistory(upTo(found, aggregate), context, fold, fromCache);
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
    return await this.withHistory(upTo(found, aggregate), context, (history) =>
      this.count(history, members, found, aggregate, context),
    );
  }

  /** All events in order of occurrence, copies included. */
  events(
    members: readonly Member[],
    stream: { aggregateType: string; asStored?: boolean },
    context: CallContext,
  ) {
    return this.withHistory({ ...stream, customers: members }, context, async (history) => history);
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
    if (!isMerged(aggregate)) throw noPersonState(aggregate);
    return await this.withHistory(upTo(found, aggregate), context, async (history) => {
      const counted = await this.count(history, members, found, aggregate, context);
      if (counted === undefined) throw noPersonState(aggregate);
      const { value, places } = await new TimeSlice(clock, context).run(
        eventsBehind(new PartialFold(aggregate, await parseAll(counted, aggregate), request.path)),
      );
      const behind = new Set(places);
      const events: RecordedEvent[] = [];
      let [place, sizeBytes] = [0, 0];
      // An adjustment is in no stream, so the answer has the stored event that causes it.
      await counted.visit((_, stored) => {
        if (!behind.has(place++) || stored === events.at(-1)) return;
        sizeBytes += sizeOf(stored);
        if (sizeBytes <= LIMITS.explainedBytesMax) events.push(stored);
      });
      if (sizeBytes > LIMITS.explainedBytesMax) {
        const message = `the ${places.length} events behind the value do not fit one answer: ask for a smaller part of the state`;
        throw new RingfoldError('REQUEST_TOO_LARGE', message);
      }
      return {
        value: value === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(value)),
        events,
        revision: 0,
      };
    });
  }

  /** Visits the sales of one or more customers. Returns the number of events that it has read. */
  async visitSales(
    members: readonly Member[],
    onView: (view: SalesView) => void,
    context: CallContext,
    asOf?: GetRequest['asOf'],
  ): Promise<number> {
    let request: HistoryRequest = { customers: members, aggregateType: 'customer' };
    if (asOf !== undefined) {
      const aggregate = this.parts.model.aggregate('customer');
      request = upTo(await this.lookUp(members, aggregate, context, asOf), aggregate);
    }
    return await this.withHistory(request, context, async (history) => {
      await visitSales(history, onView);
      return history.eventCount;
    });
  }

  /** The ids of the orders that both groups of customers have. */
  sharedOrders(one: readonly Member[], other: readonly Member[], context: CallContext): Promise<string[]> {
    const idsOfOne = new Set(one.map(({ customerId }) => customerId));
    const request = { customers: [...one, ...other], aggregateType: 'customer' };
    return this.withHistory(request, context, (history) => sharedOrderIds(history, idsOfOne));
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

  /** @param reuse returns the result if another call has produced it while this one waited */
  private async withHistory<Result>(
    request: HistoryRequest,
    context: CallContext,
    work: (history: MergedHistory) => Promise<Result>,
    reuse?: () => Promise<Result | undefined>,
  ): Promise<Result> {
    const done = await this.permits.run(async () => {
      const history = await MergedHistory.ifShort(this.parts, request, context);
      return history && { result: await work(history) };
    });
    if (done !== undefined) return done.result;
    return await this.longPermit.run(
      async () => (await reuse?.()) ?? (await work(await MergedHistory.paged(this.parts, request, context))),
    );
  }

  private async fold(counted: CountedHistory, aggregate: Aggregate) {
    const comparable = comparableTimes();
    let state = aggregate.initial;
    await counted.visit((event) => {
      state = aggregate.fold(state, comparable(foldedEvent(event)));
    });
    const bytes = utf8Bytes(JSON.stringify(state));
    if (bytes.length <= LIMITS.stateBytesMax) return bytes;
    const message = `the person's state of '${aggregate.type}' has more than ${LIMITS.stateBytesMax} bytes: let the model keep less`;
    throw new RingfoldError('FOLD_FAILED', message);
  }

  /** Decides which events count. Undefined if a stream was truncated under an earlier model. */
  private async count(
    history: MergedHistory,
    members: readonly Member[],
    found: ReadonlyMap<string, Found>,
    aggregate: Aggregate,
    context: CallContext,
  ): Promise<CountedHistory | undefined> {
    const { type } = aggregate;
    for (const { customerId, firstRevision } of history.streams)
      if (await this.isTruncatedAt(customerId, type, firstRevision, context)) return undefined;
    if (type !== 'customer') return new CountedHistory(history);
    const customerIds = new Set(members.map(({ customerId }) => customerId));
    const isClosed = members.filter(isKnown).every(({ customerId }) => isClosedState(found.get(customerId)));
    return await CountedHistory.ofCustomers(history, aggregate, { customerIds, isClosed });
  }

  private async isTruncatedAt(
    customerId: string,
    aggregateType: string,
    revision: number,
    context: CallContext,
  ) {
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
}

function upTo(found: ReadonlyMap<string, Found>, { type }: Aggregate): HistoryRequest {
  const customers = [...found].map(([customerId, { revision }]) => ({ customerId, toRevision: revision }));
  return { customers, aggregateType: type };
}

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
  return found !== undefined && Boolean(Object(parseJsonBytes(found.state)).closed);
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

/** An explanation folds many subsets, so it needs all events in memory. @throws REQUEST_TOO_LARGE */
async function parseAll(counted: CountedHistory, { type }: Aggregate): Promise<FoldedEvent[]> {
  const { history } = counted;
  const comparable = comparableTimes();
  const events: FoldedEvent[] = [];
  let memoryBytes = history.eventCount * EXPLAINED_BYTES.event + history.sizeBytes * EXPLAINED_BYTES.byte;
  await counted.visit((recorded) => {
    if (memoryBytes > HEAP_SHARE_BYTES) {
      const message =
        `the person's ${history.eventCount} '${type}' events need more memory than this node has for an explanation ` +
        `(${HEAP_SHARE_BYTES} bytes): ask about one customer, or give the node more memory`;
      throw new RingfoldError('REQUEST_TOO_LARGE', message);
    }
    const event = comparable(foldedEvent(recorded));
    memoryBytes += (containersIn(event.data) + containersIn(event.metadata)) * EXPLAINED_BYTES.container;
    events.push(event);
  });
  return events;
}

function containersIn(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce<number>((sum, inner) => sum + containersIn(inner), 1);
}

function noPersonState({ type }: Aggregate): RingfoldError {
  const message = `the aggregate '${type}' has a state for each customer and none for the person: ask about one customer`;
  return new RingfoldError('INVALID_ARGUMENT', message);
}
