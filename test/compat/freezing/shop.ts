/** A shop with each kind of stored data that its release knows. */
import type { Client } from '../../../src/client/index.js';
import { secretVariableOf } from '../../../src/core/shop/write-keys.js';
import type { Hook } from '../../features/webhooks/connected-shop.js';
import * as payloads from '../../features/webhooks/payloads.js';
import { collect } from '../../support/collect.js';
import { stripeEvent } from '../../support/vendor-deliveries.js';
import { waitUntil } from '../../support/wait-until.js';
import { FILES, fixture } from './archive.js';
import { type ReleasedCluster, WEBHOOK_SECRET } from './released-cluster.js';

/** The level of the first frozen release that has each kind of data. */
export const SINCE = {
  values: 3,
  views: 3,
  retention: 5,
  splits: 5,
  consumers: 5,
  backups: 5,
  accounts: 6,
  postgres: 7,
  persons: 7,
  segments: 7,
  rowBackups: 7,
  reports: 8,
  comparisonsByMeaning: 8,
  webhooks: 8,
  internalOrderIds: 9,
};

export const FIRST_APPEND_ID = '0b7f5c1e-3a52-4c0d-9d55-6f1c2b9e8a01';
export const IDA = { customerId: 'ida', email: 'ida@example.com' };
export const METER = { aggregate: 'meter' };
export const WISHLIST = { aggregate: 'wishlist' };
export const WISHES = { from: 'beginning', aggregates: ['wishlist'] } as const;
export const WEBHOOK_SECRETS = Object.fromEntries(
  ['shopify', 'stripe', 'woocommerce'].map((vendor) => [secretVariableOf(vendor), WEBHOOK_SECRET]),
);
const GUS = { customerId: 'gus', email: 'gus@example.com' };
/** The timer is still pending when the node is killed, and due in every test. */
const REMINDER_MS = 30_000;

const EVENT_LINES = ['kim', 'lea']
  .map((customerId) => `${JSON.stringify({ customerId, type: 'tagged', data: { tag: 'imported' } })}\n`)
  .join('');
const SHOPIFY_ORDERS = `Name,Email,Financial Status,Paid at,Currency,Total,Created at,Lineitem quantity,Lineitem name,Lineitem price,Lineitem sku,Billing Name,Payment Method,Refunded Amount,Outstanding Balance
#71,ines@example.com,paid,2024-09-02 11:00:04 +0000,EUR,26.00,2024-09-02 11:00:00 +0000,2,Kettle,13.00,K-1,Ines Moor,Stripe,0.00,0.00
#74,lev@example.com,partially_refunded,2024-09-05 11:00:03 +0000,EUR,80.00,2024-09-05 11:00:00 +0000,4,Tray,20.00,T-9,Lev Adler,Stripe,20.00,0.00
`;
const CHARGE = { ...payloads.STRIPE_CHARGE, customer: 'cus_Sam', receipt_email: 'sam@example.com' };
const HOOKS: readonly Hook[] = [
  ['shopify', 'customers/update', payloads.SHOPIFY_CUSTOMER],
  ['shopify', 'orders/updated', payloads.SHOPIFY_ORDER],
  ['stripe', 'charge.succeeded', stripeEvent('charge.succeeded', CHARGE, Date.parse(payloads.CHANGED))],
  ['woocommerce', 'order.updated', { ...payloads.WOO_ORDER, billing: { email: 'wim@example.com' } }],
];

export const order = (orderId: string, amountMinor: number) => ({
  type: 'order-placed',
  data: { orderId, itemCount: 1, total: { amountMinor, currency: 'EUR' } },
});
export const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const wish = (sku: string) => ({ type: 'item-added', data: { sku } });

export function modelFilesOf(level: number): string[] {
  return [
    'first-release/wishlist.ts',
    ...(level >= SINCE.views ? ['stores/views.ts'] : []),
    ...(level >= SINCE.retention ? ['stores/meter.ts'] : []),
  ].map(fixture);
}

/** About half of the data is written between the two backups, and one customer is removed after both. */
export async function fillShop(cluster: ReleasedCluster, { count = 1, hasAccounts = true } = {}) {
  const { level, isEmbedded } = cluster;
  const args = ['--partitions', '2', ...modelFilesOf(level).flatMap((file) => ['--model', file])];
  if (level >= SINCE.webhooks) args.push('--tracking-listen', '127.0.0.1:0');
  await cluster.start(args, { count, environment: WEBHOOK_SECRETS });
  const tokens = hasAccounts && level >= SINCE.accounts ? await grantAccounts(cluster) : undefined;
  const { client, admin } = cluster;
  const isOneDirectory = isEmbedded && count === 1;
  const hasBackups = isOneDirectory && level >= SINCE.backups;

  await appendEvents(client);
  const earlyExport = level >= SINCE.retention ? await truncateMeter(cluster) : undefined;
  if (level >= SINCE.reports) await reportEva(client);
  if (level >= SINCE.persons) await identifyPersons(client);
  if (level >= SINCE.values) await client.values.put('ana', 'cart', { items: 1 });
  if (hasBackups) await backUp(cluster, 'full');

  await removeCustomers(client, level);
  if (level >= SINCE.values) await changeValues(client);
  if (level >= SINCE.segments) await defineSegments(client);
  const files = level >= SINCE.persons ? [EVENT_LINES, SHOPIFY_ORDERS] : [EVENT_LINES];
  for (const text of files) await cluster.run(['import', '-'], text);
  const hooks = level >= SINCE.webhooks ? HOOKS : [];
  for (const vendor of new Set(hooks.map(([vendor]) => vendor)))
    await admin.writeKeys.create(vendor, { webhook: { vendor } });
  for (const hook of hooks) await cluster.send(hook[0], [hook]);
  if (isOneDirectory && level >= SINCE.splits) {
    await admin.splitPartition({ partition: 0, atHash: undefined });
    await waitUntil(async () => (await admin.listPartitions()).partitions.length === 3, 'the split');
  }
  if (level >= SINCE.consumers) await consumeWishes(client);
  const { checkpoint, customerIds } = await subscribeToAll(client);
  const { sessionToken } = await client.append('ben', tagged('after the checkpoint'));
  if (level >= SINCE.segments) await awaitSegments(client);
  if (hasBackups) await backUp(cluster, 'incremental');

  await client.remove('late');
  const removals = hasBackups ? await cluster.run(['removals']) : undefined;
  const answers = await answersOf(client, level, customerIds);
  return { tokens, customerIds, answers, checkpoint, sessionToken, files, hooks, earlyExport, removals };
}

async function grantAccounts(cluster: ReleasedCluster) {
  const all = ['*'];
  const rights = { operate: true, read: all, append: all, remove: all, consumers: all };
  const root = (await cluster.admin.access.grant('root', rights)).token!;
  await cluster.useToken(root);
  const reader = (await cluster.admin.access.grant('reader', { read: ['customer'] })).token!;
  return { root, reader };
}

async function appendEvents(client: Client): Promise<void> {
  await client.append('ana', order('A-1', 1000), { appendId: FIRST_APPEND_ID });
  await client.append('ana', {
    type: 'registered',
    data: { name: 'Ana', email: 'ana@example.com', phone: '+49 (0)30 555 1001' },
  });
  await client.append('ana', { type: 'page-viewed', data: { path: '/shoes' } }, { aggregate: 'activity' });
  await client.append('ana-at-the-till', { ...order('T-1', 250), occurredAt: '2024-02-29T12:00:00.000Z' });
  await client.append('ben', [
    { type: 'note-added', data: { text: 'a secret' } },
    { ...tagged('Vip'), metadata: { by: 'a test' } },
  ]);
  for (const id of ['gone', 'back', 'late'])
    await client.append(id, { type: 'registered', data: { name: 'Removed', email: `${id}@example.com` } });
  // Ana's list is long enough for a stored state, which the lookup writes.
  for (const sku of ['a', 'b', 'c', 'd']) await client.append('ana', wish(sku), WISHLIST);
  await client.get('ana', WISHLIST);
  for (const id of ['ben', 'pat']) await client.append(id, wish('a'), WISHLIST);
}

/** Returns an export with an event that retention has dropped since, and with one of a customer that will be removed. */
async function truncateMeter(cluster: ReleasedCluster): Promise<string> {
  const { client } = cluster;
  const read = (id: string) => client.append(id, { type: 'read', data: {} }, METER);
  let exported = '';
  for (const id of ['max', 'moe']) {
    await read(id);
    exported += await cluster.run(['export', '--customer', id]);
  }
  for (let count = 1; count < 32; count++) await read('max');
  await waitUntil(async () => (await collect(client.read('max', METER))).length < 32, 'the truncation');
  return exported;
}

/** Stores a dated profile with a trait, and a payment that waits for its order. */
async function reportEva(client: Client): Promise<void> {
  const origin = { customerId: 'eva', email: 'eva@example.com', asOf: '2026-03-02T10:00:00Z' };
  const profile = { name: 'Eva', traits: { plan: 'gold' }, consents: { newsletter: true } };
  await client.report({ ...origin, source: 'shop', profile });
  const payment = { id: 'pay-1', orderId: 'E-1', currency: 'EUR', amountMinor: 700 };
  await client.report({ ...origin, source: 'bank', payment });
}

async function identifyPersons(client: Client): Promise<void> {
  await client.identify({ customerId: 'ana', email: 'ana@example.com', anonymous: 'laptop' });
  await client.link('ana', 'ana-at-the-till', { evidence: 'loyalty card' });
  await client.identify(GUS);
  await client.append('gus', order('G-1', 99));
  // Level 7 keeps an imported guest apart from the account with its address.
  await client.append(IDA.email, { type: 'email-changed', data: { email: IDA.email } });
  await client.identify(IDA);
}

async function removeCustomers(client: Client, level: number): Promise<void> {
  for (const id of ['gone', 'back']) await client.remove(id);
  await client.append('back', { type: 'registered', data: { name: 'Back again' } });
  await client.remove('ben', WISHLIST);
  if (level >= SINCE.retention) await client.remove('moe');
  if (level < SINCE.persons) return;
  await client.redact('ben', 0, 'data.text', { with: 'removed' });
  await client.persons.remove((await client.person('gus'))!);
}

async function changeValues(client: Client): Promise<void> {
  await client.values.put('ana', 'draft', 'to be deleted');
  await client.write('ana', {
    appends: [{ events: tagged('Vip') }, { events: wish('e'), ...WISHLIST }],
    values: [
      { name: 'cart', value: { items: 2 } },
      { name: 'draft', delete: true },
    ],
  });
}

async function defineSegments(client: Client): Promise<void> {
  // Level 7 compares addresses by their letters, so it finds no member.
  await client.segments.define('ana', { state: 'profile.email', eq: 'Ana@Example.com' });
  await client.segments.define('buyers', { did: 'order-placed' });
  await awaitSegments(client);
}

export async function awaitSegments(client: Client, names = ['ana', 'buyers']): Promise<void> {
  const now = new Date();
  for (const name of names)
    await waitUntil(async () => {
      const { status, asOf } = await client.segments.get(name);
      return status === 'live' && asOf >= now;
    }, `the segment ${name} is current`);
}

/** Leaves a state of 5 and a timer for Ana, a parked event of Pat, and Ana's wish `f` undelivered. */
async function consumeWishes(client: Client): Promise<void> {
  const options = { ...WISHES, onFailure: 'park', attempts: 1, onError() {}, onTimer() {} } as const;
  const consumer = client.consume('wishes', options, ({ customerId }, { state = 0 }) => {
    if (customerId === 'pat') throw new Error('out of stock');
    return { state: Number(state) + 1, later: [{ name: 'remind', afterMs: REMINDER_MS }] };
  });
  await waitUntil(async () => {
    const [status] = await client.consumers.list();
    return status?.parked === 1 && status.appendsBehind === 0;
  }, 'the consumer is done');
  await consumer.close();
  await client.append('ana', wish('f'), WISHLIST);
}

async function subscribeToAll(client: Client) {
  const customerIds = new Set(['gone', 'gus', 'ida', 'moe']);
  const subscription = client.subscribe({ from: 'beginning' });
  for await (const item of subscription) {
    if (item.kind === 'caughtUp') break;
    customerIds.add(item.event.customerId);
  }
  return { checkpoint: subscription.checkpoint, customerIds: [...customerIds].sort() };
}

async function backUp(cluster: ReleasedCluster, kind: 'full' | 'incremental'): Promise<void> {
  const since = kind === 'full' ? [] : ['--since', `${FILES.backups}/full`];
  const hasRounds = cluster.level >= SINCE.rowBackups;
  await cluster.run([
    'backup',
    ...(hasRounds ? [FILES.backups, '--once'] : [`${FILES.backups}/${kind}`, ...since]),
  ]);
}

/** Asks for all that a release of the level stores. Returns plain data, because each client has its own classes. */
export async function answersOf(client: Client, level: number, customerIds: readonly string[]) {
  const aggregates = ['customer', 'activity', 'wishlist'];
  if (level >= SINCE.retention) aggregates.push('meter');
  if (level >= SINCE.persons) aggregates.push('$identity');
  const streams = customerIds.flatMap((id) => aggregates.map((aggregate) => streamOf(client, id, aggregate)));
  const answers = {
    streams: await Promise.all(streams),
    latest: (await collect(client.read('ana', { direction: 'backwards', limit: 1 }))).map(({ type }) => type),
    ...(level >= SINCE.values && (await valuesOf(client))),
    ...(level >= SINCE.views && (await viewsOf(client))),
    ...(level >= SINCE.persons && (await personsOf(client))),
  };
  const asNumber = (_: string, value: unknown) => (typeof value === 'bigint' ? Number(value) : value);
  return JSON.parse(JSON.stringify(answers, asNumber)) as Record<string, unknown>;
}

async function streamOf(client: Client, customerId: string, aggregate: string) {
  const { status, state } = (await client.get(customerId, { aggregate })) as {
    status: string;
    state?: unknown;
  };
  const events = (await collect(client.read(customerId, { aggregate }))).map(
    ({ revision, type, data, metadata, appendId, occurredAt, recordedAt }) => ({
      revision,
      type,
      data,
      metadata,
      appendId,
      occurredAt,
      recordedAt,
    }),
  );
  return { customerId, aggregate, status, state, events };
}

async function valuesOf({ values }: Client) {
  const [cart, draft] = await Promise.all([values.get('ana', 'cart'), values.get('ana', 'draft')]);
  return { cart: cart?.value, hasDraft: draft !== undefined };
}

async function viewsOf(client: Client) {
  const keys = [
    ['email', 'ana@example.com'],
    ['email', 'gone@example.com'],
    ['email', 'late@example.com'],
    ['phone', '+49 (0)30 555 1001'],
    ['order', 'T-1'],
    ['tag', 'Vip'],
    ['whole-name', 'Back again'],
    ['whole-name', 'Removed'],
  ] as const;
  const found = keys.map(async ([index, key]) => {
    const customers = await client.find(index, key).toArray();
    return [`${index} ${key}`, customers.map(({ customerId }) => customerId).sort()];
  });
  return {
    found: Object.fromEntries(await Promise.all(found)),
    tagCounts: await client.for('tag-counts').list().toArray(),
  };
}

async function personsOf(client: Client) {
  const members = await collect(client.segments.members('buyers'));
  return {
    person: await client.person({ email: 'ana@example.com' }),
    ofLaptop: (await client.person({ anonymous: 'laptop' }))?.id,
    members: members.toSorted((a, b) => a.personId.localeCompare(b.personId)),
    isBuyer: (await client.segmentsOf('ana-at-the-till')).includes('buyers'),
    gus: (await client.identify(GUS, { passive: true, dryRun: true })).status,
  };
}
