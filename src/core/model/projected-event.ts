import { deepFreeze } from '../../lib/json/deep-freeze.js';
import { countedAtMs } from '../event-time.js';
import type { Aggregate } from './aggregate.js';
import { PostponedCall } from './loop-guard.js';
import type { ProjectedEvent } from './view-types.js';

/** An event as it is stored, with its JSON parsed. */
type ParsedEvent = Omit<ProjectedEvent, 'aggregateType' | 'state'>;

/**
 * Wraps an event for the projections of its aggregate. They all share it, so it is deeply frozen.
 * @param stateAfter returns the customer's state after the event; not called again once it has succeeded
 */
export function projectedEvent(
  aggregate: Aggregate,
  event: ParsedEvent,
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
  readonly statedAtMs: number | undefined;
  readonly isTimeGiven: boolean | undefined;
  readonly recordedAtMs: number;
  readonly #isImported: boolean | undefined;
  readonly #stateAfter: () => unknown;
  #state: unknown;
  /** Set while a guarded function has the event. See `StateReader`. */
  #hold: Hold | undefined;

  constructor(aggregate: Aggregate, event: ParsedEvent, stateAfter: () => unknown) {
    const { version, data } = aggregate.newest(event.type, event.version, event.data);
    this.aggregateType = aggregate.type;
    this.type = event.type;
    this.version = version;
    this.data = deepFreeze(data);
    this.metadata = deepFreeze(event.metadata);
    this.customerId = event.customerId;
    this.revision = event.revision;
    this.occurredAtMs = countedAtMs(event);
    this.statedAtMs = this.occurredAtMs === event.occurredAtMs ? undefined : event.occurredAtMs;
    this.isTimeGiven = event.isTimeGiven;
    this.recordedAtMs = event.recordedAtMs;
    this.#isImported = event.isImported;
    this.#stateAfter = stateAfter;
  }

  /** An accessor, so that it is not among the fields that an author's function can list or copy. */
  get isImported(): boolean | undefined {
    return this.#isImported;
  }

  get state(): unknown {
    const hold = this.#hold;
    if (hold !== undefined) {
      hold.isAsked = true;
      if (this.#state === undefined) throw hold.failure;
    }
    this.#state ??= deepFreeze(this.#stateAfter());
    return this.#state;
  }

  static hold(event: EventWithState, hold: Hold | undefined): void {
    event.#hold = hold;
  }

  static hasState(event: EventWithState): boolean {
    return event.#state !== undefined;
  }
}

interface Hold {
  isAsked: boolean;
  /** What `state` throws if it is not folded. */
  failure: unknown;
}

const NOT_FOLDED = new Error('the state is not folded yet');

/**
 * Folds `event.state` outside the calls of one function. A guarded call can be stopped anywhere, which the node's own
 * code would not survive, and a long history must not count as the function's time. So a call that asks for a state
 * that is not folded yet is given up, and repeated after the fold.
 */
export class StateReader {
  /** A function that has read the last event's state will probably read the next one too. */
  #readsState = false;

  run<Result>(event: ProjectedEvent, call: () => Result): Result {
    if (!(event instanceof EventWithState)) return call();
    const hold: Hold = { isAsked: false, failure: this.#readsState ? failureOfState(event) : NOT_FOLDED };
    const needsFold = () => hold.isAsked && hold.failure === NOT_FOLDED && !EventWithState.hasState(event);
    EventWithState.hold(event, hold);
    try {
      const result = call();
      if (!needsFold()) return result;
    } catch (thrown) {
      if (!needsFold()) throw thrown;
    } finally {
      EventWithState.hold(event, undefined);
      this.#readsState = hold.isAsked;
    }
    return this.run(event, call);
  }
}

/** Folds the state, and returns the error if that fails. */
function failureOfState(event: ProjectedEvent): unknown {
  try {
    void event.state;
    return undefined;
  } catch (thrown) {
    // The view's function must not see this error, because it might catch it and count the event without its state.
    if (thrown instanceof PostponedCall) throw thrown;
    return thrown;
  }
}
