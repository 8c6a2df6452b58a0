import type { CancelSignal } from '../lib/async/cancellation.js';
import { onAbort } from '../lib/async/on-abort.js';
import type { CallerWatch } from '../lib/async/waiting-line.js';
import type { CallContext } from './customer-store.js';
import { RingfoldError } from './errors.js';

/** The part of a `Clock` that enforces a deadline. */
export interface Timers {
  monotonicMs(): number;
  schedule(delayMs: number, task: () => void): () => void;
}

export type Caller = Pick<CallContext, 'deadlineMs' | 'signal' | 'cancellation'>;

// Made once, because a flood leaves by the thousand.
export const CANCELLED = new RingfoldError('CANCELLED', 'the caller cancelled');
export const EXPIRED = new RingfoldError(
  'DEADLINE_EXCEEDED',
  'the deadline passed while the call waited in a queue',
);

/** Takes a call out of a queue with CANCELLED or DEADLINE_EXCEEDED. It starts to watch only if the call has to wait. */
export function watchCaller(caller: Caller, clock: Timers): CallerWatch {
  return (leave) => {
    let end: CallEnd | undefined;
    end = new CallEnd(caller, clock, () => leave(end?.isDeadlinePassed ? EXPIRED : CANCELLED));
    return () => {
      end.close();
      // On a busy node, the turn may come before the timer.
      if (clock.monotonicMs() >= caller.deadlineMs) leave(EXPIRED);
    };
  };
}

/** Wakes a waiting call when the caller cancels, its deadline passes or the node stops. */
export class CallEnd {
  /**
   * Set by the deadline's timer. Reading the clock could miss the deadline, because the timer may fire slightly early,
   * and fires only once.
   */
  isDeadlinePassed = false;
  private readonly signals: readonly (CancelSignal | undefined)[];
  private readonly onEnd: () => void;
  private readonly cancelTimer: (() => void) | undefined;

  /** Calls `onEnd` at once if the call has ended already. */
  constructor(caller: Caller, clock: Timers, onEnd: () => void, stopping?: AbortSignal) {
    const { deadlineMs } = caller;
    this.signals = [caller.cancellation ?? caller.signal, stopping];
    this.onEnd = onEnd;
    for (const one of this.signals) onAbort(one, onEnd);
    if (this.signals.some((one) => one?.aborted)) onEnd();
    if (!Number.isFinite(deadlineMs)) return;
    this.cancelTimer = clock.schedule(Math.max(0, Math.ceil(deadlineMs - clock.monotonicMs())), () => {
      this.isDeadlinePassed = true;
      onEnd();
    });
  }

  close(): void {
    this.cancelTimer?.();
    for (const one of this.signals) one?.removeEventListener('abort', this.onEnd);
  }
}
