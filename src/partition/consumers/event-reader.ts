import {
  accepts,
  areAlike,
  type ClaimedFilter,
  claimsOf,
  covers,
  type FilteredEvent,
  joinClaims,
} from '../../core/consumer-filter.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { newestShape } from '../../core/model/upcast.js';
import { type Cursor, reachedIndex } from '../../core/stream/cursor.js';
import { CursorFeed } from '../feed/cursor-feed.js';
import type { ConsumerContext } from './consumer-context.js';
import { type Demand, NO_DEMAND } from './process-filters.js';
import { findEvent, firstUnreadRevision, headOfStream, type StreamName } from './stream-reads.js';

/** Reads a partition's events for a consumer, with a filter that follows the demand of its processes. */
export class EventReader {
  filter: ClaimedFilter;
  /** Every event before this cursor was delivered to `read`'s caller, or was not wanted. */
  cursor: Cursor;
  private readonly context: ConsumerContext;
  private feed: CursorFeed;
  private demand = NO_DEMAND;
  /** Reading anew from before this index would repeat an event. */
  private deliveredIndex: number;
  /** The index that the reader had reached when a process last ran. */
  private attendedIndex: number;
  /** The positions from before a restore. Without them, rewinding to the restored rows would repeat events. */
  private readonly inherited: Cursor['inherited'];

  constructor(context: ConsumerContext, filter: ClaimedFilter, cursor: Cursor) {
    this.context = context;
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

  /** Whether a process has asked for such events. It may have stopped since. */
  isWanted(event: FilteredEvent): boolean {
    return claimsOf(this.filter).some((claim) => accepts(claim, event));
  }

  /**
   * Widens the filter to the processes' demand. This may move the cursor back, but never before an event that was
   * delivered.
   */
  adapt(demand: Demand): void {
    if (this.demand.filters.length > 0) this.attendedIndex = this.cursor.fromIndex;
    this.demand = demand;
    const before = this.filter;
    this.filter = joinClaims([before, ...demand.filters]);
    if (areAlike(this.filter, before)) return;
    // A newly wanted type is read from the start of the process that wants it, or from when the previous process
    // stopped, if earlier.
    const beginnings = demand.filters
      .filter((one) => !covers(before, one))
      .map(({ beganAtMs }) =>
        Math.min(this.context.scope.tail.indexBefore(beganAtMs) ?? 0, this.attendedIndex),
      );
    const fromIndex = Math.max(Math.min(...beginnings), this.deliveredIndex);
    const isRewound = this.cursor.scan === undefined && fromIndex < this.cursor.fromIndex;
    const inherited = fromIndex === 0 ? this.inherited : undefined;
    this.restartAt(isRewound ? { fromIndex, sentEvents: 0, ...(inherited && { inherited }) } : this.cursor);
  }

  /** Drops the claims of processes that have stopped. At least one process must run. */
  narrow(): void {
    this.filter = joinClaims(this.demand.filters);
    this.restartAt(this.cursor);
  }

  /** Reads one step. @param deliver returns false to leave the event, and all after it, unread */
  async read(deliver: (event: RecordedEvent, after: Cursor) => boolean): Promise<void> {
    const { feed } = this;
    const events = await feed.step();
    // The filter has changed meanwhile.
    if (feed !== this.feed) return feed.close();
    for (const { event, after } of events) {
      if (accepts(this.filter, event)) {
        if (!deliver(event, after)) return this.restartAt(this.cursor);
        this.deliveredIndex = reachedIndex(after);
      }
      this.cursor = after;
    }
    this.cursor = feed.cursor;
  }

  /** Passes the entries up to an index without reading them. They must have no event for the filter. */
  skipTo(fromIndex: number): void {
    if (fromIndex > this.cursor.fromIndex) this.restartAt({ fromIndex, sentEvents: 0 });
  }

  /** The first revision of a stream, from `fromRevision` on, that is unread at the time of the call. Undefined: none is. */
  async firstUnread(name: StreamName, fromRevision: number): Promise<number | undefined> {
    const { cursor } = this;
    const { scope } = this.context;
    if (cursor.scan === undefined && scope.tail.countAfter(cursor.fromIndex) === 0) return undefined;
    const head = headOfStream(scope, name);
    if (head === undefined) return undefined;
    const { lastRevision } = head;
    const firstRevision = Math.max(fromRevision, head.firstRevision);
    const revision = await firstUnreadRevision(scope, { ...name, firstRevision, lastRevision }, cursor);
    return revision > lastRevision ? undefined : revision;
  }

  /** Reads the next event of one stream, from a revision on, apart from the feed. */
  async nextEvent(
    name: StreamName,
    fromRevision: number,
    which: 'any' | 'wanted',
  ): Promise<RecordedEvent | undefined> {
    const { scope, environment } = this.context;
    const event = await findEvent(scope, name, fromRevision, (one) => which === 'any' || this.isWanted(one));
    return event && newestShape(environment.model)(event);
  }

  close(): void {
    this.feed.close();
  }

  private restartAt(cursor: Cursor): void {
    this.feed.close();
    this.cursor = cursor;
    this.feed = this.openFeed();
  }

  private openFeed(): CursorFeed {
    const { aggregateTypes, eventTypes } = this.filter;
    const filter = { aggregateTypes: new Set(aggregateTypes), eventTypes: new Set(eventTypes) };
    return new CursorFeed(this.context.scope, this.context.environment.model, filter, this.cursor);
  }
}
