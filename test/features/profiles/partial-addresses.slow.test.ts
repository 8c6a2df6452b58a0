import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Address, CustomerState } from '../../../src/core/model/index.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed, stripeEvent } from '../../support/vendor-deliveries.js';

const SECRET = 'the secret of the vendor';
const WHOLE = { street: '2 Fjord Lane', city: 'Bodø', country: 'NO' };
const PARTIAL = { ...WHOLE, street: '' };
const day = (number: number) => new Date(Date.UTC(2025, 0, number));

let shop: TrackedShop;
let count = 0;
const newEmail = () => `resident-${++count}@example.com`;

beforeAll(async () => {
  shop = await TrackedShop.start({ partitions: 1 });
  for (const vendor of ['shopify', 'stripe', 'woocommerce'] as const)
    await shop.connect(vendor, { vendor }, SECRET);
});
afterAll(() => shop.close());

async function addressOf(email: string, { client } = shop): Promise<Address | undefined> {
  const { customerId } = await client.identify({ email });
  return ((await client.person(customerId))!.state as CustomerState).profile.address;
}

const report = (email: string, address: Partial<Address>, atDay = 2, { client } = shop) =>
  client.report({ source: 'crm', email, asOf: day(atDay), profile: { address } });
const list = (email: string, street = '') =>
  `Email,Total Orders,Address1,City,Country Code\n${email},0,${street},Bodø,NO\n`;
const deliver = (vendor: 'shopify' | 'stripe' | 'woocommerce', topic: string, payload: object) =>
  shop.deliver(vendor, signed(vendor, topic, payload, SECRET));

/** Each states the city and the country on day 2. */
const ENTRANCES: Record<string, (email: string) => Promise<unknown>> = {
  report: (email) => report(email, { city: 'Bodø', country: 'Norway' }),
  tracking: (email) =>
    shop.post('identify', {
      userId: `user-${count}`,
      timestamp: day(2),
      traits: { email, address: { city: 'Bodø', country: 'no' } },
    }),
  "Shopify's list": (email) => shop.import(list(email), '--as-of', day(2).toISOString()),
  "WooCommerce's list": (email) =>
    shop.import(`Email,Sign up,City,Country / Region\n${email},2025-01-02,Bodø,NO\n`),
  "HubSpot's list": (email) =>
    shop.import(
      `Record ID,Email,First Name,Create Date,City,Country\n${count},${email},,2025-01-02,Bodø,Norway\n`,
    ),
  "Stripe's list": (email) =>
    shop.import(
      `id,Email,Created (UTC),Delinquent,Address City,Address Country\ncus_${count},${email},2025-01-02,false,Bodø,NO\n`,
    ),
  "Stripe's webhook": (email) => {
    const created = day(2).getTime() / 1000;
    const address = { line1: null, city: 'Bodø', country: 'NO' };
    const customer = { id: `cus_${count}`, object: 'customer', created, email, delinquent: false, address };
    return deliver('stripe', 'customer.created', stripeEvent('customer.created', customer, created * 1000));
  },
};

/** Each states on day 2 that there is no street. */
const REMOVALS: typeof ENTRANCES = {
  'a report with an empty street': (email) => report(email, PARTIAL),
  "Shopify's webhook": (email) =>
    deliver('shopify', 'customers/update', {
      id: count,
      email,
      verified_email: true,
      created_at: day(1),
      updated_at: day(2),
      default_address: { address1: null, city: 'Bodø', country_code: 'NO' },
    }),
  "WooCommerce's webhook": (email) =>
    deliver('woocommerce', 'customer.updated', {
      id: count,
      email,
      date_created_gmt: '2025-01-02T00:00:00',
      date_modified_gmt: '2025-01-02T00:00:00',
      billing: { address_1: '', city: 'Bodø', country: 'NO' },
    }),
};

describe('an address without a street', () => {
  it.each(Object.entries({ ...ENTRANCES, ...REMOVALS }))('keeps its other parts: %s', async (_, send) => {
    const email = newEmail();
    await send(email);
    expect(await addressOf(email)).toEqual(PARTIAL);
  });

  it.each(Object.entries(ENTRANCES))(
    "leaves another source's street in the same city: %s",
    async (_, send) => {
      const email = newEmail();
      await report(email, WHOLE, 1);
      await send(email);
      expect(await addressOf(email)).toEqual(WHOLE);
    },
  );

  it.each(Object.entries(REMOVALS))('removes the street: %s', async (_, send) => {
    const email = newEmail();
    await report(email, WHOLE, 1);
    await send(email);
    expect(await addressOf(email)).toEqual(PARTIAL);
  });

  it('replaces an address elsewhere, and one from the same list', async () => {
    const email = newEmail();
    await shop.import(list(email, WHOLE.street));
    expect(await shop.import(list(email))).toMatchObject({ exitCode: 0, events: 1 });
    expect(await addressOf(email)).toEqual(PARTIAL);
    await shop.client.report({ source: 'crm', email, profile: { address: { postalCode: '9008' } } });
    expect(await addressOf(email)).toEqual({ street: '', city: '', country: '', postalCode: '9008' });
  });

  it("leaves a linked customer's street, if it comes in a dated list", async () => {
    const email = newEmail();
    await shop.client.report({ source: 'app', customerId: 'ida', asOf: day(1), profile: { address: WHOLE } });
    await shop.import(`Email,Total Orders\n${email},0\n`);
    await shop.client.link('ida', (await shop.client.person({ email }))!.id);
    await shop.import(list(email), '--as-of', day(2).toISOString());
    expect(await addressOf(email)).toEqual(WHOLE);
  });

  it("leaves the same list's street, if the file has no column for it", async () => {
    const email = newEmail();
    await shop.import(list(email, WHOLE.street));
    await shop.import(`Email,Total Orders,Country Code\n${email},0,NO\n`);
    expect(await addressOf(email)).toEqual(WHOLE);
  });

  it("leaves another list's address elsewhere, if it is the first of an undated list", async () => {
    const email = newEmail();
    const hubspot = (city: string) =>
      `Record ID,Email,First Name,Create Date,City\n${count},${email},,2025-01-02,${city}\n`;
    await shop.import(hubspot(''));
    await shop.import(list(email, WHOLE.street));
    expect((await shop.import(hubspot('Oslo'))).output).toContain('stored-value-stands');
    expect(await addressOf(email)).toEqual(WHOLE);
  });

  it('that an earlier release has left out is added by the next import', async () => {
    const mapping = join(await temporaryDirectory(), 'members.json');
    const address = { members: { city: 'City', country: 'Country Code' } };
    const events = [
      { type: 'registered', key: 'member', data: { email: 'Email', address } },
      { type: 'loyalty-points-earned', key: 'welcome', data: { points: { value: 5 } } },
    ];
    await writeFile(mapping, JSON.stringify({ customerId: 'Email', events }));
    const imports = [[], ['--as-of', '2025-01-02'], ['--mapping', mapping]].map((words) => ({
      email: newEmail(),
      words,
    }));
    for (const { email, words } of imports) {
      // In a dated list, empty cells would state that there is no address.
      const earlier = words.includes('--as-of')
        ? `Email,Total Orders\n${email},0\n`
        : list(email).replace('Bodø,NO', ',');
      expect(await shop.import(earlier, ...words)).toMatchObject({ exitCode: 0 });
    }
    for (const { email, words } of imports) {
      const { exitCode, output } = await shop.import(list(email), ...words);
      expect([exitCode, output]).toEqual([0, expect.not.stringContaining('converted')]);
      expect(await addressOf(email)).toEqual(PARTIAL);
      expect(await shop.import(list(email), ...words)).toMatchObject({
        exitCode: 0,
        events: 0,
        correctedEvents: 0,
      });
    }
  });
});
