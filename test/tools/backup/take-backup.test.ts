import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { AdminClient } from '../../../src/client/admin-types.js';
import { ByteRate } from '../../../src/tools/backup/bandwidth-limit.js';
import { ROW_FORMAT } from '../../../src/tools/backup/format/manifest.js';
import { readRepository } from '../../../src/tools/backup/repository/repository.js';
import { DirectoryTarget } from '../../../src/tools/backup/take/backup-target.js';
import { ClusterSnapshot } from '../../../src/tools/backup/take/cluster-snapshot.js';
import { takeBackup } from '../../../src/tools/backup/take/take-backup.js';
import { run } from '../../support/command-line.js';
import { runBackup } from '../../support/node-backups.js';
import { changeManifest, failDisk, smallRepository } from './small-repository.js';

it.each<[string, (admin: AdminClient) => Partial<AdminClient>]>([
  ['a part has no summary', ({ backups }) => ({ backups: { ...backups, async *read() {} } })],
  [
    'a moment begins at another hash',
    ({ backups }) => ({
      backups: { ...backups, begin: (request) => backups.begin({ ...request, fromHash: 2 ** 31 }) },
    }),
  ],
])('a backup keeps nothing and waits for another attempt if %s', async (_, faultsOf) => {
  const { location, admin } = await smallRepository(ROW_FORMAT, 2);
  const target = await DirectoryTarget.create(location);
  onTestFinished(() => target.discard());
  const stop = new AbortController();
  const keep = vi.spyOn(target, 'keep');
  vi.spyOn(target, 'forget').mockImplementationOnce(async () => stop.abort());
  const taking = takeBackup({
    admin: { ...admin, ...faultsOf(admin) },
    target,
    rate: new ByteRate(Number.POSITIVE_INFINITY),
    callOptions: { signal: stop.signal },
    onProgress() {},
    async onNote() {},
  });
  await expect(taking).rejects.toThrow('stopped while waiting');
  expect(keep).not.toHaveBeenCalled();
});

it('a backup from after a split is not continued by a copy of the data from before it', async () => {
  const { location, node, admin } = await smallRepository();
  const { clusterId } = await admin.listMembers();
  const base = await changeManifest(await (await smallRepository(ROW_FORMAT, 2)).backUp(), { clusterId });
  const { exitCode, stderr } = await runBackup(node, [join(location, 'next'), '--since', base.directory]);
  expect(stderr.replace(/\s+/g, ' ')).toContain('its history is another one');
  expect(exitCode).not.toBe(0);
});

it('a moment is kept open during a pause, but not while the backup is stuck', async () => {
  const { admin } = await smallRepository();
  const { clusterId } = await admin.listMembers();
  const keep = vi.spyOn(admin.backups, 'keep');
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const moment = await ClusterSnapshot.open(admin.backups, { clusterId, fromHash: 0 }, {});
  vi.advanceTimersByTime(60_000);
  expect(keep).toHaveBeenCalledTimes(1);
  await moment.keepDuring(Promise.resolve().then(() => void vi.advanceTimersByTime(60_000)));
  expect(keep).toHaveBeenCalledTimes(5);
  await moment.close();
});

it('--every begins a new chain after damage that only --keep has found', async () => {
  const { location, admin, backUp } = await smallRepository();
  for (const year of [2020, 2021])
    await changeManifest(await backUp(), { startedAt: `${year}-01-01T00:00:00.000Z` });
  const stop = new AbortController();
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const newest = async () => (await readRepository(location)).backups.at(-1)!;
  const areIncremental: boolean[] = [];
  let damage: { mockRestore(): void } | undefined;
  // A round begins with the first call, and makes the second between its backup and --keep.
  const hooks: Partial<AdminClient> = {
    listPartitions() {
      damage?.mockRestore();
      return admin.listPartitions();
    },
    async recordBackup() {
      const { directory, manifest } = await newest();
      if (areIncremental.push(manifest.since !== undefined) === 2) stop.abort();
      else damage = failDisk('open', directory, 'STORAGE_DAMAGED');
      vi.setSystemTime(Date.now() + 1000);
    },
  };
  const { stderr } = await run(['backup', location, '--every', '1s', '--keep', '1d'], {
    adminAt: () => ({ ...admin, ...hooks }),
    interrupted: stop.signal,
  });
  expect(areIncremental, stderr).toEqual([true, false]);
});
