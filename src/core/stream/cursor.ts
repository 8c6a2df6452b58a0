import type { KeyRange } from '../key-range.js';

/** Where a subscription stands in one partition: everything before it was sent. */
export interface Cursor {
  /** Every commit up to this index was sent. */
  fromIndex: number;
  /** This many events of the commit at `fromIndex + 1` were sent as well. */
  sentEvents: number;
  /** Set while old events are sent from the store, in key order instead of commit order. */
  scan?: ScanCursor;
  /**
   * Requires a replica that has applied this index, because one that lags may still have removed data. Only nodes set
   * it, in the cursor that starts a subscription. No returned cursor has it.
   */
  appliedIndexMin?: number;
  /** The subscriber does without the events of truncations up to this index. A feed lowers it to its applied index. */
  acceptedIndex?: number | undefined;
  /** The term mark at `reachedIndex`. Absent in cursors from before marks existed. */
  mark?: number;
  /** The partition's range. Absent if it is still the range at the cluster's founding. */
  range?: KeyRange;
  /** The reader's positions from before a restore. They apply until `fromIndex` reaches the index of the restored rows. */
  inherited?: readonly InheritedCursor[];
}

/** The `acceptedIndex` of a subscriber who does without all events that are truncated when its feed opens. */
export const ACCEPTS_ALL = Number.MAX_SAFE_INTEGER;

/** A position from before a restore, for the customers of a range. Its indexes are origin indexes. */
export interface InheritedCursor extends Pick<Cursor, 'fromIndex' | 'sentEvents' | 'scan'> {
  range: KeyRange;
}

/** The highest index that the cursor refers to. */
export function reachedIndex({ fromIndex, sentEvents, scan }: Cursor): number {
  return Math.max(sentEvents > 0 ? fromIndex + 1 : fromIndex, scan?.toIndex ?? 0);
}

export interface ScanCursor {
  /** The end of the scan, fixed when it began. The scan sends the commits with fromIndex < index ≤ toIndex. */
  toIndex: number;
  /** The last event that the scan has passed; absent before the first. */
  last?: { customerId: string; aggregateType: string; revision: number };
  /** The key of the last removal that the scan has passed. Subscribers who want removals get them first. */
  lastRemoval?: Uint8Array;
}
