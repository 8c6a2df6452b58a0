/**
 * The state of `activity` summarizes only a limited number of event types. This file computes the summary of any
 * further type from the events.
 */
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import { type ActivityState, type EventTypeActivity, keptData } from '../../core/shop/activity.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { StatePredicate } from './predicate.js';

interface ActivityEvent {
  readonly type: string;
  readonly occurredAtMs: number;
  readonly data: Uint8Array;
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
  if (type === undefined) return undefined;
  return states.some((state) => mayLack(state as ActivityState, type)) ? type : undefined;
}

function mayLack({ events, types }: ActivityState, type: string): boolean {
  return (
    !Object.hasOwn(types, type) && Object.values(types).reduce((sum, one) => sum + one.events, 0) < events
  );
}

/** Summarizes the events of one type. */
export class ActivitySummary {
  readonly #type: string;
  #eventCount = 0;
  #firstAtMs = Number.POSITIVE_INFINITY;
  #last: ActivityEvent | undefined;

  constructor(type: string) {
    this.#type = type;
  }

  /** @param events of any types, each stream's newest first */
  add(events: readonly ActivityEvent[]): this {
    for (const event of events) {
      if (event.type !== this.#type) continue;
      this.#eventCount++;
      this.#firstAtMs = Math.min(this.#firstAtMs, event.occurredAtMs);
      // The newer of two simultaneous events stays.
      if (this.#last === undefined || event.occurredAtMs > this.#last.occurredAtMs) this.#last = event;
    }
    return this;
  }

  /** Undefined if there were no events of the type. */
  get entry(): EventTypeActivity | undefined {
    if (this.#last === undefined) return undefined;
    const lastData = keptData(parseJsonBytes(this.#last.data));
    return {
      events: this.#eventCount,
      firstAtMs: this.#firstAtMs,
      lastAtMs: this.#last.occurredAtMs,
      lastData,
    };
  }
}
