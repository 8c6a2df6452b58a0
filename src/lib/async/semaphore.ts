import { type CallerWatch, WaitingLine } from './waiting-line.js';

/** Lets at most `permits` tasks run at once; the others wait in order. */
export class Semaphore {
  private readonly permits: number;
  private free: number;
  private readonly waiting = new WaitingLine();

  constructor(permits: number) {
    this.permits = permits;
    this.free = permits;
  }

  get isIdle(): boolean {
    return this.free === this.permits;
  }

  get isFull(): boolean {
    return this.free === 0;
  }

  /** @param watch ends the wait, but not a task that has started. Pass it if a call waits here. */
  async run<Result>(task: () => Promise<Result>, watch?: CallerWatch): Promise<Result> {
    if (this.free > 0) this.free--;
    else await this.waiting.wait(watch);
    try {
      return await task();
    } finally {
      const next = this.waiting.takeFirst();
      // The permit is handed on; it becomes free only when nobody waits for it.
      if (next === undefined) this.free++;
      else next();
    }
  }
}
