import type { Cancel, Clock } from './clock.js';

/**
 * Calls `onTick` at a steady pace, at most once per turn of the event loop. Ticks missed in a stall are not made up,
 * and messages that arrived meanwhile are handled first. So no replica campaigns only because this node was busy.
 */
export class Ticker {
  private readonly clock: Clock;
  private readonly intervalMs: number;
  private readonly onTick: () => void;
  private cancel: Cancel | undefined;
  private isStopped = true;

  constructor(clock: Clock, intervalMs: number, onTick: () => void) {
    this.clock = clock;
    this.intervalMs = intervalMs;
    this.onTick = onTick;
  }

  start(): void {
    this.isStopped = false;
    this.schedule();
  }

  stop(): void {
    this.isStopped = true;
    this.cancel?.();
  }

  private schedule(): void {
    this.cancel = this.clock.schedule(this.intervalMs, () => {
      // Timers run before socket reads in a turn, and deferred tasks run after them.
      this.clock.defer(() => {
        if (this.isStopped) return;
        this.onTick();
        this.schedule();
      });
    });
  }
}
