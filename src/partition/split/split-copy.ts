import type { SplitCopyRow } from '../../codec/replica-rows.js';
import type { KeyRange } from '../../core/key-range.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { RowBatch } from '../partition-scope.js';
import { hashOf, hashOfExpiry, parseDerivedKey, SlotKeys } from '../rows/keys.js';
import { cellOf, kindsWhere, ROW_KINDS } from '../rows/row-kinds.js';

/**
 * Everything that the new partition begins with. Erasures come first: each is either done before the rows that it concerns
 * are copied, or done again by the new partition. Folded states are not copied, since they can be made again.
 */
export const COPIED_KINDS = kindsWhere('split', 'copied', 'divided');
const COPIED_BY_CODE = new Map(COPIED_KINDS.map((kind) => [ROW_KINDS[kind] as number, kind]));

/**
 * The part of a partition that is about to be split off, in a slot of its own. A job copies the existing rows, and
 * from its start the rows of all entries go to both slots in the same batch. So once the job is done the copy stays
 * complete, also over a restart, and the split itself moves nothing (docs/internals/decisions/0019).
 */
export class SplitCopy {
  readonly child: number;
  readonly atHash: number;
  /** The new partition's range and keys. */
  readonly range: KeyRange;
  readonly keys: SlotKeys;
  isComplete: boolean;
  private readonly parent: PartitionCopy;

  constructor({ child, atHash, slot }: SplitCopyRow, isComplete: boolean, parent: PartitionCopy) {
    this.child = child;
    this.atHash = atHash;
    this.keys = new SlotKeys(slot);
    this.isComplete = isComplete;
    this.parent = parent;
    this.range = { start: atHash, end: parent.keys.range.end };
  }

  /** Wraps a batch of the parent, so that the rows that belong in the copy go there too. */
  mirrored(batch: RowBatch): RowBatch {
    return {
      put: (key, value) => {
        batch.put(key, value);
        if (this.includes(key)) batch.put(this.keys.moved(key), value);
      },
      delete: (key) => {
        batch.delete(key);
        if (this.includes(key)) batch.delete(this.keys.moved(key));
      },
      get sizeBytes() {
        return batch.sizeBytes;
      },
    };
  }

  /**
   * Whether a row of the parent belongs in the copy. Indexes are copied whole, because their rows are in the order of keys;
   * each partition leaves out the customers that it does not have. Totals by other keys than customers stay in the parent.
   */
  includes(key: Uint8Array): boolean {
    const kind = COPIED_BY_CODE.get(key[1]!);
    if (kind === undefined) return false;
    if (cellOf(kind, 'split') === 'copied') return true;
    const keyStart = cellOf(kind, 'key');
    if (keyStart === 'hash') return this.has(hashOf(key));
    if (keyStart === 'time') return this.has(hashOfExpiry(key));
    const { checkpoint } = parseDerivedKey(asBuffer(key));
    const { keepers } = this.parent.checkpoints.latest();
    return keepers.some(({ number, isByCustomer }) => number === checkpoint && isByCustomer);
  }

  private has(hash: number): boolean {
    return hash >= this.range.start && hash < this.range.end;
  }
}
