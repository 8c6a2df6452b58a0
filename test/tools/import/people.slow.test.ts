import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { AppendIds } from '../../../src/tools/import/append-ids.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedFiles } from '../imported-files.js';
import { storeUnmarked } from './earlier-version.js';

const customers = (...rows: string[]) => [
  'Customer ID,First Name,Last Name,Email,Phone,Total Orders,Multipass Identifier',
  ...rows,
];
const orders = (...rows: string[]) => [
  'Name,Email,Billing Name,Phone,Created at,Financial Status,Currency,Total,Lineitem quantity',
  ...rows,
];
const order = (number: number, email: string, { name = 'Ria Sato', phone = '', month = 1 } = {}) =>
  `#${number},${email},${name},${phone},2024-0${month}-0${number} 09:30:12 +0000,pending,EUR,10.00,1`;

let files: ImportedFiles;
beforeEach(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 2 }));
});
afterEach(() => files.close());

/** Imports each file after a dry run that must agree, and then all of them again, which must add nothing. */
async function importAll(all: readonly string[][], ...words: string[]): Promise<void> {
  for (const lines of all) {
    const { events } = await files.import(lines, '--dry-run', ...words);
    const summary = await files.import(lines, ...words);
    expect(summary, summary.printed).toMatchObject({ exitCode: 0, events });
    expect(await files.import(lines, ...words)).toMatchObject({ exitCode: 0, events: 0 });
  }
}

/** Names each customer by its current email address, or else by its name. */
async function ordersByCustomer(): Promise<Record<string, number>> {
  const states = await Promise.all((await files.customerIds()).map((id) => files.state(id)));
  const counts = states.map(({ profile, orders }) => [profile.email ?? profile.name, orders.placed]);
  expect(new Set(counts.map(([name]) => name)).size).toBe(states.length);
  return Object.fromEntries(counts);
}

describe('a person with only a phone number', () => {
  const list = customers('71,Ria,Sato,,+81355500123,1');
  const byPhone = orders(order(1, '', { phone: '+81 3 5550 0123' }));

  it.each([
    ['list', [list, byPhone]],
    ['order', [byPhone, list]],
  ])('is one customer if the %s comes first', async (_, all) => {
    await importAll(all);
    expect(Object.values(await ordersByCustomer())).toEqual([1]);
  });

  describe.each(['03 5550 0123', '81355500123'])('that an order writes as %s', (phone) => {
    const national = orders(order(1, '', { phone }));

    it.each([
      ['list', [list, national]],
      ['order', [national, list]],
    ])('is one customer if the %s comes first', async (_, all) => {
      await importAll(all);
      expect(Object.values(await ordersByCustomer())).toEqual([1]);
    });
  });

  it('is not joined with another name by a number without its country code', async () => {
    await importAll([list, orders(order(1, '', { phone: '03 5550 0123', name: 'Ken Ono' }))]);
    expect(await files.customerIds()).toHaveLength(2);
  });

  it("is found again after an order from the shop's API", async () => {
    const json = {
      name: '#9',
      created_at: '2024-01-01T10:00:00Z',
      financial_status: 'pending',
      currency: 'EUR',
    };
    const api = [
      JSON.stringify({ ...json, total_price: '5.00', customer: { id: 71, phone: '+81355500123' } }),
    ];
    await importAll([api, byPhone]);
    expect(await ordersByCustomer()).toEqual({ 'Ria Sato': 2 });
  });

  it('shares it with a relative: the import keeps them apart, and the list finds each', async () => {
    const both = [...byPhone, order(2, '', { phone: '+81 3 5550 0123', name: 'Ken Sato' })];
    expect((await files.import(both)).printed).toContain('perhaps-one-person');
    await importAll([[...list, '72,Ken,Sato,,+81355500123,1']]);
    expect(await ordersByCustomer()).toEqual({ 'Ria Sato': 1, 'Ken Sato': 1 });
  });

  it('is linked if an earlier version has stored two customers', async () => {
    const profile = { name: 'Ria Sato', phone: '+81355500123' };
    await files.client.append('71', { type: 'registered', data: profile });
    await files.client.append('+81 3 5550 0123', { type: 'name-changed', data: { name: profile.name } });
    await importAll([byPhone]);
    expect((await files.client.person('71'))?.customers).toHaveLength(2);
  });

  it('is not joined with somebody else who has that number', async () => {
    await importAll([customers('71,Ken,Sato,,+81355500123,1')]);
    const { exitCode, printed } = await files.import(byPhone);
    expect([exitCode, await ordersByCustomer()]).toEqual([0, { 'Ken Sato': 0, 'Ria Sato': 1 }]);
    expect(printed).toContain('perhaps-one-person');
  });

  it('stays apart from another customer number of the same list', async () => {
    await importAll([customers('71,Ria,Sato,,+81355500123,1', '72,Ria,Sato,,+81355500123,1')]);
    expect(await files.customerIds()).toHaveLength(2);
  });

  it('stays apart from a namesake whose number has another country code', async () => {
    await importAll([list, orders(order(1, '', { phone: '+1355500123' }))]);
    expect(await files.customerIds()).toHaveLength(2);
  });
});

describe('a person with only a customer number', () => {
  const contacts = [
    'Record ID,First Name,Last Name,Email,Create Date',
    '51,Ria,Sato,ria@p.test,2024-01-01 10:00',
  ];
  const deals = [
    'Record ID,Deal Name,Deal Stage,Amount,Currency,Close Date,Associated Contact IDs',
    '9,Fleet,Closed Won,100.00,EUR,2024-02-01 10:00,51',
  ];

  it.each([
    ['contact', [contacts, deals]],
    ['deal', [deals, contacts]],
  ])('is one customer if the %s comes first', async (_, all) => {
    await importAll(all);
    expect(Object.values(await ordersByCustomer())).toEqual([1]);
  });

  it('stays apart from that number of another source', async () => {
    await importAll([deals], '--source', 'north');
    await importAll([contacts], '--source', 'south');
    expect(await files.customerIds()).toHaveLength(2);
  });
});

describe('a changed email address', () => {
  it('that an earlier version took for a second customer is linked to the first', async () => {
    const metadata = { source: 'shopify', customerNumber: '71' };
    for (const email of ['old@p.test', 'new@p.test']) {
      const registered = { type: 'registered', data: { name: 'Ria Sato', email }, metadata };
      await files.client.append(email, registered, {
        appendId: new AppendIds('').ofKey('customer', 'customer'),
      });
    }
    const list = customers('71,Ria,Sato,new@p.test,,0');
    await importAll([list]);
    expect((await files.client.person('old@p.test'))?.customers).toHaveLength(2);
  });

  it('is recognised by a stored order, for newer orders too', async () => {
    await importAll([
      orders(order(1, 'old@p.test')),
      orders(order(2, 'new@p.test'), order(1, 'new@p.test')),
      orders(order(3, 'new@p.test')),
      customers('71,Ria,Sato,new@p.test,,3'),
    ]);
    expect(await ordersByCustomer()).toEqual({ 'new@p.test': 3 });
  });

  it('is recognised in one file that joins two exports', async () => {
    await importAll([
      orders(order(1, 'old@p.test'), order(2, 'ken@p.test', { name: 'Ken Ono' }), order(1, 'new@p.test')),
    ]);
    expect(await ordersByCustomer()).toEqual({ 'new@p.test': 1, 'ken@p.test': 1 });
  });

  it('is recognised by the customer number', async () => {
    await importAll([
      customers('71,Ria,Sato,old@p.test,,0'),
      customers('71,Ria,Mori,new@p.test,,0'),
      orders(order(1, 'new@p.test')),
    ]);
    expect(await ordersByCustomer()).toEqual({ 'new@p.test': 1 });
  });

  it('stays apart from another person of the list who takes the old one', async () => {
    await importAll([customers('71,Ria,Sato,old@p.test,,0')]);
    const later = customers('71,Ria,Sato,new@p.test,,0', '72,Ken,Ono,old@p.test,,0');
    await importAll([later]);
    expect(await ordersByCustomer()).toEqual({ 'new@p.test': 0, 'old@p.test': 0 });
  });

  it('stops the import if the order has another name too', async () => {
    await importAll([orders(order(1, 'till@p.test', { name: 'Walk In' }))]);
    expect(await files.import(orders(order(1, 'new@p.test')))).toMatchObject({ exitCode: 4, events: 0 });
  });

  it('is not suspected in another shop with the same numbers', async () => {
    await importAll(
      [orders(order(1, 'a@p.test')), customers('71,Ria,Sato,a@p.test,,1')],
      '--source',
      'north',
    );
    await importAll(
      [orders(order(1, 'b@p.test')), customers('71,Ria,Sato,c@p.test,,1')],
      '--source',
      'south',
    );
    await importAll([orders(order(1, 'd@p.test', { month: 2 }))], '--source', 'south');
    expect(await ordersByCustomer()).toEqual({ 'a@p.test': 1, 'b@p.test': 1, 'c@p.test': 0, 'd@p.test': 1 });
  });

  it('is found among more stored orders than one file has', async () => {
    const many = Array.from({ length: 300 }, (_, at) => order(1, `${at}@p.test`).replace('#1', `#1${at}`));
    await importAll([orders(...many, order(9, 'old@p.test')), orders(order(9, 'new@p.test'))]);
    expect(await files.customerIds()).toHaveLength(301);
  });

  it('is recognised by the customer number of a stored charge', async () => {
    const charge = (id: string, email: string) => [
      'id,Created date (UTC),Amount,Currency,Status,Customer ID,Customer Email',
      `${id},2024-01-01 09:30:15,10.00,eur,Paid,cus_7,${email}`,
    ];
    await importAll([charge('ch_1', 'old@p.test'), charge('ch_2', 'new@p.test')]);
    expect(await files.customerIds()).toHaveLength(1);
  });

  it('is recognised by the total of an order that has no time', async () => {
    await importAll([orders(order(1, 'old@p.test')), orders('#1,new@p.test,Ria Sato,,,pending,EUR,10.00,1')]);
    expect(Object.values(await ordersByCustomer())).toEqual([1]);
  });

  it('is not suspected in an equal order from another kind of shop', async () => {
    await importAll([
      orders(order(1, 'a@p.test').replace('#', '')),
      [
        'order_number,order_date,status,order_total,email',
        '1,2024-01-01 09:30:12 +0000,pending,10.00 EUR,b@p.test',
      ],
    ]);
    expect(await ordersByCustomer()).toEqual({ 'a@p.test': 1, 'b@p.test': 1 });
  });

  it('is linked without a stop if an earlier version has stored the order for both addresses', async () => {
    for (const email of ['old@p.test', 'new@p.test'])
      await storeUnmarked(files.client, orders(order(1, email)).join('\n'));
    expect(await files.import(orders(order(1, 'new@p.test')))).toMatchObject({
      exitCode: 0,
      events: 0,
      printed: expect.stringContaining('1 link made'),
    });
  });

  it('in a list goes to the customer that remains after a merge', async () => {
    await storeUnmarked(files.client, customers('71,Ria,Sato,old@p.test,,0').join('\n'));
    await files.client.append('new@p.test', { type: 'merged-into', data: { customerId: 'old@p.test' } });
    await importAll([customers('71,Ria,Sato,new@p.test,,0')]);
    expect((await files.state('old@p.test')).profile.email).toBe('new@p.test');
  });

  it('that nothing proves keeps later lines from being stored', async () => {
    await files.import(orders(order(1, 'till@p.test', { name: 'Walk In' })));
    expect(await files.import(orders(order(1, 'new@p.test'), order(2, 'ken@p.test')))).toMatchObject({
      exitCode: 4,
      printed: expect.stringContaining('nothing shows that they are one person'),
    });
    expect(await ordersByCustomer()).toEqual({ 'till@p.test': 1 });
  });
});

describe('--customer-id "Customer ID"', () => {
  it('works for the order export, which lacks that column', async () => {
    const all = [
      customers('71,Ria,Sato,ria@p.test,,1'),
      orders(order(1, 'ria@p.test'), order(2, 'guest@p.test')),
    ];
    await importAll(all, '--customer-id', 'Customer ID');
    expect(await ordersByCustomer()).toEqual({ 'ria@p.test': 1, 'guest@p.test': 1 });
    expect(await files.customerIds()).toEqual(['71', expect.stringMatching(/^cus_/)]);
  });
});
