import type { FilteredEvent } from '../../core/consumer-filter.js';
import type { ConsumerSettings } from '../../core/consumers.js';
import type { RecordedEvent, WriteRequest } from '../../core/customer-store.js';
import type { Checkpoints } from '../../core/stream/checkpoints.js';
import type { Cursor } from '../../core/stream/cursor.js';
import type { SetEntry } from '../../core/stream/log-entry.js';
import type { StreamHead } from '../../core/stream/records.js';
import type { Clock } from '../../ports/clock.js';
import type { Storage } from '../../ports/storage.js';
import type { Feed } from '../feed/feed.js';
import type { FeedFilter } from '../feed/feed-step.js';
import type { SlotKeys } from '../rows/keys.js';
import type { Outcome } from '../write/outcome.js';
import type { StreamName } from './consumed-streams.js';
import type { Demand } from './demand.js';
import type { OutboxHolds } from './outbox-holds.js';

/** Those of one consumer that this node knows, for all its partitions. */
export interface ConsumptionGroup {
  write: (write: WriteRequest) => Promise<void>;
  demand: () => Demand;
  /** `next` may have something. */
  onReady: () => void;
}

export interface ConsumptionOptions extends ConsumptionGroup {
  /** The filter counts only for a consumer that is new to the partition. */
  settings: ConsumerSettings;
  /** All members know the entry that changes a consumer's filter. */
  canChangeFilter: () => boolean;
  storage: Storage;
  keys: SlotKeys;
  clock: Clock;
  holds: Pick<OutboxHolds, 'released' | 'onHold'>;
  /** What is durable. */
  keepers: () => Checkpoints;
  row: (key: Uint8Array) => Uint8Array | undefined;
  firstRevisionOf: (customerId: string, aggregateType: string) => number | undefined;
  headOf: (stream: StreamName) => StreamHead | undefined;
  /** Of the stream's latest removal; 0: there was none. */
  removedAtIndex: (stream: StreamName) => number;
  /** `onCursor` is told where each event leads to. */
  feed: (filter: FeedFilter, cursor: Cursor, onCursor: (cursor: Cursor) => void) => Feed;
  /** Calls the listener when something was applied; returns how to stop that. */
  follow: (listener: () => void) => () => void;
  propose: (entry: SetEntry) => Promise<Outcome>;
  /** Up to where everything committed before is readable here. @throws NOT_OWNER */
  readIndexNow: () => number | Promise<number>;
  appliedIndex: () => number;
  whenApplied: (index: number) => Promise<void>;
  /** Up to where everything was recorded before that time, if it was not long ago. */
  indexBefore: (recordedFromMs: number) => number | undefined;
  /** Appends above the index; undefined: there are many. */
  countAfter: (index: number) => number | undefined;
  /** The first event of a stream from a revision on that is wanted, by default any. Undefined: there is none. */
  nextEvent: (
    stream: StreamName,
    fromRevision: number,
    isWanted?: (event: FilteredEvent) => boolean,
  ) => Promise<RecordedEvent | undefined>;
  digest: (bytes: Uint8Array) => Uint8Array;
  /** Returns the write as it may be stored. @throws what the store would say of it before it begins */
  check: (write: WriteRequest) => WriteRequest;
}
