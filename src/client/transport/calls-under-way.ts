import { RingfoldError } from '../../core/errors.js';
import { onAbort } from '../../lib/async/on-abort.js';
import { type CallBounds, endOf, remainingMs } from './call-bounds.js';

/** Bounds the pause, however long a node asks the client to wait. */
const PAUSE_MS_MAX = 60_000;

/** Waits between two attempts of a call. */
export interface Pauses {
  /** Waits, or until `sooner` resolves, unless the call is ended before. @throws CLOSED, CANCELLED, DEADLINE_EXCEEDED */
  pause(delayMs: number, bounds: CallBounds, sooner?: Promise<void>): Promise<void>;
  /** @throws CLOSED, CANCELLED, DEADLINE_EXCEEDED */
  throwIfEnded(bounds: CallBounds): void;
}

/** The calls and pauses in progress, so that closing or a signal can end them. */
export class CallsUnderWay implements Pauses {
  private readonly cancels = new Set<() => void>();
  private closed: RingfoldError | undefined;

  /** The error that calls fail with after `close`. Undefined before that. */
  get closedBy(): RingfoldError | undefined {
    return this.closed;
  }

  get count(): number {
    return this.cancels.size;
  }

  async pause(delayMs: number, bounds: CallBounds, sooner?: Promise<void>): Promise<void> {
    this.throwIfEnded(bounds);
    await new Promise<void>((resolve) => {
      const finish = () => {
        clearTimeout(timer);
        release();
        resolve();
      };
      const timer = setTimeout(finish, Math.max(0, Math.min(delayMs, remainingMs(bounds), PAUSE_MS_MAX)));
      const release = this.add(bounds, finish);
      void sooner?.then(finish);
    });
    this.throwIfEnded(bounds);
  }

  throwIfEnded(bounds: CallBounds): void {
    const end = this.closed ?? endOf(bounds);
    if (end !== undefined) throw end;
  }

  /** Calls `cancel` on closing or when the signal is aborted. Call the result once the work is over. */
  add({ signal }: CallBounds, cancel: () => void): () => void {
    this.cancels.add(cancel);
    if (signal !== undefined) onAbort(signal, cancel);
    return () => {
      this.cancels.delete(cancel);
      signal?.removeEventListener('abort', cancel);
    };
  }

  close(error = closedError()): void {
    this.closed ??= error;
    for (const cancel of this.cancels) cancel();
  }
}

export function closedError(): RingfoldError {
  return new RingfoldError('CLOSED', 'the client was closed; connect again');
}
