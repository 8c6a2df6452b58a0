/**
 * A reading holds the heads, states and latest events of one customer, as its owner has them at one moment.
 * features/base/reading/readings.ts has the design.
 */
import type { CallContext, RecordedEvent } from './customer-store.js';
import type { StreamHead } from './stream/records.js';

/** The events that a reading carries for one stream. Older ones are read in pages. */
export const LATEST_EVENTS_MAX = 64;

/** The range of revisions that a stream holds. After a removal, `lastRevision` is below `firstRevision`. */
export interface Head extends Readonly<StreamHead> {
  /** Stays the same while the stream only grows. A removal, truncation, redaction, split or election changes it. */
  readonly token: string;
  /** Retention, and not a removal, has dropped the events before the first one. */
  readonly isTruncated: boolean;
}

export interface WantedStream {
  readonly aggregateType: string;
  readonly withState?: boolean;
  /** Asks for the latest events, back to this revision at most. */
  readonly eventsFrom?: number;
}

export interface WantedCustomer {
  readonly customerId: string;
  readonly streams: readonly WantedStream[];
}

/**
 * A stream's state and latest events. The owner may leave out either, and the caller must then ask for it with an
 * ordinary call.
 */
export interface StreamContent {
  readonly aggregateType: string;
  /** JSON in UTF-8, as the owner's model folds it. It is shared: never write into it. */
  readonly state?: Uint8Array | undefined;
  readonly stateVersion?: number | undefined;
  /** The latest events, newest first and not upcast. */
  readonly events?: readonly RecordedEvent[] | undefined;
}

export interface CustomerReading {
  /** A stream that never had events has no head. */
  readonly heads: readonly Head[];
  readonly contents: readonly StreamContent[];
  /** In an answer to another node: the owner's `modelCodeFingerprint`. */
  readonly codeFingerprint?: number;
}

/** Reads a customer linearizably. Calls in the same turn of the event loop are sent to each owner together. */
export type ReadCustomer = (
  wanted: WantedCustomer,
  context: CallContext,
) => CustomerReading | Promise<CustomerReading>;

export function hasEvents(head: Head | undefined): head is Head {
  return head !== undefined && head.lastRevision >= head.firstRevision;
}

export function eventCountOf(heads: Iterable<Head>): number {
  let count = 0;
  for (const { firstRevision, lastRevision } of heads) count += lastRevision + 1 - firstRevision;
  return count;
}

export function removedHead(aggregateType: string, lastRevision: number): Head {
  const firstRevision = lastRevision + 1;
  const token = `removed ${lastRevision}`;
  return { aggregateType, firstRevision, lastRevision, lastRecordedAtMs: 0, token, isTruncated: false };
}

/** Finds a stream's head or content. */
export function ofStream<Item extends { readonly aggregateType: string }>(
  items: readonly Item[],
  aggregateType: string,
): Item | undefined {
  for (const item of items) if (item.aggregateType === aggregateType) return item;
  return undefined;
}
