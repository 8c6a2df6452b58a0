import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Clock } from './clock.js';

/**
 * Call before each step of a long call.
 * @throws UNAVAILABLE when the node is stopping, CANCELLED, DEADLINE_EXCEEDED
 */
export function checkStillWanted(
  { signal, deadlineMs }: Pick<CallContext, 'signal' | 'deadlineMs'>,
  clock: Clock,
  stopping: AbortSignal,
): void {
  if (stopping.aborted) throw nodeIsStopping();
  if (signal?.aborted) throw new RingfoldError('CANCELLED', 'the caller cancelled');
  if (clock.monotonicMs() >= deadlineMs)
    throw new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed before it was done');
}

export function nodeIsStopping(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the node is stopping');
}

export function nodeIsJoining(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining');
}
