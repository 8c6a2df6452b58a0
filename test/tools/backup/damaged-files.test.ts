import { readFile, rm, writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type BackupRow, packRows } from '../../../src/partition/backup/backup-rows.js';
import { spoolBackup } from '../../../src/tools/backup/files/spool.js';
import { HISTORY_FORMAT, manifestText } from '../../../src/tools/backup/format/manifest.js';
import { checkPart, readCheckpoints } from '../../../src/tools/backup/format/read-part.js';
import { encodeRecord } from '../../../src/tools/backup/format/records.js';
import { openChain } from '../../../src/tools/backup/repository/repository.js';
import { verifyBackup } from '../../../src/tools/backup/verify/verify-backup.js';
import { collect } from '../../support/collect.js';
import { checkedRowsOf } from '../../support/node-backups.js';
import {
  changeManifest,
  fileOf,
  RUNNING,
  recordsOf,
  replaceChunk,
  smallRepository,
} from './small-repository.js';

async function aBackup(format?: number) {
  const { order, backUp } = await smallRepository(format);
  await order('ana');
  const backup = await backUp();
  return { backup, part: backup.manifest.parts[0]!, records: await recordsOf(backup) };
}

const damage = (text: string) => ({ code: 'STORAGE_DAMAGED', message: expect.stringContaining(text) });

describe('a part', () => {
  it.each<[string, (records: Buffer[]) => Buffer[], string]>([
    ['is empty', () => [], 'is incomplete'],
    ['lacks its first record', (records) => records.slice(1), 'is incomplete'],
    ['lacks its last record', (records) => records.slice(0, -1), 'is incomplete'],
    ['ends in a header', ([begin]) => [begin!, Buffer.alloc(3)], 'was cut short'],
    ['has an impossible length', ([begin]) => [begin!, Buffer.alloc(20, 5)], 'is damaged'],
  ])('is refused if it %s', async (_, change, text) => {
    const { backup, part, records } = await aBackup();
    await writeFile(fileOf(backup), change(records));
    await expect(checkPart(backup, part)).rejects.toMatchObject(damage(text));
  });

  it('is refused if its views and consumers have no end', async () => {
    const { backup, part, records } = await aBackup();
    await writeFile(fileOf(backup), records.slice(0, -1));
    await expect(collect(readCheckpoints(backup, part))).rejects.toMatchObject(damage('is incomplete'));
  });

  it('of format 1 is whole without views and consumers', async () => {
    const { backup, part } = await aBackup(HISTORY_FORMAT);
    expect(await collect(readCheckpoints(backup, part))).toEqual([]);
  });

  it.each<[string, (rows: BackupRow[]) => BackupRow[], string]>([
    ['are out of order', (rows) => rows.toReversed(), 'has a row in the wrong place'],
    ['are repeated', (rows) => [rows[0]!, ...rows], 'has a row in the wrong place'],
    [
      'are missing',
      (rows) => rows.filter(({ kind }) => kind !== 'commit'),
      'has 0 events, and the manifest says 1',
    ],
  ])('with valid checksums fails the verification if rows %s', async (_, change, text) => {
    const { backup } = await aBackup();
    const changed = await replaceChunk(backup, [packRows(change(await checkedRowsOf(backup.directory)))]);
    await expect(verifyBackup(changed, () => {})).rejects.toMatchObject(damage(text));
  });
});

it('a backup that continues itself is refused', async () => {
  const { backup } = await aBackup();
  const circular = await changeManifest(backup, { since: { id: backup.manifest.id, directory: '.' } });
  await expect(openChain(circular)).rejects.toMatchObject(damage('continues itself'));
});

describe('a streamed backup', () => {
  const spool = (records: Iterable<Buffer>, stopped = RUNNING) => {
    const terminal = { stdin: Readable.from(records) };
    return spoolBackup('-', { terminal, stopped } as unknown as Parameters<typeof spoolBackup>[1]);
  };

  it.each([
    ['before its first part', 0],
    ['within a part', 2],
    ['after a part', undefined],
  ])('is refused if it ends %s', async (_, count) => {
    const { records } = await aBackup();
    await expect(spool(records.slice(0, count))).rejects.toMatchObject(damage('ends before its manifest'));
  });

  it('is whole after attempts that broke off before and within a part', async () => {
    const { backup, records } = await aBackup();
    const forget = encodeRecord('forget', Buffer.alloc(0));
    const manifest = encodeRecord('manifest', Buffer.from(manifestText(backup.manifest)));
    const directory = await spool([forget, records[0]!, forget, ...records, manifest]);
    onTestFinished(() => rm(directory, { recursive: true }));
    expect(await readFile(fileOf({ ...backup, directory }))).toEqual(Buffer.concat(records));
  });

  it('is not reported as damaged when the command is stopped', async () => {
    const stop = new AbortController();
    function* input() {
      yield Buffer.alloc(1);
      stop.abort();
    }
    await expect(spool(input(), stop.signal)).rejects.toMatchObject({
      code: 'CANCELLED',
      message: 'stopped while reading the backup',
    });
  });
});
