import { decodeVersionOffset, encodeVersionOffset } from '../../codec/rows.js';
import type { PartitionStorage, RowBatch } from '../../ports/storage.js';
import type { SlotKeys } from '../rows/keys.js';

/**
 * The highest version that a partition can have given to a value.
 * @param row its `valueVersions` row as of `appliedIndex`, if it has one
 */
export function highestVersion(row: Uint8Array | undefined, appliedIndex: number): number {
  return appliedIndex + offsetOf(row);
}

/**
 * Gives out the versions of values: the index of the writing entry plus the partition's offset. The offset is 0 until a
 * restore or an import brings a version that is ahead of the log. It only grows, so no later write repeats a version, not
 * even that of a deleted value.
 */
export class ValueVersions {
  private readonly storage: PartitionStorage;
  private readonly keys: SlotKeys;
  /** As of the last applied entry. Undefined until the row is read. */
  private offset: number | undefined;

  constructor(storage: PartitionStorage, keys: SlotKeys) {
    this.storage = storage;
    this.keys = keys;
  }

  /** The version of the values that the entry with this index writes. */
  at(index: number): number {
    this.offset ??= offsetOf(this.storage.getSync(this.keys.valueVersions()));
    return index + this.offset;
  }

  /** Makes every entry after `index` write versions above `version`. Entries from before feature level 7 never call this. */
  raise(batch: RowBatch, index: number, version: number): void {
    if (version <= this.at(index)) return;
    this.offset = version - index;
    batch.put(this.keys.valueVersions(), encodeVersionOffset(this.offset));
  }

  /** Call it when applied entries were dropped, or the rows replaced. */
  forget(): void {
    this.offset = undefined;
  }
}

function offsetOf(row: Uint8Array | undefined): number {
  return row === undefined ? 0 : decodeVersionOffset(row);
}
