/** Reports and orders in the client. docs/guides/report-orders.md introduces them. Amounts are in the minor unit. */
import type { ListedOrder, ReportResult, ReportWarning } from '../core/reports.js';
import type { OrderItem } from '../core/shop/customer-events.js';
import type { CallOptions } from './call-types.js';
import type { Identifiers } from './people-types.js';

export type { OrderItem, ReportResult, ReportWarning };

/** Null counts as absent. */
type Optional<Value> = Value | null | undefined;

export interface ReportedOrder {
  id: string;
  placedAt?: Optional<Date | string>;
  currency: string;
  totalMinor: number;
  /** Default: the sum of the items' quantities. */
  itemCount?: Optional<number>;
  items?: Optional<readonly OrderItem[]>;
  /** All payments so far. Absent: unknown. */
  paidMinor?: Optional<number>;
  /** All refunds so far. Absent: unknown. */
  refundedMinor?: Optional<number>;
  /** Absent: the order is not cancelled. */
  cancelledAt?: Optional<Date | string>;
  /** The provider's id of the order's payment. */
  paymentId?: Optional<string>;
}

export interface ReportedPayment {
  id: string;
  paidAt?: Optional<Date | string>;
  currency: string;
  amountMinor: number;
  orderId?: Optional<string>;
  /** All refunds of this payment so far. Absent: unknown. */
  refundedMinor?: Optional<number>;
  /** Such as `card`. */
  method?: Optional<string>;
}

export interface ReportedRefund {
  id: string;
  refundedAt?: Optional<Date | string>;
  currency: string;
  amountMinor: number;
  paymentId?: Optional<string>;
  orderId?: Optional<string>;
}

/** What one source knows about one order, payment or refund. It needs `customerId`, `email` or both, as `identify` does. */
export type Report = {
  /** The system that reports, in lower case, such as `shopify`. */
  source: string;
  /** Different shops never share an order. It is the `--source` of an import. */
  shop?: Optional<string>;
  customerId?: Optional<string>;
  email?: Optional<string>;
  /** When the source last changed this record. The latest report of a source counts. */
  asOf: Date | string;
} & ({ order: ReportedOrder } | { payment: ReportedPayment } | { refund: ReportedRefund });

/** An order in one currency. */
export interface Order extends Omit<ListedOrder, 'placedAtMs' | 'cancelledAtMs'> {
  readonly placedAt?: Date;
  readonly cancelledAt?: Date;
}

export interface ReportCalls {
  /**
   * Appends what the store lacks of an order, a payment or a refund. Reports can be repeated, and can arrive in any order.
   * @throws INVALID_ARGUMENT for a wrong field, or if retention has dropped events of the person
   * @throws UNKNOWN_EVENT if the model or the feature level lacks an event that the report needs
   */
  report(report: Report, options?: CallOptions): Promise<ReportResult>;
  /**
   * Lists the orders of a person, newest first. `who` is as for `person`, and the deadline applies to each 1,000 orders.
   * @throws INVALID_ARGUMENT if retention has dropped events of the person
   */
  orders(who: string | Identifiers, options?: CallOptions): Promise<Order[]>;
}
