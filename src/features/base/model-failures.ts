import { type ErrorCode, RingfoldError } from '../../core/errors.js';

/**
 * These errors skip one customer. A model that fails on that customer must not block links, or writes to other
 * customers.
 */
const MODEL_FAILURES: readonly ErrorCode[] = ['FOLD_FAILED', 'INVALID_EVENT', 'UNKNOWN_EVENT'];

export function unlessModelFailure(thrown: unknown): undefined {
  if (!MODEL_FAILURES.includes(RingfoldError.from(thrown).code)) throw thrown;
}
