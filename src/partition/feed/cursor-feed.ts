import type { RecordedEvent } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import type { Cursor } from '../../core/stream/cursor.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { PartitionScope } from '../partition-scope.js';
import { Feed } from './feed.js';
import type { FedCommit, FeedFilter } from './feed-step.js';

export interface FedEvent {
  readonly event: RecordedEvent;
  readonly commit: FedCommit;
  /** The cursor that continues after this event. */
  readonly after: Cursor;
}

/** A feed for views and consumers. Each event comes with its cursor, so that they can stop and save at any event. */
export class CursorFeed {
  private readonly feed: Feed;
  private readonly cursors: Cursor[] = [];

  constructor(scope: PartitionScope, model: Model, filter: FeedFilter, cursor: Cursor) {
    this.feed = new Feed(scope, model, filter, cursor, (after) => {
      this.cursors.push(after);
      return NO_BYTES;
    });
  }

  get cursor(): Cursor {
    return this.feed.cursor;
  }

  get isBehind(): boolean {
    return this.feed.isBehind;
  }

  /** Whether the next step must read the store instead of the in-memory tail. */
  get needsScan(): boolean {
    return this.feed.needsScan;
  }

  async step(): Promise<FedEvent[]> {
    this.cursors.length = 0;
    const { events, commits } = await this.feed.step();
    return events.map(({ event }, at) => ({ event, commit: commits[at]!, after: this.cursors[at]! }));
  }

  /** Releases the tail, which a scan holds until the feed has caught up. */
  close(): void {
    this.feed.close();
  }
}
