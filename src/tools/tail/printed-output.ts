import { fstatSync, fsync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Session } from '../terminal/session.js';
import type { OutputStream } from '../terminal/terminal.js';
import type { Delivery, TailItem } from './delivery.js';
import { PipeReader } from './pipe-reader.js';

/** Linux lets nobody but root make a pipe larger. What was written so long ago has been read. */
const PIPE_BYTES_MAX = 1024 * 1024;
const POLL_INTERVAL_MS = 50;
/** A reader that starts slowly, or belongs to another user, gets so much time. */
const UNSEEN_READER_MS_MAX = 2000;
/**
 * Some programs start reading only after the writer has exited.
 * @limit command Time that a finished `tail` waits for its pipe to be read. `tail` exits.
 */
const READER_MS_MAX = 10 * 60 * 1000;
const STOPPING_MS_MAX = 5000;

/**
 * Prints what it is handed. Printed is not read: of a pipe what still lies in it is not done. What a reader has taken
 * is done, whatever becomes of it: more than that nobody can know who is told nothing.
 */
export class PrintedOutput implements Delivery {
  readonly #session: Session;
  readonly #lineOf: (item: TailItem) => string;
  readonly #reader: PipeReader | undefined;
  readonly #fileDescriptor: number | undefined;
  #done = 0;

  constructor(session: Session, lineOf: (item: TailItem) => string) {
    this.#session = session;
    this.#lineOf = lineOf;
    const { fd } = session.terminal.stdout as OutputStream & { fd?: number };
    this.#reader = PipeReader.of(fd);
    this.#fileDescriptor = fd !== undefined && fstatSync(fd).isFile() ? fd : undefined;
  }

  get handedOver(): number {
    return this.#session.out.writtenBytes;
  }

  async hand(item: TailItem): Promise<void> {
    await this.#session.out.line(this.#lineOf(item));
  }

  async done(): Promise<number> {
    const { sentBytes, writtenBytes } = this.#session.out;
    const isRead =
      this.#reader === undefined || (sentBytes === writtenBytes && (await this.#reader.hasTakenAll()));
    // The file that is written to must not be behind the checkpoint after a power loss.
    if (this.#fileDescriptor !== undefined && sentBytes > this.#done) await flushFile(this.#fileDescriptor);
    this.#done = Math.max(this.#done, isRead ? sentBytes : sentBytes - PIPE_BYTES_MAX);
    return this.#done;
  }

  async settle(): Promise<void> {
    const { terminal, stopped, notes, out } = this.#session;
    if (this.#reader === undefined) return await out.flush();
    const startedAtMs = performance.now();
    let hasSeenReader = false;
    while (!terminal.outputFailed.aborted) {
      if ((await this.done()) >= this.handedOver) return;
      const waitedMs = performance.now() - startedAtMs;
      const isThere = await this.#reader.isThere();
      hasSeenReader ||= isThere;
      const hasReader = isThere || (!hasSeenReader && waitedMs < UNSEEN_READER_MS_MAX);
      if (!hasReader || waitedMs > (stopped.aborted ? STOPPING_MS_MAX : READER_MS_MAX)) break;
      await sleep(POLL_INTERVAL_MS);
    }
    // Whoever wanted no more, like `head`, needs no explanation.
    if (terminal.outputFailed.aborted) return;
    await notes.prose('not all of the output was read; the rest comes again in the next run');
  }
}

const flushFile = promisify(fsync);
