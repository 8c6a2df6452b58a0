import type { RecordedEvent } from '../../core/customer-store.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { ReadStream } from '../../core/model/rules.js';
import { foldedEvent, StreamRehearsal } from './stream-rehearsal.js';

/** One stream as the new model folds it, up to a moment that only moves forward. */
export class StreamReplay {
  readonly #events: readonly RecordedEvent[];
  readonly #folded: StreamRehearsal;
  /** Up to this time, the state rested on events that are gone. */
  readonly #unknownUntilMs: number;

  constructor(aggregate: Aggregate, events: readonly RecordedEvent[], wasRemoved: boolean) {
    const [first] = events;
    this.#events = events;
    this.#folded = new StreamRehearsal(first?.customerId ?? '', aggregate);
    if (first !== undefined) this.#folded.begin(first);
    // The time of a removal is not stored, but it precedes the stream's next event.
    const removedByMs = wasRemoved ? (first?.recordedAtMs ?? Infinity) : -Infinity;
    this.#unknownUntilMs = first?.stateBefore?.recordedAtMs ?? removedByMs;
  }

  /** Undefined if a fold has failed. */
  stateBefore(revision: number): unknown {
    return this.#foldWhile((event) => event.revision < revision);
  }

  /**
   * Lists what a rule may have read at this time: one entry, and another for each append in the same millisecond.
   * Empty if the state is unknown.
   */
  possibleAt(timeMs: number, countMax: number): ReadStream[] {
    const storedState = this.#foldWhile((event) => event.recordedAtMs < timeMs);
    if (storedState === undefined || timeMs <= this.#unknownUntilMs) return [];
    const events = this.#events;
    const { aggregate, eventCount: start } = this.#folded;
    const ends = [start];
    for (let at = start; events[at]?.recordedAtMs === timeMs && ends.length < countMax; at++) {
      const next = events[at + 1];
      if (next === undefined || Buffer.compare(next.appendId, events[at]!.appendId) !== 0) ends.push(at + 1);
    }
    const newEvent = (event: RecordedEvent) => ({ type: event.type, read: () => foldedEvent(event) });
    return ends.map((end) => ({
      aggregate,
      storedState,
      earlierEvents: events.slice(start, end).map(newEvent),
    }));
  }

  #foldWhile(isDue: (event: RecordedEvent) => boolean): unknown {
    const folded = this.#folded;
    for (const events = this.#events; folded.eventCount < events.length && isDue(events[folded.eventCount]!);)
      folded.add(events[folded.eventCount]!);
    return folded.state;
  }
}
