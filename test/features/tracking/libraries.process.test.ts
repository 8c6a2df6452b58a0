/** Real libraries send a visit, a login and an order. Each gets only its address changed, which is on loopback. */
import { once } from 'node:events';
import { createServer, type RequestListener, request as send } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { Analytics } from '@segment/analytics-node';
import { rolldown } from 'rolldown';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CustomerState } from '../../../src/core/model/index.js';
import type { ActivityState } from '../../../src/core/shop/activity.js';
import { BROWSER_PATH, launchBrowser, newPage } from '../../support/browser.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { waitUntil } from '../../support/wait-until.js';

const TRAITS = { name: 'Ana Lima', email: 'ana@example.com' };
const ORDER = {
  order_id: '1001',
  total: 19.99,
  currency: 'EUR',
  products: [{ sku: 'TEA', name: 'Green tea', price: 9.995, quantity: 2 }],
};

let shop: TrackedShop;
beforeEach(async () => {
  shop = await TrackedShop.start();
  // RudderStack's library would send even to loopback through the machine's proxy.
  vi.stubEnv('no_proxy', '*');
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await shop.close();
});

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Passes requests to the node. While it is failing, it replaces the node's answer to each new path with a 503. */
async function failingProxy() {
  const failed = new Set<string>();
  const posts: { path: string; status: number; type?: string; encoding?: string }[] = [];
  const url = await listen((request, response) => {
    const { method, url: path = '', headers } = request;
    const forwarded = send(`${shop.url}${path}`, { method, headers }, (answer) => {
      const status =
        method === 'POST' && !failed.has(path) && answer.statusCode === 200 ? 503 : answer.statusCode!;
      if (method === 'POST') {
        failed.add(path);
        posts.push({ path, status, type: headers['content-type'], encoding: headers['content-encoding'] });
      }
      answer.pipe(response.writeHead(status, answer.headers));
    });
    request.pipe(forwarded);
  });
  return { url, posts };
}

async function personOf(anonymous: string) {
  const shopping = await shop.client.person<CustomerState>({ anonymous });
  const activity = await shop.client.person<ActivityState>({ anonymous }, { aggregate: 'activity' });
  return {
    personId: shopping?.id,
    customers: (await shop.client.list().toArray()).length,
    profile: shopping?.state?.profile,
    spend: shopping?.state?.spend.EUR?.placedMinor,
    activity: Object.fromEntries(
      Object.entries(activity?.state?.types ?? {}).map(([type, { events }]) => [type, events]),
    ),
  };
}

const FROM_SERVER = {
  personId: 'ana',
  customers: 2,
  profile: TRAITS,
  spend: 1999,
  activity: { page: 1, identify: 1 },
};

describe('one person, and each event once, after a retry', () => {
  it('with @segment/analytics-node', async () => {
    const { url, posts } = await failingProxy();
    const analytics = new Analytics({ writeKey: shop.serverKey, host: url });
    analytics.page({ anonymousId: 'device', name: 'Home' });
    analytics.identify({ anonymousId: 'device', userId: 'ana', traits: TRAITS });
    analytics.track({ userId: 'ana', event: 'Order Completed', properties: ORDER });
    await analytics.closeAndFlush();
    expect(posts.map(({ status }) => status)).toEqual([503, 200]);
    expect(await personOf('device')).toEqual(FROM_SERVER);
    expect(await shop.items('ana')).toEqual(['2 Green tea']);
  });

  it('with @rudderstack/rudder-sdk-node', async () => {
    const { url, posts } = await failingProxy();
    const RudderAnalytics = createRequire(import.meta.url)('@rudderstack/rudder-sdk-node');
    const analytics = new RudderAnalytics(shop.serverKey, { dataPlaneUrl: url });
    analytics.page({ anonymousId: 'device', name: 'Home' });
    analytics.identify({ anonymousId: 'device', userId: 'ana', traits: TRAITS });
    analytics.track({ userId: 'ana', event: 'Order Completed', properties: ORDER });
    await analytics.flush();
    expect(posts.slice(0, 2)).toMatchObject([
      { status: 503, type: 'application/x-www-form-urlencoded', encoding: 'gzip' },
      { status: 200 },
    ]);
    expect(await personOf('device')).toEqual(FROM_SERVER);
    expect(await shop.items('ana')).toEqual(['2 Green tea']);
  });

  it.skipIf(BROWSER_PATH === undefined)('with @segment/analytics-next in a browser', async () => {
    const { url, posts } = await failingProxy();
    const site = await listen(await pageWithLibrary(shop.browserKey, url));
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await newPage(browser);
    const origins = new Set<string>();
    page.on('request', (request) => origins.add(new URL(request.url()).origin));
    // With only a loopback interface the browser is offline, and the library would keep its messages.
    await page.addInitScript("Object.defineProperty(navigator, 'onLine', { value: true })");
    await page.goto(site);
    const device = await page.evaluate<string>(`(async () => {
      await analytics.page('Home');
      await analytics.identify('ana', ${JSON.stringify(TRAITS)});
      await analytics.track('Order Completed', ${JSON.stringify(ORDER)});
      return (await analytics.user()).anonymousId();
    })()`);
    const answered = (status: number) =>
      posts
        .filter((post) => post.status === status)
        .map(({ path }) => path)
        .sort();
    await waitUntil(
      () => answered(200).length === 3,
      () => `the retries in ${JSON.stringify(posts)}`,
    );
    expect([answered(503), answered(200)]).toEqual(Array(2).fill(['/v1/i', '/v1/p', '/v1/t']));
    expect(posts[0]!.type).toBe('text/plain');
    expect(origins).toEqual(new Set([site, url]));
    // A public key changes neither the profile nor money.
    const activity = { page: 1, identify: 1, 'Order Completed': 1 };
    expect(await personOf(device)).toEqual({ personId: 'ana', customers: 2, activity });
  });
});

/** Serves a shop's page, with the library bundled as a site's build would. */
async function pageWithLibrary(writeKey: string, cdnURL: string): Promise<RequestListener> {
  const input = createRequire(import.meta.url)
    .resolve('@segment/analytics-next')
    .replace('cjs', 'pkg');
  await using bundle = await rolldown({ input, platform: 'browser', logLevel: 'silent' });
  const { output } = await bundle.generate({ format: 'iife', name: 'segment', codeSplitting: false });
  const load = `window.analytics = segment.AnalyticsBrowser.load(${JSON.stringify({ writeKey, cdnURL })})`;
  const html = `<!doctype html><title>Shop</title><script src="/segment.js"></script><script>${load}</script>`;
  return ({ url }, response) => {
    const [type, body] = url === '/segment.js' ? ['text/javascript', output[0].code] : ['text/html', html];
    response.writeHead(200, { 'content-type': `${type}; charset=utf-8` }).end(body);
  };
}
