import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { simulateOtherMachine } from '../support/other-machine.js';
import { startRealNode } from '../support/real-node.js';
import { aWallet } from '../support/wallet-model.js';
import {
  button,
  type ConsoleOptions,
  card,
  expectToFit,
  NARROW,
  openConsole,
  press,
  tabTo,
  textsOf,
} from './console-page.js';

const BUILT_BYTES_MAX = 256 * 1024;
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const order = (orderId: string) => ({
  type: 'order-placed',
  data: { orderId, itemCount: 2, total: { amountMinor: 4990, currency: 'EUR' } },
});

it('the built console stays small', () => {
  const sizes = readdirSync('dist/console').map((file) => statSync(`dist/console/${file}`).size);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(BUILT_BYTES_MAX);
});

describe.skipIf(BROWSER_PATH === undefined)('the console in a browser', () => {
  let browser: Browser;
  let node: RunningNode;
  beforeAll(async () => {
    [browser, node] = await Promise.all([launchBrowser(), startRealNode()]);
  });
  afterAll(() => Promise.all([browser.close(), node.stop()]));

  const open = (route: string, options?: Partial<ConsoleOptions>) =>
    openConsole(browser, route, { url: node.httpUrl!, ...options });

  async function append(id: string, ...json: object[]): Promise<void> {
    const { status } = await askHttp(node.httpUrl!, `POST /v1/customers/${encodeURIComponent(id)}/events`, {
      json,
    });
    expect(status).toBe(201);
  }

  it('tells another machine how to create the first account', async () => {
    simulateOtherMachine(() => true);
    const far = await startRealNode({ partitions: 1 });
    // The page must close first, or it reports the refused connections.
    onTestFinished(() => far.stop());
    const page = await open('', { url: far.httpUrl!, expectedError: /401/ });
    await page.getByRole('alert').getByText('ringfold access grant ops --operate').waitFor();
  });

  it('finds a customer, goes back in time and explains a value, by keyboard alone', async () => {
    await append(
      'ana',
      { type: 'registered', data: { name: 'Ana', email: 'old@example.com' } },
      { type: 'email-changed', data: { email: 'new@example.com' } },
      order('A-17'),
    );
    const page = await open('');
    await page.keyboard.type('/A-17\n');
    await tabTo(page, page.getByRole('link', { name: 'Customer history' }));
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'placed €49.90' }).waitFor();
    await tabTo(page, page.getByRole('slider'));
    await page.keyboard.press('ArrowLeft');
    await textsOf(page.locator('del')).toEqual(['old@example.com']);
    await tabTo(page, page.getByTitle('profile.name'));
    await page.keyboard.press('Enter');
    const causes = page.getByRole('region', { name: 'Why profile.name?' }).locator('.type');
    await textsOf(causes).toEqual(['registered']);
    await page.reload();
    await textsOf(causes).toEqual(['registered']);
    await button(page, 'Only changes').press('Enter');
    await textsOf(page.locator('summary')).toEqual(['profile']);
  });

  it("keeps a customer's text as text, on a phone and in CSV", async () => {
    const id = `<b>/%🙂?#${'w'.repeat(100)}`;
    const name = '<img src=x onerror=alert(1)>';
    await append(id, { type: 'registered', data: { name } }, tagged('=1+1'), {
      type: 'note-added',
      data: { text: '\u001b[2J\r\n\u202e' },
    });
    const page = await open('customers?q=%3D1', { width: 390 });
    await page.getByRole('link', { name }).click();
    await textsOf(page.locator('h1')).toEqual([name]);
    await textsOf(page.locator('.note')).toEqual(['\\u001b[2J', '\\u202e']);
    expect(await page.locator('main img, main b').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await page.getByRole('link', { name: 'Customer history' }).click();
    await page.locator('.story').getByText('\\u001b[2J\\u000d\\u000a\\u202e').waitFor();
    expect(await page.locator('main img, main b').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await button(page, 'Share').click();
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByText('Save events as CSV').click(),
    ]);
    expect(readFileSync(await download.path(), 'utf8')).toContain(`"'=1+1"`);
  });

  it('appends and removes only after a confirmation', async () => {
    const page = await open('customers/bo?aggregate=customer', { expectedError: /status of 404/ });
    const dialog = page.getByRole('dialog');
    await button(page, 'Append event').click();
    await dialog.getByLabel('Type').fill('registered');
    await dialog.getByLabel('Data').fill('{"name":"Bo"}');
    await button(dialog, 'Append event').click();
    await textsOf(page.locator('h1')).toEqual(['Bo']);
    await button(page, 'Remove this customer').click();
    await page.keyboard.type('b\n');
    await dialog.getByRole('alert').waitFor();
    expect((await askHttp(node.httpUrl!, 'GET /v1/customers/bo')).status).toBe(200);
    await page.keyboard.type('o\n');
    await page.getByText('No events').waitFor();
    expect((await askHttp(node.httpUrl!, 'GET /v1/customers/bo')).status).toBe(410);
  });

  it('leads from a history without events to one that has some', async () => {
    await using own = await startRealNode({ partitions: 1, aggregates: [aWallet()] });
    const json = { type: 'paid', data: { amount: 1 } };
    await askHttp(own.httpUrl!, 'POST /v1/customers/cy/events?aggregate=wallet', { json });
    const page = await open('customers/cy?aggregate=customer', {
      url: own.httpUrl!,
      expectedError: /status of 404/,
    });
    await textsOf(page.getByRole('link', { name: 'Show the events of' })).toEqual([
      'Show the events of wallet',
    ]);
    await page.getByRole('link', { name: 'Show the events of wallet' }).click();
    await page.getByText('Revision 0 of 0').waitFor();
    await page.close();
  });

  it('shows live events, filtered by a value that was clicked', async () => {
    const page = await open('live');
    await page.getByText('Listening').waitFor();
    await append('cy', tagged('gold'), tagged('silver'));
    await button(page, 'gold').press('Enter');
    await append('di', tagged('silver'), tagged('gold'));
    await textsOf(page.locator('.tail .fields')).toEqual(['tag gold', 'tag gold']);
  });

  it('shows the event that blocks a consumer, and retries and skips it', async () => {
    await using client = connect(node.address);
    await append('eve', { type: 'closed', data: { reason: 'moved away' } });
    const options = {
      from: 'beginning' as const,
      eventTypes: ['closed'],
      retryMs: 60_000,
      onError: () => undefined,
    };
    client.consume('mail', options, () => Promise.reject(new Error('no such <address>')));
    await expect.poll(() => client.consumers.list()).toMatchObject([{ waiting: 1 }]);
    const page = await open('consumers');
    for (const text of ['no such <address>', 'moved away']) await page.getByText(text).waitFor();
    for (const [action, result] of [
      ['Retry', '2 attempts'],
      ['Skip', 'Up to date'],
    ] as const) {
      await button(page, action).click();
      await button(page.getByRole('dialog'), action).click();
      await page.getByText(result).waitFor();
    }
  });

  it('asks for a token, and shows and offers only what its account may', async () => {
    const guarded = await startGuardedNode();
    onTestFinished(() => guarded.stop());
    await guarded.root.append('fay', { type: 'registered', data: { email: 'hidden@example.com' } });
    const token = await guarded.grant('support', { read: ['customer'], masked: true });
    const page = await open('customers/fay?at=0', {
      url: guarded.node.httpUrl,
      expectedError: /status of 401/,
    });
    await page.keyboard.type('wrong\n');
    await page.getByRole('alert').waitFor();
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    for (const text of ['by root', 'registeredAt']) await page.getByText(text).waitFor();
    for (const name of ['Append event', 'Remove this customer', 'Remove this stream'])
      expect(await button(page, name).count()).toBe(0);
    await textsOf(page.getByLabel('Sections').getByRole('link')).toEqual(['Customers', 'Segments', 'Live']);
    await button(page, 'Share').click();
    await page.getByRole('dialog').waitFor();
    for (const secret of [token, 'hidden@']) expect(await page.content()).not.toContain(secret);
    await page.keyboard.press('Escape');
    for (const [name, text] of Object.entries({
      Consumers: 'may not see',
      Cluster: 'may not operate',
      Live: 'Listening',
    })) {
      await page.goto(`${guarded.node.httpUrl}/#/${name.toLowerCase()}`);
      await page.getByText(text).waitFor();
    }
    await guarded.access.revoke('support');
    await page.getByLabel('Token').waitFor();
  });

  it('lists the calls of a node with their errors', async () => {
    await using client = connect(node.address);
    await expect(client.person('ana', { aggregate: 'none' })).rejects.toThrow();
    const page = await open('cluster', { url: node.controlHttpUrl });
    const row = card(page, 'By call').getByRole('row', { name: /GetPerson\b/ });
    await textsOf(row.locator('[data-label=Errors]')).toEqual(['1 UNKNOWN_AGGREGATE']);
  });

  it('operates the cluster only on the port for operators', async () => {
    const link = (await open('cluster')).getByRole('link', { name: 'Open 127' });
    expect(await link.getAttribute('href')).toBe(`${node.controlHttpUrl}/#/cluster`);
    const page = await open('cluster', { url: node.controlHttpUrl });
    await page.getByText('there is only one node').waitFor();
    await button(page, 'Split').click();
    await button(page.getByRole('dialog'), 'Split').click();
    await page.getByText('9 partitions').waitFor();
  });

  it("leads a support account from the operators' port to its own", async () => {
    const guarded = await startGuardedNode();
    onTestFinished(() => guarded.stop());
    const { httpUrl, controlHttpUrl } = guarded.node;
    const token = await guarded.grant('support', { read: ['customer'] });
    const expectedError = new RegExp(`status of 40[13]|^${httpUrl}/`);
    const page = await open('live', { url: controlHttpUrl, width: NARROW, expectedError });
    await page.keyboard.type(`${token}\n`);
    const link = page.getByRole('link', { name: `Open ${new URL(httpUrl!).host}` });
    await link.waitFor();
    await expectToFit(page);
    await press(page, link);
    await page.waitForURL(`${httpUrl}/#/live`);
    await page.getByLabel('Token').pressSequentially(`${token}\n`);
    await page.getByText('Listening').waitFor();
    // Both ports share the cookie, so the refusal now comes without a sign-in.
    await page.goto(controlHttpUrl!);
    await link.waitFor();
  });

  it('opens with the first section that the account may use', async () => {
    const guarded = await startGuardedNode();
    onTestFinished(() => guarded.stop());
    for (const [name, rights, title] of [
      ['ops', { operate: true }, 'Consumers'],
      ['analyst', { read: ['activity'] }, 'Live'],
    ] as const) {
      const page = await open('', {
        url: guarded.node.httpUrl,
        width: NARROW,
        expectedError: /status of 401/,
      });
      await page.keyboard.type(`${await guarded.grant(name, rights)}\n`);
      const first = page.getByLabel('Sections').getByRole('link').first();
      await textsOf(first.and(page.locator('[aria-current]'))).toEqual([title]);
      await textsOf(page.locator('h1')).toEqual([expect.stringContaining(title)]);
      await expectToFit(page);
    }
  });

  it('finds an international phone number as it is dialled at home', async () => {
    await append('gus', { type: 'registered', data: { name: 'Gus', phone: '+49 30 5550142' } });
    const page = await open('', { width: NARROW });
    await page.keyboard.type('/(030) 555 01 42');
    await textsOf(page.locator('.found a.person small')).toEqual(['gus']);
    await expectToFit(page);
    await page.keyboard.press('Enter');
    await textsOf(page.locator('h1')).toEqual(['Gus']);
  });
});
