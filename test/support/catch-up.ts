import { decodeCursor, encodeCursor } from '../../src/codec/checkpoint.js';
import type { SubscribedEvent, SubscribedRemoval } from '../../src/core/customer-store.js';
import { createModel, defineAggregate, z } from '../../src/core/model/index.js';
import type { Cursor } from '../../src/core/stream/cursor.js';
import { Tail } from '../../src/partition/feed/commit-tail.js';
import { Feed } from '../../src/partition/feed/feed.js';
import type { FeedFilter } from '../../src/partition/feed/feed-step.js';
import type { Partition } from '../../src/partition/partition.js';
import {
  type ByteRange,
  PartitionScope,
  type RowScan,
  type ScanOptions,
} from '../../src/partition/partition-scope.js';

const counter = {
  stateVersion: 1,
  initial: { count: 0 },
  events: {
    noted: {
      schema: z.strictObject({ text: z.string() }),
      fold: ({ count }: { count: number }) => ({ count: count + 1 }),
    },
  },
};

export const model = createModel([
  defineAggregate({ type: 'notes', ...counter }),
  defineAggregate({ type: 'visits', retain: { maxCount: 2 }, ...counter }),
]);

export const EVERYTHING: FeedFilter = {
  aggregateTypes: new Set(),
  eventTypes: new Set(),
  removals: true,
  redactions: true,
};

type Sent = SubscribedEvent | SubscribedRemoval;

/** Has no tail, so that a feed reads the store, and counts what it reads. */
export class CountingScope extends PartitionScope {
  rowCount = 0;
  scanCount = 0;
  isJournalUsed = false;
  readonly #way: 'journal' | 'scan';

  constructor({ copy }: Partition, way: 'journal' | 'scan') {
    super(copy);
    this.#way = way;
  }

  override get tail(): Tail {
    return new Tail(0, this.appliedIndex);
  }

  override changedHashes(afterIndex: number, throughIndex: number): Uint32Array | undefined {
    const hashes = this.#way === 'journal' ? super.changedHashes(afterIndex, throughIndex) : undefined;
    this.isJournalUsed ||= hashes !== undefined;
    return hashes;
  }

  override scan(range: ByteRange, options?: ScanOptions): RowScan {
    const scan = super.scan(range, this.#way === 'journal' ? options : { ...options, afterIndex: undefined });
    this.scanCount++;
    const next = async (rowsMax: number) => {
      const rows = await scan.next(rowsMax);
      this.rowCount += rows.length;
      return rows;
    };
    return { next, close: () => scan.close() };
  }
}

/** @param isResumed each step is taken by a new feed, from the cursor that a subscriber would have */
export async function catchUp(
  scope: PartitionScope,
  cursor: Cursor,
  filter = EVERYTHING,
  isResumed = false,
): Promise<Sent[]> {
  const sent: Sent[] = [];
  const open = (from: Cursor) => new Feed(scope, model, filter, from, encodeCursor);
  for (let feed = open(cursor); feed.isBehind;) {
    const { removals, events, isEmpty } = await feed.step();
    sent.push(...removals, ...events);
    if (isResumed && !isEmpty) feed = open(decodeCursor(feed.encodedCursor));
  }
  return sent;
}

export function cursorAt(fromIndex: number): Cursor {
  return { fromIndex, sentEvents: 0 };
}
