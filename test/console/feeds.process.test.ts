import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../src/client/index.js';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { runAt, startRealNode } from '../support/real-node.js';
import { paid } from '../support/shop-events.js';
import { TcpProxy } from '../support/tcp-proxy.js';
import { SECRET, TestReceiver } from '../tools/forward/test-receiver.js';
import { button, card, expectToFit, NARROW, openConsole, press, tabTo, textsOf } from './console-page.js';

const VIP = { state: 'tags', contains: 'vip' };
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });

describe.skipIf(BROWSER_PATH === undefined)('recent events and forwarders in the console', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  async function start() {
    const node = await startRealNode({ partitions: 2, trackingListen: '127.0.0.1:0' });
    const client = connect(node.address);
    onTestFinished(async () => {
      await client.close();
      await node.stop();
    });
    return { node, client, url: node.controlHttpUrl! };
  }

  it('opens Live with the stored events, and goes on without a gap or a duplicate', async () => {
    const { client, url } = await start();
    const tags: string[] = [];
    const append = async () => {
      tags.unshift(`tag t${tags.length}`);
      await client.append('ana', tagged(`t${tags.length - 1}`));
    };
    await append();
    const page = await openConsole(browser, 'segments', { url });
    // One event is appended before the list is read, and one between the list and the feed.
    await page.route(/v1\/feed/, (route) => append().then(() => route.continue()));
    await page.getByRole('link', { name: 'Live' }).click();
    await page.getByText('Listening').waitFor();
    await append();
    expect(tags).toHaveLength(4);
    await textsOf(page.locator('.tail .fields')).toEqual(tags);
  });

  it('takes removed and redacted data out of Live, even while it is paused', async () => {
    const { client, url } = await start();
    await client.append('ana', { type: 'note-added', data: { text: 'secret' } });
    await client.append('bo', tagged('gone'));
    const page = await openConsole(browser, 'live', { url });
    const rows = textsOf(page.locator('.tail .fields'));
    await rows.toHaveLength(2);
    await button(page, 'Pause').click();
    await client.remove('bo');
    await rows.toEqual(['text secret']);
    await client.redact('ana', 0, 'text');
    await rows.toEqual([]);
    await button(page, 'Resume').click();
    await rows.toEqual(['text [redacted]']);
  });

  it('takes data out of a paused Live that is erased while the list is loaded again', async () => {
    const { client, url } = await start();
    for (const id of ['ana', 'bo']) await client.append(id, { type: 'note-added', data: { text: id } });
    const page = await openConsole(browser, 'live', { url });
    const rows = textsOf(page.locator('.tail .fields'));
    await rows.toHaveLength(2);
    await button(page, 'Pause').click();
    await page.route(/feed\/latest/, (route) => client.remove('bo').then(() => route.continue()));
    await client.redact('ana', 0, 'text');
    await rows.toEqual([]);
  });

  it('offers the names of tracked events, and hints at one that differs only in case', async () => {
    const { client, url } = await start();
    const track = (id: string, types: string[]) =>
      client.append(
        id,
        types.map((type) => ({ type, data: {} })),
        { aggregate: 'activity' },
      );
    await track('ana', ['Trial Started', ...Array<string>(250).fill('page_viewed')]);
    // A state lists only the first 32 names.
    await track('bo', [...Array.from({ length: 32 }, (_, at) => `step ${at}`), 'Feature Used']);
    const page = await openConsole(browser, 'segments?new', { url });
    const subject = page.getByLabel('Subject');
    await textsOf(subject.locator('option')).toEqual(
      expect.arrayContaining(['Feature Used', 'page_viewed', 'Trial Started']),
    );
    await subject.selectOption({ label: 'Another event of activity' });
    await page.getByLabel('Type of event').fill('feature used');
    await button(page, 'Feature Used').click();
    await textsOf(page.getByLabel('Live count').locator('strong')).toEqual(['1 person']);
    expect(await page.getByText('case-sensitive').count()).toBe(0);
  });

  it("shows a segment's latest entries, but no removed person", async () => {
    const { client, url } = await start();
    const join = async (id: string, count: number) => {
      await client.append(id, [{ type: 'registered', data: { name: id.toUpperCase() } }, tagged('vip')]);
      await expect.poll(() => client.segments.get('vip')).toMatchObject({ status: 'live', count });
    };
    await client.append('other', tagged('new'));
    await client.segments.define('new', { state: 'tags', contains: 'new' });
    await client.segments.define('vip', VIP);
    await join('ana', 1);
    await join('bo', 2);
    const page = await openConsole(browser, 'segments/vip', { url, expectedError: /status of 4(04|10)/ });
    const names = textsOf(card(page, 'Latest entries').getByRole('link'));
    await names.toEqual(['BO', 'ANA']);
    await client.remove('bo');
    await names.toEqual(['ANA']);
  });

  it('asks for no entries or forwarders that the account may not see', async () => {
    const guarded = await startGuardedNode();
    onTestFinished(() => guarded.stop());
    await guarded.root.segments.define('vip', VIP);
    await guarded.root.append('ana', tagged('vip'));
    const token = await guarded.grant('support', { read: ['*'], masked: true });
    const url = guarded.node.httpUrl!;
    const page = await openConsole(browser, 'segments/vip', { url, expectedError: /status of 401/ });
    await page.keyboard.type(`${token}\n`);
    await card(page, 'Members').getByRole('link', { name: 'ana' }).waitFor();
    expect(await card(page, 'Latest entries').count()).toBe(0);
  });

  it('shows a forwarder by its segment, and a tracking key with its warnings', async () => {
    const { node, client, url } = await start();
    await client.segments.define('vip', VIP);
    await expect.poll(() => client.segments.get('vip')).toMatchObject({ status: 'live' });
    const receiver = await new TestReceiver().listen();
    const interruption = new AbortController();
    const ended = runAt(node, ['forward', 'to-crm', '--url', receiver.url, '--segment', 'vip'], {
      environment: { RINGFOLD_WEBHOOK_SECRET: SECRET },
      interrupted: interruption.signal,
    });
    onTestFinished(async () => {
      interruption.abort();
      await ended;
    });
    const admin = connectAdmin(node.controlAddress);
    onTestFinished(() => admin.close());
    const { key } = await admin.writeKeys.create('site');
    const order = {
      event: 'Order Completed',
      properties: { order_id: 'A-1', total: 5, currency: 'EUR', products: 'unreadable' },
    };
    for (const message of [{ event: 'Seen', timestamp: 'yesterday' }, order])
      await askHttp(node.trackingUrl!, 'POST /v1/track', {
        json: { writeKey: key, userId: 'ana', ...message },
      });
    await expect.poll(() => client.consumers.list()).toHaveLength(1);

    const page = await openConsole(browser, 'consumers', { url });
    await card(page, 'to-crm').getByText('Forwards people who enter the segment vip').waitFor();
    await card(page, 'to-crm').getByRole('link', { name: 'vip' }).click();
    await card(page, 'Forwarders').getByRole('link', { name: 'to-crm' }).waitFor();
    await page.getByRole('link', { name: 'Webhooks' }).click();
    for (const kind of ['Rejected', 'Warning']) await card(page, 'site').getByText(kind).first().waitFor();
    await card(page, 'Forwarders').getByText('people who enter the segment vip').waitFor();
    for (const text of [key!, 'is connected']) expect(await page.content()).not.toContain(text);
  });

  it('shows a silent feed as broken, and opens it again', async () => {
    const { client, url } = await start();
    const proxy = await TcpProxy.open(() => new URL(url).host);
    onTestFinished(() => proxy.close());
    const page = await openConsole(browser, 'segments', { url: `http://${proxy.address}`, width: NARROW });
    await page.clock.install();
    await page.getByRole('link', { name: 'Live' }).press('Enter');
    const rows = textsOf(page.locator('.tail .fields'));
    await page.getByText('Listening').waitFor();
    for (const tag of ['a', 'b']) {
      await page.clock.fastForward(20_000);
      expect(await page.getByRole('alert').count()).toBe(0);
      await client.append('ana', tagged(tag));
      await rows.toContain(`tag ${tag}`);
    }
    proxy.stall();
    await client.append('ana', tagged('c'));
    await page.clock.fastForward(40_000);
    await page.getByText('Not connected').waitFor();
    await page.getByRole('alert').getByText('has sent nothing').waitFor();
    await expectToFit(page);
    proxy.resume();
    await page.getByText('Listening').waitFor();
    await rows.toEqual(['tag c', 'tag b', 'tag a']);
  });

  it('filters Live by an amount with its currency', async () => {
    const { client, url } = await start();
    await client.append('ana', [paid('A', 500, 'EUR'), paid('B', 500, 'USD'), paid('C', 700, 'EUR')]);
    const page = await openConsole(browser, 'live', { url, width: NARROW });
    await press(page, button(page, '€5.00'));
    await textsOf(page.locator('.tail .fields')).toEqual(['amount €5.00orderId A']);
    await expectToFit(page);
  });

  it('filters Live by what is typed, before such an event has arrived', async () => {
    const { client, url } = await start();
    const page = await openConsole(browser, 'live', { url, width: NARROW });
    await tabTo(page, page.getByLabel('Filter'));
    await page.keyboard.type('tag =\n');
    await textsOf(page.getByRole('alert')).toEqual([expect.stringContaining('such as tag = vip')]);
    await page.keyboard.type(' vip\ntagged\n7\n');
    await textsOf(page.locator('.filter')).toEqual([
      'data.tag = vip ×',
      'type = tagged ×',
      'customerId = 7 ×',
    ]);
    await client.append('8', tagged('vip'));
    await client.append('7', [tagged('new'), { type: 'untagged', data: { tag: 'vip' } }, tagged('vip')]);
    await textsOf(page.locator('.tail .value')).toEqual(['7', 'tagged', 'vip']);
    await expectToFit(page);
  });

  it("pauses Live under the keyboard's focus", async () => {
    const { client, url } = await start();
    await client.append('ana', tagged('first'));
    const page = await openConsole(browser, 'live', { url, width: NARROW });
    await tabTo(page, button(page, 'first'));
    await textsOf(page.locator('.heading .badge')).toEqual(['Paused']);
    await client.append('ana', tagged('second'));
    await tabTo(page, page.getByLabel('Filter'));
    await textsOf(page.locator('.tail .fields')).toEqual(['tag second', 'tag first']);
    await tabTo(page, button(page, 'first'));
    await client.remove('ana');
    await textsOf(page.locator('.heading .badge')).toEqual(['Listening']);
  });
});
