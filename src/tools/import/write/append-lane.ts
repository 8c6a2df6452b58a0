import type { NumberedAppend } from '../imported-append.js';

const BATCH_APPENDS_MAX = 500;
const BATCH_BYTES_MAX = 512 * 1024;
/** Two batches, so that one can be filled while the other is in flight. */
const WAITING_APPENDS_MAX = 2 * BATCH_APPENDS_MAX;
const WAITING_BYTES_MAX = 2 * BATCH_BYTES_MAX;

/** Sends a batch and records the outcome of each append. Rejects if the import cannot continue. */
export type SendBatch = (batch: readonly NumberedAppend[]) => Promise<void>;

/**
 * Sends appends one batch at a time, so they are written in order even with retries. Each batch takes what arrived
 * while the previous one was in flight, so batches are small when the node is fast and large when it is busy.
 */
export class AppendLane {
  readonly #send: SendBatch;
  #waiting: NumberedAppend[] = [];
  #waitingBytes = 0;
  #endLine = Number.POSITIVE_INFINITY;
  /** Resolves when the queue is empty. Undefined while the lane is idle. Stays rejected once a batch has failed. */
  #sending: Promise<void> | undefined;
  /** The batch in flight. */
  #answered: Promise<void> = Promise.resolve();

  constructor(send: SendBatch) {
    this.#send = send;
  }

  /** Returns a promise only if the append must wait for room. It rejects with the error of a failed batch. */
  add(append: NumberedAppend): Promise<void> | undefined {
    if (this.#waiting.length >= WAITING_APPENDS_MAX || this.#waitingBytes >= WAITING_BYTES_MAX)
      return this.#answered.then(() => this.add(append));
    if (append.lineNumber >= this.#endLine) return undefined;
    this.#waiting.push(append);
    this.#waitingBytes += append.sizeBytes;
    if (this.#sending === undefined) {
      this.#sending = this.#sendAll();
      // A failure is thrown by the next `add` that has to wait, or by `end`.
      this.#sending.catch(() => undefined);
    }
    return undefined;
  }

  /** Resolves when everything was answered. */
  async end(): Promise<void> {
    await this.#sending;
  }

  /** Drops all waiting and future appends from this line on. */
  endBefore(lineNumber: number): void {
    this.#endLine = Math.min(this.#endLine, lineNumber);
    this.#waiting = this.#waiting.filter((append) => append.lineNumber < lineNumber);
    this.#waitingBytes = this.#waiting.reduce((sum, append) => sum + append.sizeBytes, 0);
  }

  async #sendAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      this.#answered = this.#sendBatch();
      await this.#answered;
    }
    this.#sending = undefined;
  }

  async #sendBatch(): Promise<void> {
    // Appends from one turn of the event loop, such as the lines of one chunk, share a batch.
    await new Promise(setImmediate);
    const batch = this.#takeBatch();
    if (batch.length > 0) await this.#send(batch);
  }

  #takeBatch(): NumberedAppend[] {
    // A billing name is decided together with its order, so a batch does not end between the two.
    let name: NumberedAppend | undefined;
    let count = 0;
    let sizeBytes = 0;
    for (const append of this.#waiting) {
      const isFull =
        count >= BATCH_APPENDS_MAX || (count > 0 && sizeBytes + append.sizeBytes > BATCH_BYTES_MAX);
      if (isFull && append.record !== name?.record) break;
      if (append.billedOn !== undefined) name = append;
      else if (append.appendId === name?.billedOn) name = undefined;
      count++;
      sizeBytes += append.sizeBytes;
    }
    this.#waitingBytes -= sizeBytes;
    return this.#waiting.splice(0, count);
  }
}
