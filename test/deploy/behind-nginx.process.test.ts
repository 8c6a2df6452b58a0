import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { connect } from '../../src/client/index.js';
import { ruleError } from '../../src/core/model/rule-errors.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { type CodeBlock, codeBlocks } from '../docs/markdown.js';
import { BROWSER_PATH, launchBrowser, newPage, PROXY_NAME } from '../support/browser.js';
import { CERTIFICATES } from '../support/certificates.js';
import { collect } from '../support/collect.js';
import { failing } from '../support/fake-customer-store.js';
import { grpcPairs } from '../support/grpc-pair.js';
import { askHttp, messagesIn, openHttp } from '../support/http-api.js';
import { startRealNode } from '../support/real-node.js';
import { NGINX_PATH, startAsInGuide, startNginx } from './nginx.js';

const textOf = (blocks: readonly CodeBlock[], wanted: string) =>
  blocks.find(({ language }) => language === wanted)!.text;
/** nginx has a certificate for this name too, while the tests send other `Host` headers. */
const TRUSTED = { ca: CERTIFICATES.authority, servername: 'localhost' };

async function start(options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 2, ...options });
  onTestFinished(() => node.stop());
  const url = node.httpUrl!;
  const tag = async (id: string) => {
    const json = { type: 'tagged', data: { tag: 'new' } };
    await expect
      .poll(async () => (await askHttp(url, `POST /v1/customers/${id}/events`, { json })).status)
      .toBe(201);
  };
  return { node, url, tag };
}

describe.skipIf(BROWSER_PATH === undefined || NGINX_PATH === undefined)('a browser behind nginx', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  async function open(port: number, path = '/', scheme = 'https'): Promise<Page> {
    const page = await newPage(browser, { ignoreHTTPSErrors: true });
    onTestFinished(() => page.close());
    await page.goto(`${scheme}://${PROXY_NAME}:${port}${path}`);
    return page;
  }

  const post = (page: Page) =>
    page.evaluate(`fetch('/v1/customers/mia/events', { method: 'POST', headers: { 'content-type': 'application/json' },
      body: '{"type":"tagged","data":{"tag":"a"}}' }).then(({ status }) => status)`);

  it.each([
    [
      '',
      [],
      /proxy_set_header Host \$http_host.*--http-cors-origin http:\/\/ringfold\.example\.com:\d+/,
      403,
    ],
    ['proxy_set_header Host $host;', [], /--http-host ringfold\.example\.com/, 403],
    ['proxy_set_header Host $host;', [PROXY_NAME], /proxy_set_header Host \$http_host/, 403],
  ])('sees which setting is missing (%#)', async (line, httpHost, advice, status) => {
    const { url } = await start({ httpHost });
    const { port } = await startNginx(
      (address) => `server { listen ${address}; location / { proxy_pass ${url}; ${line} } }`,
    );
    const page = await open(port, '/', 'http');
    expect(await page.getByRole('alert').textContent()).toMatch(advice);
    expect(await post(page)).toBe(status);
  });

  it('can write with the configuration of the guide, unlike other origins and host names', async () => {
    const { node } = await start({ httpHost: [PROXY_NAME] });
    const { port } = await startAsInGuide(node);
    const page = await open(port);
    await page.locator('h1').waitFor();
    expect([await page.getByRole('alert').count(), await post(page)]).toEqual([0, 201]);
    const statusWith = async (headers: Record<string, string>) =>
      (await askHttp(`https://127.0.0.1:${port}`, 'GET /v1/customers/mia', { ...TRUSTED, headers })).status;
    expect(await statusWith({ host: `${PROXY_NAME}:${port}`, origin: `https://${PROXY_NAME}:1` })).toBe(403);
    expect(await statusWith({ host: `rebound.example:${port}` })).toBe(421);
  });

  it('follows the feed through a restart, with the client of the docs and in the console', async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'ringfold-restart-'));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    const options = {
      ephemeral: false,
      dataDir,
      httpListen: await freeAddress(),
      httpHost: [PROXY_NAME],
    };
    const first = await start(options);
    const { port } = await startAsInGuide(first.node);
    const [own, live] = [await open(port, '/openapi.json'), await open(port, '/#/live')];
    const seen: string[] = [];
    await own.exposeFunction('show', ({ customerId }: { customerId: string }) => seen.push(customerId));
    await own.evaluate(`{ ${textOf(codeBlocks('docs/reference/http.md'), 'js')} }`);
    await expect
      .poll(() => first.tag('before').then(() => live.getByText('before').count()))
      .toBeGreaterThan(0);
    await first.tag('last');
    await expect.poll(() => seen.at(-1)).toBe('last');
    const refusals = [own, live].map((page) => page.waitForResponse((answer) => answer.status() === 502));
    await first.node.stop();
    await Promise.all(refusals);
    await (await start(options)).tag('after');
    await expect.poll(() => seen.slice(seen.indexOf('last'))).toEqual(['last', 'after']);
    await live.getByText('after', { exact: true }).first().waitFor();
  });

  it('stops an EventSource at the end of a feed with a limit', async () => {
    const { node, tag } = await start({ httpHost: [PROXY_NAME] });
    for (const id of ['one', 'two']) await tag(id);
    const page = await open((await startAsInGuide(node)).port, '/openapi.json');
    const messages = await page.evaluate(`new Promise((resolve) => {
      let messages = 0;
      const source = new EventSource('/v1/feed?from=beginning&limit=1');
      source.onmessage = () => ++messages > 1 && resolve(messages);
      source.onerror = () => source.readyState === EventSource.CLOSED && resolve(messages);
    })`);
    expect(messages).toBe(1);
  });
});

describe.skipIf(NGINX_PATH === undefined)('a feed of 512 partitions behind nginx', () => {
  it('resumes exactly after any message', async () => {
    const { node, tag } = await start({ partitions: 512 });
    const proxy = `https://127.0.0.1:${(await startAsInGuide(node)).port}`;
    const ids = Array.from({ length: 12 }, (_, at) => `buyer-${at}`);
    await Promise.all([...ids, ...ids].map(tag));
    const seen: string[] = [];
    for (let lastId = '', isOver = false; !isOver;) {
      const path = 'GET /v1/feed?from=beginning&untilCaughtUp&limit=7';
      const response = await openHttp(proxy, path, { ...TRUSTED, headers: { 'last-event-id': lastId } });
      expect(response.statusCode).toBe(200);
      for await (const { name, id, json } of messagesIn(response)) {
        if (name === 'message') seen.push(json.customerId);
        [lastId, isOver] = [id, name === 'caught-up'];
      }
    }
    expect(seen.sort()).toEqual([...ids, ...ids].sort());
  });
});

describe.skipIf(NGINX_PATH === undefined)('a gRPC client behind nginx', () => {
  const pairs = grpcPairs();

  it.each(['a', 'я', '語'])("gets a rule's longest reason, in letters like %s", async (letter) => {
    const { server, store } = await pairs.open();
    const event = { aggregate: 'wallet', eventType: 'spent', eventIndex: 0 };
    const error = ruleError('RULE_REFUSED', event, letter.repeat(300));
    // A read has a call of its own, so its error travels in trailers.
    store.before = failing('read', 1, () => error);
    const { port } = await startNginx(
      (
        address,
      ) => `server { listen ${address} ssl http2; ssl_certificate ringfold.crt; ssl_certificate_key ringfold.key;
        location / { grpc_pass ${server.address}; } }`,
    );
    const tls = { certificateAuthorities: CERTIFICATES.authority };
    await using client = connect({ address: `localhost:${port}`, tls, discover: false });
    await expect(collect(client.read('ada'))).rejects.toMatchObject({ message: error.message });
  });

  it('appends more than nginx allows in one request body, looks up, subscribes and consumes', async () => {
    const { node } = await start();
    const nginx = await startAsInGuide(node);
    const tls = { certificateAuthorities: CERTIFICATES.authority };
    await using client = connect({ address: `localhost:${nginx.port}`, tls, discover: false });
    const consumed = new Set<string>();
    await using _consumer = client.consume(
      'count',
      { from: 'beginning', aggregates: ['activity'] },
      (event) => void consumed.add(event.customerId),
    );

    const ids = Array.from({ length: 30 }, (_, at) => `visitor-${at}`);
    const event = { type: 'viewed', data: { page: 'x'.repeat(60_000) } };
    for (const id of ids) await client.append(id, event, { aggregate: 'activity' });
    expect(await client.get(ids[0]!, { aggregate: 'activity' })).toMatchObject({ status: 'found' });
    const subscribed: string[] = [];
    for await (const item of client.subscribe({ from: 'beginning' })) {
      if (item.kind === 'caughtUp') break;
      subscribed.push(item.event.customerId);
    }
    expect(subscribed.sort()).toEqual(ids.sort());
    await expect.poll(() => consumed.size).toBe(ids.length);
    // The client retries when nginx ends a stream, so only the log shows that.
    expect(nginx.errorLog()).toBe('');
  });
});
