import {
  decodeRange,
  decodeSplitCopy,
  encodeRange,
  type RangeRow,
  type SplitOff,
} from '../../codec/replica-rows.js';
import type { KeyRange } from '../../core/key-range.js';
import type { SplitEntry } from '../../core/stream/log-entry.js';
import type { RowBatch } from '../../ports/storage.js';
import type { PartitionCopy } from '../copy.js';
import type { SlotKeys } from '../rows/keys.js';
import type { Outcome } from '../write/outcome.js';
import { SplitCopy, type SplitCopyOptions } from './split-copy.js';

export interface SplittingOptions extends SplitCopyOptions {
  /** How the new partition's group begins; undefined unless all who vote in this one have a copy of the part. */
  splitOffAt: (entry: SplitEntry, rangeEnd: number) => SplitOff | undefined;
  /** Makes a replica of the new partition of what is in that slot, unless this one only learns. */
  putReplica: (splitOff: SplitOff, keys: SlotKeys, range: RangeRow, batch: RowBatch) => boolean;
  /** The range is another one: who keeps something of the others is to be told. */
  onNarrowed: (range: KeyRange) => void;
  copy: PartitionCopy;
  onOpened: () => void;
}

/** What a partition has to do with splits: its range, the part that is about to leave it, and those who ask for that later. */
export class Splitting {
  /** The part that is about to be split off. */
  copy: SplitCopy | undefined;
  /** A copy that was made in vain: to be cleared. */
  unused: SplitCopy | undefined;
  private readonly options: SplittingOptions;
  /** Of the entry that made the range what it is. */
  private splitIndex = 0;
  /** Those who have left can be found where they are now. */
  opened: Promise<void> = Promise.resolve();
  private resolveOpened: () => void = () => undefined;

  constructor(options: SplittingOptions) {
    this.options = options;
  }

  /** What the partition's rows say of it. @throws STORAGE_DAMAGED, STORAGE_FAILED */
  load(): void {
    const { storage, keys } = this.options;
    const range = storage.getSync(keys.rangeRow());
    if (range !== undefined) {
      const { start, end, index } = decodeRange(range);
      keys.range = { start, end };
      this.options.copy.openedRange = keys.range;
      this.splitIndex = index;
    }
    const copy = storage.getSync(keys.splitCopy());
    if (copy === undefined) return;
    const known = new SplitCopy(decodeSplitCopy(copy), true, this.options);
    if (keys.has(known.atHash)) this.copy = known;
    else this.unused = known;
  }

  /** From now on the copy gets all that is applied. */
  begin(split: { child: number; atHash: number; slot: number }): SplitCopy {
    this.copy = new SplitCopy(split, false, this.options);
    return this.copy;
  }

  /** The partition's rows go. Returns the slot of a complete copy, which is to go with them; 0: there is none. */
  end(): number {
    const { copy } = this;
    this.copy = undefined;
    return copy?.isComplete === true ? copy.keys.slot : 0;
  }

  /** For the rows that an entry becomes. */
  mirrored(batch: RowBatch): RowBatch {
    return this.copy === undefined ? batch : this.copy.mirrored(batch);
  }

  /** What was found out before the partition was split is of customers that it may not have any more. */
  isOfEarlierRange(derivedAtIndex: number): boolean {
    return derivedAtIndex < this.splitIndex;
  }

  apply(entry: SplitEntry, index: number, batch: RowBatch): Outcome {
    const { keys, splitOffAt, putReplica } = this.options;
    const { start, end } = keys.range;
    const { child, atHash } = entry;
    const splitOff = atHash > start && atHash < end ? splitOffAt(entry, end) : undefined;
    if (splitOff === undefined) return { kind: 'split', isApplied: false, index };
    const { copy } = this;
    this.copy = undefined;
    // A learner needs none: the new partition's leader sends it a snapshot.
    const isReplica =
      copy?.isComplete === true &&
      copy.child === child &&
      putReplica(splitOff, copy.keys, { start: atHash, end, index }, batch);
    if (isReplica) batch.delete(keys.splitCopy());
    else this.unused = copy;
    this.splitIndex = index;
    batch.put(keys.rangeRow(), encodeRange({ start, end: atHash, index, splitOff }));
    this.opened = new Promise((resolve) => {
      this.resolveOpened = resolve;
    });
    this.options.onNarrowed({ start, end: atHash });
    return { kind: 'split', isApplied: true, index };
  }

  /** The new partition is there for everybody who asks here, or another node has it. */
  markChildOpened(): void {
    // Whoever began to keep something since the split is to look again as well.
    this.options.onOpened();
    this.resolveOpened();
  }
}
