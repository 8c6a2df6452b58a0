/** Reads all customers of a partition in the order of their rows. It neither uses nor fills a cache. */
import { decodeCommit, decodeCustomerRecord } from '../../codec/rows.js';
import type { CustomerAtHand } from '../../core/customer-at-hand.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import type { KeyRange } from '../../core/key-range.js';
import { headOf, type StreamHead } from '../../core/stream/records.js';
import type { PartitionScope, Row } from '../partition-scope.js';
import { customerAddress, hashOf, parseCustomerKey, parseStreamKey } from '../rows/keys.js';
import { isListed } from '../views/read-keys.js';
import { recordedEvent } from './recorded-event.js';

const PAGE_CUSTOMERS = 256;
/** A page ends early once it has read this much. */
const PAGE_BYTES_MAX = 2 * 1024 * 1024;
const ROWS_PER_READ = 256;
/**
 * The scan keeps a stream only within these two limits, so that its fold takes about a millisecond. A longer
 * stream is left to a lookup, which starts from a stored state.
 */
const STREAM_EVENTS_MAX = 256;
const STREAM_BYTES_MAX = 128 * 1024;

export interface ScannedPage {
  /**
   * The same customers as `listCustomers` finds. Take each one out when you use it: it keeps its events, and the
   * garbage collector would copy those of the whole page.
   */
  readonly customers: CustomerAtHand[];
  /** The page has all customers before this hash. */
  readonly nextHash: number;
}

/** Returns the first customers of a range within the partition's, with all that was committed before the call. */
export async function scanCustomers(scope: PartitionScope, range: KeyRange): Promise<ScannedPage> {
  if (range.start >= range.end) return { customers: [], nextHash: range.end };
  await scope.readIndex();
  const { rows, end } = await customerRows(scope, range);
  const customers = rows.filter(isListed).map((row) => new CustomerCommits(row));
  const nextHash = customers.length === 0 ? end : await readCommits(scope, customers, end);
  return { customers: customers.filter(({ hash }) => hash < nextHash), nextHash };
}

/**
 * Reads a page of customer rows. Customers with the same hash stay together, so that a hash is enough to continue from.
 */
async function customerRows(scope: PartitionScope, range: KeyRange): Promise<{ rows: Row[]; end: number }> {
  for (let limit = PAGE_CUSTOMERS; ; limit *= 2) {
    const rows = await scope.page(scope.keys.ofHashes('customer', range), { limit });
    if (rows.length < limit) return { rows, end: range.end };
    const end = hashOf(rows.at(-1)!.key);
    if (end > range.start) return { rows: rows.filter(({ key }) => hashOf(key) < end), end };
  }
}

/** Gives the customers their commits. Returns the hash that it has reached. */
async function readCommits(scope: PartitionScope, customers: readonly CustomerCommits[], end: number) {
  const { keys } = scope;
  const byId = new Map(customers.map((customer) => [customer.customerId, customer]));
  const range = keys.ofHashes('commit', { start: customers[0]!.hash, end });
  let sizeBytes = 0;
  let scan = scope.scan(range);
  try {
    for (let rows = await scan.next(ROWS_PER_READ); rows.length > 0; rows = await scan.next(ROWS_PER_READ)) {
      let isAnyWanted = false;
      for (const { key, value } of rows) {
        const { hash, customerId, aggregateType, firstRevision } = parseStreamKey(key)!;
        // End the page before this customer. The first customer stays even if it is incomplete, so that the scan
        // advances.
        if (sizeBytes > PAGE_BYTES_MAX) return Math.max(hash, customers[0]!.hash + 1);
        sizeBytes += value.length;
        if (byId.get(customerId)?.add(aggregateType, firstRevision, value)) isAnyWanted = true;
      }
      if (isAnyWanted) continue;
      // The rest of a long stream is skipped.
      const { space, customerId, hash, aggregateType } = parseStreamKey(rows.at(-1)!.key)!;
      const start = keys.commit(
        customerAddress(space, customerId, hash),
        aggregateType,
        Number.MAX_SAFE_INTEGER,
      );
      await scan.close();
      scan = scope.scan({ start, end: range.end });
    }
    return end;
  } finally {
    await scan.close();
  }
}

/** Commits are decoded on demand, because most questions concern one of a customer's streams. */
class CustomerCommits implements CustomerAtHand {
  readonly customerId: string;
  readonly hash: number;
  readonly streams: readonly StreamHead[];
  readonly #short: {
    readonly head: StreamHead;
    readonly commits: { firstRevision: number; row: Uint8Array }[];
    sizeBytes: number;
    events?: readonly RecordedEvent[];
  }[];

  constructor({ key, value }: Row) {
    this.customerId = parseCustomerKey(key)!.customerId;
    this.hash = hashOf(key);
    this.streams = decodeCustomerRecord(value).streams;
    this.#short = this.streams
      .filter(({ firstRevision, lastRevision }) => firstRevision === 0 && lastRevision < STREAM_EVENTS_MAX)
      .map((head) => ({ head, commits: [], sizeBytes: 0 }));
  }

  /** Returns false if neither this commit nor a later one of its stream is wanted. */
  add(aggregateType: string, firstRevision: number, row: Uint8Array): boolean {
    const stream = this.#shortStream(aggregateType);
    if (stream === undefined || firstRevision > stream.head.lastRevision) return false;
    stream.sizeBytes += row.length;
    if (stream.sizeBytes > STREAM_BYTES_MAX) return false;
    stream.commits.push({ firstRevision, row });
    return true;
  }

  events(aggregateType: string): readonly RecordedEvent[] | undefined {
    const stream = this.#shortStream(aggregateType);
    if (stream === undefined) return headOf(this, aggregateType) === undefined ? [] : undefined;
    if (stream.events !== undefined) return stream.events;
    const events: RecordedEvent[] = [];
    for (const { firstRevision, row } of stream.commits) {
      // A removal may have overtaken the scan. An ordinary read can distinguish that from damage.
      if (firstRevision !== events.length) return undefined;
      const placed = { customerId: this.customerId, aggregateType, firstRevision, commit: decodeCommit(row) };
      for (let at = 0; at < placed.commit.events.length; at++) events.push(recordedEvent(placed, at));
    }
    if (events.length === stream.head.lastRevision + 1) stream.events = events;
    return stream.events;
  }

  #shortStream(aggregateType: string) {
    return this.#short.find(({ head }) => head.aggregateType === aggregateType);
  }
}
