import { RingfoldError } from '../core/errors.js';
import type { Reply } from '../lib/async/reply.js';
import { RETRY_WHEN_FULL_MS } from '../ports/partition-log.js';

/**
 * Bounds the data of all writes that wait for their answers. A partition's queue counts only requests, and each may have
 * a megabyte.
 */
export class WriteBudget {
  reservedBytes = 0;
  private readonly bytesMax: number;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** Takes the bytes until the returned reply gets its answer. @throws RESOURCE_EXHAUSTED */
  reserve<Result>(sizeBytes: number, reply: Reply<Result>): Reply<Result> {
    this.take(sizeBytes);
    return new Reservation(this, sizeBytes, reply);
  }

  /** @throws RESOURCE_EXHAUSTED */
  take(sizeBytes: number): void {
    const { reservedBytes, bytesMax } = this;
    if (reservedBytes + sizeBytes > bytesMax) {
      throw new RingfoldError(
        'RESOURCE_EXHAUSTED',
        `appends with ${reservedBytes} bytes are waiting, ${bytesMax} may; try again in ${RETRY_WHEN_FULL_MS} ms`,
        { retryAfterMs: RETRY_WHEN_FULL_MS },
      );
    }
    this.reservedBytes += sizeBytes;
  }

  giveBack(sizeBytes: number): void {
    this.reservedBytes -= sizeBytes;
  }
}

class Reservation<Result> implements Reply<Result> {
  private readonly budget: WriteBudget;
  private readonly sizeBytes: number;
  private readonly reply: Reply<Result>;

  constructor(budget: WriteBudget, sizeBytes: number, reply: Reply<Result>) {
    this.budget = budget;
    this.sizeBytes = sizeBytes;
    this.reply = reply;
  }

  resolve(result: Result): void {
    this.budget.giveBack(this.sizeBytes);
    this.reply.resolve(result);
  }

  reject(error: unknown): void {
    this.budget.giveBack(this.sizeBytes);
    this.reply.reject(error);
  }
}
