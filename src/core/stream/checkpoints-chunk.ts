/** Views and consumers as a backup holds them: see proto/ringfold/internal/keepers.proto. */

import type { KeyRange } from '../key-range.js';
import type { CheckpointRecord, Total } from './checkpoints.js';
import type { Cursor } from './cursor.js';

export type CheckpointDefinition = Pick<
  CheckpointRecord,
  'id' | 'aggregateType' | 'isByCustomer' | 'fingerprint'
>;

export interface BackedUpCheckpoint extends CheckpointDefinition {
  /** The cursor has only inherited positions, so it does not depend on the log of any partition. */
  readonly cursor: Cursor;
  /** False: the view is rebuilt from the events, and its cursor is at the beginning. */
  readonly hasRows: boolean;
  /** For shared totals: the build, as the backup's tombstones name it. */
  readonly build?: Pick<CheckpointRecord, 'number' | 'isRestored'>;
  /** See `total-pools.ts`. */
  readonly pool?: KeyRange;
}

export interface CheckpointList {
  readonly kind: 'list';
  readonly keepers: readonly BackedUpCheckpoint[];
}

export interface DerivedRowsChunk {
  readonly kind: 'rows';
  readonly keeperId: string;
  readonly customers: readonly CustomerKeys[];
  /** A consumer's rows are totals by customer. */
  readonly totals: readonly KeyedTotal[];
  /** In a restore of shared totals: the number of totals that earlier steps have sent to the partition. */
  readonly totalsBefore?: number;
  /** In a restore of rows from an earlier backup of the chain: its moment, as an origin index. */
  readonly asOfIndex?: number;
}

export type CheckpointsChunk = CheckpointList | DerivedRowsChunk;

export interface CustomerKeys {
  readonly customerId: string;
  /** Encoded, oldest first. */
  readonly keys: readonly Uint8Array[];
}

export interface KeyedTotal extends Total {
  readonly key: Uint8Array;
}

/** A chunk ends with the row that passes this size. */
export const CHECKPOINTS_CHUNK_BYTES = 256 * 1024;

const ROW_OVERHEAD_BYTES = 16;

export function derivedRowBytes(row: CustomerKeys | KeyedTotal): number {
  if ('value' in row) return ROW_OVERHEAD_BYTES + row.key.length + row.value.length;
  return row.keys.reduce((sum, key) => sum + key.length, ROW_OVERHEAD_BYTES + row.customerId.length);
}

/** Totals that are not by customer include what removed customers have added, so events cannot rebuild them. */
export function hasSharedTotals({ id, isByCustomer }: CheckpointDefinition): boolean {
  return id.startsWith('projection/') && !isByCustomer;
}
