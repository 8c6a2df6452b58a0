import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';
import { button, card, openConsole, textsOf } from './console-page.js';

/** The companies fill the first page of the list, and have neither addresses nor activity. */
const COMPANIES = 50;
const USERS = 60;
const COLUMNS = ['Customer', 'Email', 'Plan', 'Trial end', 'Role', 'Company id', 'Last seen'];

const traits = (values: object) => ({ type: 'traits-changed', data: { traits: values } });
const heads = (page: Page) => textsOf(page.locator('th'));
const cards = (page: Page) => textsOf(page.locator('.overview h2'));
const tabs = (page: Page) => textsOf(page.getByLabel('Views of this customer').getByRole('link'));
const widths = (page: Page) => page.locator('th').evaluateAll((all) => all.map((one) => one.clientWidth));

describe.skipIf(BROWSER_PATH === undefined)('the console of an application without orders', () => {
  let browser: Browser;
  let app: GuardedNode;
  beforeAll(async () => {
    [browser, app] = await Promise.all([launchBrowser(), startGuardedNode()]);
    const { root } = app;
    for (let at = 0; at < COMPANIES; at++)
      await root.append(
        `co-${at}`,
        traits({ plan: at % 2 ? 'trial' : 'pro', trialEnd: `2027-01-1${at % 3}` }),
      );
    for (let at = 0; at < USERS; at++) {
      await root.append(`u-${at}`, [
        { type: 'email-changed', data: { email: `u${at}@example.com` } },
        traits({ role: at % 2 ? 'admin' : 'member', companyId: `co-${at}`, locale: 'en', taxId: 'co-1' }),
      ]);
      const data = { company: { id: 'co-1', name: 'Acme' } };
      const occurredAt = new Date('2024-03-05T12:00:00Z');
      await root.append(`u-${at}`, { type: 'group', data, occurredAt }, { aggregate: 'activity' });
    }
  });
  afterAll(() => Promise.all([browser.close(), app.stop()]));

  async function open(route: string, { url = app.node.httpUrl!, width = 1400 } = {}) {
    const options = { url, width, expectedError: /status of (401|503)/ };
    const page = await openConsole(browser, route, options);
    await page.keyboard.type(`${app.rootToken}\n`);
    await page.getByLabel('Sections').waitFor();
    return page;
  }

  async function nextPage(page: Page): Promise<void> {
    const first = await page.locator('tbody strong').first().textContent();
    await page.getByRole('link', { name: 'Next page' }).click();
    await textsOf(page.locator('tbody strong').first()).not.toEqual([first]);
  }

  it('lists traits and the last visit, in the same columns on every page', async () => {
    const page = await open('customers');
    await page.getByText('as of').waitFor();
    await heads(page).toEqual(COLUMNS);
    const before = await widths(page);
    await nextPage(page);
    const row = ['u0@example.com', '', '', 'member', 'co-0', 'Mar 5, 2024'];
    await textsOf(page.locator('tbody tr:first-child td + td')).toEqual(row);
    await heads(page).toEqual(COLUMNS);
    expect(await widths(page)).toEqual(before);
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Export CSV').click()]);
    expect(readFileSync(await download.path(), 'utf8').trim()).toMatch(
      /^id,name,email,phone,orders,lastOrderAt,linkedCustomers,(traits\.\w+,)+lastSeenAt\r\n/,
    );
  });

  it('remembers the chosen columns, but not against the rights of an account', async () => {
    const page = await open('customers');
    await page.getByText('as of').waitFor();
    await button(page, 'Columns').click();
    await page.getByRole('checkbox', { name: 'Locale' }).check();
    for (const name of ['Plan', 'Last seen']) await page.getByRole('checkbox', { name }).uncheck();
    await page.getByRole('checkbox', { name: 'Last seen' }).check();
    await page.reload();
    await heads(page).toEqual([
      'Customer',
      'Email',
      'Trial end',
      'Role',
      'Company id',
      'Locale',
      'Last seen',
    ]);
    const token = await app.grant('support', { read: ['customer'], masked: true });
    await button(page, 'Sign out').click();
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    await heads(page).toEqual(['Customer']);
  });

  it("shows a segment's members with the traits that tell them apart", async () => {
    await app.root.segments.define('trials', { state: 'profile.traits.plan', eq: 'trial' });
    const page = await open('segments/trials');
    await textsOf(card(page, 'Members').locator('th')).toEqual(['Customer', 'Trial end']);
    await app.root.segments.delete('trials');
  });

  it('says calmly that the first count is running', async () => {
    const page = await open('live');
    const json = { persons: [], count: 0, countingPercent: 0, currencies: [] };
    await page.route('**/v1/persons?*', (route) => route.fulfill({ json }));
    await page.getByRole('link', { name: 'Customers', exact: true }).click();
    await textsOf(page.locator('.heading p')).toEqual(['Counting…']);
    expect(await page.locator('main .warning').count()).toBe(0);
  });

  it("shows a user's activity, and leads to the company", async () => {
    const page = await open('customers/u-1');
    await textsOf(card(page, 'Key figures').locator('dt')).toEqual(['First seen', 'Last seen', 'Activity']);
    await textsOf(page.locator('.fields > span')).toEqual(['company.id co-1', 'company.name Acme']);
    await card(page, 'Traits').getByRole('link', { name: 'Open co-1' }).click();
    await textsOf(page.locator('h1')).toEqual(['co-1']);
    await button(card(page, 'Traits'), 'Jan 11, 2027').waitFor();
  });

  it('hides empty cards and histories, and keeps their actions', async () => {
    const page = await open('customers/co-2');
    await tabs(page).toEqual(['Overview', 'Customer history']);
    await cards(page).toEqual(['Traits', 'Timeline']);
    expect(await card(page, 'Key figures').count()).toBe(0);
    const actions = textsOf(page.locator('.first-entries button'));
    await actions.toEqual(['Edit contact details', 'Record consent', 'Add tag', 'Link a customer']);
    await button(page, 'Add tag').click();
    await page.keyboard.type('partner\n');
    await cards(page).toEqual(['Traits', 'Tags', 'Timeline']);
    await button(page, 'More').click();
    await page.getByRole('link', { name: 'Activity history' }).click();
    await button(page, 'Append event').waitFor();
  });

  it('shows the payments on a later page, although the first page has no payer', async () => {
    const data = { amount: { amountMinor: 900, currency: 'EUR' } };
    await app.root.append('zoe', { type: 'payment-received', data });
    const page = await open('customers');
    await page.getByText('as of').waitFor();
    await button(page, 'Refresh').click();
    await textsOf(page.locator('.count')).toEqual([`${COMPANIES + USERS + 1} people`]);
    await nextPage(page);
    await nextPage(page);
    await textsOf(page.locator('tbody .amount')).toEqual(['€9.00']);
  });

  it('has a header of two rows on a phone, with the open section in view', async () => {
    const page = await open('cluster', { url: app.node.controlHttpUrl, width: 390 });
    expect((await page.locator('header.top').boundingBox())!.height).toBeLessThan(100);
    const { x, width } = (await page.getByRole('link', { name: 'Cluster', exact: true }).boundingBox())!;
    expect(x + width).toBeLessThanOrEqual(390);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  });
});
