import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { diskStore } from '../../../src/tools/backup/files/disk-store.js';
import { Lock, withLock } from '../../../src/tools/backup/files/lock.js';
import { type Backup, MANIFEST_FILE } from '../../../src/tools/backup/format/manifest.js';
import { recordRemovals } from '../../../src/tools/backup/removals/removal-logs.js';
import { removalsIn } from '../../../src/tools/backup/removals/tombstones.js';
import { checkChain } from '../../../src/tools/backup/repository/check-chain.js';
import { checkFits, checkNotTakenOver } from '../../../src/tools/backup/repository/check-scrubbed-chain.js';
import { Lineage } from '../../../src/tools/backup/repository/cluster-lineage.js';
import { declareSuccessor } from '../../../src/tools/backup/repository/declare-successor.js';
import {
  type DeletionContext,
  deleteOld,
  deleteUnfinished,
} from '../../../src/tools/backup/repository/delete-old.js';
import { listBackups } from '../../../src/tools/backup/repository/list-backups.js';
import {
  openChain,
  type Repository,
  readRepository,
} from '../../../src/tools/backup/repository/repository.js';
import { scheduledBackupName } from '../../../src/tools/backup/repository/scheduled-backup-name.js';
import { writeSuccession } from '../../../src/tools/backup/repository/succession-file.js';
import { collect } from '../../support/collect.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { changeManifest, failDisk, RUNNING, STOPPED, smallRepository } from './small-repository.js';

afterEach(() => void vi.restoreAllMocks());

const lockOf = (directory: string) =>
  ({ directory, kind: 'repository', command: 'test', signal: RUNNING }) as const;

describe('a lock', () => {
  const RIVAL = '.lock-repository-00000000-0000-0000-0000-000000000000';

  it('is refused in a store whose listings lag', async () => {
    vi.spyOn(diskStore, 'list').mockResolvedValue([]);
    await expect(Lock.take(lockOf(await temporaryDirectory()))).rejects.toThrow('consistent listings');
  });

  it('waits for a holder whose file it may not read', async () => {
    const directory = await temporaryDirectory();
    await writeFile(join(directory, RIVAL), '');
    failDisk('readText', RIVAL, 'PERMISSION_DENIED');
    // The pauses between attempts are random.
    vi.spyOn(Math, 'random').mockReturnValue(0);
    const onWait = vi.fn(() => rm(join(directory, RIVAL)));
    await withLock({ ...lockOf(directory), onWait }, async () => {});
    expect(onWait.mock.calls).toEqual([[`${directory} is in use by another process: waiting for it`]]);
  });

  it('passes an expired file that it may not delete', async () => {
    const directory = await temporaryDirectory();
    await writeFile(join(directory, RIVAL), '');
    await utimes(join(directory, RIVAL), 1, 1);
    failDisk('deleteFile', RIVAL, 'INVALID_ARGUMENT');
    expect(await withLock(lockOf(directory), async () => 'held')).toBe('held');
  });
});

describe('the deletion of old backups', () => {
  const cleanUp = (repository: Repository, signal = RUNNING) =>
    withLock(lockOf(repository.location), async (lock) => {
      const ownerId = repository.backups[0]?.manifest.clusterId ?? '';
      const context: DeletionContext = {
        repository,
        ownerId,
        lock,
        signal,
        note: async () => {},
        unrestorable: new Set(),
      };
      await deleteUnfinished(context);
      await deleteOld(context, Number.POSITIVE_INFINITY);
    });

  it('keeps a backup that was continued after the repository was read', async () => {
    const { location, backUp } = await smallRepository();
    const backups = [await backUp(), await backUp(), await backUp()];
    const repository = await readRepository(location);
    await backUp(backups[1]);
    await cleanUp(repository);
    expect(backups.map(({ directory }) => existsSync(directory))).toEqual([false, true, true]);
  });

  it('keeps unfinished directories that are recent, in use, or named by the user', async () => {
    const location = await temporaryDirectory();
    const kept = [scheduledBackupName(1), scheduledBackupName(Date.now()), 'mine'];
    for (const name of [scheduledBackupName(0), ...kept]) await mkdir(join(location, name));
    await writeFile(join(location, kept[0]!, 'just-copied'), '');
    await cleanUp(await readRepository(location));
    expect((await readdir(location)).sort()).toEqual(kept);
  });

  it('ends when it is stopped, or when the store fails', async () => {
    const location = await temporaryDirectory();
    await mkdir(join(location, scheduledBackupName(0)));
    const repository = await readRepository(location);
    await expect(cleanUp(repository, STOPPED)).rejects.toMatchObject({ code: 'CANCELLED' });
    failDisk('create', '.lock-write', 'STORAGE_FAILED');
    await expect(cleanUp(repository)).rejects.toThrow('create has failed');
    expect(await readdir(location)).toEqual([scheduledBackupName(0)]);
  });
});

describe('a chain', () => {
  it.each(['INVALID_ARGUMENT', 'PERMISSION_DENIED', 'STORAGE_FULL'] as const)(
    'is continued if its base refuses a lock with %s',
    async (code) => {
      const { backUp } = await smallRepository();
      const base = await backUp();
      failDisk('create', base.directory, code);
      expect((await backUp(base)).manifest.since?.id).toBe(base.manifest.id);
    },
  );

  it('is not continued while an outage hides whether it has a successor', async () => {
    const base = await (await smallRepository()).backUp();
    failDisk('readText', '.successor-of', 'STORAGE_FAILED');
    await expect(checkNotTakenOver([base])).rejects.toThrow('readText has failed');
  });

  async function scrubbedChain() {
    const { order, remove, backUp, scrub } = await smallRepository();
    await order('ana');
    const base = await backUp();
    await remove('ana');
    const { directory } = await backUp(base);
    await scrub();
    return (await openChain(directory)) as [Backup, Backup];
  }

  it('is not taken for damaged when an outage interrupts its check after a scrub', async () => {
    const [base, last] = await scrubbedChain();
    failDisk('open', base.directory, 'STORAGE_FAILED');
    await expect(checkFits([base], last, RUNNING)).rejects.toThrow('open has failed');
  });

  it('of an earlier release is whole after a scrub by its own cluster', async () => {
    const [, last] = await scrubbedChain();
    await changeManifest(last, { since: { ...last.manifest.since!, isChecked: undefined } });
    expect(await listBackups(last.directory, RUNNING)).toMatchObject([{ state: 'whole' }]);
  });
});

describe('a succession', () => {
  it('can be declared again', async () => {
    const { location, backUp } = await smallRepository();
    const { clusterId } = (await backUp()).manifest;
    const declare = async () => declareSuccessor(await readRepository(location), 'next', clusterId);
    expect([await declare(), await declare()]).toEqual([clusterId, undefined]);
  });

  it('does not count if its file is deleted after the listing', async () => {
    const location = await temporaryDirectory();
    await writeSuccession(location, 'first', { successorId: 'next', backedUpAtMs: 1 });
    vi.spyOn(diskStore, 'readText').mockResolvedValue(undefined);
    expect((await Lineage.read({ location, backups: [] })).owns('next', 'first')).toBe(false);
  });
});

it('a directory with parts and no manifest is listed as unfinished', async () => {
  const { directory } = await (await smallRepository()).backUp();
  await rm(join(directory, MANIFEST_FILE));
  expect(await listBackups(directory, RUNNING)).toMatchObject([{ directory, state: 'unfinished' }]);
});

it('a backup whose parent directory may not be listed gets no removal log and no warning', async () => {
  const { location, backUp } = await smallRepository();
  const [backup, onWarning] = [await backUp(), vi.fn()];
  failDisk('list', location, 'PERMISSION_DENIED');
  await recordRemovals(backup, { isInRepository: false, signal: RUNNING, onWarning });
  expect(onWarning).not.toHaveBeenCalled();
  expect(await readdir(location)).toHaveLength(1);
});

it.each<[string, (backup: Backup) => Promise<unknown>]>([
  ['check a chain', (backup) => checkChain([backup], STOPPED)],
  ['read removals', (backup) => collect(removalsIn(backup, STOPPED))],
  [
    'update the removal log',
    (backup) => recordRemovals(backup, { isInRepository: true, signal: STOPPED, onWarning() {} }),
  ],
])('a stopped command does not %s', async (_, work) => {
  const { order, backUp } = await smallRepository();
  await order('ana');
  await expect(work(await backUp())).rejects.toMatchObject({ code: 'CANCELLED' });
});
