/**
 * Repeats how the previous release derived a Shopify order's sums. The result is only compared with the store, to tell
 * a misread order from a changed one. Do not improve it.
 *
 * If all stored figures match it, the record replaces them, even with the same date and without `--on-change correct`.
 * Letting the last of two statements with one date win would make sums depend on the order of arrival. A version mark
 * on each statement would enlarge every order, and could not tell a misread order from a changed one.
 */
import { isSettled, type OrderFigures } from '../../core/shop/order-money.js';
import type { OrderSums } from '../../core/shop/sales/report.js';
import type { MappedRecord } from '../mapped-record.js';
import { hasMoney, type RefundEntry, sumBy } from './shopify-lists.js';

export function formerSumsOf(
  record: MappedRecord,
  figures: OrderFigures,
  all: readonly RefundEntry[],
): OrderSums {
  const { gross, status, balance = 0, current = 0 } = figures;
  const entries = record.hasColumn(['transactionAmount', 'total_price']) ? all : [];
  const sum = (amountOf: (entry: RefundEntry) => number | undefined) => Math.round(sumBy(entries, amountOf));
  const hasRefunded = record.text('refunded') !== '';
  const refund = hasRefunded ? (figures.refunded ?? 0) : sum((entry) => entry.refunded);
  const pending = sum((entry) => entry.pending);
  const sums = (order: number, payment = paymentOf(figures, order, refund)) => ({
    order,
    payment,
    refund: refund || (status === 'refunded' && !hasRefunded ? payment : 0),
  });
  if (record.text('currentTotal') === '') {
    const isOwing = ['partly-paid', 'unpaid', 'voided', 'none'].includes(status);
    const rest = Math.max(gross - balance, Math.min(refund, gross));
    return isOwing || balance <= 0 || balance >= gross ? sums(gross) : sums(rest, rest);
  }
  if (status.endsWith('refunded') && refund + pending === 0) return sums(gross);
  const isEmptied = figures.isCancelled && current === 0;
  const kept = Math.max(
    0,
    sum((one) => (one.refunded > 0 && one.pending === 0 && one.lines.length > 0 ? one.discrepancy : 0)),
  );
  const returned = refund + pending + kept;
  const edits = entries.filter(({ lines }) => lines.length > 0).slice(0, -1);
  const removed = sumBy(edits, (entry) => (hasMoney(entry) ? 0 : sumBy(entry.lines, ({ price }) => price)));
  const edited = isEmptied ? Math.max(gross - Math.round(removed), returned) : current + returned;
  const order = edited < gross - figures.rounding ? edited : gross;
  const owed = Math.max(-balance, returned === 0 && order < gross ? sum((entry) => entry.failed) : 0);
  const isDerived = owed > 0 || (isEmptied && status === 'refunded');
  return isDerived ? sums(order, Math.min(gross, current + refund + kept + owed)) : sums(order);
}

function paymentOf({ status, balance, hasPaymentTime }: OrderFigures, total: number, refund: number): number {
  if (status === 'partly-paid') return Math.max(0, total - (balance ?? total));
  if (status === 'voided' && refund === 0) return 0;
  if (balance !== undefined && balance > 0 && balance < total)
    return Math.max(total - balance, Math.min(refund, total));
  const isProven = (status === 'none' || status === 'unknown') && (hasPaymentTime || refund > 0);
  return isSettled(status) || isProven ? total : 0;
}
