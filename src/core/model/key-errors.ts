import { type ErrorDetails, RingfoldError } from '../errors.js';
import { NOTHING_STORED } from './rule-errors.js';
import type { Key } from './view-types.js';

export function keyTaken(index: string, key: Key, holder: string): RingfoldError {
  const text = JSON.stringify(key);
  return new RingfoldError(
    'KEY_TAKEN',
    `customer '${holder}' already has the key ${text} in the unique index '${index}'; ${NOTHING_STORED}`,
    { details: { index, holder, key: text } },
  );
}

/** Refuses a write whose keys cannot be checked, because the model fails for its customer or for another one. */
export function keysUnknown(index: string, cause: RingfoldError): RingfoldError {
  // The marks come first, because long details are truncated on the wire.
  const details: ErrorDetails = { index, isUnique: true, ...cause.details };
  return new RingfoldError('FOLD_FAILED', `${cannotCheck(index)}: ${cause.message}; ${NOTHING_STORED}`, {
    details,
  });
}

/** Whether a unique index has stopped a write. */
export function isKeyError(thrown: unknown): thrown is RingfoldError {
  return thrown instanceof RingfoldError && (thrown.code === 'KEY_TAKEN' || 'isUnique' in thrown.details);
}

/** Leaves only the index's name in a key error, because the rest is personal data. Other errors are returned unchanged. */
export function withoutKey(error: RingfoldError): RingfoldError {
  if (!isKeyError(error)) return error;
  const index = String(error.details.index);
  if (error.code === 'KEY_TAKEN') {
    const message = `another customer already has a key of this write in the unique index '${index}'; ${NOTHING_STORED}`;
    return new RingfoldError(error.code, message, { details: { index } });
  }
  const message = `${cannotCheck(index)}, because a function of the model fails; ${NOTHING_STORED}`;
  return new RingfoldError(error.code, message, { details: { index, isUnique: true } });
}

function cannotCheck(index: string): string {
  return `the unique index '${index}' cannot check this write`;
}
