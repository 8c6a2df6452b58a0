import { RingfoldError } from '../core/errors.js';

/** Roughly the time until another copy takes over. */
const RETRY_DAMAGED_MS = 100;

/** Reports a damaged copy as a transient failure if there are other copies, because one of them takes over. */
export function damagedCopyError(thrown: unknown, hasOthers: () => boolean): RingfoldError {
  const error = RingfoldError.from(thrown);
  const isDamaged = error.code === 'STORAGE_DAMAGED' || error.code === 'STORAGE_FAILED';
  if (!isDamaged || !hasOthers()) return error;
  const problem =
    error.code === 'STORAGE_DAMAGED'
      ? 'is damaged, and another one takes its place; try again'
      : `could not be used (${error.message}); try again: that may pass, or another one takes its place`;
  return new RingfoldError(
    'UNAVAILABLE',
    `the copy of the partition that was asked ${problem}. What was to be written may or may not be done: an append ` +
      'is safe to repeat with the same append id',
    { retryAfterMs: RETRY_DAMAGED_MS, cause: error },
  );
}
