import { setMaxListeners } from 'node:events';

/**
 * Calls `listener` when the signal is aborted. One signal may end any number of calls at once: Node.js would warn of a
 * leak from the eleventh on.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): void {
  if (signal === undefined) return;
  setMaxListeners(0, signal);
  signal.addEventListener('abort', listener);
}
