/** The calls `report` and `listOrders` in domain types. docs/reference/reports.md describes them. */
import type { ReportWarning } from '../customer-store.js';
import type { PersonRequest } from './people.js';

export interface ReportRequest {
  /** JSON as the caller has sent it. The handler checks it. */
  readonly report: unknown;
}

export type { ReportWarning };

export interface ReportResult {
  /** With `suppressed`, the sale belongs to a removed person. */
  readonly status: 'stored' | 'unchanged' | 'suppressed';
  /** The customer who has the sale. Empty if the report is suppressed, or its order is gone. */
  readonly customerId: string;
  /** What this call has appended to that customer. */
  readonly events: readonly { readonly type: string; readonly data: unknown }[];
  readonly warnings: readonly ReportWarning[];
}

export interface NodeReportResult extends ReportResult {
  /**
   * The customer that the report names, for callers who may not learn that another one has the sale. This field is not
   * sent to clients.
   */
  readonly namedId?: string;
}

export interface OrdersRequest extends Pick<PersonRequest, 'who'> {
  /** From 1 to `LIMITS.pageItemsMax`. */
  readonly limit: number;
  /** Empty for the first page. */
  readonly pageToken: string;
}

/** An order in one currency. Amounts are in its minor unit. */
export interface ListedOrder {
  /** The order's id. Empty, like `currency`, if a user's own model keeps it in another field. */
  readonly id: string;
  readonly shop?: string | undefined;
  readonly customerId: string;
  readonly placedAtMs?: number | undefined;
  readonly cancelledAtMs?: number | undefined;
  readonly currency: string;
  readonly totalMinor: number;
  readonly cancelledMinor: number;
  readonly paidMinor: number;
  readonly refundedMinor: number;
  /** The total, less the greater of cancelled and refunded. */
  readonly netSalesMinor: number;
  readonly itemCount: number;
  /** The named sources, and `append` or `file` for the others. Empty for a masked account. */
  readonly sources: readonly string[];
  /** A part of this order may belong to another order with the same number, or still count for another customer. */
  readonly isDoubtful: boolean;
}

export interface OrdersPage {
  /** Empty if there is no such person. */
  readonly personId: string;
  /** Newest first. */
  readonly orders: readonly ListedOrder[];
  /** The number of orders on all pages. `netSales` covers all pages too. */
  readonly orderCount: number;
  readonly netSales: readonly { readonly currency: string; readonly amountMinor: number }[];
  /**
   * The events that the sums leave out, because they were reversed or another customer has the same. Only the first
   * page lists them.
   */
  readonly copies: readonly { readonly customerId: string; readonly revision: number }[];
  /** Retention has dropped events, so orders or parts of their sums may be missing. */
  readonly isPartial: boolean;
  /** Empty on the last page. */
  readonly nextPageToken: string;
  /** The customers that were read, for the read log. This field is not sent to clients. */
  readonly customerIds?: readonly string[];
}

/** The result of a report about a removed person. */
export const SUPPRESSED: NodeReportResult = {
  status: 'suppressed',
  customerId: '',
  events: [],
  warnings: [],
};

/** In a warning, this text begins the ids of customers whom the report has not named. They end the message. */
export const OTHER_CUSTOMERS_TEXT = ' Other customers: ';
