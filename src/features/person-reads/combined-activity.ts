import {
  ACTIVITY_STATE_LIMITS,
  type ActivityState,
  type EventTypeActivity,
} from '../../core/shop/activity.js';

type Counts = Omit<ActivityState, 'types'>;

/**
 * Returns the state that the built-in `activity` folds from the merged streams, given the state of each. Returns undefined
 * if only the events can decide it.
 */
export function combinedActivity(states: readonly ActivityState[]): ActivityState | undefined {
  const entries = states
    .flatMap((state) => Object.entries(state.types).map(([type, entry]) => ({ type, entry, state })))
    .sort((one, other) => one.entry.firstAtMs - other.entry.firstAtMs);
  const byType = Map.groupBy(entries, ({ type }) => type);
  const total = sumOf(states);
  const isComplete = entries.reduce((sum, { entry }) => sum + entry.events, 0) === total.events;
  if (!isComplete || byType.size > ACTIVITY_STATE_LIMITS.typesMax) return undefined;
  const types = new Map<string, EventTypeActivity>();
  for (const [type, holders] of byType) {
    const sum = sumOf(holders.map(({ entry }) => entry));
    const [last, tied] = holders.filter(({ entry }) => entry.lastAtMs === sum.lastAtMs);
    if (tied !== undefined || !keepsLastData(last!.entry, last!.state, states)) return undefined;
    types.set(type, { ...last!.entry, ...sum });
  }
  return { ...total, types: Object.fromEntries(types) };
}

/**
 * Whether the entry's `lastData` is certain to be the same in the merged history. In its own stream, an event without a
 * given time replaces `lastData` even if an earlier event claims a later time. Behind a later event of another customer
 * it does not (see `comparableTimes`). A state does not show whether it had such an event.
 */
function keepsLastData(
  entry: EventTypeActivity,
  own: ActivityState,
  states: readonly ActivityState[],
): boolean {
  const isApart = (other: Counts) => other.lastAtMs! <= entry.firstAtMs || other.firstAtMs! > own.lastAtMs!;
  return entry.firstAtMs === entry.lastAtMs || states.every((other) => other === own || isApart(other));
}

function sumOf(services: readonly Counts[]) {
  return {
    events: services.reduce((sum, { events }) => sum + events, 0),
    firstAtMs: Math.min(...services.map(({ firstAtMs }) => firstAtMs!)),
    lastAtMs: Math.max(...services.map(({ lastAtMs }) => lastAtMs!)),
  };
}
