/** A redacted address or number leaves the person's identifiers: docs/reference/erasure.md. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { collect } from '../../support/collect.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { ConnectedShop, wooOrder } from '../webhooks/connected-shop.js';

let dataDir: string;
let shop: ConnectedShop;
beforeAll(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'ringfold-'));
  shop = await ConnectedShop.start({ ephemeral: false, dataDir });
});
afterAll(async () => {
  await shop.shop.close();
  await rm(dataDir, { recursive: true });
});

const REDACTED_EMAIL = { with: 'redacted@example.invalid' };
const day = (number: number) => new Date(Date.UTC(2025, 0, number));

/** Redacts the field in each `customer` event that has it. Returns the last result. */
async function redactAll(customerId: string, field: string, options: object) {
  const { client } = shop.shop;
  const results = [];
  for (const { revision, data } of await collect(client.read(customerId)))
    if (field in Object(data)) results.push(await client.redact(customerId, revision, field, options));
  return results.at(-1)!;
}

const exported = async (customerId: string) => (await shop.run('export', '--person', customerId)).stdout;

it('erases a reported address and number, and keeps the other identifiers', async () => {
  const [email, phone] = ['Ana.Quill@example.com', '+4915112340001'];
  const { client } = shop.shop;
  const filesWithValues = () => filesHolding(join(dataDir, 'store'), ['Quill', 'quill', '12340001']);
  await client.report({ source: 'shop', customerId: 'ana', profile: { email, phone } });
  await client.identify({ customerId: 'ana', phone, loyalty: 'card-17' });
  expect(await exported('ana')).toMatch(/identifier-added.*quill/);
  expect(await filesWithValues()).not.toEqual([]);

  await redactAll('ana', 'email', REDACTED_EMAIL);
  expect(await shop.idOf({ phone })).toBe('ana');
  await redactAll('ana', 'phone', { with: '000' });

  expect((await shop.person('ana'))!.customers[0]!.identifiers).toEqual([
    { kind: 'loyalty', value: 'card-17' },
  ]);
  expect([await shop.idOf({ email }), await shop.idOf({ phone })]).toEqual([undefined, undefined]);
  expect(await client.awaitErasure(['ana'])).toMatchObject({ complete: true });
  expect(await filesWithValues()).toEqual([]);
});

it('waits for the last event of the person, and names the linked customer that had the identifier', async () => {
  const email = 'ben@example.com';
  const { client } = shop.shop;
  await client.report({ source: 'shop', customerId: 'ben', profile: { email } });
  await client.append('ben-2', { type: 'registered', data: { email: 'Ben@Example.com' } });
  await client.link('ben', 'ben-2');

  expect(await redactAll('ben', 'email', REDACTED_EMAIL)).not.toHaveProperty('otherIds');
  expect(await shop.idOf({ email })).toBeDefined();
  expect(await redactAll('ben-2', 'email', REDACTED_EMAIL)).toMatchObject({ otherIds: ['ben'] });
  expect(await exported('ben')).not.toMatch(/ben@/i);
});

it("leaves another person's identifier alone, and one that is only spelled anew", async () => {
  const email = 'family@example.com';
  const { client } = shop.shop;
  await client.report({ source: 'shop', customerId: 'cem', profile: { email } });
  await client.report({ source: 'shop', customerId: 'dia', profile: { email } });

  await redactAll('dia', 'email', REDACTED_EMAIL);
  expect(await exported('dia')).not.toContain(email);
  await redactAll('cem', 'email', { with: 'Family@example.com' });
  expect(await shop.idOf({ email })).toBe('cem');
});

it('keeps an opt-out when an older consent comes with nothing but the address', async () => {
  const email = 'eva@example.com';
  const { client } = shop.shop;
  const consents = (isGiven: boolean) => ({ consents: { 'email-marketing': isGiven } });
  await client.report({ source: 'shop', customerId: 'eva', email, asOf: day(1), profile: consents(true) });
  await client.report({ source: 'shop', customerId: 'eva', asOf: day(3), profile: consents(false) });
  await redactAll('eva', 'email', REDACTED_EMAIL);
  expect(await shop.idOf({ email })).toBeUndefined();

  await client.report({ source: 'list', email, asOf: day(2), profile: consents(true) });
  expect(await client.segmentsOf((await shop.idOf({ email }))!)).not.toContain('news');
});

it("counts a guest's order once if it is sent again after the redaction of the address", async () => {
  const email = 'fay@example.com';
  const hook = wooOrder(7001, email);
  for (const sendAgain of [() => shop.send(hook), () => shop.import([hook])]) {
    await shop.send(hook);
    const id = (await shop.idOf({ email }))!;
    await redactAll(id, 'email', REDACTED_EMAIL);
    await sendAgain();
    const persons = await Promise.all(
      [...new Set([id, (await shop.idOf({ email })) ?? id])].map((one) => shop.person(one)),
    );
    expect(persons.reduce((sum, one) => sum + one!.state!.orders.placed, 0)).toBe(1);
  }
});

it('does not link two customers by the replacement of their addresses when they opt out', async () => {
  const { client } = shop.shop;
  const guest = await client.report({ source: 'shop', profile: { email: 'gil@example.com' } });
  await client.report({ source: 'shop', customerId: 'hal', profile: { email: 'hal@example.com' } });
  for (const id of [guest.customerId, 'hal']) {
    await redactAll(id, 'email', REDACTED_EMAIL);
    await client.append(id, { type: 'consent-withdrawn', data: { purpose: 'email-marketing' } });
  }
  expect((await shop.person('hal'))!.customers).toMatchObject([{ customerId: 'hal', identifiers: [] }]);
});
