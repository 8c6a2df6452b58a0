/** An import reads every record and number of a file, or says aloud that it has not. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

async function importing(content: string | object, mapping?: object, ...words: string[]) {
  const path = join(await temporaryDirectory(), 'mapping.json');
  if (mapping !== undefined) await writeFile(path, JSON.stringify(mapping));
  const stdin = `${typeof content === 'string' ? content : JSON.stringify(content)}\n`;
  const options = [...(mapping === undefined ? [] : ['--mapping', path]), ...words];
  const { exitCode, stdout, stderr, client } = await run(['import', '-', ...options], { stdin });
  return { exitCode, printed: (stdout + stderr).replace(/\s+/g, ' '), events: client.log };
}

const RECEIPTS = {
  customerId: 'Customer',
  currency: 'EUR',
  events: [
    {
      type: 'order-placed',
      key: 'order-{Receipt}',
      data: { orderId: 'Receipt', itemCount: { value: 1 }, total: { amount: 'Total' } },
    },
  ],
};
const HEADER = 'Receipt,Customer,Total';
const receipt = (number: number, Total: string) => ({
  Receipt: `R-${number}`,
  Customer: `c-${number}`,
  Total,
});

describe('white space between digits', () => {
  const forms = (total: string) => [`${HEADER}\nR-1,c-1,"${total}"`, [receipt(1, total)]];

  it.each([
    ['1 250', 1250_00],
    ['1 25 000', 125_000_00],
    ['1\u202f250\u202f000,50 €', 1_250_000_50],
    ["1'250.-", 1250_00],
  ])('separates the thousands of %j', async (total, amountMinor) => {
    for (const content of forms(total)) {
      const { events } = await importing(
        content,
        RECEIPTS,
        '--decimal',
        total.includes(',') ? 'comma' : 'point',
      );
      expect(events).toMatchObject([{ data: { total: { amountMinor } } }]);
    }
  });

  it.each(['40\n125', '4 5', '40\t125', '1900 250', '1 250 4', '10.00 20', '40, 125', '0 250'])(
    'separates the numbers in %j, so the line is bad',
    async (total) => {
      for (const content of forms(total))
        expect(await importing(content, RECEIPTS)).toMatchObject({
          exitCode: 2,
          printed: expect.stringContaining('has several numbers'),
          events: [],
        });
    },
  );

  async function orderWith(cells: string) {
    const header =
      'Order Number,Order Status,Order Date,Email (Billing),Order Total Amount,Item Name,Quantity (- Refund),Item Cost';
    const row = `701,Completed,2026-03-02 10:00,ida@example.com,2400,${cells}`;
    const { events, printed } = await importing(`${header}\n${row}`, undefined, '--currency', 'SEK');
    return { printed, order: events.find(({ type }) => type === 'order-placed')?.data };
  }

  it("separates the items of WooCommerce's order", async () => {
    expect((await orderWith('"Teapot\nCup","1\n2","1900\n250"')).order).toMatchObject({
      itemCount: 3,
      items: [
        { name: 'Teapot', quantity: 1, price: { amountMinor: 1900_00 } },
        { name: 'Cup', quantity: 2, price: { amountMinor: 250_00 } },
      ],
    });
  });

  it('gives no item a price from a cell with too few lines', async () => {
    const { order, printed } = await orderWith('"Teapot\nCup","1\n2",1900');
    expect(Object(order).items).toEqual([
      { name: 'Teapot', quantity: 1 },
      { name: 'Cup', quantity: 2 },
    ]);
    expect(printed).toContain('column "Item Cost" must have 2 lines');
  });
});

describe("a vendor's other table", () => {
  const stripe = (id: string, status: string) =>
    `id,Customer Email,Currency,Amount,Status,Created (UTC)\n${id},kai@example.com,eur,12.00,${status},2026-01-05 09:00`;
  const order = {
    number: '7',
    status: 'active',
    date_created: '2026-01-05',
    total: '5',
    currency: 'EUR',
    billing: { email: 'kai@example.com' },
  };

  it.each([
    [stripe('sub_1Example0001', 'active'), /list of subscriptions.*--mapping.*--traits/],
    [stripe('re_1Example0001', 'succeeded'), /list of refunds.*Import the payments/],
    [stripe('in_1Example0001', 'paid'), /list of invoices/],
    [[{ ...order, billing_period: 'month', next_payment_date_gmt: '' }], /list of subscriptions/],
    [
      'Record ID,Ticket name,Create Date,Email,First Name\n1,Help,2026-01-05,kai@example.com,Kai',
      /unknown kind of table/,
    ],
  ])('is refused: %j', async (content, message) => {
    expect(await importing(content)).toMatchObject({
      exitCode: 2,
      printed: expect.stringMatching(message),
      events: [],
    });
  });

  it.each(['ch_1Example0001', 'py_1Example0001', 'txn_1042'])(
    'is not assumed for the payment %s',
    async (id) => {
      expect((await importing(stripe(id, 'Paid'))).printed).toContain('paid EUR 12.00');
    },
  );

  it('with only drafts ends with 1', async () => {
    const drafts =
      'Name,Email,Created at,Total,Currency,Lineitem quantity,Status\n#D4,kai@example.com,2026-01-05,5,EUR,1,open';
    expect(await importing(drafts)).toMatchObject({ exitCode: 1, events: [] });
  });
});

describe('records that are grouped under names', () => {
  const DUMP = {
    customerId: 'stream',
    revision: 'number',
    aggregate: 'activity',
    events: [{ type: '{kind}', key: '{stream}-{number}', data: 'payload' }],
  };
  const stream = (name: string, count: number) =>
    Array.from({ length: count }, (_, number) => ({ stream: name, kind: 'Opened', payload: {}, number }));

  it.each([
    [{ 'cart-1': stream('cart-1', 2), 'cart-2': stream('cart-2', 1), 'cart-3': stream('cart-3', 1) }, 4],
    [{ none: [], links: [{ rel: 'next' }], a: stream('cart-1', 1), old: { b: stream('cart-2', 2) } }, 3],
    [{ 'cart-1': stream('cart-1', 1200), 'cart-2': stream('cart-2', 1) }, 1201],
  ])('are all read from a dump (%#)', async (dump, count) => {
    const { exitCode, events } = await importing(dump, DUMP);
    expect([exitCode, events.length]).toEqual([0, count]);
  });

  it('are all read if they repeat the name', async () => {
    const { exitCode, events } = await importing(
      { 'c-1': [receipt(1, '5')], 'c-2': [receipt(2, '6')] },
      RECEIPTS,
    );
    expect([exitCode, events.length]).toEqual([0, 2]);
  });
});

describe('an import ends with 1, and counts', () => {
  const cancelled = [2, 3].map((number) => ({ ...receipt(number, '6'), state: 'cancelled' }));
  const customer = (id: number) => ({ id, email: `c${id}@example.com`, date_created: '2026-01-05' });

  it.each([
    ['a list whose name the mapping cannot read', { paid: [receipt(1, '5')], cancelled }, RECEIPTS],
    [
      'a list beside that of a ready mapping',
      { customers: [customer(1)], archived: [2, 3].map(customer) },
      undefined,
    ],
    ['rows above the header', `Sales 2026,,\nR-2,c-2,6\nR-3,c-3,6\n${HEADER}\nR-1,c-1,5`, RECEIPTS],
  ])('%s', async (_, content, mapping) => {
    expect(await importing(content, mapping)).toMatchObject({
      exitCode: 1,
      printed: expect.stringContaining('3 read = 1 used + 2 left out'),
      events: [expect.anything()],
    });
  });

  it('rows of which none has a customer', async () => {
    expect(await importing(`${HEADER}\nR-1,,5`, RECEIPTS)).toMatchObject({
      exitCode: 1,
      printed: expect.stringContaining('1 row without a customer'),
    });
  });
});
