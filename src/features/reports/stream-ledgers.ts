import { LRUCache } from 'lru-cache';
import { untilDecided } from '../../core/attempts.js';
import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import { compareBytes } from '../../lib/bytes.js';
import { HEAP_SHARE_BYTES } from '../../lib/heap-share.js';
import { KeyedQueue } from '../../lib/keyed-queue.js';
import { Semaphore } from '../../lib/semaphore.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { saleEventOf } from '../sale-event.js';
import type { ReadMark } from '../stream-growth.js';
import type { SalesParts } from './parts.js';
import { memoryWith, SaleStream, SHORT_READ_EVENTS_MAX, unlessOvertaken } from './sale-stream.js';

/** A shorter stream is read again for each report. */
const CACHED_EVENTS_MIN = 64;
/** @limit people Customers with long histories whose orders a node caches for reports. The least recently used are read again. */
const CACHED_LEDGERS_MAX = 256;

/** The ledger of one stream. Another call may extend it, so use `ledger` and `revision` without an `await` in between. */
export interface StreamLedger {
  readonly customerId: string;
  readonly ledger: Ledger;
  /** Undefined if the stream has no events. */
  readonly revision: number | undefined;
  /** Retention has dropped its oldest events. */
  readonly isTruncated: boolean;
}

interface Entry extends StreamLedger, ReadMark {
  revision: number | undefined;
  isTruncated: boolean;
  memoryBytes: number;
}

/** Reads the ledgers of single streams. It caches the long ones, and checks them against the owner at each use. */
export class StreamLedgers {
  readonly #parts: SalesParts;
  readonly #reads = new KeyedQueue();
  readonly #longRead = new Semaphore(1);
  readonly #cache = new LRUCache<string, Entry>({ max: CACHED_LEDGERS_MAX, maxSize: HEAP_SHARE_BYTES });

  constructor(parts: SalesParts) {
    this.#parts = parts;
  }

  /** @throws REQUEST_TOO_LARGE if the ledger does not fit into memory */
  read(customerId: string, context: CallContext): Promise<StreamLedger> {
    const stream = new SaleStream(this.#parts, customerId, context);
    return this.#reads.run(customerId, () =>
      untilDecided('the customer', context, () => this.#read(stream, context).catch(unlessOvertaken)),
    );
  }

  async #read(stream: SaleStream, context: CallContext): Promise<Entry> {
    const { customerId } = stream;
    const version = await stream.version();
    const cached = this.#cache.get(customerId);
    const entry =
      cached && version && (await stream.hasOnlyGrown(cached, version)) ? cached : this.#empty(customerId);
    this.#cache.delete(customerId);
    if (version === undefined) return entry;
    entry.version = version;
    const lackingCount = version.revision - (entry.revision ?? -1);
    const extend = () => this.#extend(entry, stream, context);
    try {
      if (lackingCount > 0)
        await (lackingCount > SHORT_READ_EVENTS_MAX ? this.#longRead.run(extend) : extend());
      return entry;
    } finally {
      // After a deadline, the caller's retry goes on from here.
      const { revision = 0, firstRevision = 0, memoryBytes } = entry;
      if (revision - firstRevision >= CACHED_EVENTS_MIN)
        this.#cache.set(customerId, entry, { size: memoryBytes || 1 });
    }
  }

  #empty(customerId: string): Entry {
    const ledger = new Ledger(this.#parts.digest);
    return {
      customerId,
      ledger,
      revision: undefined,
      isTruncated: false,
      firstRevision: undefined,
      version: undefined,
      memoryBytes: 0,
    };
  }

  async #extend(entry: Entry, stream: SaleStream, context: CallContext): Promise<void> {
    const slice = new TimeSlice(this.#parts.clock, context);
    const fromRevision = entry.revision === undefined ? undefined : entry.revision + 1;
    // The version's revision is the end, because a stream that is removed meanwhile goes on with later revisions.
    const batches = stream.read({ fromRevision, toRevision: entry.version!.revision });
    const append: RecordedEvent[] = [];
    for await (const { events } of batches) {
      for (const event of events) {
        if (entry.firstRevision === undefined) {
          entry.isTruncated = await stream.isTruncatedAt(event.revision);
          entry.firstRevision = event.revision;
        }
        if (append.length > 0 && compareBytes(append[0]!.appendId, event.appendId) !== 0) {
          addAppend(entry, append.splice(0));
          if (slice.isOver) await slice.next();
        }
        append.push(event);
      }
    }
    addAppend(entry, append);
  }
}

/** Other calls decide on the same ledger, and must never see half an append. */
function addAppend(entry: Entry, events: readonly RecordedEvent[]): void {
  const sales = events.map(saleEventOf);
  entry.memoryBytes = events.filter((_, at) => sales[at]).reduce(memoryWith, entry.memoryBytes);
  for (const sale of sales) if (sale !== undefined) entry.ledger.add(sale);
  entry.revision = events.at(-1)?.revision ?? entry.revision;
}
