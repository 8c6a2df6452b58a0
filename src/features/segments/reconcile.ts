import type { CallContext, StreamGuard } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { EventOf } from '../../core/model/definition.js';
import {
  type BackfillCause,
  lastChangeMs,
  type MembershipState,
  segmentEvents,
  withoutSegments,
} from '../../core/model/segment-events.js';
import { identity } from '../identity/aggregates.js';
import { STREAM_EXISTS, unchanged, untilDecided } from '../own-streams.js';
import { causeOf, type Trigger } from './causes.js';
import type { Definition, DefinitionStore, Definitions } from './definitions.js';
import { evaluate } from './evaluate.js';
import { type FactSources, isDataFailure, membersOf, PersonFacts } from './person-facts.js';
import type { Rule } from './rule.js';

/** A person that could not be evaluated is tried again after this time, or with its next event. */
const RETRY_FAILED_MS = 600_000;

type SegmentEvent = EventOf<typeof segmentEvents>;

/** One customer's `$segments` stream, and what it must become. */
interface Stream {
  readonly customerId: string;
  readonly guards: StreamGuard[];
  revision: number | undefined;
  /** Without the deleted segments. */
  state: MembershipState;
  readonly deleted: readonly string[];
  readonly changes: SegmentEvent[];
  readonly wanted: { shared: string[]; failed: string[]; dueAtMs: number };
}

export interface ReconcileParts extends FactSources {
  readonly definitions: DefinitionStore;
}

/**
 * Evaluates all segments for a customer's person, and appends what has changed. It can be repeated, and can run on
 * several nodes at once. Returns the number of events that it has read.
 */
export function reconcile(parts: ReconcileParts, customerId: string, trigger: Trigger, context: CallContext) {
  return untilDecided('the segments of a person', async () => {
    const facts = new PersonFacts(parts, await membersOf(parts, customerId, context), context);
    return (await new Reconciliation(parts, facts, trigger, context).run())
      ? facts.budget.spentEvents
      : undefined;
  });
}

class Reconciliation {
  private readonly parts: ReconcileParts;
  private readonly facts: PersonFacts;
  private readonly trigger: Trigger;
  private readonly context: CallContext;
  /** The person's own customer comes first. */
  private streams: Stream[] = [];
  private readonly definitions: Definitions;
  private readonly leavingBackfills: { segment: string; cause: BackfillCause }[] = [];

  constructor(parts: ReconcileParts, facts: PersonFacts, trigger: Trigger, context: CallContext) {
    this.parts = parts;
    this.facts = facts;
    this.trigger = trigger;
    this.context = context;
    this.definitions = parts.definitions.latest;
  }

  /** Returns false if something that it has read has changed meanwhile. */
  async run(): Promise<boolean> {
    const { facts, parts } = this;
    // The streams are read before the facts. An evaluation of newer facts then makes the appends of this one fail.
    this.streams = await this.readStreams();
    const { revision, segments } = this.definitions;
    const first = await facts.firstStream();
    // A linked customer has an identity. Any other one must not come back if it is being removed.
    if (first !== undefined && this.streams.length === 1)
      this.streams[0]!.guards.push({ aggregateType: first.aggregateType, expected: STREAM_EXISTS });
    for (const segment of segments) await this.plan(segment, first !== undefined);
    if (this.streams.every((stream) => this.eventsOf(stream).length === 0)) return true;
    return (await parts.definitions.current()).revision === revision && (await this.write());
  }

  private readStreams(): Promise<Stream[]> {
    return Promise.all(
      this.facts.members.map(async (member) => {
        const { customerId } = member;
        const found = await this.parts.parts.streams.get(customerId, segmentEvents, this.context);
        const stored = found?.state ?? segmentEvents.initial;
        const isCurrent = (name: string) =>
          this.definitions.segments.some(
            (one) => one.name === name && one.createdRevision <= stored.revision,
          );
        const deleted = [...Object.keys(stored.changedAtMs), ...stored.shared].filter(
          (name) => !isCurrent(name),
        );
        return {
          customerId,
          guards: [{ aggregateType: identity.type, expected: unchanged(member) }],
          revision: found?.revision,
          state: deleted.length === 0 ? stored : withoutSegments(stored, deleted),
          deleted,
          changes: [],
          wanted: { shared: [], failed: [], dueAtMs: 0 },
        };
      }),
    );
  }

  private async plan(segment: Definition, hasEvents: boolean): Promise<void> {
    const { name, rule } = segment;
    if (rule instanceof RingfoldError) return this.keep(name);
    try {
      const verdict = hasEvents ? await evaluate(rule, this.facts) : undefined;
      await this.planChanges(segment, rule, verdict?.holds ?? false);
      if (verdict !== undefined) this.checkAgainAt(verdict.untilMs);
    } catch (thrown) {
      if (!isDataFailure(thrown)) throw thrown;
      this.keep(name);
      this.streams[0]!.wanted.failed.push(name);
      this.checkAgainAt(this.facts.nowMs + RETRY_FAILED_MS);
    }
  }

  /** A person is in a segment once: one stream has `entered`, and the others say that they share it. */
  private async planChanges(segment: Definition, rule: Rule, isIn: boolean): Promise<void> {
    const { streams } = this;
    const { name } = segment;
    const [holder, ...surplus] = streams.filter(({ state }) => state.own.includes(name));
    const target = holder ?? streams[0]!;
    if (isIn !== (holder !== undefined)) {
      const wasShared = isIn && streams.some(({ state }) => state.shared.includes(name));
      const changedMs = Math.max(...streams.map(({ state }) => lastChangeMs(state, name)));
      const change = { segment, rule, isIn, lastChangeMs: changedMs };
      const cause = wasShared ? 'link' : await causeOf(change, this.trigger, this.facts);
      target.changes.push(changeEvent(name, isIn, cause));
      if (!isIn && cause !== undefined) this.leavingBackfills.push({ segment: name, cause });
    }
    for (const stream of surplus) stream.changes.push(changeEvent(name, false, 'link'));
    if (isIn) for (const stream of streams) if (stream !== target) stream.wanted.shared.push(name);
  }

  private keep(name: string): void {
    for (const { state, wanted } of this.streams) if (state.shared.includes(name)) wanted.shared.push(name);
  }

  private checkAgainAt(timeMs: number): void {
    const { wanted } = this.streams[0]!;
    if (Number.isFinite(timeMs)) wanted.dueAtMs = Math.min(wanted.dueAtMs || timeMs, timeMs);
  }

  /**
   * The other streams are prepared first. A stream may share a segment only while the person is in it, or a later
   * `entered` would pass for a backfill. And whether a person enters depends on all its streams, so they are fenced:
   * an evaluation that has read them earlier then fails, also if it has not seen the latest link.
   */
  private async write(): Promise<boolean> {
    const changing = this.streams.filter(({ changes }) => changes.length > 0);
    const others = this.streams.filter(({ changes }) => changes.length === 0);
    const needsFence = this.streams[0]!.changes.some(dependsOnOtherStreams);
    if (needsFence && !(await this.hasSameMembers())) return false;
    for (const stream of changing.length === 0 ? [] : [...others, ...changing.slice(1)])
      if (!(await this.prepare(stream, needsFence))) return false;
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

  /** A link that was made before the streams were read is found here. Without any link, the guards find it. */
  private async hasSameMembers(): Promise<boolean> {
    const { members } = this.facts;
    if (members[0]!.links.length === 0) return true;
    const now = await membersOf(this.parts, members[0]!.customerId, this.context);
    return (
      now.length === members.length && now.every((one, at) => one.customerId === members[at]!.customerId)
    );
  }

  private eventsOf(stream: Stream): SegmentEvent[] {
    const { state, deleted, changes, wanted } = stream;
    // An earlier time may stay. Otherwise every new event of a window would cost an append.
    const isDueInTime =
      state.dueAtMs > this.facts.nowMs && (wanted.dueAtMs === 0 || state.dueAtMs <= wanted.dueAtMs);
    const isSame =
      deleted.length === 0 &&
      (changes.length === 0 || state.revision === this.definitions.revision) &&
      (isDueInTime || state.dueAtMs === wanted.dueAtMs) &&
      String(state.shared) === String(wanted.shared) &&
      String(state.failed) === String(wanted.failed);
    if (isSame) return changes;
    const data = { ...wanted, revision: this.definitions.revision, deleted: [...deleted] };
    return [{ type: 'checked', data }, ...changes];
  }

  private async append(stream: Stream, events: readonly SegmentEvent[]): Promise<boolean> {
    if (events.length === 0) return true;
    const { customerId, guards } = stream;
    const change = { events, expected: unchanged(stream), guards };
    stream.revision = await this.parts.parts.streams.append(customerId, segmentEvents, change, this.context);
    return stream.revision !== undefined;
  }
}

/** An `entered` assumes that no other stream has the segment. Its backfill by a link assumes that one shares it. */
function dependsOnOtherStreams({ type, data }: SegmentEvent): boolean {
  return type === 'entered' || (type === 'backfill-entered' && data.cause === 'link');
}

function changeEvent(segment: string, isIn: boolean, cause: BackfillCause | undefined): SegmentEvent {
  if (cause === undefined) return { type: isIn ? 'entered' : 'left', data: { segment } };
  return { type: isIn ? 'backfill-entered' : 'backfill-left', data: { segment, cause } };
}
