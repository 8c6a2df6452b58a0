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
import { hasAuthorCode } from '../../core/model/built-in-versions.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import { eventsBehind } from '../../core/model/events-behind.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { PartialFold } from '../../core/model/partial-fold.js';
import type { ActivityState } from '../../core/shop/activity.js';
import type { SalesView } from '../../core/shop/sales/sales-view.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../lib/bytes.js';
import { HEAP_SHARE_BYTES } from '../../lib/heap-share.js';
import { Semaphore } from '../../lib/semaphore.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { checkedCache } from '../checked-cache.js';
import { StreamGrowth, type Version, versionOf } from '../stream-growth.js';
import { combinedActivity } from './combined-activity.js';
import { CountedHistory } from './counted-history.js';
import { unconfirmedDeviceIds } from './link-marks.js';
import type { Member } from './members.js';
import { comparableTimes, isMerged } from './merge-events.js';
import { type HistoryRequest, MergedHistory, sizeOf } from './merged-history.js';
import type { IdentityParts } from './parts.js';
import { canContinue, foldPerson, type PersonFold } from './person-fold.js';
import { isKnown } from './person-graph.js';
import { sharedOrderIds, visitSales } from './person-sales.js';

/** @limit people Cached states of persons with several customers, per node. The least recently used are folded again. */
const CACHE_BYTES_MAX = 32 * 1024 * 1024;
/** Roughly the memory of one customer's entry in a cached state. */
const VERSION_BYTES = 450;
/** @limit people Histories that fit into one page and that a node merges at the same time. Further calls wait. */
const HISTORIES_AT_ONCE_MAX = 4;
/** Roughly the memory that an explanation takes for each event, for each stored byte, and for each object or list. */
const EXPLAINED_BYTES = { event: 400, byte: 2, container: 64 };

type Found = Extract<GetResult, { status: 'found' }>;

export interface PersonState {
  /** Empty if the streams are not merged. */
  readonly state: Uint8Array;
  readonly stateVersion: number;
  /** If the streams are not merged: each customer's own state. */
  readonly ownStates?: ReadonlyMap<string, Uint8Array>;
}

interface CachedState extends PersonState, PersonFold {
  /** For each customer: the state that it had, or undefined if it had no events. */
  readonly versions: ReadonlyMap<string, Version | undefined>;
  readonly closedIds: readonly string[];
  /** From `rulesText`. */
  readonly rules: string;
}

/** Reads and folds the events of a person's customers together. The customers are given as `inOrder` sorts them. */
export class PersonHistories {
  private readonly parts: IdentityParts;
  private readonly permits = new Semaphore(HISTORIES_AT_ONCE_MAX);
  /** Long histories have their own queue, so that they do not delay other persons. */
  private readonly longPermit = new Semaphore(1);
  private readonly cache = checkedCache<CachedState>(
    CACHE_BYTES_MAX,
    ({ state, versions, rules }) => state.length + versions.size * VERSION_BYTES + 2 * rules.length,
  );

  constructor(parts: IdentityParts) {
    this.parts = parts;
  }

  async state(
    members: readonly Member[],
    aggregate: Aggregate,
    context: CallContext,
    asOf?: GetRequest['asOf'],
  ): Promise<PersonState> {
    const key = cacheKeyOf(members, aggregate);
    const fromCache = async () => {
      const earlier = asOf === undefined ? this.cache.get(key) : undefined;
      if (earlier === undefined) return undefined;
      const state = await this.continued(earlier, members, aggregate, context);
      if (state === undefined) this.cache.delete(key);
      else if (state !== earlier) this.cache.set(key, state);
      return state;
    };
    const cached = await fromCache();
    if (cached !== undefined) return cached;
    const found = await this.lookUp(members, aggregate, context, asOf);
    const [first] = found.values();
    if (first === undefined) return { state: NO_BYTES, stateVersion: aggregate.stateVersion };
    if (members.length === 1 || (isMerged(aggregate) && isOneHistory(members, found))) return first;
    if (!isMerged(aggregate)) return unmerged(found);
    const combined = combinedState(found, aggregate);
    if (combined !== undefined) return combined;
    const fold = async (history: MergedHistory) => {
      const counted = await this.count(history, members, found, aggregate, context);
      if (counted === undefined) return unmerged(found);
      const versions = new Map<string, Version | undefined>(
        members.map(({ customerId }) => [customerId, undefined]),
      );
      for (const [customerId, lookup] of found) versions.set(customerId, versionOf(lookup));
      const closedIds = closedIdsOf(found, aggregate);
      const folded = {
        ...(await foldPerson(counted, aggregate)),
        stateVersion: aggregate.stateVersion,
        versions,
        closedIds,
        rules: rulesText(members, closedIds),
      };
      if (asOf === undefined) this.cache.set(key, folded);
      return folded;
    };
    return await this.withHistory(upTo(found, aggregate), context, fold, fromCache);
  }

  /** Whether `state` can start from a cached state. */
  isCached(members: readonly Member[], aggregate: Aggregate): boolean {
    const cached = this.cache.get(cacheKeyOf(members, aggregate));
    return cached !== undefined && cached.rules === rulesText(members, cached.closedIds);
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

  /** Brings a cached state up to date. Undefined if that takes a fold from the start. */
  private async continued(
    earlier: CachedState,
    members: readonly Member[],
    aggregate: Aggregate,
    context: CallContext,
  ): Promise<CachedState | undefined> {
    if (rulesText(members, earlier.closedIds) !== earlier.rules) return undefined;
    const grown = await this.grownStreams(earlier, aggregate, context);
    if (grown === undefined) return undefined;
    if (grown.size === 0) return earlier;
    const closedIds = [...earlier.closedIds.filter((id) => !grown.has(id)), ...closedIdsOf(grown, aggregate)];
    if (rulesText(members, closedIds) !== earlier.rules) return undefined;
    const versions = new Map(earlier.versions);
    const customers = [...grown].map(([customerId, { revision }]) => {
      const version = versions.get(customerId);
      return { customerId, fromRevision: version && version.revision + 1, toRevision: revision };
    });
    for (const [customerId, lookup] of grown) versions.set(customerId, versionOf(lookup));
    return await this.permits.run(async () => {
      const added = await MergedHistory.ifShort(
        this.parts,
        { customers, aggregateType: aggregate.type },
        context,
      );
      // A removal or a truncation leaves a gap.
      const eventCount = customers.reduce(
        (sum, one) => sum + one.toRevision + 1 - (one.fromRevision ?? 0),
        0,
      );
      if (added?.eventCount !== eventCount || !(await canContinue(earlier, added))) return undefined;
      const counted = await countedOf(added, members, closedIds, aggregate);
      return { ...earlier, ...(await foldPerson(counted, aggregate, earlier)), versions, closedIds };
    });
  }

  /** The states of the customers that have new events. Undefined if a stream has changed in another way. */
  private async grownStreams(
    { versions, streams }: CachedState,
    { type, stateVersion }: Aggregate,
    context: CallContext,
  ) {
    const { calls } = this.parts.streams;
    const grown = new Map<string, Found>();
    const checks = [...versions].map(async ([customerId, version]) => {
      const now = await calls.get(
        {
          customerId,
          aggregateType: type,
          notModifiedSince: version,
          consistency: 'linearizable',
          sessionToken: '',
        },
        context,
      );
      if (now.status !== 'found') return version === undefined || now.status === 'not_modified';
      if (now.stateVersion !== stateVersion) return false;
      grown.set(customerId, now);
      if (version === undefined) return true;
      const mark = { version, firstRevision: streams.get(customerId)?.firstRevision };
      const growth = new StreamGrowth(calls, customerId, type, context);
      return now.revision > version.revision && (await growth.hasOnlyGrown(mark, versionOf(now)));
    });
    return (await Promise.all(checks)).every(Boolean) ? grown : undefined;
  }

  /** The states of the customers that have events. This node folds a state again if its owner has another version. */
  private async lookUp(
    members: readonly Member[],
    { type }: Aggregate,
    context: CallContext,
    asOf?: GetRequest['asOf'],
  ) {
    const { streams } = this.parts;
    const request = {
      aggregateType: type,
      asOf,
      consistency: 'linearizable',
      sessionToken: '',
      needsOwnModel: true,
    } as const;
    const lookups = await Promise.all(
      members.map(async ({ customerId }) => streams.calls.get({ customerId, ...request }, context)),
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
    return await countedOf(history, members, closedIdsOf(found, aggregate), aggregate);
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

function cacheKeyOf(members: readonly Member[], { type }: Aggregate): string {
  return `${type}\0${members[0]!.customerId}`;
}

function upTo(found: ReadonlyMap<string, Found>, { type }: Aggregate): HistoryRequest {
  const customers = [...found].map(([customerId, { revision }]) => ({ customerId, toRevision: revision }));
  return { customers, aggregateType: type };
}

/** Whether the only stream gives the person's state as it is. A second known customer would keep the person open. */
function isOneHistory(members: readonly Member[], found: ReadonlyMap<string, Found>): boolean {
  return found.size === 1 && members.filter(isKnown).every(({ customerId }) => found.has(customerId));
}

function combinedState(found: ReadonlyMap<string, Found>, aggregate: Aggregate): PersonState | undefined {
  const { type, stateVersion } = aggregate;
  if (type !== ACTIVITY || hasAuthorCode(aggregate)) return undefined;
  const lookups = [...found.values()];
  if (lookups.some((lookup) => lookup.stateVersion !== stateVersion)) return undefined;
  const combined = combinedActivity(lookups.map(({ state }) => parseJsonBytes(state) as ActivityState));
  return combined && { state: utf8Bytes(JSON.stringify(combined)), stateVersion };
}

async function countedOf(
  history: MergedHistory,
  members: readonly Member[],
  closedIds: readonly string[],
  aggregate: Aggregate,
) {
  if (aggregate.type !== 'customer') return new CountedHistory(history);
  return await CountedHistory.ofCustomers(history, aggregate, {
    customerIds: new Set(members.map(({ customerId }) => customerId)),
    isClosed: isClosed(members, closedIds),
    unconfirmedIds: new Set(unconfirmedDeviceIds(members)),
  });
}

/** Everything besides the events that a person's state depends on. */
function rulesText(members: readonly Member[], closedIds: readonly string[]): string {
  const customers = members.map((member) => [member.customerId, isKnown(member)]);
  return JSON.stringify([customers, unconfirmedDeviceIds(members), isClosed(members, closedIds)]);
}

function isClosed(members: readonly Member[], closedIds: readonly string[]): boolean {
  return members.filter(isKnown).every(({ customerId }) => closedIds.includes(customerId));
}

function closedIdsOf(found: ReadonlyMap<string, Found>, { type }: Aggregate): string[] {
  if (type !== 'customer') return [];
  return [...found].filter(([, { state }]) => Object(parseJsonBytes(state)).closed).map(([id]) => id);
}

/** @throws MODEL_OUTDATED if the versions differ, because one answer names one version. From feature level 8 on, they do not. */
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
