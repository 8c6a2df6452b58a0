import type { GoneOrderReport, Report, ReportResult } from '../../../../client/report-types.js';
import type { CallOptions, Client } from '../../../../client/types.js';
import { normalEmail, normalOrderId } from '../../../../core/model/normal-forms.js';
import { type GoneMatch, latestOf, matchGoneOrder } from '../../../../core/shop/sales/gone-orders.js';
import type { Ledger } from '../../../../core/shop/sales/ledger.js';
import { isActive, type LedgerEntry } from '../../../../core/shop/sales/ledger-entry.js';
import { placesOrder } from '../../../../core/shop/sales/match-orders.js';
import {
  exactInternalIdIn,
  paymentKeys,
  withInternalId,
} from '../../../../core/shop/sales/payment-references.js';
import { STATING_EVENTS } from '../../../../core/shop/sales/report.js';
import { deletedOrderOf } from '../../../../core/shop/sales/report-request.js';
import { summaryOf } from '../../../../core/shop/sales/sale-summary.js';
import { hasTrash } from '../../../../core/shop/sales/screen-sale.js';
import { isShop } from '../../../../core/shop/vendors.js';
import { mapInBatches } from '../../../../lib/async/batches.js';
import { counted } from '../../../../lib/text/printable.js';
import type { Remark } from '../../../../sources/remark.js';
import { type ImportStore, unlessRefused } from '../../import-store.js';
import type { LeftOut, UnplacedOrder } from '../../read/read-lines.js';
import type { Remarks } from '../../report/remarks.js';
import { COMMON_ID, IndexLookup, isCommon } from '../../resolve/index-lookup.js';
import type { WritePolicy } from '../comparison.js';
import type { StoredStream, StoredStreams } from '../stored-streams.js';
import { PlannedLedger } from './planned-ledger.js';
import { BUYER_ERASED, cannotCompareDates, ORDER_CANCELLED, ORDER_STAYS } from './sales-remarks.js';

const BATCH_ORDERS_MAX = 500;
const TOMBSTONES_AT_ONCE_MAX = 16;

const SEVERAL_ORDERS: Remark = {
  code: 'gone-order-unclear',
  text: (count) =>
    `The file has ${counted(count, 'order')} as a draft, failed or deleted whose number several stored orders have. ` +
    "None was changed. Import a file with the shop's internal ids.",
};

const NO_TOMBSTONE: Remark = {
  code: 'gone-order-not-kept',
  text: (count) =>
    `The node refused to record ${counted(count, 'order')} as failed or deleted, so an older webhook or file can still ` +
    'place each. Import the file again with an account that has --append customer.',
};

type ListedOrder = UnplacedOrder & { readonly lineNumber: number; readonly reference: string | undefined };

interface Holder {
  readonly ledger: Ledger;
  readonly email: string | undefined;
}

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
 * correct`, a shop's failed and deleted orders are cancelled. In all other cases the import only warns. A dated file also
 * leaves a tombstone for each such order that the store lacks, which keeps older statements out.
 */
export class LeftOutOrders {
  readonly #parts: LeftOutParts;
  readonly #orders: IndexLookup;
  readonly #internalIds: IndexLookup;
  #waiting: ListedOrder[] = [];

  constructor(parts: LeftOutParts) {
    this.#parts = parts;
    this.#orders = new IndexLookup(parts.store, parts.callOptions, 'order', normalOrderId);
    this.#internalIds = new IndexLookup(parts.store, parts.callOptions, 'payment', (key) => key);
  }

  async add({ order, lineNumber }: LeftOut): Promise<void> {
    if (order === undefined) return;
    const reference = exactInternalIdIn(withInternalId(undefined, order.internalId));
    if (this.#waiting.push({ ...order, lineNumber, reference }) >= BATCH_ORDERS_MAX) await this.flush();
  }

  async flush(): Promise<void> {
    const orders = this.#waiting;
    this.#waiting = [];
    const { store, callOptions, policy } = this.#parts;
    if (orders.length > 0 && policy.asOfMs !== undefined) {
      const model = await store.readableModel(callOptions);
      if (model.masked === true) throw cannotCompareDates();
    }
    const holders = await this.#holdersOf(orders);
    const unstored: ListedOrder[] = [];
    for (const order of orders)
      if (!(await this.#settle(order, holders.get(order) ?? new Map()))) unstored.push(order);
    await mapInBatches(unstored, TOMBSTONES_AT_ONCE_MAX, (order) => this.#keepTombstone(order));
  }

  /** Returns the customers who have an order with each record's number or id. */
  async #holdersOf(orders: readonly ListedOrder[]): Promise<Map<ListedOrder, Map<string, Holder>>> {
    const byNumber = await this.#orders.find(orders.map(({ orderId }) => orderId));
    const byId = await this.#internalIds.find(orders.map(idKeyOf));
    for (const order of orders)
      if (isCommon(byNumber.get(order.orderId)) || isCommon(byId.get(idKeyOf(order))))
        this.#parts.remarks.add(COMMON_ID, { ...order, customerId: '' });
    const candidates = orders.flatMap((order) =>
      [...(byNumber.get(order.orderId) ?? []), ...(byId.get(idKeyOf(order)) ?? [])].map((customerId) => ({
        order,
        customerId,
        aggregate: 'customer',
      })),
    );
    const all = new Map<string, Holder>();
    const holders = new Map(orders.map((order) => [order, new Map<string, Holder>()]));
    for (const [{ order, customerId }, stream] of (await this.#parts.streams.readIfAllowed(candidates)) ??
      []) {
      if (!all.has(customerId)) all.set(customerId, holderOf(stream));
      holders.get(order)!.set(customerId, all.get(customerId)!);
    }
    return holders;
  }

  /** Cancels the stored order, or warns. Returns false if the order needs a tombstone. */
  async #settle(order: ListedOrder, holders: ReadonlyMap<string, Holder>): Promise<boolean> {
    const { policy, remarks } = this.#parts;
    const { asOfMs, onChange } = policy;
    const { kind, entries } = this.#match(order, holders);
    const mayCancel =
      kind === 'one' && asOfMs !== undefined && onChange === 'correct' && isShop(order.source);
    const remark = (one: Remark, { customerId, line }: LedgerEntry) =>
      remarks.add(one, { ...order, customerId }, [line]);
    const isOpen = (entry: LedgerEntry) =>
      summaryOf(entry, holders.get(entry.customerId)!.ledger).cancelled.count === 0;
    if (kind === 'several' && !order.isErased) {
      const open = entries.find(isOpen);
      if (open !== undefined) remark(SEVERAL_ORDERS, open);
      return true;
    }
    for (const own of Map.groupBy(entries, ({ customerId }) => customerId).values()) {
      const entry = latestOf(own)!;
      if (order.isErased) remark(BUYER_ERASED, entry);
      else if (asOfMs !== undefined && asOfMs < (entry.asOfMs ?? 0)) continue;
      else if (!mayCancel && isOpen(entry)) remark(ORDER_STAYS, entry);
      else if (mayCancel && (await this.#cancel(order, entry)) && isOpen(entry))
        remark(ORDER_CANCELLED, entry);
    }
    return order.isErased || mayCancel || (kind === 'one' && entries.some(isOpen));
  }

  #match(order: ListedOrder, holders: ReadonlyMap<string, Holder>): GoneMatch {
    const { asOfMs, shop } = this.#parts.policy;
    // Earlier releases stored the shop only in the entry's id.
    const isOfShop = (entry: LedgerEntry) =>
      entry.id === order.appendId || (entry.internalId !== undefined && (entry.shop ?? '') === shop);
    const placings = [...holders.values()].flatMap(({ ledger }) =>
      ledger.index.all.filter(
        (entry) => placesOrder(entry) && entry.source === order.source && isActive(entry) && isOfShop(entry),
      ),
    );
    const hasBuyer = ({ customerId }: LedgerEntry) => holders.get(customerId)!.email === order.email;
    return matchGoneOrder({ ...order, shop, asOfMs }, placings, hasBuyer);
  }

  /** Returns whether a cancellation was stored, or would be in a dry run. */
  async #cancel(order: ListedOrder, entry: LedgerEntry): Promise<boolean> {
    const { policy, remarks } = this.#parts;
    const { customerId } = entry;
    const { placedAtMs, cancelledAtMs, ...deleted } = deletedOrderOf(entry, policy.asOfMs!);
    const gone = { id: deleted.id, reference: entry.internalId ?? order.reference };
    const result = await this.#report(order, {
      customerId,
      order: { ...deleted, placedAt: dateOf(placedAtMs), cancelledAt: dateOf(cancelledAtMs) },
      ...(this.#hasTombstones(order) && { gone }),
    });
    for (const { code, message } of result?.warnings ?? [])
      remarks.add(
        { code, text: (count) => `For ${counted(count, 'order')}: ${message}` },
        { ...order, customerId },
      );
    return result?.events.some(({ type }) => type === STATING_EVENTS.cancellation) ?? true;
  }

  async #keepTombstone(order: ListedOrder): Promise<void> {
    const { orderId: id, reference, placedAtMs } = order;
    if (!this.#hasTombstones(order)) return;
    await this.#report(order, { gone: { id, reference, placedAt: dateOf(placedAtMs) } }).catch(
      (thrown) =>
        unlessRefused(thrown) ?? this.#parts.remarks.add(NO_TOMBSTONE, { ...order, customerId: '' }),
    );
  }

  #hasTombstones({ source }: ListedOrder): boolean {
    const { reports, policy } = this.#parts;
    return reports !== undefined && policy.asOfMs !== undefined && hasTrash(source);
  }

  async #report(
    { source }: ListedOrder,
    content: Partial<GoneOrderReport>,
  ): Promise<ReportResult | undefined> {
    const { reports, callOptions, policy } = this.#parts;
    const origin = { source, ...(policy.shop !== '' && { shop: policy.shop }), asOf: dateOf(policy.asOfMs) };
    // The public type lacks the fields that only an import sends.
    return await reports?.report({ ...origin, ...content } as Report, callOptions);
  }
}

/** Returns the order's key in the index `payment`, or an empty string. */
function idKeyOf({ source, reference }: ListedOrder): string {
  return reference && hasTrash(source) ? paymentKeys([], [reference], undefined)[0]! : '';
}

function holderOf(stream: StoredStream): Holder {
  const email = (stream.state as { profile?: { email?: unknown } } | undefined)?.profile?.email;
  const hasEmail = typeof email === 'string' && email !== '';
  return { ledger: new PlannedLedger(stream).ledger, email: hasEmail ? normalEmail(email) : undefined };
}

function dateOf(timeMs: number | undefined): Date | undefined {
  return timeMs === undefined ? undefined : new Date(timeMs);
}
