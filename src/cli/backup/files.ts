/**
 * The files of backups. A location is a path or `s3://bucket/prefix`, and code that handles backups uses this module in
 * place of `node:fs` and `node:path`. `FileStore` describes the operations.
 */
import path from 'node:path';
import { diskStore } from './disk-store.js';
import type { DirectoryEntry, FileReader, FileStore, FileWriter } from './file-store.js';

export type { DirectoryEntry, FileReader, FileWriter };

const S3_SCHEME = 's3://';

export function isInS3(location: string): boolean {
  return location.startsWith(S3_SCHEME);
}

/** Joins and normalises. In S3, `..` never leaves the bucket. */
export function join(location: string, ...names: string[]): string {
  if (!isInS3(location)) return path.join(location, ...names);
  const [bucket, ...prefix] = location.slice(S3_SCHEME.length).split('/');
  return `${S3_SCHEME}${bucket}${path.posix.join('/', ...prefix, ...names).replace(/\/$/, '')}`;
}

/** The parent of a bucket or of the root directory is itself. */
export function parentOf(location: string): string {
  return join(location, '..');
}

/** Returns the last segment. */
export function nameOf(location: string): string {
  return path.basename(absolute(location));
}

/** Returns one spelling for each location, apart from symbolic links. */
export function absolute(location: string): string {
  return isInS3(location) ? join(location) : path.resolve(location);
}

/** Returns the way from a directory to a location. Between two stores or buckets, that is the absolute location. */
export function relative(directory: string, location: string): string {
  const [from, to] = [absolute(directory), absolute(location)];
  if (!isInS3(from) && !isInS3(to)) return path.relative(from, to);
  const rootOf = (one: string) => one.split('/', 3).join('/');
  return rootOf(from) === rootOf(to) ? path.posix.relative(`/${from}`, `/${to}`) : to;
}

/** The inverse of `relative`. */
export function resolve(directory: string, way: string): string {
  return isInS3(way) || path.isAbsolute(way) ? way : join(directory, way);
}

async function storeOf(_location: string): Promise<FileStore> {
  return diskStore;
}

/** Returns the entries by name; none if the directory is missing. */
export async function list(directory: string): Promise<DirectoryEntry[]> {
  const entries = await (await storeOf(directory)).list(directory);
  return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
}

export async function kindOf(location: string): Promise<DirectoryEntry['kind'] | undefined> {
  return await (await storeOf(location)).kindOf(location);
}

/** Returns undefined if the file is missing. */
export async function readText(file: string): Promise<string | undefined> {
  return await (await storeOf(file)).readText(file);
}

/** The caller closes it. @throws INVALID_ARGUMENT if the file is missing */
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

/** Returns whether it is new. */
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
