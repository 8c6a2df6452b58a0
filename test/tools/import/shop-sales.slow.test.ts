import { describe, expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import type { Money } from '../../../src/core/shop/customer-events.js';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';

async function importing(content: string | object, words: readonly string[] = [], client = new FakeClient()) {
  const stdin = `${typeof content === 'string' ? content : JSON.stringify(content)}\n`;
  const { exitCode, stdout, stderr } = await run(['import', '-', ...words], { stdin, client });
  const sales = client.log
    .filter(({ type }) => /^(?:order|payment)-/.test(type))
    .map((event) => ({ ...event, data: event.data as { total?: Money; amount?: Money; items?: object[] } }));
  /** Like `placed 500, received 500`. */
  const money = sales
    .map(({ type, data }) => `${type.split('-')[1]} ${(data.total ?? data.amount)?.amountMinor}`)
    .join(', ');
  return { exitCode, printed: (stdout + stderr).replace(/\s+/g, ' '), sales, money, client };
}

const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });

describe('orders of Shopify', () => {
  const header =
    'Name,Email,Created at,Currency,Total,Financial Status,Refunded Amount,Outstanding Balance,Lineitem quantity,Lineitem name,Lineitem sku,Lineitem price';
  const row = (facts: string, name = '#9', email = 'kim@example.org') =>
    `${name},${email},2024-04-01 10:00:00 +0200,EUR,50.00,${facts},2,Kite,K-1,20.00`;
  const secondItem = '#9,kim@example.org,,,,,,,1,Line,,10.00';
  const order = {
    name: '#9',
    email: 'kim@example.org',
    created_at: '2024-04-01T10:00:00+02:00',
    currency: 'EUR',
    total_price: '50.00',
    financial_status: 'partially_refunded',
    line_items: [
      {
        quantity: 2,
        name: 'Kite',
        sku: 'K-1',
        price: '20.00',
        tax_lines: [{ price: '1.00' }, { price: '2.00' }],
      },
      { quantity: 1, name: 'Line', sku: null, price: '10.00' },
    ],
  };
  const refund = (amount: string, status = 'success', currency = 'EUR') => ({
    kind: 'refund',
    status,
    amount,
    currency,
  });

  it.each([
    ['paid,0,0', 'placed 5000, received 5000'],
    ['partially_paid,0,35.00', 'placed 5000, received 1500'],
    ['partially_refunded,4.00,0', 'placed 5000, received 5000, refunded 400'],
    ['pending,0,20.00', 'placed 5000, received 3000'],
    ['paid,0,20.00', 'placed 3000, received 3000'],
    ['paid,0,50.00', 'placed 5000, received 5000'],
    ['paid,0,-5.00', 'placed 5000, received 5500'],
    ['refunded,30.00,20.00', 'placed 3000, received 3000, refunded 3000'],
    ['refunded,,20.00', 'placed 3000, received 3000, refunded 3000'],
    ['refunded,50.00,20.00', 'placed 5000, received 5000, refunded 5000'],
    ['authorized,42.00,8.00', 'placed 4200, received 4200, refunded 4200'],
    ['voided,0,0', 'placed 5000'],
    ['voided,0,45.00', 'placed 5000'],
    ['refunded,,', 'placed 5000, received 5000, refunded 5000'],
    ...['pending', 'authorized', 'voided', 'expired'].map((status) => [`${status},0,50.00`, 'placed 5000']),
  ])('take the payment from the status: %s', async (facts, money) => {
    expect(await importing(`${header}\n${row(facts!)}`)).toMatchObject({ exitCode: 0, money });
  });

  it.each([
    ['partially_paid,0,', 'no amount for that part'],
    ['paid,0,5.00', 'The balance was subtracted from the total'],
    ['paid,0,50.00', 'and an outstanding balance'],
    ['settled,0,0', 'an unknown status, such as "settled"'],
  ])('warn of what the file leaves open: %s', async (facts, warning) => {
    expect((await importing(`${header}\n${row(facts)}`)).printed).toContain(warning);
  });

  const unpaid = { ...order, financial_status: undefined };

  it.each([
    ['an abandoned checkout', `${header},Id\n${row(',,', '#27100000000042')},27100000000042`],
    ['an abandoned checkout', { ...unpaid, abandoned_checkout_url: 'https://shop.example/recover' }],
    ['a draft order', { ...unpaid, id: 4, admin_graphql_api_id: 'gid://shopify/DraftOrder/4' }],
    ['a draft order', `${header},Status\n${row(',,', '#D4')},invoice_sent`],
  ])('do not include %s', async (kind, content) => {
    const { printed, client } = await importing(content);
    expect(client.log).toEqual([]);
    expect(printed).toContain(`1 row with ${kind}`);
  });

  it.each([{ id: 9 }, { name: '#D4' }])('may resemble a checkout or a draft: %j', async (more) => {
    expect((await importing({ ...unpaid, ...more })).money).toBe('placed 5000');
  });

  it('are the same events from the table and from both APIs', async () => {
    const { client, sales } = await importing(
      [header, row('partially_refunded,7.00,0'), secondItem].join('\n'),
    );
    expect(sales[0]?.data.items).toEqual([
      { sku: 'K-1', name: 'Kite', quantity: 2, price: euros(2000) },
      { name: 'Line', quantity: 1, price: euros(1000) },
    ]);
    const refunds = [
      { transactions: [refund('1.00'), refund('9.00', 'failure'), refund('2.00')] },
      { transactions: [] },
      { transactions: [refund('4.00')] },
    ];
    const set = (amount: string) => ({ shopMoney: { amount, currencyCode: 'EUR' } });
    const node = {
      name: '#9',
      email: order.email,
      createdAt: order.created_at,
      displayFinancialStatus: 'PARTIALLY_REFUNDED',
      totalPriceSet: set('50.0'),
      totalRefundedSet: set('7.0'),
      lineItems: {
        edges: order.line_items.map(({ quantity, name, sku, price }) => ({
          node: { quantity, name, sku, originalUnitPriceSet: set(price) },
        })),
      },
    };
    for (const answer of [{ orders: [{ ...order, refunds }] }, { data: { orders: { edges: [{ node }] } } }]) {
      expect((await importing(answer)).sales.map(({ data }) => data)).toEqual(sales.map(({ data }) => data));
      expect(await importing(answer, [], client)).toMatchObject({ exitCode: 0, sales });
    }
  });

  it('come from a bulk operation without their items, and say so', async () => {
    const customer = { id: 'gid://shopify/Customer/7' };
    const lines = [
      { ...order, email: null, line_items: undefined, customer },
      { quantity: 2, __parentId: 'gid://shopify/Order/9' },
    ];
    const { exitCode, sales, printed } = await importing(
      lines.map((line) => JSON.stringify(line)).join('\n'),
    );
    expect([exitCode, sales[0]?.customerId]).toEqual([0, '7']);
    expect(printed).toContain('1 order came without line items');
  });

  it('are compared with the store although a busy node leaves a read unanswered', async () => {
    const { client } = await importing(`${header}\n${row('pending,0,0')}`);
    const read = vi.spyOn(client, 'read').mockImplementationOnce(() => {
      throw new RingfoldError('UNAVAILABLE', 'the node has not said anything');
    });
    const later = await importing(`${header}\n${row('paid,0,0')}`, [], client);
    expect(later).toMatchObject({ exitCode: 0, money: 'placed 5000, received 5000' });
    expect(read.mock.results[0]?.type).toBe('throw');
  });

  it('are left out if they are tests', async () => {
    const paid = { ...order, financial_status: 'paid' };
    const { exitCode, money, printed } = await importing([
      { ...paid, test: false },
      { ...paid, name: '#10', test: true },
    ]);
    expect([exitCode, money]).toEqual([0, 'placed 5000, received 5000']);
    expect(printed).toContain('with a test order');
  });

  it('convert a refund in the currency of the buyer', async () => {
    const refunds = [{ transactions: [refund('30.00', 'success', 'USD')] }];
    const total_price_set = { presentment_money: { amount: '60.00', currency_code: 'USD' } };
    const { money } = await importing([{ ...order, refunds, total_price_set }]);
    expect(money).toBe('placed 5000, received 5000, refunded 2500');
  });

  it('count a sale without a customer, and go on', async () => {
    const { exitCode, money, printed } = await importing(
      [header, row('paid,0,0', '#8', ''), row('pending,0,0')].join('\n'),
    );
    expect([exitCode, money]).toEqual([0, 'placed 5000']);
    expect(printed).toContain('1 row without a customer (first in line 2), placed EUR 50.00');
  });

  it('are gathered from a sorted table, but not added up over two joined exports', async () => {
    const other = row('pending,0,0', '#8', '');
    const sorted = await importing([header, secondItem, other, row('pending,0,0')].join('\n'));
    expect(sorted.sales).toMatchObject([{ data: { itemCount: 3 } }]);
    const joined = [
      row('pending,0,0'),
      secondItem,
      other,
      row('paid,0,0'),
      secondItem,
      other,
      row('paid,0,0'),
      secondItem,
    ];
    const { exitCode, sales, money } = await importing([header, ...joined].join('\n'));
    expect([exitCode, money]).toEqual([0, 'placed 5000, received 5000']);
    expect(sales[0]?.data).toMatchObject({ itemCount: 3 });
  });

  it('are stored with a warning if a refund in another currency has no rate', async () => {
    const refunds = [{ transactions: [refund('5.00', 'success', 'USD')] }];
    expect(await importing([{ ...order, refunds }])).toMatchObject({
      exitCode: 0,
      money: 'placed 5000, received 5000',
      printed: expect.stringContaining('in EUR had transactions in USD and no rate'),
    });
  });
});

describe('orders of WooCommerce', () => {
  const table = (status: string, method = 'card', names = '', cells = '') =>
    `order_number,order_date,status,order_total,order_currency,payment_method,billing_email${names}\n` +
    `31,2024-04-01 10:00,${status},30.00,EUR,${method},lou@example.org${cells}`;

  it.each([
    ['wc-completed', 'cod', 'placed 3000, received 3000'],
    ['In Bearbeitung', 'card', 'placed 3000, received 3000'],
    ['processing', 'Cash on delivery', 'placed 3000'],
    ['on-hold', 'bacs', 'placed 3000'],
    ['cancelled', 'card', 'placed 3000, cancelled 3000'],
    ['refunded', 'card', 'placed 3000, received 3000, refunded 3000'],
    ['failed', 'card', ''],
  ])('take the payment from the status: %s, %s', async (status, method, money) => {
    expect(await importing(table(status, method))).toMatchObject({ exitCode: 0, money });
  });

  it.each([
    ['2024-04-01 10:05', 'placed 3000, received 3000'],
    ['', 'placed 3000'],
  ])('warn of a deposit, paid at "%s"', async (paidAt, money) => {
    expect(await importing(table('wc-partially-paid', 'card', ',paid_date', `,${paidAt}`))).toMatchObject({
      money,
      printed: expect.stringContaining('the paid part is unknown'),
    });
  });

  it.each([
    [
      ',line_item_1,line_item_2',
      ',name:Tea: green|sku:T|quantity:3|total:10.00,name:Pot|quantity:1|total:20',
    ],
    [',line_items', ',name:Tea: green|sku:T|quantity:3|total:10.00;name:Pot|quantity:1|total:20'],
    [
      [1, 2]
        .flatMap((at) => ['Name', 'SKU', 'Quantity', 'Total'].map((name) => `,Product Item ${at} ${name}`))
        .join(''),
      ',Tea: green,T,3,10.00,Pot,,1,20',
    ],
  ])('have their items from the columns %s', async (names, cells) => {
    expect((await importing(table('pending', '', names, cells))).sales[0]?.data).toMatchObject({
      itemCount: 4,
      items: [
        { sku: 'T', name: 'Tea: green', quantity: 3, price: euros(333.3333) },
        { name: 'Pot', quantity: 1, price: euros(2000) },
      ],
    });
  });

  it('add up the refunds in a cell', async () => {
    const refunds =
      ',amount:2.50|reason:late; wet|date:2024-04-03 08:00:00;amount:2.50|reason:|date:2024-04-02 08:00:00';
    const { money } = await importing(table('completed', 'card', ',refund_items', refunds));
    expect(money).toBe('placed 3000, received 3000, refunded 500');
  });

  it('read a plain amount of refunds, with either sign', async () => {
    expect((await importing(table('completed', 'card', ',Refunds', ',-4.00'))).money).toContain(
      'refunded 400',
    );
  });

  it('come from the API with equal refunds, times in UTC, and guests', async () => {
    const order = (number: string, customer_id: number) => ({
      number,
      customer_id,
      status: 'completed',
      currency: 'EUR',
      total: '30.00',
      billing: { email: '' },
      date_created: '2024-04-01T19:00:00',
      date_created_gmt: '2024-04-01T10:00:00',
      line_items: [{ name: 'Tea', quantity: 3, price: 3.3333333333333335 }],
      refunds: [{ total: '-2.00' }, { total: '-2.00' }],
    });
    const { money, sales, printed } = await importing(
      [order('1', 0), order('2', 14)],
      ['--time-zone', 'Asia/Tokyo'],
    );
    expect(money).toBe('placed 3000, received 3000, refunded 400');
    expect(sales[0]).toMatchObject({ customerId: '14', occurredAt: new Date('2024-04-01T10:00:00Z') });
    expect(printed).toContain('1 row without a customer');
  });

  it('need a decision when the report has names only', async () => {
    const report =
      'Date,Order #,N. Revenue (formatted),Status,Customer,Product(s),Items sold\n2024-04-01 10:00:00,5,£9.50,completed,Lou Orr,"2× Tea, green, 1× Pot",3';
    const { exitCode, printed } = await importing(report);
    expect(exitCode).toBe(2);
    expect(printed).toContain('only the names of customers');
    expect((await importing(report, ['--customer-id', 'Customer'])).sales[0]?.data).toMatchObject({
      total: { amountMinor: 950, currency: 'GBP' },
      items: [
        { name: 'Tea, green', quantity: 2 },
        { name: 'Pot', quantity: 1 },
      ],
    });
  });

  it('are not taken for customers when their columns are unknown', async () => {
    const { exitCode, printed } = await importing(
      'Invoice No,Date Created,Email,Gross\n1,2024-04-01,lou@example.org,5.00',
    );
    expect(exitCode).toBe(2);
    expect(printed).toContain('unknown kind of table');
  });

  it.each([
    ['JSON', ',line_items', ',"[{""name"":""Tea"",""quantity"":3}]"'],
    ['plain text', ',line_items,quantity', ',Tea,3'],
  ])('count their items if line_items is %s', async (_, names, cells) => {
    expect((await importing(table('pending', '', names, cells))).sales[0]?.data).toMatchObject({
      itemCount: 3,
    });
  });

  it('are refused if a refund has no amount', async () => {
    expect(await importing(table('completed', 'card', ',refunds', ',reason:broken'))).toMatchObject({
      exitCode: 2,
      money: '',
      printed: expect.stringContaining('is no list of refunds'),
    });
  });
});

describe('payments from the dashboard of Stripe', () => {
  const table = (facts: string, mode = 'Live') =>
    'id,Created (UTC),Amount,Currency,Status,Customer Email,Mode,Dispute Date (UTC),Amount Refunded,Disputed Amount,Dispute Status\n' +
    `ch_1,2024-04-01 10:00,12.00,eur,Paid,max@example.org,${mode},2024-05-06 07:00,${facts}`;

  it.each([
    ['0,12.00,lost', 'received 1200, refunded 1200'],
    ['0,,lost', 'received 1200, refunded 1200'],
    ['2.00,5.00,lost', 'received 1200, refunded 700'],
    ['2.00,12.00,lost', 'received 1200, refunded 1200'],
    ['0,12.00,won', 'received 1200'],
    ['0,12.00,under_review', 'received 1200'],
  ])('count only a lost dispute as refunded: %s', async (facts, money) => {
    const imported = await importing(table(facts));
    expect(imported).toMatchObject({ exitCode: 0, money });
    expect(imported.printed.includes('outcome is not in the file')).toBe(facts.endsWith('review'));
  });

  it('date that refund by the dispute', async () => {
    const { sales } = await importing(table('0,12.00,lost'));
    expect(sales[1]?.occurredAt).toEqual(new Date('2024-05-06T07:00Z'));
  });

  it.each([
    ['Test', ''],
    ['Live', 'received 1200'],
  ])('leave out only test mode: %s', async (mode, money) => {
    const imported = await importing(table('0,,', mode));
    expect(imported).toMatchObject({ exitCode: 0, money });
    expect(imported.printed.includes('with a test charge')).toBe(mode === 'Test');
  });
});

describe('payments from the API of Stripe', () => {
  const charge = (more = {}) => ({
    id: 'ch_1',
    object: 'charge',
    amount: 1200,
    currency: 'eur',
    created: 1_711_965_600,
    status: 'succeeded',
    captured: true,
    billing_details: { email: 'max@example.org' },
    ...more,
  });
  const intent = (latest_charge: unknown) => ({
    ...charge({ id: 'pi_1', object: 'payment_intent', receipt_email: 'max@example.org' }),
    amount_received: 1200,
    latest_charge,
  });
  const list = (...data: object[]) => ({ object: 'list', data });

  it('count a disputed charge with a warning', async () => {
    expect(await importing(list(charge({ disputed: true })))).toMatchObject({
      money: 'received 1200',
      printed: expect.stringContaining('outcome is not in the file'),
    });
  });

  const customer = { id: 'cus_1', object: 'customer', created: 1_711_965_600, delinquent: false };

  it.each([
    ['charge', charge({ livemode: false })],
    ['charge', intent(charge({ livemode: false }))],
    ['customer', { ...customer, email: 'max@example.org', livemode: false }],
  ])('leave out a %s from test mode', async (kind, object) => {
    expect(await importing(list(object))).toMatchObject({
      exitCode: 0,
      money: '',
      printed: expect.stringContaining(`with a test ${kind}`),
    });
  });

  it.each<[object, string]>([
    [{}, 'received 1200'],
    [{ currency: 'jpy' }, 'received 1200'],
    [{ currency: 'kwd' }, 'received 1200'],
    [{ currency: 'huf' }, 'received 1200'],
    [{ currency: 'isk' }, 'received 12'],
    [{ currency: 'mga' }, 'received 120000'],
    [{ amount_refunded: 200 }, 'received 1200, refunded 200'],
    [{ amount_captured: 900 }, 'received 900'],
    [{ amount_captured: 900, amount_refunded: 300 }, 'received 900'],
    [{ dispute: { status: 'lost', amount: 500, created: 1_714_000_000 } }, 'received 1200, refunded 500'],
    [{ captured: false }, ''],
    [{ status: 'failed' }, ''],
    [{ id: '' }, ''],
  ])('are in its minor units, and only what was captured: %j', async (more, money) => {
    expect(await importing(list(charge(more)))).toMatchObject({ exitCode: 0, money });
  });

  it('count once, whichever list has them', async () => {
    const { client, sales } = await importing(
      'id,Created date (UTC),Amount,Amount Refunded,Currency,Status,Customer Email\nch_1,2024-04-01 10:00:00,12.00,2.00,eur,Paid,max@example.org',
    );
    const refunded = charge({ amount_refunded: 200 });
    const refund = (id: string) => ({ id, object: 'refund', amount: 100, charge: refunded });
    for (const answer of [
      list(refunded),
      list(intent('ch_1')),
      list(intent(refunded)),
      list(refund('re_1'), refund('re_2')),
    ]) {
      expect(await importing(answer, [], client)).toMatchObject({ exitCode: 0, sales });
      expect((await importing(answer)).sales[0]).toMatchObject({
        occurredAt: sales[0]?.occurredAt,
        data: sales[0]?.data,
      });
    }
  });

  it.each([
    ['refund', 'Import the charges, which include their refunds'],
    ['payout', `Stripe's object "payout" and no payment`],
  ])('are not made of a %s', async (object, message) => {
    const { exitCode, printed } = await importing(list(charge({ object })));
    expect(exitCode).toBe(2);
    expect(printed).toContain(message);
  });

  it('are refused without an amount', async () => {
    expect(await importing([charge(), charge({ id: 'ch_2', amount: null })])).toMatchObject({
      exitCode: 2,
      money: 'received 1200',
      printed: expect.stringContaining('it has no amount'),
    });
  });
});
