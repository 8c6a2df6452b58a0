import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../bench/server-process.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { BROWSER_PATH, launchBrowser, PROXY_NAME } from '../support/browser.js';
import { askHttp, messagesIn, openHttp } from '../support/http-api.js';
import { NGINX_PATH, startNginx } from '../support/nginx.js';
import { startRealNode } from '../support/real-node.js';

const WAIT = { timeout: 60_000 };
const blockOfDocs = (language: string) =>
  new RegExp(`\`\`\`${language}\\n([^\`]|\`(?!\`))+`)
    .exec(readFileSync('docs/reference/http.md', 'utf8'))![0]
    .replace(/.*/, '');
const recipe = (url: string) => blockOfDocs('nginx').replace('http://127.0.0.1:7405', url);

async function start(options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 2, ...options });
  onTestFinished(() => node.stop());
  const url = node.httpUrl!;
  const tag = async (id: string) => {
    const json = { type: 'tagged', data: { tag: 'new' } };
    await expect
      .poll(async () => (await askHttp(url, `POST /v1/customers/${id}/events`, { json })).status, WAIT)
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

  async function open(port: number, path = '/'): Promise<Page> {
    const page = await browser.newPage();
    onTestFinished(() => page.close());
    await page.goto(`http://${PROXY_NAME}:${port}${path}`);
    return page;
  }

  const post = (page: Page) =>
    page.evaluate(`fetch('/v1/customers/mia/events', { method: 'POST', headers: { 'content-type': 'application/json' },
      body: '{"type":"tagged","data":{"tag":"a"}}' }).then(({ status }) => status)`);

  it.each([
    ['', [], /proxy_set_header Host \$http_host.*--http-cors-origin http:\/\/ringfold\.example:\d+/, 403],
    ['proxy_set_header Host $host;', [], /--http-host ringfold\.example/, 403],
    ['proxy_set_header Host $host;', [PROXY_NAME], /proxy_set_header Host \$http_host/, 403],
  ])('sees which setting is missing (%#)', async (line, httpHost, advice, status) => {
    const { url } = await start({ httpHost });
    const page = await open(await startNginx(`location / { proxy_pass ${url}; ${line} }`));
    expect(await page.getByRole('alert').textContent(WAIT)).toMatch(advice);
    expect(await post(page)).toBe(status);
  });

  it('can write with the recipe of the docs, unlike other origins and host names', async () => {
    const { url } = await start({ httpHost: [PROXY_NAME] });
    const port = await startNginx(recipe(url));
    const page = await open(port);
    await page.locator('h1').waitFor();
    expect([await page.getByRole('alert').count(), await post(page)]).toEqual([0, 201]);
    const statusWith = async (headers: Record<string, string>) =>
      (await askHttp(`http://127.0.0.1:${port}`, 'GET /v1/customers/mia', { headers })).status;
    expect(await statusWith({ host: `${PROXY_NAME}:${port}`, origin: `http://${PROXY_NAME}:1` })).toBe(403);
    expect(await statusWith({ host: `rebound.example:${port}` })).toBe(421);
  });

  it('follows the feed through a restart, with the client of the docs and in the console', async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'ringfold-restart-'));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    const [httpPort] = await freePorts(1);
    const options = {
      ephemeral: false,
      dataDir,
      httpListen: `127.0.0.1:${httpPort}`,
      httpHost: [PROXY_NAME],
    };
    const first = await start(options);
    const port = await startNginx(recipe(first.url));
    const [own, live] = [await open(port, '/openapi.json'), await open(port, '/#/live')];
    const seen: string[] = [];
    await own.exposeFunction('show', ({ customerId }: { customerId: string }) => seen.push(customerId));
    await own.evaluate(`{ ${blockOfDocs('js')} }`);
    await expect
      .poll(() => first.tag('before').then(() => live.getByText('before').count()), WAIT)
      .toBeGreaterThan(0);
    await first.tag('last');
    await expect.poll(() => seen.at(-1), WAIT).toBe('last');
    const refusals = [own, live].map((page) =>
      page.waitForResponse((answer) => answer.status() === 502, WAIT),
    );
    await first.node.stop();
    await Promise.all(refusals);
    await (await start(options)).tag('after');
    await expect.poll(() => seen.slice(seen.indexOf('last')), WAIT).toEqual(['last', 'after']);
    await live.getByText('after', { exact: true }).first().waitFor(WAIT);
  });

  it('stops an EventSource at the end of a feed with a limit', async () => {
    const { url, tag } = await start({ httpHost: [PROXY_NAME] });
    for (const id of ['one', 'two']) await tag(id);
    const page = await open(await startNginx(recipe(url)), '/openapi.json');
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
    const { url, tag } = await start({ partitions: 512 });
    const proxy = `http://127.0.0.1:${await startNginx(recipe(url))}`;
    const ids = Array.from({ length: 12 }, (_, at) => `buyer-${at}`);
    await Promise.all([...ids, ...ids].map(tag));
    const seen: string[] = [];
    for (let lastId = '', isOver = false; !isOver; ) {
      const path = 'GET /v1/feed?from=beginning&untilCaughtUp&limit=7';
      const response = await openHttp(proxy, path, { headers: { 'last-event-id': lastId } });
      expect(response.statusCode).toBe(200);
      for await (const { name, id, json } of messagesIn(response)) {
        if (name === 'message') seen.push(json.customerId);
        [lastId, isOver] = [id, name === 'caught-up'];
      }
    }
    expect(seen.sort()).toEqual([...ids, ...ids].sort());
  });
});
