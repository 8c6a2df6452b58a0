/** The demo's tea shop: what it sells, and what it asks Ringfold about its customers. */

import type { Condition } from '../../client/segment-types.js';
import { activity, customer, defineProjection } from '../../core/model/index.js';

export const CURRENCY = 'EUR';
export const MARKETING = 'email-marketing';
export const PRODUCT_VIEWED = 'Product Viewed';
export const PRODUCT_ADDED = 'Product Added';
export const CHECKOUT_STARTED = 'Checkout Started';

export interface Product {
  readonly sku: string;
  readonly name: string;
  readonly priceMinor: number;
}

export const PRODUCTS = {
  sencha: { sku: 'SENCHA', name: 'Sencha, 100 g', priceMinor: 1290 },
  matcha: { sku: 'MATCHA', name: 'Matcha, 30 g', priceMinor: 2450 },
  assam: { sku: 'ASSAM', name: 'Assam, 250 g', priceMinor: 1190 },
  earlGrey: { sku: 'EARL-GREY', name: 'Earl Grey, 100 g', priceMinor: 790 },
  oolong: { sku: 'OOLONG', name: 'Milky oolong, 100 g', priceMinor: 1490 },
  rooibos: { sku: 'ROOIBOS', name: 'Rooibos, 250 g', priceMinor: 890 },
  teapot: { sku: 'TEAPOT', name: 'Cast-iron teapot', priceMinor: 5900 },
  cups: { sku: 'CUPS', name: 'Two glazed cups', priceMinor: 2200 },
} as const satisfies Record<string, Product>;

export const SEGMENTS = {
  lapsed: {
    all: [
      { netSales: CURRENCY, gte: 10_000 },
      { consent: MARKETING },
      { not: { did: 'order-placed', within: '90d' } },
    ],
  },
  // A real shop would wait for an hour. The demo waits 30 seconds, so that the user sees persons enter the segment.
  'left-a-cart': {
    all: [
      { did: PRODUCT_ADDED, aggregate: 'activity', within: '1d' },
      { not: { did: PRODUCT_ADDED, aggregate: 'activity', within: '30s' } },
      { not: { did: 'order-placed', within: '1d' } },
    ],
  },
  regulars: { state: 'orders.placed', gte: 4 },
  'tea-club': { state: 'profile.traits.plan', eq: 'club' },
} as const satisfies Record<string, Condition>;

const isoText = (atMs: number) => new Date(atMs).toISOString();

const ordersByMonth = defineProjection({
  name: 'orders-by-month',
  version: 1,
  from: { aggregate: customer, events: ['order-placed'] },
  key: ({ occurredAtMs, data }) => [isoText(occurredAtMs).slice(0, 7), data.total.currency],
  initial: { orders: 0, totalMinor: 0 },
  add: (sum, { data }) => ({ orders: sum.orders + 1, totalMinor: sum.totalMinor + data.total.amountMinor }),
  merge: (a, b) => ({ orders: a.orders + b.orders, totalMinor: a.totalMinor + b.totalMinor }),
});

const visitsByDay = defineProjection({
  name: 'visits-by-day',
  version: 1,
  from: { aggregate: activity },
  // Each visit begins with one page view.
  key: ({ type, occurredAtMs }) => (type === 'page' ? isoText(occurredAtMs).slice(0, 10) : undefined),
  initial: { visits: 0 },
  add: ({ visits }) => ({ visits: visits + 1 }),
  merge: (a, b) => ({ visits: a.visits + b.visits }),
});

export const PROJECTIONS = [ordersByMonth, visitsByDay];
