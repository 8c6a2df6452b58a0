import { LRUCache } from 'lru-cache';
import type { RecordedEvent } from '../../../client/types.js';

/** Roughly the memory that an event or a stream takes besides its data. */
export const OVERHEAD_BYTES = 400;

/** Estimates the memory that events take. */
export function memoryBytesOf(events: readonly RecordedEvent[]): number {
  return events.reduce((sum, { data }) => sum + OVERHEAD_BYTES + 2 * (JSON.stringify(data)?.length ?? 0), 0);
}

/** Keeps the events of the most recently used streams, up to an estimated size. */
export class EventCache {
  readonly #streams: LRUCache<string, { events: RecordedEvent[]; sizeBytes: number }>;

  /** @param streamBytesMax a longer stream counts as this size, so that it is kept too */
  constructor(sizeBytesMax: number, streamBytesMax: number) {
    this.#streams = new LRUCache({
      maxSize: sizeBytesMax,
      sizeCalculation: ({ sizeBytes }) => Math.min(sizeBytes, streamBytesMax),
    });
  }

  get(stream: string): readonly RecordedEvent[] | undefined {
    return this.#streams.get(stream)?.events;
  }

  add(stream: string, added: readonly RecordedEvent[]): void {
    const { events, sizeBytes } = this.#streams.get(stream) ?? { events: [], sizeBytes: OVERHEAD_BYTES };
    for (const event of added) events.push(event);
    this.#streams.set(stream, { events, sizeBytes: sizeBytes + memoryBytesOf(added) });
  }

  delete(stream: string): void {
    this.#streams.delete(stream);
  }
}
