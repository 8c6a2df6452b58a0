/** Reads the streams of a sale's possible holders, and appends to one of them at a time. */

import { CUSTOMER } from '../../core/access/caller.js';
import type { AppendRequest, AppendResult, CallContext, ProposedEvent } from '../../core/customer-store.js';
import { hasConstraints, isViolation } from '../../core/model/constraints.js';
import { writingModel } from '../../core/model/rollout.js';
import { unlessConflict } from '../../core/retry-budget.js';
import { type Recipient, type RemovalGuards, writeGuarded } from '../../core/shop/guarded-write.js';
import { isOldFact } from '../../core/shop/history.js';
import { decide, repairsOfAppend } from '../../core/shop/sales/decide.js';
import { asOneAppend, type Decision, type Refusal, type Target } from '../../core/shop/sales/decision.js';
import { isActive, type LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { routeReport } from '../../core/shop/sales/namesakes.js';
import { type Buyer, type Holder, hasSaleOf } from '../../core/shop/sales/order-holders.js';
import type { NewSaleEvent, Report } from '../../core/shop/sales/report.js';
import { copiesIn, mainEntryAt, type Possession, possessionOf } from '../../core/shop/sales/stored-sale.js';
import { NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import type { CustomerLocks } from '../base/admission/customer-locks.js';
import { ANY, appendWith, unchanged } from '../base/reserved-streams.js';
import { saleEventOf } from '../base/sale-event.js';
import { type Mark, type Marks, streamOfMark } from '../identity/sale-marks.js';
import type { StoredRange } from '../profiles/checked-writes.js';
import type { SalesParts } from './dependencies.js';
import type { NewBuyerWrite } from './new-buyer-write.js';
import type { StreamLedger, StreamLedgers } from './stream-ledgers.js';
import type { SaleWarning } from './warnings.js';

/** What all writers of sales on a node share. */
export interface WriteParts extends SalesParts {
  readonly ledgers: StreamLedgers;
  readonly marks: Marks;
  /**
   * Runs one write at a time for each customer. This only avoids conflicts; the expected revision keeps the sums right.
   */
  readonly writes: CustomerLocks;
}

/** The customer that `identify` has found for a report. */
export interface NamedBuyer extends Recipient {
  /** Used in place of a plain append if the sale is the customer's first event. */
  readonly newBuyerWrite?: NewBuyerWrite | undefined;
}

/** A customer who may have a part of a sale. */
export interface Candidate extends Holder {
  readonly stream: StreamLedger;
}

/** A copy of a sale that came to its customer with a write that is not finished. It may not belong there. */
export interface MarkedCopy {
  readonly entry: LedgerEntry;
  readonly before: Possession;
  readonly atMs: number;
}

export interface Stored {
  readonly decision: Decision;
  /** Why the report was refused. If this is set, nothing was stored. */
  readonly refusal: Refusal | undefined;
  /** The events that this call has appended to the sale's holder. */
  readonly events: readonly NewSaleEvent[];
  readonly warnings: readonly SaleWarning[];
  /** The result of the report's own append. Undefined if the report needed no events. */
  readonly appended: AppendResult | undefined;
}

interface StoreOptions extends Partial<Pick<AppendRequest, 'appendId' | 'guards' | 'isImported'>> {
  /** Stored with the report, unless that is refused. */
  readonly mark?: Mark | undefined;
  /** The event for the report's billing name. It is stored in the same append. */
  readonly name?: NewSaleEvent | undefined;
}

/** The streams as one call sees them. */
export class SaleStreams {
  readonly parts: WriteParts;
  readonly context: CallContext;
  readonly #named: NamedBuyer | undefined;

  constructor(parts: WriteParts, context: CallContext, named?: NamedBuyer) {
    this.parts = parts;
    this.context = context;
    this.#named = named;
  }

  read(customerId: string): Promise<StreamLedger> {
    return this.parts.ledgers.read(customerId, this.context);
  }

  /**
   * Returns the streams in the form that `planSale` takes. If an unlinked customer has the sale, it reads the details
   * that tell the buyers apart.
   * @param streams the first is that of the customer whom the report names
   */
  async candidates(
    report: Report,
    streams: readonly StreamLedger[],
    linkedIds: ReadonlySet<string>,
  ): Promise<Candidate[]> {
    const { identities, ownAddresses } = this.parts.people.services;
    const { context } = this;
    const rivals = streams.filter((stream) => !linkedIds.has(stream.customerId) && hasSaleOf(report, stream));
    const buyers = new Map<string, Buyer>();
    for (const { customerId } of rivals.length === 0 ? [] : [streams[0]!, ...rivals]) {
      const person = await identities.walkKnown(await identities.read(customerId, context), context);
      buyers.set(customerId, {
        addresses: await ownAddresses.everOf(person, context),
        hasCallerId: person.some(({ kind }) => kind === 'account'),
      });
    }
    return streams.map((stream) => {
      const { customerId, ledger } = stream;
      return {
        customerId,
        ledger,
        stream,
        isLinked: linkedIds.has(customerId),
        buyer: buyers.get(customerId),
      };
    });
  }

  /** Returns the candidates' marked copies of a sale, oldest first. */
  async markedCopies(candidates: readonly Candidate[], main: LedgerEntry): Promise<MarkedCopy[]> {
    const marked: MarkedCopy[] = [];
    for (const { customerId, ledger, stream } of candidates) {
      const copies =
        stream.marksRevision === undefined ? [] : copiesIn(ledger, main).filter(({ move }) => move !== 'out');
      if (copies.length === 0) continue;
      const own = (await this.parts.marks.openAt(customerId, this.context)).flatMap(({ task, atMs }) => {
        if (task.kind !== 'sale' || task.before === 'held') return [];
        return copies
          .filter(({ id }) => id === task.entryId)
          .map((entry) => ({ entry, before: task.before, atMs }));
      });
      marked.push(...own.slice(-1));
    }
    return marked.sort(
      (one, other) => one.atMs - other.atMs || (one.entry.customerId < other.entry.customerId ? -1 : 1),
    );
  }

  /**
   * Repeats an attempt until it returns a result. `guards` keep it from writing to another holder who was removed
   * meanwhile. The named buyer has a guard of its own.
   * @param holderId returns the customer in whose queue the next attempt runs
   */
  untilStored<Result>(
    holderId: () => string,
    attempt: (guards: RemovalGuards) => Promise<Result | undefined>,
  ): Promise<Result> {
    const { writes } = this.parts;
    return writeGuarded(this.context, (guards) =>
      writes.run(holderId(), this.context, () => attempt(guards)),
    );
  }

  /** Whether the stream exists, and neither retention, the model nor a constraint would keep a part of the report out. */
  async wouldTake(stream: StreamLedger, report: Report): Promise<boolean> {
    const { calls, model } = this.parts;
    const { refusal, events, warnings } = asOneAppend(this.#decide(stream, report));
    const isLacking = stream.isTruncated || stream.revision === undefined;
    if (isLacking || refusal !== undefined || warnings.includes('not-stored')) return false;
    if (events.length === 0 || !hasConstraints(model, CUSTOMER)) return true;
    const target = { customerId: stream.customerId, aggregateType: CUSTOMER };
    const append = { ...target, expected: ANY, events: events.map(proposed), appendId: NO_BYTES };
    const { checks } = await calls.checkAppends({ ...target, appends: [append] }, this.context);
    return !checks.some((check) => check.status === 'new' && isViolation(check.ruleError));
  }

  /** Decides on a report and appends its events. Returns undefined if the caller must read the stream and try again. */
  async store(
    stream: StreamLedger,
    report: Report,
    guards: RemovalGuards,
    options: StoreOptions,
  ): Promise<Stored | undefined> {
    const decision = this.#decide(stream, report);
    const { refusal, events: ofSale, warnings } = asOneAppend(decision);
    const events = options.name === undefined ? ofSale : [...ofSale, options.name];
    if (refusal !== undefined || events.length === 0) {
      if (refusal === undefined && options.mark !== undefined)
        await this.parts.marks.add(stream.customerId, options.mark, this.context);
      return { decision, refusal, warnings, events: [], appended: undefined };
    }
    // An old sale is history when it is first stored. A later change of it, such as its payment, is not.
    const firstAtMs = ofSale[0]?.type === report.lines[0]!.type ? ofSale[0].occurredAtMs : undefined;
    const isImported = isOldFact(firstAtMs, this.parts.clock.nowMs(), this.context);
    const appended = await this.#append(stream, events, guards, { ...options, isImported });
    if (appended === undefined) return undefined;
    if (appended.repeated || !appended.filteredEvents)
      return { decision, refusal, warnings, events: appended.repeated ? [] : events, appended };
    const kept = await this.eventsOf(stream.customerId, appended);
    return { decision, refusal, warnings: [...warnings, 'filtered'], events: kept, appended };
  }

  /** Appends a billing name by itself. Returns false if the report's sale has left the customer, or a stage drops it. */
  storeName(customerId: string, report: Report, name: NewSaleEvent): Promise<boolean> {
    return this.untilStored(
      () => customerId,
      async (guards) => {
        const stream = await this.read(customerId);
        if (possessionOf(stream.ledger, mainEntryAt(stream, report)) !== 'held') return false;
        const appended = await this.#append(stream, [name], guards, {});
        return appended && !appended.filteredEvents;
      },
    );
  }

  /** Takes back what a plain append has counted, if the customer has it from a source too. */
  async voidAppendedCopies(customerId: string, { firstRevision, lastRevision }: StoredRange): Promise<void> {
    const voidNext = async (guards: RemovalGuards) => {
      const stream = await this.read(customerId);
      const { ledger } = stream;
      const { all } = ledger.index;
      const appended = all
        .slice(all.findLastIndex(({ first }) => first.revision < firstRevision) + 1)
        .filter((one) => isActive(one) && one.first.revision <= lastRevision);
      for (const entries of Map.groupBy(appended, (one) => one.key ?? one).values()) {
        const repairs = repairsOfAppend(ledger, entries, this.#targetOf(stream));
        if (repairs.length === 0) continue;
        const stored = await this.#append(stream, repairs, guards, {});
        return stored && (stored.filteredEvents ? 'done' : 'voided');
      }
      return 'done';
    };
    for (let count = firstRevision; count <= lastRevision; count++)
      if ((await this.untilStored(() => customerId, voidNext)) === 'done') return;
  }

  #decide(stream: StreamLedger, given: Report): Decision {
    const { report, warning } = routeReport(stream, given);
    const decision = decide(stream.ledger, report, this.#targetOf(stream));
    if (warning !== undefined) decision.lines[0]!.warnings.add(warning);
    return decision;
  }

  #targetOf({ customerId, isTruncated }: StreamLedger): Target {
    const { model, clock } = this.parts;
    return {
      customerId,
      nowMs: clock.nowMs(),
      supports: (type) => writingModel(model).aggregate(CUSTOMER).eventVersions.has(type),
      isPartial: isTruncated,
    };
  }

  async #append(
    stream: StreamLedger,
    events: readonly NewSaleEvent[],
    removalGuards: RemovalGuards,
    { appendId = NO_BYTES, guards, mark, isImported }: StoreOptions,
  ): Promise<AppendResult | undefined> {
    const { customerId } = stream;
    const named = customerId === this.#named?.customerId ? this.#named : undefined;
    const request = {
      customerId,
      aggregateType: CUSTOMER,
      expected: unchanged(stream),
      events: events.map(proposed),
      appendId,
      guards,
      notRemovedAfter: named ? named.notRemovedAfter : removalGuards.of(customerId),
      isImported,
    };
    const others = mark === undefined ? [] : [streamOfMark(mark)];
    try {
      return await (stream.revision === undefined && named?.newBuyerWrite?.isOpen
        ? named.newBuyerWrite.append(request, others, this.context)
        : appendWith(this.parts.calls, request, others, this.context));
    } catch (thrown) {
      if (named === undefined && removalGuards.record(customerId, thrown)) return undefined;
      return unlessConflict(thrown);
    }
  }

  /** Returns the events about sales that an append has stored. */
  async eventsOf(customerId: string, { firstRevision, lastRevision }: StoredRange): Promise<NewSaleEvent[]> {
    if (lastRevision < firstRevision) return [];
    const range = {
      customerId,
      aggregateType: CUSTOMER,
      fromRevision: firstRevision,
      toRevision: lastRevision,
    };
    return await this.parts.people.services.readings.run(this.context, async (reading) => {
      const kept: NewSaleEvent[] = [];
      for await (const { events } of reading.events(range))
        kept.push(...events.flatMap((event) => saleEventOf(event) ?? []));
      return kept;
    });
  }
}

export function proposed({ type, data, metadata, occurredAtMs }: NewSaleEvent): ProposedEvent {
  return {
    type,
    data: utf8Bytes(JSON.stringify(data)),
    metadata: metadata === undefined ? NO_BYTES : utf8Bytes(JSON.stringify(metadata)),
    occurredAtMs,
  };
}
