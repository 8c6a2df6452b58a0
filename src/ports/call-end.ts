import type { CallContext } from '../core/customer-store.js';
import type { CancelSignal } from '../lib/async/cancellation.js';
import { onAbort } from '../lib/async/on-abort.js';
import type { CallerWatch } from '../lib/async/waiting-line.js';
import { callerCancelled, deadlinePassed } from './call-checks.js';
import type { Cancel, Clock } from './clock.js';

type Caller = Pick<CallContext, 'deadlineMs' | 'signal' | 'cancellation'>;

// Made once, because a flood leaves by the thousand.
const CANCELLED = callerCancelled();
const EXPIRED = deadlinePassed();

/** Takes a call out of a queue with CANCELLED or DEADLINE_EXCEEDED. It starts to watch only if the call has to wait. */
export function watchCaller(caller: Caller, clock: Clock): CallerWatch {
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
  private readonly cancelTimer: Cancel | undefined;

  /** Calls `onEnd` at once if the call has ended already. */
  constructor(caller: Caller, clock: Clock, onEnd: () => void, stopping?: AbortSignal) {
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
