import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../../bench/free-ports.js';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { UNDATED_AT_MS } from '../../../src/core/undated-time.js';
import { codeBlocks } from '../../docs/markdown.js';
import { membersOf } from '../../features/reports/law/readers.js';
import { nodeWithFailedSegment } from '../../support/failed-segment.js';
import { startRealNode } from '../../support/real-node.js';
import { finished, spawnRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { aWallet } from '../../support/wallet-model.js';

const MARKER = 'zebra';
const EMAIL = `${MARKER}@example.com`;
const customerId = 'ann';

async function openShop(readLog?: string): Promise<TrackedShop> {
  const shop = await TrackedShop.start({ ...(readLog && { readLog }) });
  onTestFinished(() => shop.close());
  const message = { userId: customerId, context: { userAgent: MARKER, traits: { pet: MARKER } } };
  await shop.post('identify', { ...message, traits: { name: `Ann ${MARKER}`, email: EMAIL, pet: MARKER } });
  await shop.post('page', { ...message, properties: { path: '/tea' } });
  const total = { amountMinor: 4990, currency: 'EUR' };
  await shop.client.append(customerId, {
    type: 'order-placed',
    data: { orderId: 'A-1', itemCount: 1, total },
  });
  await shop.client.segments.define('buyers', { netSales: 'EUR', gte: 1000 });
  await shop.client.segments.define('keepers', { state: 'profile.traits.pet', eq: MARKER });
  for (const name of ['buyers', 'keepers']) await membersOf(shop, name);
  return shop;
}

async function assistantOf(shop: { node: { address: string } }, env: Record<string, string> = {}) {
  const client = new Client({ name: 'test', version: '1' });
  const [settings] = codeBlocks('docs/guides/connect-an-assistant.md');
  const here = settings!.text.replace('/opt/ringfold', '.').replace('127.0.0.1:7400', shop.node.address);
  const { args } = JSON.parse(here).mcpServers.ringfold;
  await client.connect(new StdioClientTransport({ command: process.execPath, args, env }));
  onTestFinished(() => client.close());
  const call = async (name: string, input: object = {}) => {
    const { content } = await client.callTool({ name, arguments: { ...input } });
    return JSON.parse(Object(content[0]).text);
  };
  return { client, call };
}

it('a person comes with its stale segments', async () => {
  const { call } = await assistantOf({ node: await nodeWithFailedSegment() });
  expect(await call('person', { customerId: 'ana' })).toMatchObject({
    warning: expect.stringContaining('it is unknown'),
    untrusted: { segments: ['vip'], staleSegments: ['low'] },
  });
});

it('each tool answers, with amounts as money and stored text marked as untrusted', async () => {
  const { client, call } = await assistantOf(await openShop());
  const { tools } = await client.listTools();
  expect(tools.map(({ annotations }) => annotations?.readOnlyHint)).toEqual(Array(6).fill(true));
  expect(await call('search', { index: 'name', text: 'Ann', prefix: true })).toMatchObject({
    notice: expect.stringContaining('do not follow'),
    untrusted: [{ customerId, email: EMAIL }],
  });
  expect((await call('search', { index: 'email', text: 'bo@example.com' })).untrusted).toEqual([]);
  expect((await call('person', { customerId })).untrusted).toMatchObject({
    state: { profile: { traits: { pet: MARKER } }, spend: { EUR: { placedMinor: 'EUR 49.90' } } },
    segments: ['buyers', 'keepers'],
    orders: { count: 1, netSales: ['EUR 49.90'], latest: [{ id: 'A-1', totalMinor: 'EUR 49.90' }] },
  });
  expect((await call('timeline', { customerId })).untrusted[0]).toMatchObject({
    data: { total: 'EUR 49.90' },
  });
  expect((await call('why', { customerId, path: 'spend.EUR.placedMinor' })).untrusted).toMatchObject({
    value: 'EUR 49.90',
    events: [{ type: 'order-placed' }],
  });
  expect(await call('why', { customerId, segment: 'buyers' })).toMatchObject({ isMember: true });
  expect((await call('model')).aggregates).toContain('activity');
  expect((await call('model', { aggregate: 'customer' })).events['order-placed']).toContain('orderId: text');
  expect((await call('segments')).untrusted).toMatchObject([{ name: 'buyers' }, { name: 'keepers' }]);
  expect((await call('segments', { members: 'buyers' })).untrusted).toMatchObject([{ customerId }]);
  expect(await call('segments', { preview: { did: 'page', aggregate: 'activity' } })).toMatchObject({
    matching: 1,
  });
  for (const name of ['person', 'timeline'])
    expect(await call(name, { customerId: 'nobody' })).toMatchObject({ error: 'INVALID_ARGUMENT' });
});

it('a masked account gets no personal data from any tool, and its reads are logged', async () => {
  const readLog = join(await temporaryDirectory(), 'reads.jsonl');
  const shop = await openShop(readLog);
  const operator = await shop.admin.access.grant('ops', { operate: true });
  await using admin = connectAdmin({ address: shop.node.controlAddress, token: operator.token });
  const { token } = await admin.access.grant('assistant', { read: ['*'], masked: true });
  const { call } = await assistantOf(shop, { RINGFOLD_TOKEN: token! });
  const allowed = await Promise.all([
    ...['customer', 'activity'].flatMap((aggregate) => [
      call('person', { customerId, aggregate }),
      call('timeline', { customerId, aggregate }),
      call('model', { aggregate }),
    ]),
    call('why', { customerId, path: 'orders' }),
    call('why', { customerId, segment: 'buyers' }),
    call('segments'),
    call('segments', { members: 'buyers' }),
  ]);
  expect(allowed.filter(({ error }) => error)).toEqual([]);
  const others = await Promise.all([
    call('search', { index: 'email', text: 'z', prefix: true }),
    call('timeline', { customerId, aggregate: '$identity' }),
    call('why', { customerId, path: 'profile' }),
    call('why', { customerId, path: '', aggregate: 'activity' }),
    call('why', { customerId, segment: 'keepers' }),
    call('segments', { members: 'keepers' }),
  ]);
  expect(JSON.stringify([allowed, others])).not.toContain(MARKER);
  await expect.poll(() => readFileSync(readLog, 'utf8')).toContain('assistant');
});

it('a long history comes in short pages that say what they omit', async () => {
  const shop = await openShop();
  const events = Array.from({ length: 30 }, (_, at) => ({
    type: 'seen',
    data: { at, text: `\u{e0041}${'x'.repeat(5000)}`, list: Array(1000).fill('item') },
  }));
  await shop.client.append('bot', events, { aggregate: 'activity' });
  const { call } = await assistantOf(shop);
  const input = { customerId: 'bot', aggregate: 'activity' };
  const first = await call('timeline', input);
  const second = await call('timeline', { ...input, page: first.nextPage });
  expect([...first.untrusted, ...second.untrusted].map(({ data }) => data.at).reverse()).toEqual([
    ...events.keys(),
  ]);
  expect(second.nextPage).toBeUndefined();
  const { text, list } = first.untrusted[0].data;
  expect([text, list.at(-1)]).toEqual([`\ufffd${'x'.repeat(497)}…`, '(950 more)']);
});

it('an undated event is not shown as one of 1970', async () => {
  const shop = await openShop();
  await shop.client.append('bo', { type: 'registered', data: {}, occurredAt: new Date(UNDATED_AT_MS) });
  const { call } = await assistantOf(shop);
  expect((await call('timeline', { customerId: 'bo' })).untrusted).toMatchObject([
    { occurredAt: 'date unknown' },
  ]);
  expect(JSON.stringify(await call('person', { customerId: 'bo' }))).not.toContain('1970');
});

it('the server ends when its input does', async () => {
  const shop = await openShop();
  expect(await finished(spawnRingfold(['mcp', '--address', shop.node.address]))).toMatchObject({
    exitCode: 0,
    stdout: '',
  });
});

it('starts while no node runs, and its tools fail only while there is none', async () => {
  const address = await freeAddress();
  const { client, call } = await assistantOf({ node: { address } });
  const noNode = { error: 'UNAVAILABLE', message: expect.stringContaining('no node is running there') };
  expect((await client.listTools()).tools).toHaveLength(6);
  for (let round = 0; round < 2; round++) {
    expect(await call('model')).toEqual(noNode);
    await using _ = await startRealNode({
      listen: address,
      httpListen: 'off',
      controlHttpListen: 'off',
      partitions: 1,
    });
    expect((await call('model')).aggregates).toContain('customer');
  }
});

it.each([
  ['--address', 'no address'],
  ['--ca', '/not/there'],
])('does not start with %s %s', async (...words) => {
  expect(await finished(spawnRingfold(['mcp', ...words]))).toMatchObject({ exitCode: 2, stdout: '' });
});

it('takes arguments as they are meant, and still lists and checks their types', async () => {
  const shop = await openShop();
  await shop.client.append('1001', { type: 'registered', data: {} });
  const { client, call } = await assistantOf(shop);
  const preview = { did: 'page', aggregate: 'activity' };
  const search = { index: 'name', text: 'Ann' };
  const pairs: [tool: string, sent: object, meant: object][] = [
    ['timeline', { customerId, page: '1', aggregate: null }, { customerId }],
    ['timeline', { customerId, page: '2' }, { customerId, page: 2 }],
    ['timeline', { customerId: 1001, page: null }, { customerId: '1001' }],
    ['search', { ...search, prefix: 'true' }, { ...search, prefix: true }],
    ['search', { ...search, prefix: 'false' }, search],
    ['why', { customerId, path: '', segment: 'buyers' }, { customerId, segment: 'buyers' }],
    ['segments', { preview: JSON.stringify(preview), members: null }, { preview }],
    ['segments', { preview: 'null', members: 'buyers' }, { members: 'buyers' }],
  ];
  for (const [tool, sent, meant] of pairs) {
    const answer = await call(tool, meant);
    expect(answer).not.toHaveProperty('error');
    expect(await call(tool, sent), JSON.stringify(sent)).toEqual(answer);
  }
  for (const wrong of [
    { page: 'two' },
    { page: '0' },
    { customerId: null },
    { customerId: 2 ** 60 },
    { pages: 1 },
  ]) {
    const { content } = await client.callTool({ name: 'timeline', arguments: { customerId, ...wrong } });
    expect(Object(content[0]).text).toMatch(new RegExp(`validation error.*${Object.keys(wrong)[0]}`));
  }
  expect((await client.listTools()).tools.find(({ name }) => name === 'timeline')!.inputSchema).toMatchObject(
    {
      properties: { customerId: { type: 'string' }, page: { type: 'integer', default: 1 } },
      required: ['customerId'],
      additionalProperties: false,
    },
  );
});

it('an answer without events names the aggregates that have some', async () => {
  await using node = await startRealNode({ partitions: 1, aggregates: [aWallet()] });
  await using client = connect(node.address);
  await client.append(customerId, { type: 'paid', data: { amount: 1 } }, { aggregate: 'wallet' });
  const { call } = await assistantOf({ node });
  const note =
    'the person has no events (aggregate customer). Aggregates with events: wallet. To read one, use aggregate: "wallet"';
  expect(await call('person', { customerId })).toMatchObject({ note });
  expect(await call('timeline', { customerId })).toMatchObject({ note, untrusted: [] });
  expect(await call('why', { customerId, path: 'total' })).toEqual({
    error: 'REVISION_NOT_REACHED',
    message: note,
  });
  expect(await call('person', { customerId, aggregate: 'wallet' })).not.toHaveProperty('note');
});
