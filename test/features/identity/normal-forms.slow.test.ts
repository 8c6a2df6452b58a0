/** An address, an id and a placeholder each have one normal form, at every entrance. */

import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { collect } from '../../support/collect.js';
import { customerIdOf } from '../../support/customer-ids.js';
import { shopifyOrder, table } from '../../support/shop-exports.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { month, NEWS, openShop } from '../profiles/opt-out-shop.js';

const UNICODE = 'ana@müller.example';
const ASCII = 'ana@xn--mller-kva.example';
const PAIRS = [
  [UNICODE, ASCII],
  [ASCII, UNICODE],
  ['bo@example.com', 'mailto:bo@example.com'],
  ['bo@example.com', '<bo@example.com>'],
  ['bo@example.com', 'bo@example.com.'],
  ['bo@example.com', 'b\u200bo@exam\u00adple.com'],
  ['bo@example.com.', 'bo@example.com'],
];
const order = (id: string) => ({ id, currency: 'EUR', totalMinor: 1000, itemCount: 1, placedAt: month(2) });

describe.each(PAIRS)('%j and %j are one address', (one, other) => {
  it('for a report, a lookup, a search and a removal', async () => {
    const { client, agree, optOut, subscribed } = await openShop(0);
    await agree('u-1', month(3), one);
    expect(await subscribed()).toEqual(['u-1']);
    expect(await optOut({ email: other })).toMatchObject({ customerId: 'u-1' });
    expect(await subscribed()).toEqual([]);
    expect(await client.find('email', other).toArray()).toMatchObject([{ customerId: 'u-1' }]);
    await client.persons.remove((await client.person({ email: other }))!);
    const late = await client.report({ source: 'shop', asOf: month(2), email: other, order: order('1') });
    expect(late.status).toBe('suppressed');
  });

  it('for a file of opt-outs that comes before or after the consent', async () => {
    const { agree, importWith, subscribed } = await openShop(0);
    await agree('u-1', month(3), one);
    const result = await importWith('optOuts', `Email,At\n${other},2024-06-01T09:00:00Z\n`);
    expect(result.exitCode, result.output).toBe(0);
    await agree('u-2', month(3), one);
    expect(await subscribed()).toEqual([]);
  });
});

it('keeps similar and invalid domains apart, and finds each', async () => {
  const { client } = await openShop(0);
  const domains = [
    'straße.example',
    'strasse.example',
    'straße.example/a',
    'straße.example:80',
    'xn--strasse-.example',
  ];
  const ids: string[] = [];
  for (const domain of domains) ids.push((await client.identify({ email: `ana@${domain}` })).customerId);
  expect(new Set(ids).size).toBe(domains.length);
  for (const [at, domain] of domains.entries())
    expect((await client.person({ email: `ana@${domain}` }))?.id).toBe(ids[at]);
});

it("imports a new owner's order for him, although the address in Unicode is the former owner's id", async () => {
  const { shop, client } = await openShop(0);
  const state = (customerId: string, email: string, at: number) =>
    client.report({ source: 'app', customerId, email, asOf: month(at), profile: { email } });
  await state(UNICODE, UNICODE, 1);
  await state(UNICODE, 'ana@example.com', 4);
  await state('kai', UNICODE, 6);
  await shop.import(table([shopifyOrder(UNICODE, 1, 10)]), '--mapping', 'shopify-orders');
  expect(await client.get('kai')).toHaveProperty('state.orders.placed', 1);
  expect(await client.get(UNICODE)).toHaveProperty('state.orders.placed', 0);
});

it('lists the name of a person whose guest has agreed under an address in Unicode', async () => {
  const { client, subscribed } = await openShop(0);
  const { customerId } = await client.identify({ email: UNICODE });
  await client.append(customerId, { type: 'consent-given', data: { purpose: NEWS } });
  await client.report({
    source: 'app',
    customerId: 'ana',
    email: UNICODE,
    profile: { name: 'Ana', email: UNICODE },
  });
  await subscribed();
  expect(await collect(client.segments.members('news'))).toMatchObject([{ name: 'Ana', email: UNICODE }]);
});

it('keeps the dot at the end of a prefix', async () => {
  const { client, agree } = await openShop(0);
  await agree('u-1', month(3), 'ana@mail.example');
  await agree('u-2', month(3), 'ana@mailbox.example');
  expect(await client.find('email', { prefix: 'Ana@mail.' }).toArray()).toMatchObject([
    { customerId: 'u-1' },
  ]);
});

/** The file is an export by the release at level 11, so its digests and identifiers have the spellings as they were given. */
describe('what is stored under an earlier spelling', () => {
  const EXPORT = readFileSync(new URL('earlier-spellings.jsonl', import.meta.url), 'utf8');

  async function earlierShop(lines = EXPORT) {
    const opened = await openShop(0, {}, TrackedShop.startWithoutKeys);
    const result = await opened.shop.import(lines);
    expect(result.exitCode, result.output).toBe(0);
    return opened;
  }

  it.each(['müller.example', 'xn--mller-kva.example'])('applies to %s', async (domain) => {
    const { client, agree, optOut, subscribed } = await earlierShop();
    expect((await client.identify({ email: `claimed@${domain}` })).customerId).toBe('claimed');
    expect((await client.identify({ email: `named@${domain}` })).customerId).toBe('named@müller.example');
    const old = { source: 'shop', asOf: month(2), email: `gone@${domain}`, order: order('1') };
    expect((await client.report(old)).status).toBe('suppressed');
    await agree('late', month(3), `refusing@${domain}`);
    expect(await subscribed()).toEqual(['claimed', 'dotted', 'twin-ascii', 'twin-unicode']);

    expect((await client.person({ email: 'twin@müller.example' }))?.id).toBe('twin-unicode');
    expect((await client.person({ email: 'twin@xn--mller-kva.example' }))?.id).toBe('twin-ascii');
    await optOut({ email: `twin@${domain}` });
    expect(await subscribed()).toEqual(['claimed', 'dotted']);
  });

  it('applies to a malformed spelling that is given again', async () => {
    const { client, optOut, subscribed } = await earlierShop();
    expect((await client.person({ email: 'dotted@example.com.' }))?.id).toBe('dotted');
    const old = { source: 'shop', asOf: month(2), email: 'gone@example.com.', order: order('1') };
    expect((await client.report(old)).status).toBe('suppressed');
    await optOut({ email: 'dotted@example.com' });
    expect(await subscribed()).not.toContain('dotted');
  });

  it.each(['report', 'append'])('applies an opt-out to the same malformed spelling in a %s', async (way) => {
    const email = 'mailto:bo@example.com';
    const key = /"key":"([^"]+)"/.exec(EXPORT)![1]!;
    const digest = createHmac('sha256', key).update(`email\0${email}`).digest('base64url').slice(0, 22);
    const optOut = JSON.parse(EXPORT.split('\n').find((line) => line.includes('"opted-out"'))!);
    const line = JSON.stringify({ ...optOut, customerId: `$ringfold/id/${digest}` });
    const { client, agree } = await earlierShop(`${EXPORT}${line}\n`);
    if (way === 'report') await agree('bo', month(3), email);
    else
      await client.append('bo', [
        { type: 'registered', data: { email }, occurredAt: month(3) },
        { type: 'consent-given', data: { purpose: NEWS }, occurredAt: month(3) },
      ]);
    expect(await client.get('bo')).toHaveProperty(['state', 'consents', NEWS, 'withdrawnAtMs']);
  });

  it('applies at once in a store that has a digest key of its own', async () => {
    const { shop, client } = await openShop(1);
    await client.identify({ email: 'somebody@example.com' });
    await shop.import(EXPORT);
    const old = { source: 'shop', asOf: month(2), email: 'gone@müller.example', order: order('1') };
    expect((await client.report(old)).status).toBe('suppressed');
  });

  it('keeps a removed person out of an import that has the same malformed spelling', async () => {
    const { shop, client } = await earlierShop();
    const rows = [
      'First Name,Last Name,Email,Accepts Email Marketing',
      'Gus,Gone,gone@example.com.,yes',
      'Nia,New,new@example.com.,yes',
    ];
    const result = await shop.import(`${rows.join('\n')}\n`, '--mapping', 'shopify-customers', '--identify');
    expect(result.output).toContain('1 record of removed persons dropped');
    expect(await client.find('email', 'new@example.com').toArray()).toHaveLength(1);
    expect(await client.find('email', 'gone@example.com').toArray()).toEqual([]);
  });

  it('is erased with its person', async () => {
    const { client, run } = await earlierShop();
    for (const id of ['claimed', 'dotted']) await client.persons.remove((await client.person(id))!);
    expect((await run('export')).stdout).not.toMatch(/"customerId":"(?:claimed|dotted)"/);
  });
});

describe('a customer id', () => {
  const STRAYS = ['u-7 ', '\u00a0u-7', 'u-7\u200b'];

  async function shopWithFiles() {
    const opened = await openShop(0);
    const path = join(opened.directory, 'orders.json');
    const data = { orderId: 'No', itemCount: { value: 1 }, total: { amount: 'Total', currency: 'Currency' } };
    const events = [{ type: 'order-placed', key: 'order-{No}', time: 'Date', data }];
    await writeFile(path, JSON.stringify({ customerId: ['Customer', 'Email'], events }));
    return {
      ...opened,
      async importOrders(...ids: string[]) {
        const rows = ids.map((cells, at) => `${at + 1},2024-02-01T10:00:00Z,10.00,EUR,${cells}\n`);
        const result = await opened.shop.import(
          `No,Date,Total,Currency,Customer,Email\n${rows.join('')}`,
          '--mapping',
          path,
        );
        expect(result.exitCode, result.output).toBe(0);
        return result;
      },
      async orderCounts() {
        const lines = (await opened.run('export')).stdout
          .split('\n')
          .filter((line) => line.includes('"order-placed"'));
        const counts: Record<string, number> = {};
        for (const { customerId } of lines.map((line) => JSON.parse(line)))
          counts[customerId] = (counts[customerId] ?? 0) + 1;
        return counts;
      },
    };
  }

  it('is trimmed by a report, by identify and by tracking', async () => {
    const { shop, client, orderCounts } = await shopWithFiles();
    for (const [at, customerId] of STRAYS.entries()) {
      await client.report({ source: 'shop', asOf: month(2), customerId, order: order(`${at}`) });
      expect((await client.identify({ customerId })).customerId).toBe('u-7');
      await shop.post('track', { userId: customerId, event: 'Seen' });
    }
    expect(await orderCounts()).toEqual({ 'u-7': 3 });
    expect(await shop.activity('u-7')).toHaveLength(3);
  });

  it('stays as it is for an append, and then for reports, even after a removal', async () => {
    const { client, optOut, orderCounts } = await shopWithFiles();
    await client.append('u-7 ', [{ type: 'consent-given', data: { purpose: NEWS }, occurredAt: month(1) }]);
    expect(await optOut({ customerId: 'u-7 ' })).toMatchObject({ customerId: 'u-7 ' });
    await client.persons.remove((await client.person('u-7 '))!);
    const old = await client.report({
      source: 'shop',
      asOf: month(2),
      customerId: 'u-7 ',
      order: order('1'),
    });
    expect(old.status).toBe('suppressed');
    expect(await orderCounts()).toEqual({});
  });

  it('is trimmed by an import, which takes a placeholder for an empty cell', async () => {
    const { client, importOrders, orderCounts } = await shopWithFiles();
    const placeholders = ['NULL', '0', '0.0', 'Guest', 'N/A', '-', '\u200b'];
    await importOrders(
      ...STRAYS.map((id) => `${id},`),
      ...placeholders.map((id) => `${id},`),
      ...placeholders.map((id) => `${id},bo@example.com`),
      `,${UNICODE}`,
      `,${ASCII}`,
    );
    expect(await orderCounts()).toEqual({
      'u-7': 3,
      [await customerIdOf(client, 'bo@example.com')]: placeholders.length,
      [await customerIdOf(client, ASCII)]: 2,
    });
  });

  it('stays as it is stored for an import, whose repeat adds nothing', async () => {
    const { client, importOrders, orderCounts } = await shopWithFiles();
    const ids = ['0', 'guest', 'u-7\u200b', UNICODE];
    for (const id of ids) await client.append(id, [{ type: 'tagged', data: { tag: 'vip' } }]);
    const rows = [...ids.map((id) => `${id},bo@example.com`), `${ASCII},`, 'NULL,'];
    await importOrders(...rows);
    await importOrders(...rows);
    expect(await orderCounts()).toEqual({ 0: 1, guest: 1, 'u-7\u200b': 1, [UNICODE]: 2 });
  });
});
