import { spawnSync } from 'node:child_process';
import { mkdir, readdir, readFile, rename, rm, truncate, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import type { RunningNode } from '../../../src/embedded.js';
import { diskStore } from '../../../src/tools/backup/files/disk-store.js';
import { Lock, type LockKind } from '../../../src/tools/backup/files/lock.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { DirectoryTarget } from '../../../src/tools/backup/take/backup-target.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { backUpDaysAgo, backupsIn, runOn, runOneRound } from '../../support/backup-repository.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { succeed } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const PART = 'range-00000000.backup';

let shop: RunningNode;
let empty: RunningNode;
let repository: string;
beforeAll(async () => {
  [shop, empty] = await Promise.all([startRealNode({ partitions: 2 }), startRealNode({ partitions: 1 })]);
  for (const id of ['ana', 'ben', 'cy', 'di']) await runOn(shop, ['append', id, 'tagged', '{"tag":"new"}']);
});
afterAll(() => Promise.all([shop.stop(), empty.stop()]));
beforeEach(async () => {
  repository = await temporaryDirectory();
  return () => vi.restoreAllMocks();
});

/** Makes backups that continue each other. */
async function aChain(...daysAgo: number[]): Promise<[string, string, string, ...string[]]> {
  const chain: string[] = [];
  for (const days of daysAgo) chain.push(await backUpDaysAgo(shop, repository, days, chain.at(-1)));
  return chain as [string, string, string];
}

async function flipByte(file: string): Promise<void> {
  const bytes = await readFile(file);
  bytes[bytes.length >> 1]! ^= 1;
  await writeFile(file, bytes);
}

const expectRestorable = async (directory: string) =>
  expect(await run(['backup', 'verify', directory])).toMatchObject({ exitCode: 0 });

const DAMAGES: [string, (backup: string) => Promise<void>, string][] = [
  ['is deleted', (backup) => rm(backup, { recursive: true }), 'which is missing'],
  ['lacks a part', (backup) => rm(join(backup, PART)), `${PART} is missing`],
  ['has a short part', (backup) => truncate(join(backup, PART), 20), 'has 20 bytes'],
  ['has a changed byte', (backup) => flipByte(join(backup, PART)), `${PART} is damaged`],
  ['has an empty manifest', (backup) => truncate(join(backup, 'manifest.json')), 'manifest.json is damaged'],
];

describe('a chain whose first backup', () => {
  it.each(DAMAGES)('%s is not continued', async (_, damage, cause) => {
    const [first, , last] = await aChain(3, 2, 1);
    await damage(first);
    const refused = await runOn(shop, ['backup', join(repository, 'next'), '--since', last]);
    expect(refused).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(refused.stderr).toContain(cause);
    expect(refused.stderr).toContain('Make a full backup, without --since');
    expect(await readdir(repository)).not.toContain('next');

    const { made, stderr } = await runOneRound(shop, repository);
    expect(stderr).toContain(cause);
    expect(stderr).toContain('Making a full backup');
    expect((await openBackup(made)).manifest.since).toBeUndefined();
    await expectRestorable(made);
  });

  it('is deleted while a backup continues it fails that backup', async () => {
    const [first, last] = await aChain(2, 1);
    const { create } = diskStore;
    vi.spyOn(diskStore, 'create').mockImplementation(async (file) => {
      if (file.endsWith(PART)) await rm(first, { recursive: true });
      return await create(file);
    });
    const result = await runOn(shop, ['backup', join(repository, 'next'), '--since', last]);
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(await backupsIn(repository)).toEqual([last]);
  });
});

describe('--keep', () => {
  it('deletes old backups, unless a later one needs them', async () => {
    await aChain(12, 11);
    const needed = await aChain(9, 8, 6);
    const { made, stderr } = await runOneRound(shop, repository, '--keep', '7d');
    expect(stderr).toBe('interrupted\n');
    expect(await backupsIn(repository)).toEqual([...needed, made]);
    expect((await readdir(repository)).filter((name) => /^\d/.test(name))).toHaveLength(4);
  });

  it("deletes and scrubs nothing early if the command's machine has a date in the future", async () => {
    await runOn(shop, ['append', 'eve', 'tagged', '{"tag":"new"}']);
    const recent = [...(await aChain(3)), ...(await aChain(2))];
    const manifests = () => Promise.all(recent.map(async (backup) => (await openBackup(backup)).manifest));
    const before = await manifests();
    expect(await runOn(shop, ['remove', 'eve', '--yes'])).toMatchObject({ exitCode: 0 });
    const wrongDate = join(import.meta.dirname, '../../support/wrong-date.mjs');
    await succeed(
      [
        'backup',
        repository,
        '--once',
        '--keep',
        '7d',
        '--scrub-after',
        '7d',
        '--control',
        shop.controlAddress,
      ],
      ['env', `NODE_OPTIONS=--import=${wrongDate}`, `WRONG_DATE_FILE=${repository}`],
    );
    expect(await backupsIn(repository)).toEqual([...recent, expect.any(String)]);
    expect(await manifests()).toEqual(before);
  });

  it('keeps the last chain of a cluster that was replaced by an empty one, and says so', async () => {
    await aChain(12, 11);
    const last = await aChain(10, 9);
    const { made, stderr } = await runOneRound(
      empty,
      repository,
      '--keep',
      '1s',
      '--successor-of',
      shop.clusterId,
    );
    expect(stderr).toMatch(/WARNING: the cluster is another one than before.*restore that backup/);
    expect(await backupsIn(repository)).toEqual([...last, made]);
    await expectRestorable(last[1]);
    // The newest backup is the empty one, which nobody wants to restore.
    const advice = (await run(['restore', repository])).stderr;
    expect(advice).toContain('3 backups of 2 clusters');
    expect(advice).not.toContain(made);
  });

  it('does not warn of a cluster that was restored from the previous one', async () => {
    const [last] = await aChain(10);
    const restored = await startRealNode({ partitions: 1 });
    onTestFinished(() => restored.stop());
    await runOn(restored, ['restore', last]);
    const { made, stderr } = await runOneRound(restored, repository, '--keep', '1s');
    expect(stderr).toContain('was restored from');
    expect(stderr).not.toContain('WARNING');
    expect(await backupsIn(repository)).toEqual([last, made]);
  });

  it.each(DAMAGES.slice(0, -1))('keeps an older chain if the base of the last one %s', async (_, damage) => {
    await aChain(14);
    const good = await aChain(12, 11);
    const [first, last] = await aChain(10, 9);
    await damage(first);
    const { stderr } = await runOneRound(empty, repository, '--keep', '1s', '--successor-of', shop.clusterId);
    expect(stderr).toContain(`${last} cannot be restored`);
    expect((await backupsIn(repository)).slice(0, 2)).toEqual(good);
    await expectRestorable(good[1]);
  });

  it('deletes nothing while a manifest cannot be read', async () => {
    const [base, later] = await aChain(12, 11);
    await aChain(10);
    await writeFile(join(later, 'manifest.json'), '{"format":99}');
    const { stderr } = await runOneRound(shop, repository, '--keep', '1s');
    expect(stderr).toContain(`old backups stay, because ${later} may need them`);
    await expectRestorable(base);
  });

  it('keeps the base of a backup with a name of its own, and one that is being continued', async () => {
    const [base] = await aChain(14);
    await runOn(shop, ['backup', join(repository, 'before-upgrade'), '--since', base]);
    const continued = await aChain(12, 11);
    const [last] = await aChain(10);
    const target = await DirectoryTarget.create(await temporaryDirectory(), {
      base: await openBackup(continued[1]),
    });
    const { made, stderr } = await runOneRound(shop, repository, '--keep', '1s').finally(() =>
      target.discard(),
    );
    expect(stderr).toContain(`${continued[1]} stays for now`);
    expect(await backupsIn(repository)).toEqual([
      base,
      ...continued,
      last,
      join(repository, 'before-upgrade'),
      made,
    ]);
  });

  it('leaves whole chains when it breaks off', async () => {
    const [first, second, third] = await aChain(13, 12, 11);
    await aChain(10);
    const { deleteFile } = diskStore;
    vi.spyOn(diskStore, 'deleteFile').mockImplementation(async (file) => {
      if (file === join(second, PART)) throw new RingfoldError('STORAGE_FAILED', 'the disk has failed');
      await deleteFile(file);
    });
    const { stderr } = await runOneRound(shop, repository, '--keep', '1s');
    expect(stderr).toContain('the disk has failed');
    expect(stderr).not.toContain('no backup');
    const left = await backupsIn(repository);
    expect([first, second, third].filter((backup) => left.includes(backup))).toEqual([first]);
    await expectRestorable(first);
  });
});

describe('two processes', () => {
  const signal = new AbortController().signal;
  const take = (directory: string, kind: LockKind) =>
    Lock.take({ directory, kind, command: 'a test', signal });

  /** Leaves a lock file as another process would. */
  async function leaveLock(directory: string, holder: object): Promise<string> {
    const lock = await take(directory, 'write');
    const file = join(directory, lock.name);
    const text = await readFile(file, 'utf8');
    await lock.release();
    await writeFile(file, JSON.stringify({ ...JSON.parse(text), ...holder }));
    return file;
  }

  it('into one directory leave one good backup, and one is refused', async () => {
    const directory = join(repository, 'one');
    const results = await Promise.all([shop, empty].map((node) => runOn(node, ['backup', directory])));
    const refused = results.filter(({ exitCode }) => exitCode !== 0);
    expect(refused).toHaveLength(1);
    expect(refused[0]!.stderr).toMatch(/is in use by `ringfold backup`|has a backup already/);
    await expectRestorable(directory);
  });

  it('the second names the first, and leaves its files alone', async () => {
    const first = await DirectoryTarget.create(repository);
    await first.begin(0);
    const files = await readdir(repository);
    const second = await runOn(shop, ['backup', repository]);
    expect(second.exitCode).toBe(EXIT.unavailable);
    expect(second.stderr).toContain(`is in use by \`ringfold backup\` (process ${process.pid} on `);
    expect(second.stderr).not.toContain('--data-dir');
    expect(await readdir(repository)).toEqual(files);
    await first.discard();
  });

  it('the lock of a killed one ends at once on its machine, and after a minute elsewhere', async () => {
    const [here, elsewhere] = [repository, await temporaryDirectory()];
    await leaveLock(here, { pid: spawnSync('true').pid });
    await writeFile(join(here, `${PART}.1.draft`), 'half a part');
    const renewedAt = new Date(Date.now() - 61_000);
    await utimes(await leaveLock(elsewhere, { pidSpace: 'another machine' }), renewedAt, renewedAt);
    for (const directory of [here, elsewhere]) {
      expect(await runOn(shop, ['backup', directory])).toMatchObject({ exitCode: 0 });
      expect((await readdir(directory)).filter((name) => /lock|draft/.test(name))).toEqual([]);
    }
  });

  it('one on another machine is respected while it renews its lock', async () => {
    const file = await leaveLock(repository, {
      pidSpace: 'another machine',
      host: 'far',
      pid: spawnSync('true').pid,
    });
    const renewal = setInterval(() => utimes(file, new Date(), new Date()).catch(() => undefined), 10);
    const result = await runOn(shop, ['backup', repository]).finally(() => clearInterval(renewal));
    expect(result.exitCode).toBe(EXIT.unavailable);
    expect(result.stderr).toContain(' on far, ');
  });

  it('one that has lost its lock neither finishes nor deletes what the other wrote', async () => {
    const slow = await DirectoryTarget.create(repository);
    await slow.begin(0);
    for (const name of await readdir(repository))
      if (name.startsWith('.lock')) await rm(join(repository, name));
    await runOn(shop, ['backup', repository]);
    await expect(slow.keep()).rejects.toThrow('was deleted or has expired');
    await slow.discard();
    await expectRestorable(repository);
  });

  it('with --every make one backup for an interval', async () => {
    const stop = new AbortController();
    const taken = vi.spyOn(Lock, 'take');
    const words = ['backup', repository, '--every', '1h'];
    const both = [1, 2].map(() => runOn(shop, words, { interrupted: stop.signal }));
    const rounds = () =>
      taken.mock.calls.filter(
        ([{ kind }], at) => kind === 'repository' && taken.mock.settledResults[at]?.type === 'fulfilled',
      );
    const hasEnded = async () =>
      rounds().length === 2 && !(await readdir(repository)).some((name) => name.startsWith('.lock'));
    await waitUntil(hasEnded, 'two rounds').finally(() => stop.abort());
    await Promise.all(both);
    expect(await backupsIn(repository)).toHaveLength(1);
  });
});

describe('ringfold backup --once', () => {
  it('continues the newest chain, deletes old ones, and exits', async () => {
    await aChain(9, 8);
    const [kept] = await aChain(1);
    for (const _ of [1, 2]) {
      const result = await runOn(shop, ['backup', repository, '--once', '--keep', '7d']);
      expect(result.exitCode, result.stderr).toBe(0);
    }
    const [first, second, third, ...more] = await backupsIn(repository);
    expect([first, more]).toEqual([kept, []]);
    const [base, newest] = await Promise.all([openBackup(second!), openBackup(third!)]);
    expect(newest.manifest.since?.id).toBe(base.manifest.id);
    await expectRestorable(third!);
  });

  it('makes a full backup if --keep finds damage in the chain that it has just continued', async () => {
    await aChain(9);
    const [first] = await aChain(2, 1);
    // The check before a backup misses this damage, as it may in a chain that is too large to read whole.
    const { create } = diskStore;
    let damage: Promise<void> | undefined;
    vi.spyOn(diskStore, 'create').mockImplementation(async (file) => {
      if (file.endsWith(PART)) damage ??= flipByte(join(first, PART));
      await damage;
      return await create(file);
    });
    const result = await runOn(shop, ['backup', repository, '--once', '--keep', '7d']);
    expect(result.stderr).toContain('cannot be restored');
    expect(result.exitCode).toBe(0);
    await expectRestorable((await backupsIn(repository)).at(-1)!);
  });

  it('fails if it has made no backup', async () => {
    vi.spyOn(DirectoryTarget, 'create').mockRejectedValue(
      new RingfoldError('STORAGE_FULL', 'the disk is full'),
    );
    const result = await runOn(shop, ['backup', repository, '--once', '--scrub-after', '7d']);
    expect(result.exitCode).toBe(EXIT.storage);
    expect(result.stderr).toContain('no backup: the disk is full');
  });
});

describe('ringfold backup list', () => {
  it('shows what each backup continues, and what is wrong with it', async () => {
    const [full, second] = await aChain(9, 8);
    const renamed = join(repository, 'monday');
    await rename(full, renamed);
    const [damaged, broken] = await aChain(7, 6);
    await rm(join(damaged, PART));
    const [garbled] = await aChain(5);
    await writeFile(join(garbled, 'manifest.json'), 'null');
    for (const name of ['photos', 'running']) await mkdir(join(repository, name));
    await writeFile(join(repository, 'running', PART), '');

    const { stdout } = await run(['backup', 'list', repository, '--json']);
    const { clusterId, startedAt } = (await openBackup(renamed)).manifest;
    expect(
      stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { directory: renamed, state: 'whole', clusterId, startedAt, incremental: false, events: 4 },
      { directory: second, state: 'whole', incremental: true, continues: 'monday', events: 0 },
      { directory: damaged, state: 'damaged', problem: `${join(damaged, PART)} is missing` },
      { directory: broken, state: 'broken', continues: basename(damaged) },
      { directory: garbled, state: 'damaged' },
      { directory: join(repository, 'running'), state: 'unfinished' },
    ]);
    const text = await run(['backup', 'list', repository]);
    expect(text.stdout).toMatch(/^monday +\S+Z +\w{8} +\(full\) +4 +[\d.]+ \w+ +whole$/m);
    expect(text.stderr).toContain(`${PART} is missing`);
    expect((await run(['backup', 'list', broken])).stdout).toMatch(/broken\n$/);
    const exitCodes = [repository, damaged, broken, second, join(repository, 'running')].map(
      async (location) => (await run(['backup', 'list', location])).exitCode,
    );
    expect(await Promise.all(exitCodes)).toEqual([EXIT.storage, EXIT.storage, EXIT.storage, 0, 0]);
  });

  it('tells an empty directory from a missing one', async () => {
    expect(await run(['backup', 'list', repository])).toMatchObject({
      exitCode: 0,
      stderr: `${repository} has no backups\n`,
    });
    expect(await run(['backup', 'list', join(repository, 'typo')])).toMatchObject({ exitCode: EXIT.invalid });
  });
});

it.each(['gs://backups/shop', 'https://s3.example.com/backups', 'S3://backups', 's3:/backups'])(
  '%s is not taken for a directory',
  async (location) => {
    for (const words of [[], ['--every', '1h']]) {
      const result = await runOn(shop, ['backup', location, ...words]);
      expect(result.exitCode).toBe(EXIT.invalid);
      expect(result.stderr).toContain('Name a directory or s3://bucket/prefix');
    }
  },
);
