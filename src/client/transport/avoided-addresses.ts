const PAUSE_MS_MIN = 500;
const PAUSE_MS_MAX = 10_000;

/** Addresses that failed a moment ago. With each further failure in a row they are avoided for longer. */
export class AvoidedAddresses {
  /** Times are on the scale of `performance.now()`. */
  private readonly pauses = new Map<string, { untilMs: number; lengthMs: number }>();

  has(address: string): boolean {
    const pause = this.pauses.get(address);
    if (pause === undefined) return false;
    const sinceMs = performance.now() - pause.untilMs;
    if (sinceMs >= PAUSE_MS_MAX) this.pauses.delete(address);
    return sinceMs < 0;
  }

  /** A failure during a pause comes from an earlier call, so it does not extend the pause. */
  add(address: string): void {
    if (this.has(address)) return;
    const before = this.pauses.get(address);
    const lengthMs = before === undefined ? PAUSE_MS_MIN : Math.min(PAUSE_MS_MAX, 2 * before.lengthMs);
    this.pauses.set(address, { untilMs: performance.now() + lengthMs, lengthMs });
  }

  delete(address: string): void {
    this.pauses.delete(address);
  }
}
