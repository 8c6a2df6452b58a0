/** A node with all three vendors, and their records for people whose names are given. */
import { expect } from 'vitest';
import type { Identifiers } from '../../../src/client/index.js';
import type { CustomerState } from '../../../src/core/model/index.js';
import { VENDOR_NAMES, type VendorName } from '../../../src/core/shop/vendors.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { collect } from '../../support/collect.js';
import { runAt } from '../../support/real-node.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';
import { membersOf } from '../reports/law/readers.js';
import { PLACED, SHOPIFY_ORDER, STRIPE_CHARGE, STRIPE_CUSTOMER, WOO_ORDER } from './payloads.js';

const SECRET = 'the secret of all vendors';
const REGISTERED = '2025-01-01T10:00:00Z';

export type Hook = readonly [vendor: VendorName, topic: string, object: object];

export class ConnectedShop {
  readonly shop: TrackedShop;

  static async start(options?: StartNodeOptions): Promise<ConnectedShop> {
    const shop = await TrackedShop.start(options);
    for (const vendor of VENDOR_NAMES) await shop.connect(vendor, { vendor }, SECRET);
    if (options?.aggregates === undefined)
      await shop.client.segments.define('news', { consent: 'email-marketing' });
    return new ConnectedShop(shop);
  }

  private constructor(shop: TrackedShop) {
    this.shop = shop;
  }

  /** Delivers the webhooks in turn, and returns their results. */
  async send(...hooks: readonly Hook[]): Promise<string[]> {
    const results: string[] = [];
    for (const [vendor, topic, object] of hooks) {
      const { status, body } = await this.shop.deliver(vendor, signed(vendor, topic, object, SECRET));
      results.push(status === 200 ? body.result : `${status} ${JSON.stringify(body)}`);
    }
    return results;
  }

  /** Imports the objects of the webhooks as one file. */
  async import(hooks: readonly Hook[], ...options: string[]) {
    const summary = await this.shop.import(JSON.stringify(hooks.map(([, , object]) => object)), ...options);
    expect(summary.exitCode, summary.output).toBe(summary.removedEvents > 0 ? 1 : 0);
    return summary;
  }

  person(who: string | Identifiers) {
    return this.shop.client.person<CustomerState>(who);
  }

  async idOf(who: string | Identifiers): Promise<string | undefined> {
    return (await this.person(who))?.id;
  }

  run(...words: string[]) {
    return runAt(this.shop.node, words);
  }

  async erase(email: string): Promise<{ customerIds: string[]; leftOut?: string[] }> {
    const { exitCode, stdout, stderr } = await this.run(
      'remove',
      '--person',
      `email=${email}`,
      '--alone',
      '--yes',
      '--json',
    );
    expect(exitCode, stderr).toBe(0);
    return JSON.parse(stdout);
  }

  /** Returns the addresses on the mailing list that contain the text. */
  async mailed(text: string): Promise<string[]> {
    return (await membersOf(this.shop, 'news'))
      .flatMap(({ email }) => (email?.includes(text) ? email : []))
      .sort();
  }

  /** Returns the review's entries about a person. */
  async review(who: string | Identifiers) {
    const ids = (await this.person(who))!.customers.map(({ customerId }) => customerId);
    const entries = await collect(this.shop.client.identifiers.review());
    return entries.filter(
      ({ customerId = '', holderId = '' }) => ids.includes(customerId) || ids.includes(holderId),
    );
  }

  /** Returns the lines of a whole export that contain the text. */
  async tracesOf(text: string): Promise<string[]> {
    const { stdout } = await this.run('export');
    return stdout.split('\n').filter((line) => line.toLowerCase().includes(text.toLowerCase()));
  }
}

export function permutationsOf<Item>(items: readonly Item[]): Item[][] {
  if (items.length < 2) return [[...items]];
  return items.flatMap((item, at) => permutationsOf(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));
}

/** Returns a time after every removal so far. Stripe's times have only seconds. */
export function soon(seconds = 2): string {
  return new Date((Math.floor(Date.now() / 1000) + seconds) * 1000).toISOString();
}

export function shopifyCustomer(id: number, email: string | null, state = 'subscribed', more = {}): Hook {
  const consent = { email_marketing_consent: { state, consent_updated_at: REGISTERED } };
  const times = { created_at: REGISTERED, updated_at: REGISTERED };
  return ['shopify', 'customers/update', { id, email, verified_email: true, ...times, ...consent, ...more }];
}

export function shopifyOptOut(id: number, email: string, at: string): Hook {
  const consent = { email_marketing_consent: { state: 'unsubscribed', consent_updated_at: at } };
  return [
    'shopify',
    'customers_email_marketing_consent/update',
    { customer_id: id, email_address: email, ...consent },
  ];
}

export function shopifyOrder(number: number, email: string | null, customer: object | null, more = {}): Hook {
  const paid = { financial_status: 'paid', refunds: [], updated_at: PLACED };
  return [
    'shopify',
    'orders/updated',
    { ...SHOPIFY_ORDER, ...paid, id: number + 8000, name: `#${number}`, email, customer, ...more },
  ];
}

export function stripeCustomer(id: string, email: string, more = {}): Hook {
  return ['stripe', 'customer.created', { ...STRIPE_CUSTOMER, id, email, ...more }];
}

export function stripeCharge(
  id: string,
  customer: string | null,
  receiptEmail: string | null,
  more = {},
): Hook {
  const charge = { ...STRIPE_CHARGE, amount_refunded: 0, id, customer, receipt_email: receiptEmail, ...more };
  return ['stripe', 'charge.succeeded', charge];
}

export function wooOrder(number: number, email: string, changedAt = PLACED, name = 'Cora'): Hook {
  const billing = { email, first_name: name, last_name: 'Diaz' };
  const order = {
    id: number,
    number: String(number),
    billing,
    refunds: [],
    date_modified_gmt: changedAt.slice(0, 19),
  };
  return ['woocommerce', 'order.updated', { ...WOO_ORDER, ...order }];
}
