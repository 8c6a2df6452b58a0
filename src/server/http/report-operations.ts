import type { CallContext } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { isConstraintError } from '../../core/model/constraints.js';
import { checkReport } from '../../features/reports/check-report.js';
import type { HttpEnvironment } from './environment.js';
import { orderJson } from './json-text.js';
import { type Operation, operation, REPEAT_TO_FINISH } from './operation.js';
import { OrderPage } from './order-schemas.js';
import { BY, found, whoOf } from './person-operations.js';
import { problemOf } from './problem.js';
import * as schemas from './report-schemas.js';
import { CUSTOMER, PAGE } from './shared-parameters.js';

/** Reports in one request. Past this limit, the status is 413. */
const REPORTS_MAX = 100;

/** Reports of sales, and the orders that follow from them. */
export function reportOperations(environment: HttpEnvironment): Operation[] {
  return [report(environment), listOrders(environment)];
}

function report({ calls, clock, logger }: HttpEnvironment): Operation {
  const store = async (report: unknown, context: CallContext): Promise<schemas.Reported> => {
    const { status, customerId, events, warnings } = await calls.report({ report }, context);
    return { status, customerId: customerId || undefined, events, warnings };
  };
  // A permanent refusal becomes that report's result, so the later reports are still stored. Any other failure fails
  // the request, and the caller repeats the whole list.
  const refused = (thrown: unknown): schemas.Reported => {
    if (!REFUSALS.includes(RingfoldError.from(thrown).code) && !isConstraintError(thrown)) throw thrown;
    return { status: 'refused', events: [], warnings: [], problem: problemOf(thrown, logger) };
  };
  return operation({
    id: 'report',
    method: 'POST',
    path: '/v1/reports',
    summary: 'Report orders, payments, refunds or profiles, and store what is new',
    description: 'It is safe to repeat. A list gets a list of results, in the same order.',
    advice: REPEAT_TO_FINISH,
    rights: '`--append customer`, or `--link` and each event type that the report can store',
    parameters: {},
    body: schemas.Reports,
    answer: schemas.ReportResults,
    checkRights: (caller) => caller.needToAppend('customer'),
    // Skip the schema, so that a report is corrected or refused as at the other entrances, with the same messages.
    checksBody: true,
    checkCounts: (body) =>
      Array.isArray(body) ? checkList(body, clock.nowMs()) : checkReport(body, clock.nowMs()),
    failuresIn: (answer) =>
      Array.isArray(answer)
        ? answer.map(({ problem }) => problem && new RingfoldError(problem.code as ErrorCode, problem.detail))
        : undefined,
    async run(_, { body, context }) {
      if (!Array.isArray(body)) return await store(body, context);
      const results: schemas.Reported[] = [];
      for (const one of body) results.push(await store(one, context).catch(refused));
      return results;
    },
  });
}

const REFUSALS = [
  'INVALID_ARGUMENT',
  'REQUEST_TOO_LARGE',
  'UNKNOWN_EVENT',
  'INVALID_EVENT',
  'STAGE_FAILED',
  'FOLD_FAILED',
];

function checkList(reports: readonly unknown[], nowMs: number): void {
  if (reports.length > REPORTS_MAX)
    throw new RingfoldError(
      'REQUEST_TOO_LARGE',
      `a list has at most ${REPORTS_MAX} reports, this one has ${reports.length}; send several`,
    );
  for (const [index, one] of reports.entries()) {
    try {
      checkReport(one, nowMs);
    } catch (thrown) {
      const { code, message, details } = RingfoldError.from(thrown);
      throw new RingfoldError(code, `nothing was stored, because at index ${index} ${message}`, {
        details: { ...details, index },
      });
    }
  }
}

function listOrders({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'listOrders',
    method: 'GET',
    path: '/v1/persons/{id}/orders',
    summary: "List a person's orders with their sums, newest first",
    rights: '`--read customer`',
    parameters: { ...CUSTOMER, ...BY, ...PAGE },
    answer: OrderPage,
    async run({ id, by, limit, pageToken = '' }, { context }) {
      const { customerIds: _, ...page } = found(
        await calls.listOrders({ who: whoOf(id, by), limit, pageToken }, context),
        by,
      );
      return { ...page, orders: page.orders.map(orderJson), nextPageToken: page.nextPageToken || undefined };
    },
  });
}
