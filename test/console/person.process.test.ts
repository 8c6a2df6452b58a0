import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { type Client, connect } from '../../src/client/index.js';
import { defineAggregate } from '../../src/core/model/index.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { stayAtFeatureLevel } from '../support/opened-nodes.js';
import { startRealNode } from '../support/real-node.js';
import { button, type ConsoleOptions, card, openConsole, textsOf } from './console-page.js';

const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });
const onDay = (day: number, type: string, data: object) => ({
  type,
  data,
  occurredAt: new Date(Date.UTC(2024, 0, day, 12)),
});
const titlesOf = (page: Page) => textsOf(card(page, 'Timeline').locator('.headline > button'));

/** Opens a form, fills its fields in by their labels, sends it, and waits for its success. */
async function submit(page: Page, name: string, fields: Record<string, string> = {}): Promise<void> {
  await button(page, name).click();
  const dialog = page.getByRole('dialog');
  for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(label).fill(text);
  await dialog.locator('[type=submit]').click();
  await dialog.waitFor({ state: 'detached' });
}

describe.skipIf(BROWSER_PATH === undefined)("a person's page in the console", () => {
  let browser: Browser;
  let node: RunningNode;
  let client: Client;
  beforeAll(async () => {
    [browser, node] = await Promise.all([launchBrowser(), startRealNode({ partitions: 2 })]);
    client = connect(node.address);
  });
  afterAll(async () => {
    await Promise.all([browser.close(), client.close()]);
    await node.stop();
  });

  const open = (id: string, options?: Partial<ConsoleOptions>) =>
    openConsole(browser, `customers/${id}`, { url: node.httpUrl!, ...options });
  const stateOf = async (id: string) => (await askHttp(node.httpUrl!, `GET /v1/customers/${id}`)).json.state;

  async function startOther(options: StartNodeOptions) {
    const other = await startRealNode({ partitions: 1, ...options });
    onTestFinished(() => other.stop());
    const append = (json: object) => askHttp(other.httpUrl!, 'POST /v1/customers/ana/events', { json });
    return { url: other.httpUrl, append };
  }

  it('sums up linked customers, and shows all their streams in one timeline', async () => {
    const items = [{ name: 'Kettle', quantity: 2, price: euros(1500) }];
    await client.append('ana', [
      onDay(4, 'order-placed', { orderId: 'A-2', itemCount: 2, total: euros(3000), items }),
      onDay(1, 'registered', { name: 'Ana', email: 'ana@example.com' }),
    ]);
    await client.append(
      'guest',
      onDay(2, 'order-placed', { orderId: 'A-1', itemCount: 1, total: euros(1250) }),
    );
    await client.append('guest', onDay(3, 'page-viewed', { path: '/tea' }), { aggregate: 'activity' });
    await askHttp(node.httpUrl!, 'PUT /v1/customers/guest/values/cart', { json: { total: euros(700) } });
    const page = await open('ana');
    await button(page, 'Link a customer').click();
    await page.keyboard.type('guest');
    await page.getByRole('radio').check();
    await button(page.getByRole('dialog'), 'Link').click();
    await titlesOf(page).toEqual([
      'Linked to guest',
      'Placed order A-2',
      'Page viewed',
      'Placed order A-1',
      'Registered',
    ]);
    await textsOf(page.locator('.items li')).toEqual(['2 × Kettle €30.00']);
    await card(page, 'Values').getByText('€7.00').waitFor();
    await button(card(page, 'Spend'), '€42.50').click();
    await textsOf(page.getByRole('dialog').locator('.headline > strong')).toEqual(['€30.00', '€12.50']);
    await page.keyboard.press('Escape');
    await button(page, 'Registered').click();
    await page.getByRole('link', { name: 'State at this point' }).click();
    await page.getByText('Revision 1 of 1').waitFor();
  });

  it('lists each order once with its net sales, and marks the copy', async () => {
    const order = (day: number, amountMinor: number) =>
      onDay(day, 'order-placed', { orderId: `N-${day}`, itemCount: 1, total: euros(amountMinor) });
    await client.append('nia', [...[1, 2, 3, 4, 5].map((day) => order(day, 100)), order(6, 50_000)]);
    await client.append('nia-2', [
      order(6, 50_000),
      onDay(7, 'payment-refunded', { orderId: 'N-6', amount: euros(2000) }),
    ]);
    await client.link('nia', 'nia-2');
    const page = await open('nia');
    const rows = card(page, 'Orders').locator('tbody tr');
    await textsOf(rows.first().locator('td:nth-child(n+3)')).toEqual([
      '€500.00',
      '–',
      '€20.00',
      '€480.00',
      'append',
    ]);
    await textsOf(card(page, 'Spend').locator('dl > :nth-child(-n+3) dd')).toEqual([
      '€485.00',
      '€505.00',
      '–€20.00 refunded',
    ]);
    await textsOf(page.locator('.entry', { hasText: 'Copy, not counted' }).locator('s')).toEqual(['€500.00']);
    await button(page, 'Show older orders').click();
    await textsOf(rows).toHaveLength(6);
  });

  it('takes a tag and a consent back from every customer that has them', async () => {
    const given = [onDay(1, 'tagged', { tag: 'old' }), onDay(1, 'consent-given', { purpose: 'post' })];
    for (const id of ['bo', 'bo-2']) await client.append(id, given);
    await client.link('bo', 'bo-2');
    const page = await open('bo');
    await submit(page, 'Add tag', { Tag: 'new' });
    await submit(page, 'Remove tag old');
    await submit(page, 'Record consent', { Purpose: 'calls' });
    await submit(page, 'Withdraw post');
    await textsOf(card(page, 'Consents').locator('.badge')).toEqual(['Given', 'Withdrawn']);
    const consents = { post: { withdrawnAtMs: expect.any(Number) } };
    expect(await stateOf('bo')).toMatchObject({ tags: ['new'], consents });
    expect(await stateOf('bo-2')).toMatchObject({ tags: [], consents });
  });

  it('unlinks a customer from a circle of links, and leaves it its other links', async () => {
    for (const id of ['c1', 'c2', 'c3', 'c4']) await client.append(id, onDay(1, 'registered', {}));
    for (const [id, otherId] of [
      ['c1', 'c2'],
      ['c2', 'c3'],
      ['c3', 'c1'],
      ['c3', 'c4'],
    ])
      await client.link(id!, otherId!);
    await submit(await open('c1'), 'Unlink c3');
    const { json } = await askHttp(node.httpUrl!, 'GET /v1/persons/c3');
    expect(json.customers).toMatchObject([{ customerId: 'c3' }, { customerId: 'c4' }]);
  });

  it('redacts a text, and erases only the customers that it has named', async () => {
    for (const id of ['di', 'di-2'])
      await client.append(id, onDay(1, 'registered', { email: `${id}@example.com` }));
    const page = await open('di', { expectedError: /status of 4(04|12)/ });
    await button(page, 'Registered').click();
    await submit(page, 'Redact');
    await textsOf(page.locator('h1')).toEqual(['redacted@example.invalid']);
    await client.link('di', 'di-2');
    await button(page, 'Erase').click();
    await page.keyboard.type('di\n');
    await page.getByRole('dialog').getByText('has other customers').waitFor();
    await page.reload();
    await submit(page, 'Erase', { confirm: 'di' });
    await page.getByText('Erased 2 customers. Every node has confirmed it.').waitFor();
    await page.getByText('There is no customer with this id').waitFor();
    expect((await askHttp(node.httpUrl!, 'GET /v1/customers/di-2')).status).toBe(410);
  });

  it('writes to the customers that the person has now, and not to an erased one', async () => {
    const given = onDay(1, 'consent-given', { purpose: 'post' });
    for (const id of ['gil', 'gil-old', 'gil-new']) await client.append(id, given);
    await client.link('gil', 'gil-old');
    const page = await open('gil', { expectedError: /status of 404/ });
    await button(page, 'Unlink gil-old').waitFor();
    await client.unlink('gil', 'gil-old');
    await client.link('gil', 'gil-new');
    await submit(page, 'Withdraw post');
    expect((await stateOf('gil-old')).consents.post).not.toHaveProperty('withdrawnAtMs');
    expect((await stateOf('gil-new')).consents.post).toHaveProperty('withdrawnAtMs');
    await card(page, 'Consents').getByText('Withdrawn').waitFor();
    await button(page, 'Add note').click();
    await page.keyboard.type('Called');
    await client.remove('gil');
    await page.locator('dialog [type=submit]').click();
    await textsOf(page.getByRole('dialog').getByRole('alert')).toEqual([expect.stringContaining('erased')]);
    expect(await stateOf('gil')).toBeUndefined();
  });

  it('reports a failure that comes after its form was closed', async () => {
    await client.append('hal', onDay(1, 'consent-given', { purpose: 'post' }));
    const page = await open('hal', { expectedError: /ERR_FAILED/ });
    await page.route('**/hal/events?aggregate=customer', async (route) => {
      await page.keyboard.press('Escape');
      await page.locator('dialog').waitFor({ state: 'detached' });
      await route.abort();
    });
    await button(page, 'Withdraw post').click();
    await page.locator('dialog [type=submit]').click();
    await textsOf(page.getByRole('alert')).toEqual(['The node does not answer.']);
  });

  it('shows nothing of an erased person, even if the page cannot be loaded again', async () => {
    await client.append('ida', onDay(1, 'registered', { name: 'Secret' }));
    const page = await open('ida', { expectedError: /ERR_FAILED/ });
    await titlesOf(page).toEqual(['Registered']);
    await page.route('**/persons/ida?aggregate=*', (route) => route.abort());
    await submit(page, 'Erase', { confirm: 'ida' });
    await page.getByText('The node does not answer').waitFor();
    expect(await page.locator('main').textContent()).not.toContain('Secret');
  });

  it('reads a long history page by page', async () => {
    const views = Array.from({ length: 500 }, () => ({ type: 'page-viewed', data: {} }));
    await client.append('eve', views, { aggregate: 'activity' });
    await client.append('eve', onDay(1, 'registered', {}));
    const page = await open('eve');
    await titlesOf(page).toEqual(Array(50).fill('Page viewed'));
    await button(page, 'Show older events').click();
    await titlesOf(page).toHaveLength(100);
    const requests = await page.evaluate(
      "performance.getEntriesByType('resource').map(({ name }) => name).join()",
    );
    expect(requests).not.toContain('pageToken');
    await page.getByLabel('Events to show').selectOption('customer');
    await titlesOf(page).toEqual(['Registered']);
  });

  it('shows and offers an account only what it may', async () => {
    const guarded = await startGuardedNode();
    onTestFinished(() => guarded.stop());
    await guarded.root.append('fay', [
      onDay(1, 'registered', { email: 'hidden@example.com' }),
      onDay(2, 'note-added', { text: 'hidden' }),
    ]);
    await guarded.root.append('fay', onDay(3, 'page-viewed', {}), { aggregate: 'activity' });
    const signIn = async (token: string) => {
      const page = await open('fay', { url: guarded.node.httpUrl, expectedError: /status of 401/ });
      await page.keyboard.type(`${token}\n`);
      return page;
    };
    const masked = await signIn(await guarded.grant('support', { read: ['customer'], masked: true }));
    await titlesOf(masked).toEqual(['Note', 'Registered']);
    await card(masked, 'Contact').getByText('Hidden from your account').waitFor();
    await textsOf(masked.locator('button:disabled')).toEqual(['Add note', 'Erase', 'Record', 'Add', 'Link']);
    expect(await masked.locator('main').textContent()).not.toMatch(/hidden|undefined/);
    const analyst = await signIn(await guarded.grant('analyst', { read: ['activity'] }));
    await titlesOf(analyst).toEqual(['Page viewed']);
    await analyst.getByText('may not read customer details').waitFor();
  });

  it('assumes nothing about an aggregate that replaces the built-in customer', async () => {
    const customer = defineAggregate({
      type: 'customer',
      stateVersion: 1,
      initial: { plan: 'free' },
      events: { closed: { schema: z.object({ plan: z.string() }), fold: (_, { data }) => data } },
    });
    const { url, append } = await startOther({ aggregates: [customer] });
    await append({ type: 'closed', data: { plan: 'gold' } });
    const page = await open('ana', { url });
    await titlesOf(page).toEqual(['Closed']);
    await textsOf(card(page, 'Summary').locator('dt, dd')).toEqual(['Plan', 'gold']);
    expect(await button(page, 'Add note').count()).toBe(0);
  });

  it('shows one customer before the upgrade that brings links', async () => {
    stayAtFeatureLevel(6);
    const { url, append } = await startOther({});
    await append({ type: 'registered', data: { name: 'Ana' } });
    const page = await open('ana', { url, expectedError: /status of 4(00|10)/ });
    await submit(page, 'Add note', { Note: 'Called' });
    await titlesOf(page).toEqual(['Note', 'Registered']);
    await card(page, 'Linked customers').getByText('ringfold upgrade').waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
    await submit(page, 'Erase', { confirm: 'ana' });
    await page.getByText('Erased 1 customer.').waitFor();
  });
});
