import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type {
  ListedOrder,
  NodeReportResult,
  OrdersPage,
  OrdersRequest,
  ReportRequest,
  ReportResult,
} from '../../core/reports.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/bytes.js';
import { checkInputDepth, parseExactJson } from '../../lib/exact-json.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { enumCoding } from './enum-coding.js';
import { whoFromWire } from './people.js';

const { v1 } = ringfold;

const STATUSES = enumCoding<ReportResult['status']>('the status', { stored: 1, unchanged: 2, suppressed: 3 });
const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

export const reportCodec = {
  request: coding(
    v1.ReportRequest,
    ({ report }: ReportRequest) => ({ report: utf8Bytes(JSON.stringify(report)) }),
    ({ report }) => ({ report: reportFromWire(report) }),
  ),
  response: coding(
    v1.ReportResponse,
    ({ status, customerId, events, warnings }: NodeReportResult) => ({
      status: STATUSES.toWire(status),
      customerId,
      events: events.map(({ type, data }) => ({ type, data: utf8Bytes(JSON.stringify(data)) })),
      warnings: [...warnings],
    }),
    ({ status, customerId, events, warnings }) => ({
      status: STATUSES.fromWire(status),
      customerId,
      events: events.map(({ type, data }) => ({ type: type!, data: parseJsonBytes(data!) })),
      warnings: warnings.map(({ code, message }) => ({ code: code!, message: message! })),
    }),
  ),
};

function reportFromWire(bytes: Uint8Array): unknown {
  try {
    const text = strictUtf8.decode(bytes);
    checkInputDepth(text);
    return parseExactJson(text);
  } catch (cause) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `the report cannot be read as JSON: ${(cause as Error).message}`,
      { cause },
    );
  }
}

export const listOrdersCodec = {
  request: coding(
    v1.ListOrdersRequest,
    ({ who, limit, pageToken }: OrdersRequest): ringfold.v1.IListOrdersRequest =>
      typeof who === 'string' ? { customerId: who, limit, pageToken } : { identifier: who, limit, pageToken },
    (message) => ({
      who: whoFromWire(message),
      limit: Math.min(message.limit || LIMITS.pageItemsMax, LIMITS.pageItemsMax),
      pageToken: message.pageToken,
    }),
  ),
  response: coding(v1.ListOrdersResponse, ordersPageToWire, ordersPageFromWire),
};

export function ordersPageToWire(page: OrdersPage): ringfold.v1.IListOrdersResponse {
  return {
    ...page,
    orders: page.orders.map((order) => ({ ...order, sources: [...order.sources] })),
    netSales: [...page.netSales],
    copies: [...page.copies],
  };
}

export function ordersPageFromWire(message: ringfold.v1.ListOrdersResponse): OrdersPage {
  const { personId, orders, orderCount, netSales, copies, isPartial, nextPageToken } = message;
  return {
    personId,
    orders: (orders as ringfold.v1.Order[]).map(orderFromWire),
    orderCount,
    netSales: netSales.map(({ currency, amountMinor }) => ({
      currency: currency!,
      amountMinor: amountMinor!,
    })),
    copies: copies.map(({ customerId, revision }) => ({ customerId: customerId!, revision: revision! })),
    isPartial,
    nextPageToken,
  };
}

function orderFromWire(order: ringfold.v1.Order): ListedOrder {
  return {
    id: order.id,
    ...(order.shop !== '' && { shop: order.shop }),
    customerId: order.customerId,
    placedAtMs: order.placedAtMs ?? undefined,
    cancelledAtMs: order.cancelledAtMs ?? undefined,
    currency: order.currency,
    totalMinor: order.totalMinor,
    cancelledMinor: order.cancelledMinor,
    paidMinor: order.paidMinor,
    refundedMinor: order.refundedMinor,
    netSalesMinor: order.netSalesMinor,
    itemCount: order.itemCount,
    sources: order.sources,
    isDoubtful: order.isDoubtful,
  };
}
