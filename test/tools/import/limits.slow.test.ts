import { expect, it, onTestFinished } from 'vitest';
import type { NumberedAppend } from '../../../src/tools/import/imported-append.js';
import { Remarks } from '../../../src/tools/import/report/remarks.js';
import { StripePayers } from '../../../src/tools/import/resolve/stripe-payers.js';
import { ConnectedShop } from '../../features/webhooks/connected-shop.js';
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
