import type { Client, Consumer, TimerCall, TypedEvent } from 'ringfold';
import { invoices, subscription } from './model.ts';

/** Each period counts from the start, so a subscription from January 31st renews on February 28th and March 31st. */
interface Period {
  startedAt: string;
  number: number;
}

const startOf = ({ startedAt, number }: Period) =>
  Temporal.Instant.from(startedAt).toZonedDateTimeISO('UTC').add({ months: number });

const timerFor = (period: Period) => ({ name: 'renew', at: startOf(period), data: period });

/** Invoices each subscription at its start, and then once a month. Any number of processes can run this. */
export function renewSubscriptions(client: Client): Consumer {
  const subscriptions = client.for(subscription);

  async function renew({ customerId, data: period }: TimerCall<Period>) {
    const occurredAt = startOf(period);
    // A late renewal has the price of its own date.
    const then = await subscriptions.get(customerId, { occurredBy: occurredAt });
    if (then.status !== 'found' || !then.state.isActive) return undefined;
    const data = { month: occurredAt.toPlainDate().toPlainYearMonth().toString(), cents: then.state.cents };
    const issued = { type: 'issued', data, occurredAt } satisfies TypedEvent<typeof invoices>;
    return {
      append: [{ customerId, aggregate: invoices.type, events: issued }],
      later: [timerFor({ ...period, number: period.number + 1 })],
    };
  }

  return subscriptions.consume(
    'renewals',
    {
      from: 'beginning',
      eventTypes: ['started', 'cancelled'],
      onTimer: renew,
      // A cancellation can overtake an invoice. The rule then refuses the invoice, and nothing is left to do.
      onRefused: ({ error }) => {
        if (error.code !== 'RULE_REFUSED') throw error;
      },
    },
    async ({ customerId, revision, occurredAt }) => {
      // A late event that a newer one has overtaken leaves the timer alone.
      const after = await subscriptions.get(customerId, { atRevision: revision });
      if (after.status !== 'found' || (after.state.statusAtMs ?? 0) > occurredAt.getTime()) return undefined;
      if (!after.state.isActive) return { cancel: ['renew'] };
      return { later: [timerFor({ startedAt: occurredAt.toISOString(), number: 0 })] };
    },
  );
}
