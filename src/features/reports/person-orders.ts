import { LRUCache } from 'lru-cache';
import { untilDecided } from '../../core/attempts.js';
import type { CallContext } from '../../core/customer-store.js';
import type { OrdersPage, OrdersRequest } from '../../core/reports.js';
import { Ledger } from '../../core/shop/sales/ledger.js';
import { Semaphore } from '../../lib/semaphore.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { InnerContext } from '../own-streams.js';
import { saleEventOf } from '../sale-event.js';
import type { ReadMark, Version } from '../stream-growth.js';
import { type OrderList, orderListOf, pageOf } from './order-list.js';
import type { SalesParts } from './parts.js';
import { memoryWith, SaleStream, SHORT_READ_EVENTS_MAX, unlessOvertaken } from './sale-stream.js';

/** @limit people Orders that a node caches for the later pages of long lists. The least recently used lists are built again. */
const CACHED_ORDERS_MAX = 250_000;

interface Source {
  readonly stream: SaleStream;
  readonly version: Version;
}

interface ReadList extends OrderList {
  readonly isPartial: boolean;
  /** By customer. */
  readonly marks: ReadonlyMap<string, ReadMark>;
}

/** Answers the call `listOrders` from one ledger over all streams of a person. */
export class PersonOrders {
  readonly #parts: SalesParts;
  readonly #longRead = new Semaphore(1);
  /** By person. */
  readonly #cache = new LRUCache<string, ReadList>({
    maxSize: CACHED_ORDERS_MAX,
    sizeCalculation: ({ orders, copies }) => Math.min(orders.length + copies.length + 1, CACHED_ORDERS_MAX),
  });

  constructor(parts: SalesParts) {
    this.#parts = parts;
  }

  list(request: OrdersRequest, caller: CallContext): Promise<OrdersPage> {
    const context = new InnerContext(caller);
    return untilDecided('the person', context, () => this.#page(request, context).catch(unlessOvertaken));
  }

  async #page(request: OrdersRequest, context: CallContext): Promise<OrdersPage> {
    const { people } = this.#parts;
    const customerIds = await people.customersOf(request.who, context);
    const [personId = ''] = customerIds;
    const streams = customerIds.map((customerId) => new SaleStream(this.#parts, customerId, context));
    const versions = await Promise.all(streams.map((stream) => stream.version()));
    const sources = versions.flatMap((version, at) => (version ? { stream: streams[at]!, version } : []));
    const eventCount = sources.reduce((sum, { version }) => sum + version.revision + 1, 0);
    const list =
      eventCount <= SHORT_READ_EVENTS_MAX
        ? await this.#read(sources, context)
        : await this.#longList(personId, sources, request.pageToken === '', context);
    return { personId, customerIds, isPartial: list.isPartial, ...pageOf(list, request) };
  }

  async #longList(
    personId: string,
    sources: readonly Source[],
    isFirstPage: boolean,
    context: CallContext,
  ): Promise<ReadList> {
    const cached = async () => {
      const list = this.#cache.get(personId);
      return list && (await isUsable(list, sources, isFirstPage)) ? list : undefined;
    };
    const readOnce = async () => {
      const list = (await cached()) ?? (await this.#read(sources, context));
      this.#cache.set(personId, list);
      return list;
    };
    return (await cached()) ?? (await this.#longRead.run(readOnce));
  }

  async #read(sources: readonly Source[], context: CallContext): Promise<ReadList> {
    const slice = new TimeSlice(this.#parts.clock, context);
    const ledger = new Ledger(this.#parts.digest);
    const marks = new Map<string, ReadMark>();
    let [memoryBytes, isPartial] = [0, false];
    for (const { stream, version } of sources) {
      let firstRevision: number | undefined;
      for await (const { events } of stream.read({ toRevision: version.revision })) {
        firstRevision ??= events[0]?.revision;
        for (const event of events) {
          const sale = saleEventOf(event);
          if (sale === undefined) continue;
          memoryBytes = memoryWith(memoryBytes, event);
          ledger.add(sale);
          if (slice.isOver) await slice.next();
        }
      }
      marks.set(stream.customerId, { version, firstRevision });
      isPartial ||= await stream.isTruncatedAt(firstRevision ?? 0);
    }
    return { ...(await slice.run(orderListOf(ledger))), isPartial, marks };
  }
}

/** Later pages ignore new events, or a busy customer's list would be built again for each page. */
async function isUsable(
  { marks }: ReadList,
  sources: readonly Source[],
  isFirstPage: boolean,
): Promise<boolean> {
  const checks = sources.map(async ({ stream, version }) => {
    const mark = marks.get(stream.customerId);
    if (mark === undefined || (isFirstPage && mark.version?.revision !== version.revision)) return false;
    return await stream.hasOnlyGrown(mark, version);
  });
  return (await Promise.all(checks)).every(Boolean) && marks.size === sources.length;
}
