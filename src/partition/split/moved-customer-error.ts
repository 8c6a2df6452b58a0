import { RingfoldError } from '../../core/errors.js';
import { NOT_DONE } from '../../core/write-outcome.js';

const MOVED_ON = 'hasMovedOn';

/** The error for a customer that a split has moved to another partition. */
export function movedOn(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    "the customer's partition was split a moment ago, and the customer is in the new one; try again",
    { details: { [MOVED_ON]: true, ...NOT_DONE } },
  );
}

/** Whether a request was refused, without effect, because its customer is in another partition now. */
export function hasMovedOn(error: unknown): boolean {
  return error instanceof RingfoldError && error.details[MOVED_ON] === true;
}
