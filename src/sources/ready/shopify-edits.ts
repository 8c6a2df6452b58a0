/**
 * Works out the total and the items of an edited Shopify order. Shopify's `total_price` and `quantity` still include
 * removed items. Ringfold's total excludes the items that were removed without a refund, and includes the refunded
 * ones.
 */
import Big from 'big.js';
import type { Money } from '../../core/shop/customer-events.js';
import { groupBy } from '../../lib/collections/group-by.js';
import { counted } from '../../lib/text/printable.js';
import type { MappedRecord } from '../mapped-record.js';
import { roundedMoneyOf } from '../minor-units.js';
import type { Remark } from '../remark.js';
import { itemsOfRows, moneyIn, quantityIn, type ShopItem } from './shop-order.js';

/** With these statuses, a table's outstanding balance is money that the buyer still owes, or never paid. */
const OWING = ['partiallypaid', 'pending', 'unpaid', 'due', 'voided', 'expired', ''];

const BALANCE_REMOVED: Remark = {
  code: 'balance-removed',
  text: (orders) =>
    `${counted(orders, 'order')} had an outstanding balance although no payment is due, as after an edit. The balance was subtracted from the total. The file does not say which items were removed, so they may still be listed.`,
};
const REFUND_AFTER_EDIT: Remark = {
  code: 'refund-after-edit',
  text: (orders) =>
    `${counted(orders, 'order')} had removed items and a refund without items. The refund was taken to be for the removed items. If it was not, the total and the net sales are too high by that refund: append an order-corrected event.`,
};

/** The order as its record states it. */
export interface StatedOrder {
  /** The total, including all items that were removed later. */
  readonly gross: Money;
  readonly status: string;
  readonly refundedMinor: number;
  /** Refunds that the provider has not confirmed yet. */
  readonly pendingMinor: number;
  /** Refunds that the provider has refused. The shop still has that money. */
  readonly failedMinor: number;
  readonly isCancelled: boolean;
}

export interface EditedOrder {
  readonly totalMinor: number;
  /** The paid amount, if an edit means that it does not follow from the status and the total. */
  readonly paidMinor?: number;
  readonly items: readonly ShopItem[];
}

type RefundLine = Readonly<Record<string, unknown>>;

/** An entry of the REST API's `refunds`. An edit writes one with items and without money. */
interface RefundEntry {
  readonly lines: readonly RefundLine[];
  readonly hasMoney: boolean;
  /** What the shop has kept of the items' price, such as a restocking fee. */
  readonly kept: Big;
}

export function afterEdits(record: MappedRecord, order: StatedOrder): EditedOrder {
  const { currency } = order.gross;
  const currentMinor = moneyIn(record, 'currentTotal', currency)?.amountMinor;
  const outstandingMinor = moneyIn(record, 'outstanding', currency)?.amountMinor ?? 0;
  return currentMinor === undefined
    ? byBalance(record, order, outstandingMinor)
    : byCurrentTotal(record, order, currentMinor, outstandingMinor);
}

/**
 * Infers edits from the CSV export, which has no current total. If no payment is due, the outstanding balance is the
 * price of the removed items.
 */
function byBalance(
  record: MappedRecord,
  { gross, status, refundedMinor }: StatedOrder,
  outstandingMinor: number,
): EditedOrder {
  const { amountMinor: grossMinor, currency } = gross;
  const items = itemsOfRows(record, 'quantity', currency);
  if (OWING.includes(status) || outstandingMinor <= 0 || outstandingMinor >= grossMinor)
    return { totalMinor: grossMinor, items };
  record.remark(BALANCE_REMOVED);
  const totalMinor = Math.max(grossMinor - outstandingMinor, Math.min(refundedMinor, grossMinor));
  // A removed item is never fulfilled. If the unfulfilled items cost exactly the balance, they are the removed ones.
  const [pending, others] = [true, false].map((isPending) =>
    record.rows
      .filter((row) => (row.text('fulfillment') === 'pending') === isPending)
      .flatMap((row) => itemsOfRows(row, 'quantity', currency)),
  ) as [ShopItem[], ShopItem[]];
  const value = sumOf(pending.map(({ price, quantity }) => price?.times(quantity ?? 1)));
  const isProven = others.length > 0 && minorOf(value, currency) === outstandingMinor;
  return { totalMinor, paidMinor: totalMinor, items: isProven ? others : items };
}

/** Infers edits from the API's current total, which excludes both the removed and the refunded items. */
function byCurrentTotal(
  record: MappedRecord,
  order: StatedOrder,
  currentMinor: number,
  outstandingMinor: number,
): EditedOrder {
  const { gross, status, refundedMinor, pendingMinor, failedMinor, isCancelled } = order;
  const { amountMinor: grossMinor, currency } = gross;
  const items = itemsOfRows(record, 'quantity', currency);
  const isRefundUnknown = status.endsWith('refunded') && refundedMinor + pendingMinor === 0;
  if (isRefundUnknown) return { totalMinor: grossMinor, items };

  const entries = refundEntriesOf(record);
  // Shopify records a cancellation as a last refund entry that removes all items. That entry is not an edit.
  const isEmptied = isCancelled && currentMinor === 0;
  const removed = removedLinesOf(entries, isEmptied);
  const keptMinor = Math.max(0, minorOf(sumOf(entries.map(({ kept }) => kept)), currency));
  const returnedMinor = refundedMinor + pendingMinor + keptMinor;
  const editedMinor = isEmptied
    ? Math.max(grossMinor - minorOf(priceOfLines(removed, record), currency), returnedMinor)
    : currentMinor + returnedMinor;
  // A refund in the buyer's currency is converted, so it may miss its items' price by a rounding.
  const roundingMinor = record.remarks.some(isConversion) ? entries.length : 0;
  const isLowered = editedMinor < grossMinor - roundingMinor;
  if (isLowered && !isEmptied && entries.some(({ lines, hasMoney }) => hasMoney && lines.length === 0))
    record.remark(REFUND_AFTER_EDIT);

  // The balance is negative while the shop owes money.
  const owedMinor = Math.max(-outstandingMinor, returnedMinor === 0 && isLowered ? failedMinor : 0, 0);
  const receivedMinor = Math.min(grossMinor, currentMinor + refundedMinor + keptMinor + owedMinor);
  const mayBePaidInPart = isEmptied && status === 'refunded';
  // Items may have been removed although the total is unchanged, if they were free.
  const mayLackItems = isLowered || (returnedMinor === 0 && currentMinor === grossMinor);
  return {
    totalMinor: isLowered ? Math.max(0, editedMinor) : grossMinor,
    ...((owedMinor > 0 || mayBePaidInPart) && { paidMinor: receivedMinor }),
    items: (mayLackItems && remainingItems(record, currency, removed, isEmptied)) || items,
  };
}

/** Returns the lines that edits have removed without returning money. */
function removedLinesOf(entries: readonly RefundEntry[], isEmptied: boolean): RefundLine[] {
  const withLines = entries.filter(({ lines }) => lines.length > 0);
  return (isEmptied ? withLines.slice(0, -1) : withLines).flatMap(({ lines, hasMoney }) =>
    hasMoney ? [] : lines,
  );
}

function priceOfLines(lines: readonly RefundLine[], record: MappedRecord): Big {
  const fields = record.json('taxes_included') === true ? ['subtotal'] : ['subtotal', 'total_tax'];
  return sumOf(lines.flatMap((line) => fields.map((field) => numberIn(line[field]))));
}

/**
 * Returns the items that no edit has removed, or undefined if there are none. Refunded items stay if the record
 * distinguishes them.
 */
function remainingItems(
  record: MappedRecord,
  currency: string,
  removed: readonly RefundLine[],
  isEmptied: boolean,
): ShopItem[] | undefined {
  const hasIds = removed.length > 0 && removed.every((line) => line.line_item_id !== undefined);
  const goneById = new Map<string, Big>();
  for (const [id, lines] of groupBy(removed, (line) => String(line.line_item_id)))
    goneById.set(id, sumOf(lines.map((line) => numberIn(line.quantity))));
  const items = record.rows.flatMap((row) =>
    itemsOfRows(row, 'quantity', currency).flatMap((item) => {
      const { quantity: ordered = new Big(1), price, total } = item;
      const gone = goneById.get(row.text('line_items.id')) ?? 0;
      const quantity =
        hasIds || isEmptied ? ordered.minus(gone) : (quantityIn(row, 'currentQuantity') ?? ordered);
      if (quantity.eq(ordered)) return item;
      return quantity.gt(0) ? { ...item, quantity, price: price ?? total?.div(ordered) } : [];
    }),
  );
  return items.length === 0 ? undefined : items;
}

function refundEntriesOf(record: MappedRecord): RefundEntry[] {
  return objectsIn(record.json('refunds')).map((entry) => {
    const statuses = objectsIn(entry.transactions)
      .filter(({ kind = 'refund' }) => kind === 'refund')
      .map(({ status = 'success' }) => status);
    const isSettled = statuses.includes('success') && !statuses.includes('pending');
    const discrepancies = objectsIn(entry.order_adjustments).filter(
      ({ kind }) => kind === 'refund_discrepancy',
    );
    const lines = objectsIn(entry.refund_line_items);
    return {
      lines,
      hasMoney: isSettled || statuses.includes('pending'),
      kept: sumOf(isSettled && lines.length > 0 ? discrepancies.map(({ amount }) => numberIn(amount)) : []),
    };
  });
}

function isConversion({ code }: Remark): boolean {
  return code === 'refund-converted';
}

function objectsIn(list: unknown): Record<string, unknown>[] {
  return Array.isArray(list) ? list.map(Object) : [];
}

function numberIn(value: unknown): Big | undefined {
  return /^-?\d{1,12}(?:\.\d{1,20})?$/.test(String(value)) ? new Big(String(value)) : undefined;
}

function minorOf(amount: Big, currency: string): number {
  return roundedMoneyOf(amount, currency).amountMinor;
}

function sumOf(numbers: readonly (Big | undefined)[]): Big {
  return numbers.reduce<Big>((sum, number) => sum.plus(number ?? 0), new Big(0));
}
