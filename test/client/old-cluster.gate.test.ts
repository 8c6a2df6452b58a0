/** Nodes below the previous level ignore the fields that they do not know, so clients and commands refuse them. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect, connectAdmin } from '../../src/client/index.js';
import { PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { EXIT } from '../../src/tools/terminal/exit-codes.js';
import { run } from '../support/command-line.js';
import { onNodeOpened } from '../support/opened-nodes.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const OLD_LEVEL = PREVIOUS_LEVEL - 1;
const ADVICE = new RegExp(`uses feature level ${OLD_LEVEL}, .* make a backup .* stop all nodes`);
const REFUSAL = { code: 'INVALID_CONFIGURATION', message: expect.stringMatching(ADVICE) };
const TAGGED = { type: 'tagged', data: { tag: 'vip' } };

/** Starts a node that reports an old level until `upgrade` is called. */
async function oldNode() {
  let inner!: RingfoldNode;
  onNodeOpened((opened) => {
    inner = opened;
  });
  const node = await startRealNode({ partitions: 1 });
  onTestFinished(() => node.stop());
  const describeCluster = inner.admin.describeCluster.bind(inner.admin);
  const spies = [
    vi.spyOn(inner.engine.catalog, 'featureLevel', 'get').mockReturnValue(OLD_LEVEL),
    vi
      .spyOn(inner.admin, 'describeCluster')
      .mockImplementation(async () => ({ ...(await describeCluster()), featureLevel: OLD_LEVEL })),
  ];
  const command = async (words: string[], stdin = '') => {
    const { exitCode, stdout, stderr } = await run(words, {
      stdin,
      connect: (options) => connect({ ...options, address: node.address }),
      adminAt: () => connectAdmin(node.controlAddress),
    });
    return { exitCode, stdout, stderr: stderr.replace(/\s+/g, ' ') };
  };
  const upgrade = () => {
    for (const spy of spies) spy.mockRestore();
  };
  return { node, command, upgrade };
}

it.each([
  ['follows the routes', (address: string) => ({ address })],
  ['asks only its address', (address: string) => ({ address, discover: false })],
  [
    'has several addresses',
    (address: string) => `ringfold://${address},${address.replace('127.0.0.1', 'localhost')}`,
  ],
])('a client that %s refuses an old cluster until it is upgraded', async (_, optionsFor) => {
  const { node, upgrade } = await oldNode();
  await using client = connect(optionsFor(node.address));
  const firstCalls = [client.append('ana', TAGGED), client.segments.member('vip', 'ana')];
  await Promise.all(firstCalls.map((call) => expect(call).rejects.toMatchObject(REFUSAL)));
  await expect(client.get('ana')).rejects.toMatchObject(REFUSAL);
  await expect(client.segments.list()).rejects.toMatchObject(REFUSAL);
  await expect(client.consume('mail', () => undefined).closed).rejects.toMatchObject(REFUSAL);
  const subscribe = async () => await client.subscribe({ removals: true })[Symbol.asyncIterator]().next();
  await expect(subscribe()).rejects.toMatchObject(REFUSAL);
  expect(await client.featureLevel()).toBe(OLD_LEVEL);
  upgrade();
  await vi.waitFor(async () => expect(await client.get('ana')).toMatchObject({ status: 'not_found' }), 5000);
});

it('commands refuse an old cluster before they write, but `status` and `upgrade` work', async () => {
  const { node, command, upgrade } = await oldNode();
  const directory = await temporaryDirectory();
  const line = JSON.stringify({ customerId: 'ana', ...TAGGED });
  for (const words of [
    ['import', '-'],
    ['import', '-', '--dry-run'],
    ['append', 'ana', 'closed', '{}'],
    ['export'],
    ['backup', join(directory, 'one')],
    ['removals'],
    ['partitions', '--busiest'],
    ['access', 'grant', 'ops', '--operate'],
    ['write-key', 'create', 'web'],
  ])
    expect(await command(words, line), words.join(' ')).toMatchObject({
      exitCode: EXIT.invalid,
      stderr: expect.stringMatching(ADVICE),
    });
  expect((await command(['status'])).stdout).toContain(`the cluster uses ${OLD_LEVEL}`);
  expect((await command(['upgrade', '--check'])).exitCode).toBe(EXIT.ok);
  upgrade();
  await using admin = connectAdmin(node.controlAddress);
  expect([await admin.access.list(), await admin.writeKeys.list()]).toEqual([[], []]);
  expect(await readdir(directory)).toEqual([]);
  expect(await command(['export'])).toMatchObject({ exitCode: EXIT.ok, stdout: '' });
});

it('the Python client needs the same level', async () => {
  const file = new URL('../../clients/python/src/ringfold/_connection.py', import.meta.url);
  expect(await readFile(file, 'utf8')).toContain(`\nFEATURE_LEVEL_MIN = ${PREVIOUS_LEVEL}\n`);
});

it('a client goes on with the other nodes if its first address is a node that has missed the upgrade', async () => {
  const { node: outdated } = await oldNode();
  await using current = await startRealNode({ join: [outdated.gossipAddress] });
  await using witness = connect({ address: current.address, discover: false });
  await vi.waitFor(() => witness.append('ana', TAGGED), 10_000);
  await using client = connect({ addresses: [outdated.address, current.address] });
  for (let count = 0; count < 20; count++) {
    const subscription = client.subscribe({ from: 'beginning' });
    await Promise.all([client.append('ana', TAGGED), subscription[Symbol.asyncIterator]().next()]);
    subscription.close();
  }
});
