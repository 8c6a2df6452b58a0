import { z } from 'zod';
import { RingfoldError } from '../../../core/errors.js';
import { Semaphore } from '../../../lib/async/semaphore.js';
import { deleteFile, join, readText, writeText } from '../files/files.js';

/** The options that select the restored events. They must stay the same when a restore continues. */
const SELECTION = z.object({
  untilMs: z.number().nullable(),
  /** A digest of the removals that apply. */
  removalsDigest: z.string().nullable(),
});

const PROGRESS = SELECTION.extend({ nextHashes: z.array(z.int().min(0)) });

export type RestoreSelection = z.infer<typeof SELECTION>;

/** The progress of a restore, kept in the backup's directory so that the same command can continue it. */
export class RestoreProgress {
  readonly #path: string;
  readonly #selection: RestoreSelection;
  /** Keeps writes in order. A slow write to S3 must not land after a later one, or after the file is deleted. */
  readonly #writeLock = new Semaphore(1);

  constructor(directory: string, clusterId: string, selection: RestoreSelection) {
    this.#path = join(directory, `restore-${clusterId}.json`);
    this.#selection = selection;
  }

  /**
   * Returns, for each writer's range, the first hash that may not be restored yet. Undefined if no restore has begun.
   * @throws INVALID_ARGUMENT
   */
  async read(): Promise<number[] | undefined> {
    const text = await readText(this.#path);
    if (text === undefined) return undefined;
    const { nextHashes, untilMs, removalsDigest } = parsed(text, this.#path);
    if (untilMs !== this.#selection.untilMs)
      throw begunOtherwise(
        untilMs === null ? 'without --until' : `with --until ${new Date(untilMs).toISOString()}`,
      );
    if (removalsDigest !== this.#selection.removalsDigest)
      throw begunOtherwise(
        removalsDigest === null
          ? 'without --removals and with no removals from the ledger'
          : 'with --removals and a file of other content, or with other removals from the ledger',
      );
    return nextHashes;
  }

  /** @throws INVALID_ARGUMENT when the directory cannot be written to */
  async write(nextHashes: readonly number[]): Promise<void> {
    const text = `${JSON.stringify({ nextHashes, ...this.#selection })}\n`;
    await this.#writeLock.run(() => writeText(this.#path, text));
  }

  async end(): Promise<void> {
    await this.#writeLock.run(() => deleteFile(this.#path));
  }
}

function begunOtherwise(how: string): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `this restore was begun ${how}: continue it in the same way, or start over with a new cluster`,
  );
}

function parsed(text: string, path: string): z.infer<typeof PROGRESS> {
  try {
    return PROGRESS.parse(JSON.parse(text));
  } catch (cause) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${path} is damaged: delete it, and restore into a new cluster`,
      { cause },
    );
  }
}
