import { UNDATED_AT_MS } from '../lib/undated.js';

export interface Occurrence {
  readonly atMs: number;
  /** The record is neither an order nor a registration, so it does not let a removed person begin anew. */
  readonly isPassive: boolean;
}

/** A later refund does not make an old order new, so the order's time counts for the whole record. */
export function occurrenceIn(
  events: readonly { type: string; occurredAt?: Date | string | number }[],
): Occurrence {
  const beginnings = events.filter(({ type }) => type === 'order-placed' || type === 'registered');
  const times = (beginnings.length > 0 ? beginnings : events).map(({ occurredAt }) =>
    occurredAt === undefined ? UNDATED_AT_MS : new Date(occurredAt).getTime(),
  );
  const atMs = times.reduce((one, other) => Math.min(one, other), times[0] ?? UNDATED_AT_MS);
  return { atMs: Math.max(atMs, UNDATED_AT_MS), isPassive: beginnings.length === 0 };
}
