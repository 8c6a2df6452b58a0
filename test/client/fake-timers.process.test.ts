import { afterEach, expect, it, onTestFinished, vi } from 'vitest';

// The build gives the package its real timers, so this test cannot use the sources.
const built = (entry: string) => import(new URL(`../../dist/${entry}.js`, import.meta.url).href);
const { connect }: typeof import('../../src/client/index.js') = await built('client/index');
const { startNode }: typeof import('../../src/embedded.js') = await built('embedded');

const OPTIONS = { ephemeral: true, listen: '127.0.0.1:0', logLevel: 'error', partitions: 2 } as const;
const NOW = new Date('2031-05-01T10:00:00Z');

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function connectTo({ address, stop }: Awaited<ReturnType<typeof startNode>>) {
  const client = connect(address);
  onTestFinished(() => client.close().then(stop));
  return client;
}

it.each(['before', 'after'])('works with fake timers that begin %s the start of the node', async (when) => {
  if (when === 'before') vi.useFakeTimers({ now: NOW });
  const node = await startNode(OPTIONS);
  if (when === 'after') vi.useFakeTimers({ now: NOW });
  const client = await connectTo(node);

  await client.append('ana', { type: 'tagged', data: { tag: 'vip' } });
  expect(await client.get('ana')).toMatchObject({ status: 'found', recordedAt: NOW });
  expect(await client.find('tag', 'vip').toArray()).toMatchObject([{ customerId: 'ana' }]);
  expect(await client.list().toArray()).toMatchObject([{ customerId: 'ana' }]);
});

it('fails at once while process.nextTick is faked', async () => {
  const client = await connectTo(await startNode(OPTIONS));
  // Vitest cannot fake it in a child process, so this gives the code a `process` like that of Jest.
  const nextTick = Object.assign(process.nextTick.bind(process), { clock: {} });
  vi.stubGlobal('process', Object.create(process, { nextTick: { value: nextTick } }));
  const calls = [startNode(OPTIONS), client.get('ana'), (async () => client.consume('mail', () => {}))()];
  vi.unstubAllGlobals();

  const reason = { code: 'INVALID_CONFIGURATION', message: expect.stringContaining('fake timers') };
  expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => ({ reason })));
});
