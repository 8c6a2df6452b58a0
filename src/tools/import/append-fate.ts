import type { ErrorCode, RingfoldError } from '../../core/errors.js';
import type { NumberedAppend } from './imported-append.js';

/**
 * The outcome of an append.
 * - `revived`: it was written, and brought back a removed customer.
 * - `suppressed`: it is part of a removed customer's order.
 * - `changed`: the store keeps another version of it.
 * - `waiting`: it is corrected after the whole file has been read.
 */
export type Fate =
  | 'written'
  | 'revived'
  | 'repeated'
  | 'filtered'
  | 'removed'
  | 'suppressed'
  | 'changed'
  | 'corrected'
  | 'waiting'
  | RingfoldError;
export type Fates = Map<NumberedAppend, Fate>;

/**
 * Errors that end the import, because every other line would get them too. Retryable errors end it as well, since the
 * client has already retried them.
 */
const FATAL_CODES: readonly ErrorCode[] = ['CANCELLED', 'CLOSED', 'STORAGE_FAILED'];

export function isFatal(error: RingfoldError): boolean {
  return error.retryable || FATAL_CODES.includes(error.code);
}
