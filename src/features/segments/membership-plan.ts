/** Decides what a person's `$segments` streams must become. It neither waits nor stores anything. */
import type { RecordedEvent, StreamGuard } from '../../core/customer-store.js';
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
import type { Backfill, Trigger } from '../../core/shop/segment-trigger.js';
import { type Revised, STREAM_EXISTS, unchanged } from '../base/reserved-streams.js';
import { identity } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import type { FirstStream } from '../person-reads/person-reading.js';
import { causeOf } from './backfill-causes.js';
import type { Definition, Definitions } from './definitions.js';
import { evaluate } from './evaluate.js';
import { isEvaluationFailure, type PersonFacts } from './person-facts.js';
import type { Predicate } from './predicate.js';
import { NEVER } from './verdict-expiry.js';

/** A person that could not be evaluated is tried again after this time, or with its next event. */
const RETRY_FAILED_MS = 600_000;

export type SegmentEvent = EventOf<typeof segmentEvents>;

/** One customer's `$segments` stream, and what it must become. */
export interface Stream {
  readonly customerId: string;
  readonly guards: StreamGuard[];
  revision: number | undefined;
  /** The stored memberships, without those of deleted segments. */
  state: MembershipState;
  readonly deleted: readonly string[];
  readonly changes: SegmentEvent[];
  readonly wanted: { shared: string[]; failed: string[]; dueAtMs: number };
}

export interface MembershipTimes {
  /** When the person last entered or left the segment. */
  readonly lastChangeMs: number;
  /** The earliest event or due time that is known to wait for this evaluation. */
  readonly pendingSinceMs: number;
}

/** Returns the backfill of a segment that is still being built. */
export type BuildOf = (segment: Definition, times: MembershipTimes) => Backfill | undefined;

export interface PlanBasis {
  readonly definitions: Definitions;
  readonly facts: PersonFacts;
  /** A person without one is in no segment. */
  readonly firstStream: FirstStream | undefined;
  readonly trigger: Trigger;
  readonly buildOf: BuildOf;
}

export class MembershipPlan {
  /** The `$segments` stream of each customer. The customer that gives the person its id comes first. */
  streams: readonly Stream[] = [];
  /** The segments that the person leaves by a backfill. */
  readonly leavingBackfills: { segment: string; cause: BackfillCause }[] = [];
  readonly #basis: PlanBasis;
  #plannedCount = 0;

  constructor(basis: PlanBasis) {
    this.#basis = basis;
  }

  /** @throws MissingFact. Call it again once the fact is there, and it goes on with the same segment. */
  decide(): this {
    const { definitions, facts, firstStream } = this.#basis;
    if (this.streams.length === 0) {
      // The memberships are of the same moment as the facts. If an evaluation of newer facts writes first, our appends
      // fail.
      this.streams = facts.memberships().map((found, at) => this.#streamOf(facts.customers[at]!, found));
      // The append must not bring back a customer that is being removed. Linked customers are guarded by their
      // identities.
      if (firstStream !== undefined && this.streams.length === 1)
        this.streams[0]!.guards.push({ aggregateType: firstStream.aggregateType, expected: STREAM_EXISTS });
    }
    for (; this.#plannedCount < definitions.segments.length; this.#plannedCount++)
      this.#planSegment(definitions.segments[this.#plannedCount]!);
    return this;
  }

  get hasChanges(): boolean {
    return this.streams.some((stream) => stream.changes.length > 0 || !this.#isChecked(stream));
  }

  /** The stored time of the next evaluation, once the plan is carried out. */
  get dueAtMs(): number {
    const storedDueMs = (stream: Stream) =>
      (this.#isChecked(stream) ? stream.state : stream.wanted).dueAtMs || NEVER;
    return Math.min(...this.streams.map(storedDueMs));
  }

  /** Whether both have found the same customers, and the same changes of membership. */
  agreesWith(other: MembershipPlan): boolean {
    const outline = ({ streams }: MembershipPlan) =>
      streams.map(({ customerId, changes, wanted }) => [customerId, changes, wanted.shared]);
    return JSON.stringify(outline(this)) === JSON.stringify(outline(other));
  }

  /** The events to append. None if the stream is up to date. */
  eventsOf(stream: Stream): SegmentEvent[] {
    const { deleted, changes, wanted } = stream;
    if (this.#isChecked(stream)) return changes;
    const data = { ...wanted, revision: this.#basis.definitions.revision, deleted: [...deleted] };
    return [{ type: 'checked', data }, ...changes];
  }

  #streamOf(customer: CustomerIdentity, found: Revised<MembershipState> | undefined): Stream {
    const stored = found?.state ?? segmentEvents.initial;
    const isCurrent = (name: string) =>
      this.#basis.definitions.segments.some(
        (one) => one.name === name && one.createdRevision <= stored.revision,
      );
    const deleted = [...Object.keys(stored.changedAtMs), ...stored.shared].filter((name) => !isCurrent(name));
    return {
      customerId: customer.customerId,
      guards: [{ aggregateType: identity.type, expected: unchanged(customer) }],
      revision: found?.revision,
      state: deleted.length === 0 ? stored : withoutSegments(stored, deleted),
      deleted,
      changes: [],
      wanted: { shared: [], failed: [], dueAtMs: 0 },
    };
  }

  #planSegment(segment: Definition): void {
    const { facts, firstStream } = this.#basis;
    const { name, predicate } = segment;
    if (predicate instanceof RingfoldError) {
      this.#keep(name);
      return;
    }
    try {
      const verdict = firstStream && evaluate(predicate, facts);
      this.#planChanges(segment, predicate, verdict?.holds ?? false);
      if (verdict !== undefined) this.#checkAgainAt(verdict.untilMs);
    } catch (thrown) {
      if (!isEvaluationFailure(thrown)) throw thrown;
      this.#keep(name);
      this.streams[0]!.wanted.failed.push(name);
      this.#checkAgainAt(facts.nowMs + RETRY_FAILED_MS);
    }
  }

  /**
   * Plans the events for one segment. A person is in a segment once: one stream has `entered`, and the others say that
   * they share it.
   */
  #planChanges(segment: Definition, predicate: Predicate, isIn: boolean): void {
    const { facts, trigger, buildOf } = this.#basis;
    const { streams } = this;
    const { name } = segment;
    const [holder, ...surplus] = streams.filter(({ state }) => state.own.includes(name));
    const target = holder ?? streams[0]!;
    if (isIn !== (holder !== undefined)) {
      const wasShared = isIn && streams.some(({ state }) => state.shared.includes(name));
      const changedMs = Math.max(...streams.map(({ state }) => lastChangeMs(state, name)));
      const dueTimesMs = streams.map(({ state }) => state.dueAtMs || NEVER);
      const pendingSinceMs = Math.min(trigger.eventAtMs ?? NEVER, ...dueTimesMs);
      const build = buildOf(segment, { lastChangeMs: changedMs, pendingSinceMs }) ?? this.#missedBuild(name);
      const change = { segment, predicate, isIn, lastChangeMs: changedMs, build };
      const cause = wasShared ? 'link' : causeOf(change, trigger, facts);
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
  #missedBuild(name: string): Backfill | undefined {
    const stream = this.streams.find(({ state }) => state.failed.includes(name));
    if (stream === undefined || this.#basis.trigger.backfill !== undefined) return undefined;
    const [found] = this.#basis.facts.search<{ name: string; atMs?: number }>({
      name: `first failure of ${name}`,
      customers: [stream],
      aggregateTypes: [segmentEvents.type],
      afterMs: 0,
      begin: () => ({ name }),
      visit: findFirstFailure,
    });
    return found?.atMs === undefined ? undefined : { cause: 'definition', untilMs: found.atMs };
  }

  #keep(name: string): void {
    for (const { state, wanted } of this.streams) if (state.shared.includes(name)) wanted.shared.push(name);
  }

  #checkAgainAt(timeMs: number): void {
    const { wanted } = this.streams[0]!;
    if (Number.isFinite(timeMs)) wanted.dueAtMs = Math.min(wanted.dueAtMs || timeMs, timeMs);
  }

  /** Whether the stream's last `checked` can stay. */
  #isChecked({ state, deleted, changes, wanted }: Stream): boolean {
    // Keep a stored due time that is too early. Otherwise every new event in a window would cost an append.
    const isDueInTime =
      state.dueAtMs > this.#basis.facts.nowMs && (wanted.dueAtMs === 0 || state.dueAtMs <= wanted.dueAtMs);
    return (
      deleted.length === 0 &&
      (changes.length === 0 || state.revision === this.#basis.definitions.revision) &&
      (isDueInTime || state.dueAtMs === wanted.dueAtMs) &&
      areSameNames(state.shared, wanted.shared) &&
      areSameNames(state.failed, wanted.failed)
    );
  }
}

function areSameNames(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((name, at) => name === others[at]);
}

/** Goes back through the checks that have failed for the segment, and records the time of the first. */
function findFirstFailure(event: RecordedEvent, found: { readonly name: string; atMs?: number }): boolean {
  const { type, data } = eventOf(segmentEvents, event);
  if (type !== 'checked') return false;
  if (!data.failed.includes(found.name)) return true;
  found.atMs = event.recordedAtMs;
  return false;
}

function changeEvent(segment: string, isIn: boolean, cause: BackfillCause | undefined): SegmentEvent {
  if (cause === undefined) return { type: isIn ? 'entered' : 'left', data: { segment } };
  return { type: isIn ? 'backfill-entered' : 'backfill-left', data: { segment, cause } };
}
