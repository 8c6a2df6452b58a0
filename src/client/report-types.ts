/** Reports and orders in the client. docs/guides/report-orders.md introduces them. Amounts are in the minor unit. */

import type { Address, OrderItem } from '../core/shop/customer-events.js';
import type { TraitChanges } from '../core/shop/profile/traits.js';
import type { ReportResult, ReportWarning } from '../core/shop/reports.js';
import type { CallOptions, TimeInput } from './call-types.js';
import type { Order } from './order-types.js';
import type { Identifiers } from './people-types.js';

export type { Order, OrderItem, ReportResult, ReportWarning };

/** Null counts as absent. */
type Optional<Value> = Value | null | undefined;

export interface ReportedOrder {
  /** `#1002` and `1002` are the same id. */
  id: string;
  /** Without it, the order counts from its arrival. */
  placedAt?: Optional<TimeInput>;
  currency: string;
  totalMinor: number;
  /** Default: the sum of the items' quantities, or 1 for a new order without items. */
  itemCount?: Optional<number>;
  items?: Optional<readonly OrderItem[]>;
  /** All payments so far. Absent: unknown. */
  paidMinor?: Optional<number>;
  /** All refunds so far. Absent: unknown. */
  refundedMinor?: Optional<number>;
  /** Absent: the order is not cancelled. So a later report without it reopens the order. */
  cancelledAt?: Optional<TimeInput>;
  /** The provider's id of the order's payment. */
  paymentId?: Optional<string>;
}

export interface ReportedPayment {
  /** The provider's id, without spaces, commas or plus signs. */
  id: string;
  paidAt?: Optional<TimeInput>;
  currency: string;
  amountMinor: number;
  /** The order that it pays. */
  orderId?: Optional<string>;
  /** All refunds of this payment so far. Absent: unknown. */
  refundedMinor?: Optional<number>;
  /** Such as `card`. */
  method?: Optional<string>;
}

export interface ReportedRefund {
  /** The provider's id, without spaces, commas or plus signs. */
  id: string;
  refundedAt?: Optional<TimeInput>;
  currency: string;
  amountMinor: number;
  /** The payment that it refunds. */
  paymentId?: Optional<string>;
  /** The order that it belongs to. */
  orderId?: Optional<string>;
}

/** An absent field keeps its value. */
export interface ReportedProfile {
  name?: Optional<string>;
  email?: Optional<string>;
  /** Null deletes it. */
  phone?: string | null | undefined;
  /** The parts of the address that the source knows. Null deletes the address. */
  address?: Partial<Address> | null | undefined;
  registeredAt?: Optional<TimeInput>;
  /** Null deletes a trait. */
  traits?: Optional<TraitChanges>;
  /**
   * By purpose. `at` is when the customer decided, and `source` the form or text that was agreed to. A consent without
   * `at` may be a repeat, so it overrides a withdrawal only if this report's source has said no since.
   */
  consents?: Optional<
    Record<string, boolean | { given: boolean; at?: Optional<TimeInput>; source?: Optional<string> }>
  >;
}

/** Where a report comes from, and whom it is about. It needs `customerId`, `email` or both, as `identify` does. */
interface ReportOrigin {
  /** The system that reports, in lower case, such as `shopify`. */
  source: string;
  /** The shop's name, as in the `--source` of an import. Different shops never share an order. */
  shop?: Optional<string>;
  customerId?: Optional<string>;
  email?: Optional<string>;
  /** True for old data. Its events count as imported, so they cause only backfills. False says that it is only late. */
  history?: Optional<boolean>;
}

export type SaleReport = ReportOrigin & {
  /** When the source last changed this record. The latest report of a source counts. */
  asOf: TimeInput;
} & ({ order: ReportedOrder } | { payment: ReportedPayment } | { refund: ReportedRefund });

export interface ProfileReport extends ReportOrigin {
  /** When the source last changed this record. Without it, the report overrides what is stored. */
  asOf?: Optional<TimeInput>;
  profile: ReportedProfile;
}

/** For `ringfold import`, which has found the customer and checked for its suppression. */
export interface ImportedProfileReport extends ProfileReport {
  customerId: string;
  import: {
    metadata: Readonly<Record<string, unknown>>;
    notRemovedAfter?: number | undefined;
    isDryRun?: boolean | undefined;
    skipsRules?: boolean | undefined;
    /** Orders have left the customer, so the node retracts their billing names. */
    hasLostSales?: boolean | undefined;
    /** The withdrawals are an opt-out by this address, and are stored only for other persons who have it. */
    address?: { kind: 'email' | 'phone'; value: string } | undefined;
    /** By purpose: whether the list's answer has a date of its own, or the customer has never answered. */
    consents?: Readonly<Record<string, 'dated' | 'undated' | 'unasked'>> | undefined;
    /** The tags of the list that `metadata` names. With `all`, the customer has no others there. */
    tags?: { kind: 'all' | 'some'; names: readonly string[]; sinceMs?: number | undefined } | undefined;
  };
}

/** What one source knows about one order, payment, refund or profile. */
export type Report = SaleReport | ProfileReport;

/** For `ringfold import`: a dated file lists an order as failed or trashed. `order` cancels it, if it is stored. */
export interface GoneOrderReport extends ReportOrigin {
  asOf: Date;
  gone: { id: string; reference?: string | undefined; placedAt?: Date | undefined };
  order?: ReportedOrder;
}

export interface ReportCalls {
  /**
   * Appends what the store lacks of an order, a payment, a refund or a profile. Reports can be repeated, and can arrive
   * in any order. A node queues a burst of reports, and stores as many as their deadlines allow, oldest first. The
   * others fail with RESOURCE_EXHAUSTED or DEADLINE_EXCEEDED, and can be sent again.
   * @throws INVALID_ARGUMENT for a wrong field, or if retention has dropped events of the person
   * @throws UNKNOWN_EVENT if the model lacks an event that the report needs
   */
  report(report: Report, options?: CallOptions): Promise<ReportResult>;
  /**
   * Lists the orders of a person, newest first. `who` is as for `person`, and the deadline applies to each 1,000 orders.
   * @throws INVALID_ARGUMENT if retention has dropped events of the person
   */
  orders(who: string | Identifiers, options?: CallOptions): Promise<Order[]>;
}
