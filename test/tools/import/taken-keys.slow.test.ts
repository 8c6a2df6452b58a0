import { describe, expect, it, onTestFinished } from 'vitest';
import { customer, defineIndex } from '../../../src/core/model/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';
import { emailChanged, login, uniqueIndex } from '../../support/unique-index.js';

const phone = '+49301234567';

async function open(...aggregates: NonNullable<StartNodeOptions['aggregates']>) {
  const shop = new ImportedShop(await startRealNode({ partitions: 2, aggregates }));
  onTestFinished(() => shop.close());
  await shop.client.append('holder', [
    emailChanged('taken@example.com'),
    { type: 'phone-changed', data: { phone } },
  ]);
  return shop;
}

const changes = (...lines: [customerId: string, name: string][]) =>
  lines
    .map(
      ([customerId, name]) => `${JSON.stringify({ customerId, ...emailChanged(`${name}@example.com`) })}\n`,
    )
    .join('');

describe.for(['an import', 'a dry run'])('%s', (kind) => {
  const options = kind === 'a dry run' ? ['--dry-run'] : [];

  it('stops at a taken key, and names its holder', async () => {
    const shop = await open(login);
    expect(await shop.import(changes(['bob', 'taken']), ...options)).toMatchObject({
      exitCode: 4,
      output: expect.stringMatching(/line 1: customer 'holder'/),
    });
  });

  it('refuses a taken key and one of two lines with the same key, and goes on', async () => {
    const shop = await open(login);
    const file = changes(
      ['bob', 'taken'],
      ['cy', 'twice'],
      ['dan', 'twice'],
      ['eve', 'free'],
      ['eve', 'free'],
    );
    expect(await shop.import(file, '--keep-going', ...options)).toMatchObject({
      exitCode: 1,
      events: 3,
      failed: 2,
    });
  });

  it.for([[], ['--as-of=2025-03-01']].map((words) => ({ words })))(
    'refuses one of two rows of a list with the same key: $words',
    async ({ words }) => {
      const shop = await open(uniqueIndex('mobile', ({ profile }) => [profile.phone]));
      const rows = ['bob', 'cy'].map((name) => ({
        Email: `${name}@example.com`,
        'Accepts Email Marketing': 'yes',
        Phone: '+49307654321',
      }));
      expect(await shop.import(table(rows), '--keep-going', ...words, ...options)).toMatchObject({
        exitCode: 1,
        failed: 1,
      });
    },
  );

  it('lets a customer take its former key again', async () => {
    const shop = await open(login);
    const file = changes(['bob', 'a'], ['bob', 'b'], ['bob', 'a']);
    expect(await shop.import(file, ...options)).toMatchObject({ exitCode: 0, events: 3 });
  });
});

it.for(['undated', 'dated'])("stores the withdrawal in a list's row with a taken key: %s", async (kind) => {
  const shop = await open(uniqueIndex('mobile', ({ profile }) => [profile.phone]));
  const list = (...rows: string[]) => ['Email,Accepts Email Marketing,Phone', ...rows, ''].join('\n');
  const dated = kind === 'dated' ? ['--as-of=2025-03-01'] : [];
  await shop.import(list('bob@example.com,yes,'), ...dated.map(() => '--as-of=2025-02-01'));
  const file = list(`bob@example.com,no,${phone}`, 'cy@example.com,yes,');
  expect(await shop.import(file, '--keep-going', ...dated)).toMatchObject({ exitCode: 1, failed: 1 });
  const types = async (email: string) => (await shop.events(email)).map(({ type }) => type);
  expect(await types('bob@example.com')).toContain('consent-withdrawn');
  expect(await types('bob@example.com')).not.toContain('phone-changed');
  expect(await types('cy@example.com')).toContain('consent-given');
});

it('keeps out the payment of an order with a taken key', async () => {
  const totals = defineIndex({
    name: 'total',
    version: 1,
    of: customer,
    unique: true,
    eventKeys: (event) => (event.type === 'order-placed' ? [event.data.total.amountMinor] : []),
  });
  const shop = await open(totals);
  await shop.import(table([shopifyOrder('ana@example.com', 1, 40)]));
  const file = table([shopifyOrder('bob@example.com', 2, 40), shopifyOrder('bob@example.com', 3, 50)]);
  expect(await shop.import(file, '--keep-going')).toMatchObject({ exitCode: 1, failed: 1 });
  expect(await shop.sums('bob@example.com')).toMatchObject({ orders: 1, placed: 50, paid: 50 });
});

it('stores an order whose billing name is taken, and reports its line', async () => {
  const shop = await open(uniqueIndex('name', ({ profile }) => [profile.name]));
  const order = (email: string, number: number) =>
    table([shopifyOrder(email, number, 40, { 'Billing Name': 'Al Li' })]);
  await shop.import(order('ana@example.com', 1));
  expect(await shop.import(order('bob@example.com', 2), '--keep-going')).toMatchObject({
    exitCode: 1,
    failed: 1,
  });
  expect(await shop.sums('bob@example.com')).toMatchObject({ orders: 1, paid: 40 });
});
