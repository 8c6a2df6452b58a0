import type { CallOptions, RecordedEvent } from '../../../../client/types.js';
import { normalOrderId } from '../../../../core/model/normal-forms.js';
import type { ImportStore } from '../../import-store.js';
import type { LeftOut, UnplacedOrder } from '../../read/read-lines.js';
import type { Remarks } from '../../report/remarks.js';
import { IndexLookup } from '../../resolve/index-lookup.js';
import type { StoredStreams } from '../stored-streams.js';
import { ORDER_STAYS } from './sales-remarks.js';
import { sourceOf } from './sources.js';

const BATCH_ORDERS_MAX = 500;

/**
 * Reports stored orders that the file lists as failed, deleted or lost. It cancels none, because they may still be
 * paid.
 */
export class LeftOutOrders {
  readonly #orders: IndexLookup;
  readonly #streams: StoredStreams;
  readonly #remarks: Remarks;
  #waiting: (UnplacedOrder & { readonly lineNumber: number })[] = [];

  constructor(store: ImportStore, callOptions: CallOptions, streams: StoredStreams, remarks: Remarks) {
    this.#orders = new IndexLookup(store, callOptions, 'order', normalOrderId);
    this.#streams = streams;
    this.#remarks = remarks;
  }

  async add({ order, lineNumber }: LeftOut): Promise<void> {
    if (order !== undefined && this.#waiting.push({ ...order, lineNumber }) >= BATCH_ORDERS_MAX)
      await this.flush();
  }

  async flush(): Promise<void> {
    const orders = this.#waiting;
    this.#waiting = [];
    const customerIds = await this.#orders.find(orders.map(({ orderId }) => orderId));
    const candidates = orders.flatMap((order) =>
      (customerIds.get(order.orderId) ?? []).map((customerId) => ({
        ...order,
        customerId,
        aggregate: 'customer',
      })),
    );
    for (const [order, { events }] of (await this.#streams.readIfAllowed(candidates)) ?? []) {
      const placed = openOrderIn(events, order);
      if (placed !== undefined) this.#remarks.add(ORDER_STAYS, order, [placed]);
    }
  }
}

function openOrderIn(events: readonly RecordedEvent[], order: UnplacedOrder): RecordedEvent | undefined {
  const isCancelled = events.some(
    ({ type, data }) => type === 'order-cancelled' && Object(data).orderId === order.orderId,
  );
  return isCancelled
    ? undefined
    : events.find((event) => event.appendId === order.appendId && sourceOf(event) === order.source);
}
