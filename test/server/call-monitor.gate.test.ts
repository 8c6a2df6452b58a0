import { Client, credentials } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { rowsOf } from '../../src/api/call.js';
import { CALLS } from '../../src/api/calls.js';
import { CONTROL_CALLS } from '../../src/api/control-calls.js';
import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import { collect } from '../support/collect.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { SlowLog, slowGame } from '../support/slow-log.js';
import { aGet } from '../support/store-requests.js';
import { TrackedShop } from '../support/tracked-shop.js';

const TAGGED = { type: 'tagged', data: { tag: 'vip' } };
const PLAYED = { type: 'played', data: {} };
const GAME = { aggregate: 'game' };
const REPORT = { source: 'app', customerId: 'ada', profile: { email: 'ada@example.com' } };

const log = new SlowLog();
let shop: TrackedShop;
let onFold: () => void;

beforeAll(async () => {
  const ports = { httpListen: '127.0.0.1:0', controlHttpListen: '127.0.0.1:0' };
  shop = await TrackedShop.start({
    ...ports,
    logger: log,
    slowMs: 60_000,
    aggregates: [slowGame(() => onFold())],
  });
  await shop.client.report(REPORT);
  await collect(shop.client.find('email', 'ada@example.com'));
});

afterAll(() => shop.close());

it.each(rowsOf(CALLS))('counts and times %s', async (name, { path, methodName }) => {
  const [port, address] =
    name in CONTROL_CALLS ? ['control', shop.node.controlAddress] : ['grpc', shop.node.address];
  // No method can decode this request, so the node stays unchanged.
  const { counts, timed } = await measure(() => send(address, path, Buffer.from([0xff])));
  expect(Object.keys(counts)).toEqual([`${methodName} ${port} INVALID_ARGUMENT`]);
  expect([Object.values(counts), timed]).toEqual([[1], { [methodName]: 1 }]);
});

it('counts each HTTP operation as a call of the table, unless only HTTP has it', async () => {
  const { paths } = (await (await fetch(`${shop.node.controlHttpUrl}/openapi.json`)).json()) as {
    paths: object;
  };
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replace(/[{}]/g, '')}?unknown`),
  );
  const { timed } = await measure(async () => {
    for (const route of routes) await askHttp(shop.node.controlHttpUrl!, route);
  });
  expect(Object.values(timed).reduce((sum, count) => sum + count)).toBe(routes.length);
  const names = Object.values(CALLS).map(({ methodName }) => methodName);
  expect(
    Object.keys(timed)
      .filter((call) => !names.includes(call))
      .sort(),
  ).toEqual(['GetCaller', 'GetCluster', 'GetLoad', 'GetModel', 'ListLatestEvents']);
});

it('counts a call once, without its inner steps', async () => {
  const { client, node } = shop;
  const { counts } = await measure(async () => {
    await client.report({ ...REPORT, profile: { name: 'Ada' } });
    await client.person({ email: 'ada@example.com' });
    await client.person('ada', { include: { segments: true, orders: 1 } });
    await client.persons.accessReport('ada');
    await collect(client.find('email', 'ada@example.com'));
    await client.get('ada');
    await client.get('ada');
    await collect(client.read('ada'));
    await askHttp(node.httpUrl!, 'GET /v1/persons/ada?segments');
    await askHttp(node.httpUrl!, 'GET /v1/search?q=ada');
    await askHttp(node.httpUrl!, 'GET /v1/customers/nobody');
    await (await fetch(`${node.httpUrl}/v1/feed?from=beginning&limit=1`)).text();
    await shop.post('batch', { batch: ['a', 'b'].map((anonymousId) => ({ type: 'page', anonymousId })) });
    await shop.post('page', {}, 'wrong');
    await shop.post('webhooks/none', {});
  });
  expect(counts).toEqual({
    'Report grpc ok': 1,
    'GetPerson grpc ok': 1,
    'GetPersonOverview grpc ok': 1,
    'GetAccessReport grpc ok': 1,
    'Find grpc ok': 1,
    'Get grpc ok': 2,
    'Read grpc ok': 1,
    'GetPersonOverview http ok': 1,
    'Search http ok': 1,
    'Get http NOT_FOUND': 1,
    'Subscribe http ok': 1,
    'Track tracking ok': 1,
    'Track tracking UNAUTHENTICATED': 1,
    'Webhook tracking NOT_FOUND': 1,
  });
});

it('counts each call of a list with its own result', async () => {
  const gets = ['customer', 'customer', 'none'].map((aggregateType) => aGet('ada', { aggregateType }));
  const { path, requestSerialize } = CUSTOMER_STORE_SERVICE.batchGet;
  const { counts, timed } = await measure(async () => {
    await send(shop.node.address, path, requestSerialize(gets.map(CALLS.get.requestSerialize)));
    await shop.client.appendMany([TAGGED, PLAYED].map((events, at) => ({ customerId: `c${at}`, events })));
    await askHttp(shop.node.httpUrl!, 'POST /v1/reports', { json: [REPORT, REPORT] });
  });
  expect(counts).toEqual({
    'Get grpc ok': 2,
    'Get grpc UNKNOWN_AGGREGATE': 1,
    'Append grpc ok': 1,
    'Append grpc UNKNOWN_EVENT': 1,
    'Report http ok': 2,
  });
  expect(timed).toEqual({ Get: 3, Append: 2, Report: 2 });
});

it('counts a subscription when it begins, and not again when its caller leaves', async () => {
  const { counts } = await measure(async () => {
    for await (const _ of shop.client.subscribe({ from: 'beginning' })) break;
    await expect.poll(() => scrape(shop.node)).toContain('ringfold_subscriptions_open 0');
  });
  expect(counts).toEqual({ 'Subscribe grpc ok': 1 });
});

it('counts an answer after the deadline as a timeout, and logs it under the id of the error', async () => {
  await shop.client.append('late', Array(100).fill(PLAYED), GAME);
  onFold = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
  const { requestId } = await shop.client.get('late', { ...GAME, deadlineMs: 500 }).catch((error) => error);
  onFold = () => undefined;
  await expect
    .poll(() => scrape(shop.node))
    .toContain('{call="Get",port="grpc",result="DEADLINE_EXCEEDED"} 1');
  // The call ends at its deadline, in the middle of the fold.
  const foldedEvents = expect.toSatisfy((count: number) => count > 0 && count < 100);
  expect(log.requests).toMatchObject([
    { requestId, code: 'DEADLINE_EXCEEDED', aggregate: 'game', foldedEvents },
  ]);
});

it('shows failing calls in the load that the console reads', async () => {
  await shop.client.append('broken', PLAYED, GAME);
  onFold = () => {
    throw new Error('no such game');
  };
  await expect(shop.client.person('broken', GAME)).rejects.toMatchObject({ code: 'FOLD_FAILED' });
  const { calls } = Object(await (await fetch(`${shop.node.controlHttpUrl}/v1/cluster/load`)).json());
  expect(calls.find(({ call }: { call: string }) => call === 'GetPerson').errors.FOLD_FAILED).toBe(1);
});

it('counts calls that access control refuses', async () => {
  const { node, clientWith, grant, stop } = await startGuardedNode();
  onTestFinished(stop);
  const token = await grant('monitor', {});
  await expect(clientWith(token).person('ada')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  await send(node.address, CALLS.read.path, Buffer.alloc(0));
  const text = await scrape(node, { authorization: `Bearer ${token}` });
  expect(text).toContain('{call="GetPerson",port="grpc",result="PERMISSION_DENIED"} 1');
  expect(text).toContain('{call="Read",port="grpc",result="UNAUTHENTICATED"} 1');
});

async function scrape({ metricsAddress }: TrackedShop['node'], headers = {}): Promise<string> {
  return await (await fetch(`http://${metricsAddress}/metrics`, { headers })).text();
}

/** Returns how the counts of results and of durations have grown during `work`, by their labels' values. */
async function measure(work: () => Promise<unknown>) {
  const before = await scrape(shop.node);
  await work();
  const after = await scrape(shop.node);
  const growthOf = (name: string) => {
    const old = new Map(valuesIn(before, name));
    const grown = valuesIn(after, name).map(
      ([labels, value]) => [labels, value - (old.get(labels) ?? 0)] as const,
    );
    return Object.fromEntries(grown.filter(([, growth]) => growth > 0));
  };
  // The client opens a watch of the routes by itself, whenever it has been idle.
  const { 'WatchRoutes grpc ok': ownWatches = 0, ...counts } = growthOf('ringfold_calls_total');
  const { WatchRoutes: watches = 0, ...timed } = growthOf('ringfold_call_duration_seconds_count');
  if (watches > ownWatches) timed.WatchRoutes = watches - ownWatches;
  return { counts, timed };
}

function valuesIn(text: string, name: string) {
  const lines = text.matchAll(new RegExp(String.raw`^${name}\{(.+)\} (\d+)$`, 'gm'));
  return [...lines].map(
    ([, labels, value]) => [labels!.match(/(?<==")\w+/g)!.join(' '), Number(value)] as const,
  );
}

/** Makes a call as a stock client would, and waits for its end. On the wire, a single answer is a stream of one. */
async function send(address: string, path: string, request: Buffer): Promise<void> {
  const client = new Client(address, credentials.createInsecure());
  const unchanged = (bytes: Buffer) => bytes;
  await collect(client.makeServerStreamRequest(path, unchanged, unchanged, request)).catch(() => undefined);
  client.close();
}
