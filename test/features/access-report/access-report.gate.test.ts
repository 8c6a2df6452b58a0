/** The access report through the client, HTTP and the command line, on one real node with accounts. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { REPORT_EVENTS_MAX } from '../../../src/features/access-report/limits.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { orderReport } from '../../support/reports.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TrackedShop } from '../../support/tracked-shop.js';

const MARKUP = '<img src=x>';
const email = 'ana@example.com';
const ACTIVITY = { aggregate: 'activity' };

let shop: GuardedNode;
let token: string;
let html: string;
beforeAll(async () => {
  shop = await startGuardedNode();
  const { root } = shop;
  await root.identify({ customerId: 'ana', email });
  await root.append('ana', [
    { type: 'registered', data: { name: `Ana ${MARKUP}`, email }, occurredAt: '2019-01-01T10:00:00Z' },
    {
      type: 'consent-given',
      data: { purpose: 'news', source: 'checkout' },
      occurredAt: '2019-01-02T10:00:00Z',
    },
    {
      type: 'consent-withdrawn',
      data: { purpose: 'news' },
      metadata: { source: 'shopify' },
      occurredAt: '2019-01-03T10:00:00Z',
    },
    { type: 'consent-given', data: { purpose: 'surveys' } },
  ]);
  await root.append('relative', { type: 'registered', data: { name: 'Bo', email } });
  await root.report(orderReport({ paidMinor: 3000 }, { customerId: 'ana' }));
  const metadata = { context: { ip: '192.0.2.7' } };
  await root.append(
    MARKUP,
    { type: 'page-viewed', data: { path: '/tea', [MARKUP]: { text: MARKUP } }, metadata },
    ACTIVITY,
  );
  await root.link('ana', MARKUP, { evidence: MARKUP });
  await root.values.put('ana', 'cart', ['sencha', MARKUP]);
  await root.segments.define('buyers', { state: 'orders.placed', gte: 1 });
  token = await shop.grant('agent', { read: ['*'] });
  html = (await shop.clientWith(token).persons.accessReport('ana'))!.html;
});
afterAll(() => shop.stop());

const textOf = (document: string, section: string) =>
  document
    .split('<h2')
    .find((part) => part.startsWith(` id="${section}"`))!
    .replace(/(<[^>]*>|\s)+/g, ' ');
const exportHtml = (...words: string[]) => shop.command(token, ['export', '--format', 'html', ...words]);

it.each([
  ['profile', `Email ${email}`],
  ['consents', 'news Withdrawn 2019-01-03 10:00:00'],
  ['consents', '2019-01-02 10:00:00 Given news checkout'],
  ['consents', 'Withdrawn news shopify'],
  ['orders', 'EUR 34.00 – EUR 30.00'],
  ['identifiers', `ana Account email: ${email}`],
  ['segments', 'You are now in buyers'],
  ['saved-values', 'cart ana sencha'],
  ['history-and-activity', 'Total EUR 34.00'],
  ['history-and-activity', 'Path /tea'],
  ['history-and-activity', '192.0.2.7'],
  ['not-in-this-report', 'internal notes'],
])('the section %s has "%s"', (section, text) => {
  expect(textOf(html, section)).toContain(text);
});

it('keeps markup as text', () => {
  expect(html).toContain('Ana &#60;img src=x&#62;');
  expect(html).not.toMatch(/<img|<script|<link|href="[^#]/i);
});

it('is the same over HTTP and in a file, and only the staff learn who is left out', async () => {
  const headers = { authorization: `Bearer ${token}` };
  const { json } = await askHttp(shop.node.httpUrl!, 'GET /v1/persons/ana/access-report', { headers });
  expect(json).toMatchObject({ warnings: [], leftOut: ['relative'] });
  const file = join(await temporaryDirectory(), 'ana.html');
  expect((await exportHtml('--person', `email=${email}`, '-o', file)).stderr).toContain('relative');
  for (const document of [json.html, await readFile(file, 'utf8')]) {
    expect(textOf(document, 'history-and-activity')).toBe(textOf(html, 'history-and-activity'));
    expect(document).not.toContain('relative');
  }
});

it('warns of a device that only a browser has linked', async () => {
  const tracked = await TrackedShop.start();
  onTestFinished(() => tracked.close());
  await tracked.client.identify({ customerId: 'ana' });
  await tracked.post('page', { userId: 'ana', anonymousId: 'shared-computer' }, tracked.browserKey);
  const report = await tracked.client.persons.accessReport('ana');
  expect(report?.warnings).toEqual([expect.stringContaining('1 device that only a browser')]);
});

it('names the right that a masked account lacks', async () => {
  const masked = await shop.grant('analyst', { read: ['*'], masked: true });
  expect((await shop.command(masked, ['export', '--format', 'html', '--person', 'ana'])).stderr).toContain(
    '--unmasked',
  );
});

it('is not hidden in silence by an append to KIND=VALUE', async () => {
  const writer = await shop.grant('writer', { append: ['customer'] });
  expect(
    (await shop.command(writer, ['append', 'email=bo@example.com', 'registered', '{}'])).stderr,
  ).toContain('not KIND=VALUE');
});

it('needs one whole person', async () => {
  expect((await exportHtml()).stderr).toContain('--person');
  expect((await exportHtml('--person', 'ana', '--aggregate', 'activity')).stderr).toContain('--aggregate');
  expect(await exportHtml('--person', 'nobody')).toMatchObject({ exitCode: EXIT.notFound, stdout: '' });
});

it('refuses a person with one event too many', async () => {
  const { root } = shop;
  const event = { type: 'seen', data: {} };
  for (let count = 0; count < REPORT_EVENTS_MAX; count += 1000)
    await root.append('busy', Array(1000).fill(event), ACTIVITY);
  expect((await root.persons.accessReport('busy'))!.html.match(/<td>Seen/g)).toHaveLength(REPORT_EVENTS_MAX);
  await root.append('busy', event, ACTIVITY);
  await expect(root.persons.accessReport('busy')).rejects.toThrow('more than 20,000 events');
});

it('refuses a document that is too large', async () => {
  for (const name of ['a', 'b', 'c'])
    await shop.root.append('wide', { type: name, data: { text: '<'.repeat(900_000) } }, ACTIVITY);
  await expect(shop.root.persons.accessReport('wide')).rejects.toThrow('more than 12 MiB');
});
