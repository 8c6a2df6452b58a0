import type { EventPage, RecordedEvent } from '../../../src/server/http/schemas.js';

/** Returns a page of one stream, newest first. */
export type PageReader = (pageToken: string | undefined) => Promise<EventPage>;

interface Cursor {
  readonly read: PageReader;
  pageToken?: string;
  /** The earliest time among its events so far. Minus infinity after its last page. */
  reachedMs: number;
}

const timeOf = ({ occurredAt }: RecordedEvent) => Date.parse(occurredAt);

/**
 * Merges streams by the time of their events, newest first, and reads only the pages that this needs. An event that was
 * appended long before its neighbours in time takes its place once its page is read.
 */
export class MergedStreams {
  private readonly cursors: Cursor[];
  private events: RecordedEvent[] = [];
  private reading: Promise<unknown> = Promise.resolve();

  constructor(readers: readonly PageReader[]) {
    this.cursors = readers.map((read) => ({ read, reachedMs: Number.POSITIVE_INFINITY }));
  }

  /** Calls run one after the other, so that no page is read twice. */
  newest(count: number): Promise<{ events: RecordedEvent[]; hasMore: boolean }> {
    const result = this.reading.then(() => this.readUpTo(count));
    this.reading = result.catch(() => undefined);
    return result;
  }

  private async readUpTo(count: number) {
    for (;;) {
      const frontMs = Math.max(...this.cursors.map(({ reachedMs }) => reachedMs));
      const hasPages = frontMs > Number.NEGATIVE_INFINITY;
      // Before the front, a stream may have events that are not read yet.
      const complete = this.events.filter((event) => timeOf(event) >= frontMs);
      if (complete.length >= count || !hasPages)
        return { events: complete.slice(0, count), hasMore: hasPages || complete.length > count };
      const atFront = this.cursors.filter(({ reachedMs }) => reachedMs === frontMs);
      // A page that arrives after a failure must not be added during the next call.
      const pages = await Promise.all(atFront.map(({ read, pageToken }) => read(pageToken)));
      for (const [at, page] of pages.entries()) this.add(atFront[at]!, page);
    }
  }

  private add(cursor: Cursor, { events, nextPageToken }: EventPage): void {
    cursor.pageToken = nextPageToken;
    cursor.reachedMs =
      nextPageToken === undefined
        ? Number.NEGATIVE_INFINITY
        : Math.min(cursor.reachedMs, ...events.map(timeOf));
    // The sort is stable, so events of one moment keep the order of their stream.
    this.events = [...this.events, ...events].sort((one, other) => timeOf(other) - timeOf(one));
  }
}
