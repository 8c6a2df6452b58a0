import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../bench/free-ports.js';
import { NGINX_PATH, startAsInGuide } from '../deploy/nginx.js';
import { BROWSER_PATH, launchBrowser, PROXY_NAME } from '../support/browser.js';
import { collect } from '../support/collect.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { LocalCluster } from '../support/local-cluster.js';
import { TestProvider } from '../support/openid-provider.js';
import { newSchemaName } from '../support/postgres-node.js';
import { hasTestDatabase, testDatabase } from '../support/postgres-server.js';
import { ordered, registered } from '../support/shop-events.js';
import { button, card, expectToFit, NARROW, openConsole, press, savedBy, textsOf } from './console-page.js';

/** They lie in all partitions. */
const IDS = Array.from({ length: 12 }, (_, at) => `c${at}`);
const ANA = 'ana@example.com';

async function exportedIds(page: Page): Promise<string[]> {
  const lines = (await savedBy(page, 'Export CSV')).trim().split('\r\n').slice(1);
  return lines.map((line) => line.split(',')[0]!.replaceAll('"', '')).sort();
}

/** Returns what the page then reports, be it a success or a failure. */
async function erase(page: Page, id: string): Promise<string | null> {
  await press(page, button(page, 'Erase'));
  await page.getByLabel('to confirm').pressSequentially(`${id}\n`);
  return await page.locator('.outcome :text("Erased"), dialog [role=alert]').textContent();
}

describe.skipIf(BROWSER_PATH === undefined)('the console in a deployment', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  /** Opens the list of customers on the first node, and kills the last. */
  async function openAndKill(cluster: LocalCluster) {
    const [serving, killed] = [cluster.nodes[0]!, cluster.nodes.at(-1)!];
    await Promise.all(IDS.map((id) => serving.client.append(id, [registered(`Buyer ${id}`), ordered(id)])));
    await serving.client.link('c0', 'c1');
    const url = serving.process.controlHttpUrl!;
    const page = await openConsole(browser, 'customers', {
      url,
      width: NARROW,
      expectedError: /status of (404|50[34])/,
    });
    await textsOf(page.locator('.count')).toEqual(['11 people']);
    await killed.kill();
    return { page, url, killed };
  }

  async function expectExports(page: Page, url: string): Promise<void> {
    expect(await exportedIds(page)).toHaveLength(11);
    await page.goto(`${url}/#/customers/c0`);
    expect(await savedBy(page, 'Access report')).toMatch(/Buyer c0/);
  }

  it('exports and erases while a node is down, and names the node that has not confirmed', async () => {
    const { page, url, killed } = await openAndKill(await LocalCluster.start(3, { partitionCount: 3 }));
    await expectExports(page, url);
    const outcome = await erase(page, 'c0');
    expect(outcome).toContain('Erased 2 customers. Not every node has confirmed yet');
    expect(outcome).toContain(killed.process.address);
    await expectToFit(page);
  });

  it.runIf(hasTestDatabase())(
    'exports, erases and shows the cluster on PostgreSQL, with a node down',
    async () => {
      const database = await testDatabase();
      onTestFinished(() => database.stop());
      const args = ['--postgres', database.url, '--postgres-schema', newSchemaName()];
      const cluster = await LocalCluster.start(2, { partitionCount: 3, args });
      const { page, url } = await openAndKill(cluster);
      await expectExports(page, url);
      expect(await erase(page, 'c0')).toMatch(/^Erased 2 customers\. PostgreSQL has confirmed it.* its WAL/);
      await page.goto(`${url}/#/cluster`);
      await page.getByText(/1 node · 3 partitions · PostgreSQL at /).waitFor();
      await page.getByText('Start another one with the same --postgres').waitFor();
      await page.getByRole('slider').press('ArrowRight');
      await page.getByText('Share of the ring').waitFor();
      expect(await card(page, 'Nodes').textContent()).not.toContain('Replicas');
      expect(await page.getByRole('button', { name: /^(Drain|Split)$/ }).count()).toBe(0);
      await expectToFit(page);
    },
  );

  describe.skipIf(NGINX_PATH === undefined)('behind nginx with TLS, and with an OpenID provider', () => {
    async function signIn(route: string) {
      const [port] = await freePorts(1);
      const url = `https://${PROXY_NAME}:${port}`;
      const provider = await TestProvider.start(`${url}/`);
      onTestFinished(() => provider.stop());
      const guarded = await startGuardedNode(provider.nodeOptions);
      onTestFinished(() => guarded.stop());
      await startAsInGuide(guarded.node, port);
      const all = ['*'];
      await guarded.access.grant(
        'support',
        { read: all, append: all, remove: all },
        { people: [{ kind: 'email', name: ANA }] },
      );
      await guarded.root.append('mia', registered('Mia'));
      const expectedError = new RegExp(`status of 40[14]|^${provider.nodeOptions.oidcIssuer}/`);
      const page = await openConsole(browser, route, { url, width: NARROW, expectedError });
      await press(page, page.getByText('Continue with'));
      await page.getByLabel('Address').pressSequentially(`${ANA}\n`);
      await button(page, 'Sign out').waitFor();
      return { page, client: guarded.root };
    }

    it('follows Live, exports, searches and erases', async () => {
      const { page, client } = await signIn('live');
      await page.getByText('Listening').waitFor();
      await client.append('noa', registered('Noa'));
      await button(page, 'Noa').waitFor();
      await press(page, page.getByRole('link', { name: 'Customers' }));
      expect(await exportedIds(page)).toEqual(['mia', 'noa']);
      await page.keyboard.type('/noa\n');
      expect(await erase(page, 'noa')).toContain('Erased 1 customer. Every node has confirmed it.');
      await expectToFit(page);
    });

    it('keeps the text of an open form when the session ends', async () => {
      const { page, client } = await signIn('customers/mia');
      await press(page, button(page, 'Add note'));
      await page.getByLabel('Note', { exact: true }).pressSequentially('Wants a call');
      // The node ends the session, and the browser keeps its cookie.
      const cookies = await page.context().cookies();
      await page.evaluate(
        "fetch('v1/session', { method: 'DELETE', headers: { 'x-ringfold-console': '1' } })",
      );
      await page.context().addCookies(cookies);
      await press(page, page.locator('dialog [type=submit]'));
      await press(page, page.getByText('Continue with'));
      await textsOf(page.getByRole('dialog').getByRole('alert')).toEqual([
        'Your sign-in had ended: try again.',
      ]);
      expect(await page.getByLabel('Note', { exact: true }).inputValue()).toBe('Wants a call');
      expect(await page.evaluate('JSON.stringify(sessionStorage)')).not.toContain('Wants a call');
      await expectToFit(page);
      await press(page, page.locator('dialog [type=submit]'));
      await page.getByText('The note was added.').waitFor();
      expect((await collect(client.read('mia'))).slice(1)).toMatchObject([
        { data: { text: 'Wants a call' } },
      ]);
    });
  });
});
