/**
 * The state of `activity` summarizes only a limited number of event types. This file computes the summary of any
 * further type from the events.
 */
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import { type ActivityState, type EventTypeActivity, keptData } from '../../core/shop/activity.js';
import type { StatePredicate } from './predicate.js';

interface ActivityEvent {
  readonly type: string;
  readonly occurredAtMs: number;
  parsedData(): unknown;
}

/** The type of events whose entry the predicate reads. Undefined if it reads something else. */
export function activityTypeOf({ aggregate, path }: StatePredicate): string | undefined {
  return aggregate.type === ACTIVITY && hasBuiltInFields(aggregate) && path[0] === 'types'
    ? path[1]
    : undefined;
}

/** Like `activityTypeOf`, but only if one of the states may have had no room for that type. */
export function uncountedTypeOf(predicate: StatePredicate, states: readonly unknown[]): string | undefined {
  const type = activityTypeOf(predicate);
  if (type === undefined || predicate.matcher.isLiteral) return undefined;
  return states.some((state) => mayLack(state as ActivityState, type)) ? type : undefined;
}

function mayLack({ events, types }: ActivityState, type: string): boolean {
  return (
    !Object.hasOwn(types, type) && Object.values(types).reduce((sum, one) => sum + one.events, 0) < events
  );
}

/** Summarizes the events of one type. Returns undefined if there are none. */
export async function entryOf(
  type: string,
  batches: AsyncIterable<readonly ActivityEvent[]>,
): Promise<EventTypeActivity | undefined> {
  let events = 0;
  let firstAtMs = Number.POSITIVE_INFINITY;
  let last: ActivityEvent | undefined;
  for await (const batch of batches)
    for (const event of batch) {
      if (event.type !== type) continue;
      events++;
      firstAtMs = Math.min(firstAtMs, event.occurredAtMs);
      // A stream is read backwards, so the newer of two simultaneous events stays.
      if (last === undefined || event.occurredAtMs > last.occurredAtMs) last = event;
    }
  return last && { events, firstAtMs, lastAtMs: last.occurredAtMs, lastData: keptData(last.parsedData()) };
}
