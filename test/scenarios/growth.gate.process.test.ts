/**
 * No call waits for a pass over the store. Each kind of call runs on a store and on one ten times its size, directly
 * after a load and directly after a restore, and must read about as many rows on both.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connectAdmin } from '../../src/client/index.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { ROOT } from '../docs/markdown.js';
import { collect } from '../support/collect.js';
import { onNodeOpened } from '../support/opened-nodes.js';
import { newSchemaName } from '../support/postgres-node.js';
import { hasTestDatabase, testDatabase } from '../support/postgres-server.js';
import { runAt } from '../support/real-node.js';
import { countRowsRead, type RowsRead } from '../support/rows-read.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { TrackedShop } from '../support/tracked-shop.js';
import { signed, stripeEvent } from '../support/vendor-deliveries.js';
import { waitUntil } from '../support/wait-until.js';

const SMALL = 250;
const LARGE = 10 * SMALL;
/** A pass reads at least one row for each customer, which is more than twice this. Background jobs read less. */
const GROWTH_ROWS_MAX = 4 * SMALL;
const SECRET = 'a secret of the vendor';

/** The calls that read the whole store, as "Sizing" lists them. */
const SCANS = [
  'the first search of `name`, `tag` or `last-order`',
  'a new index or projection',
  'a new or changed segment',
  'a subscription or consumer from the beginning',
  '`consumers.inventory`, `retry`, `skip` and `forget`',
  '`identifiers.review`',
  "the console's list of persons",
  '`export`, `sql` and `backup`',
];

const emailOf = (at: number) => `buyer${at}@example.com`;
const asOf = () => new Date().toISOString();
const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });

function historyOf(at: number) {
  const paid = { source: 'stripe', paymentReference: `ch_${at}` };
  return [
    { type: 'registered', data: { name: `Buyer ${at}`, email: emailOf(at), phone: `+49301${100_000 + at}` } },
    { type: 'order-placed', data: { orderId: `A-${at}`, itemCount: 1, total: euros(1000) } },
    { type: 'payment-received', data: { amount: euros(1000) }, metadata: paid },
  ];
}

async function first<Item>(items: AsyncIterable<Item>): Promise<Item> {
  for await (const item of items) return item;
  throw new Error('nothing was found');
}

async function accepted(answer: Promise<{ status: number; body: unknown }>): Promise<void> {
  const { status, body } = await answer;
  expect(status, JSON.stringify(body)).toBe(200);
}

async function succeeds(shop: TrackedShop, words: string[], stdin?: string): Promise<void> {
  const { exitCode, stderr } = await runAt(shop.node, words, {
    stdin,
    adminAt: () => connectAdmin(shop.node.controlAddress),
  });
  expect(exitCode, stderr).toBe(0);
}

const tag = { type: 'tagged', data: { tag: 'vip' } };
const shopifyOrder = () => ({
  id: 9001,
  name: '#9001',
  email: 'hooked@example.com',
  customer: { id: 7001, email: 'hooked@example.com' },
  currency: 'EUR',
  total_price: '25.00',
  financial_status: 'paid',
  refunds: [],
  line_items: [],
  created_at: asOf(),
  updated_at: asOf(),
});
const charge = {
  id: 'ch_new_000000001',
  object: 'charge',
  amount: 500,
  amount_captured: 500,
  amount_refunded: 0,
  currency: 'eur',
  status: 'succeeded',
  paid: true,
  captured: true,
  created: 1_700_000_000,
  customer: 'cus_000000001',
  receipt_email: 'charged@example.com',
};

/** In their order. The first call that needs a missing index would pay for its build. */
const CALLS: Record<string, (shop: TrackedShop) => Promise<unknown>> = {
  'report an order': ({ client }) =>
    client.report({
      source: 'app',
      email: 'new@example.com',
      asOf: asOf(),
      order: { id: 'N-1', currency: 'EUR', totalMinor: 2500 },
    }),
  'report a profile': ({ client }) =>
    client.report({ source: 'app', email: emailOf(2), asOf: asOf(), profile: { name: 'Second Buyer' } }),
  'opt out by address': ({ client }) =>
    client.report({
      source: 'mailer',
      email: emailOf(3),
      asOf: asOf(),
      profile: { consents: { marketing: false } },
    }),
  "a shop's webhook": (shop) =>
    accepted(shop.deliver('shopify', signed('shopify', 'orders/create', shopifyOrder(), SECRET))),
  "a provider's webhook": (shop) => {
    const event = stripeEvent('charge.succeeded', charge, Date.now());
    return accepted(shop.deliver('stripe', signed('stripe', 'charge.succeeded', event, SECRET)));
  },
  'track a page': (shop) => accepted(shop.post('page', { anonymousId: 'device-1', name: 'Home' })),
  'track a log-in': (shop) =>
    accepted(shop.post('identify', { anonymousId: 'device-1', userId: 'c4', traits: { email: emailOf(4) } })),
  'track an order': (shop) => {
    const properties = { order_id: 'T-1', total: 25, currency: 'EUR' };
    return accepted(shop.post('track', { userId: 'c4', event: 'Order Completed', properties }));
  },
  'find by email': ({ client }) => first(client.find('email', emailOf(1))),
  'find by phone': ({ client }) => first(client.find('phone', '+49301100001')),
  'find by order': ({ client }) => first(client.find('order', 'A-1')),
  'find by payment': ({ client }) => first(client.find('payment', 'ch_1')),
  'find a page': ({ client }) => client.find('email', { prefix: 'buyer' }, { limit: 20 }).toArray(),
  'list a page': ({ client }) => client.list({ limit: 20 }).toArray(),
  append: ({ client }) => client.append('c5', tag),
  'check appends': ({ client }) => client.checkAppends([{ customerId: 'c5', events: tag }]),
  get: ({ client }) => client.getMany(['c5', 'c6', 'nobody']),
  read: ({ client }) => collect(client.read('c7')),
  explain: ({ client }) => client.explain('c7', 'profile.email'),
  values: async ({ client }) => [await client.values.put('c7', 'cart', 1), await client.values.list('c7')],
  'export a customer': ({ client }) => first(client.histories({ customerId: 'c7' })),
  'subscribe from now': ({ client }) => first(client.subscribe({ from: 'now' })),
  'list the consumers': ({ client }) => client.consumers.list(),
  identify: ({ client }) => client.identify({ customerId: 'c8', email: emailOf(8) }),
  link: async ({ client }) => [await client.link('c8', 'c9'), await client.unlink('c8', 'c9')],
  person: ({ client }) => client.person({ email: emailOf(8) }, { include: { orders: 10, segments: true } }),
  orders: ({ client }) => client.orders('c8'),
  'access report': ({ client }) => client.persons.accessReport('c8'),
  'block an address': ({ client }) => client.identifiers.block({ email: emailOf(8) }),
  'list the segments': async ({ client }) => [await client.segments.list(), await client.segmentsOf('c8')],
  redact: ({ client }) => client.redact('c10', 0, 'name'),
  'remove a customer': ({ client }) => client.remove('c11'),
  'remove a person': async ({ client }) => client.persons.remove((await client.person('c4'))!),
  'await an erasure': ({ client }) => client.awaitErasure(['c11']),
  import: (shop) => succeeds(shop, ['import', '-'], `${JSON.stringify({ customerId: 'c12', ...tag })}\n`),
  status: (shop) => succeeds(shop, ['status']),
};

async function startShop(options: StartNodeOptions): Promise<TrackedShop> {
  let node: RingfoldNode | undefined;
  onNodeOpened((opened) => {
    node ??= opened;
  });
  const shop = await TrackedShop.startWithoutKeys({ deriveIntervalMs: 10, ...options });
  onTestFinished(() => shop.close());
  await waitUntil(() => node!.partitions.length === 2, 'both partitions');
  // A search that finds nothing lets its filter read a page. That is bounded, but the small store has fewer pages.
  for (const { copy } of node!.partitions) {
    const { filters } = copy.checkpoints;
    const recordMiss = filters.recordMiss.bind(filters);
    filters.recordMiss = (kind, checkpoint, reader) => {
      if (reader === 'write') recordMiss(kind, checkpoint, reader);
    };
  }
  return shop;
}

async function load({ client }: TrackedShop, size: number): Promise<void> {
  for (let from = 0; from < size; from += 50) {
    const numbers = Array.from({ length: 50 }, (_, at) => from + at);
    const outcomes = await client.appendMany(
      numbers.map((at) => ({ customerId: `c${at}`, events: historyOf(at) })),
    );
    expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
  }
}

async function rowsOfCalls(shop: TrackedShop, read: RowsRead): Promise<Map<string, number>> {
  const rows = new Map<string, number>();
  const createKeys = async () => {
    await shop.createKeys();
    await shop.connect('shopify', { vendor: 'shopify' }, SECRET);
    await shop.connect('stripe', { vendor: 'stripe' }, SECRET);
  };
  const calls: typeof CALLS = { 'create write keys': createKeys, ...CALLS };
  for (const [name, call] of Object.entries(calls)) {
    const before = read.got + read.scanned;
    await call(shop);
    rows.set(name, read.got + read.scanned - before);
  }
  return rows;
}

async function rowsAt(size: number, newStore: () => StartNodeOptions, read: RowsRead) {
  const loaded = await startShop(newStore());
  await load(loaded, size);
  const afterLoad = await rowsOfCalls(loaded, read);

  // A second store is backed up, so that no call has built anything in it.
  const source = await startShop({});
  await load(source, size);
  const backup = join(await temporaryDirectory(), 'backup');
  await succeeds(source, ['backup', backup]);
  const restored = await startShop(newStore());
  await succeeds(restored, ['restore', backup]);
  const afterRestore = await rowsOfCalls(restored, read);

  const before = read.scanned;
  await first(restored.client.find('name', 'Buyer 1'));
  return { afterLoad, afterRestore, ofPass: read.scanned - before };
}

async function expectNoGrowth(newStore: () => StartNodeOptions): Promise<void> {
  const read = countRowsRead();
  const small = await rowsAt(SMALL, newStore, read);
  const large = await rowsAt(LARGE, newStore, read);

  const grown = (['afterLoad', 'afterRestore'] as const).flatMap((moment) =>
    [...large[moment]].flatMap(([call, rows]) => {
      const rowsOfSmall = small[moment].get(call)!;
      return rows - rowsOfSmall > GROWTH_ROWS_MAX
        ? `${moment}, ${call}: ${rowsOfSmall} rows, then ${rows}`
        : [];
    }),
  );
  expect(grown).toEqual([]);
  expect(large.ofPass - small.ofPass, 'the count notices a pass').toBeGreaterThan(2 * GROWTH_ROWS_MAX);
}

const ORDERS_MANY = 900;
const MEASURED_ORDERS = 50;

/** What a node reads for some orders of a customer, and for a search after each. */
async function readForOrders(
  { client }: TrackedShop,
  read: RowsRead,
  customerId: string,
  earlierCount: number,
) {
  const orderOf = (at: number) => ({
    type: 'order-placed',
    data: { orderId: `${customerId}-${at}`, itemCount: 1, total: euros(1000) },
    metadata: { paymentReference: `ch_${customerId}-${at}` },
  });
  await client.identify({ customerId, anonymous: `device-of-${customerId}` });
  await client.append(
    customerId,
    Array.from({ length: earlierCount }, (_, at) => orderOf(at)),
  );
  await first(client.find('order', `${customerId}-0`));
  const before = { ...read };
  for (let at = earlierCount; at < earlierCount + MEASURED_ORDERS; at++) {
    await client.append(customerId, orderOf(at));
    expect(await first(client.find('payment', `ch_${customerId}-${at}`))).toMatchObject({ customerId });
  }
  return {
    rows: read.got - before.got,
    bytes: read.gotBytes - before.gotBytes,
    eventBytes: read.scannedCommitBytes - before.scannedCommitBytes,
  };
}

async function expectNoGrowthWithOrders(options: StartNodeOptions): Promise<void> {
  const read = countRowsRead();
  const shop = await TrackedShop.startWithoutKeys({ deriveIntervalMs: 10, ...options });
  onTestFinished(() => shop.close());
  // On PostgreSQL, a partition's first orders start the scan for a filter, and read the ledger meanwhile.
  for (const customerId of ['a', 'b', 'c', 'd', 'e', 'f']) await readForOrders(shop, read, customerId, 1);
  const ofNew = await readForOrders(shop, read, 'new', 1);
  const ofOld = await readForOrders(shop, read, 'old', ORDERS_MANY);
  expect(ofOld.rows - ofNew.rows).toBeLessThan(ORDERS_MANY / 4);
  // One read of a list of the earlier keys for each order would be more than ten times this.
  expect(ofOld.bytes - ofNew.bytes).toBeLessThan(ORDERS_MANY * MEASURED_ORDERS);
  // Each earlier order has over 100 bytes, so a single read of the ledger would be twice this.
  expect(ofOld.eventBytes).toBeLessThan(ORDERS_MANY * 50);
}

describe("an order reads no more for a customer's earlier orders", { timeout: 120_000 }, () => {
  it('on the embedded engine', () => expectNoGrowthWithOrders({}));

  it.runIf(hasTestDatabase())('on PostgreSQL', async () => {
    const database = await testDatabase();
    onTestFinished(() => database.stop());
    await expectNoGrowthWithOrders({ postgres: database.url, postgresSchema: newSchemaName() });
  });
});

describe('no call reads more rows in a larger store', { timeout: 300_000 }, () => {
  it('on the embedded engine', () => expectNoGrowth(() => ({})));

  it.runIf(hasTestDatabase())('on PostgreSQL', async () => {
    const database = await testDatabase();
    onTestFinished(() => database.stop());
    await expectNoGrowth(() => ({ postgres: database.url, postgresSchema: newSchemaName() }));
  });

  it('except for those that "Sizing" lists', () => {
    const page = readFileSync(join(ROOT, 'docs/reference/sizing.md'), 'utf8');
    const section = page.split('### What reads the whole store\n')[1]!.split('\n#')[0]!;
    expect([...section.matchAll(/^\| (.+?) \|/gm)].slice(2).map(([, call]) => call)).toEqual(SCANS);
  });
});
