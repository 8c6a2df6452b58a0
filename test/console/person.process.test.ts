import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { type Client, connect } from '../../src/client/index.js';
import { defineAggregate } from '../../src/core/model/index.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import { BROWSER_PATH, launchBrowser } from '../support/browser.js';
import { collect } from '../support/collect.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { startRealNode } from '../support/real-node.js';
import { day, orderReport, paymentReport } from '../support/reports.js';
import { ordered } from '../support/shop-events.js';
import { emailChanged, login } from '../support/unique-index.js';
import { CLUB_AGGREGATES } from './club-model.js';
import {
  button,
  type ConsoleOptions,
  card,
  expectInView,
  expectToFit,
  LOW,
  NARROW,
  openConsole,
  press,
  tabTo,
  textsOf,
} from './console-page.js';

const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });
const onDay = (day: number, type: string, data: object) => ({
  type,
  data,
  occurredAt: new Date(Date.UTC(2024, 0, day, 12)),
});
const JOINED = onDay(2, 'joined', { tier: 'gold', cardNumber: 'hidden-1' });
const SUBSCRIBED = onDay(3, 'subscribed', { plan: 'pro', iban: 'hidden-2' });
const linesOf = (page: Page, name: string) => textsOf(card(page, name).locator('h3, dt, dd'));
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
    [browser, node] = await Promise.all([
      launchBrowser(),
      startRealNode({ partitions: 2, aggregates: CLUB_AGGREGATES }),
    ]);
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

  it('saves an access report', async () => {
    await client.append('asker', onDay(1, 'registered', { name: 'Zoë', email: 'asker@example.com' }));
    const page = await open('asker');
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      button(page, 'Access report').click(),
    ]);
    expect(download.suggestedFilename()).toBe('access-report-asker.html');
    expect(readFileSync(await download.path(), 'utf8')).toContain('<dd>Zoë</dd>');
  });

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
    await button(card(page, 'Key figures'), '€42.50').click();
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
      '€20.00',
      '€480.00',
      'append',
    ]);
    await textsOf(card(page, 'Key figures').locator('dl > :nth-child(-n+3) dd')).toEqual([
      '€485.00',
      '€505.00',
      '€20.00',
    ]);
    await textsOf(page.locator('.entry', { hasText: 'Copy, not counted' }).locator('s')).toEqual(['€500.00']);
    await button(page, 'Show older orders').click();
    await textsOf(rows).toHaveLength(6);
  });

  it('marks the copy of a payment, in one stream and in a linked one', async () => {
    const origin = { customerId: 'pia' };
    await client.report(orderReport({ paidMinor: 3400 }, origin));
    await client.report(paymentReport({ orderId: null }, origin));
    await client.report(orderReport({ paidMinor: 3400, paymentId: 'ch_1' }, { ...origin, asOf: day(2) }));
    const page = await open('pia');
    const counting = page.locator('.entry:not(:has(s)) .headline', { hasText: /^Pa/ }).locator('strong');
    await textsOf(counting).toEqual(['€34.00']);
    const data = { orderId: '#1002', amount: euros(3400), method: 'card' };
    await client.append('pia-2', { type: 'payment-received', data, occurredAt: new Date(day(1)) });
    await client.link('pia', 'pia-2');
    await button(page, 'Refresh').click();
    await textsOf(page.getByText('Copy, not counted')).toHaveLength(2);
    await textsOf(counting).toEqual(['€34.00']);
  });

  it("finds a person once, and shows the model's own states with their events", async () => {
    for (const [coins, id] of ['oda', 'oda-2'].entries()) {
      await client.append(id, onDay(1, 'registered', { name: 'Oda Berg' }));
      await client.append(id, onDay(1, 'filled', { coins }), { aggregate: 'wallet' });
    }
    await client.append('oda-2', JOINED);
    await client.append('oda-2', SUBSCRIBED, { aggregate: 'subscription' });
    await client.link('oda', 'oda-2');
    const page = await open('?q=berg');
    await textsOf(page.locator('a.person small')).toEqual(['oda']);
    await page.locator('a.person').click();
    await linesOf(page, 'More details').toEqual(['Tier', 'gold', 'Card number', 'hidden-1']);
    await linesOf(page, 'Subscription').toEqual(['Plan', 'pro', 'Iban', 'hidden-2']);
    await linesOf(page, 'Wallet').toEqual(['As oda', 'Coins', '0', 'As oda-2', 'Coins', '1']);
    for (const [value, cause] of Object.entries({ gold: 'Joined', pro: 'Subscribed', 1: 'Filled' })) {
      await button(page, value).click();
      await textsOf(page.getByRole('dialog').locator('.headline > button')).toEqual([cause]);
      await page.keyboard.press('Escape');
    }
    await button(card(page, 'Wallet'), 'Show events').click();
    await titlesOf(page).toEqual(['Filled', 'Filled']);
    await page.getByRole('link', { name: 'Subscription history' }).click();
    await titlesOf(page).toEqual(['Subscribed']);
    await linesOf(page, 'Subscription').toContain('pro');
    await page.getByRole('link', { name: 'oda-2' }).click();
    await page.getByText('Revision 0 of 0').waitFor();
  });

  it("shows a rule's refusal, also if it applies to only one linked customer", async () => {
    const tagged = ['a', 'b'].map((tag) => onDay(1, 'tagged', { tag }));
    await client.append('rex', [...tagged, JOINED]);
    await client.append('rex-2', tagged[1]!);
    await client.link('rex', 'rex-2');
    const page = await open('rex', { expectedError: /status of 422/ });
    await button(page, 'Remove tag a').click();
    await button(page, 'Remove tag').click();
    await page.getByRole('dialog').getByRole('alert').getByText('gold member keeps all tags').waitFor();
    await button(page, 'Cancel').click();
    await submit(page, 'Remove tag b');
    await page.getByText(/Saved only for rex-2\. For rex: .*gold member/).waitFor();
  });

  it('says who has a taken email address, and keeps the form open', async () => {
    const { url, append } = await startOther({ aggregates: [login] });
    await append(emailChanged('ana@example.com'));
    await askHttp(url!, 'POST /v1/customers/bob/events', { json: emailChanged('bob@example.com') });
    const page = await open('ana', { url, expectedError: /status of 409/ });
    await button(page, 'Edit contact details').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Email').fill('bob@example.com');
    await dialog.locator('[type=submit]').click();
    await dialog.getByRole('alert').getByText('because customer bob already has "bob@example.com"').waitFor();
  });

  it("keeps the masks of the model's own states", async () => {
    const guarded = await startGuardedNode({ aggregates: CLUB_AGGREGATES });
    onTestFinished(() => guarded.stop());
    await guarded.root.append('max', JOINED);
    await guarded.root.append('max-2', SUBSCRIBED, { aggregate: 'subscription' });
    await guarded.root.link('max', 'max-2');
    const token = await guarded.grant('support', { read: ['customer', 'subscription'], masked: true });
    const page = await open('max', { url: guarded.node.httpUrl, expectedError: /status of 401/ });
    await page.keyboard.type(`${token}\n`);
    await linesOf(page, 'More details').toEqual(['Tier', 'gold']);
    await linesOf(page, 'Subscription').toEqual(['Plan', 'pro']);
    await titlesOf(page).toEqual(['Subscribed', 'Joined']);
    expect(await page.locator('main').textContent()).not.toContain('hidden');
  });

  it('edits contact details and traits, and reports only what the profile shows', async () => {
    const long = Object.fromEntries([...'stuvwxyz'].map((name) => [name, 'é'.repeat(490)]));
    const traits = { ...long, old: 1, plan: 'free' };
    await client.append('tia', [
      onDay(1, 'registered', { name: 'Tia', phone: '111' }),
      onDay(1, 'traits-changed', { traits }),
    ]);
    const page = await open('tia');
    await submit(page, 'Edit contact details', { Phone: '', Street: 'Rue 1', City: 'Lyon', Country: 'fr' });
    await submit(page, 'Add trait', { Name: '<b>', Value: '<img src=x>' });
    await button(card(page, 'Traits'), '<img src=x>').waitFor();
    await submit(page, 'Remove trait old');
    await submit(page, 'Edit trait plan', { Value: 'pro' });
    await page.getByText('The trait was saved.').waitFor();

    await button(page, 'Edit trait plan').click();
    await page.getByRole('dialog').getByLabel('Value').fill('x'.repeat(500));
    await button(page, 'Save').click();
    await page.getByText('The trait does not fit').waitFor();
    await button(page, 'Cancel').click();
    expect((await stateOf('tia')).profile).toEqual({
      name: 'Tia',
      address: { street: 'Rue 1', city: 'Lyon', country: 'FR' },
      traits: { ...long, '<b>': '<img src=x>', plan: 'pro' },
    });

    // A date is believed up to five minutes ahead.
    const occurredAt = new Date(Date.now() + 290_000);
    await client.append('tia-2', { type: 'traits-changed', data: { traits: { tier: null } }, occurredAt });
    await client.link('tia', 'tia-2');
    await submit(page, 'Add trait', { Name: 'tier', Value: 'gold' });
    await page.getByText('the profile does not show it').waitFor();
  });

  it('saves a correction with the customer whose value is shown, and a deletion with all', async () => {
    const address = (street: string) => ({ street, city: 'Lyon', country: 'FR' });
    await client.append(
      'ada',
      onDay(1, 'registered', { name: 'Ada', phone: '111', address: address('Rue 1') }),
    );
    await client.append(
      'ben',
      onDay(2, 'registered', { name: 'Ben', phone: '222', address: address('Rue 2') }),
    );
    await client.link('ada', 'ben');
    const page = await open('ada');
    await submit(page, 'Edit contact details', { Name: 'Ben Lima', 'Postal code': '69001', Phone: '' });
    await page.getByText('The contact details were saved.').waitFor();
    await client.unlink('ada', 'ben');
    expect((await stateOf('ada')).profile).toEqual({ name: 'Ada', address: address('Rue 1') });
    expect((await stateOf('ben')).profile).toEqual({
      name: 'Ben Lima',
      address: { ...address('Rue 2'), postalCode: '69001' },
    });
  });

  /** A guest and an account with one address. Only the account has agreed. */
  async function guestAndAccount(name: string) {
    const email = `${name}@example.com`;
    await client.identify({ customerId: `${name}-guest`, email }, { guest: true });
    await client.append(`${name}-guest`, onDay(1, 'email-changed', { email }));
    await client.identify({ customerId: name, email });
    await client.append(name, [
      onDay(2, 'registered', { name, email }),
      onDay(2, 'consent-given', { purpose: name }),
    ]);
    await client.segments.define(name, { consent: name });
    onTestFinished(async () => void (await client.segments.delete(name)));
    return expect.poll(async () =>
      (await collect(client.segments.members(name))).map((one) => [one.name, one.email]),
    );
  }

  it("puts a correction on a guest's page on the mailing list", async () => {
    const listed = await guestAndAccount('eli');
    const page = await open('eli-guest');
    await submit(page, 'Edit contact details', { Name: 'Eli Roth', Email: 'roth@example.com' });
    await textsOf(page.locator('.outcome .good span')).toEqual(['The contact details were saved.']);
    await listed.toEqual([['Eli Roth', 'roth@example.com']]);
    expect((await client.person({ email: 'roth@example.com' }))?.customers).toHaveLength(2);
  });

  it('says that a consent does not cover an address, until it is recorded for that address', async () => {
    const listed = await guestAndAccount('flo');
    await client.append('flo-guest', { type: 'email-changed', data: { email: 'florence@example.com' } });
    const page = await open('flo');
    const notices = textsOf(card(page, 'Contact').locator('.notice'));
    await notices.toEqual([
      'The consent does not cover florence@example.com, so it is not on the list of “flo”.',
    ]);
    await listed.toEqual([['flo', undefined]]);
    await submit(page, 'Record consent', { Purpose: 'flo' });
    await listed.toEqual([['flo', 'florence@example.com']]);
    await notices.toEqual([]);
  });

  it('says what it has saved if a later request fails, and then finishes', async () => {
    await client.report({ source: 'app', customerId: 'ivo', profile: { email: 'ivo@exmaple.com' } });
    const page = await open('ivo', { expectedError: /ERR_FAILED/ });
    await page.route('**/v1/persons', (route) => route.abort());
    await button(page, 'Edit contact details').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Email').fill('ivo@example.com');
    await button(dialog, 'Save').click();
    await dialog
      .getByText(/Saved: email\. Orders and reports do not yet find .* Save again to finish/)
      .waitFor();
    await page.unrouteAll();
    await page.route('**/v1/persons', (route) => route.abort(), { times: 1 });
    await button(dialog, 'Save').click();
    await page.getByText('The contact details were saved.').waitFor();
    expect((await client.person({ email: 'ivo@example.com' }))?.id).toBe('ivo');
    const events = await collect(client.read('ivo'));
    expect(events.map(({ type }) => type)).toEqual(['registered', 'email-changed']);
  });

  it('makes an address an identifier although its append has warned', async () => {
    const consents = (given: boolean, at: string) => ({ post: { given, at } });
    await client.report({ source: 'app', customerId: 'jan', profile: { consents: consents(true, day(1)) } });
    await client.report({
      source: 'mailer',
      email: 'jan@example.com',
      profile: { consents: consents(false, day(2)) },
    });
    await submit(await open('jan'), 'Edit contact details', { Email: 'jan@example.com' });
    expect((await client.person({ email: 'jan@example.com' }))?.customers).toContainEqual(
      expect.objectContaining({ customerId: 'jan' }),
    );
  });

  it("makes a corrected address an identifier, and warns if it is another user's", async () => {
    const signUp = (customerId: string, email: string) =>
      client.report({ source: 'app', customerId, profile: { email } });
    await signUp('cyd', 'cyd@exmaple.com');
    await signUp('dov', 'dov@example.com');
    const page = await open('cyd');
    await submit(page, 'Edit contact details', { Email: 'cyd@example.com', Phone: '+49 30 7654321' });
    const order = { id: 'cyd-1', totalMinor: 500, currency: 'EUR', placedAt: new Date() };
    const reported = await client.report({
      source: 'shop',
      email: 'cyd@example.com',
      asOf: new Date(),
      order,
    });
    expect(reported.customerId).toBe('cyd');
    expect((await client.person({ phone: '+49307654321' }))?.id).toBe('cyd');

    await button(card(page, 'Contact'), 'cyd@example.com').waitFor();
    await submit(page, 'Edit contact details', { Email: 'dov@example.com' });
    await page.getByText('do not find this customer by the new email').waitFor();
    expect((await client.person({ email: 'dov@example.com' }))?.customers).toHaveLength(1);
  });

  it('records a consent with the customer that has the address', async () => {
    await client.append('uma', onDay(1, 'registered', { name: 'Uma' }));
    await client.append('uma-2', onDay(1, 'registered', { email: 'uma@example.com' }));
    await client.link('uma', 'uma-2');
    await submit(await open('uma'), 'Record consent', { Purpose: 'post' });
    expect((await stateOf('uma-2')).consents).toHaveProperty('post');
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
    await client.append('twin', onDay(1, 'registered', { email: 'di-2@example.com' }));
    await button(page, 'Erase').click();
    await page.keyboard.type('di\n');
    await page
      .getByRole('dialog')
      .getByText(/"twin".*tick the box/)
      .waitFor();
    await page.getByLabel('Keep the other customers').check();
    await page.getByRole('dialog').getByRole('button', { name: 'Erase' }).click();
    await page.getByText(/Not erased, .*: twin/).waitFor();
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
      await page.locator('dialog').waitFor({ state: 'hidden' });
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
    const changes = { name: /^(Add|Erase|Edit|Record|Link|Redact)\b/ };
    expect(await masked.getByRole('button', changes).count()).toBe(0);
    expect(await masked.locator('main').textContent()).not.toMatch(/hidden|undefined/);
    const analyst = await signIn(await guarded.grant('analyst', { read: ['activity'] }));
    await titlesOf(analyst).toEqual(['Page viewed']);
    await analyst.getByText('may not read customer details').waitFor();
    const append = ['customer:note-added', 'customer:phone-changed'];
    const agent = await signIn(await guarded.grant('agent', { read: ['customer'], append, links: true }));
    await textsOf(agent.getByRole('button', changes)).toEqual(['Add note', 'Edit', 'Link a customer']);
    await submit(agent, 'Add note', { Note: 'Called' });
    await titlesOf(agent).toEqual(['Note by agent', 'Note', 'Registered']);
    await button(agent, 'Edit contact details').click();
    await textsOf(agent.locator('dialog label:has(input:read-write)')).toEqual(['Phone']);
    const clerk = await signIn(await guarded.grant('clerk', { read: ['customer'], append }));
    await submit(clerk, 'Edit contact details', { Phone: '+49 30 1112223' });
    await clerk.getByText('because your account may not link customers').waitFor();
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

  it('leaves repeated values out of the timeline, but not a withdrawal that only a repeat has', async () => {
    const restated = (day: number, type: string, data: object) => ({
      ...onDay(day, type, data),
      metadata: { restated: true },
    });
    await client.append('jo', [
      onDay(1, 'registered', { name: 'Jo' }),
      onDay(2, 'consent-withdrawn', { purpose: 'post' }),
      restated(3, 'name-changed', { name: 'Jo' }),
      restated(4, 'consent-withdrawn', { purpose: 'post' }),
      onDay(5, 'consent-given', { purpose: 'calls' }),
      restated(6, 'consent-withdrawn', { purpose: 'calls' }),
    ]);
    await titlesOf(await open('jo', { width: NARROW })).toEqual([
      'Withdrew consent to calls',
      'Gave consent to calls',
      'Withdrew consent to post',
      'Registered',
    ]);
  });

  it('shows no change that a link has only repeated', async () => {
    const named = (customerId: string, name: string, at: number) =>
      client.report({ source: 'app', customerId, asOf: day(at), profile: { name } });
    for (const at of [1, 20]) await named('zoe', 'Zoe', at);
    await named('zoe-2', 'Bea', 10);
    await client.link('zoe', 'zoe-2');
    expect((await collect(client.read('zoe'))).at(-1)).toMatchObject({ metadata: { restated: true } });
    const page = await open('zoe', { width: NARROW });
    await titlesOf(page).toEqual(['Linked to zoe-2', 'Registered', 'Registered']);
    await expectToFit(page);
  });

  it.each([
    ['kai', 'customer', 'registered'],
    ['kai-device', 'activity', 'page-viewed'],
  ])(
    'shows the receipt when the erasure of %s is repeated after a lost answer',
    async (id, aggregate, type) => {
      await client.append(id, onDay(1, type, {}), { aggregate });
      const page = await open(id, { width: NARROW, expectedError: /ERR_FAILED|status of 404/ });
      await page.route(/receipt=true/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
      await press(page, button(page, 'Erase'));
      await page.getByLabel('to confirm').pressSequentially(`${id}\n`);
      await page.getByText('The node does not answer').waitFor();
      await page.keyboard.press('Enter');
      await page.getByText('This person was already erased. Every node has confirmed it.').waitFor();
      await expectToFit(page);
      const mistyped = await askHttp(node.httpUrl!, `DELETE /v1/persons/${id}x?version=0&receipt`);
      expect(mistyped.status).toBe(404);
    },
  );

  it('tells linked customers apart, and shows the persons that an unlink makes', async () => {
    const address = { street: 'Rue 1', city: 'Lyon', country: 'FR' };
    await client.append('lu', [
      onDay(1, 'registered', { name: 'Lu', address }),
      ordered('L-1'),
      ordered('L-2'),
    ]);
    await client.append('lu-2', onDay(1, 'registered', { name: 'Max', email: 'max@example.com' }));
    await client.append('lu-3', ordered('L-3'));
    await client.link('lu', 'lu-2');
    await client.link('lu-2', 'lu-3');
    const page = await open('lu', { width: NARROW });
    const details = ['Lu · Rue 1, Lyon, FR · 2 orders', 'Max · max@example.com · 0 orders', '1 order'];
    await textsOf(card(page, 'Linked customers').locator('.own-details')).toEqual(details);
    await press(page, button(page, 'Unlink lu-2'));
    const groupOf = (title: string) => textsOf(card(page, title).locator('strong, small'));
    await groupOf('This person keeps').toEqual(['lu', details[0]]);
    await groupOf('The other person gets').toEqual(['lu-2', details[1], 'lu-3', details[2]]);
    await expectToFit(page);
    await press(page, page.locator('dialog [type=submit]'));
    await page.getByText('lu-2 was unlinked.').waitFor();
    const { json } = await askHttp(node.httpUrl!, 'GET /v1/persons/lu-2');
    expect(json.customers).toMatchObject([{ customerId: 'lu-2' }, { customerId: 'lu-3' }]);
  });

  it('names the linked customers that stay when one customer is removed', async () => {
    for (const name of ['Ned', 'Nell']) await client.append(name, onDay(1, 'registered', { name }));
    await client.link('Ned', 'Nell');
    const page = await open('Ned?aggregate=customer', { width: NARROW, expectedError: /status of 4(04|10)/ });
    await press(page, button(page, 'Remove this customer'));
    await page.getByText('Its linked customers keep their data').waitFor();
    await textsOf(card(page, 'Not removed').locator('strong, small')).toEqual(['Nell', 'Nell · 0 orders']);
    await expectToFit(page);
    await page.keyboard.type('Ned\n');
    await page.getByText('No events').waitFor();
    expect((await stateOf('Nell')).profile.name).toBe('Nell');
  });

  it("scrolls to a long form's failure", async () => {
    await client.append('pia', onDay(1, 'registered', { name: 'Pia' }));
    const page = await open('pia', { width: NARROW, height: LOW, expectedError: /ERR_FAILED/ });
    await press(page, button(page, 'Edit contact details'));
    await page.route(/v1/, (route) => route.abort());
    await page.keyboard.type('Dr \n');
    await expectInView(page.getByRole('dialog').getByRole('alert'));
  });

  it("keeps the keyboard's focus clear of the notice of a change", async () => {
    const tagged = Array.from({ length: 20 }, (_, at) => onDay(at + 2, 'tagged', { tag: `t${at}` }));
    await client.append('quin', [onDay(1, 'registered', { name: 'Quin' }), ...tagged]);
    const page = await open('quin', { width: NARROW, height: LOW });
    await submit(page, 'Add note', { Note: 'Called' });
    await titlesOf(page).toHaveLength(22);
    for (const title of await card(page, 'Timeline').locator('.headline > button').all()) {
      await tabTo(page, title);
      await expectInView(title);
    }
  });

  it('says beside a field what is wrong with its value', async () => {
    const address = { street: 'Rue 1', city: 'Lyon', country: 'FR' };
    await client.append('ola', onDay(1, 'registered', { phone: '111', address }));
    const page = await open('ola', { width: NARROW, height: LOW, expectedError: /status of 4(00|22)/ });
    const dialog = page.getByRole('dialog');
    const expectProblem = async (label: string, text: string, problem: string) => {
      const field = dialog.getByLabel(label);
      await field.fill(text);
      await press(page, dialog.locator('[type=submit]'));
      const beside = dialog.locator('.form-field', { has: page.getByLabel(label) }).getByRole('alert');
      await textsOf(beside).toEqual([expect.stringContaining(problem)]);
      await field.and(page.locator(':focus[aria-invalid]')).waitFor();
      await expectInView(beside);
      expect(await dialog.getByRole('alert').count()).toBe(1);
      await expectToFit(page);
    };
    for (const [form, label, text, problem] of [
      ['Edit contact details', 'Phone', 'call me', 'Type a phone number, such as'],
      ['Edit contact details', 'Country', 'France', 'Type the two letters of the country'],
      ['Edit contact details', 'Email', 'ola@', 'Type an email address'],
      ['Edit contact details', 'Postal code', '1'.repeat(21), 'Use at most 20 characters.'],
      ['Edit contact details', 'City', '', 'An address needs'],
      ['Record consent', 'Purpose', 'News letter', 'such as email-marketing'],
      ['Add note', 'Note', ' ', 'Fill in this field.'],
    ] as const) {
      await press(page, button(page, form));
      await expectProblem(label, text, problem);
      await button(dialog, 'Cancel').press('Enter');
    }
    await button(page, 'Add trait').press('Enter');
    await dialog.getByLabel('Value').fill('pro');
    await expectProblem('Name', 'a.b', 'A trait must have a name of');
    await button(dialog, 'Cancel').press('Enter');
    await button(page, 'Registered').press('Enter');
    await button(page, 'Redact').press('Enter');
    await dialog.getByRole('combobox').selectOption('data.phone');
    await expectProblem('Replace it with', 'none', 'Type a phone number');
  });
});
