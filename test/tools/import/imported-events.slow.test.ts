import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const TAGGED = { type: 'tagged', data: { tag: 'vip' } };
const FILE = ['ana', 'bob'].map((customerId) => `${JSON.stringify({ customerId, ...TAGGED })}\n`).join('');

async function start() {
  const node = await startRealNode({ partitions: 2 });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close().then(() => node.stop()));
  const adminAt = () => connectAdmin({ address: node.controlAddress });
  const command = async (words: string[], stdin?: string) => {
    const result = await runAt(node, words, { stdin, adminAt });
    expect(result.exitCode, result.stderr).toBe(0);
    return { stdout: result.stdout, notes: result.stderr.replaceAll(/\s+/g, ' ') };
  };
  const marksOf = async (customerId: string) => {
    const marks = [];
    for await (const { imported } of client.read(customerId)) marks.push(imported);
    return marks;
  };
  return { node, client, command, marksOf };
}

it('an import names the consumers that get its events, and `imported: false` leaves them out', async () => {
  const { client, command } = await start();
  const seen = { all: [] as string[], live: [] as string[] };
  await using _all = client.consume('all', ({ customerId }) => void seen.all.push(customerId));
  await using _live = client.consume(
    'live',
    { imported: false },
    ({ customerId, revision }) => void seen.live.push(`${customerId} ${revision}`),
  );
  await using _other = client.consume('other', { eventTypes: ['registered'] }, () => undefined);
  await expect.poll(() => client.consumers.list()).toMatchObject([{}, { imported: false }, {}]);

  const dryRun = await command(['import', '-', '--dry-run', '--json'], FILE);
  expect(JSON.parse(dryRun.stdout).consumers).toEqual(['all']);
  const { notes } = await command(['import', '-'], FILE);
  expect(notes.match(/The consumer \w+ will get/g)).toEqual(['The consumer all will get']);
  for (const customerId of ['ana', 'bob']) await client.append(customerId, TAGGED);
  await expect.poll(() => seen.all).toHaveLength(4);
  await expect.poll(() => seen.live.toSorted()).toEqual(['ana 1', 'bob 1']);
});

it('the mark survives export and import, backup and restore, and a split', async () => {
  const [original, copy, restored] = [await start(), await start(), await start()];
  await original.command(['import', '-'], FILE);
  await original.client.append('ana', TAGGED);
  expect((await original.command(['events', 'ana', '--json'])).stdout.match(/"imported":true/g)).toHaveLength(
    1,
  );
  const { stdout: exported } = await original.command(['export']);
  await copy.command(['import', '-'], exported);
  expect((await copy.command(['export'])).stdout).toBe(exported);
  const directory = join(await temporaryDirectory(), 'backups');
  await original.command(['backup', directory]);
  await restored.command(['restore', directory]);
  for (const partition of ['0', '1']) await original.command(['partitions', 'split', partition]);
  for (const { marksOf } of [original, copy, restored])
    expect(await marksOf('ana')).toEqual([true, undefined]);
});

it('an import warns that `imported: false` does not leave out the unmarked events of an export', async () => {
  const { client, command } = await start();
  await client.append('ana', TAGGED);
  const { stdout } = await command(['export']);
  await using _live = client.consume('live', { imported: false }, () => undefined);
  await expect.poll(() => client.consumers.list()).toHaveLength(1);
  expect((await command(['import', '-'], stdout)).notes).toContain(
    'The consumer live can get events of this export',
  );
});
