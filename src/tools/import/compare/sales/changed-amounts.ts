import type { RecordedEvent } from '../../../../client/types.js';
import { decimalsOf } from '../../../../lib/money.js';
import type { Fate } from '../../fate.js';
import { changedError } from '../changed-lines.js';
import { isSame } from '../event-difference.js';
import { statementsOf, type Versions } from './event-versions.js';
import { amountOf, amountText, type MoneyLine } from './money-report.js';
import { hasOtherTime, type SalesContext } from './sales-context.js';
import { REFUND_STAYS } from './sales-remarks.js';
import { isKnownSource, isShop, SHOPIFY, STRIPE } from './sources.js';

/** Whether the import knows what a higher or lower amount in the file means. */
export function isComparable({ report, amount }: MoneyLine): boolean {
  return isKnownSource(report.source) && amount.currency === report.amount.currency;
}

/**
 * Decides on a line whose amount differs from its stored report. Returns undefined if the file's amount is accepted.
 */
export function refusalOfAmount(
  line: MoneyLine,
  stored: Versions,
  isMisread: boolean,
  { onChange, remarks }: SalesContext,
): Fate | undefined {
  const { append, report, amount } = line;
  const isRefund = report.type === 'payment-refunded';
  const isRunningSum = isComparable(line) && (isRefund || isShop(report.source));
  // Exports state the total paid and refunded so far, so a higher amount is more money rather than a change.
  const hasGrown = isRunningSum && amount.amountMinor > report.amount.amountMinor;
  if (onChange !== 'skip' && (hasGrown || isMisread)) return undefined;
  const isOlderRefund = isRunningSum && isRefund && !hasGrown;
  if (onChange === 'correct' && !isOlderRefund) return undefined;
  if (statementsOf(stored).some((statement) => isSame(amountOf(statement), amount))) return 'repeated';
  if (onChange === 'skip') return 'changed';
  if (!isOlderRefund)
    return changedError(`amount: ${amountText(report.amount)} became ${amountText(amount)}`);
  remarks.add(REFUND_STAYS, append);
  return 'changed';
}

/**
 * Earlier versions read the cents of Stripe's API as whole units, and treated a partly paid Shopify order as fully
 * paid.
 * @param events the customer's stored events
 */
export function wasMisread(
  line: MoneyLine,
  { appends }: Versions,
  events: readonly RecordedEvent[],
): boolean {
  const { append, report, amount } = line;
  const first = appends[0]![0]!;
  const storedMinor = report.amount.amountMinor;
  if (first.imported || !isComparable(line) || amount.amountMinor >= storedMinor) return false;
  if (!isSame(amountOf(first), report.amount)) return false;
  if (report.source === STRIPE)
    return (
      !first.isTimeGiven && storedMinor === amount.amountMinor * 10 ** (decimalsOf(amount.currency) ?? 0)
    );
  const isPayment = report.source === SHOPIFY && report.type === 'payment-received';
  if (!isPayment || appends.length > 1 || hasOtherTime(first, append.events[0]!)) return false;
  const order = events.find(
    ({ type, data }) => type === 'order-placed' && Object(data).orderId === report.orderId,
  );
  return isSame(Object(order?.data).total, report.amount);
}
