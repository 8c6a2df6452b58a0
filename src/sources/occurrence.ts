import { UNDATED_AT_MS } from '../lib/undated.js';

export interface Occurrence {
  readonly atMs: number;
  /** The record is no order, payment or registration, so it does not let a removed person begin anew. */
  readonly isPassive: boolean;
}

/** A later refund does not make an old order new, so the order's time counts for the whole record. */
export function occurrenceIn(
  events: readonly { type: string; occurredAt?: Date | string | number }[],
): Occurrence {
  const ofTypes = (...types: string[]) => events.filter(({ type }) => types.includes(type));
  const placed = ofTypes('order-placed', 'registered');
  const beginnings = placed.length > 0 ? placed : ofTypes('payment-received');
  const times = (beginnings.length > 0 ? beginnings : events).map(({ occurredAt }) =>
    occurredAt === undefined ? UNDATED_AT_MS : new Date(occurredAt).getTime(),
  );
  const atMs = times.reduce((one, other) => Math.min(one, other), times[0] ?? UNDATED_AT_MS);
  return { atMs: Math.max(atMs, UNDATED_AT_MS), isPassive: beginnings.length === 0 };
}
