import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { NOT_DONE } from '../core/write-outcome.js';
import type { Clock } from './clock.js';

type Cancellable = Pick<CallContext, 'signal' | 'isCancelled' | 'cancellation'>;

/**
 * Call before each step of a long call.
 * @throws UNAVAILABLE when the node is stopping, CANCELLED, DEADLINE_EXCEEDED
 */
export function checkStillWanted(
  context: Cancellable & Pick<CallContext, 'deadlineMs'>,
  clock: Clock,
  stopping?: AbortSignal,
): void {
  if (stopping?.aborted) throw nodeIsStopping();
  if (isCancelled(context)) throw callerCancelled();
  if (clock.monotonicMs() >= context.deadlineMs)
    throw new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed before it was done');
}

/** Reads `signal` only if it must, because some contexts create theirs on demand. */
export function isCancelled(context: Cancellable): boolean {
  return context.isCancelled ?? (context.cancellation ?? context.signal)?.aborted ?? false;
}

export function callerCancelled(): RingfoldError {
  return new RingfoldError('CANCELLED', 'the caller cancelled');
}

export function nodeIsStopping(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the node is stopping');
}

export function nodeIsJoining(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining', {
    details: NOT_DONE,
  });
}
