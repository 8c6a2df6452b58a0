import type { Clock } from '../../../ports/clock.js';

/** Unused bandwidth of up to this long can be spent in one burst. */
const BURST_MS = 100;

/** A limit on bytes per second, shared by all callers. */
export class BandwidthLimit {
  private readonly clock: Clock;
  private readonly bytesPerSecond: number;
  private freeAtMs = 0;

  constructor(clock: Clock, bytesPerSecond: number) {
    this.clock = clock;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Resolves when this many bytes may be sent. */
  async take(sizeBytes: number): Promise<void> {
    const nowMs = this.clock.monotonicMs();
    const startMs = Math.max(this.freeAtMs, nowMs - BURST_MS);
    this.freeAtMs = startMs + (sizeBytes / this.bytesPerSecond) * 1000;
    const waitMs = this.freeAtMs - nowMs;
    if (waitMs > 0) await new Promise<void>((resolve) => this.clock.schedule(waitMs, resolve));
  }
}
