import type { NewEvent } from '../../../../client/types.js';
import { RingfoldError } from '../../../../core/errors.js';
import type { Money } from '../../../../core/shop/customer-events.js';
import { moneyText } from '../../../../lib/money.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { ModelProbe } from './model-probe.js';
import { type MoneyLine, type MoneyReport, nounOf, SAME_AS } from './money-report.js';
import { hasOtherTime } from './sales-context.js';

/** A positive difference becomes a payment or refund like the line's own. Zero or less becomes a correction. */
export function differenceEvent(
  { append, report, stored }: MoneyLine,
  amount: Money,
  partners: readonly MoneyReport[],
): NewEvent {
  const event = append.events[0]!;
  const metadata = {
    ...event.metadata,
    ...(partners.length > 0 && { [SAME_AS]: partners.map(({ id }) => id) }),
  };
  // If the file repeats the time of the first payment or refund, the time of the second one is unknown.
  const isTimeNew = stored?.appends.flat().every((earlier) => hasOtherTime(earlier, event)) ?? true;
  const occurredAt = isTimeNew && amount.amountMinor >= 0 ? event.occurredAt : undefined;
  if (amount.amountMinor > 0)
    return { ...event, data: { ...Object(event.data), amount }, metadata, occurredAt };
  const isRefund = report.type === 'payment-refunded';
  const orderId = [report, ...partners].find((one) => one.orderId !== undefined)?.orderId;
  const reason =
    partners.length > 0 || amount.amountMinor === 0
      ? `${report.source || 'the file'} reports a ${nounOf(report)} that is already counted`
      : `an import of ${report.source || 'a file'} had counted too much for this customer`;
  return {
    type: isRefund && amount.amountMinor < 0 ? 'refund-corrected' : 'payment-corrected',
    data: { amount, ...(orderId !== undefined && { orderId }), reason },
    metadata,
    occurredAt,
  };
}

/** Returns an error if the cluster cannot store the corrections among the events. */
export async function refusalByCluster(
  append: NumberedAppend,
  events: readonly NewEvent[],
  probe: ModelProbe,
): Promise<RingfoldError | undefined> {
  for (const { type, data } of events) {
    if (type !== 'payment-corrected' && type !== 'refund-corrected') continue;
    const support = await probe.supports(type, append);
    if (support === 'yes') continue;
    const { amountMinor, currency } = Object(data).amount;
    const remedy =
      support === 'level'
        ? 'run `ringfold upgrade`, then import the file again to correct that'
        : `the node's model has no event ${type} to correct that`;
    const excess = moneyText(-amountMinor, currency);
    return new RingfoldError(
      'APPEND_ID_REUSED',
      `earlier imports have counted ${excess} too much of it; ${remedy}`,
    );
  }
  return undefined;
}
