/** Imports into a model of the user's own, whose `customer` has retention. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { shopifyCustomer } from '../../features/webhooks/connected-shop.js';
import { collect } from '../../support/collect.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';
import { waitUntil } from '../../support/wait-until.js';

const ANA = 'ana@example.com';

/** The state lists the types of all events. */
const listing = defineAggregate({
  type: 'customer',
  stateVersion: 1,
  initial: { types: [] as string[] },
  retain: { maxCount: 3 },
  events: Object.fromEntries(
    [...customer.eventVersions.keys()].map((type) => [
      type,
      {
        schema: z.looseObject({}),
        fold: ({ types }: { types: readonly string[] }) => ({ types: [...types, type] }),
      },
    ]),
  ),
});

let shop: ImportedShop;
beforeEach(async () => {
  shop = new ImportedShop(await startRealNode({ aggregates: [listing] }));
});
afterEach(() => shop.close());

async function truncate(): Promise<void> {
  for (let count = 0; count < 32; count++)
    await shop.byAddress.append(ANA, { type: 'tagged', data: { tag: 'a' } });
  await waitUntil(async () => (await collect(shop.byAddress.read(ANA)))[0]!.revision > 0n);
}

async function typesWith(prefix: string): Promise<string[]> {
  const { types } = Object(await shop.byAddress.get(ANA)).state as { types: string[] };
  return types.filter((type) => type.startsWith(prefix));
}

it('skips a truncated order with a warning, and imports the rest of a later export', async () => {
  const first = shopifyOrder(ANA, 1001, 50);
  await shop.import(table([first]), '--as-of', '2025-01-01');
  await truncate();
  const later = await shop.import(table([first, shopifyOrder(ANA, 1002, 20)]), '--as-of', '2025-02-01');
  expect(later).toMatchObject({ exitCode: 0, output: expect.stringContaining('truncated-stays') });
  expect(await typesWith('order-placed')).toHaveLength(2);
  expect(await typesWith('payment-received')).toHaveLength(2);
});

const shopifyNo = table([
  {
    'Customer ID': 7,
    'First Name': 'Ana',
    'Last Name': 'Moor',
    Email: ANA,
    'Accepts Email Marketing': 'no',
    'Total Spent': 0,
    'Total Orders': 0,
  },
]);
const unsubscribed = JSON.stringify([
  shopifyCustomer(7, ANA, '', {
    email_marketing_consent: { state: 'unsubscribed', consent_updated_at: '2024-05-01T10:00:00Z' },
  })[2],
]);

it.for([
  ['no', shopifyNo],
  ['opt-out', unsubscribed],
] as const)("stores a list's %s although the consent was truncated", async ([, list]) => {
  expect(await shop.import(list)).toMatchObject({ exitCode: 0 });
  await shop.byAddress.append(ANA, { type: 'consent-given', data: { purpose: 'email-marketing' } });
  await truncate();
  expect(await shop.import(list)).toMatchObject({
    exitCode: 0,
    output: expect.stringContaining('list-history-truncated'),
  });
  expect((await typesWith('consent')).at(-1)).toBe('consent-withdrawn');
  expect(await shop.import(list)).toMatchObject({ events: 0 });
});
