import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Client, connect, type KeyRange } from '../../../src/client/index.js';
import type { Key } from '../../../src/core/model/view-types.js';
import type { RunningNode } from '../../../src/embedded.js';
import { collect } from '../../support/collect.js';
import { askHttp } from '../../support/http-api.js';
import { runAt, startRealNode } from '../../support/real-node.js';

let node: RunningNode;
let client: Client;

const registered = (data: object) => ({ type: 'registered', data });
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const ordered = (orderId: string, at = '2025-03-01T00:00:00Z') => ({
  type: 'order-placed',
  data: { orderId, itemCount: 1, total: { amountMinor: 100, currency: 'EUR' } },
  occurredAt: new Date(at),
});

beforeAll(async () => {
  node = await startRealNode({ partitions: 4 });
  client = connect(node.address);
  await client.append('rene', [
    registered({ email: 'Rene\u0301@example.fr', phone: '+33 (0)1 99 00 12 34' }),
    ...[tagged('Großkunde'), tagged('B2B'), tagged('b2b')],
    ordered('#5001', '2025-06-30T22:30:00Z'),
  ]);
  await client.append('gina', [
    registered({ email: 'jos\u00e9@example.it', phone: '+39 06 5550 1234' }),
    ...[tagged('b2b'), tagged('b2b north')],
    ordered('Caf\u00e9-7', '2025-07-01T08:00:00Z'),
  ]);
  await client.append(
    'hugo',
    Array.from({ length: 50 }, (_, at) => ordered(`K-${100 + at}`)),
  );
  await client.append('ines', ordered('K-900'));
});
afterAll(async () => {
  await client.close();
  await node.stop();
});

const find = async (index: string, keys: Key | KeyRange) =>
  (await collect(client.find(index, keys))).map(({ customerId }) => customerId).sort();
const search = async (text: string) => {
  const { json } = await askHttp(node.httpUrl!, `GET /v1/search?q=${encodeURIComponent(text)}`);
  expect(json.failures).toEqual([]);
  return {
    ids: json.customers.map(({ customerId }: { customerId: string }) => customerId),
    hasMore: json.hasMore,
  };
};

describe('built-in indexes', () => {
  it.each([
    ['email', 'ren\u00e9@example.fr', 'rene'],
    ['email', 'JOSE\u0301@example.it', 'gina'],
    ['email', ' \u200ejos\u00e9@example.it\u00a0\n', 'gina'],
    ['email', 'ｊｏｓ\u00e9＠example.it', 'gina'],
    ['phone', '+33199001234', 'rene'],
    ['phone', '0033 01 99 00 12 34', 'rene'],
    ['phone', '＋３３ 199001234', 'rene'],
    ['phone', '+39 (0)6 5550 1234', 'gina'],
    ['tag', ' GROSSKUNDE ', 'rene'],
    ['order', 'Cafe\u0301-7 ', 'gina'],
    ['last-order', '2025-07-01T00:30+02:00', 'rene'],
  ])('find by %s %j, and so does a search', async (index, text, customerId) => {
    expect(await find(index, text)).toEqual([customerId]);
    expect((await search(text)).ids).toEqual([customerId]);
  });

  it('keep apart what differs', async () => {
    expect(await find('phone', '+39 6 5550 1234')).toEqual([]);
    expect(await find('phone', { prefix: 'gina' })).toEqual([]);
    expect(await find('order', 'k-900')).toEqual([]);
    expect(await find('tag', { prefix: 'B2B ' })).toEqual(['gina']);
  });

  it('return tags as they are spelt, and each customer once', async () => {
    expect(await collect(client.find('tag', 'b2B'))).toEqual([
      { customerId: 'gina', key: 'b2b' },
      { customerId: 'rene', key: 'B2B' },
    ]);
    const first = client.find('tag', { from: 'B2B' }, { limit: 1 });
    const found = await collect(first);
    found.push(...(await collect(client.find('tag', { from: 'B2B' }, { pageToken: first.nextPageToken }))));
    expect(found.map(({ key }) => key)).toEqual(['b2b', 'B2B', 'b2b north', 'Großkunde']);
  });

  it.each<[Key | KeyRange, string[]]>([
    [{ from: '2025-07-01T08:00:00Z' }, ['gina']],
    [{ from: '2025-07-01T00:00:00+02:00' }, ['gina', 'rene']],
    [{ from: '2025-06', to: '2025-07-01T08:00Z' }, ['rene']],
    [{ from: '2025-06-30', to: '2025-07-01T03:00:00.001-05:00' }, ['gina', 'rene']],
    [{ prefix: '2025-06-30T22' }, ['rene']],
    ['2025-07-01', ['gina']],
  ])('take %j as moments', async (keys, customerIds) => {
    expect(await find('last-order', keys)).toEqual(customerIds);
  });

  it.each([
    { from: 'yesterday' },
    { to: '01.07.2025' },
    { from: 1_751_328_000_000 },
    { prefix: 'July' },
    '2025-13',
  ])('refuse %j as a time', async (keys) => {
    await expect(find('last-order', keys)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining('must be a time like'),
    });
  });

  it('do not take a year on the command line for a number, which comes before all texts', async () => {
    expect((await runAt(node, ['find', 'last-order', '--from', '2031'])).exitCode).toBe(3);
  });
});

describe('a search', () => {
  it.each([
    ['+33 (0)1 99', 'rene'],
    ['RENE\u0301@', 'rene'],
    ['gross', 'rene'],
    [' hugo ', 'hugo'],
    ['k-9', 'ines'],
    ['5001', 'rene'],
  ])('for %j finds %s', async (text, customerId) => {
    expect((await search(text)).ids).toEqual([customerId]);
  });

  it('counts customers, not keys', async () => {
    expect(await search('K-')).toEqual({ ids: ['hugo', 'ines'], hasMore: false });
    for (let at = 0; at < 19; at++) await client.append(`late-${at}`, ordered(`K-95${at}`));
    expect(await search('K-')).toMatchObject({ ids: { length: 20 }, hasMore: true });
  });
});
