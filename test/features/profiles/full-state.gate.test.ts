import { afterAll, beforeAll, expect, it } from 'vitest';
import { CUSTOMER_STATE_LIMITS } from '../../../src/core/shop/customer-state.js';
import { ConnectedShop, shopifyCustomer, soon } from '../webhooks/connected-shop.js';

const { tagsMax, purposesMax } = CUSTOMER_STATE_LIMITS;
let connected: ConnectedShop;

beforeAll(async () => {
  connected = await ConnectedShop.start({ httpListen: '127.0.0.1:0' });
});
afterAll(() => connected.shop.close());

const names = (prefix: string, length: number) => Array.from({ length }, (_, at) => `${prefix}${at}`);
const stateOf = async (id: string) => (await connected.person(id))!.state!;
const tag = (id: string, tags: readonly string[]) =>
  connected.shop.client.append(
    id,
    tags.map((tag) => ({ type: 'tagged', data: { tag } })),
  );

it('keeps the first tag, and tells an append that finds no room', async () => {
  await tag('full', ['do-not-contact', ...names('t', tagsMax - 2)]);
  expect((await connected.run('append', 'full', 'tagged', '{"tag":"last"}')).stderr).toBe('');
  expect((await connected.run('append', 'full', 'tagged', '{"tag":"more"}')).stderr).toContain(
    `${tagsMax} tags`,
  );
  await connected.run('append', 'full', 'name-changed', '{"name":"Ada"}');
  const { tags, changedAtMs } = await stateOf('full');
  expect([tags.length, tags[0], tags.at(-1)]).toEqual([tagsMax, 'do-not-contact', 'last']);
  expect(changedAtMs.leftOut).toEqual({ tags: expect.any(Number) });
  expect((await connected.run('find', 'tag', 'do-not-contact')).stdout).toContain('full');
});

it('warns each kind of plain write, and an import', async () => {
  const { client, node } = connected.shop;
  await tag('plain', names('t', tagsMax));
  const event = { type: 'tagged', data: { tag: 'more' } };
  const warned = { warnings: [{ code: 'too-many-tags' }] };
  expect(await client.append('plain', event)).toMatchObject(warned);
  expect(await client.appendMany([{ customerId: 'plain', events: [event] }])).toMatchObject([warned]);
  expect((await client.write('plain', { appends: [{ events: [event] }] })).appends).toMatchObject([warned]);
  const posted = await fetch(`${node.httpUrl}/v1/customers/plain/events`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(event),
  });
  expect(await posted.json()).toMatchObject(warned);
  const imported = await connected.shop.import(`${JSON.stringify({ customerId: 'plain', ...event })}\n`);
  expect(JSON.stringify(imported)).toContain('too-many-tags');
});

it.for(['webhook', 'dated', 'undated'])(
  'warns of 5,000 tags, and later replaces them: %s',
  async (entrance) => {
    const email = `${entrance}@example.com`;
    const send = async (day: number, tags: readonly string[]) => {
      const at = `2025-02-0${day}T00:00:00Z`;
      const hook = shopifyCustomer(entrance.charCodeAt(0), email, 'subscribed', {
        updated_at: at,
        tags: tags.join(),
      });
      if (entrance !== 'webhook')
        return await connected.import([hook], ...(entrance === 'dated' ? ['--as-of', at] : []));
      await connected.send(hook);
      return await connected.shop.admin.writeKeys.warnings('shopify');
    };
    await send(1, ['do-not-contact']);
    const id = (await connected.idOf({ email }))!;
    await tag(id, names('own', 10));
    expect(JSON.stringify(await send(2, [...names('a', 4999), 'do-not-contact']))).toContain('too-many-tags');
    expect((await stateOf(id)).tags).toHaveLength(tagsMax);
    expect((await stateOf(id)).tags).toContain('do-not-contact');
    await send(3, names('b', 240));
    expect((await stateOf(id)).tags.toSorted()).toEqual([...names('b', 240), ...names('own', 10)].sort());
  },
);

it('keeps the first consents, and warns of one that finds no room', async () => {
  const { client } = connected.shop;
  await client.append(
    'asked',
    names('p', purposesMax).map((purpose) => ({ type: 'consent-withdrawn', data: { purpose } })),
  );
  const result = await client.report({
    source: 'app',
    customerId: 'asked',
    profile: { consents: { more: true } },
  });
  expect(result.warnings).toMatchObject([{ code: 'too-many-consents' }]);
  expect(Object.keys((await stateOf('asked')).consents)).toEqual(names('p', purposesMax));
});

it("keeps a trait's value if an appended one does not fit", async () => {
  const append = (traits: object) =>
    connected.run('append', 'wordy', 'traits-changed', JSON.stringify({ traits }));
  await append({ plan: 'pro', notes: Array(8).fill('x'.repeat(1000)) });
  expect((await append({ plan: 'x'.repeat(1000) })).stderr).toContain('"traits.plan"');
  expect((await stateOf('wordy')).profile.traits!.plan).toBe('pro');
});

it('warns of a link that gives a person more tags than fit', async () => {
  await tag('busy', names('t', tagsMax));
  await tag('alike', ['t0']);
  await tag('quiet', ['do-not-contact']);
  const { client } = connected.shop;
  expect((await client.link('busy', 'alike')).warnings ?? []).toEqual([]);
  expect((await client.link('busy', 'quiet')).warnings).toEqual([expect.stringContaining(`${tagsMax} tags`)]);
});

it("keeps a removed person's withdrawals of all purposes", async () => {
  const { client } = connected.shop;
  const email = 'wary@example.com';
  const report = (profile: object, asOf?: string) => client.report({ source: 'app', email, profile, asOf });
  await report({ name: 'Wary' });
  await connected.erase(email);
  const withdraw = (purposes: string[], asOf: string) =>
    report({ consents: Object.fromEntries(purposes.map((purpose) => [purpose, false])) }, asOf);
  const asOf = soon();
  for (const prefix of 'abcd') await withdraw(names(prefix, purposesMax / 4), asOf);
  await withdraw(['d0'], new Date(Date.parse(asOf) + 1).toISOString());
  const { customerId } = await report({ registeredAt: asOf }, asOf);
  expect(Object.keys((await stateOf(customerId!)).consents)).toHaveLength(purposesMax);
});
