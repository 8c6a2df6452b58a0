/**
 * Standard output and standard error for a process that must never wait for their reader.
 *
 * Node.js waits for a terminal, and buffers without a limit for a pipe. Another thread is no help either, because a
 * process cannot exit while one of its threads waits in a write. So this writes at once whatever the system takes, and
 * keeps the rest for later. Only a file on a disk that hangs, or a reader on Windows, can still make it wait.
 */

import { writeSync } from 'node:fs';
import { Queue } from '../collections/queue.js';

/**
 * Log lines that wait for a stopped reader or a full disk. Past this limit, the oldest are dropped, and the log later
 * says how many.
 */
const WAITING_BYTES_MAX = 1024 * 1024;
const RETRY_MS = 50;
/** A process that ends waits this long for its reader to take anything, and `EXIT_MS_MAX` for all of it. */
const EXIT_SILENCE_MS_MAX = 1000;
const EXIT_MS_MAX = 5000;
const EXIT_RETRY_MS = 2;
const NEWLINE = 0x0a;

const DESCRIPTORS = { stdout: 1, stderr: 2 } as const;
type StreamName = keyof typeof DESCRIPTORS;

/** Node.js has no public call that keeps a descriptor from blocking. A file has no handle. */
type StandardStream = NodeJS.WriteStream & { _handle?: { setBlocking?(isBlocking: boolean): void } };

const outputs: Partial<Record<StreamName, LogOutput>> = {};

/** One of the two streams of this process. Its writes neither wait nor fail. */
export class LogOutput {
  /** Returns the line that is written in the place of dropped ones. */
  describeGap = (lineCount: number): string => `${gapMessage(lineCount)}\n`;
  readonly #descriptor: number;
  readonly #stream: StandardStream;
  readonly #waiting = new Queue<Buffer>();
  #waitingBytes = 0;
  /** The rest of the text that is being written. It is never dropped, so that no line is cut. */
  #rest: Buffer | undefined;
  #droppedLines = 0;
  #retry: NodeJS.Timeout | undefined;
  #isReaderBehind = false;

  static of(name: StreamName): LogOutput {
    outputs[name] ??= new LogOutput(name);
    return outputs[name];
  }

  private constructor(name: StreamName) {
    this.#descriptor = DESCRIPTORS[name];
    this.#stream = process[name];
    process.on('exit', () => this.#flushAtExit());
  }

  write(text: string | Buffer): void {
    const bytes = Buffer.from(text);
    while (this.#waiting.size > 0 && this.#waitingBytes + bytes.length > WAITING_BYTES_MAX)
      this.#droppedLines += lineCountOf(this.#takeOldest()!);
    if (bytes.length > 0) this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    this.#flush();
  }

  /** Takes over all else that the process writes to the stream, such as a model's `console.log`. */
  capture(): void {
    // A console on Windows needs the stream to translate UTF-8.
    if (process.platform === 'win32') return;
    this.#stream._writev = undefined;
    this.#stream._write = (chunk: string | Buffer, encoding, done) => {
      this.write(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk);
      done();
    };
  }

  /** Writes as much as the system takes now, and returns whether it took anything. */
  #flush(): boolean {
    let hasWritten = false;
    // Set this each time, because another process that shares the pipe or terminal can change it.
    this.#setBlocking(false);
    try {
      for (this.#rest ??= this.#next(); this.#rest !== undefined;) {
        const sizeBytes = writeSync(this.#descriptor, this.#rest);
        this.#rest = sizeBytes < this.#rest.length ? this.#rest.subarray(sizeBytes) : this.#next();
        hasWritten = true;
      }
      this.#isReaderBehind = false;
    } catch (error) {
      // Other errors can pass too: a disk gets room, or a named pipe gets a new reader.
      this.#isReaderBehind = (error as NodeJS.ErrnoException).code === 'EAGAIN';
      this.#retry ??= setTimeout(() => {
        this.#retry = undefined;
        this.#flush();
      }, RETRY_MS).unref();
    }
    // Other writers expect a terminal to block.
    if (this.#stream.isTTY) this.#setBlocking(true);
    return hasWritten;
  }

  /** No timer runs any more, so this waits on the main thread. The last lines often say why the process ends. */
  #flushAtExit(): void {
    if (this.#rest === undefined) return;
    const startedAtMs = performance.now();
    let writtenAtMs = startedAtMs;
    while (performance.now() < Math.min(writtenAtMs + EXIT_SILENCE_MS_MAX, startedAtMs + EXIT_MS_MAX)) {
      if (this.#flush()) writtenAtMs = performance.now();
      if (!this.#isReaderBehind) return;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, EXIT_RETRY_MS);
    }
  }

  #next(): Buffer | undefined {
    const lineCount = this.#droppedLines;
    this.#droppedLines = 0;
    return lineCount > 0 ? Buffer.from(this.describeGap(lineCount)) : this.#takeOldest();
  }

  #takeOldest(): Buffer | undefined {
    const bytes = this.#waiting.shift();
    this.#waitingBytes -= bytes?.length ?? 0;
    return bytes;
  }

  #setBlocking(isBlocking: boolean): void {
    if (process.platform !== 'win32') this.#stream._handle?.setBlocking?.(isBlocking);
  }
}

export function gapMessage(lineCount: number): string {
  return `lines that were dropped here, because they could not be written: ${lineCount}`;
}

function lineCountOf(bytes: Buffer): number {
  return bytes.reduce((count, byte) => count + Number(byte === NEWLINE), 0);
}
