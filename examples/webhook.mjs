/**
 * Sends each order to another system, signed as Standard Webhooks describes (https://www.standardwebhooks.com).
 * It shows how to write a consumer. In production use `ringfold forward`, which backs off and passes removals on.
 * Start it as often as you like:
 *
 *     export WEBHOOK_SECRET=whsec_$(openssl rand -base64 32)     # the receiver needs it too
 *     WEBHOOK_URL=https://shop.example/orders node examples/webhook.mjs ringfold://127.0.0.1:7400
 */
import { createHmac } from 'node:crypto';
import { connect, customer } from 'ringfold';

const { WEBHOOK_URL: url, WEBHOOK_SECRET: secret = '' } = process.env;
const key = Buffer.from(/^whsec_([A-Za-z0-9+/]+=*)$/.exec(secret)?.[1] ?? '', 'base64');
if (!url || key.length === 0)
  throw new Error('set WEBHOOK_URL, and WEBHOOK_SECRET to whsec_ and a key in base64');
const client = connect(process.argv[2] ?? 'ringfold://127.0.0.1:7400');

const consumer = client.for(customer).consume(
  'webhook',
  {
    eventTypes: ['order-placed'],
    timeoutMs: 15_000,
    onError: (error, event) => console.error(`${event.customerId}: ${error.message}; trying again`),
  },
  async ({ customerId, type, data, occurredAt }, { id, signal }) => {
    const body = JSON.stringify({ id, type, timestamp: occurredAt, customerId, data });
    const sentAt = String(Math.floor(Date.now() / 1000));
    const signature = createHmac('sha256', key).update(`${id}.${sentAt}.${body}`).digest('base64');
    const headers = {
      'content-type': 'application/json',
      // The id is the same in every attempt, so the receiver can recognise a repeat.
      'webhook-id': id,
      'webhook-timestamp': sentAt,
      'webhook-signature': `v1,${signature}`,
    };
    // fetch would follow a redirect with a GET that has no body, and report success.
    const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'manual' });
    await response.body?.cancel();
    if (response.ok) return;
    const location = response.headers.get('location');
    throw new Error(`${url} answered ${response.status}${location ? `, and points to ${location}` : ''}`);
  },
);

process.once('SIGTERM', () => consumer.close());
process.once('SIGINT', () => consumer.close());
await consumer.closed;
await client.close();
