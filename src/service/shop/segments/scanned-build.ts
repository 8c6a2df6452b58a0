import type { CallContext, RecordedEvent } from '../../../core/customer-store.js';
import type { KeyRange } from '../../../core/key-range.js';
import { segmentEvents } from '../../../core/model/segment-events.js';
import type { ScannedCustomer } from '../../../core/scanned-customer.js';
import type { Trigger } from '../../../core/shop/segment-trigger.js';
import { scannedIdentity } from '../../../features/identity/scanned-identity.js';
import type { Reading } from '../../../features/reading/reading.js';
import type { Definitions } from '../../../features/segments/definitions.js';
import {
  type Home,
  type PlannedAppend,
  planScanned,
  type ReconcileParts,
  type RoutedParts,
} from '../../../features/segments/reconcile-memberships.js';
import { ScannedFacts } from '../../../features/segments/scanned-facts.js';
import type { PartitionScope } from '../../../partition/partition-scope.js';
import { scanCustomers } from '../../../partition/read/customer-scan.js';
import { EVALUATION_MS_MAX, type Evaluations } from './evaluations.js';

/** Customers evaluated at a time. Most need no further read, and those with a long stream wait for theirs together. */
const PLANS_AT_ONCE = 8;
/** The build remembers this many of its own appends, so that they trigger no second evaluation. Further ones do. */
const REMEMBERED_APPENDS_MAX = 2048;

/** What an append rests on, besides the streams that its guards cover. */
interface Basis {
  readonly definitions: Definitions;
  /** Detects a later redaction. The guards would miss it, because it keeps the event's revision. */
  readonly lastRedactionIndex: number;
}

/**
 * Evaluates the pages of a partition's build from a scan. A customer gets an ordinary evaluation instead if it has links,
 * if it has changed since the scan, or if anything fails.
 */
export class ScannedBuild {
  readonly #parts: RoutedParts;
  readonly #scope: PartitionScope;
  readonly #home: Home;
  readonly #evaluations: Evaluations;
  /** The build's own appends that the feed has not reached yet, by customer. */
  readonly #appends = new Map<string, { basis: Basis; appendId: Uint8Array; eventsLeft: number }>();

  constructor(parts: ReconcileParts, scope: PartitionScope, home: Home, evaluations: Evaluations) {
    this.#parts = { ...parts, homeOf: () => home };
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
    while (customers.length > 0) {
      const wave = customers.splice(0, PLANS_AT_ONCE);
      const plans = await slice.map(wave, (customer) => this.#plan(customer, trigger, context));
      for (const [at, plan] of plans.entries()) {
        if (plan === undefined) leftIds.push(wave[at]!.customerId);
        else if (plan.events.length > 0) planned.set(wave[at]!.customerId, plan);
      }
      if (slice.isOver) await this.#scope.nextSlice();
    }

    const current = planned.size > 0 && (await definitions.current().catch(() => undefined));
    const writes: Promise<unknown>[] = [];
    for (const [id, plan] of planned) {
      if (current !== basis.definitions) leftIds.push(id);
      else
        writes.push(this.#append(id, plan, basis, context).then((isStored) => isStored || leftIds.push(id)));
      if (slice.isOver) await this.#scope.nextSlice();
    }
    await Promise.all(writes);
    await Promise.all(leftIds.map((id) => this.#evaluations.add(id, trigger)));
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

  #plan(customer: ScannedCustomer, trigger: Trigger, context: CallContext) {
    const identity = scannedIdentity(customer);
    // A pending evaluation may know the cause of a change, such as a removal.
    if (identity === undefined || this.#evaluations.has(customer.customerId)) return undefined;
    const parts = this.#parts;
    const plan = (reading: Reading) =>
      planScanned(parts, new ScannedFacts(parts, customer, identity, reading), trigger, context);
    return parts.services.readings.glance(context, plan).catch(() => undefined);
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
