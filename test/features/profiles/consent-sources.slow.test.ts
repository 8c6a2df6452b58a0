import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { ConnectedShop, permutationsOf, shopifyCustomer, shopifyOptOut } from '../webhooks/connected-shop.js';

const PURPOSE = 'email-marketing';
let connected: ConnectedShop;
let number = 8300;
let email: string;

beforeAll(async () => {
  connected = await ConnectedShop.start();
});
afterAll(() => connected.shop.close());
beforeEach(nextPerson);

function nextPerson(): void {
  email = `nell${++number}@example.com`;
}

const day = (at: number) => new Date(Date.UTC(2025, 8, at)).toISOString();
const isMailed = async () => (await connected.mailed(email)).length > 0;

async function report(at: number, answer: boolean | { given: true; at: string }, more: object = { email }) {
  const profile = { consents: { [PURPOSE]: answer } };
  const { warnings } = await connected.shop.client.report({
    source: 'mailer',
    asOf: day(at),
    profile,
    ...more,
  });
  // All these reports have old dates, which is no matter of consent.
  return warnings.map(({ code }) => code);
}

function record(at: number, state: string, answeredAt: string | null = null, id = number) {
  const consent = { state, consent_updated_at: answeredAt };
  return shopifyCustomer(id, email, state, { updated_at: day(at), email_marketing_consent: consent });
}

const webhook = (...given: Parameters<typeof record>) => connected.send(record(...given));
const webhookWarnings = async () => JSON.stringify(await connected.shop.admin.writeKeys.warnings('shopify'));

async function file(at: number, cell: string, ...options: string[]): Promise<string> {
  const rows = `Customer ID,Email,Accepts Email Marketing\n${number},${email},${cell}\n`;
  return JSON.stringify(await connected.shop.import(rows, '--identify', '--as-of', day(at), ...options));
}

it('a list that still says yes leaves an opt-out in force, and says so', async () => {
  await file(1, 'yes');
  await report(10, false);
  expect(await file(20, 'yes', '--dry-run')).toContain('withdrawal-stands');
  expect(await file(20, 'yes', '--on-change', 'correct')).toContain('withdrawal-stands');
  expect(await isMailed()).toBe(false);
});

it("a yes with its own date counts, even if that is the list's date", async () => {
  await report(10, false);
  const summary = await connected.import(
    [record(20, 'subscribed', day(20))],
    '--identify',
    '--as-of',
    day(20),
  );
  expect(JSON.stringify(summary)).toContain('given-again');
  expect(await isMailed()).toBe(true);
});

it('a webhook that still says yes leaves an opt-out in force, in any order', async () => {
  for (const steps of permutationsOf([
    () => webhook(1, 'subscribed'),
    () => report(10, false),
    () => webhook(20, 'subscribed'),
  ])) {
    nextPerson();
    for (const step of steps) await step();
    expect(await isMailed()).toBe(false);
  }
  expect(await webhookWarnings()).toContain('withdrawal-stands');
});

it("a webhook's yes counts if the shop's list said no in between, in any order", async () => {
  for (const steps of permutationsOf<() => Promise<unknown>>([
    () => report(10, false),
    () => file(15, 'no'),
    () => webhook(20, 'subscribed'),
  ])) {
    nextPerson();
    for (const step of steps) await step();
    expect(await isMailed()).toBe(true);
  }
});

it('a second account in the shop does not undo the opt-out of the first', async () => {
  await webhook(1, 'subscribed', null, number + 1000);
  await connected.send(shopifyOptOut(number, email, day(10)));
  await webhook(20, 'subscribed', null, number + 1000);
  expect(await isMailed()).toBe(false);
});

it('an appended withdrawal comes from another source', async () => {
  await webhook(1, 'subscribed');
  const event = { type: 'consent-withdrawn', data: { purpose: PURPOSE }, occurredAt: new Date(day(10)) };
  await connected.shop.client.append((await connected.idOf({ email }))!, event);
  await webhook(20, 'subscribed');
  expect(await isMailed()).toBe(false);
});

const appended = (type: string, at: number) => ({
  type,
  data: { purpose: PURPOSE },
  occurredAt: new Date(day(at)),
});

it.for(['append', 'write', 'linked'])('an appended opt-out ends a later repeated yes: %s', async (way) => {
  const { client } = connected.shop;
  await webhook(20, 'subscribed');
  const buyerId = (await connected.idOf({ email }))!;
  const id = way === 'linked' ? `user-${number}` : buyerId;
  if (way === 'linked') {
    await client.append(id, { type: 'tagged', data: { tag: 'app' } });
    await client.link(id, buyerId);
  }
  const events = [appended('consent-withdrawn', 10)];
  await (way === 'write' ? client.write(id, { appends: [{ events }] }) : client.append(id, events));
  expect(await isMailed()).toBe(false);
  await webhook(25, 'subscribed');
  expect(await isMailed()).toBe(false);
});

it.for(['append', 'file'])('a yes between two opt-outs does not count: %s', async (way) => {
  await file(1, 'no');
  await report(10, false);
  const [customerId, yes] = [(await connected.idOf({ email }))!, appended('consent-given', 7)];
  if (way === 'file') await connected.shop.import(JSON.stringify({ customerId, ...yes }));
  else await connected.shop.client.append(customerId, yes);
  expect(await isMailed()).toBe(false);
});

it('an appended opt-out never causes a yes', async () => {
  await report(1, true);
  await report(20, true);
  await connected.shop.client.append((await connected.idOf({ email }))!, appended('consent-withdrawn', 10));
  expect(await isMailed()).toBe(false);
});

it('the command warns of an appended withdrawal that is older than the yes', async () => {
  await report(20, { given: true, at: day(20) });
  const words = [
    (await connected.idOf({ email }))!,
    'consent-withdrawn',
    JSON.stringify({ purpose: PURPOSE }),
  ];
  expect((await connected.run('append', ...words, '--occurred-at', day(10))).stderr).toContain(
    'stays in force',
  );
});

it('an opt-out in a file of events ends a later repeated yes', async () => {
  await webhook(20, 'subscribed');
  const line = {
    customerId: await connected.idOf({ email }),
    type: 'consent-withdrawn',
    data: { purpose: PURPOSE },
    occurredAt: day(10),
  };
  await connected.shop.import(JSON.stringify(line));
  expect(await isMailed()).toBe(false);
});

it('an opt-out in an undated list ends a later repeated yes', async () => {
  await webhook(20, 'subscribed');
  await connected.import([record(10, 'unsubscribed', day(10))], '--identify', '--source', 'outlet');
  expect(await isMailed()).toBe(false);
});

it.for(['webhook', 'file'])('"never asked" in a %s ends only the yes of its own source', async (entrance) => {
  const unasked = async () => void (await (entrance === 'file' ? file : webhook)(20, 'not_subscribed'));
  for (const steps of permutationsOf<() => Promise<unknown>>([() => report(10, true), unasked])) {
    nextPerson();
    for (const step of steps) await step();
    expect(await isMailed()).toBe(true);
  }
  nextPerson();
  await webhook(10, 'subscribed');
  await unasked();
  expect(await isMailed()).toBe(false);
});

it("warns if a repeated no ends another source's yes", async () => {
  await report(10, { given: true, at: day(10) });
  await webhook(20, 'unsubscribed');
  expect(await isMailed()).toBe(false);
  expect(await webhookWarnings()).toContain('consent-overridden');
});

it.for([
  ['id', 'a later time'],
  ['id', 'no time'],
  ['address', 'a later time'],
  ['address', 'no time'],
])("a repeated true leaves another source's opt-out by %s in force, with %s", async ([name, time]) => {
  const customerId = `user-${number}`;
  const when = time === 'no time' ? { asOf: undefined } : {};
  const app = { customerId, email, source: 'app', ...when };
  expect(await report(1, true, app)).toEqual([]);
  await report(10, false, { ...(name === 'id' ? { customerId } : { email }), ...when });
  expect(await report(20, true, app)).toEqual(['withdrawal-stands']);
  expect(await isMailed()).toBe(false);

  // The source has heard of the opt-out, so its next true is a new answer.
  await report(21, false, app);
  expect(await report(22, true, app)).toEqual([]);
  expect(await isMailed()).toBe(true);
});

it.for(['id', 'address'])('a source that reports by %s can switch between false and true', async (name) => {
  const app = { email, ...(name === 'id' && { customerId: `user-${number}` }), asOf: undefined };
  for (const answer of [false, true, false, true, true]) {
    expect(await report(1, answer, app)).toEqual([]);
    expect(await isMailed()).toBe(answer);
  }
});

it('a consent with its own time overrides the opt-out of another source', async () => {
  await report(10, false);
  expect(await report(21, { given: true, at: day(21) }, { email, source: 'app' })).toEqual([]);
  expect(await isMailed()).toBe(true);
});

it.for(['before', 'after'])(
  "a withdrawal holds from a link %s the shop's yes until the unlink",
  async (when) => {
    const { client } = connected.shop;
    const customerId = `user-${number}`;
    await report(10, false, { customerId });
    await webhook(1, 'not_subscribed');
    const buyerId = (await connected.idOf({ email }))!;
    if (when === 'before') await client.link(customerId, buyerId);
    await webhook(20, 'subscribed');
    if (when === 'after') await client.link(customerId, buyerId);
    expect((await connected.person(buyerId))!.state!.consents[PURPOSE]).toHaveProperty('withdrawnAtMs');
    await client.unlink(customerId, buyerId);
    expect(await isMailed()).toBe(true);
  },
);

it("an old withdrawal keeps its time while a linked customer's later one ends a consent", async () => {
  const { client } = connected.shop;
  const [early, agreed, late] = [`early-${number}`, `agreed-${number}`, `late-${number}`];
  await client.append(early, appended('consent-withdrawn', 1));
  await client.append(agreed, appended('consent-given', 20));
  await client.append(late, appended('consent-withdrawn', 25));
  for (const otherId of [agreed, late]) await client.link(early, otherId);
  for (const otherId of [late, agreed]) await client.unlink(early, otherId);

  await client.append(early, appended('consent-given', 10));
  expect((await connected.person(early))!.state!.consents[PURPOSE]).not.toHaveProperty('withdrawnAtMs');
});

it.for([
  ['counts', true],
  ['is withdrawn', false],
] as const)(
  'a repeated yes that %s loses to an opt-out once the customer with the "never asked" is removed',
  async ([, counts]) => {
    const { client } = connected.shop;
    const [optedOutId, otherEmail] = [`user-${number}`, `other-${email}`];
    await file(20, 'yes');
    const rows = `Customer ID,Email,Accepts Email Marketing\n,${otherEmail},not_subscribed\n`;
    await connected.shop.import(rows, '--identify', '--as-of', day(10));
    const [buyerId, unaskedId] = [
      (await connected.idOf({ email }))!,
      (await connected.idOf({ email: otherEmail }))!,
    ];
    await report(5, false, { customerId: optedOutId });
    if (!counts) await report(15, false, { customerId: unaskedId, source: 'crm' });
    for (const otherId of [unaskedId, optedOutId]) await client.link(buyerId, otherId);
    expect(await isMailed()).toBe(counts);

    await client.remove(unaskedId);
    expect(await isMailed()).toBe(false);
  },
);

it("a plain true does not override a linked customer's withdrawal", async () => {
  await report(10, false);
  await report(20, true, { customerId: 'repeater', source: 'app' });
  await connected.shop.client.link('repeater', (await connected.idOf({ email }))!);
  expect((await connected.person('repeater'))!.state!.consents[PURPOSE]).toHaveProperty('withdrawnAtMs');
});

it('an import of an export adds nothing to the answers', async () => {
  await webhook(25, 'unsubscribed');
  await webhook(26, 'subscribed');
  const stored = await connected.tracesOf('"$profile"');
  await connected.shop.import((await connected.run('export')).stdout);
  expect(await connected.tracesOf('"$profile"')).toHaveLength(stored.length);
});

it("stores a late opt-out of a customer whose repeated yes a linked customer's opt-out has kept out", async () => {
  const { client } = connected.shop;
  const [one, other] = [`one-${number}`, `other-${number}`];
  await report(28, false, { customerId: one });
  await client.identify({ customerId: other });
  await client.link(one, other);
  await report(5, true, { customerId: other });
  await report(3, false, { customerId: other });
  expect(await client.get(other)).toHaveProperty(['state', 'consents', PURPOSE, 'withdrawnAtMs']);
});
