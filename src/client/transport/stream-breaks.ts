import { originOf, type RingfoldError, withOrigin } from '../../core/errors.js';
import { type CallBounds, remainingMs } from './call-bounds.js';
import { withCallerStack } from './call-origin.js';
import type { Pauses } from './calls-under-way.js';
import { isTransient, retryDelayMs } from './retry.js';

/** With another node in reach, a stream has moved there by then. */
const WARN_AFTER_MS = 3000;

/** Paces the reconnections of a broken stream: it waits longer each time, until its patience runs out. */
export class StreamBreaks {
  private readonly pauses: Pauses;
  private readonly bounds: CallBounds;
  private failures = 0;
  private failingSinceMs = 0;
  private hasWarned = false;

  constructor(pauses: Pauses, bounds: CallBounds) {
    this.pauses = pauses;
    this.bounds = bounds;
  }

  /** Resets the delays, because something was received. */
  progressed(): void {
    this.failures = 0;
    this.hasWarned = false;
  }

  /**
   * Resolves when it is time to reconnect.
   * @param patienceMs how long to go on without any progress
   * @throws the error itself if it is final or the patience has run out; otherwise why the call was ended
   */
  async wait(error: RingfoldError, patienceMs: number): Promise<void> {
    if (!isTransient(error)) throw withCallerStack(error);
    if (this.failures === 0) this.failingSinceMs = performance.now();
    this.failures++;
    const delayMs = retryDelayMs(this.failures, error.retryAfterMs);
    const patienceLeftMs = patienceMs - (performance.now() - this.failingSinceMs);
    if (delayMs >= Math.min(patienceLeftMs, remainingMs(this.bounds))) throw withCallerStack(error);
    this.warnIfCutOff(error);
    await this.pauses.pause(delayMs, this.bounds).catch((end: RingfoldError) => {
      throw withCallerStack(withOrigin(end, originOf(error)));
    });
  }

  /** A stream may retry for ever, so only a warning can tell why it is silent. */
  private warnIfCutOff({ details, message }: RingfoldError): void {
    if (this.hasWarned || details.reason !== 'cut_off') return;
    this.hasWarned = performance.now() - this.failingSinceMs >= WARN_AFTER_MS;
    if (this.hasWarned) process.emitWarning(`no events arrive; ${message}`, { code: 'RINGFOLD_CUT_OFF' });
  }
}
