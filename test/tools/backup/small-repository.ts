import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';
import { expect, onTestFinished, vi } from 'vitest';
import { type ErrorCode, RingfoldError } from '../../../src/core/errors.js';
import { createModel, customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { diskStore } from '../../../src/tools/backup/files/disk-store.js';
import {
  type Backup,
  HISTORY_FORMAT,
  MANIFEST_FILE,
  type Manifest,
  manifestText,
  ROW_FORMAT,
} from '../../../src/tools/backup/format/manifest.js';
import { CHUNK_HEADER_BYTES, encodeRecord, HEADER_BYTES } from '../../../src/tools/backup/format/records.js';
import { openBackup } from '../../../src/tools/backup/repository/repository.js';
import { scheduledBackupName } from '../../../src/tools/backup/repository/scheduled-backup-name.js';
import { scrubRepository } from '../../../src/tools/backup/scrub/scrub-repository.js';
import { run } from '../../support/command-line.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { ManualClock } from '../../support/manual-clock.js';
import { backupAdminOf } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anOrder } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

export const RUNNING = new AbortController().signal;
export const STOPPED = AbortSignal.abort();

const visits = defineAggregate({
  type: 'visits',
  stateVersion: 1,
  initial: { count: 0 },
  retain: { maxCount: 2 },
  events: { seen: { schema: z.strictObject({}), fold: ({ count }) => ({ count: count + 1 }) } },
});

/** A node without sockets, and a directory for its backups. Both end with the test. */
export async function smallRepository(format = ROW_FORMAT, partitions = 1) {
  const [location, clock] = [await temporaryDirectory(), new ManualClock()];
  const node = await openTestNode({
    model: createModel([customer, visits]),
    clock,
    settings: { partitions },
  });
  onTestFinished(() => node.close());
  const admin = backupAdminOf(() => node);
  return {
    location,
    node,
    clock,
    admin,
    order: async (customerId: string) => node.store.append(anAppend(customerId, [anOrder('1')]), anyCall),
    remove: async (customerId: string, aggregateType?: string) =>
      node.store.remove({ customerId, aggregateType }, anyCall),
    /** Names the backup as `--every` does. */
    async backUp(base?: Backup): Promise<Backup> {
      await clock.advance(10);
      const directory = join(location, scheduledBackupName(clock.nowMs()));
      if (format === HISTORY_FORMAT) await backUpInFormat1(admin, directory, base?.directory);
      else {
        const since = base === undefined ? [] : ['--since', base.directory];
        const { exitCode, stderr } = await run(['backup', directory, ...since], { adminAt: () => admin });
        expect(exitCode, stderr).toBe(0);
      }
      return await openBackup(directory);
    },
    scrub: () =>
      scrubRepository({
        location,
        removedUntilMs: clock.nowMs(),
        signal: RUNNING,
        onWarning() {},
        onRewritten() {},
      }),
  };
}

/** Until the test ends, an operation of the disk fails for the paths that contain a text. */
export function failDisk(
  name: 'open' | 'create' | 'readText' | 'deleteFile' | 'list',
  text: string,
  code: ErrorCode,
) {
  const operation = diskStore[name];
  const failing = (path: string, offset: number) =>
    path.includes(text)
      ? Promise.reject(new RingfoldError(code, `${name} has failed`))
      : operation(path, offset);
  const spy = vi.spyOn(diskStore, name).mockImplementation(failing as typeof operation);
  onTestFinished(() => spy.mockRestore());
  return spy;
}

export async function changeManifest(backup: Backup, changes: Partial<Manifest>): Promise<Backup> {
  await writeFile(join(backup.directory, MANIFEST_FILE), manifestText({ ...backup.manifest, ...changes }));
  return await openBackup(backup.directory);
}

export function fileOf({ directory, manifest }: Backup, at = 0): string {
  return join(directory, manifest.parts[at]!.file);
}

/** Returns the encoded records of a backup's first part. */
export async function recordsOf(backup: Backup): Promise<Buffer[]> {
  const records: Buffer[] = [];
  for (
    let rest = await readFile(fileOf(backup));
    rest.length > 0;
    rest = rest.subarray(records.at(-1)!.length)
  )
    records.push(rest.subarray(0, HEADER_BYTES + rest.readUInt32BE()));
  return records;
}

/** Replaces the one chunk of a backup's first part, with valid checksums and sizes. */
export async function replaceChunk(backup: Backup, contents: readonly Uint8Array[]): Promise<Backup> {
  const [begin, chunk, ...rest] = await recordsOf(backup);
  const hashes = chunk!.subarray(HEADER_BYTES, HEADER_BYTES + CHUNK_HEADER_BYTES);
  const chunks = contents.map((content) =>
    encodeRecord('chunk', Buffer.concat([hashes, deflateSync(content)])),
  );
  const head = Buffer.concat([begin!, ...chunks]);
  const bytes = Buffer.concat([head, ...rest]);
  await writeFile(fileOf(backup), bytes);
  const [part, ...others] = backup.manifest.parts;
  const keepersOffset = part!.keepersOffset && head.length;
  return await changeManifest(backup, {
    parts: [{ ...part!, sizeBytes: bytes.length, keepersOffset }, ...others],
  });
}
