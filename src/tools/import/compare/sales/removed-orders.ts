import type { CallOptions } from '../../../../client/types.js';
import { entriesOf } from '../../../../core/shop/sales/report-draft.js';
import { followingId } from '../../append-ids.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend, SourceRecord } from '../../imported-append.js';
import type { OnRemoved } from '../../option-values.js';
import { lacksStart, type StoredStream } from '../stored-streams.js';
import { PlannedLedger } from './planned-ledger.js';
import { lineOf, SaleRecord } from './sale-record.js';

const MAIN_EVENTS = ['order-placed', 'payment-received'];

/**
 * Keeps out the new payments and refunds of an order that was removed with its customer. They would bring that customer
 * back, or count without their order for one who has returned.
 */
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

  /**
   * Returns the removed orders and payments among the sales, and the other sales of their records.
   * @param streams empty for an account that may only append
   */
  async among(
    sales: readonly NumberedAppend[],
    streams: ReadonlyMap<NumberedAppend, StoredStream>,
  ): Promise<NumberedAppend[]> {
    if (this.#onRemoved === 'restore') return [];
    const candidates = sales.filter(
      (sale) => MAIN_EVENTS.includes(sale.events[0]!.type) && mayHaveLostEvents(streams.get(sale)),
    );
    const removed = await this.#removedAndNotRestored(candidates);
    const reportedAgain = recordsHeld(removed, streams);
    for (const { record } of removed) if (!reportedAgain.has(record)) this.#records.add(record);
    return sales.filter(({ record }) => this.#records.has(record));
  }

  /** Follows the ids that `--on-removed restore` derives, until one is unused or still stored. */
  async #removedAndNotRestored(sales: readonly NumberedAppend[]): Promise<NumberedAppend[]> {
    const removed: NumberedAppend[] = [];
    for (let [left, number] = [sales, 0]; left.length > 0; number++) {
      const items = left.map((sale) =>
        number === 0 ? sale : { ...sale, appendId: followingId(sale.appendId, 'restored', number) },
      );
      const checks = await this.#store.checkAppends(items, this.#callOptions);
      if (number > 0) removed.push(...left.filter((_, at) => checks[at]!.status === 'new'));
      left = left.filter((_, at) => checks[at]!.status === 'removed');
    }
    return removed;
  }
}

function mayHaveLostEvents(stream: StoredStream | undefined): boolean {
  return stream === undefined || stream.status === 'removed' || lacksStart(stream);
}

/** Returns the records whose order or payment has been reported again, such as by a webhook or a payment provider. */
function recordsHeld(
  sales: readonly NumberedAppend[],
  streams: ReadonlyMap<NumberedAppend, StoredStream>,
): Set<SourceRecord> {
  const records = new Set<SourceRecord>();
  for (const [stream, own] of Map.groupBy(sales, (sale) => streams.get(sale))) {
    if (stream?.status !== 'found') continue;
    const { ledger } = new PlannedLedger(stream);
    const numbers = new Set(
      ledger.index.all.flatMap((entry) => (entry.kind === 'payment' ? entry.numbers : [])),
    );
    for (const sale of own) {
      const report = SaleRecord.reportOf([sale], '');
      const [entry] = entriesOf(report, { customerId: sale.customerId, nowMs: 0 });
      const isPaidOrder = entry!.kind === 'order' && entry!.numbers.some((number) => numbers.has(number));
      if (isPaidOrder || ledger.find(sale.customerId, report, lineOf(sale)) !== undefined)
        records.add(sale.record);
    }
  }
  return records;
}
