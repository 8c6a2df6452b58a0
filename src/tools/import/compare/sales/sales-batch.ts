/**
 * The import's writer for sales. It follows `planSale` as a node does, but plans a whole batch before anything is sent.
 * Each append is added to its planned stream at once, so later lines are decided as if it were stored.
 */
import { RingfoldError } from '../../../../core/errors.js';
import { takesBillingName } from '../../../../core/shop/sales/buyer-names.js';
import { lineForKeeper } from '../../../../core/shop/sales/copies-of-other-sources.js';
import { decide } from '../../../../core/shop/sales/decide.js';
import {
  asOneAppend,
  type LineDecision,
  type Refusal,
  refusalText,
  type Target,
} from '../../../../core/shop/sales/decision.js';
import { isMisreadSale } from '../../../../core/shop/sales/misread-sale.js';
import type { Move, Step } from '../../../../core/shop/sales/moves-between-customers.js';
import { stepsOutOf } from '../../../../core/shop/sales/moves-between-customers.js';
import { routedId, routeReport } from '../../../../core/shop/sales/namesakes.js';
import { type Holder, isFormerBuyer } from '../../../../core/shop/sales/order-holders.js';
import {
  nextStep,
  planMerge,
  planSale,
  type SalePlan,
  type StepOutcome,
} from '../../../../core/shop/sales/plan-sale.js';
import {
  entryKindOf,
  isMoney,
  type Line,
  type NewSaleEvent,
  NOTE_EVENT,
  type Report,
  STATING_EVENTS,
} from '../../../../core/shop/sales/report.js';
import { rawSaleData } from '../../../../core/shop/sales/sale-data.js';
import { summaryOf } from '../../../../core/shop/sales/sale-summary.js';
import { repairMetadataOf, storedReportOf } from '../../../../core/shop/sales/stored-report.js';
import { reportedSaleOf } from '../../../../core/shop/sales/suppression-names.js';
import { isKnownSource } from '../../../../core/shop/vendors.js';
import { isSame } from '../../../../lib/json/json-equality.js';
import type { Remark } from '../../../../sources/remark.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { OnOverlap } from '../../option-values.js';
import type { Decision, WritePolicy } from '../comparison.js';
import type { SupportedEvents } from '../supported-events.js';
import { nameAppend } from './billing-name-lines.js';
import type { ChangedSales } from './changed-sales.js';
import { appendFor, asGiven, extraAppend } from './ledger-appends.js';
import { itemsLeftOut, itemsOf } from './order-items.js';
import type { Candidate, Holders } from './other-holders.js';
import type { PlannedLedger, Versions } from './planned-ledger.js';
import { isReadable, type KnownLine, lineOf, type SaleRecord } from './sale-record.js';
import {
  ITEMS_LEFT_OUT,
  MOVED_TO_REMOVED,
  PAID_BY_OTHER_ID,
  remarksOn,
  WARNING_REMARKS,
} from './sales-remarks.js';

/** The settings and state that all batches of one import share. */
export interface SalesContext {
  readonly policy: WritePolicy;
  readonly changes: ChangedSales;
  readonly probe: SupportedEvents;
  /**
   * The new holder of each moved entry, by entry id and old holder. Batches run concurrently, and must not move one
   * charge to two customers.
   */
  readonly buyers: Map<string, string>;
  readonly hasRetention: boolean;
}

/** The lines of one record that are in the current batch. */
export interface RecordPart extends Holders {
  readonly record: SaleRecord;
  readonly appends: readonly NumberedAppend[];
}

/** A line of the file that is passed to the ledger for a decision. */
interface Submission {
  /** The line as it is in the batch. */
  readonly given: NumberedAppend;
  /** The line with the append id that it has in its holder's stream. */
  readonly append: NumberedAppend;
  readonly line: Line;
  readonly versions: Versions | undefined;
}

/** Asks the ledger about the records of one batch, and turns its decisions into appends. */
export class SalesBatch {
  readonly decisions = new Map<NumberedAppend, Decision>();
  /** The sales that are stored for someone else, each with the customer whom its record names. */
  readonly namedSales: { readonly customerId: string; readonly sale: string }[] = [];
  readonly #context: SalesContext;
  readonly #streams: ReadonlyMap<string, PlannedLedger>;
  readonly #nowMs = Date.now();
  /**
   * Possible duplicates are decided at the end of the batch, so that none takes a payment that a later line provably
   * matches.
   */
  readonly #postponed: (() => void)[] = [];

  /** @param streams the planned stream of each customer that the batch may write to, by customer id */
  constructor(context: SalesContext, streams: ReadonlyMap<string, PlannedLedger>) {
    this.#context = context;
    this.#streams = streams;
  }

  /** Decides on a record's billing name. Call it before `add`. */
  addName(line: NumberedAppend, part: RecordPart, isNameRedacted: boolean): void {
    const plan = this.#planOf(part);
    const stream = this.#streamOf(plan.customerId);
    const append = takesBillingName(plan, isNameRedacted)
      ? nameAppend(line, plan.report, plan.customerId, stream)
      : undefined;
    if (append !== undefined) stream.plan(append);
    if (append !== line) this.#add(line, append === undefined ? [] : [append]);
  }

  /** As `SalePlan.seemsRemoved`. Ask before `add`, because no search finds the new holder of a planned move. */
  seemsRemoved(part: RecordPart): boolean {
    const [own, others] = this.#holdersOf(part);
    const hasMovesOut = [own, ...others].some(({ isLinked, ledger }) => isLinked && ledger.hasMovesOut);
    // With retention, an order may count for a customer who no longer has its events.
    return hasMovesOut && !this.#context.hasRetention && this.#planOf(part).seemsRemoved === true;
  }

  /** @param hasAllHolders whether the record has seemed removed, and a new search has found no further customer */
  add(part: RecordPart, hasAllHolders: boolean): void {
    const { record, appends } = part;
    const first = appends[0]!;
    if (first.hasRemovedBuyer) {
      this.#takeFromFormerBuyer(record, appends);
      return;
    }
    const plan = this.#planOf(part);
    if (plan.seemsRemoved && hasAllHolders) {
      for (const append of appends) this.decisions.set(append, 'suppressed');
      return;
    }
    if (plan.isOutdated || plan.isAmbiguous) {
      for (const append of appends) this.decisions.set(append, 'repeated');
      if (plan.isAmbiguous) record.remark(WARNING_REMARKS['ambiguous-order'], first);
      return;
    }
    const moves = plan.moves.filter((move) => this.#reserve(move));
    const refusal = moves.map(({ moveOut }) => asOneAppend(this.#decide(moveOut)).refusal).find(Boolean);
    if (refusal !== undefined) record.blockedBy = this.#errorOf(refusal);
    // A line stays where an earlier import has stored it, unless it moves.
    const stays = (append: NumberedAppend) =>
      !plan.warnings.includes('other-customer') &&
      moves.length === 0 &&
      isHeld(this.#streamOf(first.customerId), append, record.report);
    const elsewhere = plan.customerId === first.customerId ? [] : appends.filter((append) => !stays(append));
    this.#submit(
      record,
      appends.filter((append) => !elsewhere.includes(append)),
      first,
    );
    this.#submit(record, elsewhere, plan);
    const isRefused = appends.some((append) => this.decisions.get(append) instanceof RingfoldError);
    if (!isRefused) {
      this.#addMoves(part, moves);
      for (const repair of plan.repairs ?? []) this.#addMoveStep(record, appends.at(-1)!, repair);
      if (plan.mayMerge && !part.hasMore) this.#merge(part);
    }
    const sale = elsewhere.length === 0 ? undefined : reportedSaleOf(record.report);
    if (sale !== undefined) this.namedSales.push({ customerId: first.customerId, sale });
    for (const code of ['maybe-other-customer', 'correction-stays'] as const)
      if (plan.warnings.includes(code)) record.remark(WARNING_REMARKS[code], first);
    if (plan.isKeeper)
      record.remark(WARNING_REMARKS['other-customer'], { ...first, customerId: plan.customerId });
    else if (plan.warnings.includes('other-customer'))
      for (const append of appends)
        record.remark(PAID_BY_OTHER_ID, { ...append, customerId: plan.customerId }, append.events);
  }

  /** Ends the batch by deciding on the postponed lines, which may duplicate a stored payment or refund. */
  end(): void {
    for (const submit of this.#postponed) submit();
  }

  #planOf(part: RecordPart): SalePlan {
    return planSale(part.record.report, ...this.#holdersOf(part), this.#nowMs);
  }

  #holdersOf({ appends, candidates, buyer }: RecordPart): [own: Holder, others: Holder[]] {
    const holderOf = ({ customerId, isLinked, buyer }: Omit<Candidate, 'aggregate'>) => ({
      customerId,
      isLinked,
      buyer,
      ledger: this.#streamOf(customerId).ledger,
    });
    const own = holderOf({ customerId: appends[0]!.customerId, isLinked: true, buyer });
    return [own, candidates.map(holderOf)];
  }

  #addMoves({ record, appends }: RecordPart, moves: readonly Move[], remark?: Remark): void {
    let step = nextStep(moves, 'report', 'stored');
    while (step !== undefined)
      step = nextStep(moves, step, this.#addMoveStep(record, appends.at(-1)!, step, remark));
  }

  /** Each candidate may have a copy, and each round merges one. */
  #merge(part: RecordPart): void {
    for (const _ of part.candidates) {
      const [own, others] = this.#holdersOf(part);
      const moves = planMerge(part.record.report, own, others).filter((move) => this.#reserve(move));
      const leaves = others.some((one) => !one.isLinked && one.customerId === moves[0]?.moveIn.customerId);
      this.#addMoves(part, moves, WARNING_REMARKS[leaves ? 'other-customer' : 'moved']);
    }
  }

  /** Stores the statement before the order leaves, so that an older one cannot bring it back. */
  #takeFromFormerBuyer(record: SaleRecord, appends: readonly NumberedAppend[]): void {
    const { report } = record;
    const first = appends[0]!;
    const { customerId } = first;
    const { ledger, lacksStart } = this.#streamOf(customerId);
    const holder = { customerId, ledger };
    const isTruncated = this.#context.hasRetention && lacksStart;
    for (const append of appends) this.decisions.set(append, 'repeated');
    if (report.asOfMs === undefined || isTruncated || !isFormerBuyer(report, holder)) return;
    this.#submit(record, appends, first, this.#context.policy.onOverlap ?? 'fail');
    if (appends.some((append) => this.decisions.get(append) instanceof RingfoldError)) return;
    for (const step of stepsOutOf(report, holder)) this.#addMoveStep(record, appends.at(-1)!, step);
    record.remark(MOVED_TO_REMOVED, first);
  }

  #submit(
    record: SaleRecord,
    appends: readonly NumberedAppend[],
    holder: Pick<SalePlan, 'customerId' | 'isKeeper'>,
    onOverlap?: OnOverlap,
  ): void {
    const { customerId, isKeeper } = holder;
    const { policy, changes } = this.#context;
    if (appends.length === 0) return;
    const { ledger } = this.#streamOf(customerId);
    const isCancelled = appends[0]!.recordTypes?.includes(STATING_EVENTS.cancellation);
    const { report: routed, warning } = routeReport({ customerId, ledger }, record.report, { isCancelled });
    if (warning !== undefined) record.remark(WARNING_REMARKS[warning], appends[0]!);
    record.replacesMisreading = policy.onChange !== 'skip' && isMisreadSale(ledger, customerId, routed);
    const isNamesake = routed.namesakeId !== undefined;
    const submissions = appends.flatMap((given) => {
      const sent = isKeeper ? { ...given, events: given.events.map(lineForKeeper) } : given;
      const append = isNamesake
        ? { ...sent, appendId: routedId(ledger, routed, given.events[0]!), contentAppendId: undefined }
        : sent;
      return this.#submissionOf(record, { given, append }, customerId) ?? [];
    });
    const [main] = submissions;
    if (main === undefined) return;
    const isSubmitted = ({ type }: Line) => appends.some(({ events }) => events[0]!.type === type);
    const denials = record
      .denials(main.line, main.append)
      .map((line) => (isNamesake ? { ...line, id: routedId(ledger, routed, line) } : line))
      .filter((line) =>
        changes.allowsDenial(ledger.find(customerId, record.report, line), record, main.append),
      );
    const others = [...record.embedded.filter((line) => !isSubmitted(line)), ...denials];
    const report = { ...routed, lines: [...submissions.map(({ line }) => line), ...others] };
    const { lines, repairs } = this.#decide(
      { customerId, report },
      main.append.isNamed ? (onOverlap ?? 'fail') : 'ignore',
    );
    // Store the line's append id even if the line changes nothing. If the customer is removed, only that id lets a
    // later import recognise the record and keep it out.
    const repeated =
      main.versions === undefined &&
      lines[0]!.events.length === 0 &&
      ledger.find(customerId, report, main.line);
    if (repeated && main.line.type === record.report.lines[0]!.type && this.#context.probe.has(NOTE_EVENT))
      lines[0]!.events = [
        { type: NOTE_EVENT, data: { orderId: repeated.orderId }, metadata: repairMetadataOf(repeated) },
      ];
    const mayBeDuplicate = ({ refusal, warnings }: LineDecision) =>
      refusal?.reason === 'overlap' || warnings.has('may-count-twice');
    const waiting: NumberedAppend[] = [];
    for (const [at, submission] of submissions.entries()) {
      const waits = onOverlap === undefined && mayBeDuplicate(lines[at]!);
      if (waits) waiting.push(submission.given);
      if (waits) lines[at]!.warnings.delete('may-count-twice');
      if (!waits || lines[at]!.refusal === undefined) this.#take(record, submission, lines[at]!, customerId);
    }
    if (waiting.length > 0)
      this.#postponed.push(() => this.#submit(record, waiting, holder, policy.onOverlap ?? 'fail'));
    if (report.asOfMs !== undefined)
      record.embedded = submissions
        .filter((_, at) => at > 0 && lines[at]!.events.length === 0 && !lines[at]!.refusal)
        .map(({ line }) => line);
    const rest = asOneAppend({ lines: lines.slice(submissions.length), repairs });
    for (const code of rest.warnings) record.remark(WARNING_REMARKS[code], main.append);
    if (rest.refusal?.reason === 'unsupported') record.remark(WARNING_REMARKS['not-stored'], main.append);
    const cause = submissions.findLast((_, at) => lines[at]!.refusal === undefined)?.given;
    if (cause !== undefined) this.#addExtra(cause, customerId, rest.events);
  }

  /**
   * Prepares a line for the ledger. If the line can be decided without it, this records the decision and returns
   * undefined.
   */
  #submissionOf(
    record: SaleRecord,
    { given, append }: Pick<Submission, 'given' | 'append'>,
    customerId: string,
  ): Submission | undefined {
    const stream = this.#streamOf(customerId);
    const settle = (decision: Decision) => void this.decisions.set(given, decision);
    const stated = lineOf(append);
    if (record.blockedBy !== undefined && isMoney(entryKindOf(stated.type)!)) return settle(record.blockedBy);
    const versions = stream.versionsOf(append);
    const line =
      versions === undefined ? stated : { ...stated, id: storedReportOf(versions.events[0]!).lines[0]!.id };
    const entry = stream.ledger.find(customerId, record.report, line);
    if (entry === undefined && versions !== undefined)
      return settle([underStoredId({ ...append, customerId }, versions)]);
    if (entry === undefined)
      return isReadable(line)
        ? { given, append, line, versions }
        : settle([stream.plan({ ...append, customerId })]);
    const known = { append, record, line, entry, versions, summary: summaryOf(entry, stream.ledger) };
    const action = this.#context.changes.actionFor(known, () => this.#context.probe.has('order-corrected'));
    if (action === 'defer' || (action === 'accept' && !isReadable(line)))
      return settle([this.#deferred(known)]);
    if (action !== 'accept' && action !== 'repeat') return settle(action);
    const addsItems = known.summary.items === undefined && itemsOf(append) !== undefined;
    if (addsItems && !this.#context.probe.has('order-itemized')) record.remark(ITEMS_LEFT_OUT, append);
    return { given, append, versions, line: action === 'repeat' ? { ...line, role: 'repeat' } : line };
  }

  #deferred({ append, record, entry, summary, versions }: KnownLine): NumberedAppend {
    const [last, now] = [rawSaleData(entry.line.data), rawSaleData(append.events[0]!.data)];
    const hasSameSums = last.itemCount === now.itemCount && isSame(last.total, now.total);
    // A model may have transformed the stored data. The node still recognises a line that is sent unchanged.
    const mayBeUnchanged =
      !isKnownSource(record.report.source) && versions?.events.length === 1 && hasSameSums;
    const hasOtherItems = now.items !== undefined && !isSame(summary.items, now.items);
    const keepsItems =
      mayBeUnchanged || (hasOtherItems && (hasSameSums || this.#context.probe.has('order-itemized')));
    const sent = { ...(keepsItems ? append : itemsLeftOut(append)), customerId: entry.customerId };
    return versions === undefined ? sent : underStoredId(sent, versions);
  }

  #take(
    record: SaleRecord,
    { given, append, versions }: Submission,
    decision: LineDecision,
    customerId: string,
  ): void {
    const { events, refusal } = decision;
    const stream = this.#streamOf(customerId);
    const { source, asOfMs } = record.report;
    // Undated lines of a custom file simply add up, so they can be stored as they are when a sale is too large to
    // match.
    if (refusal?.reason === 'too-many' && !isKnownSource(source) && asOfMs === undefined) {
      this.#add(given, versions === undefined ? [stream.plan({ ...append, customerId })] : []);
      return;
    }
    if (refusal !== undefined) {
      const error = this.#errorOf(refusal);
      if (refusal.reason === 'overlap') record.blockedBy = error;
      this.decisions.set(given, error);
      return;
    }
    for (const [remark, money] of remarksOn(decision, append)) record.remark(remark, append, money);
    const { onChange } = this.#context.policy;
    const planned = events.length === 0 ? [] : [appendFor(append, customerId, versions, events, onChange)];
    this.#add(
      given,
      planned.map((one) => stream.plan(asGiven(one, append))),
    );
  }

  /**
   * Plans the append for one half of a move. It is sent with `cause`, the line of the file that has led to the move.
   * @param remark replaces the usual remark on the move
   */
  #addMoveStep(record: SaleRecord, cause: NumberedAppend, step: Step, remark?: Remark): StepOutcome {
    const { customerId } = step;
    const stream = this.#streamOf(customerId);
    const { report } = routeReport({ customerId, ledger: stream.ledger }, step.report);
    const decision = this.#decide({ customerId, report });
    const { events, refusal } = asOneAppend(decision);
    if (refusal !== undefined) {
      record.remark(WARNING_REMARKS['not-stored'], cause);
      return 'skipped';
    }
    const line = { ...cause, appendId: report.lines[0]!.id, contentAppendId: undefined };
    // A file's move is stored as a version of its line, but a mere repair is none.
    const isRepair = events.length > 0 && decision.lines[0]!.events.length === 0;
    if (isRepair) record.remark(WARNING_REMARKS.mended, { ...cause, customerId });
    if (events.length > 0) {
      const append =
        report.entrance !== 'file' || isRepair
          ? extraAppend(cause, customerId, stream.nextRevision, events)
          : appendFor(line, customerId, stream.versionsOf(line), events, 'fail');
      this.#add(cause, [stream.plan({ ...append, move: report.move })]);
    }
    if (report.move === 'in') {
      if (remark !== undefined) record.remark(remark, { ...cause, customerId });
      else if (report.source === record.report.source && record.report.asOfMs !== undefined)
        record.remark(WARNING_REMARKS.moved, { ...cause, customerId });
      else record.remark(PAID_BY_OTHER_ID, { ...line, customerId }, report.lines);
    }
    return 'stored';
  }

  /** Reserves an entry for its new holder. Returns false if this import already moves it to another customer. */
  #reserve({ moveIn, moveOut }: Move): boolean {
    const { buyers } = this.#context;
    const name = moveOut.report.lines[0]!.id + moveOut.customerId;
    if (!buyers.has(name)) buyers.set(name, moveIn.customerId);
    return buyers.get(name) === moveIn.customerId;
  }

  #addExtra(cause: NumberedAppend, customerId: string, events: readonly NewSaleEvent[]): void {
    const stream = this.#streamOf(customerId);
    if (events.length > 0)
      this.#add(cause, [stream.plan(extraAppend(cause, customerId, stream.nextRevision, events))]);
  }

  #add(append: NumberedAppend, planned: readonly NumberedAppend[]): void {
    const earlier = this.decisions.get(append);
    const all = Array.isArray(earlier) ? [...earlier, ...planned] : planned;
    this.decisions.set(append, all.length === 0 ? 'repeated' : all);
  }

  #decide({ customerId, report }: Step, onOverlap: Target['onOverlap'] = 'ignore') {
    const { probe, hasRetention } = this.#context;
    const { ledger, lacksStart } = this.#streamOf(customerId);
    const isPartial = hasRetention && lacksStart;
    return decide(ledger, report, {
      customerId,
      nowMs: this.#nowMs,
      supports: (type) => probe.has(type),
      onOverlap,
      isPartial,
    });
  }

  #errorOf(refusal: Refusal): RingfoldError {
    if (refusal.reason !== 'unsupported')
      return new RingfoldError(
        refusal.reason === 'too-many' ? 'REQUEST_TOO_LARGE' : 'APPEND_ID_REUSED',
        refusalText(refusal),
      );
    const remedy = `the node's model has no event ${refusal.event.type} to correct that`;
    return new RingfoldError('APPEND_ID_REUSED', `the store has counted another amount for it; ${remedy}`);
  }

  #streamOf(customerId: string): PlannedLedger {
    return this.#streams.get(customerId)!;
  }
}

function isHeld(
  { ledger }: PlannedLedger,
  { customerId, appendId, events }: NumberedAppend,
  given: Report,
): boolean {
  const { report } = routeReport({ customerId, ledger }, given);
  const id = report.namesakeId === undefined ? appendId : routedId(ledger, report, events[0]!);
  return ledger.index.withId(id).some(({ move }) => move !== 'out');
}

/**
 * Gives an append the id of its stored version. If its content differs, the node refuses it, and `--on-change` applies.
 */
function underStoredId(append: NumberedAppend, { appendId }: Versions): NumberedAppend {
  return appendId === append.contentAppendId ? append : { ...append, appendId };
}
