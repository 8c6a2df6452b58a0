import { normalOrderId } from './model/normal-forms.js';
import type { Money } from './shop/customer-events.js';

const SAME_ORDER_WITHIN_MS = 2 * 24 * 60 * 60_000;

/** The form in which sources compare order ids: one writes `#1001`, another `1001`. */
export function orderKey(orderId: string): string {
  return normalOrderId(orderId).replace(/^#/, '');
}

export interface OrderCopy {
  readonly total?: Money | undefined;
  readonly occurredAtMs: number;
}

/** Whether two linked customers' orders with one key are one order. Two shops may number their orders alike. */
export function isSameOrder(one: OrderCopy, other: OrderCopy): boolean {
  const hasSameTotal =
    one.total?.amountMinor === other.total?.amountMinor && one.total?.currency === other.total?.currency;
  return hasSameTotal || Math.abs(one.occurredAtMs - other.occurredAtMs) <= SAME_ORDER_WITHIN_MS;
}
