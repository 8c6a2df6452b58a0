import { Queue } from '../../lib/queue.js';
import type { Clock } from '../../ports/clock.js';

/** Shares the event loop among the views of a node. All partitions together get one time slice per turn of the loop. */
export class SharedTimeSlice {
  private readonly clock: Pick<Clock, 'defer' | 'monotonicMs' | 'cpuMs'>;
  private readonly waiting = new Queue<() => void>();
  private endsAtMs = 0;
  private beganAtCpuMs = 0;

  constructor(clock: Pick<Clock, 'defer' | 'monotonicMs' | 'cpuMs'>) {
    this.clock = clock;
  }

  /** Resolves when the caller's slice begins. The caller asks for the next one once `isOver`. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.waiting.push(resolve);
      if (this.waiting.size === 1) this.clock.defer(() => this.give());
    });
  }

  get isOver(): boolean {
    return this.clock.monotonicMs() >= this.endsAtMs;
  }

  /** CPU time since the slice began. On a busy machine it is much less than the elapsed time. */
  get usedMs(): number {
    return this.cpuMs - this.beganAtCpuMs;
  }

  private get cpuMs(): number {
    return this.clock.cpuMs?.() ?? this.clock.monotonicMs();
  }

  private give(): void {
    this.endsAtMs = this.clock.monotonicMs() + SLICE_MS;
    this.beganAtCpuMs = this.cpuMs;
    this.waiting.shift()?.();
    if (this.waiting.size > 0) this.clock.defer(() => this.give());
  }
}

/** The longest that counting delays a lookup or an append. */
const SLICE_MS = 1;
