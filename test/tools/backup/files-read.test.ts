/** A repository can be large and remote, so a command opens only the files that it needs. */
import { basename, join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { customerHash } from '../../../src/core/hash.js';
import { diskStore } from '../../../src/tools/backup/files/disk-store.js';
import { HISTORY_FORMAT, isPartFile, ROW_FORMAT } from '../../../src/tools/backup/format/manifest.js';
import { readRows } from '../../../src/tools/backup/format/read-part.js';
import { mergedHistories, partOf } from '../../../src/tools/backup/merge/merged-histories.js';
import { mergedRows } from '../../../src/tools/backup/merge/merged-rows.js';
import { recordRemovals } from '../../../src/tools/backup/removals/removal-logs.js';
import { removalsToApply } from '../../../src/tools/backup/removals/removals-to-apply.js';
import { chainIn, openBackup, readRepository } from '../../../src/tools/backup/repository/repository.js';
import { streamedBackupsIn } from '../../../src/tools/backup/scrub/orphaned-files.js';
import { collect } from '../../support/collect.js';
import { RUNNING, smallRepository } from './small-repository.js';

const HASH = customerHash('', 'ana');

async function pathsOf(
  name: 'open' | 'readText' | 'create',
  work: () => Promise<unknown>,
): Promise<string[]> {
  using spy = vi.spyOn(diskStore, name);
  await work();
  return [...new Set(spy.mock.calls.map(([path]) => path))];
}

async function partsOpenedBy(work: () => Promise<unknown>): Promise<string[]> {
  return (await pathsOf('open', work)).filter((path) => isPartFile(basename(path)));
}

async function withAna(format = ROW_FORMAT) {
  const repository = await smallRepository(format, 2);
  await repository.order('ana');
  const backup = await repository.backUp();
  return { ...repository, backup, file: join(backup.directory, partOf(backup, HASH).file) };
}

describe.each([HISTORY_FORMAT, ROW_FORMAT])('in format %i', (format) => {
  it('one customer is read from one part', async () => {
    const { backup, file } = await withAna(format);
    const merged = format === ROW_FORMAT ? mergedRows : mergedHistories;
    expect(
      await partsOpenedBy(() =>
        collect<unknown>(merged({ chain: [backup], window: { first: HASH, last: HASH } })),
      ),
    ).toEqual([file]);
  });

  it('a scrub reads the customers of one part for one removal', async () => {
    const { backup, file, remove, backUp, scrub } = await withAna(format);
    await remove('ana');
    await backUp();
    using open = vi.spyOn(diskStore, 'open');
    await scrub();
    const read = open.mock.calls.filter(([path, offset]) => isPartFile(basename(path)) && offset === 0);
    expect(new Set(read.map(([path]) => path))).toEqual(new Set([file]));
    expect(partOf(await openBackup(backup.directory), HASH).events).toBe(0);
  });
});

it.each([
  [0, 1],
  [2 ** 32 - 1, 0],
])('a chunk is not unpacked for the hash %i outside it', async (hash, at) => {
  const { order, backUp } = await withAna();
  for (const id of ['ben', 'cem', 'dan']) await order(id);
  const backup = await backUp();
  const part = backup.manifest.parts[at]!;
  expect(part.events).toBeGreaterThan(0);
  expect(await collect(readRows(backup, part, { first: hash, last: hash }))).toEqual([]);
});

it('a restore without later removals does not search the backup for removals', async () => {
  const { backup } = await withAna();
  const opened = await partsOpenedBy(async () => {
    const removals = await removalsToApply({ chain: [backup], signal: RUNNING });
    await removals.close();
    expect(removals).toMatchObject({ read: undefined, digest: null });
  });
  expect(opened).toEqual([]);
});

it('a removal log that is up to date is not written again', async () => {
  const { backup, backUp } = await withAna();
  await backUp();
  const created = await pathsOf('create', () =>
    recordRemovals(backup, { isInRepository: true, signal: RUNNING, onWarning() {} }),
  );
  expect(created.filter((path) => path.endsWith('.ledger'))).toEqual([]);
});

it('a chain is found without reading the manifests of its repository again', async () => {
  const { location, backup, backUp } = await withAna();
  const last = await backUp(backup);
  const repository = await readRepository(location);
  expect(await pathsOf('readText', () => chainIn(repository, last))).toEqual([]);
});

it('the search for streamed backups opens neither directories nor removal logs', async () => {
  const { location, backUp } = await withAna();
  await backUp();
  expect(await pathsOf('open', () => streamedBackupsIn(location))).toEqual([]);
});
