import type { CallOptions, Client } from '../../../../client/types.js';
import { normalOrderId } from '../../../../core/model/normal-forms.js';
import type { Ledger } from '../../../../core/shop/sales/ledger.js';
import { isActive, type LedgerEntry } from '../../../../core/shop/sales/ledger-entry.js';
import { STATING_EVENTS } from '../../../../core/shop/sales/report.js';
import { deletedOrderOf } from '../../../../core/shop/sales/report-request.js';
import { type SaleSummary, summaryOf } from '../../../../core/shop/sales/sale-summary.js';
import { isShop } from '../../../../core/shop/vendors.js';
import { counted } from '../../../../lib/text/printable.js';
import type { Remark } from '../../../../sources/remark.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { LeftOut, UnplacedOrder } from '../../read/read-lines.js';
import type { Remarks } from '../../report/remarks.js';
import { IndexLookup } from '../../resolve/index-lookup.js';
import type { WritePolicy } from '../comparison.js';
import type { StoredStreams } from '../stored-streams.js';
import { unlessOlderNode } from './other-holders.js';
import { PlannedLedger } from './planned-ledger.js';
import { BUYER_ERASED, cannotCompareDates, ORDER_CANCELLED, ORDER_STAYS } from './sales-remarks.js';

const BATCH_ORDERS_MAX = 500;

/** Orders with one number are the same if their times differ by at most this, which allows for any time zone. */
const SAME_TIME_WITHIN_MS = 14 * 60 * 60_000;

export interface LeftOutParts {
  readonly store: ImportStore;
  /** The client that sends the cancellations. Undefined in a dry run. */
  readonly reports: Pick<Client, 'report'> | undefined;
  readonly callOptions: CallOptions;
  readonly streams: StoredStreams;
  readonly remarks: Remarks;
  readonly policy: WritePolicy;
}

/**
 * Finds stored orders that the file lists as failed, deleted, lost or anonymised. With `--as-of` and `--on-change
 * correct`, a shop's failed and deleted orders are cancelled. In all other cases the import only warns.
 */
export class LeftOutOrders {
  readonly #parts: LeftOutParts;
  readonly #orders: IndexLookup;
  #waiting: (UnplacedOrder & { readonly lineNumber: number })[] = [];

  constructor(parts: LeftOutParts) {
    this.#parts = parts;
    this.#orders = new IndexLookup(parts.store, parts.callOptions, 'order', normalOrderId);
  }

  async add({ order, lineNumber }: LeftOut): Promise<void> {
    if (order !== undefined && this.#waiting.push({ ...order, lineNumber }) >= BATCH_ORDERS_MAX)
      await this.flush();
  }

  async flush(): Promise<void> {
    const orders = this.#waiting;
    this.#waiting = [];
    const { store, callOptions, policy } = this.#parts;
    if (orders.length > 0 && policy.asOfMs !== undefined) {
      const model = await store.readableModel(callOptions).catch(unlessOlderNode);
      if (model?.masked === true) throw cannotCompareDates();
    }
    const customerIds = await this.#orders.find(orders.map(({ orderId }) => orderId));
    const candidates = orders.flatMap((order) =>
      (customerIds.get(order.orderId) ?? []).map((customerId) => ({
        ...order,
        customerId,
        aggregate: 'customer',
      })),
    );
    const ledgers = new Map<string, Ledger>();
    for (const [order, stream] of (await this.#parts.streams.readIfAllowed(candidates)) ?? []) {
      const ledger = ledgers.get(order.customerId) ?? new PlannedLedger(stream).ledger;
      ledgers.set(order.customerId, ledger);
      const entry = ledger.index
        .withId(order.appendId)
        .find((one) => one.source === order.source && isActive(one));
      const remark = entry && (await this.#settle(order, entry, summaryOf(entry, ledger)));
      if (remark !== undefined) this.#parts.remarks.add(remark, order, [entry!.line]);
    }
  }

  async #settle(
    order: UnplacedOrder & Pick<NumberedAppend, 'lineNumber' | 'customerId'>,
    entry: LedgerEntry,
    { cancelled }: SaleSummary,
  ): Promise<Remark | undefined> {
    if (order.isErased) return BUYER_ERASED;
    const { reports, callOptions, policy, remarks } = this.#parts;
    const { asOfMs, onChange, shop } = policy;
    const isOpen = cancelled.count === 0;
    if (asOfMs !== undefined && asOfMs < (entry.asOfMs ?? 0)) return undefined;
    const isSameOrder = Math.abs(order.placedAtMs! - entry.atMs!) <= SAME_TIME_WITHIN_MS;
    if (asOfMs === undefined || onChange !== 'correct' || !isShop(order.source) || !isSameOrder)
      return isOpen ? ORDER_STAYS : undefined;
    const { placedAtMs, cancelledAtMs: _, ...deleted } = deletedOrderOf(entry, asOfMs);
    const asOf = new Date(asOfMs);
    const result = await reports?.report(
      {
        source: order.source,
        ...(shop !== '' && { shop }),
        asOf,
        customerId: entry.customerId,
        order: { ...deleted, placedAt: new Date(placedAtMs!), cancelledAt: asOf },
      },
      callOptions,
    );
    for (const { code, message } of result?.warnings ?? [])
      remarks.add({ code, text: (count) => `For ${counted(count, 'order')}: ${message}` }, order);
    const isCancelled = result?.events.some(({ type }) => type === STATING_EVENTS.cancellation) ?? true;
    return isOpen && isCancelled ? ORDER_CANCELLED : undefined;
  }
}
