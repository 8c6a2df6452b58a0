import type { Digests } from '../../../partition/backup/row-digest.js';
import { createFile, join, writeText } from '../files/files.js';
import type { Lock } from '../files/lock.js';
import {
  type Backup,
  type BackupPart,
  MANIFEST_FILE,
  manifestText,
  nextPartFile,
} from '../format/manifest.js';
import { type PartContent, PartWriter } from '../format/part-writer.js';
import { checkNotStopped } from '../removals/tombstones.js';
import { contentsOf } from '../verify/verify-backup.js';
import { deleteOrphanedFiles } from './orphaned-files.js';

/** The new contents of a part. */
export interface PartChange {
  contents(): AsyncIterable<PartContent>;
  checkpoints?(): AsyncIterable<Uint8Array>;
  digests?: Digests | undefined;
}

export interface BackupChanges {
  /** The removed customers that the backup had. */
  readonly customers: number;
  /** The changes, in the order of the manifest's parts. Each is read once, in that order. */
  readonly parts: ReadonlyMap<BackupPart, PartChange>;
}

export interface Erased {
  customers: number;
  events: number;
  values: number;
}

interface RewriteOptions {
  signal: AbortSignal;
  /** The lock of the backup's directory. */
  lock: Lock;
  repositoryLock: Lock;
}

/** Writes the parts under new names, then replaces the manifest, and only then deletes the old parts. */
export async function rewriteBackup(
  backup: Backup,
  changes: BackupChanges,
  { signal, lock, repositoryLock }: RewriteOptions,
): Promise<{ rewritten: Backup; erased: Erased }> {
  const { directory, manifest } = backup;
  const parts: BackupPart[] = [];
  await deleteOrphanedFiles(directory, lock);
  try {
    for (const part of manifest.parts) {
      const change = changes.parts.get(part);
      parts.push(change === undefined ? part : await rewritePart(backup, part, change, { signal, lock }));
    }
  } catch (thrown) {
    // Delete the new parts, which may have filled the disk. If that fails too, the next scrub deletes them.
    await deleteOrphanedFiles(directory, lock).catch(() => undefined);
    throw thrown;
  }
  const rewritten = { directory, manifest: { ...manifest, parts } };
  await Promise.all([lock.check(), repositoryLock.check()]);
  // If this write fails, both the old and the new parts stay, because the new manifest may still arrive.
  await writeText(join(directory, MANIFEST_FILE), manifestText(rewritten.manifest));
  await deleteOrphanedFiles(directory, lock);
  const [before, after] = [contentsOf(backup), contentsOf(rewritten)];
  const [events, values] = [before.events - after.events, before.values - after.values];
  return { rewritten, erased: { customers: changes.customers, events, values } };
}

async function rewritePart(
  { directory, manifest }: Backup,
  part: BackupPart,
  { contents, checkpoints, digests }: PartChange,
  { signal, lock }: Pick<RewriteOptions, 'signal' | 'lock'>,
): Promise<BackupPart> {
  const name = nextPartFile(part);
  const file = await createFile(join(directory, name));
  try {
    const target = {
      begin: async () => {},
      write: (record: Buffer) => file.write(record),
      keep: () => lock.check().then(() => file.commit()),
    };
    const writer = await PartWriter.begin(target, manifest, { ...part, takenAtMs: Date.parse(part.takenAt) });
    for await (const content of contents()) {
      checkNotStopped(signal);
      await writer.add(content);
    }
    const keepersOffset = await writer.endCustomers();
    for await (const record of checkpoints?.() ?? []) await writer.addCheckpoints(record);
    const { sizeBytes } = await writer.finish(part.partition, undefined);
    return {
      ...part,
      file: name,
      sizeBytes,
      ...writer.counts,
      ...(checkpoints && { keepersOffset, digests }),
    };
  } finally {
    await file.discard();
  }
}
