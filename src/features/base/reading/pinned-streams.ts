import {
  type CustomerReading,
  eventCountOf,
  type Head,
  hasEvents,
  LATEST_EVENTS_MAX,
  ofStream,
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
import { RingfoldError } from '../../../core/errors.js';
import { nothingToExplain } from '../../../core/model/explain-value.js';
import type { Model } from '../../../core/model/model.js';
import { andThen } from '../../../lib/async/reply.js';
import type { FeatureCalls } from '../reserved-streams.js';
import type { ObservedHeads, Pin, Unit } from './observed-heads.js';

/** The size of the recent events that one call caches for all its parts. Further events are read again for each use. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024;
/** Roughly the memory of an event besides its data. */
const EVENT_BYTES = 300;

/** Folding more events than this again costs more than a new attempt, which can avoid it. */
export const CHEAP_EVENTS_MAX = 256;

export interface PinnedParts {
  readonly calls: Pick<FeatureCalls, 'get' | 'read' | 'explain'>;
  readonly model: Model;
  readonly newest: (event: RecordedEvent) => RecordedEvent;
}

interface Content {
  /** The stream's state, as the owner's model folds it. Null if the owner has not given it. */
  state?: GetResult | null | Promise<GetResult | null>;
  /** The results of ordinary lookups, keyed by the request's `needsOwnModel`. */
  folded?: Map<boolean, Promise<GetResult>>;
  /** The cached events, from the pinned head backwards. */
  events?: readonly RecordedEvent[];
  fetching?: unknown;
}

/** Gives states and events at the pinned heads. What the readings of customers lack comes from ordinary calls. */
export class PinnedStreams {
  /**
   * Set if the work must start again. `grown`: a state was needed after its stream had moved on. `overtaken`: the work
   * has met a change that the heads do not show.
   */
  interruption: 'grown' | 'overtaken' | undefined;
  /** The streams to fetch together with the heads of each customer that is pinned from now on. */
  wanted: readonly WantedStream[] = [];
  readonly heads: ObservedHeads;
  readonly #parts: PinnedParts;
  readonly #context: CallContext;
  readonly #contents = new Map<Pin, Content>();
  readonly #neededStates: Set<string>;
  /**
   * The aggregates whose states are always fetched with the heads: on request, or because an earlier attempt lacked
   * them.
   */
  readonly #eagerTypes: string[];
  #keptBytes = 0;
  #isEnded = false;

  /** @param neededStates lasts for all attempts of a call */
  constructor(parts: PinnedParts, heads: ObservedHeads, context: CallContext, neededStates: Set<string>) {
    this.#parts = parts;
    this.heads = heads;
    this.#context = context;
    this.#neededStates = neededStates;
    this.#eagerTypes = [...neededStates];
  }

  /** Every customer that is pinned from now on brings this state along. */
  fetchEagerly(aggregateType: string): void {
    this.#eagerTypes.push(aggregateType);
  }

  /** Drops the cached contents, because no later check would notice an erasure. Further pages come from the owners. */
  end(): void {
    this.#isEnded = true;
    this.#contents.clear();
  }

  /** Asks for the unit's heads, unless that was done. If they are not there at once, `unit.pinning` waits for them. */
  pin(unit: Unit, streams: readonly WantedStream[]): void {
    if (unit.pinned !== undefined || unit.pinning !== undefined) return;
    const fetched = this.#fetch(unit, this.#eagerTypes.reduce(withState, streams));
    if (!(fetched instanceof Promise)) return;
    unit.pinning = fetched;
    // Avoid an unhandled rejection: a cached result may name a customer that the call never waits for.
    fetched.catch(() => undefined);
  }

  get(pin: Pin, request: GetRequest): GetResult | Promise<GetResult> {
    const { head } = pin;
    const { asOf } = request;
    if (!hasEvents(head)) return absent(head);
    const isEarlier =
      asOf &&
      (asOf.kind === 'time' ? asOf.timeMs < head.lastRecordedAtMs : asOf.revision < head.lastRevision);
    if (isEarlier) return this.#paged(pin).get(request, this.#context);
    const content = this.#contentOf(pin);
    if (content.state === undefined) content.state = this.#fetchState(pin, head);
    const { stateVersion } = this.#parts.model.aggregate(pin.aggregateType);
    const { needsOwnModel = false } = request;
    return andThen(content.state, (found) => {
      if (found?.status === 'found' && (!needsOwnModel || found.stateVersion === stateVersion)) return found;
      content.folded ??= new Map();
      if (!content.folded.has(needsOwnModel))
        content.folded.set(needsOwnModel, this.#foldState(pin, head, request));
      return content.folded.get(needsOwnModel)!;
    });
  }

  async *read(pin: Pin, request: ReadRequest): AsyncGenerator<ReadBatch> {
    const { head } = pin;
    if (!hasEvents(head)) return;
    const { lastRevision } = head;
    const [low, high] = rangeOf(request, head);
    if (low > high) return;
    const isForwards = request.direction === 'forwards';
    const shaped = (events: readonly RecordedEvent[]) => ({
      events: request.asStored ? events : events.map(this.#parts.newest),
      lastRevision,
    });
    const isLatest = !this.#isEnded && lastRevision - low < LATEST_EVENTS_MAX;
    const latest = isLatest ? await this.#latestEvents(pin, low) : undefined;
    if (latest !== undefined) {
      const events = latest.slice(lastRevision - high, lastRevision - low + 1);
      yield shaped(isForwards ? events.reverse() : events);
      return;
    }
    const [fromRevision, toRevision] = isForwards ? [low, high] : [high, low];
    // This node upcasts the events, because the owner's newest shape may be one that its model cannot fold.
    const stored = { ...request, fromRevision, toRevision, limit: high - low + 1, asStored: true };
    let count = 0;
    for await (const { events } of this.#paged(pin).read(stored, this.#context)) {
      if (events.length > 0 && events[0]!.revision !== (isForwards ? low + count : high - count)) break;
      count += events.length;
      yield shaped(events);
    }
    if (count < stored.limit) throw this.overtaken(pin);
  }

  /** Returns the events from a revision up to the head in their newest shape. Undefined if they do not fit one reading. */
  async latest(pin: Pin, fromRevision: number): Promise<RecordedEvent[] | undefined> {
    const events = await this.#latestEvents(pin, fromRevision);
    return events?.slice(0, pin.head!.lastRevision + 1 - fromRevision).map(this.#parts.newest);
  }

  async explain(pin: Pin, request: ExplainRequest): Promise<Explanation> {
    const { head } = pin;
    if (!hasEvents(head)) throw nothingToExplain(request, pin.head?.lastRevision);
    return await this.#paged(pin).explain({ atRevision: head.lastRevision, ...request }, this.#context);
  }

  /** Returns the error that ends this attempt. A caller sees it only if events were sent already, and then the rest are gone. */
  overtaken({ unit, aggregateType }: Pin): RingfoldError {
    this.interruption = 'overtaken';
    const name = `the ${aggregateType} stream of customer ${JSON.stringify(unit.customerId)}`;
    return new RingfoldError('CUSTOMER_REMOVED', `${name} was removed while it was being read`);
  }

  #paged(pin: Pin): PinnedParts['calls'] {
    pin.isPaged = true;
    return this.#parts.calls;
  }

  #fetchState(pin: Pin, head: Head): GetResult | null | Promise<GetResult | null> {
    const { unit, aggregateType } = pin;
    const others = this.wanted.filter(
      (one) => one.aggregateType !== aggregateType && this.#lacksState(unit, one),
    );
    return andThen(this.#fetch(unit, [{ aggregateType, withState: true }, ...others]), (reading) => {
      const hasGrown = !pin.isLike(ofStream(reading.heads, aggregateType));
      // If a long stream has grown since it was pinned, start the call again. The owner keeps only the newest state,
      // and may have to fold the pinned one from far back.
      if (hasGrown && eventCountOf([head]) > CHEAP_EVENTS_MAX && !this.#eagerTypes.includes(aggregateType)) {
        this.#neededStates.add(aggregateType);
        this.interruption ??= 'grown';
        throw new RingfoldError('UNAVAILABLE', 'the customer has new events; try again');
      }
      return stateIn(reading, pin) ?? null;
    });
  }

  /** Whether a wanted state is missing. That happens if the unit was pinned only to validate a cached result. */
  #lacksState(unit: Unit, { aggregateType, withState }: WantedStream): boolean {
    if (!withState) return false;
    const pin = this.heads.pinOf(unit, aggregateType, false);
    return hasEvents(pin.head) && this.#contentOf(pin).state === undefined;
  }

  /**
   * Looks up the state at the pinned revision. It is needed if the stream has grown, or the owner's model cannot fold
   * it.
   */
  async #foldState(pin: Pin, head: Head, request: GetRequest): Promise<GetResult> {
    const asOf = { kind: 'revision', revision: head.lastRevision } as const;
    const folded = await this.#paged(pin).get({ ...request, asOf }, this.#context);
    if (folded.status !== 'found') throw this.overtaken(pin);
    return folded;
  }

  /** Returns the events from the head back to at least revision `low`. Undefined if they do not fit one answer. */
  async #latestEvents(pin: Pin, low: number): Promise<readonly RecordedEvent[] | undefined> {
    const content = this.#contentOf(pin);
    const reaching = (events: Content['events']) =>
      events?.at(-1) !== undefined && events.at(-1)!.revision <= low ? events : undefined;
    if (content.fetching !== undefined) await content.fetching;
    if (reaching(content.events)) return content.events;
    const fetching = this.#fetch(pin.unit, [{ aggregateType: pin.aggregateType, eventsFrom: low }]);
    content.fetching = fetching;
    return reaching(eventsIn(await fetching, pin));
  }

  #fetch(unit: Unit, streams: readonly WantedStream[]): CustomerReading | Promise<CustomerReading> {
    return andThen(this.heads.observe(unit, streams), (reading) => this.#keep(unit, reading));
  }

  #keep(unit: Unit, reading: CustomerReading): CustomerReading {
    for (const { aggregateType } of reading.contents) {
      const pin = this.heads.pinOf(unit, aggregateType, false);
      const content = this.#contentOf(pin);
      const found = stateIn(reading, pin);
      if (found !== undefined) content.state ??= found;
      const events = eventsIn(reading, pin);
      for (const { data, metadata } of events) this.#keptBytes += EVENT_BYTES + data.length + metadata.length;
      if (this.#keptBytes <= KEPT_BYTES_MAX && events.length > (content.events?.length ?? 0))
        content.events = events;
    }
    return reading;
  }

  #contentOf(pin: Pin): Content {
    let content = this.#contents.get(pin);
    if (content === undefined) {
      content = {};
      this.#contents.set(pin, content);
    }
    return content;
  }
}

function withState(streams: readonly WantedStream[], aggregateType: string): readonly WantedStream[] {
  const others = streams.filter((one) => one.aggregateType !== aggregateType);
  return [...others, { ...ofStream(streams, aggregateType), aggregateType, withState: true }];
}

function stateIn({ heads, contents }: CustomerReading, pin: Pin): GetResult | undefined {
  const { aggregateType, head } = pin;
  const { state, stateVersion } = ofStream(contents, aggregateType) ?? {};
  if (state === undefined || !pin.isLike(ofStream(heads, aggregateType))) return undefined;
  const { lastRevision: revision, lastRecordedAtMs: recordedAtMs } = head!;
  return { status: 'found', state, stateVersion: stateVersion!, revision, recordedAtMs, sessionToken: '' };
}

function absent(head: Head | undefined): GetResult {
  return head === undefined
    ? { status: 'not_found', sessionToken: '' }
    : { status: 'removed', revision: head.lastRevision, sessionToken: '' };
}

/** Returns the events of a reading from the pinned head backwards. */
function eventsIn({ heads, contents }: CustomerReading, { aggregateType, head }: Pin): RecordedEvent[] {
  if (ofStream(heads, aggregateType)?.token !== head?.token) return [];
  return (
    ofStream(contents, aggregateType)?.events?.filter(({ revision }) => revision <= head!.lastRevision) ?? []
  );
}

/** Returns the lowest and the highest revision that a read would give at the head. */
function rangeOf({ direction, fromRevision, toRevision, limit }: ReadRequest, head: Head): [number, number] {
  const isForwards = direction === 'forwards';
  const [first, last] = isForwards ? [fromRevision, toRevision] : [toRevision, fromRevision];
  const low = Math.max(first ?? 0, head.firstRevision);
  const high = Math.min(last ?? head.lastRevision, head.lastRevision);
  return isForwards ? [low, Math.min(high, low + limit - 1)] : [Math.max(low, high - limit + 1), high];
}
