import type { Model } from '../../src/core/model/model.js';
import type { Cursor } from '../../src/core/stream/cursor.js';
import type { StreamHead } from '../../src/core/stream/records.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { type EncodeCursor, Feed, type FeedScope } from '../../src/partition/feed/feed.js';
import type { FeedFilter } from '../../src/partition/feed/feed-step.js';
import { TimeSlice } from '../../src/ports/time-slice.js';
import { ManualClock } from './manual-clock.js';

export interface FeedRows extends Pick<FeedScope, 'keys' | 'scan' | 'tail' | 'appliedIndex'> {
  partition?: number;
  encodeCursor?: EncodeCursor;
  firstRevisionOf?(customerId: string, aggregateType: string): number | undefined;
}

/** A real feed over rows and a tail that the test has made up. */
export function feedOver(rows: FeedRows, filter: FeedFilter, cursor: Cursor): Feed {
  const { partition = 0, keys, scan, tail, encodeCursor = () => NO_BYTES, firstRevisionOf = () => 0 } = rows;
  const slice = new TimeSlice(new ManualClock(), 'scan');
  const scope: FeedScope = {
    slice,
    nextSlice: () => slice.next(),
    partition,
    keys,
    scan,
    page: async () => [],
    tail,
    feedStepEventsMax: Number.POSITIVE_INFINITY,
    remote: undefined,
    restoredAtIndex: 0,
    get appliedIndex() {
      return rows.appliedIndex;
    },
    check: () => undefined,
    read: (read) => read(),
    changedHashes: () => undefined,
    customerIdOf: async () => undefined,
    holdCustomer: () => undefined,
    head: ({ customerId }, aggregateType) => {
      const firstRevision = firstRevisionOf(customerId, aggregateType);
      return firstRevision === undefined ? undefined : ({ firstRevision } as StreamHead);
    },
  };
  return new Feed(scope, { aggregates: [] } as unknown as Model, filter, cursor, encodeCursor);
}
