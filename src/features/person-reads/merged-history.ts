import type { ReadRequest, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { countedAtMs } from '../../core/event-time.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { Reading } from '../base/reading/reading.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { mergedOrder } from './merge-events.js';

/**
 * Events of a person that one call holds in memory. A longer history is read in pages, and a node merges only one such
 * history at a time.
 */
const PAGE_EVENTS_MAX = 2048;
const PAGE_BYTES_MAX = 1024 * 1024;
const STREAMS_AT_ONCE_MAX = 16;
/** Roughly the size of an event besides its data. */
const EVENT_BYTES = 100;

export interface HistoryRequest {
  readonly customers: readonly StreamRange[];
  readonly aggregateType: string;
  readonly asStored?: boolean;
}

interface StreamRange {
  readonly customerId: string;
  readonly fromRevision?: number;
  readonly toRevision?: number;
}

interface Stream extends StreamRange {
  firstRevision: number;
  eventCount: number;
  /** All its events, if the whole history fits one page. */
  kept?: RecordedEvent[];
}

/**
 * The streams of several customers as one history. A first pass finds the order, which takes two bytes for each event.
 * Unless the events fit one page, they are read again whenever they are needed.
 */
export class MergedHistory {
  readonly streams: readonly Stream[];
  readonly slices: TimeSlice;
  eventCount = 0;
  sizeBytes = 0;
  readonly #request: HistoryRequest;
  readonly #reading: Reading;
  /** For each event of each page: the index of its stream. */
  readonly #pages: Uint16Array[] = [];

  private constructor(clock: Clock, request: HistoryRequest, reading: Reading) {
    this.#request = request;
    this.#reading = reading;
    this.slices = new TimeSlice(clock, 'person', reading);
    this.streams = request.customers
      .map(({ customerId, fromRevision, toRevision }) => ({
        customerId,
        fromRevision,
        toRevision,
        firstRevision: 0,
        eventCount: 0,
      }))
      .sort((one, other) => (one.customerId < other.customerId ? -1 : 1));
  }

  /** Returns undefined if the events do not fit one page. */
  static async ifShort(clock: Clock, request: HistoryRequest, reading: Reading) {
    const history = new MergedHistory(clock, request, reading);
    for (const stream of history.streams) stream.kept = [];
    return (await history.#findOrder(PAGE_EVENTS_MAX, PAGE_BYTES_MAX)) ? history : undefined;
  }

  /** @throws REQUEST_TOO_LARGE */
  static async paged(clock: Clock, request: HistoryRequest, reading: Reading) {
    const { mergedEventsMax, mergedBytesMax } = IDENTITY_LIMITS;
    const history = new MergedHistory(clock, request, reading);
    // The caller may have gone while this call waited for its turn.
    await history.slices.next();
    if (await history.#findOrder(mergedEventsMax, mergedBytesMax)) return history;
    const message =
      `the person has more '${request.aggregateType}' events than can be merged (${mergedEventsMax}, or ${mergedBytesMax} bytes): ` +
      'read each customer by itself';
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  }

  /** @throws CUSTOMER_REMOVED if a stream was removed since the first pass */
  async *pages(direction: ReadRequest['direction']): AsyncGenerator<RecordedEvent[]> {
    const isForwards = direction === 'forwards';
    const readCounts = this.streams.map(() => 0);
    for (const page of isForwards ? this.#pages : this.#pages.toReversed()) {
      const counts = this.streams.map(() => 0);
      for (const at of page) counts[at]!++;
      const ranges = await this.#forEachStream(async (stream, at) => {
        const [count, readCount] = [counts[at]!, readCounts[at]!];
        readCounts[at] = readCount + count;
        const offset = isForwards ? readCount : stream.eventCount - readCount - count;
        return (stream.kept ?? (await this.#readAgain(stream, offset, count))).values();
      });
      const events = Array.from(page, (at) => ranges[at]!.next().value!);
      yield isForwards ? events : events.reverse();
    }
  }

  /** Visits the events in order, and lets other calls run in between. */
  async visit(onEvent: (event: RecordedEvent) => void): Promise<void> {
    for await (const events of this.pages('forwards'))
      for (const event of events) {
        onEvent(event);
        if (this.slices.isOver) await this.slices.next();
      }
  }

  /** Returns false if the history exceeds a limit. */
  async #findOrder(eventsMax: number, bytesMax: number): Promise<boolean> {
    const fits = () => this.eventCount <= eventsMax && this.sizeBytes <= bytesMax;
    const timesMs = this.streams.map((): number[] => []);
    const sizes = this.streams.map((): number[] => []);
    await this.#forEachStream(async (stream, at) => {
      if (!fits()) return;
      for await (const { events } of this.#read(stream, stream.fromRevision, stream.toRevision)) {
        for (const event of events) {
          if (stream.eventCount++ === 0) stream.firstRevision = event.revision;
          stream.kept?.push(event);
          timesMs[at]!.push(countedAtMs(event));
          sizes[at]!.push(sizeOf(event));
          this.sizeBytes += sizeOf(event);
        }
        this.eventCount += events.length;
        if (!fits()) return;
        if (this.slices.isOver) await this.slices.next();
      }
    });
    if (fits()) this.#splitIntoPages(mergedOrder(timesMs), sizes);
    return fits();
  }

  #splitIntoPages(order: Uint16Array, sizes: readonly number[][]): void {
    const nextSizes = sizes.map((ofStream) => ofStream.values());
    for (let [start, end] = [0, 0]; start < order.length; start = end) {
      const endMax = Math.min(order.length, start + PAGE_EVENTS_MAX);
      for (let sizeBytes = 0; end < endMax && sizeBytes < PAGE_BYTES_MAX; end++)
        sizeBytes += nextSizes[order[end]!]!.next().value!;
      this.#pages.push(order.subarray(start, end));
    }
  }

  async #readAgain(stream: Stream, offset: number, count: number): Promise<RecordedEvent[]> {
    if (count === 0) return [];
    const fromRevision = stream.firstRevision + offset;
    const all: RecordedEvent[] = [];
    for await (const { events } of this.#read(stream, fromRevision, fromRevision + count - 1))
      all.push(...events);
    return all;
  }

  #read({ customerId }: Stream, fromRevision: number | undefined, toRevision: number | undefined) {
    const { aggregateType, asStored } = this.#request;
    return this.#reading.events({ customerId, aggregateType, asStored, fromRevision, toRevision });
  }

  #forEachStream<Result>(read: (stream: Stream, at: number) => Promise<Result>): Promise<Result[]> {
    const readers = new Semaphore(STREAMS_AT_ONCE_MAX);
    const readInTurn = async (stream: Stream, at: number) => {
      // Yield to other calls, because short streams are read without any wait, and a person may have many.
      if (this.slices.isOver) await this.slices.next();
      return await read(stream, at);
    };
    return Promise.all(this.streams.map((stream, at) => readers.run(() => readInTurn(stream, at))));
  }
}

export function sizeOf({ data, metadata }: RecordedEvent): number {
  return data.length + metadata.length + EVENT_BYTES;
}
