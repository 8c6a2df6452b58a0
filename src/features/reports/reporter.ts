import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { isBuiltIn } from '../../core/model/built-in-versions.js';
import type { IdentifyRequest, IdentifyResult } from '../../core/people.js';
import type { NodeReportResult, ReportRequest } from '../../core/reports.js';
import { type Refusal, refusalText } from '../../core/shop/sales/decision.js';
import { factOf, isMoney, type Report } from '../../core/shop/sales/report.js';
import { reportOf } from '../../core/shop/sales/sale-report.js';
import { InnerContext, untilDecided } from '../own-streams.js';
import { completeProfile, identifyImported } from './buyer-address.js';
import { checkReport } from './check-report.js';
import type { SalesParts } from './parts.js';
import { CUSTOMER } from './sale-stream.js';
import type { SaleOutcome } from './sale-write.js';
import type { SaleWriter } from './sale-writer.js';
import { SALE_WARNINGS } from './warnings.js';

const SUPPRESSED: NodeReportResult = { status: 'suppressed', customerId: '', events: [], warnings: [] };

/** Answers the call `report`: it checks the report, identifies its customer, and hands it to the writer. */
export class Reporter {
  readonly #parts: SalesParts;
  readonly #writer: SaleWriter;

  constructor(parts: SalesParts, writer: SaleWriter) {
    this.#parts = parts;
    this.#writer = writer;
  }

  async report(request: ReportRequest, caller: CallContext): Promise<NodeReportResult> {
    const { people, model, clock, digest } = this.#parts;
    // All checks come first, because `identify` creates and links customers.
    const { sale, customer } = checkReport(request.report, clock.nowMs());
    const report = reportOf(sale, digest);
    checkEvents(report, model.aggregate(CUSTOMER));
    const context = new InnerContext(caller);
    await identifyImported(this.#parts, customer, context);
    const guards = people.newGuards();
    return await untilDecided('the customer', async () => {
      const identified = await people.identify(customer, context);
      if (identified.status === 'suppressed') return SUPPRESSED;
      const { customerId } = identified;
      const notRemovedAfter = guards.of(customerId);
      try {
        const outcome = await this.#writer.write({ customerId, report, notRemovedAfter }, context);
        const isUnguarded = notRemovedAfter === undefined && outcome.appended?.beganStream;
        if (isUnguarded && (await this.#takeBack(customer, outcome, context))) return SUPPRESSED;
        if ('order' in sale && outcome.refusal === undefined && identified.refusals.length === 0)
          await completeProfile(this.#parts, customerId, customer, context);
        return resultOf(outcome, identified);
      } catch (thrown) {
        if (guards.record(customerId, thrown)) return undefined;
        throw thrown;
      }
    });
  }

  /** For a cluster without guards: removes the new stream if the person was removed after `identify`, and returns true then. */
  async #takeBack(
    customer: IdentifyRequest,
    { customerId }: SaleOutcome,
    context: CallContext,
  ): Promise<boolean> {
    const { people, calls } = this.#parts;
    const { status } = await people.identify({ ...customer, isDryRun: true }, context);
    if (status === 'suppressed') await calls.remove({ customerId, aggregateType: CUSTOMER }, context);
    return status === 'suppressed';
  }
}

/** The report's schema already covers the built-in events. @throws UNKNOWN_EVENT, INVALID_EVENT */
function checkEvents({ lines }: Report, aggregate: Aggregate): void {
  if (isBuiltIn(aggregate)) return;
  for (const { type, data, role } of lines)
    if (role !== 'none')
      aggregate.check(type, undefined, isMoney(factOf(type)!) ? data : { itemCount: 1, ...Object(data) });
}

function resultOf(
  { customerId, refusal, events, warnings, appended }: SaleOutcome,
  identified: IdentifyResult,
): NodeReportResult {
  if (refusal !== undefined) throw refusalError(refusal);
  const codes = [...warnings];
  // Revisions go on after a removal.
  if (appended?.beganStream && appended.firstRevision > 0 && identified.removedAtMs === 0)
    codes.push('was-removed');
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
