import { TIME_TOLERANCE_MS } from '../../core/shop/sales/order-identity.js';
import { plainWord } from '../labels-and-booleans.js';
import type { MappedRecord } from '../mapped-record.js';
import { orderOf } from './read-shopify-order.js';
import type { ReadyMapping } from './ready-mapping.js';
import { orderEvents } from './shop-order.js';

export const DRAFT = 'with a draft order';
export const CHECKOUT = 'with an abandoned checkout';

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
    presentedCurrency: [
      'presentment_currency',
      'presentmentCurrencyCode',
      'total_price_set.presentment_money.currency_code',
    ],
    received: ['totalReceivedSet.shopMoney.amount', 'totalReceived'],
    netPayment: ['netPaymentSet.shopMoney.amount', 'netPayment'],
    outstanding: ['Outstanding Balance', 'total_outstanding', 'totalOutstandingSet.shopMoney.amount'],
    refunded: ['Refunded Amount', 'totalRefundedSet.shopMoney.amount'],
    refundedAt: ['refunds.processed_at', 'refunds.created_at'],
    transactionKind: 'refunds.transactions.kind',
    transactionStatus: 'refunds.transactions.status',
    transactionAmount: 'refunds.transactions.amount',
    transactionCurrency: 'refunds.transactions.currency',
    quantity: ['Lineitem quantity', ...ofItem('quantity')],
    itemId: ofItem('id'),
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
    // `ShopifyLists` reads these from the JSON itself.
    '(?:refunds )?transactions (?:nodes |edges node )?(?:kind|status|amount)(?: .*)?|refunds (?:order adjustments|total refunded set|refund shipping lines) .*',
    '(?:total (?:received|refunded|outstanding)|net payment) set (?:presentment money .*|shop money currency code)',
    'refunds (?:refund line items|duties|total duties set|note|restock).*|customer (?:total spent|tax exempt.*)',
  ],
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
  if (isDraft(record)) return DRAFT;
  return isCheckout(record) ? CHECKOUT : undefined;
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
