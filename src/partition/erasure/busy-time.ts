import type { Clock } from '../../ports/clock.js';

/** Tasks that end within the same twentieth of the window are recorded as one, so that memory is bounded. */
const SPANS_PER_WINDOW = 20;

/** Measures for how much of the recent past at least one of some tasks was running. */
export class BusyTime {
  readonly windowMs: number;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #spans: { endedAtMs: number; durationMs: number }[] = [];
  #runningCount = 0;
  #runningSinceMs: number | undefined;

  constructor(clock: Pick<Clock, 'monotonicMs'>, windowMs: number) {
    this.#clock = clock;
    this.windowMs = windowMs;
  }

  /** The time that tasks have taken within the last `windowMs`, including those that are running. */
  get recentMs(): number {
    const nowMs = this.#clock.monotonicMs();
    const startMs = nowMs - this.windowMs;
    let sumMs = nowMs - (this.#runningSinceMs ?? nowMs);
    for (const { endedAtMs, durationMs } of this.#spans)
      sumMs += Math.max(0, Math.min(durationMs, endedAtMs - startMs));
    return Math.min(sumMs, this.windowMs);
  }

  async measure<Result>(task: () => Promise<Result>): Promise<Result> {
    this.#runningSinceMs ??= this.#clock.monotonicMs();
    this.#runningCount++;
    try {
      return await task();
    } finally {
      if (--this.#runningCount === 0) {
        this.#record(this.#runningSinceMs, this.#clock.monotonicMs());
        this.#runningSinceMs = undefined;
      }
    }
  }

  #record(beganAtMs: number, endedAtMs: number): void {
    const partOf = (atMs: number) => Math.floor((atMs * SPANS_PER_WINDOW) / this.windowMs);
    this.#spans = this.#spans.filter((span) => span.endedAtMs > endedAtMs - this.windowMs);
    const last = this.#spans.at(-1);
    const merged = last && partOf(last.endedAtMs) === partOf(endedAtMs) ? this.#spans.pop() : undefined;
    this.#spans.push({ endedAtMs, durationMs: endedAtMs - beganAtMs + (merged?.durationMs ?? 0) });
  }
}
