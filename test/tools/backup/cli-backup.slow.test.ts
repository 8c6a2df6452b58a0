import { mkdir, readdir, rename, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CUSTOMER_STORE_SERVICE } from '../../../src/api/customer-store-service.js';
import { type AdminClient, connectAdmin } from '../../../src/client/index.js';
import type { SnapshotPiece } from '../../../src/core/cluster-admin.js';
import type { CustomerHistory } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../../src/core/feature-levels.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { HISTORY_FORMAT, type Manifest, manifestText } from '../../../src/tools/backup/format/manifest.js';
import { readRepository } from '../../../src/tools/backup/repository/repository.js';
import { parseHistoryLine } from '../../../src/tools/histories/history-lines.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { run } from '../../support/command-line.js';
import { FakeMembers } from '../../support/fake-members.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const backupsIn = async (directory: string) => (await readRepository(directory)).backups;

const histories = new Uint8Array(0);
const nothing = { histories, firstHash: 0, lastHash: 0, events: 0, values: 0, removals: 0 };

/** Starts an empty node with two partitions. `onPart` runs before each part of a backup is read. */
async function emptyNode(onPart: () => unknown = () => undefined): Promise<() => AdminClient> {
  const node = await startRealNode({ partitions: 2 });
  onTestFinished(() => node.stop());
  return () => {
    const admin = connectAdmin(node.controlAddress);
    const { read } = admin.backups;
    admin.backups.read = async function* (...given) {
      await onPart();
      yield* read(...given);
    };
    return admin;
  };
}

describe('ringfold backup', () => {
  it('leaves nothing behind when the target disappears', async () => {
    const directory = await temporaryDirectory();
    const path = join(directory, 'one');
    const adminAt = await emptyNode(() => rm(path, { recursive: true }));
    const result = await run(['backup', path], { adminAt });
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr).toContain('one');
    expect(result.stderr).toContain('there is no such');
    expect(await readdir(directory)).toEqual([]);
  });

  it('begins a partition anew when its node goes away, and gives up when that does not help', async () => {
    const directory = await temporaryDirectory();
    let failures = 1;
    let isBroken = false;
    const adminAt = await emptyNode(() => {
      if (isBroken) throw new RingfoldError('INTERNAL', 'for a test');
      if (failures-- > 0) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    });
    expect(await run(['backup', join(directory, 'one')], { adminAt })).toMatchObject({
      exitCode: 0,
    });
    isBroken = true;
    expect(await run(['backup', join(directory, 'two')], { adminAt })).toMatchObject({
      exitCode: EXIT.failed,
    });
    expect(await readdir(directory)).toEqual(['one']);
  });

  it.each([
    [['-', '--since', 'x'], 'need a directory'],
    [['x', '--since', 'y', '--every', '1h'], 'leave out --since'],
    [['x', '--once', '--every', '1h'], 'use one of them'],
    [['x', '--once', '--since', 'y'], '--once finds the earlier backups itself'],
    [['-', '--once'], 'need a directory'],
    [['x', '--keep', '1h'], '--keep needs --every'],
    [['x', '--every', '100ms'], 'at least a second'],
    [['x', '--every', '30d'], 'at most 24 days'],
    [['x', '--rate', 'fast'], 'a size per second'],
  ])('refuses %j', async (words, message) => {
    const result = await run(['backup', ...words], { adminAt: new FakeMembers().at });
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr).toContain(message);
  });

  it('says that the target is a file', async () => {
    const path = join(await temporaryDirectory(), 'notes.txt');
    await writeFile(path, 'mine');
    const result = await run(['backup', path], { adminAt: new FakeMembers().at });
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr).toContain(`${path}: it is a file, not a directory (INVALID_ARGUMENT)`);
  });

  it('fails when the program that reads it ends early', async () => {
    const outputFailed = AbortSignal.abort(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }));
    const { exitCode, stderr } = await run(['backup', '-'], { adminAt: await emptyNode(), outputFailed });
    expect(exitCode).toBe(EXIT.storage);
    expect(stderr).toContain('the backup is incomplete');
    expect(stderr).not.toContain('the node');
  });

  it('does not write to a terminal', async () => {
    const result = await run(['backup', '-'], { adminAt: new FakeMembers().at, columns: 80 });
    expect(result.stderr).toContain('a backup is no text for a terminal');
  });

  it('says which earlier backup is missing, and where it belongs', async () => {
    const directory = await temporaryDirectory();
    const [monday, tuesday, copy] = ['monday', 'tuesday', 'copy'].map((name) => join(directory, name));
    const adminAt = await emptyNode();
    await run(['backup', monday!], { adminAt });
    await run(['backup', tuesday!, '--since', monday!], { adminAt });
    await mkdir(copy!);
    await rename(tuesday!, join(copy!, 'tuesday'));
    await rm(monday!, { recursive: true });
    const result = await run(['backup', 'verify', join(copy!, 'tuesday')]);
    expect(result).toMatchObject({ exitCode: EXIT.invalid, stdout: '' });
    expect(result.stderr.replace(/\s+/g, ' ')).toContain(
      `${copy}/tuesday continues the backup monday, which is missing. Put it at ${copy}/monday`,
    );
    await run(['backup', join(copy!, 'monday')], { adminAt });
    const another = await run(['backup', 'verify', join(copy!, 'tuesday')]);
    expect(another.stderr.replace(/\s+/g, ' ')).toContain(`${copy}/monday is another one`);
  });
});

it('ringfold removals goes on when a partition is split meanwhile', async () => {
  const members = new FakeMembers({ partitionCount: 1 }).change(() => ({ featureLevel: FEATURE_LEVEL }));
  const removed = (customerHash: number): CustomerHistory => {
    const who = { customerId: '', customerHash, customerDigest: Buffer.alloc(16, customerHash) };
    const removal = { ...who, aggregateType: 'customer', lastRevision: 1, lastRecordedAtMs: 1 };
    return { ...who, removals: [removal], removedAppends: [], events: [] };
  };
  const piece = (...hashes: number[]): SnapshotPiece => ({
    ...nothing,
    histories: CUSTOMER_STORE_SERVICE.export.responseSerialize({
      customers: hashes.map(removed),
      cursor: NO_BYTES,
    }),
  });
  let isSplit = false;
  members.admin.snapshotOf = async function* () {
    yield { ...nothing, moment: { start: 0, end: 2 ** 32, index: 7, mark: 3, takenAtMs: 1_000_000 } };
    yield piece(10, 20);
    if (!isSplit) {
      isSplit = true;
      throw new RingfoldError('UNAVAILABLE', 'the partition was split');
    }
    yield piece(30);
  };
  const backups = { begin: async () => ({ parts: [], accounts: [] }) };
  const adminAt = (address: string) =>
    Object.defineProperty(members.at(address), 'backups', { value: backups });
  const { exitCode, stdout } = await run(['removals'], { adminAt });
  expect(exitCode).toBe(0);
  const hashes = stdout
    .trim()
    .split('\n')
    .map((line) => parseHistoryLine(line)!.customerHash);
  expect([...new Set(hashes)]).toEqual([10, 20, 30]);
});

describe('regular backups', () => {
  const HOUR_MS = 3_600_000;
  const aBackup = async (directory: string, hour: number, since?: number) => {
    const startedAt = new Date(Date.UTC(2026, 0, 1) + hour * HOUR_MS).toISOString();
    const path = join(directory, startedAt.replace(/:/g, '-'));
    const manifest: Manifest = {
      format: HISTORY_FORMAT,
      id: `b${hour}`,
      clusterId: 'c',
      startedAt,
      finishedAt: startedAt,
      ...(since !== undefined && { since: { id: `b${since}`, directory: 'x' } }),
      parts: [
        {
          partition: 0,
          start: 0,
          end: 2 ** 32,
          index: 1,
          mark: 1,
          takenAt: startedAt,
          file: 'range-00000000.backup',
          sizeBytes: 0,
          events: 0,
          values: 0,
          removals: 0,
        },
      ],
    };
    await mkdir(path);
    await writeFile(join(path, 'manifest.json'), manifestText(manifest));
  };

  it('are named when a command is given the directory that contains them', async () => {
    const directory = await temporaryDirectory();
    for (const hour of [2, 3, 1]) await aBackup(directory, hour);
    const results = [
      await run(['backup', 'verify', directory]),
      await run(['restore', directory]),
      await run(['backup', 'x', '--since', directory], { adminAt: new FakeMembers().at }),
    ];
    for (const { exitCode, stderr } of results) {
      expect(exitCode).toBe(EXIT.invalid);
      expect(stderr).toContain('it contains 3 backups');
      expect(stderr).toContain('2026-01-01T03-00-00.000Z');
    }
  });

  it('continue each other, say why one failed, and go on', async () => {
    const directory = await temporaryDirectory();
    const unfinished = join(directory, '2026-01-01T00-00-00.000Z');
    await mkdir(unfinished);
    await utimes(unfinished, 1000, 1000);
    const stop = new AbortController();
    let snapshots = 0;
    const adminAt = await emptyNode(() => {
      snapshots++;
      if (snapshots === 3) throw new RingfoldError('INTERNAL', 'for a test');
      if (snapshots < 6) return;
      stop.abort();
      throw new RingfoldError('CANCELLED', 'stopped');
    });
    const words = ['backup', directory, '--every', '1s', '--keep', '7d'];
    const result = await run(words, { adminAt, interrupted: stop.signal });
    expect(result.exitCode).toBe(EXIT.interrupted);
    expect(result.stderr).toContain('no backup: ');
    expect(result.stderr).toContain('for a test (INTERNAL)');
    const [first, second, ...more] = await backupsIn(directory);
    expect(second?.manifest.since).toMatchObject({ id: first?.manifest.id });
    expect(more).toEqual([]);
    expect((await readdir(directory)).filter((name) => !name.endsWith('.ledger'))).toHaveLength(2);
  });
});
