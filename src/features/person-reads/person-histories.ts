/**
 * Folds and caches the state of a person. The first call takes one round trip for each step along the links, and one
 * more to check that nothing has changed meanwhile. A repeated call asks each customer's leader whether anything has
 * changed, and folds only the new events. The whole history is folded again after:
 * - a link, unlink, removal, redaction, split, restore or change of leader, or when the person is closed;
 * - an event that sorts before one that was already folded;
 * - an event about a sale or a consent, if another customer of the person has such events too;
 * - five minutes without an update of the cached state.
 *
 * The states of the built-in `activity` can usually be added up without their events (combined-activity.ts). This works
 * if the customers were active one after another, such as a device and then its user. So the order of the keys in
 * `types` has no meaning.
 */

import { CUSTOMER } from '../../core/access/caller.js';
import { watchCaller } from '../../core/call-end.js';
import { eventCountOf, type Head } from '../../core/customer-reading.js';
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
import { eventsBehind } from '../../core/model/explain-value.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { PartialFold } from '../../core/model/partial-fold.js';
import { type ActivityState, isBuiltInActivity } from '../../core/shop/activity.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { builtInPart } from '../../core/shop/fold-built-in-fields.js';
import type { SalesView } from '../../core/shop/sales/sales-view.js';
import { traceFold } from '../../lib/async/request-trace.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { HEAP_SHARE_BYTES } from '../../lib/system/heap-budget.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { LedgerLoader, SHORT_READ_EVENTS_MAX } from '../base/ledger-loader.js';
import type { Reading } from '../base/reading/reading.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import type { IdentityServices } from '../identity/services.js';
import { combinedActivity } from './combined-activity.js';
import { CountedHistory } from './counted-history.js';
import { comparableTimes, isClosed, isMerged, isOneHistory, mergeContextOf } from './merge-events.js';
import { type HistoryRequest, MergedHistory, sizeOf } from './merged-history.js';
import { canContinue, foldPerson, type PersonFold } from './person-fold.js';
import type { LinkedCustomers } from './person-reading.js';
import { sharedOrderIds, visitViews } from './person-sales.js';

/** Roughly the memory of one customer's entry in a cached state. */
const STREAM_BYTES = 250;
/** Histories that fit into one page and that a node merges at the same time. Further calls wait. */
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

interface CachedState extends PersonState {
  readonly basis: string;
  /** Present if the state was folded from a merged history, which later events can continue. */
  readonly merge?: Merge;
}

interface Merge extends Omit<PersonFold, 'state'> {
  /** The stream heads up to which the state was folded, by customer id. */
  readonly heads: ReadonlyMap<string, Head>;
  readonly closedIds: readonly string[];
}

/** Reads and folds the events of a person's customers together. */
export class PersonHistories {
  readonly #services: IdentityServices;
  readonly #permits = new Semaphore(HISTORIES_AT_ONCE_MAX);
  /** Long histories have their own queue, so that they do not delay other persons. */
  readonly #longPermit = new Semaphore(1);

  constructor(services: IdentityServices) {
    this.#services = services;
  }

  state(
    person: LinkedCustomers,
    aggregate: Aggregate,
    reading: Reading,
    asOf?: GetRequest['asOf'],
  ): Promise<PersonState> {
    if (asOf !== undefined) return this.#fold(person, aggregate, reading, asOf);
    const how = person.derivation(`state ${aggregate.type}`, memoryOf);
    return reading.derive(how, async (part) => {
      await part.heads(person.customers, aggregate.type);
      const continued = async () => {
        const earlier = await part.earlier(how);
        return earlier && (await this.#continued(earlier, person, aggregate, part));
      };
      const keep = (state: CachedState) => part.keep(how, state);
      return (
        (await continued()) ?? (await this.#fold(person, aggregate, part, undefined, { continued, keep }))
      );
    });
  }

  /** Folds the built-in fields of an extended customer from the events, without a cache. Use it only if `state` has failed. */
  async builtInState(customers: readonly CustomerIdentity[], reading: Reading): Promise<CustomerState> {
    const fold = (
      ids: Iterable<string>,
      count = async (history: MergedHistory) => new CountedHistory(history),
    ) => {
      const request = {
        customers: Array.from(ids, (customerId) => ({ customerId })),
        aggregateType: CUSTOMER,
      };
      return this.#withHistory(request, reading, async (history) => {
        const { state } = await foldPerson(await count(history), builtInPart, reading.trace);
        return parseJsonBytes<CustomerState>(state);
      });
    };
    const heads = await reading.heads(customers, CUSTOMER);
    if (isOneHistory(customers, [...heads.keys()])) return await fold(heads.keys());
    const closedIds: string[] = [];
    for (const id of heads.keys()) if ((await fold([id])).closed) closedIds.push(id);
    return await fold(heads.keys(), (history) => countedOf(history, customers, closedIds, builtInPart));
  }

  /** The events that the person's state is folded from. Undefined if the streams are not merged, or only one has events. */
  async counted(
    customers: readonly CustomerIdentity[],
    aggregate: Aggregate,
    reading: Reading,
    asOf?: GetRequest['asOf'],
  ) {
    const found = await lookUp(customers, aggregate, reading, asOf);
    if (found.size < 2 || !isMerged(aggregate) || (await isTruncated(found, aggregate, reading)))
      return undefined;
    return await this.#withHistory(upTo(found, aggregate), reading, (history) =>
      countedOf(history, customers, closedIdsOf(found, aggregate), aggregate),
    );
  }

  /** All events in order of occurrence, copies included. */
  async events(
    customers: readonly CustomerIdentity[],
    stream: { aggregateType: string; asStored?: boolean },
    reading: Reading,
  ) {
    const ranges = [...(await reading.heads(customers, stream.aggregateType)).keys()].map((customerId) => ({
      customerId,
    }));
    return await this.#withHistory({ ...stream, customers: ranges }, reading, async (history) => history);
  }

  /** @throws as the call `explain`; INVALID_ARGUMENT if the streams are not merged */
  async explain(
    customers: readonly CustomerIdentity[],
    request: ExplainRequest,
    reading: Reading,
  ): Promise<Explanation> {
    const { model, clock } = this.#services;
    const aggregate = model.aggregate(request.aggregateType);
    const found = await lookUp(customers, aggregate, reading);
    if (
      found.size === 0 ||
      (isOneHistory(customers, [...found.keys()]) && (customers.length === 1 || isMerged(aggregate)))
    ) {
      const [customerId = request.customerId] = found.keys();
      return await reading.explain({ ...request, customerId });
    }
    if (!isMerged(aggregate) || (await isTruncated(found, aggregate, reading)))
      throw noPersonState(aggregate);
    return await this.#withHistory(upTo(found, aggregate), reading, async (history) => {
      const counted = await countedOf(history, customers, closedIdsOf(found, aggregate), aggregate);
      const fold = new PartialFold(aggregate, await parseAll(counted, aggregate), request.path);
      const search = () => new TimeSlice(clock, 'person', reading).run(eventsBehind(fold));
      const { value, places } = await traceFold(reading.trace, aggregate.type, search, () => fold.foldCount);
      const behind = new Set(places);
      const events: RecordedEvent[] = [];
      let [place, sizeBytes] = [0, 0];
      // Adjustments are not stored, so the answer lists the stored event that has caused each one.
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

  /** Runs work that loads these streams' sales into memory. Work on long streams runs one at a time. */
  inTurn<Result>(
    heads: ReadonlyMap<string, Head>,
    reading: Reading,
    work: () => Promise<Result>,
  ): Promise<Result> {
    if (eventCountOf(heads.values()) <= SHORT_READ_EVENTS_MAX) return work();
    return this.#longPermit.run(work, watchCaller(reading, this.#services.clock));
  }

  /** Visits the sales of one or more customers. Call it within `inTurn`. */
  async visitSales(
    customers: readonly CustomerIdentity[],
    onView: (view: SalesView) => void,
    reading: Reading,
    asOf?: GetRequest['asOf'],
  ): Promise<void> {
    const { model, clock } = this.#services;
    const aggregate = model.aggregate(CUSTOMER);
    const ranges = asOf
      ? upTo(await lookUp(customers, aggregate, reading, asOf), aggregate).customers
      : [...(await reading.heads(customers, CUSTOMER)).keys()].map((customerId) => ({ customerId }));
    const loader = new LedgerLoader('outlines');
    const slice = new TimeSlice(clock, 'person', reading);
    for (const range of ranges) await loader.load(reading, range, slice);
    await visitViews(loader, slice, onView);
  }

  /** The ids of the orders that both groups of customers have. */
  sharedOrders(
    one: readonly CustomerIdentity[],
    other: readonly CustomerIdentity[],
    context: CallContext,
  ): Promise<string[]> {
    const idsOfOne = new Set(one.map(({ customerId }) => customerId));
    const request = { customers: [...one, ...other], aggregateType: CUSTOMER };
    return this.#services.readings.glance(context, (reading) =>
      this.#withHistory(request, reading, (history) => sharedOrderIds(history, idsOfOne)),
    );
  }

  /** @param cache lets the calls that wait for a long merge share its result */
  async #fold(
    { customers, basis }: LinkedCustomers,
    aggregate: Aggregate,
    reading: Reading,
    asOf?: GetRequest['asOf'],
    cache?: { continued(): Promise<CachedState | undefined>; keep(state: CachedState): void },
  ): Promise<CachedState> {
    const { type, stateVersion } = aggregate;
    const found = await lookUp(customers, aggregate, reading, asOf);
    const [first] = found.values();
    if (first === undefined) return { basis, state: NO_BYTES, stateVersion };
    if (customers.length === 1 || (isMerged(aggregate) && isOneHistory(customers, [...found.keys()])))
      return { basis, state: unshared(first.state), stateVersion: first.stateVersion };
    const combined = isMerged(aggregate) ? combinedState(found, aggregate) : undefined;
    if (combined !== undefined) return { basis, ...combined };
    if (!isMerged(aggregate) || (await isTruncated(found, aggregate, reading)))
      return { basis, ...unmerged(found) };
    const closedIds = closedIdsOf(found, aggregate);
    const heads = await reading.heads(customers, type);
    const fold = async (history: MergedHistory) => {
      const { state, ...merge } = await foldPerson(
        await countedOf(history, customers, closedIds, aggregate),
        aggregate,
        reading.trace,
      );
      const folded = { basis, state, stateVersion, merge: { ...merge, heads, closedIds } };
      cache?.keep(folded);
      return folded;
    };
    return await this.#withHistory<CachedState>(upTo(found, aggregate), reading, fold, cache?.continued);
  }

  /** Adds the new events to a cached state. Undefined if that takes a fold from the start. */
  async #continued(
    earlier: CachedState,
    { customers }: LinkedCustomers,
    aggregate: Aggregate,
    reading: Reading,
  ): Promise<CachedState | undefined> {
    if (earlier.merge === undefined) return undefined;
    const fold = { ...earlier.merge, state: earlier.state };
    const heads = await reading.heads(customers, aggregate.type);
    const ranges = [...heads].flatMap(([customerId, { lastRevision }]) => {
      const folded = fold.heads.get(customerId)?.lastRevision;
      return folded === lastRevision
        ? []
        : { customerId, fromRevision: folded === undefined ? undefined : folded + 1 };
    });
    if (ranges.length === 0) return earlier;
    const grown = await lookUp(ranges, aggregate, reading);
    if (await isTruncated(grown, aggregate, reading)) return undefined;
    const closedIds = [...fold.closedIds.filter((id) => !grown.has(id)), ...closedIdsOf(grown, aggregate)];
    if (isClosed(customers, closedIds) !== isClosed(customers, fold.closedIds)) return undefined;
    const watch = watchCaller(reading, this.#services.clock);
    return await this.#permits.run(async () => {
      const request = { customers: ranges, aggregateType: aggregate.type };
      const added = await MergedHistory.ifShort(this.#services.clock, request, reading);
      if (added === undefined || !(await canContinue(fold, added))) return undefined;
      const counted = await countedOf(added, customers, closedIds, aggregate);
      const { state, ...merge } = await foldPerson(counted, aggregate, reading.trace, fold);
      return { ...earlier, state, merge: { ...merge, heads, closedIds } };
    }, watch);
  }

  /** @param reuse returns the result if another call has produced it while this one waited */
  async #withHistory<Result>(
    request: HistoryRequest,
    reading: Reading,
    work: (history: MergedHistory) => Promise<Result>,
    reuse?: () => Promise<Result | undefined>,
  ): Promise<Result> {
    const { clock } = this.#services;
    const watch = watchCaller(reading, clock);
    const done = await this.#permits.run(async () => {
      const history = await MergedHistory.ifShort(clock, request, reading);
      return history && { result: await work(history) };
    }, watch);
    if (done !== undefined) return done.result;
    return await this.#longPermit.run(
      async () => (await reuse?.()) ?? (await work(await MergedHistory.paged(clock, request, reading))),
      watch,
    );
  }
}

/** Returns the states of the customers that have events. */
async function lookUp(
  customers: readonly { readonly customerId: string }[],
  { type: aggregateType }: Aggregate,
  reading: Reading,
  asOf?: GetRequest['asOf'],
): Promise<Map<string, Found>> {
  const ids = [...(await reading.heads(customers, aggregateType)).keys()];
  const lookups = await Promise.all(ids.map((customerId) => reading.state(customerId, aggregateType, asOf)));
  const found = new Map<string, Found>();
  for (const [at, lookup] of lookups.entries()) if (lookup.status === 'found') found.set(ids[at]!, lookup);
  return found;
}

/**
 * Whether retention has dropped events from one of the streams. A merged aggregate has no retention, but an earlier
 * model may have had one.
 */
async function isTruncated(found: ReadonlyMap<string, Found>, { type }: Aggregate, reading: Reading) {
  const heads = await reading.heads(
    Array.from(found.keys(), (customerId) => ({ customerId })),
    type,
  );
  return [...heads.values()].some((head) => head.isTruncated);
}

function memoryOf({ state, ownStates, merge }: CachedState): number {
  let sizeBytes = state.length + (merge?.heads.size ?? 0) * STREAM_BYTES;
  for (const own of ownStates?.values() ?? []) sizeBytes += STREAM_BYTES + own.length;
  return sizeBytes;
}

/** Copies bytes that are a slice of a larger buffer, so that a cached state does not keep that buffer in memory. */
function unshared(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
}

function upTo(found: ReadonlyMap<string, Found>, { type }: Aggregate): HistoryRequest {
  const ranges = [...found].map(([customerId, { revision }]) => ({ customerId, toRevision: revision }));
  return { customers: ranges, aggregateType: type };
}

function combinedState(found: ReadonlyMap<string, Found>, aggregate: Aggregate): PersonState | undefined {
  const { stateVersion } = aggregate;
  if (!isBuiltInActivity(aggregate)) return undefined;
  const lookups = [...found.values()];
  if (lookups.some((lookup) => lookup.stateVersion !== stateVersion)) return undefined;
  const combined = combinedActivity(lookups.map(({ state }) => parseJsonBytes(state) as ActivityState));
  return combined && { state: unshared(utf8Bytes(JSON.stringify(combined))), stateVersion };
}

async function countedOf(
  history: MergedHistory,
  customers: readonly CustomerIdentity[],
  closedIds: readonly string[],
  aggregate: Aggregate,
) {
  if (aggregate.type !== 'customer') return new CountedHistory(history);
  return await CountedHistory.ofCustomers(history, aggregate, mergeContextOf(customers, closedIds));
}

function closedIdsOf(found: ReadonlyMap<string, Found>, { type }: Aggregate): string[] {
  if (type !== 'customer') return [];
  return [...found].filter(([, { state }]) => Object(parseJsonBytes(state)).closed).map(([id]) => id);
}

/** @throws MODEL_OUTDATED if the versions differ, because one answer names one version. */
function unmerged(found: ReadonlyMap<string, Found>): PersonState {
  const [stateVersion, other] = new Set([...found.values()].map((lookup) => lookup.stateVersion));
  if (other !== undefined)
    throw new RingfoldError(
      'MODEL_OUTDATED',
      "the nodes of the person's customers have different state versions: give all nodes the same model",
    );
  const ownStates = new Map([...found].map(([customerId, { state }]) => [customerId, unshared(state)]));
  return { state: NO_BYTES, stateVersion: stateVersion!, ownStates };
}

/**
 * Parses the whole history. An explanation folds many subsets, so it needs all events in memory.
 * @throws REQUEST_TOO_LARGE
 */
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
