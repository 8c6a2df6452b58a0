/** What a vendor's webhook asks a node to do. docs/reference/webhook-vendors.md has the rules. */

import type { ProfileStatement } from '../../../core/shop/profile/decide.js';
import type { BillingName } from '../../../core/shop/sales/buyer-names.js';
import type { NewSaleEvent, Report } from '../../../core/shop/sales/report.js';
import type { DeliveredCustomer } from '../../reports/delivered-customer.js';

/**
 * An undated deletion is dated this long after the order's stored report. A restoration is likewise dated after its own
 * time.
 */
export const DELETED_AFTER_MS = 2;
export const RESTORED_AFTER_MS = 3;

export interface Delivery {
  /** The HTTP headers, with their names in lower case. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  /** The bytes as they arrived. */
  readonly body: Uint8Array;
}

/** One write that a webhook asks for. Each can safely be repeated. */
export type DeliveryWrite =
  | {
      readonly kind: 'sale';
      readonly customer: DeliveredCustomer;
      readonly report: Report;
      readonly billingName?: BillingName;
    }
  /** A refund names no customer. It belongs to the customer who has the payment. */
  | { readonly kind: 'refund'; readonly paymentId: string; readonly report: Report }
  /** A deletion names only the shop's internal id of the order, as `internalIdReference` writes it. */
  | {
      readonly kind: 'deleted-order';
      readonly origin: Pick<Report, 'source' | 'shop'>;
      readonly site?: string | undefined;
      readonly reference: string;
    }
  | {
      readonly kind: 'profile';
      readonly customer: DeliveredCustomer;
      readonly source: string;
      readonly statement: ProfileStatement;
      /** Its withdrawals apply to every customer with this phone number. */
      readonly optOutPhone?: string | undefined;
    }
  | {
      readonly kind: 'event';
      readonly customer: DeliveredCustomer;
      readonly aggregate: string;
      /** The append id, as the text of a UUID. An import with the same mapping derives the same id. */
      readonly appendId: string;
      readonly event: NewSaleEvent;
    };

export interface DeliveryWarning {
  readonly code: string;
  readonly message: string;
}

export type Meaning =
  | {
      readonly kind: 'writes';
      readonly writes: readonly DeliveryWrite[];
      readonly warnings: readonly DeliveryWarning[];
    }
  | { readonly kind: 'ignored'; readonly reason: 'topic' | 'left-out'; readonly message: string }
  | {
      readonly kind: 'rejected';
      readonly reason: 'unreadable' | 'api-version' | 'test-mode' | 'no-customer' | 'other-account';
      readonly message: string;
    }
  /** The vendor has erased the buyer of an order, which asks to delete the customer who has it. */
  | { readonly kind: 'erased-buyer'; readonly report: Report }
  /** A topic about money, consent or identity that Ringfold does not read. */
  | { readonly kind: 'unread'; readonly message: string }
  /** The vendor has deleted a customer, or asks for that. `number` is its id of the customer. */
  | { readonly kind: 'deletion'; readonly number: string; readonly customer: DeliveredCustomer };

export type Reading = Meaning & {
  /** The webhook's topic, such as `orders/create`. Empty if the delivery names none. */
  readonly topic: string;
  /** The vendor's id of the object or event, by which an operator finds it there. It may be empty. */
  readonly reference: string;
};

/** Returns an empty string for a missing header. */
export function headerOf({ headers }: Delivery, name: string): string {
  return String(headers[name] ?? '');
}
