import { Queue } from '../../lib/collections/queue.js';

interface Job {
  readonly customerId: string;
  /** Never rejects. */
  readonly run: () => Promise<void>;
}

/**
 * Runs a bounded number of handlers at once, and never two for one customer. A leader also ensures that, but a new
 * leader delivers events again that this process is still handling.
 */
export class HandlerPool {
  private readonly concurrency: number;
  private readonly ready = new Queue<Job>();
  /** For each customer with a ready or running job, the jobs queued behind it. */
  private readonly later = new Map<string, Job[]>();
  private running = 0;
  private onStopped: (() => void) | undefined;

  constructor(concurrency: number) {
    this.concurrency = concurrency;
  }

  get isBusy(): boolean {
    return this.running > 0;
  }

  add(job: Job): void {
    const later = this.later.get(job.customerId);
    if (later !== undefined) return void later.push(job);
    this.later.set(job.customerId, []);
    this.ready.push(job);
    this.runReady();
  }

  /** Starts no more jobs, and resolves when none is running. Call it only once. */
  stop(): Promise<void> {
    return new Promise((resolve) => {
      this.onStopped = resolve;
      this.runReady();
    });
  }

  private runReady(): void {
    if (!this.isBusy) this.onStopped?.();
    while (this.onStopped === undefined && this.running < this.concurrency && this.ready.size > 0) {
      const { customerId, run } = this.ready.shift()!;
      this.running++;
      void run().then(() => {
        this.running--;
        const next = this.later.get(customerId)!.shift();
        if (next === undefined) this.later.delete(customerId);
        else this.ready.push(next);
        this.runReady();
      });
    }
  }
}
