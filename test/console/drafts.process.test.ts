import type { Browser, Page, Route } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { collect } from '../support/collect.js';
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

  /** Sends a note, and closes its form while the request hangs. Returns the request. */
  async function sendHangingNote(page: Page, text: string): Promise<Route> {
    let hold: (route: Route) => void;
    const held = new Promise<Route>((resolve) => {
      hold = resolve;
    });
    await page.route('**/events?aggregate=customer', (route) => hold(route), { times: 1 });
    await press(page, button(page, 'Add note'));
    await type(page, 'Note', text);
    await press(page, page.locator('dialog [type=submit]'));
    const route = await held;
    await page.keyboard.press('Escape');
    await page.locator('dialog').waitFor({ state: 'hidden' });
    return route;
  }

  it('shows the text and the error if a note fails after Escape', async () => {
    const page = await open('customers/mia');
    await (await sendHangingNote(page, 'Called twice')).abort();
    await textsOf(page.getByRole('dialog').getByRole('alert')).toEqual(['The node does not answer.']);
    await typedIn(page, 'Note').toBe('Called twice');
    await expectToFit(page);
  });

  it('reports a failed note on another page, and stores it once if only the answer was lost', async () => {
    await guarded.root.append('lea', registered('Lea'));
    const page = await open('customers/lea');
    const route = await sendHangingNote(page, 'Wants a refund');
    await press(page, link(page, 'Segments'));
    await route.fetch();
    await route.abort();
    await link(page, 'Add note for lea').waitFor();
    await expectToFit(page);
    await press(page, link(page, 'Add note for lea'));
    await typedIn(page, 'Note').toBe('Wants a refund');
    await press(page, page.locator('dialog [type=submit]'));
    await page.getByText('The note was added.').waitFor();
    expect(await collect(guarded.root.read('lea'))).toHaveLength(2);
    await press(page, button(page, 'Add note'));
    await typedIn(page, 'Note').toBe('');
  });

  it('keeps only the edited fields of a form after Escape, until Cancel', async () => {
    await guarded.root.append('kim', { type: 'registered', data: { name: 'Kim', phone: '111' } });
    const page = await open('customers/kim');
    await press(page, button(page, 'Edit contact details'));
    await type(page, 'Name', 'Secret');
    await page.keyboard.press('Escape');
    await guarded.root.append('kim', { type: 'phone-changed', data: { phone: '222' } });
    await endSignIn(page);
    expect(await storedText(page)).not.toContain('Secret');
    await signIn(page, tokens.ana);
    await press(page, button(page, 'Edit contact details'));
    await typedIn(page, 'Name').toBe('Secret');
    await typedIn(page, 'Phone').toBe('222');
    await press(page, button(page, 'Cancel'));
    await press(page, button(page, 'Edit contact details'));
    await typedIn(page, 'Name').toBe('Kim');
  });

  it('drops the drafts about a person who is erased', async () => {
    await guarded.root.append('ida', registered('Ida'));
    const page = await open('customers/ida');
    await (await sendHangingNote(page, 'Secret')).abort();
    await page.getByRole('dialog').getByRole('alert').waitFor();
    await page.keyboard.press('Escape');
    await link(page, 'Add note for ida').waitFor();
    await press(page, button(page, 'Erase'));
    await type(page, 'Type ida to confirm', 'ida\n');
    await page.getByText('Erased 1 customer.').waitFor();
    expect(await link(page, 'Add note for ida').count()).toBe(0);
  });
});
