import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';
import { ordered, registered } from '../support/shop-events.js';
import { button, card, expectToFit, NARROW, openConsole, press, tabTo, textsOf } from './console-page.js';

const RIGHTS = { read: ['*'], append: ['*'], remove: ['*'], segments: true };
const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });
const typedIn = (page: Page, label: string | RegExp) =>
  expect.poll(() => page.getByLabel(label, { exact: true }).first().inputValue());
const storedText = (page: Page) => page.evaluate('JSON.stringify([sessionStorage, localStorage])');

describe.skipIf(BROWSER_PATH === undefined)('drafts in the console', () => {
  let browser: Browser;
  let guarded: GuardedNode;
  let tokens: { ana: string; bo: string };
  beforeAll(async () => {
    [browser, guarded] = await Promise.all([launchBrowser(), startGuardedNode()]);
    tokens = { ana: await guarded.grant('ana', RIGHTS), bo: await guarded.grant('bo', RIGHTS) };
    await guarded.root.append('mia', [registered('Mia'), ordered('A-1')]);
  });
  afterAll(() => Promise.all([browser.close(), guarded.stop()]));

  async function signIn(page: Page, token: string): Promise<void> {
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    await button(page, 'Sign out').waitFor();
  }

  async function open(route: string): Promise<Page> {
    const expectedError = /status of 40[14]|ERR_FAILED/;
    const page = await openConsole(browser, route, {
      url: guarded.node.httpUrl!,
      width: NARROW,
      expectedError,
    });
    await signIn(page, tokens.ana);
    return page;
  }

  /** The console notices it at its next request. */
  async function endSignIn(page: Page): Promise<void> {
    await page.context().clearCookies();
    await page.evaluate("dispatchEvent(new Event('caller-changed'))");
    await page.getByLabel('Token').waitFor();
  }

  async function type(page: Page, label: string, text: string): Promise<void> {
    await tabTo(page, page.getByLabel(label, { exact: true }));
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.type(text);
  }

  it("keeps a segment's draft through a search, Back, a reload and the end of the sign-in", async () => {
    const page = await open('segments');
    await press(page, button(page, 'New segment'));
    await type(page, 'Name', 'Regulars');
    await type(page, 'Amount', '12');
    await press(page, button(page, 'Add condition'));
    const expectDraft = async () => {
      await typedIn(page, /^Name/).toBe('Regulars');
      await typedIn(page, 'Amount').toBe('12');
      await textsOf(page.locator('.part')).toHaveLength(2);
    };
    await page.getByRole('searchbox').fill('mia');
    await page.getByText('Results for').waitFor();
    await page.goBack();
    await expectDraft();
    await page.goBack();
    await press(page, link(page, 'a new segment'));
    await page.reload();
    await expectDraft();
    await endSignIn(page);
    await signIn(page, tokens.ana);
    await expectDraft();
    await expectToFit(page);
    await press(page, link(page, 'Cancel'));
    await press(page, button(page, 'New segment'));
    await typedIn(page, 'Name').toBe('');
  });

  it('keeps the draft of a segment that a colleague deletes, until it is saved', async () => {
    await guarded.root.segments.define('big', { netSales: 'EUR', gte: 100 });
    onTestFinished(async () => void (await guarded.root.segments.delete('big')));
    const page = await open('segments/big?edit');
    await type(page, 'Amount', '7');
    await guarded.root.segments.delete('big');
    await page.getByText('Somebody has deleted this segment').waitFor();
    await page.keyboard.type('7');
    await press(page, link(page, 'Segments'));
    await press(page, link(page, 'big'));
    await press(page, button(page, 'Save segment'));
    await card(page, 'Members').waitFor();
    expect((await guarded.root.segments.get('big')).condition).toEqual({
      all: [{ netSales: 'EUR', gte: 7700 }],
    });
    expect(await storedText(page)).not.toContain('big');
  });

  it('drops a draft at a sign-out, and when another user signs in', async () => {
    const page = await open('segments?new');
    await type(page, 'Name', 'Secret');
    await endSignIn(page);
    await signIn(page, tokens.bo);
    await typedIn(page, 'Name').toBe('');
    await type(page, 'Name', 'Secret');
    await press(page, button(page, 'Sign out'));
    await page.getByLabel('Token').waitFor();
    expect(await storedText(page)).not.toContain('Secret');
  });

  it("keeps a condition on contact details, but not in the browser's storage", async () => {
    const page = await open('segments?new');
    await page.getByLabel('Subject').selectOption({ label: 'Name' });
    await type(page, 'Value', 'Secret');
    await press(page, link(page, 'Customers'));
    await page.goBack();
    await typedIn(page, 'Value').toBe('Secret');
    await endSignIn(page);
    expect(await storedText(page)).not.toContain('Secret');
    await signIn(page, tokens.ana);
    await typedIn(page, 'Value').toBe('Secret');
  });
});
