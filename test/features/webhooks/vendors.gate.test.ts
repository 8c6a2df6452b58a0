import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ORDER_ITEMS_MAX } from '../../../src/core/shop/customer-events.js';
import { VENDOR_NAMES, VENDORS, type VendorName } from '../../../src/core/shop/vendors.js';
import { readDelivery } from '../../../src/features/webhooks/vendors/read-delivery.js';
import { isPing, signatureFault } from '../../../src/features/webhooks/vendors/signatures.js';
import { signed, stripeEvent } from '../../support/vendor-deliveries.js';
import {
  CHANGED,
  EMAIL,
  PLACED,
  SHOPIFY_CUSTOMER,
  SHOPIFY_ORDER,
  STRIPE_CHARGE,
  STRIPE_CUSTOMER,
  STRIPE_DISPUTE,
  WOO_CUSTOMER,
  WOO_ORDER,
} from './payloads.js';

const NOW_MS = Date.parse('2025-04-01T00:00:00Z');
const SECRET = 'whsec_right';

function deliveryOf(vendor: VendorName, topic: string, object: object, further = {}) {
  const { headers, body } = signed(vendor, topic, object, SECRET, NOW_MS);
  return { headers: { ...headers, ...further }, body: Buffer.from(body) };
}

function read(vendor: VendorName, topic: string, object: object, headers = {}) {
  return readDelivery({ vendor, shop: '' }, deliveryOf(vendor, topic, object, headers), NOW_MS);
}

it('dates a webhook from the future at its arrival', () => {
  const order = { ...SHOPIFY_ORDER, updated_at: new Date(NOW_MS + 300_001).toISOString() };
  const { writes } = Object(read('shopify', 'orders/updated', order));
  expect(writes[0].report.asOfMs).toBe(NOW_MS);
});

describe('signatures', () => {
  it.for(VENDOR_NAMES)('of %s need one of the secrets and the raw body', (vendor) => {
    const delivery = deliveryOf(vendor, 'any', { name: 'Zoë' });
    const fault = (change: object, secrets = [SECRET]) =>
      signatureFault(vendor, { ...delivery, ...change }, secrets, NOW_MS);
    expect(fault({}, ['old', SECRET])).toBeUndefined();
    expect(fault({}, ['old'])).toMatch('does not match');
    expect(fault({}, [])).toMatch('does not match');
    expect(fault({ body: Buffer.from(`${delivery.body} `) })).toMatch('does not match');
    expect(fault({ headers: {} })).toMatch('is missing');
  });

  it('of Stripe last five minutes, and count only in the scheme v1', () => {
    const { headers, body } = deliveryOf('stripe', 'any', {});
    const header: string = Object(headers)['stripe-signature'];
    const fault = (text: string, lateMs = 0) =>
      signatureFault('stripe', { body, headers: { 'stripe-signature': text } }, [SECRET], NOW_MS + lateMs);
    expect(fault(header.replace('v1=', 'v1=00,v1='), 300_000)).toBeUndefined();
    expect(fault(header, 300_001)).toMatch('check the clock');
    expect(fault(header.replace('v1=', 'v0='))).toMatch('does not match');
    expect(fault(header.replace('0,', '1,'))).toMatch('does not match');
  });

  it("are not needed for WooCommerce's ping", () => {
    const ping = { headers: {}, body: Buffer.from('webhook_id=12') };
    expect(VENDOR_NAMES.filter((vendor) => isPing(vendor, ping))).toEqual(['woocommerce']);
    expect(isPing('woocommerce', deliveryOf('woocommerce', 'order.created', {}))).toBe(false);
  });
});

describe('a delivery', () => {
  it.for(VENDOR_NAMES)('of %s is read under each topic that the command prints', (vendor) => {
    for (const topic of VENDORS[vendor].webhooks.topics)
      expect(read(vendor, topic, {})).toMatchObject({ topic, reason: 'api-version' });
  });

  const event = stripeEvent('charge.succeeded', STRIPE_CHARGE, NOW_MS);
  const order = (change: object, headers = {}) =>
    read('shopify', 'orders/updated', { ...SHOPIFY_ORDER, ...change }, headers);
  it.for([
    ['test-mode', 'test data', () => order({ test: true })],
    ['test-mode', 'test data', () => order({}, { 'x-shopify-test': 'true' })],
    ['test-mode', 'test data', () => read('stripe', '', { ...event, livemode: false })],
    ['api-version', 'unstable', () => order({}, { 'x-shopify-api-version': 'unstable' })],
    ['api-version', '2025-01 lacks refunds', () => order({ refunds: undefined })],
    ['api-version', 'v3', () => read('woocommerce', 'order.created', { order: WOO_ORDER })],
    ['unreadable', 'total_price', () => order({ total_price: 'many' })],
    ['unreadable', 'no time', () => order({ updated_at: null })],
    ['no-customer', 'without a customer', () => order({ email: '', customer: null })],
    ['topic', '--mapping', () => read('shopify', 'products/create', { id: 9001 })],
    [
      'left-out',
      'not captured',
      () => read('stripe', 'charge.succeeded', { ...STRIPE_CHARGE, captured: false }),
    ],
    [
      'left-out',
      'lost',
      () => read('stripe', 'charge.dispute.closed', { ...STRIPE_DISPUTE, status: 'warning_closed' }),
    ],
  ] as const)('stores nothing for the reason %s: %s', ([reason, text, reading]) => {
    expect(reading()).toMatchObject({ reason, message: expect.stringContaining(text) });
  });

  it('dates the sums by the change, and the buyer by the order', () => {
    expect(order({})).toMatchObject({
      writes: [
        {
          customer: { occurredAtMs: Date.parse(PLACED), isPassive: false },
          report: { asOfMs: Date.parse(CHANGED) },
        },
        { statement: { profile: { name: 'Ann Lee', email: EMAIL }, asOfMs: Date.parse(PLACED) } },
      ],
    });
  });

  it('keeps an order with too many items', () => {
    const line_items = Array(ORDER_ITEMS_MAX + 1).fill(SHOPIFY_ORDER.line_items[0]);
    const { writes, warnings } = Object(order({ line_items }));
    expect(Object.keys(writes[0].report.lines[0].data)).toEqual(['orderId', 'itemCount', 'total']);
    expect(warnings).toMatchObject([{ code: 'too-many-items' }]);
  });

  it("dates a consent without a time by Shopify's header", () => {
    const consent = {
      customer_id: 77,
      email_address: EMAIL,
      email_marketing_consent: { state: 'unsubscribed' },
    };
    expect(read('shopify', 'customers_email_marketing_consent/update', consent)).toMatchObject({
      writes: [
        {
          customer: { isPassive: true },
          statement: { asOfMs: NOW_MS, consents: [{ purpose: 'email-marketing', isGiven: false }] },
        },
      ],
    });
  });

  it('keeps all digits of a long id', () => {
    const delivery = {
      headers: { 'x-shopify-topic': 'customers/delete' },
      body: Buffer.from('{"id":123456789012345678}'),
    };
    expect(readDelivery({ vendor: 'shopify', shop: 'eu' }, delivery, NOW_MS)).toMatchObject({
      kind: 'deletion',
      customer: { identifiers: [{ kind: 'shopify-eu', value: '123456789012345678' }] },
    });
  });

  it.for([
    ['shopify', 'orders/updated', SHOPIFY_ORDER],
    ['shopify', 'customers/update', SHOPIFY_CUSTOMER],
    ['shopify', 'customers_marketing_consent/update', SHOPIFY_CUSTOMER],
    ['stripe', 'charge.refunded', STRIPE_CHARGE],
    ['stripe', 'charge.dispute.closed', STRIPE_DISPUTE],
    ['stripe', 'customer.updated', STRIPE_CUSTOMER],
    ['woocommerce', 'order.updated', WOO_ORDER],
    ['woocommerce', 'customer.updated', WOO_CUSTOMER],
  ] as const)('of %s under %s throws for no value of a field', async ([vendor, topic, object]) => {
    expect(read(vendor, topic, object)).toMatchObject({ kind: 'writes', warnings: [] });
    await fc.assert(
      fc.property(fc.constantFrom(...Object.keys(object)), fc.jsonValue(), (field, value) => {
        read(vendor, topic, { ...object, [field]: value });
      }),
    );
  });
});
