/**
 * A person's state is a fold over its customers' events, which know nothing of repeats or ties. Where that fold would pick
 * the wrong fact, the right one is appended again to its own stream. So no reader needs a rule of its own.
 */
import type { FoldedEvent } from '../../model/aggregate.js';
import { CONTACT_FIELDS } from '../customer-profile.js';
import { eventsOf, type NewFact, type ProfileChange, timesOf } from './change.js';
import {
  compareFacts,
  fieldsOf,
  isRedacted,
  isSameValue,
  pathOf,
  type StoredFact,
  type StoredProfile,
  storedFact,
  timeKeyOf,
} from './facts.js';

/** Returns a change for each profile of one person. Most have no events. */
export function restatements<Profile extends StoredProfile>(
  profiles: readonly Profile[],
  canRestate: (profile: Profile, fact: NewFact) => boolean,
): ProfileChange[] {
  const restated = profiles.map((): NewFact[] => []);
  const fields = new Map(profiles.flatMap(fieldsOf).map((field) => [pathOf(field), field]));
  for (const field of fields.values()) {
    const ranked = profiles.map((profile, at) => ({ ...storedFact(profile, field), at })).sort(compareFacts);
    // Every fact must follow those that it overrides, so that the rest of the person stays right after an unlink.
    const overridden: StoredFact[] = [];
    for (const { at, ...fact } of ranked) {
      const eventAtMs = timeAfter(overridden, fact);
      if (eventAtMs !== undefined) restated[at]!.push({ ...fact, eventAtMs });
      overridden.push({ ...fact, eventAtMs: eventAtMs ?? fact.eventAtMs });
    }
  }
  return restated
    .map((facts, at) => facts.filter((fact) => canRestate(profiles[at]!, fact)))
    .map((facts) => ({ events: eventsOf(facts), times: timesOf(facts) }));
}

/**
 * A registration and a repeat are older as events than as statements, so the fold may prefer an imported order's name or
 * address that lies between the two times. Returns the times of the contact data that has been overridden in this way.
 */
export function overriddenTimes(
  stored: StoredProfile,
): { name: string; eventAtMs: number; statedAtMs: number }[] {
  return CONTACT_FIELDS.flatMap((name) => {
    const known = storedFact(stored, { kind: 'contact', name });
    const [eventAtMs = null, statedAtMs = known.statedAtMs] = stored.times[timeKeyOf(known)] ?? [];
    return eventAtMs !== null && statedAtMs > known.statedAtMs ? { name, eventAtMs, statedAtMs } : [];
  });
}

/** Returns the overridden contact data, at the times of its statements. */
export function overriddenFacts(
  stored: StoredProfile,
  events: readonly Pick<FoldedEvent, 'data' | 'occurredAtMs'>[],
): NewFact[] {
  return overriddenTimes(stored).flatMap(({ name, eventAtMs, statedAtMs }) => {
    const event = events.findLast(
      ({ data, occurredAtMs }) => occurredAtMs === eventAtMs && name in Object(data),
    );
    const fact = {
      kind: 'contact',
      name,
      value: Object(event?.data)[name],
      statedAtMs,
      eventAtMs: statedAtMs,
    } as const;
    const isUsable =
      event !== undefined && !isRedacted(fact) && !isSameValue(fact.value, storedFact(stored, fact).value);
    return isUsable ? fact : [];
  });
}

/** Returns the time for a new event, or undefined if the fact needs none. */
function timeAfter(overridden: readonly StoredFact[], fact: StoredFact): number | undefined {
  if (!fact.isStated) return undefined;
  const rivalsMs = overridden.flatMap(({ value, eventAtMs }) => {
    const isRival =
      eventAtMs !== null && eventAtMs >= (fact.eventAtMs ?? eventAtMs) && !isSameValue(value, fact.value);
    return isRival ? [eventAtMs + 1] : [];
  });
  return rivalsMs.length === 0 ? undefined : Math.max(fact.statedAtMs, ...rivalsMs);
}
