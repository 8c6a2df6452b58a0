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
import type { Scheduler } from '../../ports/scheduler.js';
import { MissingFact } from '../base/reading/missing-fact.js';
import type { Revised } from '../base/reserved-streams.js';

/**
 * A user's fold may be slow whatever the stream's size. After this time for one person, it is left to a lookup, which
 * can yield.
 */
const AUTHOR_FOLDS_MS_MAX = 10;

/** The folds for one person. */
export class FoldsAtHand {
  readonly #scheduler: Scheduler;
  #leftMs = AUTHOR_FOLDS_MS_MAX;

  constructor({ scheduler }: Clock) {
    this.#scheduler = scheduler;
  }

  /**
   * @param eventTypes skips the other events that the aggregate knows
   * @throws MissingFact
   */
  fold(
    aggregate: Aggregate,
    events: readonly RecordedEvent[],
    eventTypes?: EventTypes,
    parse = parsedEvent,
  ): unknown {
    try {
      if (hasAuthorCode(aggregate)) return this.#foldInTime(aggregate, events, parse);
      let state = aggregate.initial;
      for (const event of events) {
        const { type, version } = event;
        if (eventTypes?.has(type) === false && aggregate.eventVersions.get(type) === version) continue;
        state = aggregate.fold(state, parse(event));
      }
      return state;
    } catch {
      throw missingState(aggregate);
    }
  }

  /** As `ReservedStreams.get`. @throws MissingFact */
  reserved<Defined extends Aggregate>(
    customer: CustomerAtHand,
    aggregate: Defined,
  ): Revised<StateOf<Defined>> | undefined {
    const events = customer.events(aggregate.type);
    if (events === undefined) throw missingState(aggregate);
    if (events.length === 0) return undefined;
    return { state: this.fold(aggregate, events) as StateOf<Defined>, revision: events.length - 1 };
  }

  #foldInTime(aggregate: Aggregate, events: readonly RecordedEvent[], parse: typeof parsedEvent): unknown {
    const endsAtMs = this.#scheduler.workMs() + this.#leftMs;
    let state = aggregate.initial;
    for (const event of events) {
      if (this.#leftMs <= 0) throw missingState(aggregate);
      state = aggregate.fold(state, parse(event));
      this.#leftMs = endsAtMs - this.#scheduler.workMs();
    }
    // Encode the state as a lookup does, because a user's fold may set fields to undefined or exceed the size limit.
    const text = JSON.stringify(state);
    if (Buffer.byteLength(text) > LIMITS.stateBytesMax) throw missingState(aggregate);
    return JSON.parse(text);
  }
}

export function missingState({ type }: Aggregate): MissingFact {
  return new MissingFact(`the state of ${type}`);
}
