/**
 * Brings one person's stored memberships up to date: it loads the facts, has them planned, and appends the plan.
 *
 * It evaluates all segments, because evaluating only the ones that an event can change would leave a wrong membership
 * unmended. It uses the ordinary write path. Proposing a page's memberships past that would save a twentieth of a build,
 * and repeat the path's checks, metrics and pacing. Appends that begin in one time slice already share a run of the log.
 */
import { hasEvents, ofStream, type WantedStream } from '../../core/customer-reading.js';
import type { CallContext } from '../../core/customer-store.js';
import { segmentEvents } from '../../core/model/segment-events.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { Trigger } from '../../core/shop/segment-trigger.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { unlessMissing, withFacts, withFactsAtOnce } from '../base/reading/missing-fact.js';
import type { Reading } from '../base/reading/reading.js';
import type { Dependency } from '../base/reading/result-cache.js';
import { unchanged } from '../base/reserved-streams.js';
import { identity } from '../identity/aggregates.js';
import { areLinked } from '../identity/customer-identities.js';
import { isKnown } from '../identity/person-graph.js';
import { fetchPerson, type WantedOfPerson } from '../person-reads/fetch-person.js';
import { type FirstStream, storedPerson } from '../person-reads/person-reading.js';
import { isAdditive } from './cached-verdicts.js';
import type { DefinitionStore, Definitions } from './definitions.js';
import { cacheEvaluation, lastEvaluationOf, validEvaluation } from './evaluation-cache.js';
import { ConditionPauses, FactsAtHand } from './facts-at-hand.js';
import { type BuildOf, MembershipPlan, type SegmentEvent, type Stream } from './membership-plan.js';
import type { FactSources, PersonFacts } from './person-facts.js';
import { ReadingFacts } from './reading-facts.js';

/** If a customer has more links than this, it is evaluated in place of each of its devices. */
const FEW_LINKS_MAX = 8;

const MEMBERSHIPS: WantedStream = { aggregateType: segmentEvents.type, withState: true };

export interface ReconcileParts extends FactSources {
  readonly definitions: DefinitionStore;
}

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

interface Evaluation {
  readonly parts: RoutedParts;
  readonly customerId: string;
  readonly trigger: Trigger;
  readonly context: CallContext;
  /** Its reads begin after this tick. */
  readonly tick: number;
}

/** What a loader gives to an evaluation. */
interface Source {
  readonly facts: PersonFacts;
  /** Facts at hand are of one moment. A reading proves that only when it ends. */
  readonly isAtHand: boolean;
  readEvents(): number;
  /** The heads of the links and of the streams behind the verdicts. */
  dependencies(): readonly Dependency[];
}

/**
 * Evaluates all segments for a customer's person, and appends what has changed. It can be repeated, and can run on
 * several nodes at once.
 */
export function reconcile(parts: RoutedParts, customerId: string, trigger: Trigger, context: CallContext) {
  const { readings } = parts.services;
  // A reading that starts over keeps the heads of unchanged customers, so its tick must precede the first attempt.
  const plan = async (tick = readings.tick()) => {
    const evaluation = { parts, customerId, trigger, context, tick };
    // Without an earlier evaluation to check, a person with short streams needs no reading at all.
    const hasEarlier = lastEvaluationOf(readings, customerId) !== undefined;
    if (!hasEarlier) {
      parts.onEvaluation?.();
      const result = await planAtHand(evaluation);
      if (result !== undefined) return { result, isCertain: true };
    }
    const { result, isOfOneMoment } = await readings.attempt(
      context,
      async (reading) => {
        if (!hasEarlier) return await planInReading(evaluation, reading);
        if (await isSettled(parts, customerId, tick, reading)) return { readEvents: 0 };
        parts.onEvaluation?.();
        return (await planAtHand(evaluation)) ?? (await planInReading(evaluation, reading));
      },
      needsProof,
    );
    return { result, isCertain: isOfOneMoment || !needsProof(result) };
  };
  const finish = (result: Reconciliation | Reconciled) =>
    result instanceof Reconciliation ? result.finish() : result;
  return untilDecided<Reconciled>('the segments of a person', context, async () => {
    const first = await plan();
    if (first.isCertain) return await finish(first.result);
    // Several customers keep changing, so the verdicts may never have held. A second reading must agree with them.
    const second = await plan();
    if (second.isCertain) return await finish(second.result);
    const [one, other] = [first.result as Reconciliation, second.result as Reconciliation];
    return one.plan.agreesWith(other.plan) ? await one.finish() : undefined;
  });
}

/**
 * Only a plan with changes must be read at one moment. A write that the reading has missed triggers another evaluation
 * anyway.
 */
function needsProof(result: Reconciliation | Reconciled): boolean {
  return result instanceof Reconciliation && !result.source.isAtHand && result.plan.hasChanges;
}

/** Plans a person whose streams are short. Undefined if the person needs a reading. */
async function planAtHand(evaluation: Evaluation): Promise<Reconciliation | Reconciled | undefined> {
  const { parts, customerId, context } = evaluation;
  const { services } = parts;
  const definitions = parts.definitions.latest;
  // The cause of a change can lie in the links, or in the mere existence of the first stream.
  const more: WantedOfPerson['more'] = ({ heads, isLinked }) => {
    const first = services.model.aggregates.find(({ type }) => hasEvents(ofStream(heads, type)));
    const types = [...(first ? [first.type] : []), ...(isLinked ? [identity.type] : [])];
    return [MEMBERSHIPS, ...types.map((aggregateType) => ({ aggregateType, eventsFrom: 0 }))];
  };
  const fetched = await fetchPerson(
    services,
    customerId,
    { eventsOf: definitions.aggregateTypes, more },
    context,
  );
  if (fetched === undefined) return undefined;
  const { clock } = services;
  const pauses = new ConditionPauses(new TimeSlice(clock, 'segmentFacts', context));
  const facts = new FactsAtHand(fetched.person, clock.nowMs(), () => fetched.reserved(segmentEvents), pauses);
  const planned = Reconciliation.begin(evaluation, definitions, facts.firstStream(), {
    facts,
    isAtHand: true,
    readEvents: () => 0,
    dependencies: () => fetched.dependencies(typesBehind(facts)),
  });
  try {
    const decided = planned instanceof Reconciliation && withFactsAtOnce(() => planned.plan.decide());
    if (decided instanceof Promise) await decided;
    return planned;
  } catch (thrown) {
    return unlessMissing(thrown);
  }
}

async function planInReading(evaluation: Evaluation, reading: Reading): Promise<Reconciliation | Reconciled> {
  const { parts, customerId } = evaluation;
  reading.want(...wantedStreams(parts.definitions.latest));
  const accountId = await crowdedAccountOf(parts, customerId, reading);
  if (accountId !== undefined) return { readEvents: 0, accountId };
  const used = reading.part();
  const { person, firstStream } = await storedPerson(parts.services, customerId, used);
  const facts = new ReadingFacts(parts, person, reading);
  const planned = Reconciliation.begin(evaluation, parts.definitions.latest, firstStream, {
    facts,
    isAtHand: false,
    readEvents: () => facts.budget.spentEvents,
    dependencies: () => used.dependencies,
  });
  if (!(planned instanceof Reconciliation)) return planned;
  await withFacts(() => planned.plan.decide());
  for (const type of typesBehind(facts)) await used.heads(facts.customers, type);
  return planned;
}

function typesBehind({ verdicts }: PersonFacts): Set<string> {
  return new Set(Array.from(verdicts.keys(), ({ aggregate }) => aggregate.type));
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

/** A plan, and the appends that carry it out. */
class Reconciliation {
  readonly plan: MembershipPlan;
  readonly source: Source;
  readonly #evaluation: Evaluation;
  readonly #definitions: Definitions;
  readonly #home: Home;
  readonly #homeId: string;

  private constructor(
    evaluation: Evaluation,
    definitions: Definitions,
    firstStream: FirstStream | undefined,
    source: Source,
    { home, homeId }: { home: Home; homeId: string },
  ) {
    const { trigger } = evaluation;
    const buildOf = home.admit(definitions);
    this.plan = new MembershipPlan({ definitions, facts: source.facts, firstStream, trigger, buildOf });
    this.source = source;
    this.#evaluation = evaluation;
    this.#definitions = definitions;
    this.#home = home;
    this.#homeId = homeId;
  }

  /** Names the person's home instead, if another node must evaluate the person. @throws as `Home.admit` */
  static begin(
    evaluation: Evaluation,
    definitions: Definitions,
    firstStream: FirstStream | undefined,
    source: Source,
  ): Reconciliation | Reconciled {
    const homeId = (firstStream ?? source.facts.customers[0]!).customerId;
    const home = evaluation.parts.homeOf(homeId);
    if (home === undefined) return { readEvents: 0, homeId };
    return new Reconciliation(evaluation, definitions, firstStream, source, { home, homeId });
  }

  /** Appends what was planned. Returns undefined if something that it has read has changed meanwhile. */
  async finish(): Promise<Reconciled | undefined> {
    const { hasChanges } = this.plan;
    if (hasChanges) {
      const { revision } = await this.#evaluation.parts.definitions.current();
      if (revision !== this.#definitions.revision || !(await this.#write())) return undefined;
    }
    if (hasChanges || this.#isWorthCaching) this.#settle();
    return { readEvents: this.source.readEvents() };
  }

  /**
   * A cached evaluation saves another one after its own appends, for the person's other customers, and after events
   * that a verdict outlasts. Otherwise it is no cheaper than short streams.
   */
  get #isWorthCaching(): boolean {
    const { facts, isAtHand } = this.source;
    return !isAtHand || facts.customers.length > 1 || [...facts.verdicts.keys()].some(isAdditive);
  }

  #settle(): void {
    const { streams, dueAtMs } = this.plan;
    const { parts, tick } = this.#evaluation;
    // Do not cache an evaluation in which a segment has failed, so that the next event tries it again.
    if (streams[0]!.wanted.failed.length > 0) return;
    const cachedEvaluation = {
      definitions: this.#definitions,
      homeId: this.#homeId,
      revisions: new Map(streams.map(({ customerId, revision }) => [customerId, revision])),
      verdicts: this.source.facts.verdicts,
      dueAtMs,
      checkedAtTick: tick,
    };
    cacheEvaluation(parts.services.readings, cachedEvaluation, this.source.dependencies());
  }

  /**
   * Appends the planned events. Before the first change of membership, the person's other streams are prepared. A
   * stream may share a segment only while the person is in it, or a later `entered` would pass for a backfill. And
   * whether a person enters depends on all its streams, so they are fenced: an evaluation that has read them earlier
   * then fails, also if it has not seen the latest link.
   */
  async #write(): Promise<boolean> {
    const { plan } = this;
    const changing = plan.streams.filter(({ changes }) => changes.length > 0);
    const others = plan.streams.filter(({ changes }) => changes.length === 0);
    const needsFence = plan.streams[0]!.changes.some(dependsOnOtherStreams);
    for (const stream of changing.length === 0 ? [] : [...others, ...changing.slice(1)])
      if (!(await this.#prepare(stream, needsFence))) return false;
    this.#home.check(this.#definitions);
    for (const stream of [...changing, ...others])
      if (!(await this.#append(stream, plan.eventsOf(stream)))) return false;
    return true;
  }

  #prepare(stream: Stream, needsFence: boolean): Promise<boolean> {
    const { state, wanted } = stream;
    const segments = state.shared.filter((name) => !wanted.shared.includes(name));
    if (segments.length === 0) return this.#append(stream, needsFence ? [{ type: 'fenced', data: {} }] : []);
    stream.state = { ...state, shared: state.shared.filter((name) => !segments.includes(name)) };
    const backfills = this.plan.leavingBackfills.filter(({ segment }) => segments.includes(segment));
    return this.#append(stream, [{ type: 'unshared', data: { segments, backfills } }]);
  }

  async #append(stream: Stream, events: readonly SegmentEvent[]): Promise<boolean> {
    if (events.length === 0) return true;
    const { parts, context } = this.#evaluation;
    const { customerId, guards } = stream;
    const change = { events, expected: unchanged(stream), guards };
    stream.revision = await parts.services.streams.append(customerId, segmentEvents, change, context);
    return stream.revision !== undefined;
  }
}

/** `entered` is right only if no other stream has the segment, and a backfill by a link only if another one has it. */
function dependsOnOtherStreams({ type, data }: SegmentEvent): boolean {
  return type === 'entered' || (type === 'backfill-entered' && data.cause === 'link');
}
