import { afterAll, beforeAll, expect, it } from 'vitest';
import { connectAdmin } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { TrackedShop } from '../../support/tracked-shop.js';

const FIREFOX = 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0';
const BINGBOT = 'Mozilla/5.0 (compatible; bingbot/2.0; +http://www.bing.com/bingbot.htm)';

let shop: TrackedShop;
let key: string;
const writeKey = (...words: string[]) =>
  run(['write-key', ...words], { adminAt: () => connectAdmin(shop.node.controlAddress) });

beforeAll(async () => {
  shop = await TrackedShop.start({ metricsListen: '127.0.0.1:0' });
  key = (await writeKey('create', 'web', '--browser', '--drop-crawlers')).stdout.trim();
});
afterAll(() => shop.close());

const page = (anonymousId: string, userAgent?: unknown) => ({
  type: 'page',
  anonymousId,
  context: { userAgent },
});
const exists = async (anonymous: string) => (await shop.client.person({ anonymous })) !== undefined;

it('drops and counts a crawler that the header, a message or its batch names', async () => {
  const answers = [
    await shop.post('page', page('by-header', FIREFOX), key, { 'user-agent': BINGBOT }),
    await shop.post('page', page('by-message', BINGBOT), key, { 'user-agent': FIREFOX }),
    await shop.post(
      'batch',
      { context: { userAgent: BINGBOT }, batch: [page('by-batch'), page('human', FIREFOX)] },
      key,
    ),
  ];
  expect(answers.map(({ body }) => body)).toEqual(Array(3).fill({ success: true }));
  expect(await Promise.all(['by-header', 'by-message', 'by-batch', 'human'].map(exists))).toEqual([
    false,
    false,
    false,
    true,
  ]);
  const metrics = await (await fetch(`http://${shop.node.metricsAddress}/metrics`)).text();
  expect(metrics).toContain('ringfold_tracked_messages_total{result="crawler"} 3');
});

it.each(['analytics-kotlin/1.25.0', 'okhttp/4.12.0', 'Newsstand/3 CFNetwork/1490 Darwin/23.2.0'])(
  'stores the messages of an app that sends %s',
  async (userAgent) => {
    await shop.post('page', page(userAgent, { not: 'text' }), key, { 'user-agent': userAgent });
    expect(await exists(userAgent)).toBe(true);
  },
);

it("is off unless set, and only for a browser's key", async () => {
  await shop.post('page', page('kept', BINGBOT), shop.browserKey, { 'user-agent': BINGBOT });
  expect(await exists('kept')).toBe(true);
  await expect(shop.admin.writeKeys.create('backend', { dropsCrawlers: true })).rejects.toThrow('--browser');
  expect((await writeKey('list')).stdout.match(/no crawlers/g)).toHaveLength(1);
});

it.each([
  'node-fetch',
  'Vercel Edge Functions',
  'ktor-client',
  'GuzzleHttp/7',
  'python-httpx/0.27.0',
  'Deno/2.1.4',
  'Ruby',
  'Symfony HttpClient (Curl)',
])('judges each message by its own user agent if a proxy sends it with %s', async (client) => {
  const batch = [page(`${client} visitor`, FIREFOX), page(`${client} crawler`, BINGBOT)];
  await shop.post('batch', { batch }, key, { 'user-agent': client });
  expect(await Promise.all(batch.map(({ anonymousId }) => exists(anonymousId)))).toEqual([true, false]);
});

it('goes by the header if a message has no user agent', async () => {
  const batch = [page('scripted'), page('passed-on', FIREFOX)];
  await shop.post('batch', { batch }, key, { 'user-agent': 'curl/8.5.0' });
  await shop.post('page', page('named', FIREFOX), key, { 'user-agent': 'Sitebot/2.0' });
  expect(await Promise.all(['scripted', 'passed-on', 'named'].map(exists))).toEqual([false, true, false]);
});

it.each([
  ['Discovery Pro', '', true],
  ['Radar Max', '', true],
  [
    'Z Bot 9 Build/UP1A.231005; wv',
    ' Instagram 300.1 Android (34/14; 420dpi; 1024x768; Zed; Z Bot 9; z9; de)',
    true,
  ],
  ['Radar Max', ' (compatible; Examplebot/1.0)', false],
  ['Pixel 7 Build/UP1A.231005; Shopbot/1.0', '', false],
])("does not take the device %s for a crawler's name: %j", async (device, suffix, isStored) => {
  const userAgent = `Mozilla/5.0 (Linux; Android 14; ${device}) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Mobile Safari/537.36${suffix}`;
  const id = crypto.randomUUID();
  await shop.post('page', page(id, userAgent), key, { 'user-agent': userAgent });
  expect(await exists(id)).toBe(isStored);
});

it('warns once of a key that drops nearly everything, and not of one that has visitors too', async () => {
  const warningsAfter = async (name: string, userAgents: (string | undefined)[]) => {
    const created = await shop.admin.writeKeys.create(name, { isBrowser: true, dropsCrawlers: true });
    const batch = userAgents.map((userAgent) => page(name, userAgent));
    for (let count = 0; count < 10; count++)
      await shop.post('batch', { batch }, created.key, { 'user-agent': 'Wget/1.21' });
    return await shop.admin.writeKeys.warnings(name);
  };
  const warning = { reason: 'mostly-dropped', excerpt: expect.stringContaining('Wget/1.21') };
  expect(await warningsAfter('by-header', Array(5).fill(undefined))).toMatchObject([warning]);
  expect(await warningsAfter('by-message', Array(5).fill(BINGBOT))).toMatchObject([warning]);
  expect(await warningsAfter('mixed', [...Array(4).fill(BINGBOT), FIREFOX])).toEqual([]);
});
