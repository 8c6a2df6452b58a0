import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { DATA_CALLS } from '../../src/api/data-calls.js';
import { collect } from '../support/collect.js';
import { askHttp } from '../support/http-api.js';
import { anyCall } from '../support/open-node.js';
import { SlowLog, slowGame } from '../support/slow-log.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { TrackedShop } from '../support/tracked-shop.js';

const TRACE_ID = '0123456789abcdef0123456789abcdef';
const traceparent = `00-${TRACE_ID}-0123456789abcdef-01`;
const UUID = /^[\da-f-]{36}$/;
const GAME = { aggregateType: 'game' };
const atLeast = (min: number) => expect.toSatisfy((ms: number) => ms >= min);

const log = new SlowLog();
/** Leaves out the watches that the client opens by itself. */
const logged = () => log.requests.filter(({ call }) => call !== 'WatchRoutes');
let shop: TrackedShop;
let aheadMs = 0;

beforeAll(async () => {
  // Each reading moves the clock, so every timed request is slow on any machine.
  vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => performance.now() + ++aheadMs);
  const aggregates = [slowGame(() => (aheadMs += 500))];
  shop = await TrackedShop.start({ logger: log, slowMs: 1, httpListen: '127.0.0.1:0', aggregates });
  for (const id of ['ada', 'bob', 'eve'])
    await shop.node.store.append(anAppend(id, [anEvent('played', {})], GAME), anyCall);
});

beforeEach(() => {
  aheadMs += 10_000;
  log.requests.length = 0;
});

afterAll(async () => {
  await shop.close();
  vi.restoreAllMocks();
});

it('logs an HTTP request by its route, with the id of its answer and nothing else', async () => {
  const { headers } = await askHttp(shop.node.httpUrl!, 'GET /v1/customers/ada?aggregate=game');
  expect(headers['x-request-id']).toMatch(UUID);
  expect(logged()).toEqual([
    {
      port: 'http',
      call: 'GET /v1/customers/{id}',
      requestId: headers['x-request-id'],
      aggregate: 'game',
      partition: atLeast(0),
      foldedEvents: 1,
      durationMs: atLeast(500),
      waitingMs: atLeast(0),
      readingMs: atLeast(1),
      foldingMs: atLeast(500),
      replicatingMs: atLeast(0),
    },
  ]);
});

it("logs the client's lookups, appends and reads", async () => {
  await shop.client.get('bob', { aggregate: 'game' });
  await shop.client.append('bob', [{ type: 'played', data: {} }], { aggregate: 'game' });
  await collect(shop.client.read('bob', { aggregate: 'game' }));
  await collect(shop.client.read('bob', { aggregate: 'game', limit: 1 }));
  expect(logged()).toMatchObject([
    { port: 'grpc', call: 'Get', foldingMs: atLeast(500) },
    { call: 'Append', replicatingMs: atLeast(1) },
    { call: 'Read', readingMs: atLeast(1) },
    { call: 'Read', readingMs: atLeast(1) },
  ]);
});

it('names no aggregate that only the caller knows', async () => {
  await expect(shop.client.get('bob', { aggregate: 'bobs-secret' })).rejects.toThrow();
  expect(logged()).toMatchObject([{ call: 'Get', code: 'UNKNOWN_AGGREGATE' }]);
  expect(JSON.stringify(log.requests)).not.toContain('bob');
});

it('refuses and logs a request whose customer id is too long to have a partition', async () => {
  expect((await askHttp(shop.node.httpUrl!, `GET /v1/customers/${'x'.repeat(700)}`)).status).toBe(400);
  expect(logged()).toMatchObject([{ code: 'INVALID_ARGUMENT' }]);
});

it("counts the events of a person's merged history", async () => {
  for (const id of ['one', 'two']) await shop.client.append(id, { type: 'tagged', data: { tag: id } });
  await shop.client.link('one', 'two');
  await shop.client.getMany(['one', 'two']);
  await shop.client.person('one', { aggregate: 'game' });
  await shop.client.person('one');
  expect(logged().at(-1)).toMatchObject({
    call: 'GetPerson',
    aggregate: 'customer',
    partition: atLeast(0),
    foldedEvents: 2,
  });
});

it("logs an operator's call", async () => {
  await shop.admin.writeKeys.list();
  expect(logged()).toMatchObject([{ port: 'control', call: 'ListWriteKeys' }]);
});

it('takes the id of a gRPC call from its metadata', async () => {
  const client = new Client(shop.node.address, credentials.createInsecure());
  onTestFinished(() => client.close());
  const { path, requestSerialize, responseDeserialize } = DATA_CALLS.get;
  const metadata = Metadata.fromHttp2Headers({ traceparent });
  await new Promise((resolve) =>
    client.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      aGet('eve', GAME),
      metadata,
      resolve,
    ),
  );
  expect(logged()).toMatchObject([{ call: 'Get', requestId: TRACE_ID, foldingMs: atLeast(500) }]);
});

it('logs a tracking request once', async () => {
  const batch = ['a', 'b'].map((anonymousId) => ({ type: 'page', anonymousId }));
  const { headers } = await shop.post('batch', { batch }, shop.serverKey, { 'x-request-id': 'visit-1' });
  expect(headers.get('x-request-id')).toBe('visit-1');
  expect(logged()).toMatchObject([
    { port: 'tracking', call: 'batch', requestId: 'visit-1', replicatingMs: atLeast(1) },
  ]);
});

it('returns an id with a refusal too, and ignores one that is not plain', async () => {
  const answered = async (headers: Record<string, string>) =>
    (await askHttp(shop.node.httpUrl!, 'GET /v1/nothing', { headers })).headers['x-request-id'];
  expect(await answered({ 'x-request-id': 'a'.repeat(128), traceparent })).toBe('a'.repeat(128));
  for (const id of ['', 'a'.repeat(129), 'a\tb', '\u009b2J', '"}', '<b>', 'ada@example.com', shop.serverKey])
    expect(await answered({ 'x-request-id': id, traceparent })).toBe(TRACE_ID);
  for (const bad of ['none', `${traceparent}0`, traceparent.replace(TRACE_ID, '0'.repeat(32))])
    expect(await answered({ traceparent: bad })).toMatch(UUID);
});
