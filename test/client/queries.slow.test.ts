import { afterAll, beforeAll, describe, expect, expectTypeOf, it } from 'vitest';
import {
  type Client,
  type CustomerState,
  connect,
  customer,
  defineAggregate,
  defineIndex,
  defineProjection,
} from '../../src/client/index.js';
import { z } from '../../src/core/model/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { startRealNode } from '../support/real-node.js';

const byCountry = defineIndex({
  name: 'country',
  version: 1,
  of: customer,
  keys: ({ profile: { address } }) => [address && [address.country, address.city]],
});
const numbers = defineAggregate({
  type: 'numbers',
  stateVersion: 1,
  initial: 0,
  events: {
    drawn: { schema: z.strictObject({ value: z.int() }), fold: (_, { data }) => data.value },
    reset: { schema: z.strictObject({}), fold: () => 0 },
  },
});
const byLastDrawn = defineIndex({ name: 'last-drawn', version: 1, of: numbers, keys: (last) => [last] });
const sumByParity = defineProjection({
  name: 'sum-by-parity',
  version: 1,
  initial: 0,
  from: { aggregate: numbers, events: ['drawn'] },
  key: ({ data }) => (data.value % 2 === 0 ? 'even' : 'odd'),
  add: (total, { data }) => total + data.value,
  merge: (a, b) => a + b,
});
/** By customer. */
const drawnSinceReset = defineProjection({
  name: 'drawn-since-reset',
  version: 1,
  initial: { count: 0 },
  from: { aggregate: numbers },
  add: (total, { type }) => (type === 'reset' ? undefined : { count: total.count + 1 }),
});

let node: RunningNode;
let client: Client;
beforeAll(async () => {
  const aggregates = [numbers, byCountry, byLastDrawn, sumByParity, drawnSinceReset];
  node = await startRealNode({ partitions: 4, aggregates });
  client = connect(node.address);
  const cities = ['Lyon', 'Paris', 'Nice'];
  await client.appendMany(
    Array.from({ length: 30 }, (_, number) => ({
      customerId: `c${number}`,
      events: {
        type: 'registered',
        data: {
          email: `C${number}@Example.com`,
          phone: `+33 ${1000 + number}`,
          address: { street: 'Rue 1', city: cities[number % 3], country: 'FR' },
        },
      },
    })),
  );
});
afterAll(async () => {
  await client.close();
  await node.stop();
});

const idsOf = (found: { customerId: string }[]) => found.map(({ customerId }) => customerId);

describe('client.find', () => {
  it("gives the states of the index's aggregate, also by the index's name", async () => {
    await client.append('c1', { type: 'reset', data: {} }, { aggregate: 'numbers' });
    for (const keys of [0, { from: 0 }])
      expect(await client.find('last-drawn', keys, { states: true }).toArray()).toMatchObject([
        { customerId: 'c1', state: 0 },
      ]);
  });

  it('finds a customer by email right after the append, however it is written', async () => {
    for (let number = 0; number < 100; number++) {
      await client.append(`new-${number}`, {
        type: 'registered',
        data: { email: `New${number}@example.com` },
      });
      expect(await client.find('email', `NEW${number}@example.com`).toArray()).toEqual([
        { customerId: `new-${number}`, key: `new${number}@example.com` },
      ]);
    }
    expect(idsOf(await client.find('phone', '+33 (10) 07').toArray())).toEqual(['c7']);
  });

  it('finds ranges in order, page by page, from either end', async () => {
    const { keys, ids } = { keys: { prefix: ['FR', 'Nice'] }, ids: ['c2', 'c5', 'c8', 'c11', 'c14'] };
    const all = await client.find(byCountry, keys).toArray();
    expect(all).toHaveLength(10);
    expect(idsOf(all)).toEqual(expect.arrayContaining(ids));
    expect(all[0]!.key).toEqual(['FR', 'Nice']);
    for (const descending of [false, true]) {
      const found: string[] = [];
      let pageToken: string | undefined;
      do {
        const page = client.find(byCountry, keys, { limit: 3, descending, pageToken });
        found.push(...idsOf(await page.toArray()));
        pageToken = page.nextPageToken;
      } while (pageToken !== undefined);
      expect(found).toEqual(idsOf(descending ? all.toReversed() : all));
    }
    const cities = (await client.find(byCountry, { from: ['FR', 'M'], to: ['FR', 'P'] }).toArray()).map(
      ({ key }) => key,
    );
    expect(new Set(cities.map(String))).toEqual(new Set(['FR,Nice']));
  });

  it('looks up states, of the type that the definition knows', async () => {
    for await (const found of client.find(byCountry, ['FR', 'Lyon'], { states: true })) {
      if (found.status !== 'found') throw new Error(found.status);
      expectTypeOf(found.state).toEqualTypeOf<CustomerState>();
      expect(found.state.profile.email).toBe(`${found.customerId.toUpperCase()}@Example.com`);
      expect(JSON.parse(JSON.stringify(found))).toMatchObject({
        customerId: found.customerId,
        revision: '0',
      });
    }
  });
});

it('a question may take longer than the client allows by default', async () => {
  await using hasty = connect({ address: node.address, deadlineMs: 1 });
  const patiently = { deadlineMs: 60_000 };
  expect(idsOf(await hasty.find('email', 'c7@example.com', patiently).toArray())).toEqual(['c7']);
  const [found] = await hasty.find('email', 'c7@example.com', { ...patiently, states: true }).toArray();
  expect(found?.status).toBe('found');
});

describe('client.list', () => {
  it('goes through all customers, with their states', async () => {
    const first = client.list({ limit: 20 });
    const ids = idsOf(await first.toArray());
    expect(ids).toHaveLength(20);
    const others = await client
      .list<CustomerState>({ pageToken: first.nextPageToken, states: true })
      .toArray();
    expect(others.every(({ status }) => status === 'found')).toBe(true);
    ids.push(...idsOf(others));
    const expected = Array.from({ length: 30 }, (_, number) => `c${number}`);
    expect(ids.filter((id) => id.startsWith('c')).sort()).toEqual(expected.sort());
  });
});

describe('client.for a projection', () => {
  it('has the totals of the numbers from 0 to 100 by parity', async () => {
    await client.appendMany(
      Array.from({ length: 101 }, (_, value) => ({
        customerId: `player-${value % 7}`,
        aggregate: 'numbers',
        events: { type: 'drawn', data: { value } },
      })),
    );
    const sums = client.for(sumByParity);
    const even: number | undefined = await sums.get('even');
    expect(even).toBe(2550);
    expect(await sums.get('odd')).toBe(2500);
    expect(await client.for('sum-by-parity').get('odd')).toBe(2500);
    expect(await sums.get('neither')).toBeUndefined();
    expect(await sums.list().toArray()).toEqual([
      { key: 'even', value: 2550 },
      { key: 'odd', value: 2500 },
    ]);
    expect(await sums.list({ from: 'f' }, { descending: true }).toArray()).toEqual([
      { key: 'odd', value: 2500 },
    ]);
  });

  it('by customer begins again after a drop, and touches no other', async () => {
    const { append } = client.for(numbers);
    const counts = client.for(drawnSinceReset);
    const draw = (id: string) => append(id, { type: 'drawn', data: { value: 1 } });
    await draw('ana');
    await draw('ana');
    await draw('ben');
    expect(await counts.get('ana')).toEqual({ count: 2 });
    await append('ana', { type: 'reset', data: {} });
    expect(await counts.get('ana')).toBeUndefined();
    await draw('ana');
    expect([await counts.get('ana'), await counts.get('ben')]).toEqual([{ count: 1 }, { count: 1 }]);
    await client.remove('ana');
    expect(await counts.get('ana')).toBeUndefined();
  });
});

it.each<[string, () => unknown, string]>([
  [
    'no key',
    () => client.find('email', undefined as never),
    'a key must be a text, a number or a list of them',
  ],
  ['a Date', () => client.find('last-order', new Date(0) as never), 'a key must be a text'],
  ['a Map', () => client.find('email', new Map() as never), 'a key must be a text'],
  ['a Date for totals', () => client.for(sumByParity).list(new Date(0) as never), 'a key must be a text'],
  ['no definition', () => client.for(undefined as never), 'for needs a definition'],
  ['a misspelt range', () => client.find('email', { prefx: 'a' } as never), 'did you mean prefix?'],
  ['a misspelt option', () => client.list({ descending: true } as never), "there is no option 'descending'"],
  ['a wrong limit', () => client.list({ limit: 0 }), 'limit must be a whole number of at least 1'],
  [
    'an unknown index',
    () => client.find('emails', 'a').toArray(),
    "no index 'emails'. Did you mean 'email'?",
  ],
  ['a foreign token', () => client.list({ pageToken: 'abc' }).toArray(), 'page token'],
])('%s is refused', async (_what, call, message) => {
  await expect((async () => await call())()).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining(message),
  });
});
