import type { RecordedEvent } from '../../core/customer-store.js';
import type { Cursor } from '../../core/stream/cursor.js';
import { Queue } from '../../lib/collections/queue.js';
import type { ReadAhead } from './read-ahead.js';

/** An event that was read, with its place in the feed. */
export interface Place {
  /** The cursor after the event. */
  readonly cursor: Cursor;
  readonly event: RecordedEvent;
  readonly sizeBytes: number;
  isDone: boolean;
  /** Whether the consumer's position has moved past this event. */
  isPassed: boolean;
}

/**
 * The events that a consumer has read and the position has not passed, in feed order. They are finished in any
 * order, but the position passes one only after all before it.
 */
export class DeliveryWindow {
  private readonly places = new Queue<Place>();
  private reached: Cursor;
  private sizeBytes = 0;
  /** Undefined once the window is closed. */
  #readAhead: ReadAhead | undefined;

  /** @param start where reading begins */
  constructor(start: Cursor, readAhead: ReadAhead) {
    this.reached = start;
    this.#readAhead = readAhead;
  }

  get isEmpty(): boolean {
    return this.places.size === 0;
  }

  get isFull(): boolean {
    return this.#readAhead?.isFull(this) ?? true;
  }

  get oldestRecordedAtMs(): number | undefined {
    return this.places.first?.event.recordedAtMs;
  }

  /** The places that are done although the position has not passed them, newest first. */
  get doneAhead(): Place[] {
    const places = this.places.slice();
    const firstOpen = places.findIndex(({ isDone }) => !isDone);
    return firstOpen === -1
      ? []
      : places
          .slice(firstOpen)
          .filter(({ isDone }) => isDone)
          .reverse();
  }

  add(cursor: Cursor, event: RecordedEvent, sizeBytes: number): Place {
    const place = { cursor, event, sizeBytes, isDone: false, isPassed: false };
    this.places.push(place);
    this.sizeBytes += sizeBytes;
    this.#report();
    return place;
  }

  /** The cursor before which all events are finished. @param end the cursor after all that was read */
  position(end: Cursor): Cursor {
    for (let first = this.places.first; first?.isDone === true; first = this.places.first) {
      this.places.shift();
      first.isPassed = true;
      this.sizeBytes -= first.sizeBytes;
      this.reached = first.cursor;
    }
    this.#report();
    if (this.places.size === 0) this.reached = end;
    return this.reached;
  }

  /** Leaves this window's part of the node's limits to the others. */
  close(): void {
    this.#readAhead?.delete(this);
    this.#readAhead = undefined;
  }

  #report(): void {
    this.#readAhead?.update(this, { events: this.places.size, sizeBytes: this.sizeBytes });
  }
}
