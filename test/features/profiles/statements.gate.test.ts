import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { connectAdmin, type ReportedProfile } from '../../../src/client/index.js';
import { customer, sanitize } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { run } from '../../support/command-line.js';
import { runAt } from '../../support/real-node.js';
import { TrackedShop } from '../../support/tracked-shop.js';

let shop: TrackedShop;
let id: string;
let count = 0;

beforeAll(async () => {
  shop = await TrackedShop.start({ httpListen: '127.0.0.1:0' });
});
afterAll(() => shop.close());
beforeEach(() => {
  id = `user-${++count}`;
});

const day = (number: number) => new Date(Date.UTC(2024, 0, number));
const stateOf = async (who = id, { client } = shop) => (await client.person(who))!.state as CustomerState;
const typesOf = async () => (await shop.events(id)).map(({ type }) => type);
const report = (asOfDay: number, profile: ReportedProfile, customerId = id, { client } = shop) =>
  client.report({ source: 'crm', customerId, asOf: day(asOfDay), profile });
const message = (atDay: number, traits: object) => ({
  type: 'identify',
  userId: id,
  timestamp: day(atDay),
  traits,
});

async function identify(atDay: number, traits: object): Promise<void> {
  expect(await shop.post('batch', { batch: [message(atDay, traits)] })).toMatchObject({ status: 200 });
}

describe('an identify message', () => {
  it('adds nothing to the customer when it is repeated', async () => {
    const batch = Array.from({ length: 20 }, (_, at) => message(1 + at / 2, { name: 'Ana', plan: 'pro' }));
    await shop.post('batch', { batch });
    expect(await shop.activity(id)).toHaveLength(20);
    expect(await typesOf()).toEqual(['registered', 'traits-changed']);
  });

  it('says that an object is no trait, and what to send instead', async () => {
    await identify(1, { plan: 'pro', company: { id: 'co-acme', name: 'Acme' } });
    expect((await stateOf()).profile.traits).toEqual({ plan: 'pro' });
    const { stdout } = await run(['write-key', 'warnings', 'shop'], {
      adminAt: () => connectAdmin(shop.node.controlAddress),
    });
    expect(stdout.replace(/\s+/g, ' ')).toContain(
      'Objects are not traits, so these are left out: "traits.company". Send each field as a trait of its own, such as company_name for company.name.',
    );
  });

  it('loses to a later repeat, and stays in the history', async () => {
    for (const [atDay, name] of [
      [1, 'a'],
      [20, 'a'],
      [10, 'b'],
    ] as const)
      await identify(atDay, { email: `${name}@example.com`, plan: name });
    expect((await stateOf()).profile).toEqual({ email: 'a@example.com', traits: { plan: 'a' } });
    expect(await shop.events(id)).toContainEqual(
      expect.objectContaining({ data: { email: 'b@example.com' }, occurredAt: day(10) }),
    );
  });

  it('overrides the one before it if neither has a time', async () => {
    await shop.post('batch', {
      batch: ['trial', 'pro'].map((plan) => ({ type: 'identify', userId: id, traits: { plan } })),
    });
    expect((await stateOf()).profile.traits).toEqual({ plan: 'pro' });
  });

  it('deletes with null, normalizes a country, and registers at createdAt', async () => {
    const address = { street: '1 Main St', city: 'Reno', country: 'USA' };
    await identify(1, { phone: '+1 202 555 0142', plan: 'pro', address, createdAt: '2019-03-01T00:00:00Z' });
    await identify(2, { phone: null, plan: null });
    const { profile, registeredAtMs } = await stateOf();
    expect([profile, registeredAtMs]).toEqual([
      { address: { ...address, country: 'US' } },
      Date.UTC(2019, 2),
    ]);
  });

  it('keeps its place in a batch from a fast clock', async () => {
    const ahead = (name: string, at: number) => ({
      ...message(1, { name }),
      timestamp: new Date(Date.now() + 3_600_000 + at),
    });
    await shop.post('batch', { batch: ['Zed', 'Abe'].map(ahead) });
    expect((await stateOf()).profile.name).toBe('Abe');
  });

  it('registers with the contact data, which counts from the time of the message', async () => {
    await identify(20, { name: 'Ana', createdAt: day(1) });
    await report(10, { name: 'Bea' });
    expect(await shop.events(id)).toMatchObject([
      { type: 'registered', data: { name: 'Ana' }, occurredAt: day(1) },
    ]);
  });

  it('corrects the registration once if createdAt comes later', async () => {
    await identify(10, { name: 'Ana' });
    for (const atDay of [11, 12]) await identify(atDay, { created_at: day(2).getTime() / 1000 });
    expect(await typesOf()).toEqual(['registered', 'registration-corrected']);
    expect(await stateOf()).toMatchObject({
      registeredAtMs: day(2).getTime(),
      changedAtMs: { name: day(10).getTime() },
    });
  });

  it("keeps a known person's registration at the first log-in", async () => {
    const email = 'known@example.com';
    await shop.client.report({ source: 'shop', profile: { email, registeredAt: day(1) } });
    await identify(30, { email });
    expect((await stateOf()).registeredAtMs).toBe(day(1).getTime());
  });

  it("sets nothing with a browser's key", async () => {
    await identify(1, { plan: 'free' });
    await shop.post('batch', { batch: [message(2, { plan: 'pro' })] }, shop.browserKey);
    expect((await stateOf()).profile.traits).toEqual({ plan: 'free' });
  });
});

describe('linked customers', () => {
  it.each([2, 3])('show the latest statement if they are linked after %i of them', async (linkAfter) => {
    const other = `${id}-b`;
    const repeated = { name: 'Ana', phone: null, consents: { news: false } };
    const statements = [
      () => report(1, repeated),
      () => report(10, { name: 'Bea', phone: `+49 30 55501${count}`, consents: { news: true } }, other),
      () => report(20, repeated),
    ];
    for (const [at, send] of statements.entries()) {
      await send();
      if (at + 1 === linkAfter) await shop.client.link(id, other);
    }
    const { profile, consents } = await stateOf();
    expect([profile, consents.news?.withdrawnAtMs]).toEqual([{ name: 'Ana' }, day(20).getTime()]);
    await shop.client.unlink(id, other);
    expect((await stateOf(other)).profile.name).toBe('Bea');
  });

  it('show the greater value, and the withdrawal, of two records with the same time', async () => {
    await report(1, { traits: { seats: 10, plan: 'free' }, consents: { news: false } });
    await report(1, { traits: { seats: 9, plan: 'pro' }, consents: { news: true } }, `${id}-b`);
    await shop.client.link(id, `${id}-b`);
    const { profile, consents } = await stateOf();
    expect(profile.traits).toEqual({ seats: 10, plan: 'pro' });
    expect(consents.news).toHaveProperty('withdrawnAtMs');
  });
});

describe('a consent', () => {
  const [YES, NO] = [{ consents: { news: true } }, { consents: { news: false } }];
  const consent = async () => (await stateOf()).consents.news;
  const now = (profile: ReportedProfile, more = {}) =>
    shop.client.report({ source: 'crm', customerId: id, profile, ...more });

  it('ends with an undated withdrawal, although a linked customer has it from a fast clock', async () => {
    await now(YES, { customerId: `${id}-b`, asOf: new Date(Date.now() + 240_000) });
    await now({});
    await shop.client.link(id, `${id}-b`);
    await now(NO);
    expect(await consent()).toHaveProperty('withdrawnAtMs');
  });

  it('ends for every customer with the address that unsubscribes', async () => {
    const email = `${id}@example.com`;
    await shop.client.append(id, [
      { type: 'registered', data: { email } },
      { type: 'consent-given', data: { purpose: 'news' } },
    ]);
    expect(await now(NO, { customerId: null, email })).toMatchObject({
      warnings: [{ code: 'shared-address' }],
    });
    expect(await consent()).toHaveProperty('withdrawnAtMs');
  });

  it('that a dated list only repeats is named by the import', async () => {
    id = `${id}@example.com`;
    await report(1, { consents: { 'email-marketing': false } });
    const result = await shop.import(
      `Email,First Name,Accepts Email Marketing\n${id},Nia,yes\n`,
      '--as-of',
      '2024-02-01',
    );
    expect(JSON.stringify(result)).toContain('withdrawal-stands');
  });

  it('keeps the evidence of a later decision, once', async () => {
    await report(1, YES);
    const confirmed = { consents: { news: { given: true, at: day(2), source: 'double opt-in' } } };
    expect((await report(3, confirmed)).events).toMatchObject([{ data: { source: 'double opt-in' } }]);
    expect((await report(4, confirmed)).events).toEqual([]);
  });

  it('does not return with a removed person, who can still withdraw a new one', async () => {
    await report(1, YES);
    await shop.client.persons.remove((await shop.client.person(id))!);
    const later = { asOf: new Date(Date.now() + 1000) };
    await now({ registeredAt: later.asOf, consents: { news: { given: true, at: day(1) } } }, later);
    expect(await consent()).toBeUndefined();
    await now(YES, later);
    await now({ ...NO, registeredAt: day(1) }, later);
    expect(await consent()).toHaveProperty('withdrawnAtMs');
  });
});

it('stages keep a secret out of the traits, and mask no value twice', async () => {
  const staged = await TrackedShop.start({
    intake: [
      sanitize({ name: 'no-ssn', of: activity, remove: ['data.ssn'] }),
      sanitize({ name: 'hashed', of: customer, mask: { 'data.name': (name) => `hash of ${name}` } }),
    ],
  });
  onTestFinished(() => staged.close());
  const batch = [
    message(20, { name: 'Ana', ssn: '078-05', plan: 'pro', createdAt: day(1) }),
    message(10, { name: 'Bea' }),
  ];
  await staged.post('batch', { batch });
  expect((await stateOf(id, staged)).profile).toEqual({ name: 'hash of Ana', traits: { plan: 'pro' } });
});

describe('bad input', () => {
  it('costs only the field, which a warning names', async () => {
    const traits = '{"__proto__":1,"a.b":1,"constructor":"=1+1","firm":{"size":3},"mood":"\\ud83d"}';
    const response = await fetch(`${shop.node.httpUrl}/v1/reports`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: `{"source":"crm","customerId":"${id}","profile":{"name":"<b>","phone":"ask me","traits":${traits}}}`,
    });
    const names =
      '"phone", "traits.__proto__", "traits.a.b". Objects are not traits, so these are left out: "traits.firm".';
    expect(await response.json()).toMatchObject({
      warnings: [{ code: 'left-out', message: expect.stringContaining(names) }],
    });
    expect((await stateOf()).profile).toEqual({
      name: '<b>',
      traits: { constructor: '=1+1', mood: '\uFFFD' },
    });
  });

  it('costs an order only its unusable item', async () => {
    const items = [{ quantity: 2, name: 'Tea \ud83d' }, { quantity: 'two' as never }];
    const order = { id: id, currency: 'EUR', totalMinor: 100, items };
    const { events, warnings } = await shop.client.report({
      source: 'shop',
      customerId: id,
      asOf: day(1),
      order,
    });
    expect(events).toMatchObject([{ data: { items: [{ quantity: 2, name: 'Tea \uFFFD' }] } }]);
    expect(warnings).toMatchObject([{ message: expect.stringContaining('order.items[1]') }]);
  });

  it('never becomes a consent', async () => {
    await expect(report(1, { consents: { news: 'no' as never } })).rejects.toThrow(
      'profile.consents.news must be true, false',
    );
  });

  it.each(['__proto__', 'a.b'])('is refused by name in an event: %s', async (name) => {
    const event = { type: 'traits-changed', data: { traits: { [name]: 1 } } };
    await expect(shop.client.append(id, event)).rejects.toThrow(name);
  });

  it('keeps 100 of 10,000 traits, and counts the rest each time', async () => {
    const traits = Object.fromEntries(Array.from({ length: 10_000 }, (_, at) => [`t${at}`, at]));
    const warnings = [{ code: 'too-many-traits', message: expect.stringContaining('and 9890 more') }];
    expect(await report(1, { traits })).toMatchObject({ status: 'stored', warnings });
    expect(await report(2, { traits })).toMatchObject({ status: 'unchanged', warnings });
    expect(Object.keys((await stateOf()).profile.traits!)).toHaveLength(100);
  });

  it('keeps a trait whose new value does not fit', async () => {
    await report(1, { traits: { plan: 'pro', notes: 'short' } });
    await report(2, { traits: { plan: 5, notes: Array(9).fill('x'.repeat(1000)) } });
    expect((await stateOf()).profile.traits).toEqual({ plan: 5, notes: 'short' });
  });
});

describe('erasure', () => {
  const storedText = async () =>
    JSON.stringify([...(await shop.events(id)), ...(await shop.activity(id))].map(({ data }) => data));

  it.each([
    ['customer', 'traits.illness'],
    ['activity', 'illness'],
  ])('of a trait in %s reaches all its copies', async (aggregate, path) => {
    for (const atDay of [1, 2, 3]) await identify(atDay, { illness: 'gout', plan: 'pro', firm: {} });
    await shop.client.redact(id, 1, path, { aggregate });
    expect(await storedText()).not.toContain('gout');
    const warnings = JSON.stringify(await shop.admin.writeKeys.warnings('shop'));
    expect(warnings).toContain('traits.firm');
    expect(warnings).not.toContain('gout');
    expect((await stateOf()).profile.traits).toEqual({ illness: '[redacted]', plan: 'pro' });
  });

  it('outlasts a repeat of the report', async () => {
    await report(1, { name: 'Zoe' });
    await shop.client.redact(id, 0, 'name', { with: 'A' });
    await report(1, { name: 'Zoe' });
    expect(await storedText()).not.toContain('Zoe');
  });

  it("of a trait's name outlasts a repeat of the report", async () => {
    await report(1, { traits: { gout: true } });
    await shop.client.redact(id, 1, 'traits', { with: {} });
    await report(1, { traits: { gout: true } });
    expect(await storedText()).not.toContain('gout');
  });

  it('reaches the copy that a late message has caused, and outlasts another one', async () => {
    for (const atDay of [2, 20]) await identify(atDay, { name: 'Zoe' });
    await identify(10, { name: 'Bea' });
    await shop.client.redact(id, 0, 'name');
    await identify(1, { name: 'Zoe' });
    expect(await storedText()).not.toContain('Zoe');
  });

  it('of a restated value reaches its original', async () => {
    for (const atDay of [1, 20]) await report(atDay, { name: 'Zoe' });
    await report(10, { name: 'Bea' }, `${id}-b`);
    await shop.client.link(id, `${id}-b`);
    await shop.client.redact(id, 1, 'name');
    expect(await storedText()).not.toContain('Zoe');
  });

  it('is refused at once if a trait has too many copies', async () => {
    await identify(1, { illness: 'gout' });
    const copy = { type: 'identify', data: { illness: 'gout' }, metadata: { source: 'tracking' } };
    await shop.client.append(id, Array(1000).fill(copy), { aggregate: 'activity' });
    await expect(shop.client.redact(id, 1, 'traits.illness')).rejects.toThrow('1001 copies');
    expect(await storedText()).not.toContain('redacted');
  });

  it('of the stream takes the times along', async () => {
    await report(20, { phone: null });
    await shop.client.remove(id, { aggregate: 'customer' });
    await report(10, { phone: '+49 30 5550999' });
    expect((await stateOf()).profile.phone).toBe('+49 30 5550999');
  });

  it('of the person outlasts a source that touches the old record', async () => {
    await report(1, { name: 'Ana' });
    await shop.client.persons.remove((await shop.client.person(id))!);
    const { status } = await shop.client.report({ source: 'crm', customerId: id, profile: { name: 'Ana' } });
    expect(status).toBe('suppressed');
  });
});

it('an export keeps the times of repeats', async () => {
  const other = await TrackedShop.start();
  onTestFinished(() => other.close());
  for (const atDay of [1, 20]) await report(atDay, { name: 'Ana' });
  await other.import((await runAt(shop.node, ['export', '--customer', id])).stdout);
  expect(await report(10, { name: 'Bea' }, id, other)).toMatchObject({
    status: 'unchanged',
    warnings: [{ code: 'outdated' }],
  });
});

it('gives a profile without an email address the one that a consent names', async () => {
  const email = `${id}@example.com`;
  await shop.client.report({ source: 'crm', customerId: id, email, profile: { consents: { news: true } } });
  expect((await stateOf()).profile).toEqual({ email });
});

it('joins the addresses that concurrent dated lists give one customer number', async () => {
  const list = (asOfDay: number, row: string) =>
    shop.import(`Customer ID,Email,Accepts Email Marketing\n${row}\n`, '--as-of', day(asOfDay).toISOString());
  await Promise.all([list(1, '7001,first@example.com,yes'), list(2, '7001,second@example.com,no')]);
  expect((await shop.client.person({ email: 'first@example.com' }))?.state).toMatchObject({
    profile: { email: 'second@example.com' },
    consents: { 'email-marketing': { withdrawnAtMs: day(2).getTime() } },
  });
});
