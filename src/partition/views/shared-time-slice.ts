import { Queue } from '../../lib/collections/queue.js';
import type { Clock } from '../../ports/clock.js';

/**
 * Shares the event loop among the views of a node. All partitions together get one time slice per turn of the loop,
 * about as long as the rest of the turn. With a fixed slice they would fall behind the appends of a busy node, and then
 * have to scan the store.
 */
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
      if (this.waiting.size === 1) this.giveNextTurn();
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

  private giveNextTurn(): void {
    const othersBeginAtMs = Math.max(this.clock.monotonicMs(), this.endsAtMs);
    this.clock.defer(() => this.give(this.clock.monotonicMs() - othersBeginAtMs));
  }

  private give(othersMs: number): void {
    this.endsAtMs = this.clock.monotonicMs() + Math.min(Math.max(othersMs, SLICE_MS_MIN), SLICE_MS_MAX);
    this.beganAtCpuMs = this.cpuMs;
    this.waiting.shift()?.();
    if (this.waiting.size > 0) this.giveNextTurn();
  }
}

/** How long the work on views delays a lookup or an append on a quiet node, and on a busy one. */
const SLICE_MS_MIN = 1;
const SLICE_MS_MAX = 4;
