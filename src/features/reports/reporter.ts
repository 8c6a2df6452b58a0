/**
 * A report says what a source knows about one order, payment, refund or profile. This folder does the reading and
 * writing for reports, and the pure rules in `core/shop` decide. A report is checked, its customer is identified, and
 * then `SaleWriter` or `reportProfile` stores what is new in it. Webhooks and tracked orders use the same writers.
 *
 * Invariants:
 * - A malformed report creates no customer, because its fields are checked first.
 * - Every write of a sale or a profile expects the revision that it was decided on. A conflict leads to a new decision.
 * - A report may need several writes. Each can be repeated. The cluster finishes an interrupted sale by its mark.
 * - A sale that a person's removal has suppressed is not stored again. Nor is a statement that a tombstone outdates.
 *
 * The report of an order passes through these files:
 * 1. service/dispatch.ts checks its right, and service/shop/shop-handlers.ts gives it to the shop.
 * 2. This file queues it, checks its fields and starts the first reads.
 * 3. identity/write-for-sender.ts keeps a removed person out. Through node-people.ts, it has identify.ts find or create
 *    the buyer.
 * 4. sale-writer.ts reads what is stored about the order.
 * 5. core/shop/sales/plan-sale.ts chooses the customer who gets the order, and decide.ts the events that this customer
 *    lacks. Both are pure.
 * 6. sale-streams.ts appends those events.
 */

import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { writingModel } from '../../core/model/rollout.js';
import type { IdentifyRequest, IdentifyResult } from '../../core/shop/people.js';
import type { ReportRequest } from '../../core/shop/reports.js';
import { type NodeReportResult, SUPPRESSED } from '../../core/shop/reports.js';
import type { BillingName } from '../../core/shop/sales/buyer-names.js';
import { type Refusal, refusalText } from '../../core/shop/sales/decision.js';
import { withReference } from '../../core/shop/sales/gone-orders.js';
import { entryKindOf, isMoney, type Report, STATING_EVENTS } from '../../core/shop/sales/report.js';
import { reportOf } from '../../core/shop/sales/report-request.js';
import { type Screening, tombstoneOf } from '../../core/shop/sales/screen-sale.js';
import { namesOfPaidOrders, reportedSaleOf } from '../../core/shop/sales/suppression-names.js';
import { startedEarly } from '../../lib/async/started-early.js';
import { isCancelled } from '../../ports/call-checks.js';
import type { AdmissionQueues } from '../base/admission/admission-queues.js';
import type { HolderSearch } from '../base/find-customers-by-index.js';
import { contextForFact, InnerContext } from '../base/reserved-streams.js';
import { hasUntrimmedId, withTrimmedId } from '../identity/normal-customer-id.js';
import { keepTombstone, screenReport } from '../identity/order-tombstones.js';
import { buyerAddressOf } from '../people/node-people.js';
import { forCustomer } from '../people/write-for-sender.js';
import { recordNamedSale } from '../person-reads/related-customers.js';
import { leftOutWarning } from '../profiles/warnings.js';
import { checkReport } from './check-report.js';
import type { SalesParts } from './dependencies.js';
import { keptOutResult, MAYBE_GONE } from './gone-orders.js';
import { type BuyerDetails, NewBuyerWrite } from './new-buyer-write.js';
import { isPlainStatement, profileResult, reportProfile } from './report-profile.js';
import type { SaleOutcome, SaleWriter } from './sale-writer.js';
import { SALE_WARNINGS } from './warnings.js';

export interface SaleOptions {
  /** Whether the email address that has identified the buyer is also added to a profile that lacks one. */
  readonly keepsAddress: boolean;
  /**
   * A profile of the same buyer, to store with the sale if possible. If the result lacks `ofProfile`, the caller must
   * report it.
   */
  readonly profile?: BuyerDetails['profile'];
  /** Give it only if `writesBuiltInCustomer` is true. */
  readonly billingName?: BillingName | undefined;
  /** The report cancels a stored order that is gone, so no tombstone keeps it out. */
  readonly isDeletion?: boolean;
  /** The result of `startReads`, if the caller has called it. */
  readonly firstReads?: FirstReads | undefined;
}

/** The reads for a sale that do not depend on its customer. */
export interface FirstReads {
  readonly screening: Promise<Screening>;
  readonly paysRemovedOrder: Promise<boolean>;
  readonly holders: Promise<HolderSearch>;
}

export interface SaleResult extends NodeReportResult {
  /** The result for `SaleOptions.profile`, if the profile was stored together with the sale. */
  readonly ofProfile?: NodeReportResult;
}

export interface ReporterParts extends SalesParts {
  readonly admission: AdmissionQueues;
}

/** Answers the call `report`: it checks the report, identifies its customer, and hands it to the writer. */
export class Reporter {
  readonly #parts: ReporterParts;
  readonly #writer: SaleWriter;

  constructor(parts: ReporterParts, writer: SaleWriter) {
    this.#parts = parts;
    this.#writer = writer;
  }

  report({ report }: ReportRequest, caller: CallContext): Promise<NodeReportResult> {
    // An undated report is dated at its arrival, so that it does not outrank what happens while it waits.
    const receivedAtMs = this.#parts.clock.nowMs();
    return this.#parts.admission.reports.run(
      {
        deadlineMs: caller.deadlineMs,
        sizeBytes: () => JSON.stringify(report ?? null).length,
        isCancelled: () => isCancelled(caller),
      },
      (place) => this.#store(report, receivedAtMs, new InnerContext(caller, place)),
    );
  }

  async #store(report: unknown, receivedAtMs: number, caller: CallContext): Promise<NodeReportResult> {
    // All checks come first, because `identify` creates and links customers.
    const checked = checkReport(report, receivedAtMs);
    if (!('customer' in checked)) {
      const isNew = await keepTombstone(this.#parts.people.services, tombstoneOf(checked.gone), caller);
      return { status: isNew ? 'stored' : 'unchanged', customerId: '', events: [], warnings: [] };
    }
    if ('statement' in checked && checked.import?.hasLostSales && !checked.import.isDryRun)
      await this.#writer.settler.retractLeftNames(checked.customer.customerId!, caller);
    const { isHistory, unusable } = checked;
    const trimsId = hasUntrimmedId(checked.customer) && !('statement' in checked && checked.import);
    const customer = trimsId
      ? await withTrimmedId(this.#parts.people.services, checked.customer, caller)
      : checked.customer;
    const context = new InnerContext(caller, caller.place, isHistory);
    const withWarnings = (result: NodeReportResult) => {
      const ahead = checked.isAhead ? [{ code: 'time-ahead', message: SALE_WARNINGS['time-ahead'] }] : [];
      return { ...result, warnings: [...result.warnings, ...leftOutWarning(unusable), ...ahead] };
    };
    if ('sale' in checked) {
      const sale = withReference(reportOf(checked.sale, this.#parts.digest), checked.gone?.reference);
      const result = await this.reportSale(
        sale,
        customer,
        { keepsAddress: 'order' in checked.sale, isDeletion: checked.gone !== undefined },
        context,
      );
      return withWarnings(result);
    }
    const result = await reportProfile(this.#parts, { ...checked, isCall: true }, customer, context);
    return withWarnings(result);
  }

  /** Starts the first reads of `reportSale` together. A caller with reads of its own calls it before those. */
  startReads(report: Report, named: IdentifyRequest, context: CallContext): FirstReads {
    const { people } = this.#parts;
    people.earlyReads.start(named, context);
    return {
      holders: startedEarly(this.#writer.search(report, context)),
      screening: startedEarly(screenReport(people.services, report, context)),
      paysRemovedOrder: startedEarly(people.isRecordRemoved(namesOfPaidOrders(report), context)),
    };
  }

  /** Stores a report whose fields and times are already checked. */
  async reportSale(
    report: Report,
    named: IdentifyRequest,
    { keepsAddress, profile, billingName, isDeletion, firstReads }: SaleOptions,
    caller: CallContext,
  ): Promise<SaleResult> {
    const nowMs = this.#parts.clock.nowMs();
    const context = contextForFact(report.asOfMs, nowMs, caller);
    // A change of an old sale is news. The write knows whether the sale is new, and then marks it itself.
    const ofBuyer = contextForFact(report.lines[0]!.occurredAtMs, nowMs, context);
    checkEvents(report, writingModel(this.#parts.model).aggregate(CUSTOMER));
    const { people } = this.#parts;
    firstReads ??= this.startReads(report, named, context);
    // Check this before identifying, so that a removed person's sale does not create a customer under a new name.
    let screening = await firstReads.screening;
    const isKeptOut = () => (isDeletion ? screening.keptOutAs === 'removed' : Boolean(screening.keptOutAs));
    if (isKeptOut()) return keptOutResult(screening);
    const isRemoved = async () => {
      screening = await screenReport(people.services, report, context);
      return isKeptOut();
    };
    // A payment for a removed order must not bring its payer back.
    const paysRemovedOrder = await firstReads.paysRemovedOrder;
    const customer = paysRemovedOrder
      ? { ...named, isPassive: true }
      : await withAddressUse(named, report, firstReads);
    const isPlain = profile !== undefined && !paysRemovedOrder && isPlainStatement(profile.statement, named);
    // An attempt after a removal searches anew.
    const searches = [firstReads.holders];
    const result = await forCustomer(people, customer, ofBuyer, async (recipient, identified) => {
      const { customerId } = identified;
      const completes = keepsAddress && identified.refusals.length === 0;
      const details = {
        address: buyerAddressOf(customer, identified),
        isContact: identified.usesContact === true,
        likelyReads: recipient.likelyReads,
        profile: isPlain ? profile : undefined,
      };
      const newBuyerWrite = completes ? new NewBuyerWrite(this.#parts, details) : undefined;
      const outcome = await this.#writer
        .write(
          { ...recipient, report, billingName, isRemoved, newBuyerWrite, firstSearch: searches.pop() },
          context,
        )
        .finally(() => newBuyerWrite?.checks);
      if (outcome.isRemoved) return 'suppressed';
      const sale = outcome.customerId === customerId ? undefined : reportedSaleOf(report);
      if (sale !== undefined)
        await recordNamedSale(
          people.services,
          await people.services.identities.read(customerId, context),
          sale,
          context,
        );
      const stored = newBuyerWrite?.stored;
      if (stored === undefined && completes && outcome.refusal === undefined)
        await people.completeProfile(customer, identified, ofBuyer);
      if (stored?.profile === undefined) return resultOf(outcome, identified);
      return { ...resultOf(outcome, identified), ofProfile: profileResult(customerId, stored.profile, []) };
    });
    if (result !== 'suppressed')
      return screening.isDoubtful && !isDeletion && result.status === 'stored'
        ? { ...result, warnings: [...result.warnings, MAYBE_GONE] }
        : result;
    if (screening.keptOutAs === 'gone') return keptOutResult(screening);
    if (report.lines[0]!.type === STATING_EVENTS.order)
      await this.#writer.settler.takeFromFormerBuyers(report, context);
    return SUPPRESSED;
  }
}

/** A new order without a time of its own shows who had its address at the time of the report. An edit does not. */
async function withAddressUse(
  named: IdentifyRequest,
  { lines, asOfMs }: Report,
  { holders }: FirstReads,
): Promise<IdentifyRequest> {
  const { type, occurredAtMs } = lines[0]!;
  if (type !== STATING_EVENTS.order || occurredAtMs !== undefined || named.identifiers.length === 0)
    return named;
  return (await holders).customerIds.length > 0 ? named : { ...named, asOfMs, isNewUse: true };
}

/**
 * Checks the lines against a custom model's schemas. The built-in events need no check beyond the report's schema.
 * @throws UNKNOWN_EVENT, INVALID_EVENT
 */
function checkEvents({ lines }: Report, aggregate: Aggregate): void {
  if (hasBuiltInFields(aggregate)) return;
  for (const { type, data, role } of lines)
    if (role !== 'none')
      aggregate.check(
        type,
        undefined,
        isMoney(entryKindOf(type)!) ? data : { itemCount: 1, ...Object(data) },
      );
}

function resultOf(
  { customerId, refusal, events, warnings, appended }: SaleOutcome,
  identified: IdentifyResult,
): NodeReportResult {
  if (refusal !== undefined) throw refusalError(refusal);
  const codes = [...warnings];
  // A removal does not reset revisions, so a stream that begins above 0 was removed before.
  if (appended?.beganStream && appended.firstRevision > 0 && identified.removedAtMs === 0)
    codes.push('was-removed');
  if (identified.formerAddress === 'passed-on') codes.push('address-passed-on');
  if (identified.refusals.length > 0) codes.push('identifier-refused');
  return {
    status: events.length > 0 || warnings.includes('moved') ? 'stored' : 'unchanged',
    customerId,
    namedId: identified.customerId,
    events: events.map(({ type, data }) => ({ type, data })),
    warnings: codes.map((code) => ({ code, message: SALE_WARNINGS[code] })),
  };
}

function refusalError(refusal: Refusal): RingfoldError {
  const { reason } = refusal;
  const code =
    reason === 'too-many'
      ? 'REQUEST_TOO_LARGE'
      : reason === 'unsupported'
        ? 'UNKNOWN_EVENT'
        : 'INVALID_ARGUMENT';
  return new RingfoldError(code, `the report was not stored: ${refusalText(refusal)}`, {
    details: { reason },
  });
}
