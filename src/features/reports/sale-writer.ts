/**
 * The node's writer for sales. It reads the ledgers of all possible holders, and stores the steps that `planSale`
 * gives.
 */
import { CUSTOMER } from '../../core/access/caller.js';
import type { AppendResult, CallContext, ProposedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { hasGuards, type Recipient, type RemovalGuards, writeGuarded } from '../../core/guarded-write.js';
import { writingModel } from '../../core/model/rollout.js';
import { isRuleError } from '../../core/model/rule-errors.js';
import { unlessConflict, untilDecided } from '../../core/retry-budget.js';
import { canStore } from '../../core/shop/event-levels.js';
import { decide } from '../../core/shop/sales/decide.js';
import { asOneAppend, type Decision, type Refusal } from '../../core/shop/sales/decision.js';
import {
  isOvertaken,
  type Move,
  type Step,
  stepsOutOf,
} from '../../core/shop/sales/moves-between-customers.js';
import { type Buyer, hasOrderOf, hasSaleOf, isFormerBuyer } from '../../core/shop/sales/order-holders.js';
import { nextStep, planSale, type SalePlan } from '../../core/shop/sales/plan-sale.js';
import type { NewSaleEvent, Report } from '../../core/shop/sales/report.js';
import { NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import { CustomerLocks } from '../admission/customer-locks.js';
import { type HolderSearch, NO_SEARCH, searchHolders } from '../find-customers-by-index.js';
import { unchanged } from '../reserved-streams.js';
import { saleEventOf } from '../sale-event.js';
import type { SalesParts } from './dependencies.js';
import type { NewBuyerWrite } from './new-buyer-write.js';
import { type StreamLedger, StreamLedgers } from './stream-ledgers.js';
import type { SaleWarning } from './warnings.js';

/** A report to store, with the customer that `identify` has found for it. */
export interface SaleRequest extends Recipient {
  readonly report: Report;
  /** The id for the report's append. By default, a new one is generated. */
  readonly appendId?: Uint8Array | undefined;
  /** Called if the person lacks the order. Returns other customers, who get the report if they have the order. */
  readonly otherBuyers?: (() => Promise<readonly string[]>) | undefined;
  /**
   * Whether the sale was removed with a person. It is called after the streams are read: a removal records the sale
   * before it deletes them, so one of the two checks sees the sale.
   */
  readonly isRemoved?: (() => Promise<boolean>) | undefined;
  /** Used in place of a plain append if the sale is the customer's first event. */
  readonly newBuyerWrite?: NewBuyerWrite | undefined;
}

export interface SaleOutcome {
  /** The customer whose stream has the sale. */
  readonly customerId: string;
  /** Why the report was refused. If this is set, nothing was stored. */
  readonly refusal: Refusal | undefined;
  /** The events that this call has appended to the sale's holder. */
  readonly events: readonly NewSaleEvent[];
  readonly warnings: readonly SaleWarning[];
  /** The result of the report's own append. Undefined if the report needed no events. */
  readonly appended: AppendResult | undefined;
  /** True if the sale belonged to a removed person, so nothing was stored. */
  readonly isRemoved?: boolean;
}

interface WriteParts extends SalesParts {
  readonly ledgers: StreamLedgers;
  /**
   * Runs one write at a time for each customer. This only avoids conflicts; the expected revision keeps the sums right.
   */
  readonly writes: CustomerLocks;
}

type Stored = Omit<SaleOutcome, 'customerId'> & { readonly decision: Decision };
type StepResult = Stored | 'blocked' | 'overtaken';

interface MovesResult {
  /** The events that were appended for the new holder. */
  readonly events: readonly NewSaleEvent[];
  readonly warnings: readonly SaleWarning[];
  /** Whether all moves were stored, or another writer has overtaken one. Either calls for a new plan. */
  readonly hasMoved: boolean;
}

const NOTHING_STORED = { refusal: undefined, events: [], warnings: [], appended: undefined };

/**
 * Stores the sales from a node's reports, webhooks and tracked messages. They share one cache of ledgers and one write
 * queue.
 */
export class SaleWriter {
  readonly #shared: WriteParts;

  constructor(parts: SalesParts) {
    this.#shared = { ...parts, ledgers: new StreamLedgers(parts), writes: new CustomerLocks(parts.clock) };
  }

  /**
   * Chooses the stream, decides what it lacks, and appends that at the revision that was read.
   * @throws as `append`, except for REVISION_CONFLICT. CUSTOMER_REMOVED is always about the request's own customer.
   * INVALID_ARGUMENT if retention has truncated a stream of the person, unless the report is a tracked message.
   */
  write(request: SaleRequest, context: CallContext): Promise<SaleOutcome> {
    return new SaleWrite(this.#shared, request, context).run();
  }

  /** Takes an order from its holder, because its source has given it to a person who was removed. */
  takeFromFormerBuyers(report: Report, context: CallContext): Promise<void> {
    return new SaleWrite(this.#shared, { customerId: '', report }, context).takeFromFormerBuyers();
  }
}

/** Stores one report. Every step can be repeated, so a retry finishes what a failure has left. */
class SaleWrite {
  readonly #parts: WriteParts;
  readonly #request: SaleRequest;
  readonly #context: CallContext;
  readonly #isTracked: boolean;
  /** The customer in whose queue the next attempt runs. */
  #holderId: string;

  constructor(parts: WriteParts, request: SaleRequest, context: CallContext) {
    this.#parts = parts;
    this.#request = request;
    this.#context = context;
    this.#isTracked = request.report.entrance === 'tracking';
    this.#holderId = request.customerId;
  }

  /**
   * Stores the report. Two writers may store one sale for different customers at once. So each searches for holders
   * again after it has stored or moved a sale. The last writer then sees all copies, and moves them to one customer.
   */
  async run(): Promise<SaleOutcome> {
    let search = await this.#search();
    let outcome: SaleOutcome | undefined;
    return await untilDecided('the holder of the sale', this.#context, async () => {
      const { hasMoved, hasPlaced, ...next } = await this.#pass(search);
      outcome = outcome === undefined ? next : joined(outcome, next);
      if (!hasMoved && !hasPlaced) return outcome;
      const knownIds = [...search.customerIds, next.customerId];
      search = await this.#search();
      return !hasMoved && search.customerIds.every((id) => knownIds.includes(id)) ? outcome : undefined;
    });
  }

  /**
   * Takes the order from its former buyers, because the buyer whom the report names was removed. The report is stored
   * with them first, so that its date keeps older statements from bringing the order back.
   */
  async takeFromFormerBuyers(): Promise<void> {
    const { report } = this.#request;
    for (const customerId of new Set((await this.#search()).customerIds)) {
      const stream = await this.#read(customerId);
      if (stream.isTruncated || !isFormerBuyer(report, stream)) continue;
      await this.#step({ customerId, report });
      for (const step of stepsOutOf(report, await this.#read(customerId))) await this.#step(step);
    }
  }

  /**
   * Searches the indexes for other holders. Tracked messages skip this, because a search fails while any partition is
   * down.
   */
  async #search(): Promise<HolderSearch> {
    return this.#isTracked
      ? NO_SEARCH
      : await searchHolders(this.#parts, this.#request.report, this.#context);
  }

  async #pass(search: HolderSearch): Promise<SaleOutcome & { hasMoved?: boolean; hasPlaced?: boolean }> {
    const { report } = this.#request;
    const attempted = await this.#untilStored((guards) => this.#attempt(search.customerIds, guards));
    if (attempted === 'removed') return { ...NOTHING_STORED, customerId: '', isRemoved: true };
    const { plan, stored } = attempted;
    const { customerId } = plan;
    if (stored === undefined) return { ...NOTHING_STORED, customerId, warnings: plan.warnings };
    const { refusal, appended } = stored;
    const warnings = new Set([...plan.warnings, ...stored.warnings]);
    if (search.hasMore) warnings.add('common-id');
    if (search.lacksIndex && mayBeElsewhere(report, stored.decision)) warnings.add('not-searched');
    const { hasMoved, ...moved } = await this.#storeMoves(plan, refusal === undefined);
    for (const code of moved.warnings) warnings.add(code);
    const hasPlaced = stored.events.some(({ type }) => type === report.lines[0]!.type);
    return {
      customerId,
      refusal,
      events: [...stored.events, ...moved.events],
      warnings: [...warnings],
      appended,
      ...(!this.#isTracked && { hasMoved, hasPlaced }),
    };
  }

  /**
   * Repeats an attempt until it returns a result. `guards` keep it from writing to another holder who was removed
   * meanwhile. The request's own customer has its guard in the request.
   */
  #untilStored<Result>(attempt: (guards: RemovalGuards) => Promise<Result | undefined>): Promise<Result> {
    const { catalog, writes } = this.#parts;
    return writeGuarded(hasGuards(catalog), this.#context, (guards) =>
      writes.run(this.#holderId, this.#context, () => attempt(guards)),
    );
  }

  async #attempt(
    foundIds: readonly string[],
    guards: RemovalGuards,
  ): Promise<{ plan: SalePlan; stored?: Stored } | 'removed' | undefined> {
    const { report, appendId, isRemoved } = this.#request;
    const { streams, linkedIds } = await this.#parts.ledgers.readPerson(
      this.#request.customerId,
      foundIds,
      this.#context,
    );
    for (const buyer of await this.#otherBuyers(streams)) {
      streams.push(buyer);
      linkedIds.add(buyer.customerId);
    }
    if (await isRemoved?.()) return 'removed';
    const buyers = await this.#buyersAmong(streams.filter(({ customerId }) => !linkedIds.has(customerId)));
    const [own, ...others] = streams.map(({ customerId, ledger }) => ({
      customerId,
      ledger,
      isLinked: linkedIds.has(customerId),
      buyer: buyers.get(customerId),
    }));
    const plan = planSale(report, own!, others, this.#parts.clock.nowMs());
    if (plan.isOutdated) return { plan };
    const holder = streams.find(({ customerId }) => customerId === plan.customerId)!;
    const truncated = streams.find(
      (one) => one.isTruncated && (one === holder || linkedIds.has(one.customerId)),
    );
    if (truncated !== undefined && !this.#isTracked) throw notRetained(truncated);
    this.#holderId = holder.customerId;
    const stored = await this.#store(holder, plan.report, guards, appendId);
    return stored && { plan, stored };
  }

  async #otherBuyers(known: readonly StreamLedger[]): Promise<StreamLedger[]> {
    const { report, otherBuyers } = this.#request;
    if (otherBuyers === undefined || known.some((stream) => hasOrderOf(report, stream))) return [];
    const ids = new Set(await otherBuyers());
    for (const { customerId } of known) ids.delete(customerId);
    const streams = await Promise.all([...ids].map((id) => this.#read(id)));
    return streams.filter((stream) => hasOrderOf(report, stream));
  }

  /**
   * Reads the details that tell buyers apart, for the sale's unlinked holders and the report's customer. Empty without
   * such holders.
   */
  async #buyersAmong(unlinked: readonly StreamLedger[]): Promise<Map<string, Buyer>> {
    const { report, customerId } = this.#request;
    const { identities, ownAddresses } = this.#parts.people.services;
    const holderIds = unlinked.filter((stream) => hasSaleOf(report, stream)).map((one) => one.customerId);
    const buyers = new Map<string, Buyer>();
    for (const id of holderIds.length === 0 ? [] : [customerId, ...holderIds]) {
      const person = await identities.walkKnown(await identities.read(id, this.#context), this.#context);
      buyers.set(id, {
        addresses: await ownAddresses.everOf(person, this.#context),
        hasCallerId: person.some(({ kind }) => kind === 'account'),
      });
    }
    return buyers;
  }

  /**
   * Moves the sale's parts between customers, and stops at the first failure. The order itself moves after its parts,
   * so the next report still finds what is left.
   */
  async #storeMoves({ moves }: SalePlan, isReportStored: boolean): Promise<MovesResult> {
    const events: NewSaleEvent[] = [];
    const warnings: SaleWarning[] = [];
    let step = nextStep(moves, 'report', isReportStored ? 'stored' : 'failed');
    const hasSteps = step !== undefined;
    while (step !== undefined) {
      const isIn = step.direction === 'in';
      const result = isIn && !(await this.#canMove(step.move)) ? 'blocked' : await this.#step(step);
      const isStored = isWhole(result);
      if (isIn && typeof result !== 'string') events.push(...result.events);
      if (!isIn && isStored) warnings.push('moved');
      if (!isStored && result !== 'overtaken') warnings.push('not-moved');
      step = nextStep(moves, step, isStored ? 'stored' : 'failed');
    }
    return { events, warnings, hasMoved: hasSteps && !warnings.includes('not-moved') };
  }

  /** Checks both streams before either is written, because half a move counts the money twice. */
  async #canMove({ moveIn, moveOut }: Move): Promise<boolean> {
    for (const { customerId, report } of [moveIn, moveOut]) {
      const stream = await this.#read(customerId);
      const { refusal, warnings } = asOneAppend(this.#decide(stream, report));
      const isLacking = stream.isTruncated || stream.revision === undefined;
      if (isLacking || refusal !== undefined || warnings.includes('not-stored')) return false;
    }
    return true;
  }

  #step(step: Step): Promise<StepResult> {
    const { customerId, report } = step;
    this.#holderId = customerId;
    return this.#untilStored<StepResult>(async (guards) => {
      const stream = await this.#read(customerId);
      if (isOvertaken(step, stream.ledger)) return 'overtaken';
      return stream.revision === undefined ? 'blocked' : await this.#store(stream, report, guards);
    }).catch((thrown) => {
      // A rule that refuses a move must not fail the call, because the report itself is stored already.
      if (isRuleError(thrown) && thrown.code === 'RULE_REFUSED') return 'blocked';
      throw thrown;
    });
  }

  #read(customerId: string): Promise<StreamLedger> {
    return this.#parts.ledgers.read(customerId, this.#context);
  }

  #decide({ customerId, ledger, isTruncated }: StreamLedger, report: Report): Decision {
    const { model, catalog, clock } = this.#parts;
    return decide(ledger, report, {
      customerId,
      nowMs: clock.nowMs(),
      supports: (type) => canStore(writingModel(model).aggregate(CUSTOMER), catalog.featureLevel, type),
      isPartial: isTruncated,
    });
  }

  /** Decides on a report and appends its events. Returns undefined if the caller must read the stream and try again. */
  async #store(
    stream: StreamLedger,
    report: Report,
    guards: RemovalGuards,
    appendId?: Uint8Array,
  ): Promise<Stored | undefined> {
    const decision = this.#decide(stream, report);
    const { refusal, events, warnings } = asOneAppend(decision);
    if (refusal !== undefined || events.length === 0)
      return { decision, refusal, warnings, events: [], appended: undefined };
    const appended = await this.#append(stream, events, guards, appendId);
    if (appended === undefined) return undefined;
    if (appended.repeated || !appended.filteredEvents)
      return { decision, refusal, warnings, events: appended.repeated ? [] : events, appended };
    const kept = await this.#eventsOf(stream.customerId, appended);
    return { decision, refusal, warnings: [...warnings, 'filtered'], events: kept, appended };
  }

  async #append(
    stream: StreamLedger,
    events: readonly NewSaleEvent[],
    guards: RemovalGuards,
    appendId: Uint8Array = NO_BYTES,
  ): Promise<AppendResult | undefined> {
    const { customerId } = stream;
    const isOwn = customerId === this.#request.customerId;
    const request = {
      customerId,
      aggregateType: CUSTOMER,
      expected: unchanged(stream),
      events: events.map(proposed),
      appendId,
      notRemovedAfter: isOwn ? this.#request.notRemovedAfter : guards.of(customerId),
    };
    try {
      const { newBuyerWrite } = this.#request;
      const appended = await (isOwn && stream.revision === undefined && newBuyerWrite?.isOpen
        ? newBuyerWrite.append(request, this.#context)
        : this.#parts.calls.append(request, this.#context));
      if (appended?.beganStream && !appended.repeated) this.#request.onStreamBegun?.(customerId, CUSTOMER);
      return appended;
    } catch (thrown) {
      if (!isOwn && guards.record(customerId, thrown)) return undefined;
      return unlessConflict(thrown);
    }
  }

  async #eventsOf(
    customerId: string,
    { firstRevision, lastRevision }: AppendResult,
  ): Promise<NewSaleEvent[]> {
    if (lastRevision < firstRevision) return [];
    const range = {
      customerId,
      aggregateType: CUSTOMER,
      fromRevision: firstRevision,
      toRevision: lastRevision,
    };
    return await this.#parts.people.services.readings.run(this.#context, async (reading) => {
      const kept: NewSaleEvent[] = [];
      for await (const { events } of reading.events(range))
        kept.push(...events.flatMap((event) => saleEventOf(event) ?? []));
      return kept;
    });
  }
}

function joined(first: SaleOutcome, next: SaleOutcome): SaleOutcome {
  // The first pass has stored the report, so a later removal or refusal does not change the answer.
  if (next.isRemoved || next.refusal !== undefined) return first;
  return {
    ...next,
    events: [...first.events, ...next.events],
    warnings: [...new Set([...first.warnings, ...next.warnings])],
    appended: first.appended ?? next.appended,
  };
}

function isWhole(stored: StepResult): boolean {
  return typeof stored !== 'string' && stored.refusal === undefined && !stored.warnings.includes('filtered');
}

/** Whether another customer may have the same payment: it has a provider's id, and matches nothing in this stream. */
function mayBeElsewhere({ lines: [main] }: Report, { lines }: Decision): boolean {
  return (
    main!.metadata?.paymentReference !== undefined &&
    lines.some(({ events }) => events.length > 0) &&
    lines.every(({ matches }) => matches.length === 0)
  );
}

export function proposed({ type, data, metadata, occurredAtMs }: NewSaleEvent): ProposedEvent {
  return {
    type,
    data: utf8Bytes(JSON.stringify(data)),
    metadata: metadata === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(metadata)),
    occurredAtMs,
  };
}

function notRetained({ customerId }: StreamLedger): RingfoldError {
  const message =
    `retention has dropped the oldest events of customer ${JSON.stringify(customerId)}, so a report cannot tell ` +
    "what is already counted: use append for this customer, and keep all events of the aggregate 'customer'";
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { reason: 'retention' } });
}
