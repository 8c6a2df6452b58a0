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
