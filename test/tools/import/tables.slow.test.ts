import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { TableRecords } from '../../../src/tools/import/read/table/table-records.js';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

async function importing(
  text: string | Uint8Array,
  words: readonly string[] = [],
  client = new FakeClient(),
) {
  const directory = await temporaryDirectory();
  const path = join(directory, 'export.csv');
  await writeFile(path, text);
  return { ...(await run(['import', path, ...words], { client })), directory };
}

const ordersIn = ({ log }: FakeClient) =>
  log
    .filter(({ type }) => type === 'order-placed')
    .map(({ customerId, data, occurredAt }) => {
      const { orderId, itemCount, total } = data as {
        orderId: string;
        itemCount: number;
        total: { amountMinor: number; currency: string };
      };
      return [
        customerId,
        orderId,
        itemCount,
        `${total.currency} ${total.amountMinor}`,
        occurredAt.toISOString(),
      ];
    });

const HEADER = [
  'Name',
  'Email',
  'Created at',
  'Currency',
  'Total',
  'Lineitem quantity',
  'Lineitem name',
  'Notes',
];
const ROWS = [
  ['#77', 'Ugo@example.org', '2024-02-03 10:00:00 +0100', 'EUR', '2310.40', '1', 'Lamp, small', 'call "Ugo"'],
  ['#77', 'Ugo@example.org', '', '', '', '4', 'Bulb', ''],
  ['#78', 'pia@example.org', '2024-02-04 10:00:00 +0100', 'JPY', '800', '2', 'Tea', 'two\nlines'],
];
const EXPECTED = [
  ['ugo@example.org', '#77', 5, 'EUR 231040', '2024-02-03T09:00:00.000Z'],
  ['pia@example.org', '#78', 2, 'JPY 800', '2024-02-04T09:00:00.000Z'],
];

const quoted = (cell: string, separator: string) =>
  cell.includes(separator) || /["\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
const table = (separator = ',', rows = [HEADER, ...ROWS]) =>
  rows.map((row) => `${row.map((cell) => quoted(cell, separator)).join(separator)}\n`).join('');

describe('the same table', () => {
  const text = table();
  it.each<[string, string | Uint8Array]>([
    ['commas', text],
    ['semicolons', table(';')],
    ['tabs', table('\t')],
    ['pipes', table('|')],
    ['the line that tells Excel the separator', `sep=;\r\n${table(';').replaceAll('\n', '\r\n')}`],
    ['CRLF', text.replaceAll('\n', '\r\n')],
    ['CR', text.replaceAll('\n', '\r')],
    ['UTF-16 with tabs, as Excel saves Unicode text', Buffer.from(`\ufeff${table('\t')}`, 'utf16le')],
    [
      'every cell in quotes',
      [HEADER, ...ROWS]
        .map((row) => `${row.map((cell) => `"${cell.replaceAll('"', '""')}"`).join(',')}\n`)
        .join(''),
    ],
    [
      'spaces after separators',
      text
        .replace('#77,Ugo@example.org,', '#77, Ugo@example.org, ')
        .replace(',"Lamp, small",', ', "Lamp, small" ,'),
    ],
    ['a title above', `Orders of February\n\n${text}`],
    ['empty rows', text.replace('#78', '\n,,,,,,,\n#78')],
    [
      'an empty column at the end',
      table(
        ',',
        [HEADER, ...ROWS].map((row) => [...row, '']),
      ),
    ],
    ['other case in the header', text.replace(HEADER.join(','), HEADER.join(',').toUpperCase())],
    [
      'columns in another order',
      table(
        ',',
        [HEADER, ...ROWS].map((row) => row.toReversed()),
      ),
    ],
    ['cells left out at the end', text.replace(',Bulb,\n', ',Bulb\n')],
    [
      'a decimal comma',
      table(
        ';',
        [HEADER, ...ROWS].map((row) => row.map((cell) => cell.replace('2310.40', '2.310,40'))),
      ),
    ],
  ])('gives the same orders with %s', async (_, content) => {
    const { exitCode, stderr, client } = await importing(content);
    expect(stderr).toBe('');
    expect(exitCode).toBe(0);
    expect(ordersIn(client)).toEqual(EXPECTED);
    expect((await importing(content, [], client)).stdout).toContain(' 0 events imported, ');
  });

  it('is read from a code fence, which is no row', async () => {
    const { stdout, client } = await importing(`\`\`\`csv\n${table()}\`\`\`\n`, ['--json']);
    expect(ordersIn(client).sort()).toEqual(EXPECTED.toSorted());
    expect(JSON.parse(stdout).reconciliation.rows).toMatchObject({ read: 3, used: 3 });
  });
});

const orders = (id: string) =>
  `order_number,order_date,status,order_total,order_currency,billing_email\n${id},2024-05-06,completed,5.00,EUR,k@example.org\n`;

describe('a table with faults', () => {
  const faulty = table()
    .replace('JPY,800', 'JPY,eight')
    .concat('#79,eva@example.org,2024-02-05,EUR,"9.00,1,Vase,\n');

  it('keeps the refused rows in a file that can be corrected and imported', async () => {
    const { exitCode, stderr, client, directory } = await importing(faulty, ['--keep-going']);
    expect(exitCode).toBe(1);
    expect(ordersIn(client)).toEqual(EXPECTED.slice(0, 1));
    expect(stderr).toContain('line 6: a quote in it is never closed');
    expect(stderr).toContain('line 4: column "Total": "eight" is no amount like 1,049.00 or 1.049,00');
    const path = join(directory, 'export.refused.csv');
    expect(stderr).toContain(`saved in ${path}. Correct that file and import it.`);
    const kept = await readFile(path, 'utf8');
    expect(kept.split('\n')[0]).toBe(HEADER.join(','));
    await writeFile(path, kept.replace('eight', '800').replace('"9.00', '9.00'));
    expect(await run(['import', path], { client })).toMatchObject({ exitCode: 0 });
    expect(ordersIn(client)).toHaveLength(3);
  });

  it('is imported all the same when refused rows cannot be kept', async () => {
    const { exitCode, stdout, stderr, client } = await importing(faulty, ['--refused', '/no/such/place.csv']);
    expect(exitCode).toBe(1);
    expect(stdout).toContain('2 bad lines');
    expect(stderr).toContain(
      'The bad lines could not be saved: /no/such/place.csv: there is no such directory',
    );
    expect(ordersIn(client)).toHaveLength(1);
  });

  it('counts a row as one bad line when several of its events conflict', async () => {
    const events = ['tagged', 'untagged'].map((type) => ({
      type,
      key: `${type}-{No}`,
      data: { tag: 'Tag' },
    }));
    const mapping = join(await temporaryDirectory(), 'tags.json');
    await writeFile(mapping, JSON.stringify({ customerId: 'Member', events }));
    const { client } = await importing('No,Member,Tag\n1,ugo,red\n', ['--mapping', mapping]);
    const changed = 'No,Member,Tag\n1,ugo,blue\n';

    const continued = await importing(changed, ['--mapping', mapping, '--keep-going'], client);
    expect(continued.stdout).toContain(' 1 bad line,');
    const stopped = await importing(changed, ['--mapping', mapping], client);
    expect(stopped).toMatchObject({ exitCode: 4, stdout: expect.stringContaining(' 1 bad line,') });
    expect(stopped.stderr).toContain('hint:  see `ringfold help import`');
  });

  it('reads an id that a spreadsheet has written as a number', async () => {
    expect(ordersIn((await importing(orders('6.01E+02'))).client)[0]?.[1]).toBe('601');
  });

  it('names the column of --customer-id that it does not have', async () => {
    const { exitCode, stderr } = await importing(table(), ['--customer-id', 'Buyer']);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(' needs the columns "Buyer"; its columns are ');
  });

  it('loses no row to a quote that is not closed', async () => {
    const first = ['#76', 'eva@example.org', '2024-02-02', 'EUR', '9.00', '1', 'Vase', 'call Eva'];
    const text = table(',', [HEADER, first, ...ROWS]).replace('call Eva', '"call Eva');
    const { client, stderr } = await importing(text, ['--keep-going']);
    expect(stderr).toContain('line 2: a quote in it is never closed');
    expect(ordersIn(client)).toEqual(EXPECTED);
  });

  it('refuses a record as a whole when one of its rows cannot be read', async () => {
    const { client, stderr } = await importing(table().replace('Bulb', 'Bulb,clear,E14'), ['--keep-going']);
    expect(stderr).toContain('line 2: line 3 belongs to it: it has 10 cells under 8 names of columns');
    expect(ordersIn(client)).toEqual(EXPECTED.slice(1));
  });

  it.each([
    [
      'totals below',
      table().concat('Total,,,,3110.40,7,,\n'),
      'line 6: it seems to hold totals and no record',
    ],
    ['a cell too many', table().replace('JPY,800', 'JPY,8,00'), 'it has 9 cells under 8 names of columns'],
    [
      'an id that a spreadsheet has shortened',
      orders('6.01E+12'),
      'column "order_number": "6.01E+12" lost its last digits',
    ],
    [
      'no column for customers',
      'order_number,order_date,status,order_total,order_currency,buyer\n1,2024-05-06,completed,5.00,EUR,ida\n',
      'no known column tells the customer: name it with --customer-id',
    ],
    [
      'a currency that there is not',
      table().replace('JPY', 'XQX'),
      'has the currency XQX, which there is not',
    ],
    [
      'unknown columns',
      'colour,size\nred,4\n',
      'its columns are colour, size. Describe them in a file for --mapping',
    ],
  ])('is told: %s', async (_, content, message) => {
    const { exitCode, stderr } = await importing(content);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(message);
  });

  it('is not refused for having only blank lines', async () => {
    expect(await importing('\n \n', ['--format', 'csv'])).toMatchObject({ exitCode: 0 });
  });

  it('keeps the lines of a row with too many cells together, also after an unclosed quote', () => {
    const lines = ['a,"b', 'c,d,"e', 'f"'].map((text, at) => ({ number: at + 1, text, terminated: true }));
    expect(new TableRecords(',', 2).add(lines).map(({ text }) => text)).toEqual(['a,"b', 'c,d,"e\nf"']);
  });

  it('is refused if it has too many columns', async () => {
    const { stderr } = await importing(`${HEADER}${',x'.repeat(16_385 - HEADER.length)}\n`);
    expect(stderr).toContain('it has more than 16384 columns');
  });

  it('has an unclosed quote if a cell goes on for more than 1 MiB', async () => {
    const row = ROWS[0]!.with(7, `a\n${'b'.repeat(2 ** 20)}\nc`);
    expect((await importing(table(',', [HEADER, row]))).stderr).toContain(
      'line 2: a quote in it is never closed',
    );
  });

  it('stores no order if a line is too long, because more rows of the order may follow', async () => {
    const { exitCode, stderr, client } = await importing(`${table()}#79,${'x'.repeat(6 * 2 ** 20)}\n`);
    expect([exitCode, client.log]).toEqual([2, []]);
    expect(stderr).toContain('line 6: ');
  });
});

describe('day and month', () => {
  const orders = (...dates: string[]) =>
    `order_number,order_date,status,order_total,order_currency,billing_email\n${dates
      .map((date, at) => `${at},${date},completed,5.00,EUR,k${at}@example.org\n`)
      .join('')}`;
  const daysIn = (client: FakeClient) => ordersIn(client).map(([, , , , at]) => String(at).slice(0, 10));

  it('are told apart by the whole file', async () => {
    expect(daysIn((await importing(orders('04/05/2024', '23/05/2024'))).client)).toEqual([
      '2024-05-04',
      '2024-05-23',
    ]);
    expect(daysIn((await importing(orders('04/05/2024', '05/23/2024'))).client)).toEqual([
      '2024-04-05',
      '2024-05-23',
    ]);
  });

  it('are asked for when the file does not tell', async () => {
    const { exitCode, stderr } = await importing(orders('04/05/2024'));
    expect(exitCode).toBe(2);
    expect(stderr).toContain(
      'column "order_date": "04/05/2024" can be read in two ways: say --dates day-first',
    );
    const { client } = await importing(orders('04/05/2024'), [
      '--dates',
      'day-first',
      '--time-zone',
      'Asia/Tokyo',
    ]);
    expect(ordersIn(client)[0]?.at(-1)).toBe('2024-05-03T15:00:00.000Z');
  });
});

describe('exports of shops and CRMs', () => {
  const typesOf = async (text: string) => {
    const { exitCode, client } = await importing(text);
    expect(exitCode).toBe(0);
    return client.log.map(({ customerId, type, data }) => [customerId, type, data]);
  };

  it('of Shopify’s customers', async () => {
    const header =
      'Customer ID,First Name,Last Name,Email,Accepts Email Marketing,Default Address Address1,Default Address City,Default Address Country Code,Default Address Zip,Total Orders,Tags';
    expect(
      await typesOf(`${header}\n'42,Ida,Moe,ida@example.org,yes,Gate 1,Bergen,NO,'0500,3,"B2B, New"\n`),
    ).toEqual([
      [
        'ida@example.org',
        'registered',
        {
          name: 'Ida Moe',
          email: 'ida@example.org',
          address: { street: 'Gate 1', city: 'Bergen', postalCode: '0500', country: 'NO' },
        },
      ],
      ['ida@example.org', 'consent-given', { purpose: 'email-marketing' }],
      ['ida@example.org', 'tagged', { tag: 'B2B' }],
      ['ida@example.org', 'tagged', { tag: 'New' }],
    ]);
  });

  it('of WooCommerce’s customers, by their whole or their two names', async () => {
    const report =
      'Name,Username,Last Active,Sign Up,Email,Orders,Total Spend,Country / Region,City,Postal Code\nIda Moe,ida,2024-05-07 08:00:00,2024-05-06 11:20:00,ida@example.org,3,90.50,NO,Bergen,0500\n';
    const parts =
      'user_email,user_registered,first_name,last_name\nida@example.org,2024-05-06 11:20:00,Ida,Moe\n';
    const contact = { name: 'Ida Moe', email: 'ida@example.org' };
    const address = { city: 'Bergen', postalCode: '0500', country: 'NO' };
    expect(await typesOf(report)).toEqual([['ida@example.org', 'registered', { ...contact, address }]]);
    expect(await typesOf(parts)).toEqual([['ida@example.org', 'registered', contact]]);
  });

  it('of WooCommerce’s orders, with the names that its most used export extension gives', async () => {
    const header =
      'Order Number,Order Status,Order Date,First Name (Billing),Last Name (Billing),Email (Billing),Order Total Amount,Order Currency,Quantity (- Refund)';
    const row = '81,Completed,2024-05-06 11:20,Ida,Moe,ida@example.org,90.50,NOK,';
    expect(await typesOf(`${header}\n${row}2\n${row}1\n`)).toEqual([
      ['ida@example.org', 'name-changed', { name: 'Ida Moe' }],
      ['ida@example.org', 'email-changed', { email: 'ida@example.org' }],
      [
        'ida@example.org',
        'order-placed',
        { orderId: '81', itemCount: 3, total: { amountMinor: 9050, currency: 'NOK' } },
      ],
      [
        'ida@example.org',
        'payment-received',
        { orderId: '81', amount: { amountMinor: 9050, currency: 'NOK' } },
      ],
    ]);
  });

  it('of WooCommerce’s refunds, with their payments where the file does not tell of them', async () => {
    const rows = (refunded: string, ...cells: string[]) =>
      `order_number,order_date,status,order_total,order_currency,billing_email${refunded}\n` +
      cells.map((cell) => `81,2024-05-06,${cell}\n`).join('');
    const amountsOf = async (text: string) =>
      (await typesOf(text))
        .filter(([, type]) => String(type).startsWith('payment'))
        .map(([, type, data]) => [type, (data as { amount: { amountMinor: number } }).amount.amountMinor]);
    expect(await amountsOf(rows('', 'refunded,9.00,EUR,ida@example.org'))).toEqual([
      ['payment-received', 900],
      ['payment-refunded', 900],
    ]);
    expect(await amountsOf(rows(',refunded_total', 'completed,9.00,EUR,ida@example.org,2.00'))).toEqual([
      ['payment-received', 900],
      ['payment-refunded', 200],
    ]);
    expect(await amountsOf(rows('', 'on-hold,9.00,EUR,ida@example.org'))).toEqual([]);
  });

  it('of Stripe’s payments', async () => {
    const header = 'id,Created date (UTC),Amount,Amount Refunded,Currency,Status,Customer ID,Customer Email';
    const rows = [
      'ch_9,2024-08-01 09:00:00,"1,200.00",200.00,gbp,Paid,cus_4,',
      'ch_8,2024-08-01 09:00:00,7.00,0.00,gbp,Failed,cus_4,',
    ];
    expect(await typesOf(`${header}\n${rows.join('\n')}\n`)).toEqual([
      ['cus_4', 'payment-received', { amount: { amountMinor: 120_000, currency: 'GBP' } }],
      ['cus_4', 'payment-refunded', { amount: { amountMinor: 20_000, currency: 'GBP' } }],
    ]);
  });

  it('of HubSpot’s contacts and deals', async () => {
    const contacts =
      'Record ID,First Name,Last Name,Email,Phone Number,Create Date,Country/Region,Lifecycle Stage\n51,Ida,Moe,ida@example.org,,2024-05-06 11:20,Norway,Customer\n';
    expect(await typesOf(contacts)).toEqual([
      [
        'ida@example.org',
        'registered',
        { name: 'Ida Moe', email: 'ida@example.org', address: { country: 'NO' } },
      ],
      ['ida@example.org', 'tagged', { tag: 'Customer' }],
    ]);
    const deals =
      'Record ID,Deal Name,Deal Stage,Close Date,Amount,Currency,Associated Contact\n7,Lamps,Closed Won,2024-05-06 11:20,90.5,NOK,Ida Moe (ida@example.org)\n8,More,Closed Lost,2024-05-06 11:20,1,NOK,Ida Moe (ida@example.org)\n';
    expect(await typesOf(deals)).toEqual([
      [
        'ida@example.org',
        'order-placed',
        {
          orderId: '7',
          itemCount: 1,
          total: { amountMinor: 9050, currency: 'NOK' },
          items: [{ name: 'Lamps', quantity: 1, price: { amountMinor: 9050, currency: 'NOK' } }],
        },
      ],
    ]);
  });

  it('of an API, whose orders are those of the table', async () => {
    const order = {
      id: 9,
      name: '#77',
      email: 'Ugo@example.org',
      created_at: '2024-02-03T10:00:00+01:00',
      currency: 'EUR',
      total_price: '2310.40',
      line_items: [{ quantity: 1 }, { quantity: 4 }],
      customer: { id: 5 },
    };
    const { client } = await importing(table());
    const { stdout } = await importing(JSON.stringify({ orders: [order] }), [], client);
    expect(stdout).toContain(' 0 events imported, ');
    expect(ordersIn(client)).toEqual(EXPECTED);
  });
});

describe('a mapping of one’s own', () => {
  const mapping = {
    columns: { member: ['Member', 'Mitglied'] },
    customerId: 'member',
    aggregate: 'loan',
    timeZone: 'Europe/Oslo',
    events: [
      {
        type: 'lent',
        key: 'loan-{No}',
        time: 'Lent on',
        data: { title: 'Title', days: { column: 'Days', as: 'integer' }, fee: { amount: 'Fee' } },
      },
    ],
  };
  const loans = 'No;Mitglied;Lent on;Title;Days;Fee\n1;007;02.01.2024 08:00;Dune;14;1,5\n';
  const withMapping = async (changed: object, words: readonly string[] = [], text = loans) => {
    const path = join(await temporaryDirectory(), 'loans.json');
    await writeFile(path, JSON.stringify({ ...mapping, ...changed }));
    return await importing(text, ['--mapping', path, ...words]);
  };

  it('makes events of any table', async () => {
    const { client } = await withMapping({}, ['--currency', 'NOK']);
    expect(client.log).toMatchObject([
      {
        customerId: '007',
        aggregate: 'loan',
        type: 'lent',
        occurredAt: new Date('2024-01-02T07:00:00Z'),
        data: { title: 'Dune', days: 14, fee: { amountMinor: 150, currency: 'NOK' } },
      },
    ]);
  });

  it('takes the currency that stands beside an amount, before that of the whole file', async () => {
    const text = loans.replace('1,5', '1,5 CHF');
    const { client } = await withMapping({}, ['--currency', 'NOK'], text);
    expect(client.log).toMatchObject([{ data: { fee: { amountMinor: 150, currency: 'CHF' } } }]);
    const { exitCode, stderr } = await withMapping({}, ['--currency', 'NOK'], loans.replace('1,5', '£1,5'));
    expect(exitCode).toBe(2);
    expect(stderr).toContain('column "Fee": "£1,5" is not in NOK');
  });

  it.each([
    [{}, 'column "Fee": "1,5" has no currency beside it: say --currency EUR'],
    [{ customerId: 'Membre' }, 'needs the columns "Membre"; its columns are No, Mitglied'],
    [{ timeZone: 'Oslo' }, 'there is no time zone Oslo'],
    [{ events: [] }, 'events: there are none'],
    [{ event: [] }, 'unrecognized key: "event"'],
  ])('is refused when it does not fit: %j', async (changed, message) => {
    const { exitCode, stderr } = await withMapping(changed);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(message);
  });
});

it.each([
  ['shopify-order', "Did you mean 'shopify-orders'?"],
  ['till', 'Use a file, or one of '],
])('gives advice for the unknown mapping %s', async (name, advice) => {
  expect((await importing(table(), ['--mapping', name])).stderr).toContain(
    `there is no mapping '${name}'. ${advice}`,
  );
});
