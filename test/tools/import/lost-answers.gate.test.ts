/** The law: an import whose answers are lost reports the same as one that gets every answer. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { connect, type Rights } from '../../../src/client/index.js';
import { RetriedIdentify } from '../../../src/tools/import/resolve/retried-identify.js';
import { run } from '../../support/command-line.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { lossyProxy } from '../../support/lossy-proxy.js';
import { shopifyOrder, table } from '../../support/shop-exports.js';

let reliable: GuardedNode;
let lossy: GuardedNode;
beforeAll(async () => {
  [reliable, lossy] = await Promise.all([startGuardedNode(), startGuardedNode()]);
});
afterAll(() => Promise.all([reliable.stop(), lossy.stop()]));

const OPAQUE_ID = /cus_[0-9a-f]{32}/g;
let accountCount = 0;

async function importAt(address: string, token: string, stdin: string, words: readonly string[] = []) {
  const { exitCode, stdout, stderr } = await run(['import', '-', '--json', ...words], {
    stdin,
    connect: () => connect({ address, token, discover: false }),
  });
  const { seconds: _, eventsPerSecond: __, ...summary } = JSON.parse(stdout.replace(OPAQUE_ID, 'ID'));
  return { ...summary, exitCode, stderr };
}

/** Imports a file into both nodes, checks the law, and returns the summary. */
async function importBoth(file: string, words: readonly string[] = [], rights?: Partial<Rights>) {
  const tokenOf = (node: GuardedNode) => (rights ? node.grant(`a${++accountCount}`, rights) : node.rootToken);
  const proxy = await lossyProxy(lossy.node.address);
  const expected = await importAt(reliable.node.address, await tokenOf(reliable), file, words);
  expect(await importAt(proxy.address, await tokenOf(lossy), file, words)).toEqual(expected);
  expect(proxy.droppedCount).toBeGreaterThan(0);
  return expected;
}

const idOf = (tag: string) => `00000000-0000-4000-8000-${tag.padStart(12, '0')}`;
const lines = (customerId: string, ...tags: string[]) =>
  tags
    .map((tag) => `${JSON.stringify({ customerId, appendId: idOf(tag), type: 'tagged', data: { tag } })}\n`)
    .join('');
const asOf = (day: number) => ['--as-of', `2024-11-0${day}T00:00:00Z`];
const listRow = (Email: string, Tags: string, consent: string, name = 'Ida') => ({
  'First Name': name,
  Email,
  'Accepts Email Marketing': consent,
  Tags,
});

it.each([
  ['reader', undefined],
  ['appender', { append: ['customer'] }],
])('counts a new, a stored and a half-stored file, as %s', async (id, rights) => {
  const importing = (file: string) => importBoth(file, [], rights);
  expect(await importing(lines(id, 'a', 'b'))).toMatchObject({ events: 2, repeatedEvents: 0 });
  expect(await importing(lines(id, 'a', 'b'))).toMatchObject({ events: 0, repeatedEvents: 2 });
  const half = lines(id, 'a', 'c', 'b', 'd') + lines(`${id}-2`, 'a');
  expect(await importing(half)).toMatchObject({ events: 3, repeatedEvents: 2 });
});

it('counts a line once that the file repeats, in the same batch or a later one', async () => {
  const file = lines('repeats', ...Array.from({ length: 600 }, (_, at) => `a${at % 3}`));
  expect(await importBoth(file)).toMatchObject({ events: 3 });
});

it('does not count what another writer has stored just before it', async () => {
  const client = reliable.clientWith(reliable.rootToken);
  const appendMany = client.appendMany.bind(client);
  client.appendMany = async (items, options) => {
    await reliable.root.appendMany(items);
    return await appendMany(items, options);
  };
  const { stdout } = await run(['import', '-', '--json'], {
    stdin: lines('raced', 'a'),
    connect: () => client,
  });
  expect(JSON.parse(stdout)).toMatchObject({ events: 0, repeatedEvents: 1 });
});

it('reports a removed customer who comes back, and counts restored events', async () => {
  await importBoth(lines('gone', 'a'));
  for (const { root } of [reliable, lossy]) await root.remove('gone');
  expect(await importBoth(lines('gone', 'a', 'b'))).toMatchObject({ events: 1, removedEvents: 1 });
  expect(await importBoth(lines('gone', 'a', 'b'), ['--on-removed', 'restore'])).toMatchObject({ events: 1 });
});

it.each([
  ['default', [], 1],
  ['restore', ['--on-removed', 'restore'], 2],
])('recognises removed events without the right to read: %s', async (id, words, events) => {
  await importBoth(lines(id, 'a'));
  for (const { root } of [reliable, lossy]) await root.remove(id);
  expect(await importBoth(lines(id, 'a', 'b'), words, { append: ['customer'] })).toMatchObject({ events });
  expect(await lossy.root.get(id)).toMatchObject({ state: { tags: { length: events } } });
});

it('counts orders, refunds and corrections', async () => {
  const order = (total: number, more = {}) => table([shopifyOrder('ana@example.com', 1, total, more)]);
  expect(await importBoth(order(90), asOf(1))).toMatchObject({ repeatedEvents: 0 });
  const corrected = await importBoth(order(60), [...asOf(2), '--on-change', 'correct']);
  expect(corrected.correctedEvents).toBeGreaterThan(0);
  expect(await importBoth(order(60, { 'Refunded Amount': 5 }), asOf(3))).toMatchObject({ events: 2 });
});

it('reports an order that it has cancelled', async () => {
  const order = {
    order_number: 7,
    order_date: '2024-10-01 12:00',
    order_total: '9.00 EUR',
    email: 'bo@example.com',
  };
  await importBoth(table([{ ...order, status: 'processing' }]), asOf(1));
  const summary = await importBoth(table([{ ...order, status: 'failed' }]), [
    ...asOf(2),
    '--on-change',
    'correct',
  ]);
  expect(JSON.stringify(summary)).toContain('order-cancelled');
});

it.each([
  ['dated', asOf],
  ['undated', () => []],
])('counts the profiles, tags and consents of a list, %s', async (kind, dateOf) => {
  const email = `${kind}@example.com`;
  expect(await importBoth(table([listRow(email, 'vip', 'yes')]), dateOf(1))).toMatchObject({
    repeatedEvents: 0,
  });
  const later = table([listRow(email, 'gold', 'unsubscribed', 'Ina')]);
  expect(JSON.stringify(await importBoth(later, dateOf(2)))).toContain('consent-withdrawn');
});

it('counts the rows of one customer apart, and nothing of a stored or older list', async () => {
  const list = table([listRow('cy@example.com', 'vip', 'yes'), listRow('cy@example.com', 'gold', 'yes')]);
  await importBoth(list, asOf(2));
  expect(await importBoth(list, asOf(2))).toMatchObject({ events: 0 });
  expect(await importBoth(table([listRow('cy@example.com', 'old', 'no')]), asOf(1))).toMatchObject({
    events: 0,
  });
});

it('reports the links of --identify once', async () => {
  const [before, after] = ['old@example.com', 'new@example.com'];
  await importBoth(table([shopifyOrder(before, 11, 10), shopifyOrder(after, 12, 10)]), ['--identify']);
  const later = table([shopifyOrder(after, 12, 10), shopifyOrder(after, 11, 10)]);
  expect(JSON.stringify(await importBoth(later, ['--identify']))).toContain('1 link made');
  expect(JSON.stringify(await importBoth(later, ['--identify']))).not.toContain('link made');
});

it('knows which customers --identify has created', async () => {
  const proxy = await lossyProxy(lossy.node.address);
  await using client = connect({ address: proxy.address, token: lossy.rootToken, discover: false });
  const retried = new RetriedIdentify(client);
  const calls = [
    [{ email: 'eve@example.com' }, undefined, 'created', 0],
    [{ email: 'eve@example.com', phone: '+493023125313' }, undefined, 'found', 0],
    [{ customerId: 'u-8' }, 'eve@example.com', 'created', 1],
    [{ customerId: 'u-8' }, undefined, 'found', 0],
    [{ customerId: 'u-9' }, 'fay@example.com', 'created', 0],
  ] as const;
  for (const [ids, contact, status, length] of calls)
    for (const caller of [reliable.root, retried])
      expect(await caller.identify(ids, { contact, imported: true })).toMatchObject({
        status,
        linked: { length },
      });
  expect(proxy.droppedCount).toBe(calls.length);
});

it('counts the lines of an export, with identifiers and values', async () => {
  const source = await startGuardedNode();
  onTestFinished(source.stop);
  const exportAfter = async (tag: string) => {
    await source.root.append('u-1', { type: 'tagged', data: { tag } });
    return (await source.command(source.rootToken, ['export', '--customer', 'u-1'])).stdout;
  };
  await source.root.identify({ customerId: 'u-1', email: 'di@example.com' });
  await source.root.values.put('u-1', 'cart', 1);
  await importBoth(table([shopifyOrder('di@example.com', 21, 10)]), ['--identify']);
  const first = await exportAfter('a');
  const summary = await importBoth(first);
  expect(summary).toMatchObject({ events: 1, repeatedEvents: 0 });
  expect(JSON.stringify(summary)).toContain('1 link made');
  expect(await importBoth(first)).toMatchObject({ events: 0, repeatedEvents: 1 });
  expect(await importBoth(await exportAfter('b'))).toMatchObject({ events: 1, repeatedEvents: 1 });
});
