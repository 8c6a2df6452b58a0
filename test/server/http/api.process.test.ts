import { execFile } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { Validator } from '@seriousme/openapi-schema-validator';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { LIMITS } from '../../../src/core/limits.js';
import { activity, customer, defineProjection, filter } from '../../../src/core/model/index.js';
import type { RunningNode } from '../../../src/embedded.js';
import { collect } from '../../support/collect.js';
import { askHttp, type HttpOptions, messagesIn, openHttp } from '../../support/http-api.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const execute = promisify(execFile);
const byPoints = defineProjection({
  name: 'by-points',
  version: 1,
  from: { aggregate: customer, events: ['loyalty-points-earned'] },
  key: (event) => event.data.points,
  initial: 0,
  add: (total) => total + 1,
  merge: (a, b) => a + b,
});
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });

let node: RunningNode;
let document: Awaited<ReturnType<typeof askHttp>>;
beforeAll(async () => {
  node = await startRealNode({
    aggregates: [byPoints],
    httpCorsOrigin: ['https://shop.example/'],
    httpHost: ['Ringfold.internal'],
  });
  document = await askHttp(node.controlHttpUrl!, 'GET /openapi.json');
});
afterAll(() => node.stop());

/** Also checks every answer against what the OpenAPI document promises. */
async function ask(line: string, options?: HttpOptions, url = node.httpUrl!) {
  const answer = await askHttp(url, line, options);
  const [method, path] = line.split(/[ ?]/) as [string, string];
  const { paths, components } = JSON.parse(document.text.replaceAll('#/components/schemas', '#/$defs'));
  const template = Object.keys(paths).find((one) =>
    new RegExp(`^${one.replace(/\{\w+\}/g, '[^/]+')}$`).test(path),
  );
  const responses = paths[template!]?.[method.toLowerCase()]?.responses;
  if (responses === undefined || answer.json === undefined) return answer;
  const { content } = responses[answer.status!] ?? responses.default;
  const { schema } = content[answer.headers['content-type']!.split(';')[0]!];
  z.fromJSONSchema({ ...schema, $defs: components.schemas }).parse(answer.json);
  return answer;
}

const append = (id: string, json: unknown, headers = {}) =>
  ask(`POST /v1/customers/${id}/events`, { json, headers });

describe('the OpenAPI document', () => {
  it('is valid, and a client generated from it works', async () => {
    expect(await new Validator().validate(document.json)).toEqual({ valid: true });
    const directory = await temporaryDirectory();
    await symlink(resolve('node_modules'), join(directory, 'node_modules'));
    await writeFile(join(directory, 'openapi.json'), document.text);
    await execute(resolve('node_modules/.bin/oazapfts'), ['--optimistic', 'openapi.json', 'api.ts'], {
      cwd: directory,
    });
    const api = await import(join(directory, 'api.ts'));
    await using fresh = await startRealNode();
    api.defaults.baseUrl = fresh.httpUrl;

    await api.appendEvents('alice', { type: 'registered', data: { email: 'alice@example.com' } });
    const order = {
      type: 'order-placed',
      data: { orderId: 'A-1', itemCount: 2, total: { amountMinor: 4990, currency: 'EUR' } },
    };
    await api.appendEvents('alice', [order], { ifMatch: '"0"', idempotencyKey: 'A-1' });
    await expect(api.appendEvents('alice', order, { ifMatch: '"0"' })).rejects.toMatchObject({ status: 412 });
    expect((await api.getCustomer('alice')).state.orders.placed).toBe(1);
    expect((await api.getCustomer('alice', { atRevision: 0 })).state.orders.placed).toBe(0);
    expect((await api.listEvents('alice')).events).toHaveLength(2);
    expect((await api.explainValue('alice', { path: 'profile.email' })).events).toMatchObject([
      { revision: 0 },
    ]);
    expect((await api.findCustomers({ index: 'email', key: 'alice@example.com' })).customers).toHaveLength(1);
    expect(await api.followEvents({ $from: 'beginning', untilCaughtUp: true })).toContain('order-placed');
    expect(await api.removeCustomer('alice')).toMatchObject({ removedStreams: 1 });
  });
});

describe('customers', () => {
  it('are changed only if the condition holds', async () => {
    const statusOf = async (headers: object) => (await append('ana', tagged('a'), headers)).status;
    expect(await statusOf({ 'if-match': '*' })).toBe(412);
    expect(await statusOf({ 'if-none-match': '*' })).toBe(201);
    expect(await statusOf({ 'if-none-match': '*' })).toBe(412);
    const { etag } = (await ask('GET /v1/customers/ana')).headers;
    expect(await statusOf({ 'if-match': etag })).toBe(201);
    expect(await statusOf({ 'if-match': etag })).toBe(412);
    const remove = (revision: string) =>
      ask('DELETE /v1/customers/ana?aggregate=customer', { headers: { 'if-match': revision } });
    expect((await remove('0')).json).toMatchObject({ status: 412, details: { actualRevision: '1' } });
    expect((await remove('1')).status).toBe(200);
    expect((await ask('GET /v1/customers/ana')).status).toBe(410);
  });

  it('get no made-up ETag from an append whose events are all dropped', async () => {
    const keep = filter({ name: 'no-probes', of: activity, keep: ({ type }) => type !== 'probe' });
    await using staged = await startRealNode({ intake: [keep] });
    const post = (json: unknown, headers = {}) =>
      askHttp(staged.httpUrl!, 'POST /v1/customers/ana/events?aggregate=activity', { json, headers });
    expect((await post([{ type: 'seen' }, { type: 'probe' }, { type: 'seen' }])).headers.etag).toBe('"1"');
    const dropped = await post({ type: 'probe' });
    expect([dropped.json.filteredEvents, dropped.headers.etag]).toEqual([1, undefined]);
    expect((await post({ type: 'probe' }, { 'if-match': '"1"' })).headers.etag).toBe('"1"');
  });

  it.each([
    ['abc', 'ba7816bf-8f01-8fea-8141-40de5dae2223'],
    ['c2641b47-9f5b-402c-97f6-562fb266c57a', 'c2641b47-9f5b-402c-97f6-562fb266c57a'],
  ])('take an append with the key %s once', async (key, appendId) => {
    const headers = { 'idempotency-key': key };
    await append(key, tagged('a'), headers);
    expect((await append(key, tagged('a'), headers)).json).toMatchObject({ lastRevision: 0, repeated: true });
    expect((await append(key, tagged('b'), headers)).json.code).toBe('APPEND_ID_REUSED');
    expect((await ask(`GET /v1/customers/${key}/events`)).json.events).toMatchObject([{ appendId }]);
  });

  it('give their events in pages, bounded by count and size', async () => {
    const json = { type: 'large', data: { text: 'x'.repeat(400_000) } };
    for (let at = 0; at < 4; at++) await ask('POST /v1/customers/paged/events?aggregate=activity', { json });
    const pages = async (query: string, token = ''): Promise<number[][]> => {
      const { events, nextPageToken } = (
        await ask(`GET /v1/customers/paged/events?aggregate=activity&${query}&pageToken=${token}`)
      ).json;
      const revisions = events.map(({ revision }: { revision: number }) => revision);
      return [revisions, ...(nextPageToken === undefined ? [] : await pages(query, nextPageToken))];
    };
    expect((await pages('limit=2')).join(' ')).toBe('0,1 2,3');
    expect((await pages('direction=backwards')).join(' ')).toBe('3,2 1,0');
    expect((await pages('fromRevision=1&toRevision=2&limit=1')).join(' ')).toBe('1 2');
  });

  it.each([
    'a/b',
    '100%',
    '%2F',
    '%25',
    '🙂 +?#;',
    '..',
    'a\r\nset-cookie: x',
    '\u001b[2J\u009b',
    '€'.repeat(85),
  ])('may have the id %j', async (id) => {
    await append(encodeURIComponent(id), tagged('a'));
    const { json, text, headers } = await ask(`GET /v1/customers/${encodeURIComponent(id)}`);
    expect(json).toMatchObject({ customerId: id, revision: 0 });
    expect(text.trim()).not.toMatch(/\p{Cc}/u);
    expect(headers['set-cookie']).toBeUndefined();
  });

  it('have values, which change atomically with events', async () => {
    const cart = '/v1/customers/val/values/cart';
    const { etag } = (await ask(`PUT ${cart}?ttlMs=600000`, { json: [1] })).headers;
    expect((await ask(`PUT ${cart}`, { json: [2], headers: { 'if-none-match': '*' } })).status).toBe(412);
    const write = (expected: unknown) =>
      ask('POST /v1/customers/val/writes', {
        json: { appends: [{ expected, events: [tagged('a')] }], values: [{ name: 'cart', value: null }] },
      });
    expect((await write(5)).status).toBe(412);
    expect(await ask(`GET ${cart}`)).toMatchObject({ json: [1], headers: { etag } });
    expect((await ask('GET /v1/customers/val/values')).json.values).toMatchObject([
      { name: 'cart', expiresAt: expect.any(String) },
    ]);
    expect((await write('no_stream')).json.appends).toEqual([{ firstRevision: 0, lastRevision: 0 }]);
    expect((await ask(`GET ${cart}`)).json).toBeNull();
    expect((await ask(`DELETE ${cart}`, { headers: { 'if-match': etag! } })).status).toBe(412);
    await ask(`DELETE ${cart}`);
    expect((await ask(`GET ${cart}`)).status).toBe(404);
  });

  it('are found by one search over ids and indexes', async () => {
    await append('s1', { type: 'registered', data: { email: 'zoe@example.com', phone: '+49 30 1234' } });
    await append('zoe', { type: 'registered', data: { phone: '+1 555' } });
    const found = async (text: string) =>
      (await ask(`GET /v1/search?states&q=${encodeURIComponent(text)}`)).json.customers;
    expect(await found('zoe')).toMatchObject([
      { customerId: 'zoe', revision: 0 },
      { customerId: 's1', index: 'email' },
    ]);
    for (const text of ['ZOE@', '0049 301234', '+49 30'])
      expect(await found(text)).toMatchObject([{ customerId: 's1' }]);
    expect(await found('nobody')).toEqual([]);
    await Promise.all(Array.from({ length: 21 }, (_, at) => append(`crowd-${at}`, tagged('crowd'))));
    expect((await ask('GET /v1/search?q=crowd')).json).toMatchObject({
      customers: { length: 20 },
      hasMore: true,
    });
    const { nextPageToken } = (await ask('GET /v1/customers?index=tag&key=crowd&limit=20')).json;
    expect(
      (await ask(`GET /v1/customers?index=tag&key=crowd&pageToken=${nextPageToken}`)).json.customers,
    ).toHaveLength(1);
  });

  it('are counted in projections', async () => {
    await append(
      'points',
      [5, 10, 10].map((points) => ({ type: 'loyalty-points-earned', data: { points } })),
    );
    expect((await ask('GET /v1/projections/by-points?from=6&keyFormat=json')).json).toEqual({
      entries: [{ key: 10, value: 2 }],
    });
  });
});

describe('the feed', () => {
  it('continues exactly after any message', async () => {
    const json = [1, 2, 3].map((at) => ({ type: 'fed', data: { text: `${at}\n\nevent: forged\ndata: {}` } }));
    for (const id of ['f1', 'f2', 'f3'])
      await ask(`POST /v1/customers/${id}/events?aggregate=activity`, { json });
    const read = async (headers = {}) => {
      const response = await openHttp(node.httpUrl!, 'GET /v1/feed?from=beginning&type=fed&untilCaughtUp', {
        headers,
      });
      return (await collect(messagesIn(response))).filter(({ name }) => name === 'message');
    };
    const all = await read();
    expect(all).toHaveLength(9);
    const events = (messages: typeof all) => new Set(messages.map((message) => message.json));
    for (const [at, { id }] of all.entries())
      expect(events(await read({ 'last-event-id': id }))).toEqual(events(all.slice(at + 1)));
  });

  it('tells of new events, removals, and the end of the node', async () => {
    await using fresh = await startRealNode();
    const messages = messagesIn(await openHttp(fresh.httpUrl!, 'GET /v1/feed?removals'));
    const next = async (): Promise<unknown> => {
      const { value } = await messages.next();
      return value?.name === 'checkpoint' ? await next() : value;
    };
    expect(await next()).toMatchObject({ name: 'caught-up' });
    await askHttp(fresh.httpUrl!, 'POST /v1/customers/ana/events', { json: tagged('a') });
    expect(await next()).toMatchObject({ json: tagged('a') });
    await askHttp(fresh.httpUrl!, 'DELETE /v1/customers/ana');
    expect(await next()).toMatchObject({ name: 'removed', json: { lastRevision: 0 } });
    await fresh.stop();
    expect(await next()).toMatchObject({ name: 'problem', json: { status: 503, retryable: true } });
  });
});

describe('bad input', () => {
  const POST = 'POST /v1/customers/bad/events';
  const json = tagged('a');
  const tooLarge = ' '.repeat(LIMITS.requestBytesMax + 1);

  it.each<[string, number, string, HttpOptions?]>([
    ['GET /v1/customers/100%', 400, '%25'],
    ['GET /v1/customers/%ff', 400, 'UTF-8'],
    ['GET /v1/search?q=%ff', 400, 'UTF-8'],
    ['GET /v1/customers/a/b', 404, '%2F'],
    ['GET /../package.json', 404, 'no such resource'],
    [`GET /v1/customers/${'x'.repeat(257)}`, 400, 'at most 256'],
    ['PUT /v1/customers/bad', 405, 'GET, HEAD, DELETE'],
    ['DELETE /v1/customers/bad?agregate=activity', 400, 'did you mean aggregate'],
    ['DELETE /v1/customers/bad?aggregate=', 400, 'aggregate'],
    ['DELETE /v1/customers/bad?id=other', 400, 'twice'],
    ['DELETE /v1/customers/bad', 400, 'conditional', { headers: { 'if-match': '"1"' } }],
    ['DELETE /v1/customers/bad', 400, 'appended since', { headers: { 'idempotency-key': 'a' } }],
    ['DELETE /v1/customers/bad#1/values/cart', 400, '%23'],
    ['POST /v1/consumers/mail/skip', 400, 'no body', { json: { customerId: 'ana' } }],
    ['GET /v1/customers?limit=1001', 400, '1000'],
    ['GET /v1/customers?deadlineMs=60001', 400, '60000'],
    ['GET /v1/customers/bad?atTime=2026-02-31', 400, 'there is no 2026-02-31'],
    ['GET /v1/customers/bad?consistency=session', 400, 'sessionToken'],
    ['GET /v1/feed?access_token=secret', 400, 'Authorization: Bearer'],
    ['GET /?token=secret', 400, 'Authorization: Bearer'],
    ['GET /v1/me?secret', 400, 'unknown parameter'],
    ['GET /v1/feed', 400, 'not a checkpoint', { headers: { 'last-event-id': '7' } }],
    ['GET /v1/me', 431, '65536', { headers: { long: 'x'.repeat(65_537) } }],
    ['GET /v1/cluster', 404, '--control-http-listen'],
    [POST, 400, 'JSON', { body: '{"type":' }],
    [POST, 400, 'JSON', { body: Buffer.from([0x22, 0xff, 0x22]) }],
    [POST, 400, '9007199254740993', { body: '{"type":"a","data":9007199254740993}' }],
    [POST, 400, 'the body', { body: `{"type":"a","data":${'['.repeat(100_000)}${']'.repeat(100_000)}}` }],
    [POST, 400, '[1].type', { json: [json, {}] }],
    [POST, 400, 'date', { json: { type: 'tagged', date: {} } }],
    [POST, 400, 'at least one', { json: [] }],
    [POST, 400, 'If-Match', { json, headers: { 'if-match': '' } }],
    [POST, 400, '255', { json, headers: { 'idempotency-key': 'k'.repeat(256) } }],
    [POST, 422, 'tag', { json: { type: 'tagged' } }],
    [POST, 413, '1048576', { body: tooLarge }],
    [POST, 413, '1048576', { body: tooLarge, headers: { 'transfer-encoding': 'chunked' } }],
    [POST, 415, 'application/json', { json, headers: { 'content-type': 'text/plain' } }],
    [POST, 415, 'application/json', { json, headers: { 'content-type': 'json' } }],
    [POST, 403, '--http-cors-origin', { json, headers: { origin: 'https://other.example' } }],
    [POST, 403, '--http-cors-origin', { json, headers: { origin: 'null' } }],
    ['GET /v1/customers', 403, '--http-cors-origin', { headers: { 'sec-fetch-site': 'same-site' } }],
    [POST, 421, '--http-host', { json, headers: { host: 'other.example', origin: 'http://other.example' } }],
  ])('%s is a problem %i about %s', async (line, status, detail, options) => {
    const answer = await ask(line, options);
    expect(answer).toMatchObject({ status, json: { status, detail: expect.stringContaining(detail) } });
    expect(answer.headers['content-type']).toContain('application/problem+json');
    expect(answer.headers['access-control-allow-origin']).toBeUndefined();
    expect(answer.text).not.toContain('secret');
    expect((await ask('GET /v1/customers/bad')).status).toBe(404);
  });
});

it('lets in the origins and host names that are listed', async () => {
  const headers = { origin: 'https://shop.example', host: 'ringfold.internal:80' };
  const allowed = { 'access-control-allow-origin': headers.origin };
  expect(await ask('OPTIONS /v1/customers/a/events', { headers })).toMatchObject({
    status: 204,
    headers: allowed,
  });
  expect(await ask('GET /v1/model', { headers })).toMatchObject({ status: 200, headers: allowed });
  expect(await ask('GET /v1/feed?untilCaughtUp', { headers })).toMatchObject({
    status: 200,
    headers: allowed,
  });
  expect((await ask('GET /v1/me', { headers }, node.controlHttpUrl)).status).toBe(403);
});

it('shows and changes the cluster on the port for operators', async () => {
  const operate = async (line: string) => (await ask(line, {}, node.controlHttpUrl)).json;
  expect(await operate('GET /v1/cluster')).toMatchObject({
    healthy: true,
    findings: [{ kind: 'no_tolerance' }],
    members: [{ answered: true }],
  });
  const before = await operate('GET /v1/cluster/load');
  await append('load', tagged('a'));
  expect((await operate('GET /v1/cluster/load')).appends.count).toBe(before.appends.count + 1);
  expect(await operate(`POST /v1/cluster/nodes/${node.nodeId}/drain`)).toMatchObject({ status: 400 });
  expect(
    (await ask(`POST /v1/cluster/partitions/0/transfer-leader?to=${node.nodeId}`, {}, node.controlHttpUrl))
      .status,
  ).toBe(204);
  expect(await operate('POST /v1/cluster/partitions/0/split')).toMatchObject({ child: 8 });
});
