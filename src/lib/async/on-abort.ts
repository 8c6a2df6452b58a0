import { setMaxListeners } from 'node:events';
import type { CancelSignal } from './cancellation.js';

/**
 * Calls `listener` when the signal is aborted. It lifts the signal's limit on listeners, because many calls may share
 * one signal, and Node.js would warn of a leak from the eleventh on.
 */
export function onAbort(signal: CancelSignal | undefined, listener: () => void): void {
  if (signal === undefined) return;
  if (signal instanceof EventTarget) setMaxListeners(0, signal);
  signal.addEventListener('abort', listener);
}

/** Waits for a promise, but rejects with the signal's reason once that is aborted. The work itself goes on. */
export function untilAborted<Result>(
  awaited: Result | Promise<Result>,
  signal: AbortSignal,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const onEnd = () => reject(signal.reason);
    if (signal.aborted) onEnd();
    else signal.addEventListener('abort', onEnd);
    Promise.resolve(awaited)
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', onEnd));
  });
}
