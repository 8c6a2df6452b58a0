import { deepFreeze } from '../../lib/json/deep-freeze.js';
import type { Aggregate, FoldedEvent } from './aggregate.js';
import type { ProjectedEvent } from './view-types.js';

/**
 * Wraps an event for the projections of its aggregate. They all share it, so it is deeply frozen.
 * @param stateAfter returns the customer's state after the event; not called again once it has succeeded
 */
export function projectedEvent(
  aggregate: Aggregate,
  event: FoldedEvent,
  stateAfter: () => unknown,
): ProjectedEvent {
  return Object.freeze(new EventWithState(aggregate, event, stateAfter));
}

/**
 * A class, because one is created for every event, and objects of fixed shape are much faster to build than spreads.
 */
class EventWithState implements ProjectedEvent {
  readonly aggregateType: string;
  readonly type: string;
  readonly version: number;
  readonly data: unknown;
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly customerId: string;
  readonly revision: number;
  readonly occurredAtMs: number;
  readonly isTimeGiven: boolean | undefined;
  readonly recordedAtMs: number;
  readonly #stateAfter: () => unknown;
  #state: unknown;

  constructor(aggregate: Aggregate, event: FoldedEvent, stateAfter: () => unknown) {
    const { version, data } = aggregate.newest(event.type, event.version, event.data);
    this.aggregateType = aggregate.type;
    this.type = event.type;
    this.version = version;
    this.data = deepFreeze(data);
    this.metadata = deepFreeze(event.metadata);
    this.customerId = event.customerId;
    this.revision = event.revision;
    this.occurredAtMs = event.occurredAtMs;
    this.isTimeGiven = event.isTimeGiven;
    this.recordedAtMs = event.recordedAtMs;
    this.#stateAfter = stateAfter;
  }

  get state(): unknown {
    this.#state ??= deepFreeze(this.#stateAfter());
    return this.#state;
  }
}
