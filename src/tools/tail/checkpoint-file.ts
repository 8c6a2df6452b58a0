import { RingfoldError } from '../../core/errors.js';
import { AtomicFile, replaceFile } from '../atomic-file.js';
import { readTextFile } from '../input/text-file.js';

const CHECKPOINT_BYTES_MAX = 4 * 1024 * 1024;

/** A file with a subscriber's checkpoint. It is replaced atomically, so it is always valid. */
export class CheckpointFile {
  readonly path: string;
  /** The checkpoint that was last read or written. */
  #saved: string | undefined;

  constructor(path: string) {
    this.path = path;
  }

  /**
   * Returns the checkpoint of an earlier run, if any.
   * @throws INVALID_CHECKPOINT, or INVALID_ARGUMENT if the file cannot be read or is not writable
   */
  async read(): Promise<string | undefined> {
    const text = await readTextFile(this.path, CHECKPOINT_BYTES_MAX).catch((thrown) => {
      if (isMissing(thrown)) return undefined;
      throw thrown;
    });
    if (text?.trim() === '') {
      throw new RingfoldError('INVALID_CHECKPOINT', `${this.path} is empty`);
    }
    // Check that the file is writable before the first event is handed over.
    const draft = await AtomicFile.create(this.path).catch((thrown) => this.#refuse(thrown));
    await draft.discard();
    this.#saved = text?.trim();
    return this.#saved;
  }

  /** After a failure the file is unchanged. @throws INVALID_ARGUMENT if it cannot be written, STORAGE_FULL */
  async write(checkpoint: string): Promise<void> {
    if (checkpoint === this.#saved) return;
    await replaceFile(this.path, `${checkpoint}\n`).catch((thrown) => this.#refuse(thrown));
    this.#saved = checkpoint;
  }

  #refuse(cause: unknown): never {
    if (!(cause instanceof RingfoldError)) throw cause;
    throw new RingfoldError(cause.code, `the checkpoint cannot be saved: ${cause.message}`, {
      cause: cause.cause,
    });
  }
}

function isMissing(thrown: unknown): boolean {
  const cause = thrown instanceof RingfoldError ? thrown.cause : undefined;
  return (cause as NodeJS.ErrnoException | undefined)?.code === 'ENOENT';
}
