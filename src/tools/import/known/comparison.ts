import type { OnChange, OnOverlap, OnRemoved } from '../choices.js';
import type { Fate } from '../fate.js';
import type { NumberedAppend } from '../imported-append.js';
import type { StoredStreams } from './stored-streams.js';

export interface WritePolicy {
  onChange: OnChange;
  /** Undefined: skip them, and say how to restore them. */
  onRemoved?: OnRemoved;
  /** Default `fail`. */
  onOverlap?: OnOverlap;
}

/**
 * A fate: the append is not sent. A list: these are sent in its place, and each is counted. If one of them has an
 * `expected` revision and another writer was faster, the original append is compared again.
 */
export type Decision = Fate | readonly NumberedAppend[];

/** Compares appends with their stored streams before they are sent. It only reads. */
export interface Comparison {
  /**
   * @param batch in the order of the file; earlier batches of its customers are stored, this one is not
   * @returns nothing for an append that is to be sent as it is
   */
  decide(batch: readonly NumberedAppend[], streams: StoredStreams): Promise<Map<NumberedAppend, Decision>>;
}
