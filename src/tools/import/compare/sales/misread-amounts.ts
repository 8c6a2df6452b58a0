import { TIME_TOLERANCE_MS } from '../../../../core/shop/sales/line-events.js';
import { isSameMoney, moneyIn } from '../../../../core/shop/sales/sums.js';
import { vendorOf } from '../../../../core/shop/vendors.js';
import { decimalsOf } from '../../../../lib/money.js';
import type { KnownLine } from './sale-record.js';

/**
 * Whether an earlier version has stored too much for this line. Some read the cents of Stripe's API as whole units, and
 * some ignored the outstanding balance of a Shopify order.
 */
export function wasMisread({ record, line, entry, summary, versions }: KnownLine): boolean {
  const [amount, stored] = [moneyIn(line.data)!, entry.amount!];
  if (versions === undefined || entry.asOfMs !== undefined || amount.amountMinor >= stored.amountMinor)
    return false;
  if (line.misreadMinor === stored.amountMinor || (record.isMisread && entry.kind === 'payment')) return true;
  const first = versions.events[0]!;
  if (first.isImported || !isSameMoney(moneyIn(first.data), stored)) return false;
  const { misread } = vendorOf(record.report.source);
  if (misread === 'cents')
    return (
      !first.isTimeGiven &&
      stored.amountMinor === amount.amountMinor * 10 ** (decimalsOf(amount.currency) ?? 0)
    );
  const hasOtherTime =
    Math.abs(first.occurredAtMs - (line.occurredAtMs ?? first.occurredAtMs)) > TIME_TOLERANCE_MS;
  const isOnlyPayment = misread === 'balance' && entry.kind === 'payment' && versions.events.length === 1;
  return isOnlyPayment && !hasOtherTime && isSameMoney(summary.order?.amounts[0], stored);
}
