/** Writes an order as Shopify does: in the REST API and its webhooks, in the GraphQL API, and in the admin's CSV export. */
import { type Item, sum, totalOf } from '../sales/history.js';
import { iso, major } from '../sales/render.js';
import {
  chargesShipping,
  costOf,
  keptOf,
  type Line,
  type OrderState,
  outstandingOf,
  paidOf,
  referenceOf,
  refundedBy,
  type Sale,
  type ShopRefund,
  shippingOf,
  taxOn,
  unitsOf,
} from './history.js';

export function shopifyOrder(sale: Sale, state: OrderState): object {
  const order = sale.order!;
  const { email = null, account } = state.buyer;
  const totals = totalsOf(sale, state);
  const lineId = ({ sku }: Item) => order.id * 100 + state.lines.findIndex((line) => line.sku === sku);
  const taxLines = (item: Item) =>
    state.terms.taxPercent === 0
      ? []
      : [{ rate: state.terms.taxPercent / 100, price: major(sale, taxOn(state, item)) }];
  const shipping = shippingOf(state);
  return {
    id: order.id,
    name: `#${state.number}`,
    email,
    customer: account === undefined ? null : { id: Number(account), email },
    created_at: iso(order.createdAtMs),
    processed_at: iso(state.placedAtMs),
    updated_at: iso(state.atMs),
    cancelled_at: iso(state.cancelledAtMs) || null,
    financial_status: financialStatus(state),
    currency: sale.currency,
    taxes_included: state.terms.includesTax,
    total_line_items_price: major(sale, totalOf(state.lines)),
    total_discounts: major(sale, totals.discountMinor),
    subtotal_price: major(sale, totals.subtotalMinor),
    total_tax: major(sale, totals.taxMinor),
    total_price: major(sale, totals.totalMinor),
    current_total_price: major(sale, totals.currentMinor),
    total_outstanding: major(sale, balanceOf(state)),
    payment_gateway_names: ['stripe'],
    shipping_lines: [{ price: major(sale, shipping.priceMinor), tax_lines: taxLines(shipping) }],
    line_items: state.lines.map((line) => ({
      id: lineId(line),
      sku: line.sku,
      quantity: line.quantity,
      current_quantity: currentQuantityOf(state, line),
      price: major(sale, line.priceMinor),
      total_discount: major(sale, discountOn(line)),
      discount_allocations: line.discountMinor === 0 ? [] : [{ amount: major(sale, discountOn(line)) }],
      tax_lines: taxLines(unitsOf(line, line.quantity)),
    })),
    refunds: refundsOf(state).map((refund, at) => ({
      id: order.id * 100 + at,
      created_at: iso(refund.atMs),
      processed_at: iso(refund.atMs),
      refund_line_items: refund.items.map((item) => ({
        line_item_id: lineId(item),
        quantity: item.quantity,
        subtotal: Number(major(sale, totalOf([item]))),
        total_tax: Number(major(sale, taxOn(state, item))),
        restock_type: refund.cause === 'return' || refund.cause === 'exchange' ? 'return' : 'cancel',
      })),
      transactions:
        refund.amountMinor === 0
          ? []
          : [{ kind: 'refund', status: 'success', amount: major(sale, refund.amountMinor) }],
      order_adjustments: adjustmentsOf(sale, state, refund),
    })),
  };
}

/** Shopify books refunded shipping, and the difference between the calculated and the actual refund. */
function adjustmentsOf(sale: Sale, state: OrderState, refund: ShopRefund): object[] {
  const { cause, items, hasShipping, amountMinor, feeMinor = 0, atMs } = refund;
  const adjustment = (kind: string, netMinor: number, taxMinor = 0) => ({
    kind,
    amount: major(sale, netMinor),
    tax_amount: major(sale, taxMinor),
  });
  const shippingTaxMinor = taxOn(state, shippingOf(state));
  // This is inferred: no public record shows the refund of a late discount.
  const isForDiscount =
    cause === 'overpayment' && !state.refunds.some((one) => one.cause === 'edit' && one.atMs < atMs);
  const differenceMinor = items.length > 0 || hasShipping || isForDiscount ? feeMinor : -amountMinor;
  return [
    ...(hasShipping
      ? [
          adjustment(
            'shipping_refund',
            shippingTaxMinor - costOf(state, shippingOf(state)),
            -shippingTaxMinor,
          ),
        ]
      : []),
    ...(differenceMinor === 0 ? [] : [adjustment('refund_discrepancy', differenceMinor)]),
  ];
}

/** @param query `totals` is that of docs/reference/import-orders.md. The other asks for each transaction, and for no status. */
export function shopifyNode(sale: Sale, state: OrderState, query: 'totals' | 'transactions'): object {
  const order = sale.order!;
  const { email = null, account } = state.buyer;
  const { totalMinor, currentMinor } = totalsOf(sale, state);
  const money = (amountMinor: number) => {
    const amount = Number(major(sale, amountMinor));
    return {
      shopMoney: {
        amount: Number.isInteger(amount) ? amount.toFixed(1) : String(amount),
        currencyCode: sale.currency,
      },
    };
  };
  const transactions = (kind: string, moves: readonly { amountMinor: number }[]) =>
    moves.flatMap(({ amountMinor }) =>
      amountMinor === 0 ? [] : { kind, status: 'SUCCESS', amountSet: money(amountMinor) },
    );
  return {
    id: `gid://shopify/Order/${order.id}`,
    name: `#${state.number}`,
    test: false,
    email,
    customer: account === undefined ? null : { id: `gid://shopify/Customer/${account}` },
    createdAt: iso(order.createdAtMs),
    processedAt: iso(state.placedAtMs),
    cancelledAt: iso(state.cancelledAtMs) || null,
    paymentGatewayNames: ['stripe'],
    totalPriceSet: money(totalMinor),
    currentTotalPriceSet: money(currentMinor),
    totalOutstandingSet: money(balanceOf(state)),
    ...(query === 'totals'
      ? {
          displayFinancialStatus: financialStatus(state).toUpperCase(),
          totalReceivedSet: money(paidOf(state)),
          totalRefundedSet: money(refundedBy(state)),
        }
      : {
          transactions: [
            ...transactions('SALE', state.payments),
            ...transactions('REFUND', refundsOf(state)),
          ],
          refunds: refundsOf(state).map((refund) => ({
            createdAt: iso(refund.atMs),
            totalRefundedSet: money(refund.amountMinor),
            transactions: { nodes: transactions('REFUND', [refund]) },
          })),
        }),
    lineItems: {
      nodes: state.lines.map((line) => ({
        sku: line.sku,
        quantity: line.quantity,
        currentQuantity: currentQuantityOf(state, line),
        originalUnitPriceSet: money(line.priceMinor),
      })),
    },
  };
}

/** The export's balance includes removed items, and no refund changes it. */
export function shopifyRows(sale: Sale, state: OrderState, hasIds: boolean): object[] {
  const order = sale.order!;
  const totals = totalsOf(sale, state);
  const status = financialStatus(state);
  const firstRow = {
    ...(hasIds && { Id: order.id }),
    'Financial Status': status === 'voided' && order.showsVoidAsPaid ? 'paid' : status,
    Currency: sale.currency,
    Subtotal: major(sale, totals.subtotalMinor),
    Shipping: major(sale, state.terms.shippingMinor),
    Taxes: major(sale, totals.taxMinor),
    Total: major(sale, totals.totalMinor),
    'Discount Amount': major(sale, totals.discountMinor),
    'Outstanding Balance': major(sale, totals.totalMinor - paidOf(state)),
    'Refunded Amount': major(sale, refundedBy(state)),
    'Paid at': iso(state.payments[0]?.atMs),
    'Cancelled at': iso(state.cancelledAtMs),
    'Payment Method': 'Stripe',
    'Payment Reference': referenceOf(sale, state) ?? '',
  };
  return state.lines.map((line, at) => ({
    Name: `#${state.number}`,
    Email: state.buyer.email,
    'Created at': iso(state.placedAtMs),
    ...(at === 0 && firstRow),
    'Lineitem quantity': line.quantity,
    'Lineitem sku': line.sku,
    'Lineitem price': major(sale, line.priceMinor),
    'Lineitem discount': major(sale, discountOn(line)),
  }));
}

/** The total has all that was ever ordered, and only a discount lowers it. The current total has no kept fee. */
export function totalsOf({ order }: Sale, state: OrderState) {
  const ordered = state.lines.map((line) => unitsOf(line, line.quantity));
  const current = state.lines.map((line) => unitsOf(line, currentQuantityOf(state, line)));
  if (chargesShipping(state)) current.push(shippingOf(state));
  const goodwillMinor = order!.subtractsGoodwill ? refundedBy(state, 'goodwill') : 0;
  return {
    subtotalMinor: totalOf(ordered),
    discountMinor: sum(state.lines.map(discountOn)),
    taxMinor: taxOn(state, ...ordered, shippingOf(state)),
    totalMinor: costOf(state, ...ordered, shippingOf(state)),
    currentMinor: Math.max(0, costOf(state, ...current) - goodwillMinor),
  };
}

/** A kept fee is no debt of the shop, even after a cancellation. */
function balanceOf(state: OrderState): number {
  const keptMinor = state.status === 'cancelled' ? sum(state.refunds.map(({ feeMinor = 0 }) => feeMinor)) : 0;
  return outstandingOf(state) + Math.max(0, keptMinor);
}

function discountOn({ quantity, discountMinor }: Line): number {
  return quantity * discountMinor;
}

function currentQuantityOf({ status }: OrderState, line: Line): number {
  return status === 'cancelled' ? 0 : keptOf(line);
}

/** One action is one refund, with its items and its money. */
function refundsOf({ refunds }: OrderState): ShopRefund[] {
  return [...Map.groupBy(refunds, ({ atMs }) => atMs).values()].map((parts) => ({
    ...parts[0]!,
    amountMinor: sum(parts.map(({ amountMinor }) => amountMinor)),
    feeMinor: sum(parts.map(({ feeMinor = 0 }) => feeMinor)),
    items: parts.flatMap(({ items }) => items),
  }));
}

function financialStatus(state: OrderState): string {
  if (paidOf(state) === 0) return state.status === 'cancelled' ? 'voided' : 'pending';
  if (outstandingOf(state) > 0) return 'partially_paid';
  if (refundedBy(state) === 0) return 'paid';
  return refundedBy(state) < paidOf(state) ? 'partially_refunded' : 'refunded';
}
