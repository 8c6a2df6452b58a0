/**
 * A person's state is folded from the events of all linked customers. The fold sees only event times, and not when a
 * value was last confirmed, so it may pick an outdated value. The right value is then *restated*: appended again with a
 * later time. Readers thus need no rule beyond the fold.
 *
 * If readers merged `$profile` themselves, `person`, `why`, segments and their caches would each need the rule, and
 * each repeat would invalidate them. A rule for ties in the fold would change the states of stored streams, so a
 * restated event wins a tie by being a millisecond later.
 */
import type { FoldedEvent } from '../../model/aggregate.js';
import { fieldOf } from '../../model/json-value.js';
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

/** Returns, for each profile of one person, the values to append again, except consents. Usually there are none. */
export function restatements<Profile extends StoredProfile>(
  profiles: readonly Profile[],
  canRestate: (profile: Profile, fact: NewFact) => boolean,
): ProfileChange[] {
  const restated = profiles.map((): NewFact[] => []);
  const fields = new Map(
    profiles
      .flatMap(fieldsOf)
      .filter(({ kind }) => kind !== 'consents')
      .map((field) => [pathOf(field), field]),
  );
  for (const field of fields.values()) {
    const ranked = profiles.map((profile, at) => ({ ...storedFact(profile, field), at })).sort(compareFacts);
    // Put the events of all values in order, not only the winner's, so that the state stays right if the winner is
    // unlinked.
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
 * Finds the contact fields that an older plain event has overridden, and returns the times of the lost values. For
 * example, a name is set on Monday and confirmed on Friday. An imported name dated Wednesday then wins the fold.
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

/** Returns the values that `overriddenTimes` finds, each dated at its last statement, ready to be appended again. */
export function overriddenFacts(
  stored: StoredProfile,
  events: readonly Pick<FoldedEvent, 'data' | 'occurredAtMs'>[],
): NewFact[] {
  return overriddenTimes(stored).flatMap(({ name, eventAtMs, statedAtMs }) => {
    const event = events.findLast(
      ({ data, occurredAtMs }) => occurredAtMs === eventAtMs && fieldOf(data, name) !== undefined,
    );
    const fact = {
      kind: 'contact',
      name,
      value: fieldOf(event?.data, name),
      statedAtMs,
      eventAtMs: statedAtMs,
    } as const;
    const isUsable =
      event !== undefined && !isRedacted(fact) && !isSameValue(fact.value, storedFact(stored, fact).value);
    return isUsable ? fact : [];
  });
}

/**
 * Returns the time that a new event needs to beat the `overridden` values, or undefined if the fact needs no new event.
 */
export function timeAfter(overridden: readonly StoredFact[], fact: StoredFact): number | undefined {
  if (!fact.isStated) return undefined;
  const rivalsMs = overridden.flatMap(({ value, eventAtMs }) => {
    const isRival =
      eventAtMs !== null && eventAtMs >= (fact.eventAtMs ?? eventAtMs) && !isSameValue(value, fact.value);
    return isRival ? [eventAtMs + 1] : [];
  });
  return rivalsMs.length === 0 ? undefined : Math.max(fact.statedAtMs, ...rivalsMs);
}
