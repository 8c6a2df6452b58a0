/**
 * Collects the figures of a Shopify order from the CSV export and both APIs. `orderMoneyOf` judges them.
 *
 * REST has no received total, so its adjustments are read. A positive refund discrepancy is kept money, and a negative
 * one is goodwill. A refund with neither items nor adjustments returns an overpayment, and so may a refund without
 * items after an item's removal. No real record has confirmed these two inferences, so they warn where the total
 * differs from Shopify's.
 */
import type { Money } from '../../core/shop/customer-events.js';
import { isEmptied, isSettled, type OrderFigures, type PaymentStatus } from '../../core/shop/order-money.js';
import { BadLine } from '../bad-line.js';
import { plainWord } from '../labels-and-booleans.js';
import type { MappedRecord } from '../mapped-record.js';
import { moneyIn } from './shop-order.js';
import { hasMoney, type RefundEntry, type RefundLine, type ShopifyLists, sumBy } from './shopify-lists.js';

/** https://shopify.dev/docs/api/admin-graphql/latest/enums/OrderDisplayFinancialStatus */
const STATUSES: ReadonlyMap<string, PaymentStatus> = new Map([
  ['paid', 'paid'],
  ['partiallyrefunded', 'partly-refunded'],
  ['refunded', 'refunded'],
  ['partiallypaid', 'partly-paid'],
  ['authorized', 'authorized'],
  ['voided', 'voided'],
  ['pending', 'unpaid'],
  ['expired', 'unpaid'],
  ['unpaid', 'unpaid'],
  ['due', 'unpaid'],
  ['', 'none'],
]);

export interface ShopifyFigures extends OrderFigures {
  /** The lines that edits have removed, without returning or keeping money for them. */
  readonly removedLines: readonly RefundLine[];
}

/** @throws BadLine */
export function figuresOf(record: MappedRecord, total: Money, lists: ShopifyLists): ShopifyFigures {
  const { amountMinor: gross, currency } = total;
  const { refunds, transactions } = lists;
  const read = (name: string) => moneyIn(record, name, currency)?.amountMinor;
  const listed = (name: 'refunded' | 'pending' | 'failed') =>
    whole(
      Math.max(
        sumBy(refunds, (entry) => entry[name]),
        transactions?.[name] ?? 0,
      ),
    );
  const status = STATUSES.get(record.agreed('status', plainWord) ?? '') ?? 'unknown';
  const isCancelled = record.date('cancelledAt') !== undefined;
  const [balance, received, net, stated] = ['outstanding', 'received', 'netPayment', 'refunded'].map(read);
  if (received !== undefined && received < 0) throw new BadLine('its received total is negative');
  const byNet = received === undefined || net === undefined ? 0 : Math.max(0, received - net);
  const refunded = Math.abs(stated ?? 0) || byNet || listed('refunded') || stated;
  const takenOff = whole(sumBy(refunds, ({ price }) => price));
  const listsEdits = takenOff > 0 && takenOff <= gross && !(isSettled(status) && (balance ?? 0) > 0);
  const current = read('currentTotal') ?? (listsEdits ? gross - takenOff : undefined);

  const isRefundKnown = refunded !== undefined || (status !== 'refunded' && status !== 'partly-refunded');
  return {
    status,
    isCancelled,
    hasPaymentTime: record.text('paidAt') !== '',
    gross,
    current,
    balance,
    received:
      received ?? (net !== undefined && isRefundKnown ? Math.max(0, net + (refunded ?? 0)) : undefined),
    payments: transactions && {
      sum: whole(transactions.paid),
      isTruncated: transactions.isTruncated,
    },
    refunded,
    hasAllRefunds: lists.hasAllRefunds || stated !== undefined || net !== undefined,
    hasManualDiscount: lists.hasManualDiscount,
    pending: listed('pending'),
    failed: listed('failed'),
    ...refundFiguresOf(lists, { status, isCancelled, gross, current, balance, refunded }, takenOff),
  };
}

/** Works out what the refunds were for. @param takenOff the price of all items and shipping that they list */
function refundFiguresOf(
  lists: ShopifyLists,
  order: Pick<OrderFigures, 'status' | 'isCancelled' | 'gross' | 'current' | 'balance' | 'refunded'>,
  takenOff: number,
) {
  const { refunds } = lists;
  const { status, gross, current = gross, balance = 0, refunded = 0 } = order;
  const withLines = refunds.filter(({ lines }) => lines.length > 0);
  // A cancellation is a last entry that removes all items. That entry is not an edit.
  const edits = isEmptied(order) ? withLines.slice(0, -1) : withLines;
  const hasPlainEdit = edits.some((entry) => !hasMoney(entry) && !entry.discrepancy);
  // A shop keeps nothing that it has not received, or that it still owes.
  const mayKeep = (entry: RefundEntry) =>
    hasMoney(entry) ||
    (!['unpaid', 'voided', 'authorized'].includes(status) &&
      (hasPlainEdit || entry.discrepancy !== -balance));
  const keptBy = (entry: RefundEntry) => (mayKeep(entry) ? discrepancyOf(entry, lists.isConverted) : 0);
  const removedLines = edits.flatMap((entry) => (hasMoney(entry) || keptBy(entry) > 0 ? [] : entry.lines));
  const removed = whole(sumBy(removedLines, ({ price }) => price));
  const goodwill = whole(sumBy(refunds, (entry) => Math.max(0, -keptBy(entry))));
  // The current total may already lack the goodwill. So it does if the money was really for removed items.
  // That is certain if the refund exceeds what an edit has left of the order.
  const isTooHigh = !order.isCancelled && mayRepayEdit(refunds) && current + sumBy(refunds, keptBy) < 0;
  const repaid = status === 'refunded' ? 0 : isTooHigh ? goodwill : repaidRemovalsOf(refunds);
  const deducted = Math.min(goodwill, repaid + Math.max(0, gross - takenOff - current));
  const rounding = lists.isConverted ? refunds.length : 0;
  // A converted refund can exceed the price of its items merely because the rate has changed.
  const comparable = refunds.filter(({ price }) => price === 0 || !lists.isConverted);
  const explained = refunds.filter(({ discrepancy, lines }) => discrepancy !== undefined || lines.length > 0);
  return {
    removed,
    removedLines,
    kept: whole(sumBy(refunds, keptBy)) + deducted,
    goodwill: goodwill - deducted,
    surplus:
      whole(sumBy(comparable, (entry) => surplusOf(entry, keptBy(entry)))) + (isTooHigh ? goodwill : 0),
    explainsRefunds:
      explained.length > 0 &&
      !mayRepayEdit(refunds) &&
      whole(sumBy(explained, (entry) => entry.refunded)) >= refunded &&
      takenOff + deducted + rounding >= gross - current &&
      refunds.every(
        (entry) =>
          !hasMoney(entry) ||
          entry.discrepancy !== undefined ||
          entry.price <= entry.refunded + entry.pending + rounding,
      ),
    rounding,
  };
}

function discrepancyOf(
  { discrepancy = 0, pending, refunded, price }: RefundEntry,
  isConverted: boolean,
): number {
  // Shopify books a pending refund as a discrepancy, and reverses that once it succeeds.
  if (pending > 0 && discrepancy >= Math.floor(pending)) return discrepancy - pending;
  if (discrepancy >= 0)
    return refunded > 0 && price > 0 ? Math.min(discrepancy, Math.max(0, price - refunded)) : discrepancy;
  // The discrepancy has the rate of the refund's day, and the converted refund that of the order.
  return isConverted && price === 0 ? -refunded - pending : Math.max(discrepancy, -refunded - pending);
}

/** After an edit, a refund without items may be goodwill or what the edit has left over. Nothing marks an added item. */
function mayRepayEdit(refunds: readonly RefundEntry[]): boolean {
  const editAt = refunds.findIndex((entry) => !hasMoney(entry) && !entry.discrepancy && entry.price > 0);
  return (
    editAt >= 0 && refunds.slice(editAt).some(({ price, discrepancy = 0 }) => price === 0 && discrepancy < 0)
  );
}

/**
 * Adds up the refunds without items that probably return the price of items removed before them. After a swap for an
 * item of the same price, a refund of any other amount is goodwill.
 */
function repaidRemovalsOf(refunds: readonly RefundEntry[]): number {
  let repaid = 0;
  let owed = 0;
  let swapped = 0;
  for (const entry of refunds) {
    const { price, lines, refunded, pending, discrepancy = 0 } = entry;
    if (!hasMoney(entry) && discrepancy === 0) {
      if (lines.every(({ hasEqual }) => hasEqual)) swapped += price;
      else owed += price;
    } else if (price === 0) {
      const money = refunded + pending;
      const part = money === swapped || money === owed + swapped ? money : Math.min(money, owed);
      if (discrepancy < 0) repaid += part;
      owed = Math.max(0, owed - part);
    }
  }
  return whole(repaid);
}

function surplusOf({ discrepancy, lines, refunded, price }: RefundEntry, kept: number): number {
  const isComplete = discrepancy !== undefined && lines.every((line) => line.price !== undefined);
  return isComplete ? Math.max(0, refunded + kept - price) : 0;
}

function whole(minor: number): number {
  if (Math.abs(minor) > Number.MAX_SAFE_INTEGER)
    throw new BadLine('its refunds or transactions are too large');
  return Math.round(minor) + 0;
}
