import type { CustomerAtHand } from '../../../core/customer-at-hand.js';
import type {
  CallContext,
  ExpectedRevision,
  RecordedEvent,
  StreamGuard,
} from '../../../core/customer-store.js';
import type { KeyRange } from '../../../core/key-range.js';
import { segmentEvents } from '../../../core/model/segment-events.js';
import type { Trigger } from '../../../core/shop/segment-trigger.js';
import { headOf } from '../../../core/stream/records.js';
import { withFactsAtOnce } from '../../../features/base/reading/missing-fact.js';
import { unchanged } from '../../../features/base/reserved-streams.js';
import { PersonAtHand } from '../../../features/person-reads/person-at-hand.js';
import type { Definitions } from '../../../features/segments/definitions.js';
import { ConditionPauses, FactsAtHand } from '../../../features/segments/facts-at-hand.js';
import { MembershipPlan, type SegmentEvent } from '../../../features/segments/membership-plan.js';
import type { Home, ReconcileParts } from '../../../features/segments/reconcile-memberships.js';
import type { PartitionScope } from '../../../partition/partition-scope.js';
import { scanCustomers } from '../../../partition/read/customer-scan.js';
import { EVALUATION_MS_MAX, type Evaluations } from './evaluations.js';

/** The build remembers this many of its own appends, so that they trigger no second evaluation. Further ones do. */
const REMEMBERED_APPENDS_MAX = 2048;

/** An append to a customer's `$segments`. */
interface PlannedAppend {
  readonly events: readonly SegmentEvent[];
  readonly expected: ExpectedRevision;
  readonly guards: StreamGuard[];
}

/** Undefined if the customer needs an ordinary evaluation, which also reports any failure. */
type Planned = PlannedAppend | 'unchanged' | undefined;

/** What an append rests on, besides the streams that its guards cover. */
interface Basis {
  readonly definitions: Definitions;
  /** Detects a later redaction. The guards would miss it, because it keeps the event's revision. */
  readonly lastRedactionIndex: number;
}

/**
 * Evaluates the pages of a partition's build from a scan. A customer gets an ordinary evaluation instead if it has links or
 * a long stream, if it has changed since the scan, or if anything fails.
 */
export class ScannedBuild {
  readonly #parts: ReconcileParts;
  readonly #scope: PartitionScope;
  readonly #home: Home;
  readonly #evaluations: Evaluations;
  /** The build's own appends that the feed has not reached yet, by customer. */
  readonly #appends = new Map<string, { basis: Basis; appendId: Uint8Array; eventsLeft: number }>();

  constructor(parts: ReconcileParts, scope: PartitionScope, home: Home, evaluations: Evaluations) {
    this.#parts = parts;
    this.#scope = scope;
    this.#home = home;
    this.#evaluations = evaluations;
  }

  /** Evaluates the first customers of the range, and returns the hash to continue from. */
  async evaluatePage(range: KeyRange, trigger: Trigger): Promise<number> {
    const { clock, signal, slice, lastRedactionIndex } = this.#scope;
    const { definitions } = this.#parts;
    const basis = { definitions: definitions.latest, lastRedactionIndex };
    const { customers, nextHash } = await scanCustomers(this.#scope, range);
    const context = { principal: '', deadlineMs: clock.monotonicMs() + EVALUATION_MS_MAX, signal };
    const planned = new Map<string, PlannedAppend>();
    const leftIds: string[] = [];
    for (let customer = customers.pop(); customer !== undefined; customer = customers.pop()) {
      const planning = this.#plan(customer, basis.definitions, trigger);
      const plan = planning instanceof Promise ? await planning : planning;
      if (plan === undefined) leftIds.push(customer.customerId);
      else if (plan !== 'unchanged') planned.set(customer.customerId, plan);
      if (slice.isOver) await this.#scope.nextSlice();
    }

    const current = planned.size > 0 && (await definitions.current().catch(() => undefined));
    const writes = new Map<string, Promise<boolean>>();
    for (const [id, plan] of planned) {
      if (current !== basis.definitions) leftIds.push(id);
      else writes.set(id, this.#append(id, plan, basis, context));
      if (slice.isOver) await this.#scope.nextSlice();
    }
    const evaluate = (id: string) => this.#evaluations.add(id, trigger);
    await Promise.all([
      ...leftIds.map(evaluate),
      ...Array.from(writes, ([id, write]) => write.then((isStored) => (isStored ? undefined : evaluate(id)))),
    ]);
    return nextHash;
  }

  /** Call it once for each event of the feed. True if a build has appended it, and its facts were current then. */
  settles({ customerId, appendId, aggregateType }: RecordedEvent, definitions: Definitions): boolean {
    const own = aggregateType === segmentEvents.type ? this.#appends.get(customerId) : undefined;
    if (own === undefined || Buffer.compare(own.appendId, appendId) !== 0) return false;
    if (--own.eventsLeft === 0) this.#appends.delete(customerId);
    return (
      own.basis.definitions === definitions && own.basis.lastRedactionIndex === this.#scope.lastRedactionIndex
    );
  }

  /** Returns a promise only if the customer takes more than the rest of the time slice. */
  #plan(customer: CustomerAtHand, definitions: Definitions, trigger: Trigger): Planned | Promise<Planned> {
    const { services } = this.#parts;
    const { clock } = services;
    // A pending evaluation may know the cause of a change, such as a removal.
    if (this.#evaluations.has(customer.customerId)) return undefined;
    try {
      const person = PersonAtHand.ifAlone(services, customer);
      if (person === undefined) return undefined;
      const pauses = new ConditionPauses(this.#scope.slice);
      const facts = new FactsAtHand(person, clock.nowMs(), () => person.reserved(segmentEvents), pauses);
      const buildOf = this.#home.admit(definitions);
      const plan = new MembershipPlan({
        definitions,
        facts,
        firstStream: facts.firstStream(),
        trigger,
        buildOf,
      });
      const planned = withFactsAtOnce(() => this.#appendOf(plan.decide(), customer));
      return planned instanceof Promise ? planned.catch(() => undefined) : planned;
    } catch {
      return undefined;
    }
  }

  #appendOf(plan: MembershipPlan, customer: CustomerAtHand): Planned {
    if (!plan.hasChanges) return 'unchanged';
    const stream = plan.streams[0]!;
    // The append fails if any stream that a condition can read has changed since the scan.
    const guards = this.#parts.services.model.aggregates.map(({ type }) => ({
      aggregateType: type,
      expected: unchanged({ revision: headOf(customer, type)?.lastRevision }),
    }));
    return {
      events: plan.eventsOf(stream),
      expected: unchanged(stream),
      guards: [...stream.guards, ...guards],
    };
  }

  async #append(
    customerId: string,
    plan: PlannedAppend,
    basis: Basis,
    context: CallContext,
  ): Promise<boolean> {
    const { streams, random } = this.#parts.services;
    const appendId = random.uuid();
    if (this.#appends.size < REMEMBERED_APPENDS_MAX)
      this.#appends.set(customerId, { basis, appendId, eventsLeft: plan.events.length });
    try {
      this.#home.check(basis.definitions);
      if ((await streams.append(customerId, segmentEvents, { appendId, ...plan }, context)) !== undefined)
        return true;
    } catch {
      // The ordinary evaluation retries or reports the failure.
    }
    this.#appends.delete(customerId);
    return false;
  }
}
