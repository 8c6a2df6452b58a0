import Big from 'big.js';
import type { Money } from '../../core/shop/customer-events.js';
import { TIME_TOLERANCE_MS } from '../../core/shop/sales/line-events.js';
import { counted } from '../../lib/text/printable.js';
import { BadLine } from '../bad-line.js';
import { plainWord } from '../labels-and-booleans.js';
import type { MappedRecord } from '../mapped-record.js';
import { roundedMoneyOf } from '../minor-units.js';
import type { Remark } from '../remark.js';
import type { ReadyMapping } from './ready-mapping.js';
import { moneyIn, orderEvents, refundOf, type ShopOrder, totalOf, unknownStatus } from './shop-order.js';
import { afterEdits } from './shopify-edits.js';

/** https://shopify.dev/docs/api/admin-graphql/latest/enums/OrderDisplayFinancialStatus */
const PAID = ['paid', 'partiallyrefunded', 'refunded'];
const UNPAID = ['pending', 'authorized', 'voided', 'expired', 'unpaid', 'due'];
const DRAFT_STATUSES = ['open', 'invoicesent', 'completed'];
const GLOBAL_ID = ['admin_graphql_api_id', 'Id'];

/** A field of an item in the REST API, and in both forms of a GraphQL connection. */
const ofItem = (field: string) => [
  `line_items.${field}`,
  `lineItems.nodes.${field}`,
  `lineItems.edges.node.${field}`,
];

const OWN_NAME = ['ownFirstName', 'ownLastName'];

/**
 * The bill may go to somebody else, so the account's name stands in for the billing name. The event applies if its
 * columns include exactly those parts of the account's name that the order has.
 */
const nameEvent = (columns: string[]) => ({
  type: 'name-changed',
  key: `name-${columns.map((column) => `{${column}}`).join(' ')}`,
  time: 'createdAt',
  when: [
    { column: 'billingName', given: true },
    ...OWN_NAME.map((column) => ({ column, given: columns.includes(column) })),
  ],
  data: { name: columns.length === 1 ? columns[0]! : { join: columns } },
});

/** https://help.shopify.com/en/manual/fulfillment/managing-orders/exporting-orders, and orders of the Admin APIs. */
export const SHOPIFY_ORDERS: ReadyMapping = {
  recognisedBy: ['number', 'createdAt', 'total', ['quantity', 'status'], 'currency'],
  columns: {
    number: 'Name',
    internalId: 'Id',
    email: ['Email', 'contact_email', 'customer.email', 'customer.defaultEmailAddress.emailAddress'],
    ownEmail: ['customer.email', 'customer.defaultEmailAddress.emailAddress'],
    customerNumber: ['customer.id', 'customer.legacyResourceId'],
    phone: ['Phone', 'customer.phone', 'Billing Phone'],
    ownFirstName: 'customer.first_name',
    ownLastName: 'customer.last_name',
    billingName: ['Billing Name', 'billing_address.name'],
    createdAt: ['Created at', 'processed_at'],
    storedAt: 'stored_at',
    paidAt: 'Paid at',
    cancelledAt: 'Cancelled at',
    status: ['Financial Status', 'displayFinancialStatus'],
    currency: ['Currency', 'currencyCode', 'totalPriceSet.shopMoney.currencyCode'],
    total: ['Total', 'total_price', 'totalPriceSet.shopMoney.amount'],
    currentTotal: ['current_total_price', 'currentTotalPriceSet.shopMoney.amount'],
    presentedTotal: 'total_price_set.presentment_money.amount',
    outstanding: ['Outstanding Balance', 'total_outstanding', 'totalOutstandingSet.shopMoney.amount'],
    refunded: ['Refunded Amount', 'totalRefundedSet.shopMoney.amount'],
    refundedAt: ['refunds.processed_at', 'refunds.created_at'],
    transactionKind: 'refunds.transactions.kind',
    transactionStatus: 'refunds.transactions.status',
    transactionAmount: 'refunds.transactions.amount',
    transactionCurrency: 'refunds.transactions.currency',
    quantity: ['Lineitem quantity', ...ofItem('quantity')],
    currentQuantity: ofItem('current_quantity'),
    fulfillment: 'Lineitem fulfillment status',
    sku: ['Lineitem sku', ...ofItem('sku')],
    itemName: ['Lineitem name', ...ofItem('name'), ...ofItem('title')],
    itemPrice: ['Lineitem price', ...ofItem('price'), ...ofItem('originalUnitPriceSet.shopMoney.amount')],
    itemTotal: ofItem('originalTotalSet.shopMoney.amount'),
    method: ['Payment Method', 'payment_gateway_names'],
    bulkParent: '__parentId',
    isTest: 'test',
    reference: 'Payment Reference',
    paymentId: 'Payment ID',
    references: 'Payment References',
  },
  customerId: ['email', 'customerNumber', 'phone'],
  rowsOf: 'number',
  events: [
    nameEvent(['billingName']),
    nameEvent(OWN_NAME),
    ...OWN_NAME.map((part) => nameEvent([part])),
    {
      type: 'email-changed',
      key: 'email-{email}',
      time: 'createdAt',
      when: [{ column: 'email', given: true }],
      data: { email: { column: 'email', as: 'email' } },
    },
  ],
  unwrap: withTimeOfSale,
  reasonToLeaveOut,
  sales: {
    eventsOf: (record) => orderEvents(record, orderOf(record), ['reference', 'paymentId', 'references']),
    amounts: ['total', 'refunded', 'outstanding', 'itemPrice'],
    dates: ['createdAt', 'paidAt', 'cancelledAt'],
    orderColumns: ['total', 'status', 'refunded', 'createdAt'],
    lines: ['quantity', 'sku', 'itemName', 'itemPrice'],
  },
  unneededColumns: [
    '(?:current )?(?:total )?(?:subtotal|tax|taxes|discounts?|shipping|duties|additional fees|line items price|tip received|weight)(?: price)?(?: set .*)?',
    'tax \\d+ (?:name|value)|tax exempt|(?:taxes|duties) included|estimated taxes|discount (?:code|amount)',
    '(?:tax lines|discount codes|discount applications|shipping lines|fulfillments|total price set) .*',
    '(?:display )?fulfillment status|order status url|cancel reason|total price usd',
    '(?:lineitem|line items) (?:.* )?(?:compare at price|discount|discounts|tax|fulfillment status|price set)(?: .*)?',
    'refunds (?:refund line items|duties|total duties set|note|restock).*|customer (?:total spent|tax exempt.*)',
  ],
};

const NO_ITEMS: Remark = {
  code: 'no-items',
  text: (orders) => `${counted(orders, 'order')} came without line items, and counted as one item each.`,
};
const BALANCE_UNPAID: Remark = {
  code: 'balance-unpaid',
  text: (orders) =>
    `${counted(orders, 'order')} had an outstanding balance for a part of the total. The rest counts as paid.`,
};
const PAID_WITH_BALANCE: Remark = {
  code: 'paid-with-balance',
  text: (orders) =>
    `${counted(orders, 'order')} had the status of a paid order and an outstanding balance of the whole total, as when an app creates it. The status decides: the whole total counts as paid.`,
};
const PART_UNKNOWN: Remark = {
  code: 'part-unknown',
  text: (orders) =>
    `${counted(orders, 'order')} had the status partially paid or partially refunded, but no amount for that part, which is therefore missing. Export the outstanding balance and the refunds too.`,
};
const REFUND_CONVERTED: Remark = {
  code: 'refund-converted',
  text: (orders) =>
    `${counted(orders, 'order')} had refunds in the buyer's currency. They were converted to the shop's currency at the rate of the order.`,
};

/**
 * Dates an order by `processed_at` if that differs from `created_at`, which for a migrated order is the time of the
 * migration.
 */
export function withTimeOfSale(order: Readonly<Record<string, unknown>>): typeof order {
  const [created, processed] =
    'created_at' in order ? ['created_at', 'processed_at'] : ['createdAt', 'processedAt'];
  const apartMs = Date.parse(String(order[created])) - Date.parse(String(order[processed]));
  return Math.abs(apartMs) > TIME_TOLERANCE_MS
    ? { ...order, [created]: order[processed], stored_at: order[created] }
    : order;
}

function reasonToLeaveOut(record: MappedRecord): string | undefined {
  if (record.text('bulkParent') !== '') return 'with a part of an order from a bulk operation';
  if (record.text('isTest') === 'true') return 'with a test order';
  // Drafts and checkouts have the columns of an order, but no financial status.
  if (record.text('status') !== '') return undefined;
  if (isDraft(record)) return 'with a draft order';
  return isCheckout(record) ? 'with an abandoned checkout' : undefined;
}

/**
 * Whether the record is a draft. Even a completed one is skipped, because its order is exported under another number.
 */
function isDraft(record: MappedRecord): boolean {
  return (
    record.text(GLOBAL_ID).startsWith('gid://shopify/DraftOrder/') ||
    (/^#D\d+$/.test(record.text('number')) && DRAFT_STATUSES.includes(plainWord(record.text('Status'))))
  );
}

/** A checkout has no order number, so Shopify names it by its long id. */
function isCheckout(record: MappedRecord): boolean {
  const id = record.text('Id');
  return (
    record.text('abandoned_checkout_url') !== '' ||
    record.text(GLOBAL_ID).startsWith('gid://shopify/AbandonedCheckout/') ||
    (/^\d{10,}$/.test(id) && record.text('number') === `#${id}`)
  );
}

function orderOf(record: MappedRecord): ShopOrder {
  if (record.text('quantity') === '') record.remark(NO_ITEMS);
  const gross = totalOf(record);
  const { currency } = gross;
  const status = record.agreed('status', plainWord) ?? '';
  const stated =
    refundOf([moneyIn(record, 'refunded', currency)]) ?? transactionsOf(record, gross, 'success');
  if (status === 'partiallyrefunded' && stated === undefined) record.remark(PART_UNKNOWN);
  const cancelledAt = record.date('cancelledAt');
  const edited = afterEdits(record, {
    gross,
    status,
    refundedMinor: stated?.amountMinor ?? 0,
    pendingMinor: transactionsOf(record, gross, 'pending')?.amountMinor ?? 0,
    failedMinor: transactionsOf(record, gross, 'failure')?.amountMinor ?? 0,
    isCancelled: cancelledAt !== undefined,
  });
  const total = { currency, amountMinor: edited.totalMinor };
  const paid =
    edited.paidMinor === undefined
      ? paidOf(record, status, total, stated)
      : { currency, amountMinor: edited.paidMinor };
  const refunded =
    stated ?? (status === 'refunded' && record.text('refunded') === '' ? refundOf([paid]) : undefined);
  const formerAmount = status === 'partiallypaid' || UNPAID.includes(status) ? undefined : gross;
  return {
    placedAt: record.date('createdAt'),
    createdAt: record.date('storedAt'),
    total,
    formerTotal: gross,
    hidesEdits: record.json('number') !== undefined && record.text('currentTotal') === '',
    items: edited.items,
    payment: paid && { amount: paid, at: record.date('paidAt'), formerAmount },
    refund: refunded && { amount: refunded, at: record.date('refundedAt'), formerAmount: stated ?? gross },
    cancellation: cancelledAt && { at: cancelledAt },
  };
}

function paidOf(
  record: MappedRecord,
  status: string,
  total: Money,
  refunded: Money | undefined,
): Money | undefined {
  const outstanding = moneyIn(record, 'outstanding', total.currency)?.amountMinor;
  if (status === 'partiallypaid') {
    if (outstanding !== undefined)
      return { ...total, amountMinor: Math.max(0, total.amountMinor - outstanding) };
    record.remark(PART_UNKNOWN);
    return undefined;
  }
  if (status === 'voided' && refunded === undefined) return undefined;
  // A partial balance overrides the status. A full one does not, because apps create paid orders with a full balance.
  if (outstanding !== undefined && outstanding > 0 && outstanding < total.amountMinor) {
    record.remark(BALANCE_UNPAID);
    const provenMinor = Math.min(refunded?.amountMinor ?? 0, total.amountMinor);
    return { ...total, amountMinor: Math.max(total.amountMinor - outstanding, provenMinor) };
  }
  if (PAID.includes(status) && (outstanding ?? 0) > 0) record.remark(PAID_WITH_BALANCE);
  if (UNPAID.includes(status)) return undefined;
  if (PAID.includes(status) || record.text('paidAt') !== '' || refunded !== undefined) return total;
  if (status !== '') record.remark(unknownStatus(record.text('status')));
  return undefined;
}

/** Adds up the refund transactions with this status. A refund without transactions only restocks items. */
function transactionsOf(
  record: MappedRecord,
  total: Money,
  status: 'success' | 'pending' | 'failure',
): Money | undefined {
  const transactions = record.rows.filter(
    (row) =>
      ['refund', ''].includes(row.text('transactionKind')) &&
      (row.text('transactionStatus') || 'success') === status,
  );
  const inShopCurrency = converterOf(record, total);
  const sum = transactions.reduce((before, row) => before.plus(inShopCurrency(row)), new Big(0));
  return refundOf([roundedMoneyOf(sum, total.currency)]);
}

/** Returns a function that gives a transaction's amount in the shop's currency. */
function converterOf(order: MappedRecord, { currency }: Money): (transaction: MappedRecord) => Big {
  // Read the totals at most once, because that visits all rows.
  let presented: Big | undefined;
  let total: Big | undefined;
  return (transaction) => {
    const amount = transaction.sum('transactionAmount') ?? new Big(0);
    const paidIn = transaction.text('transactionCurrency').toUpperCase();
    if (paidIn === '' || paidIn === currency) return amount;
    presented ??= order.sum('presentedTotal');
    if (presented === undefined || presented.eq(0))
      throw new BadLine(
        `it is in ${currency} and has a refund in ${paidIn}: fetch it with the field total_price_set`,
      );
    order.remark(REFUND_CONVERTED);
    total ??= order.sum('total')!;
    return amount.times(total).div(presented);
  };
}
