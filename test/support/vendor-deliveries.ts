import { createHmac } from 'node:crypto';
import Stripe from 'stripe';
import type { VendorName } from '../../src/core/shop/vendors.js';

export function stripeEvent(type: string, object: object, createdAtMs: number): object {
  const created = Math.floor(createdAtMs / 1000);
  return {
    id: `evt_${created}`,
    object: 'event',
    api_version: '2025-03-31.basil',
    livemode: true,
    type,
    created,
    data: { object },
  };
}

/** Returns a webhook as its vendor sends it. An object of Stripe is wrapped in an event, unless it is one. */
export function signed(
  vendor: VendorName,
  topic: string,
  object: object,
  secret: string,
  nowMs = Date.now(),
): { headers: Record<string, string>; body: string } {
  const needsEvent = vendor === 'stripe' && Object(object).object !== 'event';
  const body = JSON.stringify(needsEvent ? stripeEvent(topic, object, nowMs) : object);
  const signature = createHmac('sha256', secret).update(body).digest('base64');
  const timestamp = Math.floor(nowMs / 1000);
  const headers = {
    shopify: {
      'x-shopify-topic': topic,
      'x-shopify-api-version': '2025-01',
      'x-shopify-triggered-at': new Date(nowMs).toISOString().replace('Z', '123456Z'),
      'x-shopify-hmac-sha256': signature,
    },
    stripe: {
      'stripe-signature': Stripe.webhooks.generateTestHeaderString({ payload: body, secret, timestamp }),
    },
    woocommerce: { 'x-wc-webhook-topic': topic, 'x-wc-webhook-signature': signature },
  };
  return { headers: { 'content-type': 'application/json', ...headers[vendor] }, body };
}
