import { readFileSync } from 'node:fs';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { customer } from '../../src/core/model/index.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { button, card, expectToFit, NARROW, openConsole, press, tabTo, textsOf } from './console-page.js';

const DAY_MS = 86_400_000;
const CONSENT = { type: 'consent-given', data: { purpose: 'email-marketing' } };
const registered = (name: string, email?: string) => ({ type: 'registered', data: { name, email } });
const order = (amountMinor: number, daysAgo: number) => ({
  type: 'order-placed',
  data: { orderId: `A-${amountMinor}`, itemCount: 1, total: { amountMinor, currency: 'GBP' } },
  occurredAt: new Date(Date.now() - daysAgo * DAY_MS),
});

/** How a person works the page. */
interface Hands {
  press(target: Locator): Promise<void>;
  type(target: Locator, text: string): Promise<void>;
  choose(target: Locator, label: string): Promise<void>;
}

const HANDS: Record<string, (page: Page) => Hands> = {
  'with the mouse': (page) => ({
    press: (target) => target.click(),
    async type(target, text) {
      await target.click({ clickCount: 3 });
      await page.keyboard.type(text);
    },
    async choose(target, label) {
      await target.selectOption({ label });
    },
  }),
  'by keyboard alone': (page) => ({
    async press(target) {
      await tabTo(page, target);
      await page.keyboard.press('Enter');
    },
    async type(target, text) {
      await tabTo(page, target);
      await page.keyboard.press('ControlOrMeta+A');
      await page.keyboard.type(text);
    },
    async choose(target, label) {
      await tabTo(page, target);
      // Typing the label would depend on the browser's timer between keys.
      const wanted = (await target.locator('option').allTextContents()).indexOf(label);
      const steps = wanted - (await target.evaluate((select) => select.selectedIndex));
      for (let step = 0; step < Math.abs(steps); step++)
        await page.keyboard.press(steps > 0 ? 'ArrowDown' : 'ArrowUp');
    },
  }),
};

describe.skipIf(BROWSER_PATH === undefined)('segments in the console', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  async function start(options?: StartNodeOptions) {
    const node = await startRealNode({ partitions: 2, ...options });
    const client = connect(node.address);
    onTestFinished(async () => {
      await client.close();
      await node.stop();
    });
    return { node, client, url: node.httpUrl! };
  }

  it.each(Object.keys(HANDS))(
    'finds a person, adds a note, unlinks, builds a segment and exports it, %s',
    async (how) => {
      const { client, url } = await start();
      await client.append('c1', [
        registered('Mia Lindqvist', 'mia@example.com'),
        CONSENT,
        order(100_050, 200),
      ]);
      // Until this customer is unlinked, its recent order keeps Mia out of the segment.
      await client.append('c2', order(900, 3));
      await client.link('c1', 'c2');
      await client.append('c3', [registered('=Formula'), CONSENT, order(250_000, 91)]);
      await client.append('c4', [registered('One Penny Short'), CONSENT, order(100_049, 200)]);
      await client.append('c5', [registered('No Consent'), order(250_001, 200)]);
      await client.append('c6', [registered('Recent Order'), CONSENT, order(250_002, 89)]);
      const page = await openConsole(browser, '', { url });
      const { press, type, choose } = HANDS[how]!(page);
      const dialog = page.getByRole('dialog');
      const link = (name: string) => page.getByRole('link', { name });

      await type(page.getByRole('searchbox'), 'lindq');
      await page.getByRole('heading', { name: 'Results for “lindq”' }).waitFor();
      await press(link('Mia Lindqvist'));
      await button(card(page, 'Key figures'), '£1,009.50').waitFor();

      await press(button(page, 'Add note'));
      await type(dialog.getByLabel('Note'), 'The guest is her brother.');
      await press(button(dialog, 'Add note'));
      await card(page, 'Timeline').getByText('The guest is her brother.').waitFor();

      await press(button(page, 'Unlink c2'));
      await press(button(dialog, 'Unlink'));
      await button(card(page, 'Key figures'), '£1,000.50').waitFor();

      await press(link('Segments'));
      await press(button(page, 'New segment'));
      await type(page.getByLabel('Name'), 'Lapsed regulars');
      const field = (at: number, label: string) =>
        page.getByLabel(`Condition ${at}`).getByLabel(label, { exact: true });
      const count = page.getByLabel('Live count').locator('strong');
      await choose(field(1, 'Subject'), 'Sum of orders before cancellations');
      await type(field(1, 'Amount'), '1000.50');
      await textsOf(count).toEqual(['4 people']);
      await press(button(page, 'Add condition'));
      await choose(field(2, 'Subject'), 'Current consent');
      await press(button(page, 'Add condition'));
      await choose(field(3, 'Subject'), 'Order placed');
      await choose(field(3, 'How often'), 'did not happen');
      await choose(field(3, 'When'), 'in the last');
      await type(field(3, 'Length of time'), '90');
      await textsOf(count).toEqual(['2 people']);
      await press(button(page, 'Save segment'));

      await card(page, 'Members').getByText('Mia Lindqvist').waitFor();
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        press(button(page, 'Export CSV')),
      ]);
      const [heading, ...rows] = readFileSync(await download.path(), 'utf8')
        .trim()
        .replaceAll('"', '')
        .split('\r\n');
      expect([download.suggestedFilename(), heading]).toEqual([
        'lapsed-regulars.csv',
        'personId,name,email,customerIds,phone',
      ]);
      expect(rows.sort()).toEqual(['c1,Mia Lindqvist,mia@example.com,c1,', "c3,'=Formula,,c3,"]);
      expect((await client.segments.list())[0]!.condition).toEqual({
        all: [
          { state: 'spend.GBP.placedMinor', gte: 100_050 },
          { consent: 'email-marketing' },
          { not: { did: 'order-placed', within: '90d' } },
        ],
      });

      await press(card(page, 'Members').getByRole('link', { name: 'Mia Lindqvist' }));
      await press(button(page, 'lapsed-regulars: Why?'));
      await textsOf(dialog.locator('.evidence strong')).toEqual(['£1,000.50', 'Given', '0 times']);
    },
  );

  it("edits and deletes a segment, and never overwrites another person's", async () => {
    const { client, url } = await start();
    await client.append('c1', order(5000, 1));
    const sum = { did: 'order-placed', where: { 'total.currency': 'GBP' }, sum: 'total.amountMinor' };
    await client.segments.define('big', { ...sum, gte: 10_000 });
    const conditions = async () => (await client.segments.list()).map(({ condition }) => condition);
    const page = await openConsole(browser, 'segments?new', { url, width: 390 });
    await page.getByLabel('Name').fill('Big');
    await page.getByLabel('Amount').fill('1');
    await button(page, 'Save segment').click();
    await page.getByRole('alert').getByText('choose another name').waitFor();

    await page.goto(`${url}/#/segments/big?edit`);
    await page.getByLabel('Field to sum').waitFor();
    expect(await page.getByLabel('Amount').inputValue()).toBe('100');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await page.getByLabel('Amount').fill('49.99');
    await client.segments.define('big', { ...sum, gt: 20_000 });
    await button(page, 'Save segment').click();
    await page.getByRole('alert').getByText('changed this segment meanwhile').waitFor();
    await page.getByRole('link', { name: 'Cancel' }).click();
    await button(page, 'Edit').click();
    await page.getByLabel('Amount').fill('49.99');
    await button(page, 'Save segment').click();
    await card(page, 'Members').getByRole('link', { name: 'c1' }).waitFor();
    expect(await conditions()).toEqual([{ all: [{ ...sum, gt: 4999 }] }]);

    await button(page, 'Delete').click();
    await button(page.getByRole('dialog'), 'Delete').click();
    await page.getByText('No segments yet').waitFor();
    expect(await conditions()).toEqual([]);
  });

  it('compares times, and numbers that are stored as text', async () => {
    const { client, url } = await start();
    for (const days of [-5, 10, 50]) {
      const traits = { renews: new Date(Date.now() + days * DAY_MS).toISOString(), budget: '120.00' };
      await client.append(`c${days}`, [{ type: 'traits-changed', data: { traits } }, order(100, 20)]);
    }
    const page = await openConsole(browser, 'segments?new', { url });
    const field = (label: string) => page.locator('.part').last().getByLabel(label, { exact: true });
    const compare = async (subject: string, comparison: string) => {
      await button(page, 'Add condition').click();
      await field('Subject').selectOption({ label: subject });
      await field('Comparison').selectOption({ label: comparison });
    };
    await page.getByLabel('Name').fill('renewing');
    await button(page, 'Remove condition').click();
    await compare('Trait “renews”', 'is in the next');
    await compare('Trait “budget”', 'compare as a number…');
    await field('Value').fill('99');
    await compare('Last order', 'is before');
    await field('Kind of time').selectOption({ label: 'days ago' });
    await field('Length of time').fill('14');
    await compare('First order', 'is not');
    await field('Value').fill('2020-11-27');
    await textsOf(page.getByLabel('Live count').locator('strong')).toEqual(['1 person']);
    await button(page, 'Save segment').click();
    await card(page, 'Members').getByRole('link', { name: 'c10' }).click();
    await button(page, 'renewing: Why?').click();
    await page.getByText('Trait “renews” is in the next 30 days').waitFor();
    expect((await client.segments.list())[0]!.condition).toEqual({
      all: [
        { state: 'profile.traits.renews', gte: 'now', lte: 'now+30d' },
        { state: 'profile.traits.budget', gte: 99 },
        { state: 'orders.lastAtMs', lt: 'today-14d' },
        { state: 'orders.firstAtMs', ne: '2020-11-27' },
      ],
    });
  });

  it('says why a segment has failed, and mends it', async () => {
    const store = { ephemeral: false, dataDir: await temporaryDirectory() };
    const scored = customer.extend({ stateVersion: 1, initial: { score: 0 }, events: {} });
    const ranked = customer.extend({ stateVersion: 2, initial: { rank: 0 }, events: {} });
    const before = await start({ ...store, aggregates: [scored] });
    await before.client.append('c1', registered('Mia'));
    await before.client.segments.define('low', { state: 'score', lt: 1 });
    await before.client.segments.define('known', { did: 'registered' });
    await before.node.stop();
    const { node } = await start({ ...store, aggregates: [ranked] });
    const url = node.controlHttpUrl!;
    const page = await openConsole(browser, 'segments', { url, expectedError: /status of 400/ });
    await page.locator('small.danger', { hasText: 'score' }).waitFor();
    await page.goto(`${url}/#/cluster`);
    await page
      .locator('.findings')
      .getByText(/segment.*low/i)
      .waitFor();
    await page.goto(`${url}/#/customers/c1`);
    await textsOf(card(page, 'Segments').locator('li > *')).toEqual(['known', 'Why?', 'low', 'Failed']);
    await card(page, 'Segments').getByText('“low” is stale').waitFor();
    await page.getByRole('link', { name: 'low' }).click();
    await page.getByRole('alert').getByText('score').first().waitFor();
    await button(page, 'Edit').click();
    await page.getByLabel('Subject').selectOption({ label: 'Rank' });
    await page.getByLabel('Value', { exact: true }).fill('0');
    await button(page, 'Save segment').click();
    await card(page, 'Members').getByText('Mia').waitFor();
  });

  it('keeps masked fields from a masked account', async () => {
    const guarded = await startGuardedNode();
    onTestFinished(() => guarded.stop());
    await guarded.root.append('c1', [registered('Hidden'), CONSENT]);
    await guarded.root.segments.define('named', { state: 'profile.name', eq: 'Hidden' });
    await guarded.root.segments.define('consenting', { consent: 'email-marketing' });
    await expect.poll(() => guarded.root.segments.list()).toMatchObject([{ count: 1 }, { count: 1 }]);
    const token = await guarded.grant('support', { read: ['customer'], masked: true });
    const url = guarded.node.httpUrl!;
    const page = await openConsole(browser, 'segments', { url, expectedError: /status of 40[13]/ });
    await page.keyboard.type(`${token}\n`);
    await textsOf(page.locator('tbody strong')).toEqual(['consenting', '1']);
    await page.getByRole('link', { name: 'consenting' }).click();
    await textsOf(card(page, 'Members').locator('tbody strong')).toEqual(['c1']);
    for (const name of ['Edit', 'Delete']) expect(await button(page, name).count()).toBe(0);
    await page.goto(`${url}/#/segments?new`);
    await page.getByLabel('Subject').selectOption({ label: 'Name' });
    await page.getByLabel('Value', { exact: true }).fill('Hidden');
    await page.getByLabel('Live count').getByText('is masked for account').waitFor();
    expect(await button(page, 'Save segment').count()).toBe(0);
    await guarded.access.grant('support', { segments: true });
    await page.reload();
    await button(page, 'Save segment').waitFor();
  });

  it('shows and exports the phone number that a consent is for', async () => {
    const { client, url } = await start();
    await client.append('al', [
      { type: 'registered', data: { name: 'Al', email: 'al@example.com', phone: '030 111' } },
      { type: 'consent-given', data: { purpose: 'sms-marketing' } },
    ]);
    const occurredAt = new Date('2024-01-01');
    await client.append('bo', { type: 'registered', data: { name: 'Bo', phone: '030 222' }, occurredAt });
    await client.link('al', 'bo');
    await client.segments.define('texts', { consent: 'sms-marketing' });
    await expect.poll(() => client.segments.get('texts')).toMatchObject({ status: 'live', count: 1 });
    for (const route of ['segments/texts', 'customers?segment=texts']) {
      const page = await openConsole(browser, route, { url, width: NARROW });
      await textsOf(page.locator('[data-label=Phone]')).toEqual(['030 111']);
      await expectToFit(page);
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        press(page, button(page, 'Export CSV')),
      ]);
      expect(readFileSync(await download.path(), 'utf8')).toMatch(/,phone\b.*\r\n.*,030 111\b/);
    }
  });

  it('gives a member the same name in every part of the page', async () => {
    const { client, url } = await start();
    await client.segments.define('mail', { consent: 'email-marketing' });
    await expect.poll(() => client.segments.get('mail')).toMatchObject({ status: 'live' });
    await client.append('al', registered('Al', 'al@example.com'));
    await client.append('bo', registered('Bo', 'bo@example.com'));
    await client.link('al', 'bo');
    await client.append('al', CONSENT);
    const page = await openConsole(browser, 'segments/mail', { url, width: NARROW });
    await textsOf(page.locator('a.person strong')).toEqual(['Bo', 'Bo']);
    await expectToFit(page);
    await client.append('al', { ...CONSENT, type: 'consent-withdrawn' });
    await page.getByText('Nobody matches at the moment').waitFor();
    await textsOf(card(page, 'Latest entries').getByRole('link')).toEqual(['Bo']);
  });
});
