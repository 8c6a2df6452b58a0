/** What shops and spreadsheets put into their files, beyond what their documentation shows. */
import { describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';

async function importing(lines: readonly string[], ...words: string[]) {
  const stdin = `${lines.join('\n')}\n`;
  const { exitCode, stdout, stderr, client } = await run(['import', '-', ...words], { stdin });
  return { exitCode, printed: (stdout + stderr).replace(/\s+/g, ' '), log: client.log };
}

describe("a refund's row in WooCommerce's Analytics report", () => {
  const header = 'Date,Order #,N. Revenue (formatted),Status,Customer,Product(s),Items sold,Net Sales';
  const order = '2026-05-04 09:00:00,71,£50.00 £30.00,completed,Pia Roth,5× Cup,5,45';
  const refund = "2026-06-09 10:00:00,71,£50.00 £30.00,completed,Pia Roth,-2× Cup,'-2,'-18";
  const ofShipping = '2026-06-09 10:00:00,71,£50.00 £30.00,completed,Pia Roth,,0,0';
  const other = '2026-05-20 12:00:00,72,£9.00,completed,Uwe Sand,1× Jar,1,9';
  const read = (rows: readonly string[]) => importing([header, ...rows], '--customer-id', 'Customer');
  const ofPia = ({ log }: Awaited<ReturnType<typeof read>>) =>
    log
      .filter(({ customerId }) => customerId === 'Pia Roth')
      .map(({ type, occurredAt, data }) => [type, occurredAt.toISOString().slice(0, 10), data]);
  const refunded = [
    'payment-refunded',
    '2026-06-09',
    { orderId: '71', amount: { amountMinor: 2000, currency: 'GBP' } },
  ];

  it.each([
    ['newest first', [refund, other, order]],
    ['oldest first', [order, other, refund]],
    ['next to the order', [refund, order]],
    ['for shipping alone', [ofShipping, other, order]],
    ['beside a later one', [refund.replace('06-09', '06-20'), other, refund, order]],
    ['in two joined reports', [refund, other, order, refund, other, order]],
  ])('dates the refund and not the order: %s', async (_, rows) => {
    expect(ofPia(await read(rows))).toEqual([
      [
        'order-placed',
        '2026-05-04',
        expect.objectContaining({ itemCount: 5, items: [{ name: 'Cup', quantity: 5 }] }),
      ],
      ['payment-received', '2026-05-04', expect.anything()],
      refunded,
    ]);
  });

  it('is no order if the order was placed before the period of the report', async () => {
    const imported = await read([refund, other]);
    expect(ofPia(imported)).toEqual([refunded]);
    expect(imported.printed).toContain('only the refund of 1 order');
  });

  it("does not double a guest's order in what is left out", async () => {
    const { printed } = await read([refund, other, order].map((row) => row.replace('Pia Roth', '')));
    expect(printed).toContain('(first in line 2), placed GBP 50.00, paid GBP 50.00, refunded GBP 20.00');
  });
});

describe('an id that lost its digits in a spreadsheet', () => {
  const orders = 'Name,Email,Financial Status,Currency,Total,Created at,Billing Phone,Phone';
  const order = '#7,,paid,USD,5,2026-02-01T10:00:00Z';
  const customers = 'Customer ID,Email,Total Orders,Phone,Default Address Phone';

  it.each([
    [[orders, `${order},202 555 0142,1.20256E+10`], '2025550142', 'phone'],
    [[customers, "8.00123E+12,,1,'+12025550143,"], '+12025550143', 'customerNumber'],
    [[customers, '"8,00123E+12",,1,1.20256E+10,202 555 0144'], '2025550144', 'phone'],
    [[customers, '#REF!,,1,202 555 0145,'], '2025550145', 'customerNumber'],
  ])('yields to the intact number of another column: %j', async (lines, customerId, field) => {
    const { exitCode, printed, log } = await importing(lines);
    expect([exitCode, ...new Set(log.map((event) => event.customerId))]).toEqual([0, customerId]);
    expect(printed).toContain(`1 unusable value of "${field}" left out`);
    expect(JSON.stringify(log.map(({ data, metadata }) => [data, metadata]))).not.toMatch(/E\+|#REF/);
  });

  it.each([
    ['no other cell is intact', [orders, `${order},1.20256E+10,1.20256E+10`], []],
    [
      'the user has chosen its column',
      [customers, '8.00123E+12,,1,202 555 0146,'],
      ['--customer-id', 'Customer ID'],
    ],
  ])('stops the import if %s', async (_, lines, words) => {
    expect(await importing(lines, ...words)).toMatchObject({
      exitCode: 2,
      printed: expect.stringContaining('lost its last digits'),
    });
  });
});
