/**
 * A partition is split while it serves (docs/internals/decisions/0019-partitions-split-by-copying.md). Each voter
 * copies the leaving range into a new slot (`copy-job.ts`), and meanwhile writes new rows to both slots. One log entry
 * then turns the copy into a partition, and moves no data.
 *
 * That entry takes effect only if all voters have a complete copy. Later entries for the moved customers are refused
 * without effect, and the erasure job clears their old rows.
 */

import {
  decodeRange,
  decodeSplitCopy,
  encodeRange,
  type RangeRow,
  type SplitCopyRow,
  type SplitOff,
} from '../../codec/replica-rows.js';
import type { PartitionSplit } from '../../core/cluster/cluster-record.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { SplitEntry } from '../../core/stream/log-entry.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { RowBatch } from '../partition-scope.js';
import type { StateWatchers } from '../read/state-watchers.js';
import type { SlotKeys } from '../rows/keys.js';
import type { Outcome } from '../write/outcome.js';
import { movedOn } from './moved-customer-error.js';
import { SplitCopy } from './split-copy.js';

/** The steps of a split that the engine carries out. */
export interface PartitionSplits {
  /** How the new partition's log begins. Undefined unless all voters of `partition` have a copy of the part. */
  splitOffAt(partition: number, entry: SplitEntry, rangeEnd: number): SplitOff | undefined;
  /** Makes the rows in the slot of `keys` a replica of the new partition. Returns false if this node is to have none. */
  putReplica(
    partition: number,
    splitOff: SplitOff,
    keys: SlotKeys,
    range: RangeRow,
    batch: RowBatch,
  ): boolean;
  /** Called once the split is durable. Resolves when requests find the new partition, here or on another node. */
  open(split: PartitionSplit): Promise<void>;
}

/** A partition's side of its splits: its range, and the copy of the part that is about to leave it. */
export class Splitting {
  /** The part that is about to be split off. */
  copy: SplitCopy | undefined;
  /** A copy that the split did not use. It waits to be cleared. */
  unused: SplitCopy | undefined;
  /** Resolves when the customers that have left can be found in their new partition. */
  opened: Promise<void> = Promise.resolve();
  private readonly parent: PartitionCopy;
  private readonly engine: PartitionSplits;
  private readonly watchers: StateWatchers;
  /** The index of the entry that gave the partition its range. */
  private splitIndex = 0;
  private isOpeningChild = false;
  private resolveOpened: () => void = () => undefined;

  constructor(parent: PartitionCopy, engine: PartitionSplits, watchers: StateWatchers) {
    this.parent = parent;
    this.engine = engine;
    this.watchers = watchers;
  }

  /** Reads the range and the copy from the partition's rows. @throws STORAGE_DAMAGED, STORAGE_FAILED */
  load(): void {
    const { parent } = this;
    const { keys } = parent;
    const range = parent.get(keys.rangeRow());
    if (range !== undefined) {
      const { start, end, index } = decodeRange(range);
      keys.range = { start, end };
      parent.openedRange = keys.range;
      this.splitIndex = index;
    }
    const copy = parent.get(keys.splitCopy());
    if (copy === undefined) return;
    const known = new SplitCopy(decodeSplitCopy(copy), true, parent);
    if (keys.has(known.atHash)) this.copy = known;
    else this.unused = known;
  }

  /** Whether there are rows that no erasure reaches yet: in an unused copy, or in a child that is not open. */
  get hasStrayRows(): boolean {
    return this.unused !== undefined || this.isOpeningChild;
  }

  /** The slots that have this partition's rows: its own, and then that of its copy. Erasure must clear both. */
  get slots(): SlotKeys[] {
    return this.copy === undefined ? [this.parent.keys] : [this.parent.keys, this.copy.keys];
  }

  /** From now on the copy gets the rows of all entries that are applied. */
  begin(split: SplitCopyRow): SplitCopy {
    this.copy = new SplitCopy(split, false, this.parent);
    return this.copy;
  }

  dropIncompleteCopy(): void {
    if (this.copy?.isComplete === false) this.copy = undefined;
  }

  /** Call when the partition's rows are given up. Returns the slot of a complete copy, which goes with them, or 0. */
  end(): number {
    const { copy } = this;
    this.copy = undefined;
    if (copy === undefined) return 0;
    if (copy.isComplete) return copy.keys.slot;
    // The copy must not be completed, not even in the same batch, because nothing would discard its slot.
    this.parent.endScopes(new RingfoldError('UNAVAILABLE', 'this copy is being replaced; try again'));
    return 0;
  }

  /** Wraps a batch, so that its rows reach the copy too. */
  mirrored(batch: RowBatch): RowBatch {
    return this.copy === undefined ? batch : this.copy.mirrored(batch);
  }

  /** Whether an entry was derived before the last split, so that it may concern customers who have left. */
  isOfEarlierRange(derivedAtIndex: number): boolean {
    return derivedAtIndex < this.splitIndex;
  }

  /** Proposes to give the hashes from `atHash` on to a new partition. @throws UNAVAILABLE when a replica is not ready */
  async propose(
    split: Pick<SplitEntry, 'child' | 'atHash' | 'ready' | 'leader'>,
    deadlineMs: number,
  ): Promise<void> {
    const { clock, log } = this.parent;
    const common = { space: '', customerId: '', actor: '', stampedAtMs: clock.nowMs() };
    const outcome = await log.propose({ kind: 'split', ...common, ...split }, { deadlineMs });
    if (outcome.kind === 'refused') throw outcome.error;
    if (outcome.kind === 'split' && outcome.isApplied) return;
    throw new RingfoldError(
      'UNAVAILABLE',
      'not all replicas have a copy of the part that is to be split off',
    );
  }

  apply(entry: SplitEntry, index: number, batch: RowBatch): Outcome {
    const { parent, engine, copy } = this;
    const { keys, number } = parent;
    const { start, end } = keys.range;
    const { child, atHash } = entry;
    const splitOff = atHash > start && atHash < end ? engine.splitOffAt(number, entry, end) : undefined;
    if (splitOff === undefined) return { kind: 'split', isApplied: false, index };
    this.copy = undefined;
    // A learner needs no copy: the new partition's leader sends it a snapshot.
    const isReplica =
      copy?.isComplete === true &&
      copy.child === child &&
      engine.putReplica(number, splitOff, copy.keys, { start: atHash, end, index }, batch);
    if (isReplica) batch.delete(keys.splitCopy());
    else this.unused = copy;
    this.splitIndex = index;
    batch.put(keys.rangeRow(), encodeRange({ start, end: atHash, index, splitOff }));
    this.isOpeningChild = true;
    this.opened = new Promise((resolve) => {
      this.resolveOpened = resolve;
    });
    parent.narrow({ start, end: atHash });
    this.endForeignInterests();
    return { kind: 'split', isApplied: true, index };
  }

  /** Opens the new partition, once the split is durable. */
  async openChild(child: number): Promise<void> {
    const { parent } = this;
    await this.engine.open({ partition: parent.number, child, atHash: parent.keys.range.end });
    // End all scopes again. Work that began after the split was applied has seen the tail and the routes from before
    // it.
    parent.endScopes(movedOn());
    this.endForeignInterests();
    this.isOpeningChild = false;
    this.resolveOpened();
  }

  private endForeignInterests(): void {
    this.watchers.endUnless((customerId) => this.parent.keys.has(customerHash('', customerId)));
  }
}
