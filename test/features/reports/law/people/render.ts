/** Writes a statement as its source would: a webhook, a tracked message, or a record of the vendor's API in a file. */
import { stripeEvent } from '../../../../support/vendor-deliveries.js';
import type { FilePart, Input } from '../trial.js';
import { lastNameOf, PLACEHOLDER, type Statement, skuOf } from './population.js';

const RECORDS = {
  'shopify-customer': shopifyCustomer,
  'shopify-order': shopifyOrder,
  'stripe-customer': stripeCustomer,
  'stripe-charge': stripeCharge,
  'woocommerce-order': wooCommerceOrder,
};

/** Returns undefined if no export has such a statement. */
export function renderFile(statement: Statement, options: readonly string[]): FilePart | undefined {
  const { kind } = statement;
  if (kind === 'shopify-opt-out' || kind === 'tracked-order' || kind === 'sign-in') return undefined;
  return { kind: 'file', vendor: kind, format: 'json', options, records: [RECORDS[kind](statement)] };
}

export function renderLive(statement: Statement): Input {
  const isNew = statement.asOfMs === statement.createdAtMs;
  const webhook = (vendor: 'shopify' | 'stripe' | 'woocommerce', topic: string, record: object): Input => {
    const payload = vendor === 'stripe' ? stripeEvent(topic, record, statement.asOfMs) : record;
    return { kind: 'webhook', vendor, topic, payload };
  };
  switch (statement.kind) {
    case 'shopify-customer':
      return webhook('shopify', isNew ? 'customers/create' : 'customers/update', shopifyCustomer(statement));
    case 'shopify-opt-out':
      return webhook('shopify', 'customers_email_marketing_consent/update', shopifyOptOut(statement));
    case 'shopify-order':
      return webhook('shopify', isNew ? 'orders/create' : 'orders/updated', shopifyOrder(statement));
    case 'stripe-customer':
      return webhook('stripe', isNew ? 'customer.created' : 'customer.updated', stripeCustomer(statement));
    case 'stripe-charge':
      return webhook('stripe', isNew ? 'charge.succeeded' : 'charge.updated', stripeCharge(statement));
    case 'woocommerce-order':
      return webhook('woocommerce', isNew ? 'order.created' : 'order.updated', wooCommerceOrder(statement));
    case 'tracked-order':
      return { kind: 'message', route: 'track', message: trackedOrder(statement) };
    case 'sign-in':
      return { kind: 'message', route: 'identify', message: signIn(statement) };
  }
}

export function iso(timeMs: number): string {
  return new Date(timeMs).toISOString().replace('.000', '');
}

function major(amountMinor: number): string {
  return (amountMinor / 100).toFixed(2);
}

export function nameOf(tag: string): string {
  return `Kim ${lastNameOf(tag)}`;
}

function shopifyCustomer({ owner, account, address, agrees, createdAtMs, asOfMs }: Statement): object {
  return {
    id: Number(account),
    email: address,
    first_name: 'Kim',
    last_name: lastNameOf(owner),
    created_at: iso(createdAtMs),
    updated_at: iso(asOfMs),
    verified_email: true,
    email_marketing_consent: {
      state: agrees ? 'subscribed' : 'unsubscribed',
      consent_updated_at: iso(createdAtMs),
    },
  };
}

function shopifyOptOut({ account, address, asOfMs }: Statement): object {
  return {
    customer_id: Number(account),
    email_address: address,
    email_marketing_consent: { state: 'unsubscribed', consent_updated_at: iso(asOfMs) },
  };
}

function shopifyOrder({ owner, account, address, contact, sale, createdAtMs, asOfMs }: Statement): object {
  const price = major(sale!.amountMinor);
  return {
    name: `#${sale!.id}`,
    email: contact ?? address ?? null,
    customer: { id: Number(account), email: address ?? null },
    billing_address: { name: nameOf(owner) },
    created_at: iso(createdAtMs),
    updated_at: iso(asOfMs),
    cancelled_at: null,
    financial_status: 'paid',
    payment_gateway_names: ['stripe'],
    currency: 'EUR',
    total_price: price,
    line_items: [{ sku: skuOf(owner, sale!), quantity: 1, price }],
    refunds: [],
  };
}

function stripeCustomer({ owner, account, address, createdAtMs }: Statement): object {
  return {
    id: account,
    object: 'customer',
    created: createdAtMs / 1000,
    email: address,
    name: nameOf(owner),
    delinquent: false,
  };
}

function stripeCharge({ owner, account, contact, sale, chargeId, createdAtMs }: Statement): object {
  // The charge's id chooses the field, so that a repeat is the same record.
  const isReceipt = Number(chargeId!.at(-1)) % 2 === 0;
  return {
    id: chargeId,
    object: 'charge',
    created: createdAtMs / 1000,
    status: 'succeeded',
    captured: true,
    currency: 'eur',
    amount: sale!.amountMinor,
    amount_refunded: 0,
    customer: account ?? null,
    receipt_email: isReceipt ? contact : null,
    billing_details: { email: isReceipt ? null : contact },
    description: `${sale!.isOrder ? `Order #${sale!.id}` : 'Services'} for ${nameOf(owner)}`,
    metadata: sale!.isOrder ? { order_id: sale!.id } : {},
  };
}

function wooCommerceOrder({ owner, address, sale, createdAtMs, asOfMs }: Statement): object {
  const total = major(sale!.amountMinor);
  const [first, last] = address === PLACEHOLDER ? ['[deleted]', '[deleted]'] : ['Kim', lastNameOf(owner)];
  return {
    id: Number(sale!.id),
    number: sale!.id,
    status: 'completed',
    customer_id: 0,
    billing: { first_name: first, last_name: last, email: address },
    date_created_gmt: iso(createdAtMs).slice(0, -1),
    date_modified_gmt: iso(asOfMs).slice(0, -1),
    date_paid_gmt: iso(createdAtMs).slice(0, -1),
    payment_method: 'stripe',
    currency: 'EUR',
    total,
    line_items: [{ sku: skuOf(owner, sale!), quantity: 1, total }],
    refunds: [],
  };
}

function trackedOrder({ owner, account, address, contact, device, sale, asOfMs }: Statement): object {
  const total = sale!.amountMinor / 100;
  const products = [{ sku: skuOf(owner, sale!), quantity: 1, price: total }];
  return {
    event: 'Order Completed',
    userId: account,
    anonymousId: device,
    messageId: `order-${sale!.id}`,
    timestamp: iso(asOfMs),
    ...(address !== undefined && { context: { traits: { email: address } } }),
    properties: { order_id: sale!.id, total, currency: 'EUR', products, email: contact },
  };
}

function signIn({ owner, account, address, device, asOfMs }: Statement): object {
  return {
    userId: account,
    anonymousId: device,
    messageId: `${account}-${asOfMs}-${device ?? 'server'}`,
    timestamp: iso(asOfMs),
    traits: { name: nameOf(owner), email: address },
  };
}
