import { z } from 'zod';
import { RingfoldError } from '../../../core/errors.js';
import { Semaphore } from '../../../lib/semaphore.js';
import { deleteFile, join, readText, writeText } from '../files/files.js';

/** What decides which events are restored: it must stay the same when a restore continues. */
const SELECTION = z.object({
  untilMs: z.number().nullable(),
  /** Stands for the removals that apply. */
  removalsDigest: z.string().nullable(),
});

const PROGRESS = SELECTION.extend({ nextHashes: z.array(z.int().min(0)) });

export type RestoreSelection = z.infer<typeof SELECTION>;

/** How far a backup was restored into a cluster: a file beside the backup, so that the same command can go on. */
export class RestoreProgress {
  readonly #path: string;
  readonly #selection: RestoreSelection;
  /** A write to S3 can be slow, and must not land after a later one, or after the end. */
  readonly #turns = new Semaphore(1);

  constructor(directory: string, clusterId: string, selection: RestoreSelection) {
    this.#path = join(directory, `restore-${clusterId}.json`);
    this.#selection = selection;
  }

  /**
   * For each range of hashes that is restored beside the others, the first one that may not be there yet; undefined when
   * nothing was begun. @throws INVALID_ARGUMENT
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
    await this.#turns.run(() => writeText(this.#path, text));
  }

  async end(): Promise<void> {
    await this.#turns.run(() => deleteFile(this.#path));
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
