import { expect, it, onTestFinished } from 'vitest';
import type { NumberedAppend } from '../../../src/tools/import/imported-append.js';
import { FileTally } from '../../../src/tools/import/report/file-tally.js';
import { Remarks } from '../../../src/tools/import/report/remarks.js';
import { StripePayers } from '../../../src/tools/import/resolve/stripe-payers.js';
import { ConnectedShop, shopifyCustomer } from '../../features/webhooks/connected-shop.js';
import { shopifyOrder, table } from '../../support/shop-exports.js';
import { newLists } from './similar-files.js';

it('warns once more customers share a local number than it compares', async () => {
  const { shop } = await ConnectedShop.start({ partitions: 1 });
  onTestFinished(() => shop.close());
  const [header] = newLists().till.split('\n');
  const areWarned = [];
  for (const name of ['Ada', 'Bob', 'Cem', 'Dan', 'Eva', 'Fay', 'Gus', 'Hal', 'Ida', 'Jon']) {
    const { output } = await shop.import(`${header}\n100,${name},${name}son,${name}@example.com,yes,1\n`);
    areWarned.push(output.includes('people-not-checked'));
  }
  expect(areWarned.indexOf(true)).toBe(9);
});

async function openShop() {
  const { shop } = await ConnectedShop.start({ partitions: 1 });
  onTestFinished(() => shop.close());
  return shop;
}

it('warns once more customers share an order number than it compares', async () => {
  const shop = await openShop();
  const data = { orderId: '#7', itemCount: 1, total: { amountMinor: 1, currency: 'EUR' } };
  for (let at = 0; at < 20; at++) await shop.client.append(`c${at}`, { type: 'order-placed', data });
  const outputFor = async (name: string) =>
    (
      await shop.import(
        table([shopifyOrder(`${name}@example.com`, 7, 30)]),
        '--mapping',
        'shopify-orders',
        '--source',
        name,
      )
    ).output;
  expect(await outputFor('ada')).not.toContain('common-id');
  expect(await outputFor('bob')).toContain('common-id');
});

it.for([
  ['deep', Array.from({ length: 40 }).reduce((a) => ({ a }), 'gold')],
  ['long', { ['a'.repeat(301)]: 'gold' }],
])('lists JSON fields whose path is too %s', async ([, extra]) => {
  const shop = await openShop();
  const [, , customer] = shopifyCustomer(1, 'ada@example.com', 'subscribed', { extra });
  for (const options of [[], ['--traits', '*']])
    expect((await shop.import(JSON.stringify([customer]), ...options)).output).toContain('(further fields)');
  const stored = JSON.stringify(await shop.client.person({ email: 'ada@example.com' }));
  expect(stored).toContain('ada@example.com');
  expect(stored).not.toContain('further');
});

it('warns once it stops looking for repeats within the file', () => {
  const tally = new FileTally(2);
  const warnings = ['a', 'a', 'b'].map((appendId) => {
    const append = { customerId: 'ada', appendId, isNamed: true, events: [], record: { rowCount: 1 } };
    tally.use(append as unknown as NumberedAppend);
    return tally.sumWarnings();
  });
  expect(warnings).toEqual([[], [], [expect.stringContaining('too many events to find all repeats')]]);
});

it("warns once it forgets the payer of one of Stripe's charges", () => {
  const remarks = new Remarks();
  const payers = new StripePayers(remarks);
  for (let lineNumber = 1; lineNumber <= 200_001; lineNumber++) {
    const metadata = { paymentReference: `ch_${String(lineNumber).padStart(24, '0')}` };
    const events = [{ type: 'payment-received', metadata }];
    const append = { lineNumber, customerId: 'ada', person: { vendor: 'stripe' }, events };
    payers.withFirstPayer(append as unknown as NumberedAppend);
  }
  expect(remarks.all).toMatchObject([{ remark: { code: 'too-many-charges' }, firstLine: 200_001 }]);
});
