import type { RecordedEvent } from '../../core/customer-store.js';
import type { Cursor } from '../../core/stream/cursor.js';
import { Queue } from '../../lib/queue.js';

/** @limit consumer Unfinished events read ahead, per partition. The node pauses reading. */
const WINDOW_EVENTS_MAX = 2000;
/** @limit consumer Size of the unfinished events read ahead, per partition. The node pauses reading. */
const WINDOW_BYTES_MAX = 16 * 1024 * 1024;

/** An event that was read, and what its place in the partition's events is. */
export interface Place {
  /** After the event. */
  readonly cursor: Cursor;
  readonly event: RecordedEvent;
  readonly sizeBytes: number;
  isDone: boolean;
  /** The position has passed it. */
  isPassed: boolean;
}

/**
 * Events that a consumer has read and not dealt with, in the order in which it has read them. They are dealt with in any
 * order, but the position passes one only after all before it.
 */
export class Window {
  private readonly places = new Queue<Place>();
  private reached: Cursor;
  private sizeBytes = 0;

  /** @param start where reading begins */
  constructor(start: Cursor) {
    this.reached = start;
  }

  get isEmpty(): boolean {
    return this.places.size === 0;
  }

  get isFull(): boolean {
    return this.places.size >= WINDOW_EVENTS_MAX || this.sizeBytes >= WINDOW_BYTES_MAX;
  }

  /** Of the oldest event; undefined: there is none. */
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
    return place;
  }

  /** Everything before it is dealt with. @param end of what was read */
  position(end: Cursor): Cursor {
    for (let first = this.places.first; first?.isDone === true; first = this.places.first) {
      this.places.shift();
      first.isPassed = true;
      this.sizeBytes -= first.sizeBytes;
      this.reached = first.cursor;
    }
    if (this.places.size === 0) this.reached = end;
    return this.reached;
  }
}
