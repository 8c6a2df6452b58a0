/** Writes a town's messages as their systems would. */
import type { FilePart, Input } from '../trial.js';
import type { Account, Human, Message, Order } from './town.js';

export const PURPOSE = 'email-marketing';
export const PRICE_MINOR = 2000;
const PRICE = '20.00';

export function nameOf(tag: string): string {
  return `Kim ${tag}`;
}

export function streetOf(tag: string): string {
  return `1 ${tag} Road`;
}

export function render(message: Message): Exclude<Input, FilePart> {
  const { tag, atMs } = message;
  const asOf = iso(atMs);
  switch (message.kind) {
    case 'app-profile': {
      const { id, address, createdAtMs, decision } = message.account;
      const answer = decision?.isDated ? { given: decision.isYes, at: iso(decision.atMs) } : decision?.isYes;
      const consents = answer === undefined ? undefined : { [PURPOSE]: answer };
      const profile = { name: nameOf(tag), email: address, registeredAt: iso(createdAtMs), consents };
      return { kind: 'report', report: { source: 'app', customerId: id, asOf, profile } };
    }
    case 'sign-in': {
      const { id: userId, address: email } = message.account;
      const traits = { name: nameOf(tag), email };
      return { kind: 'message', route: 'identify', message: { userId, timestamp: asOf, traits } };
    }
    case 'mail-tool': {
      const profile = { consents: { [PURPOSE]: { given: message.isYes, at: asOf } } };
      return { kind: 'report', report: { source: 'mailer', email: message.address, asOf, profile } };
    }
    case 'shop-customer': {
      const payload = shopifyCustomer(tag, message.account, atMs);
      return { kind: 'webhook', vendor: 'shopify', topic: 'customers/update', payload };
    }
    case 'shop-order':
      return { kind: 'webhook', vendor: 'shopify', topic: 'orders/updated', payload: shopifyOrder(message) };
    case 'guest-order': {
      const payload = wooCommerceOrder(tag, message.address, message.order, atMs);
      return { kind: 'webhook', vendor: 'woocommerce', topic: 'order.updated', payload };
    }
  }
}

/** Returns the shop's export of its customers. It has only yes and no, and no time of a decision. */
export function renderExport(humans: readonly Human[], asOfMs: number): FilePart {
  const records = humans.flatMap(({ tag, accounts: { shop } }) =>
    shop === undefined
      ? []
      : {
          'Customer ID': shop.id,
          'First Name': 'Kim',
          'Last Name': tag,
          Email: shop.address,
          'Accepts Email Marketing': shop.decision?.isYes ? 'yes' : 'no',
          'Total Orders': '1',
        },
  );
  const options = ['--identify', '--as-of', iso(asOfMs), '--on-change', 'correct'];
  return { kind: 'file', vendor: 'shopify-customer', format: 'csv', options, records };
}

export function iso(timeMs: number): string {
  return new Date(timeMs).toISOString().replace('.000', '');
}

function shopifyCustomer(tag: string, { id, address, createdAtMs, decision }: Account, atMs: number): object {
  return {
    id: Number(id),
    email: address,
    first_name: 'Kim',
    last_name: tag,
    created_at: iso(createdAtMs),
    updated_at: iso(atMs),
    verified_email: true,
    default_address: { address1: streetOf(tag), city: 'Regina', country_code: 'CA' },
    email_marketing_consent: {
      state: decision === undefined ? 'not_subscribed' : decision.isYes ? 'subscribed' : 'unsubscribed',
      consent_updated_at: decision?.isDated ? iso(decision.atMs) : null,
    },
  };
}

function shopifyOrder({ tag, account, order, billedTag, atMs }: Message & { kind: 'shop-order' }): object {
  return {
    name: `#${order.id}`,
    email: account.address,
    customer: { id: Number(account.id), email: account.address, first_name: 'Kim', last_name: tag },
    billing_address: { name: nameOf(billedTag) },
    created_at: iso(order.placedAtMs),
    updated_at: iso(atMs),
    cancelled_at: null,
    financial_status: 'paid',
    currency: 'EUR',
    total_price: PRICE,
    line_items: [{ sku: 'tea', quantity: 1, price: PRICE }],
    refunds: [],
  };
}

function wooCommerceOrder(tag: string, email: string, { id, placedAtMs }: Order, atMs: number): object {
  return {
    id: Number(id),
    number: id,
    status: 'completed',
    customer_id: 0,
    billing: { first_name: 'Kim', last_name: tag, email },
    date_created_gmt: iso(placedAtMs).slice(0, -1),
    date_modified_gmt: iso(atMs).slice(0, -1),
    date_paid_gmt: iso(placedAtMs).slice(0, -1),
    currency: 'EUR',
    total: PRICE,
    line_items: [{ sku: 'tea', quantity: 1, total: PRICE }],
    refunds: [],
  };
}
