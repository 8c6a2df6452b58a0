import { RingfoldError } from '../../core/errors.js';
import { AtomicFile, replaceFile } from '../atomic-file.js';
import { readTextFile } from '../input/text-file.js';

const CHECKPOINT_BYTES_MAX = 4 * 1024 * 1024;

/** A file with a subscriber's checkpoint. It is replaced as a whole, so that there is always a valid one. */
export class CheckpointFile {
  readonly path: string;
  /** What is in the file, as far as it was read or written here. */
  #saved: string | undefined;

  constructor(path: string) {
    this.path = path;
  }

  /**
   * What an earlier run left; undefined when there was none.
   * @throws INVALID_CHECKPOINT, INVALID_ARGUMENT when the file cannot be read, or could not be written later
   */
  async read(): Promise<string | undefined> {
    const text = await readTextFile(this.path, CHECKPOINT_BYTES_MAX).catch((thrown) => {
      if (isMissing(thrown)) return undefined;
      throw thrown;
    });
    if (text?.trim() === '') {
      throw new RingfoldError('INVALID_CHECKPOINT', `${this.path} is empty`);
    }
    // Found out before the first event is handed over, and not after.
    const draft = await AtomicFile.create(this.path).catch((thrown) => this.#refuse(thrown));
    await draft.discard();
    this.#saved = text?.trim();
    return this.#saved;
  }

  /** @throws INVALID_ARGUMENT when it cannot be written, STORAGE_FULL; then the file is as it was */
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
