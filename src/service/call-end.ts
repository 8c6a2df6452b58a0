import type { CallContext } from '../core/customer-store.js';
import { onAbort } from '../lib/async/on-abort.js';
import type { Cancel, Clock } from '../ports/clock.js';

/** Wakes a streaming call that sleeps between its answers when the caller cancels, its deadline passes or the node stops. */
export class CallEnd {
  /**
   * Set by the deadline's timer. Reading the clock could miss the deadline, because the timer may fire slightly early,
   * and fires only once.
   */
  isDeadlinePassed = false;
  private readonly signals: readonly (AbortSignal | undefined)[];
  private readonly onEnd: () => void;
  private readonly cancelTimer: Cancel | undefined;

  /** Calls `onEnd` at once if the call has ended already. */
  constructor({ signal, deadlineMs }: CallContext, clock: Clock, onEnd: () => void, stopping?: AbortSignal) {
    this.signals = [signal, stopping];
    this.onEnd = onEnd;
    for (const one of this.signals) onAbort(one, onEnd);
    if (this.signals.some((one) => one?.aborted)) onEnd();
    if (!Number.isFinite(deadlineMs)) return;
    this.cancelTimer = clock.schedule(Math.max(0, deadlineMs - clock.monotonicMs()), () => {
      this.isDeadlinePassed = true;
      onEnd();
    });
  }

  close(): void {
    this.cancelTimer?.();
    for (const one of this.signals) one?.removeEventListener('abort', this.onEnd);
  }
}
