import { fstatSync, fsync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Session } from '../terminal/session.js';
import type { OutputStream } from '../terminal/terminal.js';
import type { Delivery, TailItem } from './delivery.js';
import { PipeReader } from './pipe-reader.js';

/** The most that a pipe holds on Linux, unless root enlarges it. All but this much of the sent output was read. */
const PIPE_BYTES_MAX = 1024 * 1024;
const POLL_INTERVAL_MS = 50;
/** The time allowed for a reader that starts slowly, or belongs to another user. */
const UNSEEN_READER_MS_MAX = 2000;
/**
 * Some programs start reading only after the writer has exited.
 * @limit command Time that a finished `tail` waits for its pipe to be read. `tail` exits.
 */
const READER_MS_MAX = 10 * 60 * 1000;
const STOPPING_MS_MAX = 5000;

/**
 * Prints items. Output that is still in a pipe is not done. It counts as done once the reader has read it, because
 * without acknowledgements nothing more can be known.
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
    // Sync the output file first, so that it is not behind the checkpoint after a power loss.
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
    // A reader that has closed the pipe, like `head`, wants no more.
    if (terminal.outputFailed.aborted) return;
    await notes.prose('not all of the output was read; the rest comes again in the next run');
  }
}

const flushFile = promisify(fsync);
