import type { CallOptions } from '../../../client/types.js';
import { STATING_EVENTS } from '../../../core/shop/sales/report.js';
import type { WritePolicy } from '../compare/comparison.js';
import { OtherHolders } from '../compare/sales/other-holders.js';
import { isSale, SaleRecord } from '../compare/sales/sale-record.js';
import type { ImportStore } from '../import-store.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Suppressions } from '../resolve/suppressions.js';
import type { AppendSender } from './append-sender.js';

const BATCH_ORDERS_MAX = 100;

interface Parts {
  readonly store: ImportStore;
  readonly callOptions: CallOptions;
  readonly policy: WritePolicy;
  readonly suppressions: Suppressions;
  readonly sender: AppendSender;
}

/**
 * The record of a removed person is dropped, but it still shows that its order is no longer another customer's. With
 * `--as-of` and `--on-change correct`, this finds who holds such an order. `SalesBatch` decides whether it leaves them.
 */
export class FormerBuyers {
  readonly #parts: Parts;
  readonly #holders: OtherHolders;
  #waiting: NumberedAppend[][] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#holders = new OtherHolders(parts.store, parts.callOptions);
  }

  /** Takes the appends of a record that a removal keeps out. */
  async add(record: readonly NumberedAppend[]): Promise<void> {
    const { asOfMs, onChange } = this.#parts.policy;
    if (asOfMs === undefined || onChange !== 'correct') return;
    const lines = record.filter((append) => isSale(append) && append.expected === undefined);
    for (const sale of Map.groupBy(lines, SaleRecord.keyOf).values())
      if (sale[0]!.events[0]!.type === STATING_EVENTS.order) this.#waiting.push(sale);
    if (this.#waiting.length >= BATCH_ORDERS_MAX) await this.flush();
  }

  async flush(): Promise<void> {
    const { policy, suppressions, sender } = this.#parts;
    const orders = this.#waiting.splice(0).map((appends) => ({
      appends,
      customerId: appends[0]!.customerId,
      report: { ...SaleRecord.reportOf(appends, policy.shop), asOfMs: policy.asOfMs },
    }));
    if (orders.length === 0) return;
    await sender.settle();
    for (const [at, { candidates }] of (await this.#holders.of(orders, false)).entries()) {
      const { appends, report } = orders[at]!;
      // As on a node, a sale that is suppressed itself changes nothing, because its record may name the holder.
      if (candidates.length === 0 || (await suppressions.isSaleRemoved(report))) continue;
      for (const { customerId } of candidates)
        await sender.sendUncounted(
          appends.map((append) => ({ ...append, customerId, hasRemovedBuyer: true })),
        );
    }
  }
}
