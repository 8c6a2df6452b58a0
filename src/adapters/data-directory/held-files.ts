import { statSync } from 'node:fs';
import { RingfoldError } from '../../core/errors.js';

/** How a system says that a path leads nowhere. Any other error is left for the write itself to report. */
const GONE = new Set(['ENOENT', 'ENOTDIR', 'ESTALE']);

interface HeldFile {
  readonly path: string;
  readonly device: number;
  readonly inode: number;
}

/**
 * Checks that the paths of a store's open files still lead to those files. The system lets a process write to a file
 * that was deleted or moved, or whose directory was, and no restart would find those writes.
 *
 * It compares inodes, which the system cannot reuse while a file is open. A loss is final: LevelDB creates and deletes
 * files by their paths, so the store cannot go on even if the directory comes back.
 */
export class HeldFiles {
  readonly #root: HeldFile;
  readonly #files = new Map<string, HeldFile>();
  #current: HeldFile | undefined;
  #loss: RingfoldError | undefined;

  constructor(dataDirectory: string) {
    this.#root = fileAt(dataDirectory);
  }

  /** Whether the path of the data directory still leads to the node's own directory. */
  get isRootInPlace(): boolean {
    return isInPlace(this.#root);
  }

  /** Holds an open file, or its directory. Until the next call, `checkCurrent` checks only this one. @throws STORAGE_FAILED */
  use(path: string): void {
    if (path === this.#current?.path) return;
    this.checkAll();
    this.#current = this.#files.get(path) ?? fileAt(path);
    this.#files.set(path, this.#current);
  }

  /** Checks the file in use, with one system call, so that every write can afford it. @throws STORAGE_FAILED */
  checkCurrent(): void {
    if (this.#loss !== undefined || !isInPlace(this.#current ?? this.#root)) this.checkAll();
  }

  /** @throws STORAGE_FAILED */
  checkAll(): void {
    const lost = [this.#root, ...this.#files.values()].find((file) => !isInPlace(file));
    if (lost !== undefined) this.#loss ??= lossError(lost.path, this.#root.path);
    if (this.#loss !== undefined) throw this.#loss;
  }
}

function fileAt(path: string): HeldFile {
  const { dev, ino } = statSync(path);
  return { path, device: dev, inode: ino };
}

function isInPlace({ path, device, inode }: HeldFile): boolean {
  try {
    const { dev, ino } = statSync(path);
    return dev === device && ino === inode;
  } catch (error) {
    return !GONE.has((error as NodeJS.ErrnoException).code ?? '');
  }
}

function lossError(path: string, directory: string): RingfoldError {
  const message =
    `${path} was deleted, moved or replaced while the node was running, so the store is closed. ` +
    'Stop the node, put the files back, and then start it again';
  return new RingfoldError('STORAGE_FAILED', message, { details: { directory, lostPath: path } });
}
