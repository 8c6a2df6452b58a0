/**
 * The node's writer for sales. It reads the ledgers of all possible holders, and stores the steps that `planSale`
 * gives. A sale that needs more than one step is marked, so that `SaleSettler` can finish it.
 */
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { RemovalGuards } from '../../core/shop/guarded-write.js';
import {
  type BillingName,
  billingNameEvent,
  hasRedactedName,
  takesBillingName,
} from '../../core/shop/sales/buyer-names.js';
import type { Decision } from '../../core/shop/sales/decision.js';
import type { Move } from '../../core/shop/sales/moves-between-customers.js';
import { hasLostOrderOf, hasOrderOf } from '../../core/shop/sales/order-holders.js';
import { planSale, type SalePlan } from '../../core/shop/sales/plan-sale.js';
import { type NewSaleEvent, type Report, STATING_EVENTS } from '../../core/shop/sales/report.js';
import { searchKeysOf } from '../../core/shop/sales/search-keys.js';
import { mainEntryAt, possessionOf } from '../../core/shop/sales/stored-sale.js';
import { CustomerLocks } from '../base/admission/customer-locks.js';
import {
  type HolderSearch,
  isUnreachable,
  NO_SEARCH,
  searchHolders,
  searchSale,
} from '../base/find-customers-by-index.js';
import { entryFieldsOf, type Mark, Marks } from '../identity/sale-marks.js';
import type { SalesParts } from './dependencies.js';
import { mayJudgeCustomer } from './new-buyer-write.js';
import { type MovesEnd, SaleMoves } from './sale-moves.js';
import { SaleSettler } from './sale-settler.js';
import {
  type Candidate,
  type MarkedCopy,
  type NamedBuyer,
  SaleStreams,
  type Stored,
  type WriteParts,
} from './sale-streams.js';
import { Settlement, settleInOrder } from './settlement.js';
import { type StreamLedger, StreamLedgers } from './stream-ledgers.js';
import type { SaleWarning } from './warnings.js';

/** A report to store, with the customer that `identify` has found for it. */
export interface SaleRequest extends NamedBuyer {
  readonly report: Report;
  readonly billingName?: BillingName | undefined;
  /** The result of `SaleWriter.search`, if the caller has started it early. */
  readonly firstSearch?: Promise<HolderSearch> | undefined;
  /** The id for the report's append. By default, a new one is generated. */
  readonly appendId?: Uint8Array | undefined;
  /** Called if the person lacks the order. Returns other customers, who get the report if they have the order. */
  readonly otherBuyers?: (() => Promise<readonly string[]>) | undefined;
  /**
   * Whether the sale was removed with a person. It is called after the streams are read: a removal records the sale
   * before it deletes them, so one of the two checks sees the sale.
   */
  readonly isRemoved?: (() => Promise<boolean>) | undefined;
}

export interface SaleOutcome extends Omit<Stored, 'decision'> {
  /** The customer whose stream has the sale. */
  readonly customerId: string;
  /** True if the sale belonged to a removed person, so nothing was stored. */
  readonly isRemoved?: boolean;
}

/** A plan whose report is decided on, and whose moves are still to store. */
interface Begun {
  readonly plan: SalePlan;
  readonly stored: Stored;
  readonly moves: SaleMoves;
  readonly mark: Mark | undefined;
}

/** Time that a tracked order waits for the search for its copies. Past this limit, the cluster finishes it later. */
const TRACKED_SEARCH_MS_MAX = 1000;

const NOTHING_STORED = { refusal: undefined, events: [], warnings: [], appended: undefined };
const REMOVED: SaleOutcome = { ...NOTHING_STORED, customerId: '', isRemoved: true };

/**
 * Stores the sales from a node's reports, webhooks and tracked messages. They share one cache of ledgers and one write
 * queue.
 */
export class SaleWriter {
  readonly settler: SaleSettler;
  readonly #shared: WriteParts;

  constructor(parts: SalesParts) {
    this.#shared = {
      ...parts,
      ledgers: new StreamLedgers(parts),
      marks: new Marks(parts.people.services),
      writes: new CustomerLocks(parts.clock),
    };
    this.settler = new SaleSettler(this.#shared);
  }

  search(report: Report, context: CallContext): Promise<HolderSearch> {
    return searchFor(this.#shared, report, context);
  }

  /**
   * Chooses the stream, decides what it lacks, and appends that at the revision that was read.
   * @throws as `append`, except for REVISION_CONFLICT. CUSTOMER_REMOVED is always about the request's own customer.
   * INVALID_ARGUMENT if retention has truncated a stream of the person, unless the report is a tracked message.
   */
  write(request: SaleRequest, context: CallContext): Promise<SaleOutcome> {
    return new SaleWrite(this.#shared, request, context).run();
  }
}

/** Stores one report. Every step can be repeated. */
class SaleWrite {
  readonly #parts: WriteParts;
  readonly #request: SaleRequest;
  readonly #context: CallContext;
  readonly #streams: SaleStreams;
  readonly #isTracked: boolean;
  /** The marks that this write has stored. */
  readonly #marks: { readonly customerId: string; readonly mark: Mark }[] = [];
  #search = NO_SEARCH;
  /** The stream that the last plan has chosen. */
  #holder: StreamLedger | undefined;
  #outcome: SaleOutcome | undefined;
  /** A billing name that a rule or stage may refuse. It is stored last, so that it cannot fail the sale. */
  #lateName: NewSaleEvent | undefined;
  /** What has come of the sale's unfinished writes. Undefined if this pass has met none. */
  #earlierWrites: 'moved' | 'not-moved' | undefined;

  constructor(parts: WriteParts, request: SaleRequest, context: CallContext) {
    this.#parts = parts;
    this.#request = request;
    this.#context = context;
    this.#streams = new SaleStreams(parts, context, request);
    this.#isTracked = request.report.entrance === 'tracking';
  }

  async run(): Promise<SaleOutcome> {
    const { marks } = this.#parts;
    const { report, firstSearch } = this.#request;
    this.#search = await (firstSearch ?? searchFor(this.#parts, report, this.#context));
    try {
      if (await untilDecided('the customer of the sale', this.#context, () => this.#pass()))
        for (const { customerId, mark } of this.#marks) await marks.clear(customerId, [mark], this.#context);
    } catch (thrown) {
      if (this.#outcome === undefined) throw thrown;
      // The report is stored, so the cluster must finish it, whatever the answer is.
      if (this.#marks.length === 0) await this.#markAfterwards();
      if (!isUnreachable(thrown)) throw thrown;
      this.#warn('unfinished');
    }
    const { customerId } = this.#outcome!;
    if (this.#lateName && (await this.#streams.storeName(customerId, report, this.#lateName)))
      this.#record({ ...NOTHING_STORED, customerId, events: [this.#lateName] });
    return this.#outcome!;
  }

  /**
   * Plans and stores once. Returns whether the sale is finished, or undefined if it needs another pass.
   *
   * Two writers may store one sale for different customers at once. So each searches for holders again after it has
   * stored or moved a sale. The last writer then sees all copies, and moves them to one customer.
   */
  async #pass(): Promise<boolean | undefined> {
    const { report, customerId } = this.#request;
    const holderId = () => this.#holder?.customerId ?? customerId;
    const begun = await this.#streams.untilStored(holderId, (guards) => this.#begin(guards));
    if (Array.isArray(begun)) {
      this.#earlierWrites = (await settleInOrder(this.#streams, begun)) === undefined ? 'moved' : 'not-moved';
      return undefined;
    }
    this.#record('plan' in begun ? this.#outcomeOf(begun) : begun);
    this.#earlierWrites = undefined;
    if (!('plan' in begun) || begun.stored.refusal !== undefined) return false;
    const { plan, stored } = begun;
    const end = plan.moves.length === 0 ? undefined : await this.#storeMoves(begun);
    if (this.#search.missing !== undefined) throw this.#search.missing;
    for (const step of plan.repairs ?? []) if (await begun.moves.repair(step)) this.#warn('mended');
    const hasMoved = end === 'stored' || end === 'overtaken';
    if (!this.#isTracked && (hasMoved || canBeFoundBy(stored, report)))
      if (!(await this.#isSearchUnchanged(plan.customerId)) || hasMoved) return undefined;
    if (end !== undefined && end !== 'stored') return false;
    const mayMerge = this.#isTracked ? await this.#isTrackedOrderShared(plan) : plan.mayMerge;
    return !mayMerge || (await this.#merge());
  }

  /** Whether another customer has the number of a new tracked order. A retry asks again, and so finishes a failed attempt. */
  async #isTrackedOrderShared({ customerId, report, warnings }: SalePlan): Promise<boolean> {
    const { type, role } = report.lines[0]!;
    if (type !== STATING_EVENTS.order || role !== undefined || warnings.includes('other-customer'))
      return false;
    const parts = this.#parts;
    const deadlineMs = Math.min(this.#context.deadlineMs, parts.clock.monotonicMs() + TRACKED_SEARCH_MS_MAX);
    const keys = { ...searchKeysOf(report), payments: [] };
    const { customerIds, missing } = await searchSale(
      parts,
      keys,
      { ...this.#context, deadlineMs },
      'reachable',
    );
    if (missing !== undefined) throw missing;
    return customerIds.some((id) => id !== customerId);
  }

  /** Brings the order together with another source's copy, if the records prove that. Returns whether that is finished. */
  async #merge(): Promise<boolean> {
    const { customerId } = this.#outcome!;
    if (this.#marks.length === 0) await this.#markAfterwards();
    const entry = mainEntryAt(this.#holder!, this.#request.report);
    const settlement = new Settlement(this.#streams, entry, { before: 'held', mayVoid: false });
    const blocked = await settlement.run();
    const { keeperId, keeperEvents } = settlement;
    if (keeperId !== undefined) {
      const warnings: SaleWarning[] = [keeperId === customerId ? 'moved' : 'other-customer'];
      // The answer lists only the events of the customer that it names.
      if (keeperId !== customerId) this.#outcome = { ...this.#outcome!, events: [] };
      this.#record({ ...NOTHING_STORED, customerId: keeperId, events: keeperEvents, warnings });
    }
    if (blocked !== undefined) this.#warn('not-moved');
    return blocked === undefined;
  }

  /** Searches again. Returns whether the search is complete, and has found only customers that the last plan knew. */
  async #isSearchUnchanged(holderId: string): Promise<boolean> {
    const knownIds = [...this.#search.customerIds, holderId];
    this.#search = await searchFor(this.#parts, this.#request.report, this.#context);
    const { customerIds, missing } = this.#search;
    return missing === undefined && customerIds.every((id) => knownIds.includes(id));
  }

  /**
   * Plans, and stores the report with its mark. Returns undefined after a conflict, and the sale's marked copies if they
   * must be settled first.
   */
  async #begin(guards: RemovalGuards): Promise<Begun | SaleOutcome | MarkedCopy[] | undefined> {
    const { report, appendId, isRemoved } = this.#request;
    const found = await this.#reachableCandidates();
    const marked = found.every(({ isLinked }) => isLinked) ? [] : await this.#markedCopies(found);
    if (await isRemoved?.()) return REMOVED;
    const { missing } = this.#search;
    if (marked.length > 0 && missing === undefined) return marked;
    // A marked copy may yet go to the missing partition, so it neither gets this report nor loses the sale.
    const candidates = found.filter(
      (one) => one.isLinked || !marked.some(({ entry }) => entry.customerId === one.customerId),
    );
    const plan = this.#plan(report, candidates);
    const { customerId } = plan;
    if (plan.isAmbiguous) return { ...NOTHING_STORED, customerId, warnings: plan.warnings };
    if (plan.seemsRemoved && !this.#hasRetention()) {
      // The order may have moved on while the streams were read, or be in a partition that the first search has missed.
      const search = await searchHolders(this.#parts, report, this.#context);
      if (!search.customerIds.every((id) => candidates.some((one) => one.customerId === id))) {
        if (!this.#isTracked) this.#search = search;
        return undefined;
      }
      if (!search.hasMore && !search.lacksIndex) return REMOVED;
    }
    // An order that has moved since the search also seems to have moved to nobody.
    if (plan.isOutdated)
      return (await this.#isSearchUnchanged(customerId))
        ? { ...NOTHING_STORED, customerId, warnings: plan.warnings }
        : undefined;
    const holder = candidates.find((one) => one.customerId === customerId)!.stream;
    const truncated = candidates.find(
      ({ stream, isLinked }) => stream.isTruncated && (stream === holder || isLinked),
    );
    if (truncated !== undefined && !this.#isTracked) throw notRetained(truncated.stream);
    this.#holder = holder;
    const moves = new SaleMoves(
      this.#streams,
      candidates.map(({ stream }) => stream),
    );
    // A tracked message is marked afterwards, because its retry must make the same append.
    const hasMoreSteps = missing || plan.moves.length > 0 || plan.mayMerge;
    const mark = !this.#isTracked && hasMoreSteps ? this.#createMark() : undefined;
    const isNameRedacted = candidates.some(({ stream, isLinked }) => isLinked && hasRedactedName(stream));
    const billingName = takesBillingName(plan, isNameRedacted) ? this.#request.billingName : undefined;
    const isNameLate = billingName !== undefined && mayJudgeCustomer(this.#parts.model);
    const name =
      billingName && billingNameEvent(holder, report, billingName, isNameLate ? 'skipped' : 'stored');
    const options = { appendId, mark, name: isNameLate ? undefined : name };
    const stored = await this.#streams.store(holder, plan.report, guards, options);
    if (stored === undefined) return undefined;
    this.#lateName = isNameLate && stored.refusal === undefined ? (this.#lateName ?? name) : undefined;
    if (mark !== undefined && stored.refusal === undefined) this.#marks.push({ customerId, mark });
    return { plan, stored, moves, mark };
  }

  /** With retention, an order may count for a customer who no longer has its events. */
  #hasRetention(): boolean {
    return this.#parts.model.aggregates.some(({ type, retain }) => type === CUSTOMER && retain !== undefined);
  }

  /** Returns the marked copies that could mislead the plan. */
  async #markedCopies(found: readonly Candidate[]): Promise<MarkedCopy[]> {
    const main = mainEntryAt(found[0]!, this.#request.report);
    const holders = found.filter(({ ledger }) => possessionOf(ledger, main) === 'held');
    const isContested = holders.length > 1 && holders.some(({ isLinked }) => !isLinked);
    const isOpen = this.#search.missing !== undefined || (isContested && this.#earlierWrites === undefined);
    return isOpen ? await this.#streams.markedCopies(holders, main) : [];
  }

  /** After an incomplete search, an entry that seems to have moved to nobody may be in the missing partition. */
  #plan(report: Report, candidates: readonly Candidate[]): SalePlan {
    const plan = planSale(report, candidates[0]!, candidates.slice(1), this.#parts.clock.nowMs());
    const { missing } = this.#search;
    if (missing === undefined) return plan;
    if (plan.isOutdated) throw missing;
    return { ...plan, moves: plan.moves.filter((move) => !hasLeft(move, candidates)) };
  }

  /** A holder whose partition has failed since the search is treated as if the search had missed it. */
  async #reachableCandidates(): Promise<Candidate[]> {
    try {
      return await this.#candidates();
    } catch (thrown) {
      const hasOthers = this.#search.customerIds.some((id) => id !== this.#request.customerId);
      const isFirst = this.#outcome === undefined;
      if (!hasOthers || !isFirst || !isUnreachable(thrown)) throw thrown;
      this.#search = { ...this.#search, customerIds: [], missing: thrown };
      return await this.#candidates();
    }
  }

  async #candidates(): Promise<Candidate[]> {
    const { report, customerId } = this.#request;
    const { streams, linkedIds } = await this.#parts.ledgers.readPerson(
      customerId,
      this.#search.customerIds,
      this.#context,
    );
    for (const buyer of await this.#otherBuyers(streams)) {
      streams.push(buyer);
      linkedIds.add(buyer.customerId);
    }
    // A message follows its order to the customer with whose record it was merged.
    if (this.#isTracked && streams.some((stream) => hasLostOrderOf(report, stream)))
      for (const id of new Set((await searchHolders(this.#parts, report, this.#context)).customerIds))
        if (!linkedIds.has(id)) streams.push(await this.#streams.read(id));
    return await this.#streams.candidates(report, streams, linkedIds);
  }

  async #otherBuyers(known: readonly StreamLedger[]): Promise<StreamLedger[]> {
    const { report, otherBuyers } = this.#request;
    if (otherBuyers === undefined || known.some((stream) => hasOrderOf(report, stream))) return [];
    const ids = new Set(await otherBuyers());
    for (const { customerId } of known) ids.delete(customerId);
    const streams = await Promise.all([...ids].map((id) => this.#streams.read(id)));
    return streams.filter((stream) => hasOrderOf(report, stream) || hasLostOrderOf(report, stream));
  }

  async #storeMoves({ plan, stored, moves, mark }: Begun): Promise<MovesEnd> {
    if (mark === undefined) await this.#markAfterwards();
    moves.recordReport(plan.customerId, stored);
    try {
      const end = await moves.store(plan.moves);
      if (end === 'blocked') this.#warn('not-moved');
      return end;
    } finally {
      const warnings: SaleWarning[] = moves.hasMovedOut ? ['moved'] : [];
      this.#record({ ...NOTHING_STORED, customerId: plan.customerId, events: moves.events, warnings });
    }
  }

  #createMark(): Mark {
    const { marks } = this.#parts;
    const holder = this.#holder!;
    const main = mainEntryAt(holder, this.#request.report);
    return marks.create({ kind: 'sale', ...entryFieldsOf(main), before: possessionOf(holder.ledger, main) });
  }

  async #markAfterwards(): Promise<void> {
    const { customerId } = this.#outcome!;
    if (this.#holder!.customerId !== customerId) this.#holder = await this.#streams.read(customerId);
    const mark = this.#createMark();
    await this.#parts.marks.add(customerId, mark, this.#context);
    this.#marks.push({ customerId, mark });
  }

  #outcomeOf({ plan, stored: { decision, ...stored } }: Begun): SaleOutcome {
    const warnings = new Set([...plan.warnings, ...stored.warnings]);
    if (this.#earlierWrites !== undefined) warnings.add(this.#earlierWrites);
    if (this.#search.hasMore) warnings.add('common-id');
    if (this.#search.lacksIndex && mayBeElsewhere(this.#request.report, decision))
      warnings.add('not-searched');
    return { ...stored, customerId: plan.customerId, warnings: [...warnings] };
  }

  #warn(code: SaleWarning): void {
    this.#record({ ...NOTHING_STORED, customerId: this.#outcome!.customerId, warnings: [code] });
  }

  #record(next: SaleOutcome): void {
    this.#outcome = this.#outcome === undefined ? next : joined(this.#outcome, next);
  }
}

/** A tracked message cannot take a sale from another person, so it needs no search before it is stored. */
async function searchFor(parts: WriteParts, report: Report, context: CallContext): Promise<HolderSearch> {
  if (report.entrance === 'tracking') return NO_SEARCH;
  return await searchHolders(parts, report, context, 'reachable');
}

/** Whether the events may have added a key to the indexes, which a concurrent writer's search has missed. */
function canBeFoundBy({ events }: Stored, { lines: [main] }: Report): boolean {
  return events.some(({ type, metadata }) => type === main!.type || metadata?.paymentReference !== undefined);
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

function hasLeft({ moveOut: { customerId, report } }: Move, candidates: readonly Candidate[]): boolean {
  const { ledger } = candidates.find((one) => one.customerId === customerId)!;
  return ledger.find(customerId, report, report.lines[0]!)?.move === 'out';
}

/** Whether another customer may have the same payment: it has a provider's id, and matches nothing in this stream. */
function mayBeElsewhere({ lines: [main] }: Report, { lines }: Decision): boolean {
  return (
    main!.metadata?.paymentReference !== undefined &&
    lines.some(({ events }) => events.length > 0) &&
    lines.every(({ matches }) => matches.length === 0)
  );
}

function notRetained({ customerId }: StreamLedger): RingfoldError {
  const message =
    `retention has dropped the oldest events of customer ${JSON.stringify(customerId)}, so a report cannot tell ` +
    "what is already counted: use append for this customer, and keep all events of the aggregate 'customer'";
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { reason: 'retention' } });
}
