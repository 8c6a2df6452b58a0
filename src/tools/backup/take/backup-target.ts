import { RingfoldError } from '../../../core/errors.js';
import { isSystemEntry } from '../../../lib/system/directories.js';
import type { OutputStream } from '../../terminal/terminal.js';
import {
  createFile,
  deleteDrafts,
  deleteEmptyDirectory,
  deleteFile,
  type FileWriter,
  join,
  list,
  makeDirectory,
  writeText,
} from '../files/files.js';
import { isLockFile, Lock } from '../files/lock.js';
import {
  type Backup,
  isPartFile,
  MANIFEST_FILE,
  type Manifest,
  manifestText,
  partFile,
} from '../format/manifest.js';
import { encodeRecord } from '../format/records.js';
import { ChainBase } from '../repository/chain-base.js';
import { checkFiles } from '../repository/check-chain.js';

/** The destination of a backup. Parts are written one at a time, and each is complete only after `keep`. */
export interface BackupTarget {
  /** @param start the start of the part's range */
  begin(start: number): Promise<void>;
  write(record: Buffer): Promise<void>;
  /** Completes the current part. */
  keep(): Promise<void>;
  /** Drops the current part, so that it can be written again. */
  forget(): Promise<void>;
  /** Completes the backup. */
  finish(manifest: Manifest): Promise<void>;
  /** Leaves nothing behind that could be taken for a backup. After `finish` the backup stays. */
  discard(): Promise<void>;
}

export interface DirectoryTargetOptions {
  signal?: AbortSignal;
  /** The backup that the new one continues. */
  base?: Backup | undefined;
}

/** A file for each part, and the manifest last. The directory is locked until `discard`. */
export class DirectoryTarget implements BackupTarget {
  readonly #directory: string;
  /** The directory was created here, so it is deleted if the backup fails. */
  #isNew = false;
  #lock: Lock | undefined;
  #base: ChainBase | undefined;
  #draft: FileWriter | undefined;
  /** The files in the directory belong to this backup, which is not complete yet. */
  #isUnfinished = false;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * @throws INVALID_ARGUMENT unless the directory is empty, or has only what is left of a backup that broke off; with
   * `details.cannotContinue` if the chain of the base is broken
   * @throws DATA_DIRECTORY_IN_USE if another process is writing there
   */
  static async create(directory: string, options: DirectoryTargetOptions = {}): Promise<DirectoryTarget> {
    const target = new DirectoryTarget(directory);
    try {
      await target.#open(options);
      return target;
    } catch (thrown) {
      await target.discard();
      throw thrown;
    }
  }

  async #open({ signal = new AbortController().signal, base }: DirectoryTargetOptions): Promise<void> {
    const directory = this.#directory;
    const isNew = await makeDirectory(directory);
    // The first check keeps the lock file out of a directory that is refused anyway.
    await checkEmpty(directory);
    this.#lock = await Lock.take({ directory, kind: 'write', command: 'ringfold backup', signal });
    this.#isNew = isNew;
    await checkEmpty(directory);
    if (base !== undefined) this.#base = await ChainBase.open(base, signal);
    this.#isUnfinished = true;
    await this.#deleteParts();
  }

  async begin(start: number): Promise<void> {
    this.#draft = await createFile(join(this.#directory, partFile(start)));
  }

  async write(record: Buffer): Promise<void> {
    await this.#draft!.write(record);
  }

  async keep(): Promise<void> {
    await this.#lock!.check();
    await this.#draft?.commit();
    this.#draft = undefined;
  }

  async forget(): Promise<void> {
    await this.#draft?.discard();
    this.#draft = undefined;
  }

  async finish(manifest: Manifest): Promise<void> {
    const directory = this.#directory;
    await checkFiles({ directory, manifest });
    if (manifest.since !== undefined) await this.#base?.checkContinuedBy({ directory, manifest });
    await this.#lock!.check();
    await writeText(join(directory, MANIFEST_FILE), manifestText(manifest));
    this.#isUnfinished = false;
    await this.#unlock();
  }

  async discard(): Promise<void> {
    await this.forget();
    // Ignore a failed clean-up: the directory may be gone or full. The next backup there deletes leftover parts.
    if (this.#isUnfinished) await this.#clear().catch(() => undefined);
    await this.#unlock();
    if (this.#isNew) await deleteEmptyDirectory(this.#directory).catch(() => undefined);
  }

  async #clear(): Promise<void> {
    // Delete nothing if the lock was lost, because the files may then belong to another process.
    await this.#lock!.check();
    // A write of the manifest that was reported as failed may still have arrived.
    await deleteFile(join(this.#directory, MANIFEST_FILE));
    await this.#deleteParts();
  }

  async #deleteParts(): Promise<void> {
    await deleteDrafts(this.#directory);
    for (const { name } of await list(this.#directory))
      if (isPartFile(name)) await deleteFile(join(this.#directory, name));
  }

  async #unlock(): Promise<void> {
    await Promise.all([this.#lock?.release(), this.#base?.close()]);
    [this.#lock, this.#base] = [undefined, undefined];
  }
}

async function checkEmpty(directory: string): Promise<void> {
  const names = (await list(directory)).map(({ name }) => name);
  if (names.includes(MANIFEST_FILE))
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${directory} has a backup already; choose another directory`,
    );
  if (!names.every(isLeftOver))
    throw new RingfoldError('INVALID_ARGUMENT', `${directory} is not empty; choose another directory`);
}

function isLeftOver(name: string): boolean {
  return isPartFile(name) || isLockFile(name) || isSystemEntry(name) || name.startsWith(`${MANIFEST_FILE}.`);
}

/** One stream: the parts one after the other, and the manifest at its end. */
export class PipeTarget implements BackupTarget {
  readonly #stream: OutputStream;
  readonly #failed: AbortSignal;

  constructor(stream: OutputStream, failed: AbortSignal) {
    this.#stream = stream;
    this.#failed = failed;
  }

  async begin(): Promise<void> {}

  async write(record: Buffer): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      const refuse = (cause: unknown) =>
        reject(new RingfoldError('CANCELLED', 'the output cannot be written', { cause }));
      if (this.#failed.aborted) refuse(this.#failed.reason);
      // Reject a little later, so that the stream's `error` event, which gives the reason, is handled first.
      else this.#stream.write(record, (error) => (error ? setImmediate(refuse, error) : resolve()));
    });
  }

  async keep(): Promise<void> {}

  async forget(): Promise<void> {
    await this.write(encodeRecord('forget', Buffer.alloc(0)));
  }

  async finish(manifest: Manifest): Promise<void> {
    await this.write(encodeRecord('manifest', Buffer.from(manifestText(manifest))));
  }

  async discard(): Promise<void> {}
}
