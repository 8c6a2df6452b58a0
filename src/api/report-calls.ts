/** The entries in the table of calls for reports and orders. */
import { listOrdersCodec, reportCodec } from '../codec/shop/reports.js';
import { CUSTOMER } from '../core/access/caller.js';
import type { NodeReportResult, OrdersPage, OrdersRequest, ReportRequest } from '../core/shop/reports.js';
import { OTHER_CUSTOMERS_TEXT } from '../core/shop/reports.js';
import { call, type Filter } from './call.js';
import { withoutFoldDetails } from './masks.js';
import { needToSearch } from './people-calls.js';
import { needToStore } from './report-rights.js';
import { masksSales } from './sale-masks.js';

/**
 * Trims the result unless the caller may read `customer` unmasked. The events' data would reveal stored sums, and the
 * id of the sale's holder would reveal the contents of an index.
 */
const filterReport: Filter<ReportRequest, Promise<NodeReportResult>> =
  (report, access) => async (request, context) => {
    if (access.callerOf(context.principal)?.seesAllOf(CUSTOMER) !== false)
      return await report(request, context);
    const {
      status,
      namedId = '',
      events,
      warnings,
    } = await withoutFoldDetails(() => report(request, context));
    return {
      status,
      customerId: namedId,
      events: events.map(({ type }) => ({ type, data: {} })),
      // Drop `outdated`, because it would let the caller test a guess about a stored value without leaving a trace.
      warnings: warnings
        .filter(({ code }) => code !== 'outdated')
        .map(({ code, message }) => ({ code, message: message.split(OTHER_CUSTOMERS_TEXT)[0]! })),
    };
  };

const logOrders: Filter<OrdersRequest, Promise<OrdersPage>> =
  (listOrders, access) => async (request, context) => {
    const page = await listOrders(request, context);
    access.logRead(context.principal, ['orders', { customerIds: page.customerIds }]);
    return page;
  };

/** Removes each order's shop and sources, because they come from event metadata, where a program can write any text. */
const maskOrders: Filter<OrdersRequest, Promise<OrdersPage>> = (listOrders) => async (request, context) => {
  const page = await withoutFoldDetails(() => listOrders(request, context));
  return { ...page, orders: page.orders.map((order) => ({ ...order, shop: undefined, sources: [] })) };
};

export const REPORT_CALLS = {
  report: call({
    kind: 'command',
    hasSteps: true,
    retry: 'safe',
    codec: reportCodec,
    route: 'any_node',
    right(caller, { report }, model) {
      needToStore(caller, Object(report), model);
      // A masked caller may not report a profile, because the answer shows whether a guess equals a masked value.
      if (caller.rights.masked && Object(report).profile) throw caller.lacks('--unmasked');
      if (Object(report).import?.isDryRun) caller.need('read', CUSTOMER);
      // A masked caller needs the right to search by email, because the answer reveals who has the address.
      if (caller.rights.masked && Object(report).email) needToSearch(caller, 'email');
    },
    rightToSend: (caller) => caller.needToAppend(CUSTOMER),
    filter: filterReport,
    exchangeField: 15,
  }),

  listOrders: call({
    kind: 'report',
    codec: listOrdersCodec,
    route: 'any_node',
    right(caller, { who }, model) {
      caller.need('read', CUSTOMER);
      if (typeof who !== 'string') needToSearch(caller, who.kind);
      if (caller.rights.masked && masksSales(model)) throw caller.lacks('--unmasked');
    },
    filter: logOrders,
    mask: maskOrders,
  }),
};
