import type { KeyRange } from '../key-range.js';

/** Where a subscription stands in one partition: everything before it was sent. */
export interface Cursor {
  /** Every commit up to this index was sent. */
  fromIndex: number;
  /** Of the commit at `fromIndex + 1`, so many events were sent as well. */
  sentEvents: number;
  /** While the past is being sent from the store, in key order instead of commit order. */
  scan?: ScanCursor;
  /**
   * Asks for a replica that has applied so much: one that has not may still have what was removed before. Between nodes,
   * in what a subscription begins with; no cursor that comes out of one has it.
   */
  appliedIndexMin?: number;
  /** Of the history that the cursor is of, at `reachedIndex`. Absent: from before there were marks. */
  mark?: number;
  /** Of the partition. Absent: as the cluster was founded. */
  range?: KeyRange;
  /** What was passed before a restore. It counts until `fromIndex` has reached the index of the restored rows. */
  inherited?: readonly InheritedCursor[];
}

/** A position from before a restore, for the customers of a range. Its indexes are origin indexes. */
export interface InheritedCursor extends Pick<Cursor, 'fromIndex' | 'sentEvents' | 'scan'> {
  range: KeyRange;
}

/** The highest index that the cursor speaks of. */
export function reachedIndex({ fromIndex, sentEvents, scan }: Cursor): number {
  return Math.max(sentEvents > 0 ? fromIndex + 1 : fromIndex, scan?.toIndex ?? 0);
}

export interface ScanCursor {
  /** Fixed when the scan began: it sends commits with fromIndex < index ≤ toIndex. */
  toIndex: number;
  /** The last event that the scan has passed; absent before the first. */
  last?: { customerId: string; aggregateType: string; revision: number };
  /** Of those who are told of removals: these come first. The key of the last one that the scan has passed. */
  lastRemoval?: Uint8Array;
}
