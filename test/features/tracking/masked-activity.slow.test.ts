/** What a masked account sees of the built-in `activity`. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Client, Condition } from '../../../src/client/index.js';
import { ROLES } from '../../../src/core/access/roles.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { postTracked } from '../../support/tracked-shop.js';
import { sqlAt } from '../../tools/sql.js';

const aggregate = 'activity';
const PHONE = 351912345678;
const PERSONAL = new RegExp(`secret|${PHONE}`);

let shop: GuardedNode;
let analyst: Client;
let token: string;
let key: string;

beforeAll(async () => {
  shop = await startGuardedNode({ trackingListen: '127.0.0.1:0' });
  token = await shop.grant('analyst', { ...ROLES.analyst, segments: true, consumers: ['*'] });
  analyst = shop.clientWith(token);
  ({ key } = await shop.adminWith(shop.rootToken).writeKeys.create('site', { isBrowser: true }));
});
afterAll(() => shop.stop());

async function track(userId: string, properties: object, more: object = {}) {
  const message = {
    type: 'track',
    event: 'Signed Up',
    userId,
    properties,
    context: { ip: 'secret' },
    ...more,
  };
  const { body } = await postTracked(`${shop.node.trackingUrl}/v1/batch`, { batch: [message] }, key);
  expect(body).toEqual({ success: true });
}

const eventsOf = (id: string) => collect(analyst.read(id, { aggregate }));
const why = (id: string, path: string) =>
  shop.command(token, ['why', id, path, '--aggregate', aggregate, '--json']);

it('shows numbers and the properties of orders and products, and nothing else', async () => {
  const product = { sku: 'TEA', name: 'Green tea', price: '7.90', quantity: 2 };
  const shown = {
    seats: 3,
    hotel_nights: 2,
    sizes: [38, 39],
    order_id: 'A-1',
    currency: 'EUR',
    total: '15.80',
  };
  const properties = {
    ...shown,
    email: 'secret@example.com',
    name: 'secret',
    phone: PHONE,
    isPregnant: true,
    url: 'https://example.com/welcome?email=secret',
    value: 'secret',
    tags: ['secret'],
    sku: { owner: 'secret' },
    shipping: { floor: 3 },
    plan: { seats: 5, name: 'secret' },
    products: [{ ...product, engraving: 'secret' }, { engraving: 'secret' }],
  };
  await track('ana', properties, { messageId: 'm-1' });
  const [event] = await eventsOf('ana');
  expect(event!.data).toEqual({ ...shown, plan: { seats: 5 }, products: [product, {}] });
  expect(event!.metadata).toEqual({ source: 'tracking', browser: true, messageId: 'm-1' });
});

it('hides all of a page view, and of appended text and metadata', async () => {
  await track('bo', { path: '/users/secret', referrer: 'secret' }, { type: 'page', name: 'secret' });
  await shop.root.append('bo', { type: 'wrote', data: 'secret', metadata: { by: 'secret' } }, { aggregate });
  const events = await eventsOf('bo');
  expect(events.map(({ type, data }) => [type, data])).toEqual([
    ['page', {}],
    ['wrote', {}],
  ]);
  expect(events[1]!.metadata).toEqual({});
  expect(Object(await analyst.get('bo', { aggregate })).state.types.wrote).toMatchObject({
    events: 1,
    lastData: {},
  });
});

it('refuses conditions and explanations that would reveal a hidden property', async () => {
  await track(
    'cy',
    { email: 'secret', to: `${PHONE}`, value: 'secret', sku: 'MUG', price: 4 },
    { event: 'Shared' },
  );
  const did = { did: 'Shared', aggregate };
  const state = (path: string) => ({ state: path, aggregate, exists: true });
  const revealing: Condition[] = [
    { ...did, where: { email: 'secret' } },
    { ...did, where: { to: { gte: PHONE } } },
    { ...did, where: { value: { contains: 's' } } },
    { ...did, where: { 'sku.owner': 'secret' } },
    { ...did, sum: 'to', gte: PHONE },
    ...['types.Shared', 'types.Shared.lastData', 'types.Shared.lastData.value'].map(state),
  ];
  for (const condition of revealing)
    await expect(analyst.segments.preview(condition), JSON.stringify(condition)).rejects.toThrow('is masked');
  for (const condition of [
    { ...did, where: { sku: 'MUG', price: { gt: 3 } } },
    { ...did, sum: 'price', eq: 4 },
    { state: 'types.Shared.events', aggregate, eq: 1 },
  ])
    expect(await analyst.segments.preview(condition)).toMatchObject({ matching: 1 });
  expect((await why('cy', 'types.Shared.lastData.email')).stderr).toContain('is masked');
  for (const path of ['types', 'types.Shared', 'types.Shared.lastData']) {
    const { stdout } = await why('cy', path);
    expect(stdout).toContain('MUG');
    expect(stdout).not.toMatch(PERSONAL);
  }
});

it('no entrance shows a personal value, wherever it lies, and the sums stay', async () => {
  const name = fc.constantFrom('name', 'value', 'total', 'products', 'shipping', 'url', 'note', 'user');
  const personalName = fc.constantFrom('phone', 'Phone Number', 'userTel', 'MOBILE', 'billing_zip', 'a@b.c');
  const { properties } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('secret', '/?q=secret', 7, true, null),
      fc.dictionary(personalName, fc.constantFrom(PHONE, `${PHONE}`, [PHONE], { main: PHONE }), {
        maxKeys: 2,
      }),
      fc.array(tie('value'), { maxLength: 2 }),
      tie('properties'),
    ),
    // A product's name is the only text that is shown.
    properties: fc.dictionary(name, tie('value'), { maxKeys: 3 }).map(({ products, ...others }) => ({
      ...others,
      products: [{ note: products }],
    })),
  }));
  const samples = await fc.sample(properties, { numRuns: 60 });
  for (const [at, sample] of samples.entries()) {
    const data = { ...sample, revenue: at };
    if (at % 2 === 0) await track(`law-${at}`, data, { event: 'Bought' });
    else await shop.root.append(`law-${at}`, { type: 'Bought', data, metadata: sample }, { aggregate });
  }

  const answersTo = async (token: string) => {
    const client = shop.clientWith(token);
    const ids = samples.map((_, at) => `law-${at}`);
    const subscribed = [];
    for await (const item of client.subscribe({ from: 'beginning' })) {
      if (item.kind === 'caughtUp') break;
      subscribed.push(item);
    }
    const consumed: unknown[] = [];
    const options = { aggregates: [aggregate], eventTypes: ['Bought'], from: 'beginning' } as const;
    const consumer = client.consume(token === shop.rootToken ? 'plain' : 'masked', options, (event) => {
      consumed.push(event);
    });
    await expect.poll(() => consumed.length).toBe(samples.length);
    await consumer.close();
    const sql = sqlAt(shop.node.address, token);
    const headers = { authorization: `Bearer ${token}` };
    const each = (read: (id: string) => unknown) => Promise.all(ids.map(read));
    const answers = {
      subscribed,
      consumed,
      events: await each((id) => collect(client.read(id, { aggregate, asStored: true }))),
      states: await client.getMany(ids, { aggregate }),
      persons: await each((id) => client.person(id, { aggregate })),
      explained: await each((id) => client.explain(id, 'types', { aggregate })),
      http: await each(async (id) =>
        (await fetch(`${shop.node.httpUrl}/v1/persons/${id}/events?aggregate=activity`, { headers })).json(),
      ),
      sqlEvents: await sql.rows('from events'),
      sqlStates: await sql.rows('from states'),
    };
    const text = (answer: unknown) => JSON.stringify(answer, (_, one) => (typeof one === 'bigint' ? 0 : one));
    return {
      entrances: Object.keys(answers),
      revealing: Object.entries(answers).flatMap(([entrance, one]) =>
        PERSONAL.test(text(one)) ? entrance : [],
      ),
      sum: await sql.rows("select sum((data->>'revenue')::int)::int from events where type = 'Bought'"),
    };
  };
  const plain = await answersTo(shop.rootToken);
  expect(plain).toMatchObject({ revealing: plain.entrances, sum: [[1770]] });
  expect(await answersTo(token)).toEqual({ ...plain, revealing: [] });
});
