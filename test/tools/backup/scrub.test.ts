import { existsSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { encodeHistories } from '../../../src/client/calls/encoded-histories.js';
import { packRows } from '../../../src/partition/backup/backup-rows.js';
import { withLock } from '../../../src/tools/backup/files/lock.js';
import { type Backup, HISTORY_FORMAT, MANIFEST_FILE } from '../../../src/tools/backup/format/manifest.js';
import { readPart } from '../../../src/tools/backup/format/read-part.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import {
  deleteOrphanedFiles,
  deleteUnfinished,
  type WithWriteLock,
} from '../../../src/tools/backup/scrub/orphaned-files.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { checkedRowsOf } from '../../support/node-backups.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, aWrite } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith } from '../../support/unpacked-backups.js';
import { failDisk, fileOf, RUNNING, replaceChunk, smallRepository } from './small-repository.js';

const ANA = 'ana@example.com';

async function historiesOf({ directory }: Backup) {
  const backup = await openBackup(directory);
  return (await collect(readPart(backup, backup.manifest.parts[0]!))).flat();
}

it.each([
  ['a directory without backups', '.', 'has no backups'],
  ['a file', 'file', 'is a single file'],
])('a scrub refuses %s', async (_, name, message) => {
  const location = await temporaryDirectory();
  await writeFile(join(location, 'file'), '');
  const { exitCode, stderr } = await run(['backup', 'scrub', join(location, name), '--removed-before', '0s']);
  expect(stderr.replace(/\s+/g, ' ')).toContain(message);
  expect(exitCode).not.toBe(0);
});

it('a scrub ends at an outage, and blames no backup', async () => {
  const { order, remove, backUp, scrub } = await smallRepository();
  await order(ANA);
  const backup = await backUp();
  await remove(ANA);
  await backUp();
  failDisk('create', backup.directory, 'STORAGE_FAILED');
  await expect(scrub()).rejects.toThrow('create has failed');
});

describe('a scrub erases a customer', () => {
  it('whose events fill whole chunks', async () => {
    const { location, order, remove, backUp, scrub } = await smallRepository();
    await order(ANA);
    const backup = await backUp();
    await replaceChunk(
      backup,
      (await checkedRowsOf(backup.directory)).map((row) => packRows([row])),
    );
    await remove(ANA);
    await backUp();
    await scrub();
    expect(await filesWith(location, ANA)).toEqual([]);
    expect(await checkedRowsOf(backup.directory)).toMatchObject([
      { kind: 'tombstone' },
      { kind: 'appendId' },
    ]);
  });

  it('whose values fill whole chunks of format 1', async () => {
    const { location, node, remove, backUp, scrub } = await smallRepository(HISTORY_FORMAT);
    await node.store.write(
      aWrite(ANA, [
        { name: 'cart', value: 1 },
        { name: 'code', value: 2 },
      ]),
      anyCall,
    );
    const backup = await backUp();
    const chunks = (await historiesOf(backup)).flatMap(({ values = [], ...history }) =>
      values.map((value) => encodeHistories([{ ...history, values: [value] }])),
    );
    await replaceChunk(backup, chunks);
    await remove(ANA);
    await backUp();
    expect(await filesWith(location, ANA)).toHaveLength(1);
    await scrub();
    expect(await filesWith(location, ANA)).toEqual([]);
  });

  it('from an earlier removal of format 1, and keeps its append ids', async () => {
    const { location, node, order, remove, backUp, scrub } = await smallRepository(HISTORY_FORMAT);
    await order(ANA);
    await node.store.append(anAppend(ANA, [anEvent('seen', {})], { aggregateType: 'visits' }), anyCall);
    await remove(ANA, 'visits');
    const backup = await backUp();
    await remove(ANA);
    await backUp();
    await scrub();
    expect(await filesWith(location, ANA)).toEqual([]);
    expect((await historiesOf(backup)).flatMap(({ removedAppends }) => removedAppends)).toHaveLength(2);
  });
});

describe('a directory without a manifest stays', () => {
  const withWriteLock: WithWriteLock = (directory, work) =>
    withLock({ directory, kind: 'write', command: 'test', signal: RUNNING }, work);

  it('if it has no parts', async () => {
    const directory = join(await temporaryDirectory(), 'notes');
    await mkdir(directory);
    expect(await deleteUnfinished(directory, Number.POSITIVE_INFINITY, withWriteLock)).toBe('none');
    expect(existsSync(directory)).toBe(true);
  });

  it('if it may be a copy that is under way', async () => {
    const backup = await (await smallRepository()).backUp();
    const { directory } = backup;
    await rm(join(directory, MANIFEST_FILE));
    expect(await deleteUnfinished(directory, 0, withWriteLock)).toBe('recent');
    await withWriteLock(directory, (lock) => deleteOrphanedFiles(directory, lock));
    expect(existsSync(fileOf(backup))).toBe(true);
  });

  it('if its backup is finished while the scrub waits for the lock', async () => {
    const backup = await (await smallRepository()).backUp();
    const manifest = join(backup.directory, MANIFEST_FILE);
    await rename(manifest, `${manifest}.1.draft`);
    const outcome = await deleteUnfinished(
      backup.directory,
      Number.POSITIVE_INFINITY,
      async (directory, work) => {
        await rename(`${manifest}.1.draft`, manifest);
        return await withWriteLock(directory, work);
      },
    );
    expect([outcome, existsSync(fileOf(backup))]).toEqual(['none', true]);
  });
});
