/** Reads one record of the mapping `shopify-orders` as an order. */
import { orderMoneyOf } from '../../core/shop/order-money.js';
import { isSame } from '../../lib/json/json-equality.js';
import { counted } from '../../lib/text/printable.js';
import type { MappedRecord } from '../mapped-record.js';
import type { Remark } from '../remark.js';
import { type ShopOrder, totalOf } from './shop-order.js';
import { figuresOf } from './shopify-figures.js';
import { formerSumsOf } from './shopify-former-sums.js';
import { itemsAfterEdits } from './shopify-items.js';
import { ShopifyLists } from './shopify-lists.js';
import { remarksOn } from './shopify-remarks.js';

const NO_ITEMS: Remark = {
  code: 'no-items',
  text: (orders) =>
    `${counted(orders, 'order')} came without line items, and counted as one item each. To add the items, import an export that has them.`,
};

/** @throws BadLine */
export function orderOf(record: MappedRecord): ShopOrder {
  if (record.text('quantity') === '') record.remark(NO_ITEMS);
  const gross = totalOf(record);
  const { currency } = gross;
  const lists = new ShopifyLists(record, gross);
  const figures = figuresOf(record, gross, lists);
  const money = orderMoneyOf(figures);
  for (const remark of remarksOn(record, lists, figures, money, currency)) record.remark(remark);

  const { total, paid, refunded } = money;
  const right = { order: total, payment: paid ?? 0, refund: refunded };
  const former = formerSumsOf(record, figures, lists.refunds);
  // A record that lacks its refund cannot prove a stored gross total wrong.
  const lacksRefund = figures.status === 'partly-refunded' && money.doubts.includes('part-unknown');
  const isTable = record.json('number') === undefined;
  const listsKeptMoney =
    figures.current !== undefined &&
    record.json('refunds') !== undefined &&
    lists.refunds.every(({ lines, discrepancy }) => lines.length > 0 || discrepancy !== undefined);
  // The first releases took the gross total for every amount that they derived from the status.
  const transfer = (amountMinor: number, time: string, wasGross: boolean) => ({
    amount: { amountMinor, currency },
    at: record.date(time),
    formerAmount: wasGross && !lacksRefund && amountMinor < figures.gross ? gross : undefined,
  });
  const wasPaid = !['partly-paid', 'authorized', 'unpaid', 'voided'].includes(figures.status);
  const cancelledAt = record.date('cancelledAt');
  return {
    placedAt: record.date('createdAt'),
    createdAt: record.date('storedAt'),
    total: { amountMinor: total, currency },
    formerTotal: !lacksRefund && total < figures.gross ? gross : undefined,
    misreading: isSame(former, right) ? undefined : { former, right, isCancelled: figures.isCancelled },
    hidesEdits: figures.current === undefined && !figures.received,
    derivesPayment: !isTable && paid !== undefined && !money.isPaymentRead && !listsKeptMoney,
    hidesRefund: lists.unconverted !== undefined && total === figures.gross,
    items: itemsAfterEdits(record, figures, money, currency),
    payment: paid === undefined ? undefined : transfer(paid, 'paidAt', wasPaid),
    refund: refunded === 0 ? undefined : transfer(refunded, 'refundedAt', figures.refunded === undefined),
    cancellation: cancelledAt && { at: cancelledAt },
  };
}
