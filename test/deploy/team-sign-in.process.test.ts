import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../bench/free-ports.js';
import { connectAdmin } from '../../src/client/index.js';
import { button } from '../console/console-page.js';
import { BROWSER_PATH, launchBrowser, PROXY_NAME } from '../support/browser.js';
import { LocalCluster, type LocalNode } from '../support/local-cluster.js';
import { TestProvider } from '../support/openid-provider.js';
import { finished, spawnRingfold } from '../support/ringfold-process.js';
import { WAIT_MS_MAX } from '../support/wait-until.js';
import { NGINX_PATH, startNginx } from './nginx.js';

/** A directory that gets a picture of each step, and the report. */
const PICTURES = process.env.RINGFOLD_TEST_PICTURES;
const ANA = 'ana@example.com';

async function picture(page: Page, name: string): Promise<void> {
  if (PICTURES) await page.screenshot({ path: join(PICTURES, `${name}.png`) });
}

/** Three nodes behind nginx, which sends each request to the next one. */
async function startShop() {
  const [port] = await freePorts(1);
  const url = `https://${PROXY_NAME}:${port}/`;
  const provider = await TestProvider.start(url);
  onTestFinished(() => provider.stop());
  const { oidcIssuer, oidcClientId, oidcClientSecret } = provider.nodeOptions;
  const args = [
    `--oidc-issuer=${oidcIssuer}`,
    `--oidc-client-id=${oidcClientId}`,
    `--oidc-client-secret=${oidcClientSecret}`,
    `--console-url=${url}`,
  ];
  const { nodes } = await LocalCluster.start(3, { partitionCount: 3, args });
  const servers = nodes.map((node) => `server ${new URL(node.process.httpUrl).host};`);
  await startNginx(
    (address) => `upstream nodes { ${servers.join(' ')} }
      server { listen ${address} ssl; ssl_certificate ringfold.crt; ssl_certificate_key ringfold.key;
        location / { proxy_pass http://nodes; proxy_set_header Host $http_host; add_header x-node $upstream_addr; } }`,
    port,
  );
  const first = nodes[0]!;
  await first.client.append('mia', [
    { type: 'registered', data: { name: 'Mia Berg', email: 'mia@example.org' } },
    {
      type: 'order-placed',
      data: { orderId: 'A-1', itemCount: 2, total: { amountMinor: 4990, currency: 'EUR' } },
    },
  ]);
  const token = (await first.admin.access.grant('ops', { operate: true, read: ['*'] })).token!;
  const access = async (words: string) => {
    const command = ['access', ...words.split(' '), '--control', first.process.controlAddress];
    expect(await finished(spawnRingfold(command, ['env', `RINGFOLD_TOKEN=${token}`]))).toMatchObject({
      exitCode: 0,
    });
    const accountsAt = async (node: LocalNode) => {
      await using admin = connectAdmin({ address: node.process.controlAddress, token });
      return await admin.access.list();
    };
    const accounts = await accountsAt(first);
    for (const node of nodes) await expect.poll(() => accountsAt(node)).toEqual(accounts);
  };
  return { url, token, access };
}

it.skipIf(BROWSER_PATH === undefined || NGINX_PATH === undefined)(
  'an agent signs in, works within the role on all nodes, and is revoked',
  async () => {
    const { url, token, access } = await startShop();
    await using browser = await launchBrowser();
    const context = await browser.newContext({
      ignoreHTTPSErrors: true,
      viewport: { width: 1280, height: 800 },
    });
    context.setDefaultTimeout(WAIT_MS_MAX);
    const answeringNodes = new Set<string | undefined>();
    context.on('response', (answer) => {
      if (answer.ok() && /\/v1\/(persons|customers)/.test(answer.url()))
        answeringNodes.add(answer.headers()['x-node']);
    });
    const showsMia = (tab: Page) => tab.getByRole('heading', { name: 'Mia Berg' }).waitFor();

    const page = await context.newPage();
    await page.goto(`${url}#/customers/mia`);
    await page.getByText('Continue with').click();
    await page.getByLabel('Address').fill(ANA);
    await button(page, 'Log in').click();
    await page.getByText(`No account lists ${ANA}`).waitFor();
    await page.getByText('Continue with').waitFor();
    await picture(page, '1-not-listed');
    await access(`grant support --role support --email ${ANA}`);
    await page.getByText('Continue with').click();
    await showsMia(page);
    expect([page.url(), await page.evaluate('document.cookie')]).toEqual([`${url}#/customers/mia`, '']);

    const tab = await context.newPage();
    await tab.goto(page.url());
    await button(tab, 'Add note').click();
    await tab.getByRole('dialog').getByLabel('Note').fill('Asked where order A-1 is.');
    await tab.locator('dialog [type=submit]').click();
    await tab.getByRole('button', { name: `Note by ${ANA}` }).click();
    await tab.getByText(`by ${ANA} as support`).waitFor();
    await picture(tab, '2-note-in-second-tab');

    const refusal = await tab.evaluate(`fetch('v1/customers/mia/events', { method: 'POST',
      headers: { 'content-type': 'application/json', 'x-ringfold-console': '1' },
      body: '{"type":"loyalty-points-earned","data":{"points":1000000}}' }).then((answer) => answer.json())`);
    expect(refusal).toMatchObject({
      status: 403,
      detail: expect.stringMatching(/account 'support' lacks .*loyalty-points-earned/),
    });

    const [report] = await Promise.all([tab.waitForEvent('download'), button(tab, 'Access report').click()]);
    expect(await readFile(await report.path(), 'utf8')).toMatch(/Mia Berg.*Asked where order A-1 is/s);
    if (PICTURES) await report.saveAs(join(PICTURES, 'report.html'));
    expect(answeringNodes.size).toBe(3);

    await page.getByRole('link', { name: 'Live' }).click();
    await page.getByText('Listening').waitFor();
    await access(`revoke support --email ${ANA}`);
    await page.getByText("your access as 'support' was revoked").waitFor();
    await page.getByText('Continue with').waitFor();
    await picture(page, '3-revoked');

    await page.getByLabel('token').fill(token);
    await button(page, 'Sign in').click();
    await tab.locator('.account').getByText('ops').waitFor();
    expect(await page.evaluate('sessionStorage.length')).toBe(0);
    await button(tab, 'Sign out').click();
    for (const one of [tab, page]) await one.getByLabel('token').waitFor();
    expect(await context.cookies(url)).toEqual([]);
  },
);
