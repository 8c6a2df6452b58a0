/** The system lets a process write to files that were deleted or moved, where no restart would find the writes. */
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Client, connect } from '../../../../src/client/index.js';
import { startNode } from '../../../../src/embedded.js';
import { type NodeProcess, runRingfold, startRingfold } from '../../../support/ringfold-process.js';
import { latestRecords } from '../../../support/segment-files.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { patiently, waitUntil } from '../../../support/wait-until.js';

const REASON = /was deleted, moved or replaced while the node was running/;
const ONE_PARTITION = ['--partitions', '1'];

const remove = (path: string) => rmSync(path, { recursive: true });
const move = (path: string) => renameSync(path, `${path}-moved`);

function replaceWithCopy(path: string): void {
  move(path);
  cpSync(`${path}-moved`, path, { recursive: true });
}

function removeSegments(data: string): void {
  const store = join(data, 'store');
  for (const name of readdirSync(store)) if (name.startsWith('write-ahead-')) remove(join(store, name));
}

function tag(client: Client, customerId: string, deadlineMs = 60_000) {
  return client.append(customerId, { type: 'tagged', data: { tag: 'vip' } }, { deadlineMs });
}

async function readiness({ metricsAddress }: NodeProcess): Promise<{ status: number; text: string }> {
  const response = await fetch(`http://${metricsAddress}/readyz?partial`);
  return { status: response.status, text: await response.text() };
}

async function untilItSaysWhy(node: NodeProcess): Promise<void> {
  await waitUntil(async () => REASON.test((await readiness(node)).text), 'the node gives the reason');
  expect((await readiness(node)).status).toBe(503);
  await waitUntil(() => REASON.test(node.log()), 'the node logs the reason');
}

async function nodeWithCustomer(): Promise<{ node: NodeProcess; data: string }> {
  const data = join(await temporaryDirectory(), 'data');
  const node = await startRingfold(data, { args: ONE_PARTITION });
  await waitUntil(async () => (await latestRecords(join(data, 'store'))).length > 0, 'the log begins');
  await using client = connect({ address: node.address });
  await tag(client, 'ada');
  return { node, data };
}

describe('a node acknowledges no further append', () => {
  it.each<[string, (data: string) => void]>([
    ['its data directory is deleted', remove],
    ['its data directory is replaced with a copy', replaceWithCopy],
    ['its store is moved', (data) => move(join(data, 'store'))],
    ['its write-ahead log is deleted', removeSegments],
  ])('once %s', async (_what, change) => {
    const { node, data } = await nodeWithCustomer();
    await using client = connect({ address: node.address });
    await tag(client, 'bob');
    change(data);
    await expect(tag(client, 'cy', 500)).rejects.toThrow();
    await untilItSaysWhy(node);
    await expect(tag(client, 'cy', 1000)).rejects.toThrow(REASON);
  });
});

describe('an idle node', () => {
  it('notices that its data directory has moved, creates no other, and has lost nothing', async () => {
    const { node, data } = await nodeWithCustomer();
    move(data);
    await untilItSaysWhy(node);
    expect(await node.kill('SIGTERM')).toMatchObject({ exitCode: 0 });
    expect(existsSync(data)).toBe(false);

    const again = await startRingfold(`${data}-moved`);
    await using client = connect({ address: again.address });
    expect(await client.get('ada')).toMatchObject({ status: 'found' });
  });

  it('closes its store, which could otherwise delete the files of a copy in its place', async () => {
    const { node, data } = await nodeWithCustomer();
    move(data);
    await untilItSaysWhy(node);
    const store = new ClassicLevel(join(`${data}-moved`, 'store'));
    onTestFinished(() => store.close());
    const opens = () =>
      store
        .open()
        .then(() => true)
        .catch(() => false);
    await waitUntil(opens, 'LevelDB has released its lock');
    await using client = connect({ address: node.address });
    await expect(client.get('bob', { deadlineMs: 1000 })).rejects.toThrow(REASON);
    await untilItSaysWhy(node);
  });

  it('writes nothing into a directory that has taken the place of its own', async () => {
    const { node, data } = await nodeWithCustomer();
    move(data);
    mkdirSync(data);
    await untilItSaysWhy(node);
    await node.kill('SIGTERM');
    expect(readdirSync(data)).toEqual([]);
  });

  it('starts again only when its store is back', async () => {
    const { node, data } = await nodeWithCustomer();
    const store = join(data, 'store');
    move(store);
    await untilItSaysWhy(node);
    await node.kill('SIGTERM');
    for (const command of [['start', '--listen', '127.0.0.1:0'], ['recover']])
      expect(await runRingfold(...command, '--data-dir', data)).toMatchObject({
        exitCode: 6,
        stderr: expect.stringContaining(`${store} is missing`),
      });
    expect(existsSync(store)).toBe(false);

    renameSync(`${store}-moved`, store);
    await using client = connect({ address: (await startRingfold(data)).address });
    expect(await client.get('ada')).toMatchObject({ status: 'found' });
  });
});

it('an embedded node keeps its files when the program changes its working directory', async () => {
  const directory = await temporaryDirectory();
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  process.chdir(directory);
  await using node = await startNode({ dataDir: 'data', listen: '127.0.0.1:0', logLevel: 'silent' });
  process.chdir(before);
  await using client = connect({ address: node.address });
  expect(await tag(client, 'ada', 5000)).toMatchObject({ firstRevision: 0n });
});

it('the other nodes take over from a node whose data directory is deleted', async () => {
  const directory = await temporaryDirectory();
  const args = ['--partitions', '6', '--gossip-key', Buffer.alloc(32, 7).toString('base64')];
  const first = await startRingfold(join(directory, 'a'), { args });
  const others = await Promise.all(
    ['b', 'c'].map((name) =>
      startRingfold(join(directory, name), { args: [...args, '--join', first.gossipAddress] }),
    ),
  );
  const isReady = async ({ metricsAddress }: NodeProcess) =>
    (await fetch(`http://${metricsAddress}/readyz`)).ok;
  for (const node of others) await waitUntil(() => isReady(node), 'the node has joined');
  await using client = connect({ address: others[0]!.address });
  const customerIds = Array.from({ length: 30 }, (_, at) => `c-${at}`);
  for (const customerId of customerIds) await patiently(() => tag(client, customerId));

  remove(join(directory, 'a'));
  expect(await first.ended).toMatchObject({ exitCode: 6, stderr: expect.stringMatching(REASON) });
  for (const customerId of customerIds)
    expect(await tag(client, customerId)).toMatchObject({ firstRevision: 1n });
});
