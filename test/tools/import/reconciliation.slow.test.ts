import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

async function importing(text: string, words: readonly string[] = [], client = new FakeClient()) {
  const path = join(await temporaryDirectory(), 'export.txt');
  await writeFile(path, text);
  return await run(['import', path, ...words], { client });
}

/** Newest first, as the shop exports them. */
const ORDERS = `Name,Email,Billing Name,Financial Status,Created at,Currency,Total,Refunded Amount,Lineitem quantity,Lineitem name,Porto,Newsletter,Gift card amount
#14,,,paid,2024-02-06 10:00:00 +0100,EUR,7.50,0.00,1,Card,,,0.00
#13,ugo@example.org,Ugo Bel,partially_refunded,2024-02-05 10:00:00 +0100,EUR,1200.10,20.00,1,Lamp,4.90,yes,0.00
#13,ugo@example.org,,,,,,,4,Bulb,,,
#12,ugo@example.org,Ugo Bel,pending,2024-02-04 10:00:00 +0100,EUR,0.20,0.00,1,Pin,,,0.00
#11,pia@example.org,Pia Ek,paid,2024-02-03 10:00:00 +0100,JPY,800,0,2,Tea,,,0
`;

const line = (type: string, orderId: string, amountMinor: number, customerId = 'k') => {
  const money = { amountMinor, currency: 'EUR' };
  const data = type.startsWith('order')
    ? { orderId, itemCount: 1, total: money }
    : { orderId, amount: money };
  return `${JSON.stringify({ customerId, type, data })}\n`;
};

describe('the reconciliation of an import', () => {
  const expected = `Mapping   shopify-orders
Rows      5 read = 4 used + 1 left out
Left out  1 row without a customer (first in line 2), placed EUR 7.50,
          paid EUR 7.50
Sums      placed EUR 1,200.30, paid EUR 1,200.10, refunded EUR 20.00
          placed JPY 800, paid JPY 800, refunded JPY 0
Buyers    2, with 3 orders
Net sales EUR 1,180.30, JPY 800
Not used  Newsletter (yes), Porto (4.90)
`;

  it('accounts for rows, money and columns, the same in a dry run and a second run', async () => {
    const client = new FakeClient();
    for (const words of [['--dry-run'], [], []]) {
      const { exitCode, stdout } = await importing(ORDERS, words, client);
      expect(exitCode).toBe(0);
      expect(stdout.slice(-expected.length)).toBe(expected);
    }
  });

  it.each([[[]], [['--dry-run']]])('is in the JSON output with the options %j', async (words) => {
    const { reconciliation } = JSON.parse((await importing(ORDERS, ['--json', ...words])).stdout);
    expect(reconciliation).toMatchObject({
      mapping: 'shopify-orders',
      rows: { read: 5, used: 4, leftOut: 1, bad: 0 },
      leftOut: [{ reason: 'without a customer', rows: 1, firstLine: 2, sums: { EUR: { placedMinor: 750 } } }],
      sums: { EUR: { placedMinor: 120_030, cancelledMinor: 0, paidMinor: 120_010, refundedMinor: 2000 } },
      buyers: 2,
      orders: 3,
      netSalesMinor: { EUR: 118_030, JPY: 800 },
      unusedColumns: [{ name: 'Newsletter', examples: ['yes'] }, { name: 'Porto' }],
    });
  });

  it('calls nothing stored or out of order in the first import of a shop', async () => {
    const { stdout, stderr, client } = await importing(ORDERS, ['--json']);
    expect(stderr).toBe('');
    const first = JSON.parse(stdout);
    expect(first).toMatchObject({ events: client.log.length, repeatedEvents: 0 });
    expect(first.warnings?.join() ?? '').not.toContain('earlier');
    const second = JSON.parse((await importing(ORDERS, ['--json'], client)).stdout);
    expect(second).toMatchObject({ events: 0, repeatedEvents: first.events });
  });

  it('counts an order once that the file has twice', async () => {
    const { stdout } = await importing(line('order-placed', 'a', 500).repeat(2));
    expect(stdout).toContain('1 event imported, 1 repeat in the file');
    expect(stdout).toContain('placed EUR 5.00,');
  });

  it('counts all rows of a bad record as bad, and none of its money', async () => {
    const { stdout } = await importing(ORDERS.replace('1200.10', 'much'), ['--keep-going']);
    expect(stdout).toContain('5 read = 2 used + 1 left out + 2 bad');
    expect(stdout).toContain('placed EUR 0.20,');
  });

  it('leaves out the money of a line that the store refuses', async () => {
    const { stdout } = await importing(
      line('order-placed', 'a', 500) + line('order-placed', 'b', 70).replace('{', '{"expected":9,'),
      ['--keep-going'],
    );
    expect(stdout).toContain('2 read = 1 used + 0 left out + 1 bad');
    expect(stdout).toContain('placed EUR 5.00,');
    expect(stdout).toContain('Buyers    1, with 1 order\nNet sales EUR 5.00\n');
  });

  it('counts no buyer whose only order the store refuses', async () => {
    const refused = line('order-placed', 'b', 70, 'm').replace('{', '{"expected":9,');
    const { stdout } = await importing(line('order-placed', 'a', 500) + refused, ['--keep-going']);
    expect(stdout).toContain('Buyers    1, with 1 order');
  });

  it('subtracts an order once that is cancelled and refunded, and no refund without its order', async () => {
    const taken = ['order-placed', 'order-cancelled', 'payment-refunded'].map((type) => line(type, 'a', 500));
    const { stdout } = await importing(
      [...taken, line('order-placed', 'b', 70), line('payment-refunded', 'c', 9)].join(''),
    );
    expect(stdout).toContain('Net sales EUR 0.70');
  });

  it("counts the persons and consents of a list, and names no column that is the shop's own figure", async () => {
    const list = `Email,Accepts Email Marketing,Accepts SMS Marketing,Total Spent,Total Orders,Tax Exempt,Postal opt-in
al@example.org,yes,no,12.00,1,no,yes
AL@example.org,yes,,12.00,1,no,
bo@example.org,unsubscribed,yes,5.00,1,no,
cy@example.org,yes,no,0.00,0,no,
`;
    expect((await importing(list)).stdout).toContain(`Persons   3
Consents  email-marketing: 2 yes, 1 no
          sms-marketing: 1 yes, 2 no
Not used  Postal opt-in (yes)
`);
    expect(JSON.parse((await importing(list, ['--json'])).stdout).reconciliation).toMatchObject({
      persons: 3,
      consents: { 'email-marketing': { yes: 2, no: 1 } },
    });
  });

  it.each([
    ['Pending,a@example.org', 'Pending,b@example.org', 'all payments are pending.'],
    ['Pending,a@example.org', 'Failed,b@example.org', 'all payments are pending or failed.'],
    ['Paid,', 'Paid,', 'the file has only rows without a customer. Check --customer-id.'],
  ])('says why no row was used: %s and %s', async (one, other, cause) => {
    const rows = [one, other].map((cells, at) => `py_${at},2026-01-05 08:00:00,9.00,0.00,eur,${cells}`);
    const header = 'id,Created date (UTC),Amount,Amount Refunded,Currency,Status,Customer Email';
    expect((await importing([header, ...rows].join('\n'))).stderr).toBe(
      `No row was used, because ${cause}\n`,
    );
  });

  it('gives no sums for a file that was not read to its end', async () => {
    const { stdout } = await importing(ORDERS.replace('0.20', 'much'));
    expect(stdout).toContain('Mapping   shopify-orders');
    expect(stdout).not.toContain('placed');
  });

  it('adds exactly beyond 2^53', async () => {
    const text = Array.from({ length: 9999 }, (_, at) =>
      line('order-placed', 'a', 999_999_999_999, `k${at}`),
    ).join('');
    const { reconciliation } = JSON.parse((await importing(text, ['--json'])).stdout);
    expect(reconciliation.sums.EUR.placedMinor).toBe('9998999999990001');
  });

  it.each([
    [
      line('payment-refunded', 'a', 600) +
        line('payment-received', 'a', 500) +
        line('payment-received', 'b', 900),
      'More refunded than paid in 1 order, first a in line 1: refunded EUR 6.00, paid EUR 5.00.',
    ],
    [
      line('payment-refunded', 'a', 1),
      'More refunded than paid in the whole file: refunded EUR 0.01, paid EUR 0.00.',
    ],
    [
      line('order-placed', 'a', 500) + line('payment-received', 'a', 500).repeat(2),
      'More paid than placed in 1 order',
    ],
    [
      line('order-placed', 'a', 500) + line('order-cancelled', 'a', 501),
      'More cancelled than placed in 1 order',
    ],
  ])('warns of the impossible (%#)', async (text, warning) => {
    expect((await importing(text)).stderr).toContain(warning);
  });

  it('does not warn of payments without their orders, or of a full refund', async () => {
    expect(
      (await importing(line('payment-received', 'a', 5) + line('payment-refunded', 'a', 5))).stderr,
    ).toBe('');
  });

  it.each(['null', '"points"'])('has no sum for the currency %s', async (currency) => {
    const { exitCode, stdout } = await importing(
      line('payment-received', 'A', 5).replace('"EUR"', currency),
      ['--json'],
    );
    expect([exitCode, JSON.parse(stdout).reconciliation.sums]).toEqual([0, {}]);
  });
});
