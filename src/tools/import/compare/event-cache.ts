import { LRUCache } from 'lru-cache';
import type { RecordedEvent } from '../../../client/types.js';

/** Roughly the memory that an event or a stream takes besides its data. */
const OVERHEAD_BYTES = 400;

/** Keeps the events of the most recently used streams, up to an estimated size. */
export class EventCache<Event extends Pick<RecordedEvent, 'data'> = RecordedEvent> {
  readonly #streams: LRUCache<string, { events: Event[]; sizeBytes: number }>;

  /** @param streamBytesMax a longer stream counts as this size, so that it is kept too */
  constructor(sizeBytesMax: number, streamBytesMax = Number.POSITIVE_INFINITY) {
    this.#streams = new LRUCache({
      maxSize: sizeBytesMax,
      sizeCalculation: ({ sizeBytes }) => Math.min(sizeBytes, streamBytesMax),
    });
  }

  get(stream: string): readonly Event[] | undefined {
    return this.#streams.get(stream)?.events;
  }

  /** @returns all events of the stream, even if they are too many to keep */
  add(stream: string, added: readonly Event[]): readonly Event[] {
    let { events, sizeBytes } = this.#streams.get(stream) ?? { events: [], sizeBytes: OVERHEAD_BYTES };
    for (const event of added) {
      events.push(event);
      sizeBytes += OVERHEAD_BYTES + 2 * (JSON.stringify(event.data)?.length ?? 0);
    }
    this.#streams.set(stream, { events, sizeBytes });
    return events;
  }

  delete(stream: string): void {
    this.#streams.delete(stream);
  }
}
