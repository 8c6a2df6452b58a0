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
