import { Queue } from '../../lib/queue.js';
import type { Clock } from '../../ports/clock.js';

/** Divides the event loop among the partitions of a node that count: all of them together have one slice a turn. */
export class SharedTimeSlice {
  private readonly clock: Pick<Clock, 'defer' | 'monotonicMs' | 'cpuMs'>;
  private readonly waiting = new Queue<() => void>();
  private endsAtMs = 0;
  private beganAtCpuMs = 0;

  constructor(clock: Pick<Clock, 'defer' | 'monotonicMs' | 'cpuMs'>) {
    this.clock = clock;
  }

  /** Resolves when it is the caller's turn, which ends when `isOver`. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.waiting.push(resolve);
      if (this.waiting.size === 1) this.clock.defer(() => this.give());
    });
  }

  get isOver(): boolean {
    return this.clock.monotonicMs() >= this.endsAtMs;
  }

  /** CPU time that was used since the turn began: on a busy machine much less than has passed. */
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

/** Lookups and appends wait no longer than for this. */
const SLICE_MS = 1;
