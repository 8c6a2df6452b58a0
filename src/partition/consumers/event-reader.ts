import { accepts, areAlike, type ConsumerFilter, covers } from '../../core/consumer-filter.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import type { Feed } from '../feed/feed.js';
import type { StreamName } from './consumed-streams.js';
import type { ConsumptionOptions } from './consumption-options.js';
import { type Demand, filterFor, NO_DEMAND } from './demand.js';
import { firstUnreadRevision } from './unread-events.js';

type EventReaderOptions = Pick<
  ConsumptionOptions,
  'feed' | 'storage' | 'keys' | 'headOf' | 'indexBefore' | 'countAfter'
>;

/** Reads a partition's events for a consumer, with a filter that follows the demand of its processes. */
export class EventReader {
  filter: ConsumerFilter;
  /** Every event before it was delivered to `read`'s caller, or was not wanted. */
  cursor: Cursor;
  private readonly options: EventReaderOptions;
  private feed: Feed;
  private demand = NO_DEMAND;
  /** After each event of the feed's latest step. */
  private cursors: Cursor[] = [];
  /** Reading anew from before this index would repeat an event. */
  private deliveredIndex: number;
  /** How far it had read when a process last ran. */
  private attendedIndex: number;
  /** Reading anew from before the restored rows would repeat events without them. */
  private readonly inherited: Cursor['inherited'];

  constructor(options: EventReaderOptions, filter: ConsumerFilter, cursor: Cursor) {
    this.options = options;
    this.filter = filter;
    this.cursor = cursor;
    this.deliveredIndex = reachedIndex(cursor);
    this.attendedIndex = cursor.fromIndex;
    this.inherited = cursor.inherited;
    this.feed = this.openFeed();
  }

  get isBehind(): boolean {
    return this.feed.isBehind;
  }

  /** @throws UNAVAILABLE when the partition was split */
  checkRange(): void {
    this.feed.checkRange();
  }

  /** May move the cursor back, but never before an event that was delivered. */
  adapt(demand: Demand): void {
    if (this.demand.filters.length > 0) this.attendedIndex = this.cursor.fromIndex;
    this.demand = demand;
    const before = this.filter;
    const filter = filterFor(demand, before);
    if (areAlike(filter, before)) return;
    this.filter = filter;
    // An added type counts from the start of the process that asks for it, or from the stop of the last one before.
    const beginnings = demand.filters
      .filter((one) => !covers(before, one))
      .map(({ beganAtMs }) => Math.min(this.options.indexBefore(beganAtMs) ?? 0, this.attendedIndex));
    const fromIndex = Math.max(Math.min(...beginnings), this.deliveredIndex);
    const isRewound = this.cursor.scan === undefined && fromIndex < this.cursor.fromIndex;
    const inherited = fromIndex === 0 ? this.inherited : undefined;
    this.restartAt(isRewound ? { fromIndex, sentEvents: 0, ...(inherited && { inherited }) } : this.cursor);
  }

  /** Reads one step. @param deliver returns false to leave the event, and all after it, unread */
  async read(deliver: (event: RecordedEvent, after: Cursor) => boolean): Promise<void> {
    const { feed, cursors } = this;
    cursors.length = 0;
    const { events } = await feed.step();
    // The filter has changed meanwhile.
    if (feed !== this.feed) return feed.close();
    for (const [at, { event }] of events.entries()) {
      const after = cursors[at]!;
      if (accepts(this.filter, event)) {
        if (!deliver(event, after)) return this.restartAt(this.cursor);
        this.deliveredIndex = reachedIndex(after);
      }
      this.cursor = after;
    }
    this.cursor = feed.cursor;
  }

  /** The first revision of a stream, from `fromRevision` on, that is unread at the time of the call. Undefined: none is. */
  async firstUnread(name: StreamName, fromRevision: number): Promise<number | undefined> {
    const { cursor, options } = this;
    if (cursor.scan === undefined && options.countAfter(cursor.fromIndex) === 0) return undefined;
    const head = options.headOf(name);
    if (head === undefined) return undefined;
    const { lastRevision } = head;
    const firstRevision = Math.max(fromRevision, head.firstRevision);
    const revision = await firstUnreadRevision(options, { ...name, firstRevision, lastRevision }, cursor);
    return revision > lastRevision ? undefined : revision;
  }

  close(): void {
    this.feed.close();
  }

  private restartAt(cursor: Cursor): void {
    // A new feed would not notice a split that has already happened.
    this.feed.checkRange();
    this.feed.close();
    this.cursor = cursor;
    this.feed = this.openFeed();
  }

  private openFeed(): Feed {
    const { aggregateTypes, eventTypes } = this.filter;
    const filter = { aggregateTypes: new Set(aggregateTypes), eventTypes: new Set(eventTypes) };
    const cursors: Cursor[] = [];
    this.cursors = cursors;
    return this.options.feed(filter, this.cursor, (after) => cursors.push(after));
  }
}
