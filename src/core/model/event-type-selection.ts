import { RingfoldError } from '../errors.js';
import type { Aggregate } from './aggregate.js';
import { invalidModel, show } from './check-fields.js';

/**
 * Returns the event types that a definition names. An empty set means all.
 * @throws INVALID_MODEL unless `events` is a list of the aggregate's event types
 */
export function chosenEvents(
  where: string,
  field: string,
  aggregate: Aggregate,
  events: unknown,
): ReadonlySet<string> {
  if (events === undefined) return new Set();
  if (!Array.isArray(events) || events.length === 0)
    throw invalidModel(where, `${field} must be a list of names of events: leave it out to take all events`);
  for (const type of events) checkEventType(where, field, aggregate, type);
  return new Set(events);
}

function checkEventType(where: string, field: string, aggregate: Aggregate, type: unknown): void {
  if (typeof type !== 'string') throw invalidModel(where, `${field} has ${show(type)}, which is no name`);
  const refusal = refusalOfType(aggregate, type);
  if (refusal !== undefined) throw invalidModel(where, `${field}: ${refusal.message}`);
}

/** @throws UNKNOWN_EVENT for a type that none of the aggregates has */
export function checkEventsKnown(aggregates: readonly Aggregate[], types: readonly string[]): void {
  for (const type of types) {
    const refusals = aggregates.map((aggregate) => refusalOfType(aggregate, type));
    if (!refusals.includes(undefined)) throw refusals[0];
  }
}

/**
 * Returns the UNKNOWN_EVENT error if the aggregate lacks this event type. `check` looks up the type before it reads the
 * data, so any data will do.
 */
export function refusalOfType(aggregate: Aggregate, type: string): RingfoldError | undefined {
  try {
    aggregate.check(type, undefined, undefined);
    return undefined;
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    return error.code === 'UNKNOWN_EVENT' ? error : undefined;
  }
}
