/**
 * The files of backups. A location is a path or `s3://bucket/prefix`, and code that handles backups uses this module in
 * place of `node:fs` and `node:path`. `FileStore` describes the operations.
 *
 * A file appears under its name only when it is complete. Only a definite answer of the store counts as "missing", so
 * an outage is never mistaken for an empty repository.
 */

import { setMaxListeners } from 'node:events';
import { RingfoldError } from '../../../core/errors.js';
import { byName } from '../../../lib/collections/by-name.js';
import { diskStore } from './disk-store.js';
import type { DirectoryEntry, FileReader, FileStore, FileWriter } from './file-store.js';
import { isInS3 } from './locations.js';

export { absolute, isInS3, join, nameOf, parentOf, relative, resolve } from './locations.js';
export type { DirectoryEntry, FileReader, FileWriter };

let stopped = new AbortController().signal;
let s3Store: Promise<FileStore> | undefined;

/** Called at the start of a command. When the signal aborts, requests to S3 end, and later ones get little time. */
export function stopRequestsOn(signal: AbortSignal): void {
  // Lift the limit on listeners, because every request in flight listens to this signal.
  setMaxListeners(0, signal);
  [stopped, s3Store] = [signal, undefined];
}

async function storeOf(location: string): Promise<FileStore> {
  if (!isInS3(location)) {
    // Refuse a URL such as `gs://…`. Read as a path, it would put the backup into a local directory named `gs:`.
    const [, scheme] = /^([a-z][a-z0-9+]+(?=:\/\/)|s3(?=:\/))/i.exec(location) ?? [];
    if (scheme === undefined) return diskStore;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `a backup cannot be at "${scheme}:…". Name a directory or s3://bucket/prefix; AWS_ENDPOINT_URL names any server that is compatible with S3`,
    );
  }
  s3Store ??= openS3(stopped);
  return await s3Store;
}

/** Imports the AWS SDK only when it is needed, because it takes longer to load than most commands take to run. */
async function openS3(signal: AbortSignal): Promise<FileStore> {
  const { S3Connection } = await import('./s3/s3-connection.js');
  const { S3Store } = await import('./s3/s3-store.js');
  return new S3Store(await S3Connection.open(signal));
}

/** Returns the entries by name; none if the directory is missing. */
export async function list(directory: string): Promise<DirectoryEntry[]> {
  const entries = await (await storeOf(directory)).list(directory);
  return entries.sort(byName);
}

export async function kindOf(location: string): Promise<DirectoryEntry['kind'] | undefined> {
  return await (await storeOf(location)).kindOf(location);
}

/** Returns undefined if the file is missing. */
export async function readText(file: string): Promise<string | undefined> {
  return await (await storeOf(file)).readText(file);
}

/** Opens a file for reading. The caller closes the reader. @throws INVALID_ARGUMENT if the file is missing */
export async function openFile(file: string, offset = 0): Promise<FileReader> {
  return await (await storeOf(file)).open(file, offset);
}

/** The file appears, or replaces an earlier one, at `commit`. The caller calls `discard` in any case. */
export async function createFile(file: string): Promise<FileWriter> {
  return await (await storeOf(file)).create(file);
}

/** Creates or replaces a small file in one step. */
export async function writeText(file: string, text: string): Promise<void> {
  const writer = await createFile(file);
  try {
    await writer.write(Buffer.from(text));
    await writer.commit();
  } finally {
    await writer.discard();
  }
}

/** A missing file is no error. */
export async function deleteFile(file: string): Promise<void> {
  await (await storeOf(file)).deleteFile(file);
}

/** Creates a directory and its parents. Returns whether the directory is new. */
export async function makeDirectory(directory: string): Promise<boolean> {
  return await (await storeOf(directory)).makeDirectory(directory);
}

/** Deletes the drafts and unfinished uploads of killed writers. No other process may be writing in the directory. */
export async function deleteDrafts(directory: string): Promise<void> {
  await (await storeOf(directory)).deleteDrafts(directory);
}

/** Does nothing unless the directory is empty. */
export async function deleteEmptyDirectory(directory: string): Promise<void> {
  await (await storeOf(directory)).deleteEmptyDirectory(directory);
}

/** Whether replaced and deleted files stay as old versions. Returns undefined if the store does not say. */
export async function keepsOldVersions(location: string): Promise<boolean | undefined> {
  return await (await storeOf(location)).keepsOldVersions(location);
}
