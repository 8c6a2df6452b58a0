import type { RingfoldError } from '../../core/errors.js';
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
