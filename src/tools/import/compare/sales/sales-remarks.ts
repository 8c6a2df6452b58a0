/** The notes about orders and payments in an import's summary. */
import { RingfoldError } from '../../../../core/errors.js';
import { ORDER_ITEMS_MAX } from '../../../../core/shop/customer-events.js';
import type { LineDecision } from '../../../../core/shop/sales/decision.js';
import { WARNINGS, type WarningCode } from '../../../../core/shop/sales/warnings.js';
import { counted } from '../../../../lib/text/printable.js';
import type { Remark } from '../../../../sources/remark.js';
import type { NumberedAppend } from '../../imported-append.js';
import type { MoneyEvent } from '../../report/money-sums.js';

export const ITEMS_LEFT_OUT: Remark = {
  code: 'items-not-in-model',
  text: (count) =>
    `The items of ${counted(count, 'order')} were left out, because the node's model does not take them. ` +
    'Give your own model "items" in order-placed and the event order-itemized. Then import the file again to add them.',
};

export const TOO_MANY_ITEMS: Remark = {
  code: 'too-many-items',
  text: (count) =>
    `The items of ${counted(count, 'order')} were left out, because one event holds at most ` +
    `${ORDER_ITEMS_MAX} items and 1 MiB. Item counts and totals are stored.`,
};

const ITEMS_ADDED: Remark = {
  code: 'items-added',
  text: (count) => `Items were added to ${counted(count, 'stored order')}. Items change no sum.`,
};

const IMPORT_ANEW = 'remove the customer and import all their files with --on-removed restore';

export const ITEM_COUNT_STAYS: Remark = {
  code: 'item-count-stays',
  text: (count) =>
    `The file has another item count for ${counted(count, 'cancelled order')}. The stored count stays, ` +
    'unless you import the file with --on-change correct.',
};

export const CANCELLATION_STAYS: Remark = {
  code: 'cancellation-stays',
  text: (count) =>
    `The file has ${counted(count, 'order')} as open that the store has as cancelled. The cancellation stays, ` +
    'because the file may be an older export. If the order was reopened, import a new export with ' +
    '--as-of and --on-change correct.',
};

export const ORDER_STAYS: Remark = {
  code: 'order-stays',
  text: (count) =>
    `The file has ${counted(count, 'order')} as a draft, abandoned, failed, deleted or not won that the store has as placed. The order stays, ` +
    "because the file may be an older export. To cancel it, import a shop's file with --as-of and --on-change correct, or append an order-cancelled event.",
};

export const ORDER_CANCELLED: Remark = {
  code: 'order-cancelled',
  text: (count) =>
    `The file has ${counted(count, 'order')} as a draft, failed or deleted that the store had as placed. Each is now cancelled.`,
};

export const BUYER_ERASED: Remark = {
  code: 'buyer-erased',
  text: (count) =>
    `The shop has erased the buyer of ${counted(count, 'order')} that the store still has. To erase these customers too, use \`ringfold remove --person\`.`,
};

export const PAYMENT_STAYS: Remark = {
  code: 'payment-stays',
  text: (count) =>
    `The file has ${counted(count, 'order')} as unpaid that the store has as paid. The payment stays, because ` +
    'the file may be an older export. If it was never made, append a payment-corrected event.',
};

export const TIME_STAYS: Remark = {
  code: 'time-stays',
  text: (count) =>
    `The file has another time for ${counted(count, 'stored event')}. ` +
    `The stored time stays, because no event corrects a time. To change it, ${IMPORT_ANEW}. ` +
    'If the file is from another shop with the same order numbers, name that shop with --source.',
};

/** WooCommerce gives all guests the customer number 0, which earlier versions treated as a real customer. */
export const GUESTS_AS_CUSTOMER: Remark = {
  code: 'guests-as-customer',
  text: () =>
    'An earlier import stored orders of guests as one customer with the id 0, who does not exist. ' +
    'Delete them with `ringfold remove 0`.',
};

export const AMOUNT_MISREAD: Remark = {
  code: 'amount-misread',
  text: (count) =>
    `The store had ${counted(count, 'amount')} that earlier releases misread from such records. This is now corrected.`,
};

export const PAYMENT_DERIVED: Remark = {
  code: 'payment-derived',
  text: (count) =>
    `The file implies a lower payment than the store has for ${counted(count, 'order')}, and has no received total. ` +
    'It replaces the stored total and payment only with --on-change correct. Fetch the orders with totalReceivedSet and totalRefundedSet.',
};

export const EDITS_HIDDEN: Remark = {
  code: 'edits-hidden',
  text: (count) =>
    `The file has a higher total than the store for ${counted(count, 'order')}, and no current total, so it may include ` +
    'removed items. Fetch the orders with current_total_price or currentTotalPriceSet, and import them with --as-of and --on-change correct.',
};

export const REFUND_STAYS: Remark = {
  code: 'refund-stays',
  text: (count) =>
    `The store has a higher amount for ${counted(count, 'refund')}. It stays, because the file seems to be ` +
    'an older export. If the stored amount is wrong, append a refund-corrected event.',
};

const COUNTED_ONCE: Remark = {
  code: 'counted-once',
  text: (count) =>
    `Another source has also reported ${paymentsOrRefunds(count)} of this file. The money counts once.`,
};

export const PAID_BY_OTHER_ID: Remark = {
  code: 'paid-by-other-id',
  text: (count) =>
    `Two sources name different customers for ${counted(count, 'line')} of orders or payments. The money counts once: for the ` +
    'customer who has the order, or else for the one who had it first. If the file is more recent, import it with ' +
    '--as-of and --on-change correct.',
};

export const ORDERS_NOT_SEARCHED: Remark = {
  code: 'orders-not-searched',
  text: () =>
    "The model's index `order` fails, so an order that another customer already has may count twice. " +
    'Repair the index as `ringfold status` says before you import more orders.',
};

export const PAYMENTS_NOT_SEARCHED: Remark = {
  code: 'payments-not-searched',
  text: () =>
    'The import could not search all stored payments, so one that another file has under another customer may ' +
    "count twice. Importing the provider's file after the shop's corrects those that name an order.",
};

const COUNTED_TWICE_BEFORE: Remark = {
  code: 'counted-twice-before',
  text: (count) =>
    `Earlier imports had counted ${paymentsOrRefunds(count)} twice, once ` +
    'for each source. This is now corrected.',
};

const MAY_COUNT_TWICE: Remark = {
  code: 'may-count-twice',
  text: (count) =>
    `${paymentsOrRefunds(count)} may count twice already: another ` +
    'source has reported the same money at about the same time. If it is the same, import the file again ' +
    'with --on-overlap merge.',
};

export const NAME_STAYS: Remark = {
  code: 'name-stays',
  text: (count) =>
    `${counted(count, 'customer')} kept the billing name of an order that has moved, because this account or model cannot change profiles. Import the file again with an account that has --append customer, or use \`ringfold redact\`.`,
};

export function cannotCompareDates(): RingfoldError {
  const message =
    '--as-of compares the file with the stored dates, so it needs an account with --read customer and --unmasked';
  return new RingfoldError('PERMISSION_DENIED', message);
}

function paymentsOrRefunds(count: number): string {
  return `${counted(count, 'payment')} or ${count === 1 ? 'refund' : 'refunds'}`;
}

const TRACKED_BEFORE: Remark = {
  code: 'tracked-before',
  text: (count) => `Tracking had already stored ${counted(count, 'order')} of the file. Each counts once.`,
};

const TRACKED_TOTAL_STAYS: Remark = {
  code: 'tracked-total-stays',
  text: (count) =>
    `Tracking had already stored ${counted(count, 'order')} of the file, with another total. The tracked total ` +
    'stays. To change it, import the file with --as-of.',
};

const STORED_BEFORE: Remark = {
  code: 'stored-before',
  text: (count) => `A program had already stored ${counted(count, 'order')} of the file. Each counts once.`,
};

export const DATE_NOT_KEPT: Remark = {
  code: 'date-not-kept',
  text: (count) =>
    `The cluster cannot keep the date of --as-of, so it has stored ${counted(count, 'record')} as undated. ` +
    'Give your own model the event order-reported. Then import the file again.',
};

export const DENIAL_IGNORED: Remark = {
  code: 'denial-ignored',
  text: (count) =>
    `The file lacks a stored payment, refund or cancellation of ${counted(count, 'order')}. It stays, because the ` +
    'export may only lack the column. To reverse it, import the file again with --on-change correct.',
};

export const TRUNCATED: Remark = {
  code: 'history-truncated',
  text: (count) =>
    `Retention has dropped earlier events of the customers of ${counted(count, 'record')}. An order or payment ` +
    'that another source had reported there counts twice.',
};

const MOVED: Remark = {
  code: 'moved',
  text: (count) => `For ${counted(count, 'line')}: ${WARNINGS.moved} The corrected events record the move.`,
};

export const WARNING_REMARKS = {
  ...(Object.fromEntries(
    Object.entries(WARNINGS).map(([code, text]): [string, Remark] => [
      code,
      { code, text: (count) => `For ${counted(count, 'line')}: ${text}` },
    ]),
  ) as Record<WarningCode, Remark>),
  'may-count-twice': MAY_COUNT_TWICE,
  misread: AMOUNT_MISREAD,
  moved: MOVED,
};

/** Returns the remarks on a line, each with the events whose money it is about. */
export function remarksOn(
  { events, warnings, matches }: LineDecision,
  append: NumberedAppend,
): [Remark, MoneyEvent[]?][] {
  const { type } = append.events[0]!;
  const isSharedMoney = type.startsWith('payment-') && matches.length > 0;
  const isTracked = matches.some(({ entrance }) => entrance === 'tracking');
  // The warning `mended` may be about another part of the order. Only a negative amount shows that money was counted
  // twice.
  const takesMoneyBack = events.some(({ data }) => Object(data).amount?.amountMinor < 0);
  const wasCountedTwice = isSharedMoney && takesMoneyBack && warnings.has('mended');
  const remarks = Array.from(warnings, (code): [Remark, MoneyEvent[]?] => {
    if (code === 'mended' && wasCountedTwice) return [COUNTED_TWICE_BEFORE];
    if (code === 'total-stays' && isTracked) return [TRACKED_TOTAL_STAYS];
    return [WARNING_REMARKS[code], code === 'may-count-twice' ? append.events : []];
  });
  if (isSharedMoney && !wasCountedTwice) remarks.push([COUNTED_ONCE, append.events]);
  if (type === 'order-placed' && matches.length > 0 && !warnings.has('total-stays'))
    remarks.push([isTracked ? TRACKED_BEFORE : STORED_BEFORE]);
  const changesMoney = events.some(({ data }) => Object(data).total?.amountMinor);
  if (!changesMoney && events.some((event) => event.type === 'order-itemized')) remarks.push([ITEMS_ADDED]);
  return remarks;
}

export const MOVED_TO_REMOVED: Remark = {
  code: 'moved-to-removed',
  text: (count) =>
    `The file gives ${counted(count, 'stored order')} to removed persons. Such an order leaves its former buyer, and counts for nobody.`,
};
