import { createWriteStream, type WriteStream } from 'node:fs';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { finished } from 'node:stream/promises';
import { RingfoldError } from '../core/errors.js';
import { syncDirectory } from '../lib/system/directories.js';
import { fileError } from './input/text-file.js';

/** The files hold customer data, so only their owner may read them. */
const MODE = 0o600;

/**
 * A file that appears under its name only when it is complete. Until then it is a draft in the same directory, and an
 * earlier file of that name stays.
 */
export class AtomicFile {
  readonly #path: string;
  readonly #draftPath: string;
  readonly stream: WriteStream;

  private constructor(path: string, draftPath: string, handle: FileHandle) {
    this.#path = path;
    this.#draftPath = draftPath;
    // `flush`: fsync before closing, so that the name never points at less than was written.
    this.stream = createWriteStream(draftPath, { fd: handle, flush: true });
  }

  /** @throws INVALID_ARGUMENT when it cannot be created there */
  static async create(path: string): Promise<AtomicFile> {
    const draftPath = `${path}.${process.pid}.draft`;
    try {
      return new AtomicFile(path, draftPath, await open(draftPath, 'w', MODE));
    } catch (thrown) {
      throw (thrown as NodeJS.ErrnoException).code === 'ENOENT'
        ? new RingfoldError('INVALID_ARGUMENT', `${path}: there is no such directory`, { cause: thrown })
        : fileError(path, thrown);
    }
  }

  /** Syncs the draft to disk, and renames it to the final name. */
  async commit(): Promise<void> {
    try {
      this.stream.end();
      await finished(this.stream);
      await rename(this.#draftPath, this.#path);
      await syncDirectory(dirname(this.#path));
    } catch (thrown) {
      throw fileError(this.#path, thrown);
    }
  }

  /** Deletes the draft. After `commit` it does nothing. */
  async discard(): Promise<void> {
    this.stream.on('error', () => undefined);
    this.stream.destroy();
    await rm(this.#draftPath, { force: true });
  }
}

/** Whether a name belongs to an unfinished `AtomicFile`. */
export function isDraft(name: string): boolean {
  return /\.\d+\.draft$/.test(name);
}

/** Replaces a small file in one step. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const file = await AtomicFile.create(path);
  try {
    file.stream.write(text);
    await file.commit();
  } finally {
    await file.discard();
  }
}
