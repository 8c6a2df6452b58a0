import { UNDATED_AT_MS } from '../core/undated-time.js';
import { type AnyTime, dateOf } from '../lib/time/temporal.js';

export interface Occurrence {
  readonly atMs: number;
  /** Set unless the record is an order, a payment or a registration. Only those bring a removed person back. */
  readonly isPassive: boolean;
}

/**
 * Returns the time of a record, for comparison with a removal. It is the order's own time, so a later refund does not
 * make an old order new.
 */
export function occurrenceIn(events: readonly { type: string; occurredAt?: AnyTime }[]): Occurrence {
  const ofTypes = (...types: string[]) => events.filter(({ type }) => types.includes(type));
  const placed = ofTypes('order-placed', 'registered');
  const beginnings = placed.length > 0 ? placed : ofTypes('payment-received');
  const times = (beginnings.length > 0 ? beginnings : events).map(({ occurredAt }) =>
    occurredAt === undefined ? UNDATED_AT_MS : dateOf(occurredAt).getTime(),
  );
  const atMs = times.reduce((one, other) => Math.min(one, other), times[0] ?? UNDATED_AT_MS);
  return { atMs: Math.max(atMs, UNDATED_AT_MS), isPassive: beginnings.length === 0 };
}
