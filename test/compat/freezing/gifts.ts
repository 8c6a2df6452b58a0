/** The import of level 8 took the contact address of a gift for its buyer's. */
import type { Hook } from '../../features/webhooks/connected-shop.js';
import { SHOPIFY_ORDER } from '../../features/webhooks/payloads.js';
import type { ReleasedCluster } from './released-cluster.js';
import { WEBHOOK_SECRETS } from './shop.js';

export const OPTIONS = ['--identify', '--as-of', '2026-01-01T00:00:00Z'];
export const CORRECTING = [...OPTIONS, '--on-change', 'correct'];
export const buyer = (id: number) => ({ id, email: `buyer${id}@example.com` });
export const friend = (id: number) => `friend${id}@example.com`;
const REGISTERED = '2025-01-01T10:00:00Z';

export function order(
  id: number,
  month: number,
  email: string,
  customer: object | null,
  name = 'Bea Berg',
): Hook {
  const [number, at] = [10 * id + month, `2025-0${month}-01T10:00:00Z`];
  const paid = { financial_status: 'paid', refunds: [], created_at: at, updated_at: at };
  const parties = { email, customer, billing_address: { name } };
  return [
    'shopify',
    'orders/updated',
    { ...SHOPIFY_ORDER, ...paid, ...parties, id: number, name: `#${number}` },
  ];
}
const own = (id: number) => order(id, 2, buyer(id).email, buyer(id));
export const gift = (id: number) => order(id, 4, friend(id), buyer(id));

export async function fillGifts(cluster: ReleasedCluster) {
  await cluster.start(['--partitions', '2', '--tracking-listen', '127.0.0.1:0'], {
    environment: WEBHOOK_SECRETS,
  });
  await cluster.admin.writeKeys.create('shopify', { webhook: { vendor: 'shopify' } });
  await cluster.client.segments.define('news', { consent: 'email-marketing' });
  const importAll = (hooks: readonly Hook[], options: readonly string[]) =>
    cluster.run(['import', '-', ...options], JSON.stringify(hooks.map(([, , object]) => object)));
  // Buyer 1 is subscribed, 2 is new, and 3 has ordered before. The friend of 4 is a guest, and that of 5 a user.
  const subscriber = {
    ...buyer(1),
    verified_email: true,
    created_at: REGISTERED,
    updated_at: REGISTERED,
    email_marketing_consent: { state: 'subscribed', consent_updated_at: REGISTERED },
  };
  await cluster.send('shopify', [['shopify', 'customers/update', subscriber]]);
  const friends = [
    order(4, 3, friend(4), null, 'Finn Falk'),
    order(5, 3, friend(5), { id: 55, email: friend(5) }, 'Finn Falk'),
  ];
  const earlier = [own(3), own(4), own(5), ...friends];
  await importAll(earlier, ['--identify']);
  // The friend of 7 has ordered as a guest after the gift, and that order has gone to the buyer.
  const mixed = [own(7), gift(7), order(7, 5, friend(7), null, 'Finn Falk')];
  const orders = [...earlier, ...[1, 2, 3, 4, 5].map(gift), ...mixed];
  await importAll(orders, CORRECTING);
  return orders;
}
