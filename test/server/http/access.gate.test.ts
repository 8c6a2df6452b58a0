import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { connectAdmin, type Rights } from '../../../src/client/index.js';
import { CERTIFICATES } from '../../support/certificates.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp, messagesIn, openHttp } from '../../support/http-api.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const EMAIL = 'hidden@example.com';
const EVENT = { type: 'tagged', data: { tag: 'vip' } };
const ACCOUNTS: Record<string, Partial<Rights>> = {
  nothing: {},
  reader: { read: ['customer'] },
  masked: { read: ['customer'], masked: true },
  writer: { append: ['customer'] },
  remover: { remove: ['*'] },
  operator: { operate: true },
};
const EVERYBODY = Object.keys(ACCOUNTS).join(' ');
const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

let guarded: GuardedNode;
const tokens = new Map<string, string>();
beforeAll(async () => {
  guarded = await startGuardedNode();
  for (const [name, rights] of Object.entries(ACCOUNTS)) tokens.set(name, await guarded.grant(name, rights));
  await guarded.root.append('ana', { type: 'registered', data: { email: EMAIL } });
  await guarded.root.values.put('ana', 'contact', EMAIL);
});
afterAll(() => guarded.stop());

// Where the status is 400, the request passes the check of rights and then names something that does not exist.
it.each<[line: string, allowed: string, status: number, json?: unknown]>([
  ['GET /v1/me', EVERYBODY, 200],
  ['GET /v1/model', EVERYBODY, 200],
  ['GET /v1/customers/ana', 'reader masked', 200],
  ['GET /v1/customers/ana?aggregate=activity', '', 200],
  ['GET /v1/customers/ana/events', 'reader masked', 200],
  ['GET /v1/customers/ana/why?path=registeredAtMs', 'reader masked', 200],
  ['GET /v1/customers?states', 'reader masked operator', 200],
  ['GET /v1/persons', 'reader masked', 200],
  ['GET /v1/customers?index=email', 'reader', 200],
  ['GET /v1/search?q=hid&states', 'reader masked', 200],
  ['GET /v1/feed?from=beginning&untilCaughtUp', 'reader masked', 200],
  ['GET /v1/feed/latest', 'reader masked', 200],
  ['GET /v1/feed/latest?aggregate=$segments', '', 200],
  ['GET /v1/customers/ana/values', 'reader', 200],
  ['GET /v1/customers/ana/values/contact', 'reader', 200],
  ['POST /v1/customers/bo/events', 'writer', 201, EVENT],
  ['POST /v1/customers/bo/writes', 'writer', 200, { appends: [{ events: [EVENT] }] }],
  ['PUT /v1/customers/bo/values/cart', 'writer', 200, []],
  ['DELETE /v1/customers/bo/values/cart', 'writer', 200],
  ['DELETE /v1/customers/bo', 'remover', 200],
  ['GET /v1/consumers', 'operator', 200],
  ['POST /v1/consumers/none/retry', 'operator', 400],
  ['POST /v1/consumers/none/skip', 'operator', 400],
  ['POST /v1/consumers/none/narrow', 'operator', 400],
  ['DELETE /v1/consumers/none', 'operator', 400],
  ['GET /v1/cluster', 'operator', 200],
  ['GET /v1/cluster/load', 'operator', 200],
  ['POST /v1/cluster/nodes/none/drain', 'operator', 400],
  ['POST /v1/cluster/nodes/none/undrain', 'operator', 400],
  ['POST /v1/cluster/partitions/99/split', 'operator', 400],
  ['POST /v1/cluster/partitions/99/transfer-leader?to=none', 'operator', 400],
])('%s is for: %s', async (line, allowed, status, json) => {
  const { httpUrl, controlHttpUrl } = guarded.node;
  for (const url of line.includes('/cluster') ? [controlHttpUrl!] : [httpUrl!, controlHttpUrl!]) {
    for (const credentials of [{}, bearer('wrong')])
      expect(await askHttp(url, line, { json, ...credentials })).toMatchObject({
        status: 401,
        headers: { 'www-authenticate': 'Bearer realm="ringfold"' },
      });
    for (const [name, token] of tokens) {
      const answer = await askHttp(url, line, { json, ...bearer(token) });
      const isAllowed = allowed.includes(name) && (url === httpUrl || name === 'operator');
      expect(answer.status, `${name}: ${answer.text}`).toBe(isAllowed ? status : 403);
      if (name !== 'reader') expect(answer.text).not.toContain(EMAIL);
    }
  }
});

it('finds the latest events by a value only if the account may see it', async () => {
  const where = encodeURIComponent(JSON.stringify(['data', 'email', EMAIL]));
  const found = async (name: string) =>
    (await askHttp(guarded.node.httpUrl!, `GET /v1/feed/latest?where=${where}`, bearer(tokens.get(name)!)))
      .json;
  expect(await found('reader')).toMatchObject({ events: [{ customerId: 'ana' }], isComplete: true });
  expect(await found('masked')).toMatchObject({ events: [], isComplete: true });
});

it('refuses a path in `where` that has an object for a name', async () => {
  const request = `GET /v1/feed/latest?where=${encodeURIComponent('[{"toString":1},1]')}`;
  expect((await askHttp(guarded.node.httpUrl!, request, bearer(tokens.get('reader')!))).status).toBe(400);
});

it('ends the feed of a revoked token, and refuses an expired one', async () => {
  const url = guarded.node.httpUrl!;
  const feed = await openHttp(url, 'GET /v1/feed', bearer(await guarded.grant('brief', { read: ['*'] })));
  await guarded.access.revoke('brief');
  expect((await collect(messagesIn(feed))).at(-1)).toMatchObject({ name: 'problem', json: { status: 401 } });
  const { token } = await guarded.access.grant('expiring', {}, { validMs: 1 });
  await waitUntil(async () => (await askHttp(url, 'GET /v1/me', bearer(token!))).text.includes('expired'));
});

it('never repeats a token that is in the wrong place', async () => {
  const { node, rootToken } = guarded;
  for (const path of ['me?token=', 'me?', 'customers/', 'customers?index=', 'search?q=']) {
    const { status, text } = await askHttp(node.httpUrl!, `GET /v1/${path}${rootToken}`, bearer(rootToken));
    expect(status).toBeGreaterThanOrEqual(400);
    expect(text).not.toContain(rootToken.slice(0, 16));
  }
});

it('keeps what was searched for out of the read log', async () => {
  const readLog = join(await temporaryDirectory(), 'reads.jsonl');
  const { node, root, rootToken, stop } = await startGuardedNode({ readLog });
  onTestFinished(stop);
  await root.append('ana', { type: 'registered', data: { email: EMAIL } });
  const { json } = await askHttp(node.httpUrl!, `GET /v1/search?states&q=${EMAIL}`, bearer(rootToken));
  expect(json.customers).toMatchObject([{ customerId: 'ana' }]);
  await stop();
  const lines = await readFile(readLog, 'utf8');
  expect(lines).not.toContain(EMAIL);
  expect(lines).toContain('"account":"root","call":"search"');
  expect(lines).toContain('"call":"get","customerId":"ana"');
});

it('knows an account by its client certificate', async () => {
  const pem = (name: string) => `test/support/certificates/${name}.pem`;
  await using node = await startRealNode({
    tlsCert: pem('node'),
    tlsKey: pem('node-key'),
    tlsCa: pem('authority'),
  });
  const { authority: ca, client } = CERTIFICATES;
  await using admin = connectAdmin({
    address: node.controlAddress.replace('127.0.0.1', 'localhost'),
    tls: { certificateAuthorities: ca, ...client },
  });
  const commonName = /CN=(.*)/.exec(new X509Certificate(client.certificate).subject)![1];
  await admin.access.grant('ops', { operate: true }, { commonName });
  const as = (who: typeof client) =>
    askHttp(node.httpUrl!, 'GET /v1/me', { ca, cert: who.certificate, key: who.privateKey });
  expect((await as(client)).json.account).toBe('ops');
  expect((await as(CERTIFICATES.node)).status).toBe(401);
});
