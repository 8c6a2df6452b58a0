import { RingfoldError } from '../../../core/errors.js';
import { Queue } from '../../../lib/collections/queue.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { Clock } from '../../../ports/clock.js';
import type { RowBatch } from '../../../ports/storage.js';
import { FILLING_MS_MAX } from '../../batch-gathering.js';
import type { BatchSource, GroupCommit } from './group-commit.js';

interface Write {
  fill: (batch: RowBatch) => void;
  resolve: () => void;
  reject: (error: RingfoldError) => void;
}

/** The most background writes that may wait. All partitions together queue far fewer. */
const WAITING_MAX = 10_000;

/** Adds background writes to the group commit (ports/background-writes.ts). */
export class BackgroundWriter implements BackgroundWrites, BatchSource {
  private readonly loop: Pick<GroupCommit, 'wake' | 'stoppedBy' | 'addBackground'>;
  private readonly waiting = new Queue<Write>(WAITING_MAX);
  private underWay: Write[] = [];
  readonly #clock: Clock;

  constructor(loop: BackgroundWriter['loop'], clock: Clock) {
    this.#clock = clock;
    this.loop = loop;
    loop.addBackground(this);
  }

  write(fill: (batch: RowBatch) => void): Promise<void> {
    const stopped = this.loop.stoppedBy;
    if (stopped !== undefined) return Promise.reject(stopped);
    return new Promise((resolve, reject) => {
      if (!this.waiting.push({ fill, resolve, reject })) {
        reject(
          new RingfoldError('RESOURCE_EXHAUSTED', `${WAITING_MAX} background writes are waiting already`),
        );
        return;
      }
      this.loop.wake(this);
    });
  }

  get hasWork(): boolean {
    return this.waiting.size > 0;
  }

  collect(batch: RowBatch, sizeBytesMax: number): void {
    const { scheduler } = this.#clock;
    const endsAtMs = scheduler.workMs() + FILLING_MS_MAX;
    while (batch.sizeBytes < sizeBytesMax) {
      const write = this.waiting.shift();
      if (write === undefined) return;
      try {
        write.fill(batch);
        this.underWay.push(write);
      } catch (error) {
        // A failure such as a damaged row fails this write only, not the others in the batch.
        write.reject(RingfoldError.from(error));
      }
      if (scheduler.workMs() >= endsAtMs) return;
    }
  }

  settle(): void {
    const settled = this.underWay;
    this.underWay = [];
    for (const write of settled) write.resolve();
    if (this.hasWork) this.loop.wake(this);
  }

  fail(error: RingfoldError): void {
    const failed = this.underWay;
    this.underWay = [];
    for (let next = this.waiting.shift(); next !== undefined; next = this.waiting.shift()) failed.push(next);
    for (const write of failed) write.reject(error);
  }
}
