import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type {
  NodeReportResult,
  OrdersPage,
  OrdersRequest,
  ReportRequest,
  ReportResult,
} from '../../core/shop/reports.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { checkInputDepth, parseExactJson } from '../../lib/json/exact-json.js';
import { ABSENT_IF_EMPTY, callCodec, each, plain, reshaped, v1 } from '../plain.js';
import { enumCoding } from '../wire/enum-coding.js';
import { whoFromWire } from './people.js';

const STATUSES = enumCoding<ReportResult['status']>('the status', { stored: 1, unchanged: 2, suppressed: 3 });
const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

const REPORTED_EVENT = plain(v1.ReportedEvent, { data: { toWire: jsonToWire, fromWire: parseJsonBytes } });

export const reportCodec = callCodec<ReportRequest, NodeReportResult>(
  plain(v1.ReportRequest, { report: { toWire: jsonToWire, fromWire: reportFromWire } }),
  plain(v1.ReportResponse, { status: STATUSES, events: each(REPORTED_EVENT) }),
);

function jsonToWire(value: unknown): Uint8Array {
  return utf8Bytes(JSON.stringify(value));
}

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

export const ORDERS_PAGE = plain(v1.ListOrdersResponse, {
  orders: each(plain(v1.Order, { shop: ABSENT_IF_EMPTY })),
});

export const listOrdersCodec = callCodec<OrdersRequest, OrdersPage>(
  reshaped(
    plain(v1.ListOrdersRequest, {
      limit: (limit) => Math.min(limit || LIMITS.pageItemsMax, LIMITS.pageItemsMax),
    }),
    ({ who, ...page }: OrdersRequest) =>
      typeof who === 'string' ? { customerId: who, ...page } : { identifier: who, ...page },
    ({ customerId, identifier, ...page }) => ({ who: whoFromWire({ customerId, identifier }), ...page }),
  ),
  ORDERS_PAGE,
);
