/**
 * The right sums: those of the history, as far as any source has stated it. The oracle knows which order each statement
 * is about, so it matches nothing. It sees neither the order of arrival nor the customer that a statement names.
 */
import { type Charge, type Order, orderAt, returnsOf, sum, sumUntil } from './history.js';
import type { Statement } from './statements.js';

export interface OrderSums {
  readonly number: string;
  readonly currency: string;
  readonly itemCount: number;
  readonly totalMinor: number;
  readonly cancelledMinor: number;
  readonly paidMinor: number;
  readonly refundedMinor: number;
  readonly netSalesMinor: number;
  /** Like `2 tea`, sorted. */
  readonly items: readonly string[];
}

export function rightSumsOf(order: Order, all: readonly Statement[]): OrderSums {
  const statements = all.filter((statement) => statement.order === order);
  const of = (...kinds: Statement['kind'][]) => statements.filter(({ kind }) => kinds.includes(kind));
  const ofShop = of('shop-row', 'shop-webhook', 'order-report');
  const { totalMinor, items } = orderAt(
    order,
    latest([...ofShop, ...of('Order Completed', 'Order Updated')]),
  );
  const isCancelled = [...ofShop, ...of('Order Cancelled')].some(
    ({ asOfMs }) => orderAt(order, asOfMs).cancelledAtMs !== undefined,
  );
  const shown = ofShop.filter(hasSums).map(({ asOfMs }) => orderAt(order, asOfMs));
  const about = (charge: Charge) => statements.filter((one) => 'charge' in one && one.charge === charge);
  const charges = order.charges.filter((charge) => about(charge).length > 0);
  const appended = (kind: Statement['kind']) =>
    sum(of(kind).map((one) => ('transfer' in one ? one.transfer.amountMinor : 0)));
  const cancelledMinor = isCancelled ? totalMinor : 0;
  const refundedMinor = Math.max(
    ...shown.map((one) => one.refundedMinor),
    appended('appended-refund'),
    sum(charges.map((charge) => sumUntil(returnsOf(charge), latest(about(charge).filter(hasSums))))),
    Math.min(
      totalMinor,
      sum(statements.map((one) => (one.kind === 'Order Refunded' ? one.refund.amountMinor : 0))),
    ),
  );
  return {
    number: order.number,
    currency: order.currency,
    itemCount: sum(items.map(({ quantity }) => quantity)),
    totalMinor,
    cancelledMinor,
    paidMinor: Math.max(
      ...shown.map((one) => one.paidMinor),
      appended('appended-payment'),
      sum(charges.map((one) => one.amountMinor)),
    ),
    refundedMinor,
    netSalesMinor: totalMinor - Math.max(cancelledMinor, refundedMinor),
    items: items.map(({ quantity, sku }) => `${quantity} ${sku}`).sort(),
  };
}

function latest(statements: readonly Statement[]): number {
  return Math.max(...statements.map(({ asOfMs }) => asOfMs));
}

function hasSums(statement: Statement): boolean {
  return !('hasSums' in statement) || statement.hasSums;
}
