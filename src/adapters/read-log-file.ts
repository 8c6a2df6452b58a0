import { appendFile, constants, open } from 'node:fs/promises';
import { parsePrincipal } from '../core/access/principal.js';
import { RingfoldError } from '../core/errors.js';
import { type Cancel, type Clock, sleep } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import type { ReadLog } from '../ports/read-log.js';

/** @limit access Lines waiting to be written to `--read-log`. Reads fail with `UNAVAILABLE`. */
export const READ_LOG_WAITING_BYTES_MAX = 16 * 1024 * 1024;
const WRITE_INTERVAL_MS = 100;
const OWNER_ONLY = { mode: 0o600 };
/** The path may be a pipe or a terminal, and a process cannot exit while one of its threads waits for the reader. */
const APPEND_WITHOUT_WAITING =
  constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK;
const READER_POLL_MS = 5;
/** A stopping node gives up on a reader that has taken nothing for this long. */
const READER_SILENCE_MS_MAX = 1000;

/** One line of JSON for each read. The file is opened for each write, so renaming it is all that a rotation takes. */
export class ReadLogFile implements ReadLog {
  private readonly path: string;
  private readonly clock: Clock;
  private readonly logger: Logger;
  private waiting = '';
  private cancel: Cancel | undefined;
  private writing: Promise<void> | undefined;
  private isFailing = false;
  private isClosed = false;

  /** @throws INVALID_CONFIGURATION */
  static async open(path: string, clock: Clock, logger: Logger): Promise<ReadLogFile> {
    await appendFile(path, '', OWNER_ONLY).catch((cause: Error) => {
      throw new RingfoldError('INVALID_CONFIGURATION', `--read-log cannot be written: ${cause.message}`, {
        cause,
      });
    });
    return new ReadLogFile(path, clock, logger);
  }

  private constructor(path: string, clock: Clock, logger: Logger) {
    this.path = path;
    this.clock = clock;
    this.logger = logger;
  }

  add(principal: string, call: string, subject: object): void {
    if (this.waiting.length >= READ_LOG_WAITING_BYTES_MAX)
      throw new RingfoldError('UNAVAILABLE', 'the node cannot write its --read-log, so it refuses reads');
    const line = JSON.stringify({
      time: new Date(this.clock.nowMs()),
      ...parsePrincipal(principal),
      call,
      ...subject,
    });
    // Escape all but printable ASCII, so that the line cannot hold control codes for a terminal.
    this.waiting += `${line.replace(/[^ -~]/g, escaped)}\n`;
    this.writeSoon();
  }

  /** Tries to write the buffered lines once more. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.cancel?.();
    await this.writing;
    await this.write();
  }

  private writeSoon(): void {
    if (this.isClosed) return;
    this.cancel ??= this.clock.schedule(WRITE_INTERVAL_MS, () => {
      this.writing = this.write();
    });
  }

  private async write(): Promise<void> {
    const { waiting, path } = this;
    try {
      // After a failure, start a new line, because the failed write may have left half a line.
      await this.append(Buffer.from(this.isFailing ? `\n${waiting}` : waiting));
      this.waiting = this.waiting.slice(waiting.length);
      this.isFailing = false;
    } catch (error) {
      if (!this.isFailing)
        this.logger.error({ error, path }, '--read-log cannot be written; reads will soon be refused');
      this.isFailing = true;
    }
    this.cancel = undefined;
    if (this.waiting !== '') this.writeSoon();
  }

  private async append(bytes: Buffer): Promise<void> {
    const { clock } = this;
    const file = await open(this.path, APPEND_WITHOUT_WAITING, OWNER_ONLY.mode);
    try {
      let writtenAtMs = clock.monotonicMs();
      for (let done = 0; done < bytes.length;) {
        try {
          done += (await file.write(bytes, done)).bytesWritten;
          writtenAtMs = clock.monotonicMs();
        } catch (error) {
          const isSilent = clock.monotonicMs() - writtenAtMs > READER_SILENCE_MS_MAX;
          if ((error as NodeJS.ErrnoException).code !== 'EAGAIN' || (this.isClosed && isSilent)) throw error;
          await sleep(clock, READER_POLL_MS);
        }
      }
    } finally {
      await file.close();
    }
  }
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
