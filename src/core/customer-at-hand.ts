import type { RecordedEvent } from './customer-store.js';
import type { StreamHead } from './stream/records.js';

/** A customer's short streams, in memory. A scan of its partition has found them, or its owner has sent them. */
export interface CustomerAtHand {
  readonly customerId: string;
  /** The heads of the customer's streams, all read at one moment. Later events are left out. */
  readonly streams: readonly StreamHead[];
  /** A stream's events as stored, oldest first. Undefined if it is long, has lost its first events, or was not read. */
  events(aggregateType: string): readonly RecordedEvent[] | undefined;
}
