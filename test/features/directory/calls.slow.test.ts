/** The list of persons and the search over gRPC. The other files here test them over HTTP. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client, credentials, Metadata, status } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { CALLS } from '../../../src/api/calls.js';
import { ringfold } from '../../../src/codec/generated/messages.js';
import type { Method } from '../../../src/codec/method.js';
import { LIMITS } from '../../../src/core/limits.js';
import { type ListPersonsRequest, PERSON_SORTS } from '../../../src/core/shop/person-directory.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { ordered, paid, refunded } from '../../support/shop-events.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const ANA = { name: 'Ana Lima', email: 'ana@example.com', phone: '+4915112345678' };
const FIRST_PAGE: ListPersonsRequest = {
  sort: 'id',
  descending: false,
  recount: false,
  partial: false,
  limit: 10,
};

const visit = (day: string) => ({ type: 'page', data: {}, occurredAt: new Date(day) });

async function startShop(readLog?: string): Promise<GuardedNode> {
  const shop = await startGuardedNode({ readLog });
  const { root } = shop;
  await root.append('ana', [
    { type: 'registered', data: ANA },
    ordered('A-1', 500),
    paid('A-1', 100),
    refunded('A-1', 20),
  ]);
  await root.append('ben', [ordered('B-1', 300, 'EUR', '2026-03-01'), paid('B-1', 300)]);
  await root.append('cy', [ordered('C-1', 10), ordered('C-2', 10)]);
  await root.append('dee', { type: 'registered', data: {} });
  await root.append('dee', visit('2026-04-01'), { aggregate: 'activity' });
  // The first count may outlast a request.
  const isCounted = async () =>
    (await list(shop, shop.rootToken, { partial: true })).countedAtMs !== undefined;
  await waitUntil(isCounted, 'the persons are counted');
  return shop;
}

function send<Request, Response>(
  { node }: GuardedNode,
  token: string,
  { path, responseDeserialize }: Method<Request, Request, Response>,
  request: Uint8Array,
): Promise<Response> {
  const client = new Client(node.address, credentials.createInsecure());
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  return new Promise<Response>((resolve, reject) => {
    client.makeUnaryRequest(
      path,
      () => Buffer.from(request),
      responseDeserialize,
      undefined,
      metadata,
      (error, answer) => (error === null ? resolve(answer!) : reject(error)),
    );
  }).finally(() => client.close());
}

function list(shop: GuardedNode, token: string, request: Partial<ListPersonsRequest> = {}) {
  const { listPersons } = CALLS;
  return send(shop, token, listPersons, listPersons.requestSerialize({ ...FIRST_PAGE, ...request }));
}

function search(shop: GuardedNode, token: string, text: string) {
  return send(shop, token, CALLS.search, CALLS.search.requestSerialize({ text }));
}

let shop: GuardedNode;
beforeAll(async () => {
  shop = await startShop();
});
afterAll(() => shop.stop());

async function overHttp(path: string) {
  const headers = { authorization: `Bearer ${shop.rootToken}` };
  return (await askHttp(shop.node.httpUrl!, `GET ${path}`, { headers })).json;
}

it.each(PERSON_SORTS)('lists the same pages as HTTP, by %s', async (sort) => {
  const { persons } = await overHttp(`/v1/persons?sort=${sort}&descending`);
  const request = { sort, descending: true, limit: 3 };
  const first = await list(shop, shop.rootToken, request);
  expect(first).toMatchObject({
    count: 4,
    countedAtMs: expect.any(Number),
    currencies: ['EUR'],
    currency: 'EUR',
  });
  const last = await list(shop, shop.rootToken, { ...request, pageToken: first.nextPageToken });
  expect([...first.persons, ...last.persons]).toEqual(persons);
  expect(last.nextPageToken).toBeUndefined();
});

it('lists the first page by id for an empty request', async () => {
  const { persons } = await send(shop, shop.rootToken, CALLS.listPersons, new Uint8Array());
  expect(persons.map(({ id }) => id)).toEqual(['ana', 'ben', 'cy', 'dee']);
});

it.each(['ana', 'lima an', 'b-1'])('finds the same as HTTP for %j', async (text) => {
  await expect.poll(() => search(shop, shop.rootToken, text)).toMatchObject({ building: [] });
  const found = await search(shop, shop.rootToken, text);
  expect(found.customers).toHaveLength(1);
  expect(found).toEqual(await overHttp(`/v1/search?q=${encodeURIComponent(text)}`));
});

it('hides contact details from a masked account', async () => {
  const token = await shop.grant('masked', { read: ['customer'], masked: true });
  expect((await list(shop, shop.rootToken)).persons[0]).toMatchObject(ANA);
  const [masked] = (await list(shop, token)).persons;
  expect(masked).toMatchObject({ id: 'ana', orders: 1, name: undefined, email: undefined, phone: undefined });
  expect((await search(shop, token, ANA.email)).customers).toEqual([]);
});

it('says when any customer of a person was last seen, to accounts that may read activity', async () => {
  const own = await startShop();
  onTestFinished(own.stop);
  await own.root.append('ana', visit('2026-05-01'), { aggregate: 'activity' });
  await own.root.append('phone', [visit('2026-06-01'), visit('2026-01-01')], { aggregate: 'activity' });
  await own.root.link('ana', 'phone');
  const lastSeen = async (token: string) =>
    (await list(own, token)).persons.slice(0, 4).map(({ lastSeenAt }) => lastSeenAt?.slice(0, 10));
  const analyst = await own.grant('analyst', { read: ['customer', 'activity'], masked: true });
  expect(await lastSeen(analyst)).toEqual(['2026-06-01', undefined, undefined, '2026-04-01']);
  const support = await own.grant('support', { read: ['customer'] });
  expect(await lastSeen(support)).toEqual(Array(4).fill(undefined));
});

it('logs the persons of a page as reads of the caller, and neither the count nor the text of a search', async () => {
  const readLog = join(await temporaryDirectory(), 'reads.jsonl');
  const logged = await startShop(readLog);
  onTestFinished(logged.stop);
  const token = await logged.grant('reader', { read: ['customer'] });
  await list(logged, token, { limit: 1, recount: true });
  await search(logged, token, 'secret');
  await logged.stop();
  const text = await readFile(readLog, 'utf8');
  expect(text).not.toContain('secret');
  const lines = text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter(({ account }) => account !== 'root');
  expect(lines.filter(({ call }) => call === 'person')).toMatchObject([
    { account: 'reader', customerIds: ['ana'] },
  ]);
  expect(lines.map(({ call }) => call)).not.toContain('orders');
  expect(lines).toContainEqual(expect.objectContaining({ account: 'reader', call: 'search' }));
});

it.each<ringfold.v1.IListPersonsRequest>([
  { sort: 99 as never },
  { currency: 'eur' },
  { limit: LIMITS.pageItemsMax + 1 },
  { pageToken: 'x' },
  { segment: 'unknown' },
])('refuses a list with %j', async (fields) => {
  const request = ringfold.v1.ListPersonsRequest.encode(fields).finish();
  await expect(send(shop, shop.rootToken, CALLS.listPersons, request)).rejects.toMatchObject({
    code: status.INVALID_ARGUMENT,
  });
});

it.each([0, LIMITS.keyBytesMax + 1])('refuses a search for %i characters', async (length) => {
  await expect(search(shop, shop.rootToken, 'x'.repeat(length))).rejects.toMatchObject({
    code: status.INVALID_ARGUMENT,
  });
});

it('sends a sum beyond the integers of the protocol as their limit', () => {
  const { responseSerialize, responseDeserialize } = CALLS.listPersons;
  const spend = [
    { currency: 'EUR', orderedMinor: 1e17, paidMinor: -1e17, netSalesMinor: 1e17 },
    { currency: 'JPY', orderedMinor: 1, paidMinor: 1 },
  ];
  const page = {
    persons: [{ id: 'a', customerIds: ['a'], orders: 1, spend }],
    count: 1,
    currencies: ['EUR'],
  };
  expect(responseDeserialize(responseSerialize(page)).persons[0]!.spend).toEqual([
    {
      currency: 'EUR',
      orderedMinor: Number.MAX_SAFE_INTEGER,
      paidMinor: Number.MIN_SAFE_INTEGER,
      netSalesMinor: Number.MAX_SAFE_INTEGER,
    },
    { currency: 'JPY', orderedMinor: 1, paidMinor: 1, netSalesMinor: undefined },
  ]);
});
