import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { ImportedFiles } from '../imported-files.js';

const CONTACTS =
  'Record ID,Email,First Name,Unsubscribed from all email,Phone Number,Create Date,Street Address,City,Country,Postal Code';
const CUSTOMERS = 'Email,Accepts Email Marketing,Phone,Tags,Note';

let files: ImportedFiles;
beforeAll(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 1 }));
});
afterAll(() => files.close());

/** A dry run must agree, and a second import must add nothing. Returns the counts of the fields that were left out. */
async function leftOutOf(lines: readonly string[], ...words: string[]) {
  const { events } = await files.import(lines, '--dry-run', ...words);
  const summary = await files.import(lines, ...words);
  expect(summary, summary.printed).toMatchObject({ exitCode: 0, events });
  expect(await files.import(lines, ...words)).toMatchObject({ exitCode: 0, events: 0 });
  const remarks: { code: string; count: number }[] = summary.reconciliation.remarks;
  return Object.fromEntries(
    remarks
      .filter(({ code }) => code.startsWith('field-left-out'))
      .map(({ code, count }) => [code.split(':')[1], count]),
  );
}

describe('an unusable side field', () => {
  it('does not keep the person or the opt-out from being stored', async () => {
    const rows = [
      '1,a@shop.test,Al,true,none',
      '2,b@shop.test,Al,true,4.91512E+12,0000-00-00',
      '3,c@shop.test,Al,true,,,1 Quay,Ys,Atlantis',
      '4.40417E+11,d@shop.test,Al,true',
      '5,unknown,Al,WAHR',
      '6,f@shop.test,Al,true,tel:+3120555,,1 Quay,Ede,NL,#N/A',
    ];
    expect(await leftOutOf([CONTACTS, ...rows])).toEqual({
      phone: 2,
      registeredAt: 1,
      'address.country': 1,
      customerNumber: 1,
      email: 1,
      'address.postalCode': 1,
    });
    for (const id of ['a@shop.test', 'b@shop.test', 'c@shop.test', 'd@shop.test', '5'])
      expect(await files.state(id)).toMatchObject({
        profile: { name: 'Al' },
        consents: { 'email-marketing': { withdrawnAtMs: expect.any(Number) } },
      });
    expect((await files.state('c@shop.test')).profile.address).toEqual({
      street: '1 Quay',
      city: 'Ys',
      country: '',
    });
    expect((await files.state('f@shop.test')).profile).toMatchObject({
      phone: '+3120555',
      address: { city: 'Ede' },
    });
  });

  it.each([
    ['g@shop.test', []],
    ['h@shop.test', ['--as-of', '2025-01-01']],
  ])('deletes no stored value of %s %j', async (email, words) => {
    await files.import([CUSTOMERS, `${email},yes,555`]);
    const row = `${email},yes,ask Bo,"${'x'.repeat(101)}, vip",${'y'.repeat(2001)}`;
    expect(await leftOutOf([CUSTOMERS, row], ...words)).toEqual({ phone: 1, tag: 1, text: 1 });
    expect(await files.state(email)).toMatchObject({ profile: { phone: '555' }, tags: ['vip'] });
  });

  it('does not keep an order from being stored', async () => {
    const order = JSON.stringify({
      name: '#1',
      email: 'i@shop.test',
      created_at: '2025-01-01',
      currency: 'EUR',
      total_price: '9.00',
      financial_status: 'paid',
      billing_address: { name: 'x'.repeat(201), latitude: 'LONG' },
      line_items: [
        { name: 'Tea \ud83c', quantity: 'some' },
        { name: 'Cup', quantity: 1, price: '40063813339310' },
      ],
    }).replace('"LONG"', '52.123456789012345678901');
    expect(await leftOutOf([order])).toEqual({ name: 1, 'items.quantity': 1, items: 1 });
    const placed = [];
    for await (const { type, data } of files.byAddress.read('i@shop.test'))
      if (type === 'order-placed') placed.push(data);
    expect(placed).toMatchObject([
      { total: { amountMinor: 900 }, items: [{ name: 'Tea \ufffd', quantity: 1 }] },
    ]);
  });

  it("is left out of a user's mapping too", async () => {
    const path = join(await temporaryDirectory(), 'mapping.json');
    const events = [
      { type: 'registered', key: 'member', data: { email: 'Mail' } },
      { type: 'phone-changed', key: 'phone', data: { phone: { column: 'Tel', as: 'code' } } },
    ];
    await writeFile(path, JSON.stringify({ customerId: 'No', events }));
    expect(await leftOutOf(['No,Mail,Tel', 'm1,-,#REF!', 'm2,,none'], '--mapping', path)).toEqual({
      email: 1,
      phone: 2,
    });
  });

  it('does not make an old registration the newest', async () => {
    const path = join(await temporaryDirectory(), 'mapping.json');
    const events = [
      { type: 'registered', key: 'member', time: 'Since', data: { name: 'Name' } },
      { type: 'phone-changed', key: 'phone', data: { phone: 'Tel' } },
    ];
    await writeFile(path, JSON.stringify({ customerId: 'No', events }));
    await files.byAddress.append('m3', {
      type: 'name-changed',
      data: { name: 'New' },
      occurredAt: new Date('2025-01-01'),
    });
    expect(await leftOutOf(['No,Name,Since,Tel', 'm3,Old,0000-00-00,555'], '--mapping', path)).toEqual({
      registeredAt: 1,
    });
    expect((await files.state('m3')).profile.name).toBe('New');
  });

  it('stays if the model accepts it', async () => {
    const { client } = await run(['import', '-'], { stdin: `${CUSTOMERS}\nj@shop.test,no,ask Bo\n` });
    expect(client.log[0]!.data).toMatchObject({ phone: 'ask Bo' });
  });
});

describe('a row stays bad', () => {
  it.each([
    ['its only id has lost digits', '4.40417E+11,,Al', 'lost its last digits'],
    ['an option would make its date readable', '7,k@shop.test,Al,,,03/04/2025', '--dates'],
  ])('if %s', async (_, row, reason) => {
    expect(await files.import([CONTACTS, row])).toMatchObject({
      events: 0,
      failed: 1,
      printed: expect.stringContaining(reason),
    });
  });

  it('and stores no consent if its only id is no email address', async () => {
    expect(await files.import([CUSTOMERS, 'lu at shop,yes'], '--keep-going')).toMatchObject({
      events: 0,
      failed: 1,
    });
  });
});
