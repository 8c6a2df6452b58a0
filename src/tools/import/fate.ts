import type { RingfoldError } from '../../core/errors.js';
import type { NumberedAppend } from './imported-append.js';

/**
 * What became of an append. `revived`: it is written, and a customer who had been removed is there again. `changed`: the
 * store keeps another version of it. `waiting`: it is corrected when the file has been read.
 */
export type Fate =
  | 'written'
  | 'revived'
  | 'repeated'
  | 'filtered'
  | 'removed'
  | 'changed'
  | 'corrected'
  | 'waiting'
  | RingfoldError;
export type Fates = Map<NumberedAppend, Fate>;
