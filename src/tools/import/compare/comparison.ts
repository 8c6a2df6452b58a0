/**
 * Append ids only show whether a line was imported before. A row of a list or an order may also repeat or contradict what a
 * webhook, a program or another file has stored. So a comparison reads the streams of a batch, and replaces each such line by
 * the appends that the store lacks.
 *
 * A comparison writes no events. It plans them on a `StreamOverlay`, so that each line sees the lines before it. An append that
 * depends on what was read expects that revision. If another writer was faster, the line is compared again, so a comparison
 * must not count a line twice.
 */

import type { Fate } from '../append-fate.js';
import type { NumberedAppend } from '../imported-append.js';
import type { OnChange, OnOverlap, OnRemoved } from '../option-values.js';
import type { StoredStreams } from './stored-streams.js';

export interface WritePolicy {
  /** The shop that the file comes from (`--source`), or empty. */
  shop: string;
  /** When the file was exported (`--as-of`). Undefined for an undated file. */
  asOfMs?: number;
  onChange: OnChange;
  /** If undefined, the events are skipped and a warning says how to restore them. */
  onRemoved?: OnRemoved;
  /** Default `fail`. */
  onOverlap?: OnOverlap;
}

/**
 * A fate means that the append is not sent. A list is sent in its place, and each item is counted. If an item has an
 * `expected` revision and another writer was faster, the original append is compared again.
 */
export type Decision = Fate | readonly NumberedAppend[];

/** Compares appends with their stored streams before they are sent. It only reads. */
export interface Comparison {
  /**
   * @param batch in file order; earlier batches of its customers are stored, but this one is not
   * @returns the decisions; an append without one is sent unchanged
   */
  decide(batch: readonly NumberedAppend[], streams: StoredStreams): Promise<Map<NumberedAppend, Decision>>;
}
