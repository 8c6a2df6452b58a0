/** Invented objects in the vendors' forms. */
export const PLACED = '2025-03-01T10:00:00Z';
export const CHANGED = '2025-03-05T10:00:00Z';
export const EMAIL = 'ann@example.com';
const created = Date.parse(PLACED) / 1000;

export const SHOPIFY_ORDER = {
  id: 9001,
  name: '#1001',
  email: EMAIL,
  customer: { id: 77, email: EMAIL },
  billing_address: { name: 'Ann Lee' },
  created_at: PLACED,
  updated_at: CHANGED,
  cancelled_at: null,
  currency: 'EUR',
  total_price: '40.00',
  financial_status: 'partially_refunded',
  line_items: [{ sku: 'tea', quantity: 2, price: '20.00' }],
  refunds: [{ created_at: CHANGED, transactions: [{ kind: 'refund', status: 'success', amount: '10.00' }] }],
};
export const SHOPIFY_CUSTOMER = {
  id: 77,
  email: EMAIL,
  verified_email: true,
  first_name: 'Ann',
  last_name: 'Lee',
  phone: '+4930555123',
  created_at: PLACED,
  updated_at: CHANGED,
  email_marketing_consent: { state: 'subscribed', consent_updated_at: PLACED },
  sms_marketing_consent: { state: 'subscribed', consent_updated_at: PLACED },
};
export const STRIPE_CHARGE = {
  id: 'ch_1',
  object: 'charge',
  created,
  amount: 4000,
  amount_refunded: 1000,
  currency: 'eur',
  status: 'succeeded',
  captured: true,
  customer: 'cus_Ann',
  receipt_email: EMAIL,
};
export const STRIPE_DISPUTE = {
  id: 'dp_1',
  object: 'dispute',
  created,
  charge: 'ch_1',
  amount: 4000,
  currency: 'eur',
  status: 'lost',
};
export const STRIPE_CUSTOMER = {
  id: 'cus_Ann',
  object: 'customer',
  created,
  email: EMAIL,
  name: 'Ann Lee',
  delinquent: false,
};
const times = { date_created_gmt: PLACED.slice(0, -1), date_modified_gmt: CHANGED.slice(0, -1) };
export const WOO_ORDER = {
  id: 5,
  number: '5',
  ...times,
  status: 'completed',
  currency: 'EUR',
  total: '40.00',
  customer_id: 0,
  billing: { email: EMAIL, first_name: 'Ann', last_name: 'Lee' },
  line_items: [{ sku: 'tea', quantity: 2, total: '40.00' }],
  refunds: [{ total: '-10.00' }],
};
export const WOO_CUSTOMER = { id: 3, ...times, email: EMAIL, first_name: 'Ann', last_name: 'Lee' };
