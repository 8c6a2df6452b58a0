import { createHash } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { connectAdmin } from '../../../src/client/index.js';
import { select } from '../../../src/tools/backup/removals/removal.js';
import {
  readRemovalLog,
  removalLogFile,
  writeRemovalLog,
} from '../../../src/tools/backup/removals/removal-log-file.js';
import { withSpillStore } from '../../../src/tools/backup/removals/spill-store.js';
import { BackedUpNode } from '../../support/backed-up-node.js';
import { runOn } from '../../support/backup-repository.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { checkedRowsOf } from '../../support/node-backups.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { postTracked } from '../../support/tracked-shop.js';

const email = 'gus@example.com';

let repository: string;
let source: BackedUpNode;

beforeEach(async () => {
  [repository, source] = await Promise.all([temporaryDirectory(), BackedUpNode.start()]);
  return () => source[Symbol.asyncDispose]();
});

async function importGus(node: BackedUpNode, customerId: string, ...words: string[]) {
  const file = join(await temporaryDirectory(), 'gus.jsonl');
  const line = { customerId, type: 'registered', data: { email }, occurredAt: '2024-03-01T10:00:00Z' };
  await writeFile(file, `${JSON.stringify(line)}\n`);
  return await node.run('import', file, ...words);
}

async function removeGus(node = source): Promise<string> {
  await node.must('remove', '--person', 'gus-1', '--yes');
  return (await node.backUp(repository)).directory;
}

/** Returns the backup from before the removal. */
async function backUpAndRemove(...words: string[]): Promise<string> {
  expect(await importGus(source, 'gus-1', ...words)).toMatchObject({ exitCode: 0 });
  const { directory } = await source.backUp(repository);
  await removeGus();
  return directory;
}

async function restored(directory: string, ...words: string[]): Promise<BackedUpNode> {
  const target = await BackedUpNode.start({ partitions: 3, trackingListen: '127.0.0.1:0' });
  await target.must('restore', directory, ...words);
  return target;
}

async function expectKeptOut(target: BackedUpNode): Promise<void> {
  for (const words of [[], ['--identify']])
    for (const id of ['gus-1', 'gus-2']) await importGus(target, id, ...words);
  const { key } = JSON.parse((await target.must('write-key', 'create', 'shop', '--json')).stdout);
  const message = { userId: 'gus-3', traits: { email }, timestamp: '2024-03-02T10:00:00Z' };
  expect(await postTracked(`${target.node.trackingUrl}/v1/identify`, message, key)).toMatchObject({
    status: 200,
  });
  expect((await target.must('export')).stdout).not.toContain(email);
  expect(await target.client.identify({ email }, { passive: true })).toMatchObject({ status: 'suppressed' });
}

describe('a person who was removed after a backup stays out of imports and tracking', () => {
  it.each([
    ['has the key of the digests', ['--identify']],
    ['has no key yet', []],
  ])('if the backup %s, also after a second restore', async (_, words) => {
    await using target = await restored(await backUpAndRemove(...words));
    const { directory } = await target.backUp(await temporaryDirectory());
    await expectKeptOut(target);
    await checkedRowsOf(directory);
    await using second = await restored(directory);
    await expectKeptOut(second);
  });

  it('by a removal log that has no identifier, even if the address is on the block list', async () => {
    await importGus(source, 'gus-1', '--identify');
    await source.client.identifiers.block({ email });
    await source.client.identifiers.unblock({ email });
    const { directory } = await source.backUp(repository);
    await rm(await removeGus(), { recursive: true });
    await source.must('backup', 'scrub', repository, '--removed-before', '0s');
    expect(await readFile(removalLogFile(repository, source.id), 'utf8')).not.toMatch(/gus-1|example/);
    await using target = await restored(directory);
    expect(await target.client.identify({ email }, { passive: true })).toMatchObject({
      status: 'suppressed',
    });
  });

  it('if a successor with a key of its own has removed the person', async () => {
    await importGus(source, 'gus-1');
    const first = await source.backUp(repository);
    await source.client.identify({ customerId: 'ida', email: 'ida@example.com' });
    const second = await source.backUp(repository);
    await using successor = await restored(first.directory);
    await removeGus(successor);
    await using target = await restored(second.directory);
    await expectKeptOut(target);
    expect(await target.client.identify({ email: 'ida@example.com' })).toMatchObject({ customerId: 'ida' });
  });

  it('if --until goes back to before the removal', async () => {
    await importGus(source, 'gus-1');
    await source.client.append('ida', { type: 'tagged', data: { tag: 'new' } });
    const until = new Date().toISOString();
    await source.backUp(repository);
    const directory = await removeGus();
    await rm(removalLogFile(repository, source.id));
    await using target = await restored(directory, '--until', until);
    await expectKeptOut(target);
  });

  it('if the backup and the removal log are of earlier releases', async () => {
    await importGus(source, 'gus-1');
    const directory = join(repository, 'format-1');
    await backUpInFormat1(connectAdmin(source.node.controlAddress), directory);
    await removeGus();
    await withSpillStore(async (spill) => {
      const removalLog = (await readRemovalLog(repository, source.id, spill))!;
      const customers = await spill.keep(select(removalLog.customers, () => true));
      await writeRemovalLog(repository, { ...removalLog, customers, hasOptOuts: undefined }, async () => {});
    });
    await using target = await restored(directory);
    await expectKeptOut(target);
  });

  it('unless the restore ignores the removal log', async () => {
    await using target = await restored(await backUpAndRemove('--identify'), '--ignore-ledger');
    expect(await target.client.identify({ email }, { passive: true })).toMatchObject({ customerId: 'gus-1' });
  });
});

describe('a list of removals keeps a person out who was removed after the last backup', () => {
  async function removeAndList() {
    const adminAt = () => connectAdmin(source.node.controlAddress);
    await source.must('remove', '--person', 'gus-1', '--yes');
    const { stdout: text, stderr } = await runOn(source.node, ['removals'], { adminAt });
    const file = join(await temporaryDirectory(), 'removals.jsonl');
    await writeFile(file, text);
    return { file, text, stderr };
  }

  it.each([
    ['has the key of the digests', ['--identify'], []],
    ['has no key yet, and the removal log is ignored', [], ['--ignore-ledger']],
  ])('if the backup %s', async (_, importWords, restoreWords) => {
    await importGus(source, 'gus-1', ...importWords);
    const { directory } = await source.backUp(repository);
    const { file, stderr } = await removeAndList();
    expect(stderr).toBe('');
    await using target = await restored(directory, '--removals', file, ...restoreWords);
    await expectKeptOut(target);
    await checkedRowsOf((await target.backUp(await temporaryDirectory())).directory);
  });

  it('if the backup is of format 1', async () => {
    await importGus(source, 'gus-1');
    const directory = join(repository, 'format-1');
    await backUpInFormat1(connectAdmin(source.node.controlAddress), directory);
    await using target = await restored(directory, '--removals', (await removeAndList()).file);
    await expectKeptOut(target);
  });

  it('if it is imported twice into a cluster with a key of its own, and it names no identifier', async () => {
    await importGus(source, 'gus-1', '--identify');
    await source.client.identifiers.block({ email: 'info@example.com' });
    await source.client.identify({ customerId: 'ida', email: 'ida@example.com' });
    const { file, text } = await removeAndList();
    expect(text).not.toMatch(/gus-1|"ida"|example/);
    await using target = await BackedUpNode.start({ trackingListen: '127.0.0.1:0' });
    await target.client.identify({ customerId: 'jon', email: 'jon@example.com' });
    await target.must('import', file);
    const stored = (await target.must('export')).stdout;
    await target.must('import', file);
    expect((await target.must('export')).stdout).toBe(stored);
    // A node looks for new keys once a second.
    await expect
      .poll(() => target.client.identify({ email }, { passive: true, dryRun: true }))
      .toMatchObject({ status: 'suppressed' });
    await expectKeptOut(target);
  });

  it('or the restore warns, if an earlier release has written it without suppressions', async () => {
    await importGus(source, 'gus-1');
    const { directory } = await source.backUp(repository);
    const { file, text } = await removeAndList();
    const lines = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const checksum = createHash('sha256').update(
      lines.map(({ removed }) => JSON.stringify(removed)).join(''),
    );
    lines.at(-1).end = { count: lines.length, checksum: checksum.digest('hex') };
    await writeFile(file, lines.map((line) => JSON.stringify(line)).join('\n'));
    await using target = await BackedUpNode.start();
    expect((await target.must('restore', directory, '--removals', file)).stderr).toContain(
      'may lack suppressions',
    );
    expect(await target.client.get('gus-1')).toMatchObject({ status: 'removed' });
  });
});
