import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  ConnectedShop,
  type Hook,
  shopifyCustomer,
  shopifyOrder,
} from '../../features/webhooks/connected-shop.js';
import { run } from '../../support/command-line.js';
import { MODES, namesOf, newLists } from './similar-files.js';

let connected: ConnectedShop;
beforeAll(async () => {
  connected = await ConnectedShop.start({ partitions: 1 });
});
afterAll(() => connected.shop.close());

async function imported(text: string, ...words: string[]) {
  const summary = await connected.shop.import(text, ...words);
  expect(summary.exitCode, summary.output).toBe(0);
  return summary;
}

describe.each(['plain', 'identify', 'dated'] as const)("a list that resembles Shopify's (%s)", (mode) => {
  const words = MODES[mode];

  it.each([
    ['till', 'club', 'shopify'],
    ['shopify', 'club', 'till'],
  ] as const)('shares no customer with other lists: %s, %s, %s', async (...order) => {
    const lists = newLists();
    for (const [at, name] of order.entries()) await imported(lists[name], ...words(at + 1));
    for (const [at, name] of order.entries())
      expect(await imported(lists[name], ...words(at + 1))).toMatchObject({ events: 0 });
    expect(await namesOf(connected, lists.number)).toEqual(['Kai', 'Lou', 'Mia', 'Ned', 'Oda', 'Pim']);
    expect(await connected.mailed(lists.domain)).toEqual([`kai${lists.domain}`]);
    await imported(lists.till.replace('kai@', 'new@'), ...words(4));
    expect(await connected.mailed(lists.domain)).toEqual([`new${lists.domain}`]);
  });

  it.each(['before', 'after'])('shares no customer with webhooks that come %s it', async (when) => {
    const { number, domain, till } = newLists();
    const common = {
      last_name: `L${number}`,
      verified_email: true,
      created_at: '2025-01-01T00:00:00Z',
      updated_at: '2025-07-01T00:00:00Z',
    };
    const hooks: Hook[] = [
      ['shopify', 'customers/update', { ...common, id: number, first_name: 'Oda', email: `oda${domain}` }],
      ['shopify', 'customers/update', { ...common, id: number + 1, first_name: 'Pim', email: null }],
    ];
    if (when === 'before') await connected.send(...hooks);
    await imported(till, ...words(1));
    await connected.send(...hooks);
    expect(await namesOf(connected, number)).toEqual(['Kai', 'Lou', 'Oda', 'Pim']);
    expect(await connected.mailed(domain)).toEqual([`kai${domain}`]);
  });

  it('reports a Shopify number whose name and address have both changed', async () => {
    const { shopify } = newLists();
    await imported(shopify, ...words(1));
    const renamed = shopify.replace('Oda', 'Rut');
    expect((await imported(renamed, ...words(2))).output).not.toContain('only-number-shared');
    const replaced = shopify.replace(/oda/gi, 'Sam');
    expect((await imported(replaced, ...words(3))).output).toContain('only-number-shared');
  });
});

it.each([
  ['Stripe', 'id,Name,Branch,Email,Created,Total Spend', '2025-01-01,5'],
  ['WooCommerce', 'id,Name,Branch,Email,Registered', '2025-01-01'],
  ['HubSpot', 'Contact ID,First Name,Branch,Email,Created Date', '2025-01-01'],
])("keeps two lists apart that resemble %s's, even with a common first name", async (_, header, rest) => {
  const { number, table } = newLists();
  const customerCount = async () => (await connected.shop.client.list().toArray()).length;
  const before = await customerCount();
  await imported(table(header, 'Kai', 'Lou', rest));
  await imported(table(header, 'Kai', 'Ned', rest).replace('kai@', `kai${number}@`));
  expect(await customerCount()).toBe(before + 4);
});

it("gives a system's payments to the customers of its list", async () => {
  const { number, domain, table } = newLists();
  await imported(table('id,Name,Branch,Email,Created,Total Spend', 'Kai', 'Lou', '2025-01-01,5'));
  await imported(
    `id,Created (UTC),Amount,Currency,Status,Customer ID\np1,2025-02-01,5.00,EUR,Paid,${number}\n`,
  );
  expect(await connected.shop.sums(`kai${domain}`)).toMatchObject({ paid: 5 });
});

const order = {
  name: 'A1',
  created_at: '2025-01-01',
  total: 5,
  currency: 'EUR',
  customer_id: 7,
  line_items: [{ quantity: 1 }],
};

it('gives no local number as an id, and a request to delete that number finds nobody', async () => {
  const { number, till } = newLists();
  await imported(till);
  expect(await namesOf(connected, number)).toEqual(['Kai', 'Lou']);
  expect(await connected.person(`${number + 1}`)).toBeUndefined();
  await connected.send(['shopify', 'customers/redact', { customer: { id: number + 1 } }]);
  expect(JSON.stringify(await connected.shop.admin.writeKeys.deletions())).toContain(
    `not-found/shopify/${number + 1}`,
  );
});

it.each(['plain', 'identify'] as const)(
  "gives a system's list to the buyers of its orders (%s)",
  async (mode) => {
    const { number, domain, till } = newLists();
    const before = (await connected.shop.client.list().toArray()).length;
    const orders = [number, number + 1].map((id) => ({ ...order, name: `A${id}`, customer_id: id }));
    await imported(JSON.stringify(orders), ...MODES[mode]());
    await imported(till, ...MODES[mode]());
    expect(await connected.shop.client.list().toArray()).toHaveLength(before + 2);
    expect((await connected.person({ email: `kai${domain}` }))?.state?.orders.placed).toBe(1);
  },
);

it.each(['plain', 'identify'] as const)(
  "gives a listed buyer's consent to no gift's address (%s)",
  async (mode) => {
    const { number, domain, till } = newLists();
    await imported(till, ...MODES[mode]());
    const buyer = { customer_id: number, billing_address: { name: `Kai L${number}` } };
    const gift = JSON.stringify([{ ...order, ...buyer, name: `A${number}`, email: `friend${domain}` }]);
    await imported(gift, ...MODES[mode]());
    expect(await imported(gift, ...MODES[mode]())).toMatchObject({ events: 0 });
    expect(await connected.mailed(domain)).toEqual([`kai${domain}`]);
    expect(await connected.idOf({ email: `friend${domain}` })).toBeUndefined();
    expect((await connected.person({ email: `kai${domain}` }))?.state?.orders.placed).toBe(1);
  },
);

const SHOPIFY_HEADER = 'ID,First Name,Last Name,Email,Accepts Email Marketing';

it("keeps the consent of a renamed customer when Shopify's list comes with few columns", async () => {
  const row = '6543210987654,Eva,Roth,roth@renamed.test';
  await imported(`${SHOPIFY_HEADER}\n6543210987654,Eva,Lind,lind@renamed.test,yes\n`);
  await imported(`${SHOPIFY_HEADER}\n${row},yes\n`);
  await imported(`ID,First Name,Last Name,Email,Total Orders\n${row},1\n`);
  expect(await connected.mailed('@renamed.test')).toEqual(['roth@renamed.test']);
});

// Earlier releases have stored similar lists just like Shopify's own.
it.each([
  ['customer', 'plain', 'Oda'],
  ['customer', 'both', 'Oda'],
  ['order', 'plain', 'Oda'],
  ['order', 'identify', 'Oda'],
  ['order', 'plain', 'Kai'],
] as const)(
  "a webhook's new address gets a list's consent only with its name: %s, %s, %s",
  async (kind, mode, name) => {
    const { number, domain, table } = newLists();
    await imported(table(SHOPIFY_HEADER, 'Kai', 'Lou', 'yes'), ...MODES[mode](1));
    const owner = { id: number, email: `new${domain}`, first_name: name, last_name: `L${number}` };
    const more = { ...owner, updated_at: '2025-07-01T00:00:00Z', email_marketing_consent: null };
    const billed = { billing_address: { name: `${name} L${number}` } };
    await connected.send(
      kind === 'order'
        ? shopifyOrder(number, owner.email, owner, billed)
        : shopifyCustomer(number, owner.email, '', more),
    );
    expect(await connected.mailed(domain)).toEqual(name === 'Kai' ? [owner.email] : []);
    const listed = JSON.stringify(await connected.shop.admin.writeKeys.warnings('shopify'));
    expect(listed.includes(`${await connected.idOf({ email: owner.email })} has this number`)).toBe(
      name !== 'Kai',
    );
  },
);

it.each([
  [
    'customerNumber',
    { 'Accepts Marketing': 'no', 'Province Code': '', 'Tax Exempt': 'no', 'Total Orders': 1 },
  ],
  ['customerNumber', { orders_count: 1, last_order_name: null }],
  ['customerNumber', { id: 'gid://shopify/Customer/7', verifiedEmail: true }],
  ['customerNumber', { created: 1700000000, delinquent: false, livemode: true }],
  ['customerNumber', { user_registered: '2025-01-01' }],
  ['customerNumber', { ...order, financial_status: 'paid' }],
  ['localNumber', order],
  ['localNumber', { verified_email: true }],
  ['localNumber', { date_created: '2025-01-01' }],
])('stores a %s for %j', async (field, fields) => {
  const stdin = JSON.stringify({ id: 7, email: 'al@shop.test', ...fields });
  const { metadata } = (await run(['import', '-'], { stdin })).client.log[0]!;
  expect(Object.entries(metadata).filter(([name]) => name.endsWith('Number'))).toEqual([[field, '7']]);
});
