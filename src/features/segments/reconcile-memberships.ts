import type { WantedStream } from '../../core/customer-reading.js';
import type { CallContext, ExpectedRevision, StreamGuard } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { EventOf } from '../../core/model/aggregate-definition.js';
import {
  type BackfillCause,
  lastChangeMs,
  type MembershipState,
  segmentEvents,
  withoutSegments,
} from '../../core/model/segment-events.js';
import { eventOf } from '../../core/model/stored-json.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { Backfill, Trigger } from '../../core/shop/segment-trigger.js';
import { identity } from '../identity/aggregates.js';
import { areLinked, type CustomerIdentity } from '../identity/customer-identities.js';
import { isKnown } from '../identity/person-graph.js';
import { type StoredPerson, storedPerson } from '../identity/person-reading.js';
import type { Reading } from '../reading/reading.js';
import { STREAM_EXISTS, unchanged } from '../reserved-streams.js';
import { causeOf } from './backfill-causes.js';
import type { Definition, DefinitionStore, Definitions } from './definitions.js';
import { evaluate } from './evaluate.js';
import { cacheEvaluation, validEvaluation } from './evaluation-cache.js';
import { type FactSources, isEvaluationFailure, PersonFacts } from './person-facts.js';
import type { Predicate } from './predicate.js';
import type { ScannedFacts } from './scanned-facts.js';

/** A person that could not be evaluated is tried again after this time, or with its next event. */
const RETRY_FAILED_MS = 600_000;

/** If a customer has more links than this, it is evaluated in place of each of its devices. */
const FEW_LINKS_MAX = 8;

const NEVER = Number.POSITIVE_INFINITY;

type SegmentEvent = EventOf<typeof segmentEvents>;

/** One customer's `$segments` stream, and what it must become. */
interface Stream {
  readonly customerId: string;
  readonly guards: StreamGuard[];
  revision: number | undefined;
  /** The stored memberships, without those of deleted segments. */
  state: MembershipState;
  readonly deleted: readonly string[];
  readonly changes: SegmentEvent[];
  readonly wanted: { shared: string[]; failed: string[]; dueAtMs: number };
}

export interface ReconcileParts extends FactSources {
  readonly definitions: DefinitionStore;
}

export interface MembershipTimes {
  /** When the person last entered or left the segment. */
  readonly lastChangeMs: number;
  /** The earliest event or due time that is known to wait for this evaluation. */
  readonly pendingSinceMs: number;
}

/** Returns the backfill of a segment that is still being built. */
export type BuildOf = (segment: Definition, times: MembershipTimes) => Backfill | undefined;

/** The partition of a person's first customer with events. It knows which model has given the stored memberships. */
export interface Home {
  /** Begins an evaluation. @throws as `check` */
  admit(definitions: Definitions): BuildOf;
  /** @throws UNAVAILABLE unless this node owns the partition, and its checkpoint has the model of the definitions */
  check(definitions: Definitions): void;
}

export interface RoutedParts extends ReconcileParts {
  /** Called when the last evaluation's result cannot be reused. */
  onEvaluation?(): void;
  /** Undefined if the customer's partition is not evaluated on this node. */
  homeOf(customerId: string): Home | undefined;
}

export interface Reconciled {
  readonly readEvents: number;
  /** Set if nothing was done, because the owner of this customer must evaluate the person. */
  readonly homeId?: string;
  /** Set if nothing was done, because the customer is one of this account's many devices. Evaluate the account instead. */
  readonly accountId?: string;
}

/**
 * Evaluates all segments for a customer's person, and appends what has changed. It can be repeated, and can run on
 * several nodes at once.
 */
export function reconcile(parts: RoutedParts, customerId: string, trigger: Trigger, context: CallContext) {
  const { readings } = parts.services;
  // A reading that starts over keeps the heads of unchanged customers, so its tick must precede the first attempt.
  const plan = (tick = readings.tick()) =>
    readings.attempt(
      context,
      async (reading) => {
        if (await isSettled(parts, customerId, tick, reading)) return { readEvents: 0 };
        parts.onEvaluation?.();
        reading.want(...wantedStreams(parts.definitions.latest));
        const accountId = await crowdedAccountOf(parts, customerId, reading);
        if (accountId !== undefined) return { readEvents: 0, accountId };
        const used = reading.part();
        const { person, firstStream } = await storedPerson(parts.services, customerId, used);
        const planned = new Reconciliation(parts, new PersonFacts(parts, person, reading), trigger, context);
        await planned.plan(firstStream, { used, tick });
        return planned;
      },
      // Only a plan with changes must be read at one moment. A write that the reading has missed triggers another
      // evaluation anyway.
      (planned) => planned instanceof Reconciliation && planned.hasChanges,
    );
  return untilDecided<Reconciled>('the segments of a person', context, async () => {
    const first = await plan();
    if (!(first.result instanceof Reconciliation)) return first.result;
    if (first.isOfOneMoment || !first.result.hasChanges) return await first.result.finish();
    // Several customers keep changing, so the verdicts may never have held. A second reading must agree with them.
    const second = await plan();
    if (!(second.result instanceof Reconciliation)) return undefined;
    if (second.isOfOneMoment || !second.result.hasChanges) return await second.result.finish();
    return first.result.agreesWith(second.result) ? await first.result.finish() : undefined;
  });
}

/** Whether the person's last evaluation still holds, so that another one would append nothing. */
async function isSettled(parts: RoutedParts, customerId: string, tick: number, reading: Reading) {
  const { readings, clock } = parts.services;
  const definitions = parts.definitions.latest;
  const cachedEvaluation = await validEvaluation(
    readings,
    customerId,
    { definitions, nowMs: clock.nowMs() },
    reading,
  );
  const home = cachedEvaluation && parts.homeOf(cachedEvaluation.homeId);
  if (home === undefined) return false;
  home.admit(definitions);
  cachedEvaluation!.checkedAtTick = Math.max(cachedEvaluation!.checkedAtTick, tick);
  return true;
}

/**
 * Returns the states to prefetch, which nearly every evaluation needs. Events are read only if the states do not decide
 * a segment.
 */
function wantedStreams({ leaves }: Definitions): WantedStream[] {
  const states = leaves.flatMap(({ kind, aggregate }) =>
    kind === 'state' || kind === 'consent' ? aggregate.type : [],
  );
  const types = new Set([identity.type, segmentEvents.type, ...states]);
  return Array.from(types, (aggregateType) => ({ aggregateType, withState: true }));
}

/**
 * If the customer is a device of an account with many links, returns the account's id. An evaluation reads all
 * customers of a person, so one for each device would take quadratic time.
 */
async function crowdedAccountOf({ services }: FactSources, customerId: string, reading: Reading) {
  const device = await services.identities.read(customerId, reading);
  const [half] = device.links;
  if (isKnown(device) || half === undefined) return undefined;
  const account = await services.identities.read(half.customerId, reading);
  const isCrowded = isKnown(account) && account.links.length > FEW_LINKS_MAX && areLinked(device, account);
  return isCrowded ? account.customerId : undefined;
}

/** An append to a customer's `$segments`. It has no events if the stream is up to date. */
export interface PlannedAppend {
  readonly events: readonly SegmentEvent[];
  readonly expected: ExpectedRevision;
  readonly guards: StreamGuard[];
}

/** As `reconcile`, but leaves the append to the caller. Undefined if the scan lacks the customer's memberships. */
export function planScanned(parts: RoutedParts, facts: ScannedFacts, trigger: Trigger, context: CallContext) {
  return new Reconciliation(parts, facts, trigger, context).planScanned(facts);
}

/** The reads on which a cached evaluation depends. */
interface Basis {
  /** The part of the reading that has read the person's links. */
  readonly used: Reading;
  /** The reading began after this tick. */
  readonly tick: number;
}

class Reconciliation {
  private readonly parts: RoutedParts;
  private readonly facts: PersonFacts;
  private readonly trigger: Trigger;
  private readonly context: CallContext;
  /** The `$segments` stream of each customer. The customer that gives the person its id comes first. */
  private streams: Stream[] = [];
  private readonly definitions: Definitions;
  private readonly leavingBackfills: { segment: string; cause: BackfillCause }[] = [];
  /** Undefined if another node must evaluate the person. */
  #home: Home | undefined;
  #homeId = '';
  #basis: Basis | undefined;

  constructor(parts: RoutedParts, facts: PersonFacts, trigger: Trigger, context: CallContext) {
    this.parts = parts;
    this.facts = facts;
    this.trigger = trigger;
    this.context = context;
    this.definitions = parts.definitions.latest;
  }

  /** Decides what the person's streams must become. It stores nothing. */
  async plan(first: StoredPerson['firstStream'], basis: Basis): Promise<void> {
    const { facts, parts } = this;
    this.#homeId = (first ?? facts.customers[0]!).customerId;
    this.#home = parts.homeOf(this.#homeId);
    if (this.#home === undefined) return;
    const buildOf = this.#home.admit(this.definitions);
    // Read the memberships at the same moment as the facts. If an evaluation of newer facts writes first, our appends
    // fail.
    this.streams = await this.readStreams(facts.reading);
    // The append must not bring back a customer that is being removed. Linked customers are guarded by their
    // identities.
    if (first !== undefined && this.streams.length === 1)
      this.streams[0]!.guards.push({ aggregateType: first.aggregateType, expected: STREAM_EXISTS });
    for (const segment of this.definitions.segments)
      await this.planSegment(segment, first !== undefined, buildOf);
    const types = new Set(Array.from(facts.verdicts.keys(), ({ aggregate }) => aggregate.type));
    for (const type of types) await basis.used.heads(facts.customers, type);
    this.#basis = basis;
  }

  get hasChanges(): boolean {
    return this.streams.some((stream) => this.eventsOf(stream).length > 0);
  }

  /** Whether both have found the same customers, and the same changes of membership. */
  agreesWith(other: Reconciliation): boolean {
    const outline = ({ streams }: Reconciliation) =>
      streams.map(({ customerId, changes, wanted }) => [customerId, changes, wanted.shared]);
    return JSON.stringify(outline(this)) === JSON.stringify(outline(other));
  }

  /** Appends what was planned. Returns undefined if something that it has read has changed meanwhile. */
  async finish(): Promise<Reconciled | undefined> {
    if (this.#home === undefined) return { readEvents: 0, homeId: this.#homeId };
    if (this.hasChanges) {
      const isCurrent = (await this.parts.definitions.current()).revision === this.definitions.revision;
      if (!isCurrent || !(await this.write(this.#home))) return undefined;
    }
    this.#settle(this.#basis!);
    return { readEvents: this.facts.budget.spentEvents };
  }

  #settle({ used, tick }: Basis): void {
    const { streams, definitions } = this;
    // Do not cache an evaluation in which a segment has failed, so that the next event tries it again.
    if (streams[0]!.wanted.failed.length > 0) return;
    const storedDueMs = (stream: Stream) =>
      (this.#isChecked(stream) ? stream.state : stream.wanted).dueAtMs || NEVER;
    const cachedEvaluation = {
      definitions,
      homeId: this.#homeId,
      revisions: new Map(streams.map(({ customerId, revision }) => [customerId, revision])),
      verdicts: this.facts.verdicts,
      dueAtMs: Math.min(...streams.map(storedDueMs)),
      checkedAtTick: tick,
    };
    cacheEvaluation(this.parts.services.readings, cachedEvaluation, used);
  }

  async planScanned(facts: ScannedFacts): Promise<PlannedAppend | undefined> {
    const found = facts.customer.folded(segmentEvents);
    if (found === undefined) return undefined;
    const stream = this.streamOf(facts.customers[0]!, found.state, found.revision);
    this.streams = [stream];
    const buildOf = this.parts.homeOf(stream.customerId)!.admit(this.definitions);
    const hasEvents = (await facts.firstStream()) !== undefined;
    for (const segment of this.definitions.segments) await this.planSegment(segment, hasEvents, buildOf);
    const events = this.eventsOf(stream);
    const guards = events.length === 0 ? [] : [...stream.guards, ...facts.guards()];
    return { events, expected: unchanged(found), guards };
  }

  private readStreams(reading: Reading): Promise<Stream[]> {
    return Promise.all(
      this.facts.customers.map(async (customer) => {
        const found = await this.parts.services.streams.get(customer.customerId, segmentEvents, reading);
        return this.streamOf(customer, found?.state ?? segmentEvents.initial, found?.revision);
      }),
    );
  }

  private streamOf(
    customer: CustomerIdentity,
    stored: MembershipState,
    revision: number | undefined,
  ): Stream {
    const isCurrent = (name: string) =>
      this.definitions.segments.some((one) => one.name === name && one.createdRevision <= stored.revision);
    const deleted = [...Object.keys(stored.changedAtMs), ...stored.shared].filter((name) => !isCurrent(name));
    return {
      customerId: customer.customerId,
      guards: [{ aggregateType: identity.type, expected: unchanged(customer) }],
      revision,
      state: deleted.length === 0 ? stored : withoutSegments(stored, deleted),
      deleted,
      changes: [],
      wanted: { shared: [], failed: [], dueAtMs: 0 },
    };
  }

  private async planSegment(segment: Definition, hasEvents: boolean, buildOf: BuildOf): Promise<void> {
    const { name, predicate } = segment;
    if (predicate instanceof RingfoldError) return this.keep(name);
    try {
      const verdict = hasEvents ? await evaluate(predicate, this.facts) : undefined;
      await this.planChanges(segment, predicate, verdict?.holds ?? false, buildOf);
      if (verdict !== undefined) this.checkAgainAt(verdict.untilMs);
    } catch (thrown) {
      if (!isEvaluationFailure(thrown)) throw thrown;
      this.keep(name);
      this.streams[0]!.wanted.failed.push(name);
      this.checkAgainAt(this.facts.nowMs + RETRY_FAILED_MS);
    }
  }

  /**
   * Plans the events for one segment. A person is in a segment once: one stream has `entered`, and the others say that
   * they share it.
   */
  private async planChanges(
    segment: Definition,
    predicate: Predicate,
    isIn: boolean,
    buildOf: BuildOf,
  ): Promise<void> {
    const { streams } = this;
    const { name } = segment;
    const [holder, ...surplus] = streams.filter(({ state }) => state.own.includes(name));
    const target = holder ?? streams[0]!;
    if (isIn !== (holder !== undefined)) {
      const wasShared = isIn && streams.some(({ state }) => state.shared.includes(name));
      const changedMs = Math.max(...streams.map(({ state }) => lastChangeMs(state, name)));
      const dueTimesMs = streams.map(({ state }) => state.dueAtMs || NEVER);
      const pendingSinceMs = Math.min(this.trigger.eventAtMs ?? NEVER, ...dueTimesMs);
      const build =
        buildOf(segment, { lastChangeMs: changedMs, pendingSinceMs }) ?? (await this.missedBuild(name));
      const change = { segment, predicate, isIn, lastChangeMs: changedMs, build };
      const cause = wasShared ? 'link' : await causeOf(change, this.trigger, this.facts);
      target.changes.push(changeEvent(name, isIn, cause));
      if (!isIn && cause !== undefined) this.leavingBackfills.push({ segment: name, cause });
    }
    for (const stream of surplus) stream.changes.push(changeEvent(name, false, 'link'));
    if (isIn) for (const stream of streams) if (stream !== target) stream.wanted.shared.push(name);
  }

  /**
   * Returns the backfill for a person that a build skipped because its evaluation failed. Its stored membership is
   * valid up to the first failure.
   */
  private async missedBuild(name: string): Promise<Backfill | undefined> {
    const stream = this.streams.find(({ state }) => state.failed.includes(name));
    if (stream === undefined || this.trigger.backfill !== undefined) return undefined;
    let missed: Backfill | undefined;
    for await (const events of this.facts.recordedAfter(stream.customerId, segmentEvents.type, 0))
      for (const event of events) {
        const { type, data } = eventOf(segmentEvents, event);
        if (type !== 'checked') continue;
        if (!data.failed.includes(name)) return missed;
        missed = { cause: 'definition', untilMs: event.recordedAtMs };
      }
    return missed;
  }

  private keep(name: string): void {
    for (const { state, wanted } of this.streams) if (state.shared.includes(name)) wanted.shared.push(name);
  }

  private checkAgainAt(timeMs: number): void {
    const { wanted } = this.streams[0]!;
    if (Number.isFinite(timeMs)) wanted.dueAtMs = Math.min(wanted.dueAtMs || timeMs, timeMs);
  }

  /**
   * Appends the planned events. Before the first change of membership, the person's other streams are prepared. A
   * stream may share a segment only while the person is in it, or a later `entered` would pass for a backfill. And
   * whether a person enters depends on all its streams, so they are fenced: an evaluation that has read them earlier
   * then fails, also if it has not seen the latest link.
   */
  private async write(home: Home): Promise<boolean> {
    const changing = this.streams.filter(({ changes }) => changes.length > 0);
    const others = this.streams.filter(({ changes }) => changes.length === 0);
    const needsFence = this.streams[0]!.changes.some(dependsOnOtherStreams);
    for (const stream of changing.length === 0 ? [] : [...others, ...changing.slice(1)])
      if (!(await this.prepare(stream, needsFence))) return false;
    home.check(this.definitions);
    for (const stream of [...changing, ...others])
      if (!(await this.append(stream, this.eventsOf(stream)))) return false;
    return true;
  }

  private prepare(stream: Stream, needsFence: boolean): Promise<boolean> {
    const { state, wanted } = stream;
    const segments = state.shared.filter((name) => !wanted.shared.includes(name));
    if (segments.length === 0) return this.append(stream, needsFence ? [{ type: 'fenced', data: {} }] : []);
    stream.state = { ...state, shared: state.shared.filter((name) => !segments.includes(name)) };
    const backfills = this.leavingBackfills.filter(({ segment }) => segments.includes(segment));
    return this.append(stream, [{ type: 'unshared', data: { segments, backfills } }]);
  }

  private eventsOf(stream: Stream): SegmentEvent[] {
    const { deleted, changes, wanted } = stream;
    if (this.#isChecked(stream)) return changes;
    const data = { ...wanted, revision: this.definitions.revision, deleted: [...deleted] };
    return [{ type: 'checked', data }, ...changes];
  }

  /** Whether the stream's last `checked` can stay. */
  #isChecked({ state, deleted, changes, wanted }: Stream): boolean {
    // Keep a stored due time that is too early. Otherwise every new event in a window would cost an append.
    const isDueInTime =
      state.dueAtMs > this.facts.nowMs && (wanted.dueAtMs === 0 || state.dueAtMs <= wanted.dueAtMs);
    return (
      deleted.length === 0 &&
      (changes.length === 0 || state.revision === this.definitions.revision) &&
      (isDueInTime || state.dueAtMs === wanted.dueAtMs) &&
      areSameNames(state.shared, wanted.shared) &&
      areSameNames(state.failed, wanted.failed)
    );
  }

  private async append(stream: Stream, events: readonly SegmentEvent[]): Promise<boolean> {
    if (events.length === 0) return true;
    const { customerId, guards } = stream;
    const change = { events, expected: unchanged(stream), guards };
    stream.revision = await this.parts.services.streams.append(
      customerId,
      segmentEvents,
      change,
      this.context,
    );
    return stream.revision !== undefined;
  }
}

function areSameNames(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((name, at) => name === others[at]);
}

/** `entered` is right only if no other stream has the segment, and a backfill by a link only if another one has it. */
function dependsOnOtherStreams({ type, data }: SegmentEvent): boolean {
  return type === 'entered' || (type === 'backfill-entered' && data.cause === 'link');
}

function changeEvent(segment: string, isIn: boolean, cause: BackfillCause | undefined): SegmentEvent {
  if (cause === undefined) return { type: isIn ? 'entered' : 'left', data: { segment } };
  return { type: isIn ? 'backfill-entered' : 'backfill-left', data: { segment, cause } };
}
