import { RingfoldError } from '../core/errors.js';
import type { Logger } from './logger.js';

/** Returns the error for the caller. Our own faults are logged, with the details that the caller does not get. */
export function failureOf(thrown: unknown, logger: Logger): RingfoldError {
  const error = RingfoldError.from(thrown);
  if (error.code === 'INTERNAL') logger.error({ error: error.cause ?? error }, 'a call failed unexpectedly');
  if (error.code !== 'CLOSED') return error;
  // Another node, or this one after a restart, may serve the caller.
  return new RingfoldError('UNAVAILABLE', `the node is shutting down: ${error.message}`, { cause: error });
}
