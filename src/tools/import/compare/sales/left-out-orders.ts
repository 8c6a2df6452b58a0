import type { CallOptions } from '../../../../client/types.js';
import { normalOrderId } from '../../../../core/model/normal-forms.js';
import { isAffirming } from '../../../../core/shop/sales/claim.js';
import type { Ledger } from '../../../../core/shop/sales/ledger.js';
import type { Line } from '../../../../core/shop/sales/report.js';
import { standingOf } from '../../../../core/shop/sales/standing.js';
import type { ImportStore } from '../../import-store.js';
import type { LeftOut, UnplacedOrder } from '../../read/read-lines.js';
import type { Remarks } from '../../report/remarks.js';
import { IndexLookup } from '../../resolve/index-lookup.js';
import type { StoredStreams } from '../stored-streams.js';
import { PlannedStream } from './planned-stream.js';
import { BUYER_ERASED, ORDER_STAYS } from './sales-remarks.js';

const BATCH_ORDERS_MAX = 500;

/**
 * Reports stored orders that the file lists as failed, deleted, lost or anonymised. It cancels none, because they may still be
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
    const ledgers = new Map<string, Ledger>();
    for (const [order, stream] of (await this.#streams.readIfAllowed(candidates)) ?? []) {
      const ledger = ledgers.get(order.customerId) ?? new PlannedStream(stream).ledger;
      ledgers.set(order.customerId, ledger);
      const placed = openOrderIn(ledger, order);
      if (placed !== undefined)
        this.#remarks.add(order.isErased ? BUYER_ERASED : ORDER_STAYS, order, [placed]);
    }
  }
}

function openOrderIn(ledger: Ledger, { appendId, source, isErased }: UnplacedOrder): Line | undefined {
  const claim = ledger.index.withId(appendId).find((one) => one.source === source && isAffirming(one));
  return claim !== undefined && (isErased || standingOf(claim, ledger).cancelled.count === 0)
    ? claim.line
    : undefined;
}
