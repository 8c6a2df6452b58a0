/** Lets at most `permits` tasks run at once; the others wait in order. */
export class Semaphore {
  private readonly permits: number;
  private free: number;
  private readonly waiting: (() => void)[] = [];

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

  async run<Result>(task: () => Promise<Result>): Promise<Result> {
    if (this.free > 0) this.free--;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = this.waiting.shift();
      // The permit is handed on; it becomes free only when nobody waits for it.
      if (next === undefined) this.free++;
      else next();
    }
  }
}
