import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';

const SILENCE_MS = 30_000;
const TOPICS_MAX = 256;

/** Limits the rate of each warning, so that a caller who retries in a loop cannot fill the log. */
export class ThrottledWarnings {
  private readonly logger: Logger;
  private readonly clock: Clock;
  private readonly saidAtMs = new Map<string, number>();

  constructor(logger: Logger, clock: Clock) {
    this.logger = logger;
    this.clock = clock;
  }

  warn(topic: string, fields: object, message: string): void {
    const nowMs = this.clock.monotonicMs();
    const saidAtMs = this.saidAtMs.get(topic);
    if (saidAtMs !== undefined && nowMs - saidAtMs < SILENCE_MS) {
      this.logger.debug(fields, message);
      return;
    }
    if (this.saidAtMs.size >= TOPICS_MAX) this.saidAtMs.clear();
    this.saidAtMs.set(topic, nowMs);
    this.logger.warn(fields, message);
  }

  /** The problem is over, so its next occurrence is logged at once. */
  forget(topic: string): void {
    this.saidAtMs.delete(topic);
  }
}
