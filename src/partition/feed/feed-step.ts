import { ALL } from '../../core/access/account.js';
import type {
  RecordedEvent,
  StreamRemoval,
  SubscribedEvent,
  SubscribedRemoval,
} from '../../core/customer-store.js';
import { isReserved } from '../../core/reserved-names.js';
import type { Cursor } from '../../core/stream/cursor.js';
import { assert } from '../../lib/assert.js';
import { messageSizeBytes } from '../read/message-size.js';
import { type PlacedCommit, recordedEvent } from '../read/recorded-event.js';

/** Which events a subscriber wants; an empty set means all. */
export interface FeedFilter {
  aggregateTypes: ReadonlySet<string>;
  eventTypes: ReadonlySet<string>;
  /** Whether to report removals too. `eventTypes` does not apply to them. */
  removals?: boolean;
  /** Whether to report redactions too. Requires `removals`. */
  redactions?: boolean;
  /** Events as they were appended, instead of in their newest shape. */
  asStored?: boolean;
  /** A scan gathers many events in a step, for a reader that pays a log entry for each step. */
  inBulk?: boolean;
  /** A scan hands over the commits that it skips before a wanted one, for a reader that folds states. */
  withSkipped?: boolean;
  /** A step may bring events that were removed after it began. That lets a scan read the customers' rows in pages. */
  toleratesRemoved?: boolean;
}

/** Reserved aggregates pass only if the filter names them. */
export function hasAggregate({ aggregateTypes }: FeedFilter, aggregateType: string): boolean {
  return aggregateTypes.has(aggregateType) || (!isReserved(aggregateType) && isOpenEnded(aggregateTypes));
}

/** Whether every ordinary aggregate passes, even if it is not named. */
export function isOpenEnded(aggregateTypes: ReadonlySet<string>): boolean {
  return aggregateTypes.size === 0 || aggregateTypes.has(ALL);
}

/** The commit of an event in a step. */
export interface FedCommit extends PlacedCommit {
  /** Commits of the same stream that a scan has skipped just before this one, oldest first. See `withSkipped`. */
  skipped?: readonly PlacedCommit[] | undefined;
}

export interface FeedStepSource {
  partition: number;
  eventsMax: number;
  encodeCursor: (cursor: Cursor) => Uint8Array;
  /** The event as the newest model has it. */
  newest: (event: RecordedEvent) => RecordedEvent;
}

/** About the size of a step's message. The event that passes it is the last one. */
const STEP_BYTES_MAX = 256 * 1024;

/** The approximate size of a removal in a message. */
const REMOVAL_BYTES = 100;

/** What one step of a feed brings: about one message. Removals come before events. */
export class FeedStep {
  /** The commit of each event. */
  readonly commits: FedCommit[] = [];
  private readonly source: FeedStepSource;
  private readonly filter: FeedFilter;
  private readonly added: SubscribedEvent[] = [];
  private readonly addedRemovals: SubscribedRemoval[] = [];
  private sizeBytes = 0;
  /** The entry of the last removal that was added. */
  private lastRemovalIndex: number | undefined;

  constructor(source: FeedStepSource, filter: FeedFilter) {
    this.source = source;
    this.filter = filter;
  }

  get events(): readonly SubscribedEvent[] {
    return this.added;
  }

  get removals(): readonly SubscribedRemoval[] {
    return this.addedRemovals;
  }

  get isEmpty(): boolean {
    return this.added.length === 0 && this.addedRemovals.length === 0;
  }

  get isFull(): boolean {
    return this.sizeBytes >= STEP_BYTES_MAX || this.added.length >= this.source.eventsMax;
  }

  /** Whether the filter lets such events pass. */
  wants(aggregateType: string, eventType: string): boolean {
    const { eventTypes } = this.filter;
    return hasAggregate(this.filter, aggregateType) && (eventTypes.size === 0 || eventTypes.has(eventType));
  }

  /** Adds one event of a commit, if the filter wants it. `cursor` is the position after the event. */
  add(placed: FedCommit, at: number, cursor: Cursor): void {
    if (!this.wants(placed.aggregateType, placed.commit.events[at]!.type)) return;
    const stored = recordedEvent(placed, at);
    const event = this.filter.asStored ? stored : this.source.newest(stored);
    const encoded = this.source.encodeCursor(cursor);
    this.added.push({ event, partition: this.source.partition, cursor: encoded });
    this.commits.push(placed);
    this.sizeBytes += messageSizeBytes(event) + encoded.length;
  }

  /** As `add`. @param index identifies the entry among those of its customer; undefined if that is not known */
  addRemoval(removal: StreamRemoval, cursor: Cursor, index?: number): void {
    assert(this.added.length === 0, 'removals come before the events of a step');
    if (removal.isRedaction && !this.filter.redactions) return;
    if (!hasAggregate(this.filter, removal.aggregateType)) return;
    const last = this.addedRemovals.at(-1);
    const isSameEntry = index !== undefined && index === this.lastRemovalIndex && !removal.isRedaction;
    if (isSameEntry && Buffer.compare(last!.removal.customerDigest, removal.customerDigest) === 0)
      last!.continues = true;
    this.lastRemovalIndex = removal.isRedaction ? undefined : index;
    const encoded = this.source.encodeCursor(cursor);
    this.addedRemovals.push({ removal, partition: this.source.partition, cursor: encoded });
    this.sizeBytes += REMOVAL_BYTES + removal.customerId.length + encoded.length;
  }
}
