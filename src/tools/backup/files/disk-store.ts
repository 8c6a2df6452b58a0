import { type FileHandle, open, readdir, readFile, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeDirectoryDurably, syncDirectory } from '../../../lib/system/directories.js';
import { AtomicFile, isDraft } from '../../atomic-file.js';
import { fileError } from '../../input/text-file.js';
import type { DirectoryEntry, FileReader, FileStore, FileWriter } from './file-store.js';

/** Backups in directories of this machine. */
export const diskStore: FileStore = {
  async list(directory) {
    const names = (await readdir(directory).catch(unlessMissing(directory))) ?? [];
    const entries = await Promise.all(names.map((name) => entryOf(directory, name)));
    return entries.filter((entry) => entry !== undefined);
  },

  async kindOf(path) {
    const status = await stat(path).catch(unlessMissing(path));
    return status && (status.isDirectory() ? 'directory' : 'file');
  },

  readText: (path) => readFile(path, 'utf8').catch(unlessMissing(path)),

  open: async (path, offset) => new DiskReader(path, await open(path, 'r').catch(failAt(path)), offset),

  create: async (path) => writerOf(path, await AtomicFile.create(path)),

  async deleteFile(path) {
    await rm(path, { force: true }).catch(failAt(path));
    // Callers rely on the order of their deletions, also after a power failure.
    await syncDirectory(dirname(path)).catch(unlessMissing(dirname(path)));
  },

  makeDirectory: (directory) => makeDirectoryDurably(directory).catch(failAt(directory)),

  async deleteDrafts(directory) {
    for (const { name } of await this.list(directory))
      if (isDraft(name) && !name.startsWith('.')) await this.deleteFile(join(directory, name));
  },

  deleteEmptyDirectory: (directory) =>
    rmdir(directory).catch(ignoring(directory, 'ENOENT', 'ENOTEMPTY', 'EEXIST', 'ENOTDIR', 'EBUSY')),

  keepsOldVersions: async () => false,
};

/** Returns undefined for an entry that was just deleted, or a broken link. */
async function entryOf(directory: string, name: string): Promise<DirectoryEntry | undefined> {
  const path = join(directory, name);
  const status = await stat(path).catch(ignoring(path, 'ENOENT', 'ELOOP'));
  if (status === undefined) return undefined;
  if (status.isDirectory()) return { kind: 'directory', name };
  return { kind: 'file', name, sizeBytes: status.size, modifiedAtMs: status.mtimeMs };
}

class DiskReader implements FileReader {
  readonly name: string;
  readonly #handle: FileHandle;
  position: number;

  constructor(name: string, handle: FileHandle, offset: number) {
    this.name = name;
    this.#handle = handle;
    this.position = offset;
  }

  async read(sizeBytes: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(sizeBytes);
    let length = 0;
    while (length < sizeBytes) {
      const { bytesRead } = await this.#handle
        .read(buffer, length, sizeBytes - length, this.position)
        .catch(failAt(this.name));
      if (bytesRead === 0) break;
      length += bytesRead;
      this.position += bytesRead;
    }
    return buffer.subarray(0, length);
  }

  async close(): Promise<void> {
    await this.#handle.close();
  }
}

function writerOf(path: string, file: AtomicFile): FileWriter {
  // Ignore the `error` event, because the callback of the failed write gets the same error.
  file.stream.on('error', () => undefined);
  return {
    write: (bytes) =>
      new Promise((resolve, reject) => {
        file.stream.write(bytes, (error) => (error ? reject(fileError(path, error)) : resolve()));
      }),
    commit: () => file.commit(),
    discard: () => file.discard().catch(() => undefined),
  };
}

function ignoring(path: string, ...codes: string[]): (thrown: NodeJS.ErrnoException) => undefined {
  return (thrown) => {
    if (codes.includes(thrown.code ?? '')) return undefined;
    throw fileError(path, thrown);
  };
}

function unlessMissing(path: string): (thrown: NodeJS.ErrnoException) => undefined {
  return ignoring(path, 'ENOENT');
}

function failAt(path: string): (thrown: unknown) => never {
  return (thrown) => {
    throw fileError(path, thrown);
  };
}
