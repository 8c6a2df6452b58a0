import { describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';

async function importing(records: readonly (object | string)[], ...words: string[]) {
  const stdin = records
    .map((record) => `${typeof record === 'string' ? record : JSON.stringify(record)}\n`)
    .join('');
  const { exitCode, stdout, stderr, client } = await run(['import', '-', ...words], { stdin });
  const sumOf = (...types: string[]) =>
    client.log
      .filter(({ type }) => types.includes(type))
      .reduce((sum, { data }) => sum + Object(data).amount.amountMinor, 0);
  return {
    exitCode,
    printed: (stdout + stderr).replace(/\s+/g, ' '),
    log: client.log,
    paid: sumOf('payment-received', 'payment-corrected'),
    refunded: sumOf('payment-refunded', 'refund-corrected'),
  };
}

const CUSTOMER = { email: 'al@shop.test', verified_email: true };

describe("an API's answer", () => {
  it('of HubSpot has contacts with their opt-outs, and may have a next page', async () => {
    const properties = {
      email: 'al@shop.test',
      lastname: 'Berg',
      createdate: '2025-01-01',
      hs_email_optout: 'true',
    };
    const { log, printed } = await importing([
      { results: [{ id: '9', properties }], paging: { next: { after: '9' } } },
    ]);
    expect(log).toMatchObject([
      { data: { name: 'Berg' }, metadata: { customerNumber: '9' } },
      { type: 'consent-withdrawn' },
    ]);
    expect(printed).toContain('Import the next pages');
  });

  it('of GraphQL warns if its last page has a next one', async () => {
    const page = (hasNextPage: boolean) => ({
      data: { customers: { nodes: [CUSTOMER], pageInfo: { hasNextPage, hasPreviousPage: true } } },
    });
    expect((await importing([page(true)])).printed).toContain('"hasNextPage": true');
    expect((await importing([page(true), page(false)])).printed).not.toContain('next pages');
  });

  it.each([
    [
      [
        {
          name: '#1',
          email: 'al@shop.test',
          created_at: '2025-01-01',
          financial_status: 'paid',
          currency: 'EUR',
        },
      ],
      'shopify-orders, it lacks "Total" or "total_price"',
    ],
    [['Record ID,Email,First Name', '1,al@shop.test,Al'], 'hubspot-contacts, it lacks "Create Date"'],
  ])('is told which field it lacks: %j', async (records, reason) => {
    expect((await importing(records)).printed).toContain(reason);
  });
});

describe("a log of Stripe's events", () => {
  const event = (type: string, created: number, object: object) => ({
    id: `evt_${created}`,
    object: 'event',
    type,
    created: 1_750_000_000 + created,
    data: { object },
  });
  const payment = {
    created: 1_750_000_000,
    amount: 900,
    currency: 'eur',
    status: 'succeeded',
    receipt_email: 'al@shop.test',
  };
  const charge = {
    ...payment,
    id: 'ch_1',
    object: 'charge',
    payment_intent: 'pi_1',
    amount_refunded: 0,
    payment_method_details: { type: 'card' },
  };
  const events = [
    event('invoice.paid', 1, { ...payment, id: 'in_1', object: 'invoice' }),
    event('charge.succeeded', 2, charge),
    event('payment_intent.succeeded', 3, {
      ...payment,
      id: 'pi_1',
      object: 'payment_intent',
      latest_charge: 'ch_1',
    }),
    event('charge.refunded', 4, { ...charge, amount_refunded: 200 }),
    event('charge.refunded', 5, { ...charge, amount_refunded: 300 }),
  ];

  it.each([
    ['oldest', events],
    ['newest', events.toReversed()],
  ])('counts a charge once, with the %s event first', async (_, log) => {
    const result = await importing(log);
    expect(result, result.printed).toMatchObject({ exitCode: 0, paid: 900, refunded: 300 });
    expect(result.printed).toContain('1 row with Stripe\'s event "invoice.paid"');
  });
});

it.each([
  ['€25.00 €0.00', 2500, 2500],
  ['1 025,00 € 1 020,50 €', 102_500, 450],
])("reads %s in WooCommerce's Analytics as a total and its rest", async (cell, paid, refunded) => {
  const lines = [
    'Date,Order #,N. Revenue (formatted),Status,Customer',
    `2025-01-01,5,"${cell}",completed,Al`,
  ];
  expect(await importing(lines, '--customer-id', 'Customer')).toMatchObject({ exitCode: 0, paid, refunded });
});

describe('what nothing has read', () => {
  it.each([
    [{ email_marketing_consent: { answer: 'no' } }, 'email_marketing_consent.answer (no)'],
    [{ preferences: [{ smsOptIn: 0 }] }, 'preferences.smsOptIn (0)'],
    [{ credits: [{ amount: 5 }, { amount: 0 }] }, 'credits.amount (5)'],
    [
      {
        metafields: [
          { key: 'newsletter', value: 'no' },
          { key: 'size', value: 'M' },
        ],
      },
      'metafields.value[newsletter] (no)',
    ],
    [Object.fromEntries(Array.from({ length: 30 }, (_, at) => [`fee_${at}`, 1])), 'fee_29'],
    [{ accepts_marketing: 'perhaps' }, 'unknown answer in column "accepts_marketing"'],
  ])('is named: case %#', async (fields, words) => {
    expect((await importing([{ ...CUSTOMER, ...fields }])).printed).toContain(words);
  });
});
