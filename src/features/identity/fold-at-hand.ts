/** Folds events that are in memory, without a cache. What fails here is left to a lookup, which reports the cause. */
import type { CustomerAtHand } from '../../core/customer-at-hand.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { StateOf } from '../../core/model/aggregate-definition.js';
import { hasAuthorCode } from '../../core/model/built-in-versions.js';
import { parsedEvent } from '../../core/model/folded-event.js';
import type { EventTypes } from '../../core/shop/state-dependencies.js';
import type { Clock } from '../../ports/clock.js';
import { MissingFact } from '../reading/missing-fact.js';
import type { Revised } from '../reserved-streams.js';

/** A user's fold may be slow whatever the stream's size. After this time it is left to a lookup, which can yield. */
const AUTHOR_FOLD_MS_MAX = 10;

/**
 * @param eventTypes skips the other events that the aggregate knows
 * @throws MissingFact
 */
export function foldAtHand(
  { scheduler }: Clock,
  aggregate: Aggregate,
  events: readonly RecordedEvent[],
  eventTypes?: EventTypes,
  parse = parsedEvent,
): unknown {
  const endsAtMs = hasAuthorCode(aggregate) ? scheduler.workMs() + AUTHOR_FOLD_MS_MAX : undefined;
  try {
    let state = aggregate.initial;
    for (const event of events) {
      const { type, version } = event;
      if (eventTypes?.has(type) === false && aggregate.eventVersions.get(type) === version) continue;
      if (endsAtMs !== undefined && scheduler.workMs() >= endsAtMs) throw missingState(aggregate);
      state = aggregate.fold(state, parse(event));
    }
    if (endsAtMs === undefined) return state;
    // Encode the state as a lookup does, because a user's fold may set fields to undefined or exceed the size limit.
    const text = JSON.stringify(state);
    if (Buffer.byteLength(text) > LIMITS.stateBytesMax) throw missingState(aggregate);
    return JSON.parse(text);
  } catch {
    throw missingState(aggregate);
  }
}

/** As `ReservedStreams.get`. @throws MissingFact */
export function reservedAtHand<Defined extends Aggregate>(
  clock: Clock,
  customer: CustomerAtHand,
  aggregate: Defined,
): Revised<StateOf<Defined>> | undefined {
  const events = customer.events(aggregate.type);
  if (events === undefined) throw missingState(aggregate);
  if (events.length === 0) return undefined;
  return { state: foldAtHand(clock, aggregate, events) as StateOf<Defined>, revision: events.length - 1 };
}

export function missingState({ type }: Aggregate): MissingFact {
  return new MissingFact(`the state of ${type}`);
}
