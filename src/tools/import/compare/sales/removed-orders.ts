import type { CallOptions } from '../../../../client/types.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend, SourceRecord } from '../../imported-append.js';
import { hasUsedId } from '../../imported-append.js';
import type { OnRemoved } from '../../option-values.js';
import type { StoredStream } from '../stored-streams.js';

/** Prevents a new payment or refund for a removed customer's order from bringing that customer back. */
export class RemovedOrders {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #onRemoved: OnRemoved | undefined;
  /** The records found to be removed. They are remembered, as an order and its payment may be in different batches. */
  readonly #records = new WeakSet<SourceRecord>();

  constructor(store: ImportStore, callOptions: CallOptions, onRemoved: OnRemoved | undefined) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#onRemoved = onRemoved;
  }

  /** @returns the removed orders and payments among the sales, and the other sales of their records */
  async among(sales: ReadonlyMap<NumberedAppend, StoredStream>): Promise<NumberedAppend[]> {
    if (this.#onRemoved === 'restore') return [];
    const orders = [...sales.keys()].filter(
      (sale) =>
        sales.get(sale)!.status === 'removed' &&
        ['order-placed', 'payment-received'].includes(sale.events[0]!.type),
    );
    const checks = await this.#store.checkAppends(orders, this.#callOptions);
    for (const [at, { record }] of orders.entries()) if (hasUsedId(checks[at]!)) this.#records.add(record);
    return [...sales.keys()].filter(({ record }) => this.#records.has(record));
  }
}
