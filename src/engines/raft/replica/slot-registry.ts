import { decodeSlots, encodeSlots, type Slots } from '../../../codec/replica-rows.js';
import { RingfoldError } from '../../../core/errors.js';
import { untilAborted } from '../../../lib/async/on-abort.js';
import { FileClearing } from '../../../partition/erasure/file-clearing.js';
import { SLOTS_KEY, SlotKeys } from '../../../partition/rows/keys.js';
import { SLOT_KINDS } from '../../../partition/rows/row-kinds.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { ByteRange, RowBatch, Storage } from '../../../ports/storage.js';
import { refusalToStart } from './fatal-damage.js';

/** Rows deleted in one batch. */
const ROWS_PER_BATCH = 1000;
/** The most slots in one compaction. Other erasures wait for it. */
const SLOTS_PER_RUN_MAX = 16;

/**
 * Tracks which slots are free and which must be cleared. A new slot counts as discarded until it is switched on, so an
 * interrupted copy leaves nothing behind.
 */
export class SlotRegistry {
  private readonly storage: Storage;
  private readonly writes: BackgroundWrites;
  private nextSlot = 1;
  private discarded = new Set<number>();
  /** Discarded slots that are being filled. */
  private readonly filling = new Set<number>();
  /** Discarded slots whose rows are deleted but may still be in files, in runs of consecutive slots. */
  private readonly emptied = new Map<readonly number[], FileClearing>();

  /** @throws STORAGE_DAMAGED */
  constructor(storage: Storage, writes: BackgroundWrites) {
    this.storage = storage;
    this.writes = writes;
    this.reload();
  }

  /** Reads the state again, after the store was reopened or was written to without this registry. */
  reload(): void {
    const { nextSlot, discardedSlots } = readSlots(this.storage);
    // Never reuse a slot whose allocation failed, because something may have been written to it.
    this.nextSlot = Math.max(this.nextSlot, nextSlot);
    this.discarded = new Set(discardedSlots);
    this.emptied.clear();
  }

  /** Whether a slot is being filled, or waits to be cleared. */
  get hasDiscarded(): boolean {
    return this.discarded.size > 0;
  }

  isDiscarded(slot: number): boolean {
    return this.discarded.has(slot);
  }

  /** Returns the later slots that are not marked for clearing. Each is in use, or was cleared earlier. */
  allocatedAfter(slot: number): number[] {
    const later = Array.from({ length: Math.max(0, this.nextSlot - slot - 1) }, (_, at) => slot + 1 + at);
    return later.filter((one) => !this.discarded.has(one));
  }

  /** Returns an unused slot, once its allocation is durable. */
  async allocate(): Promise<number> {
    const slot = this.nextSlot;
    this.nextSlot++;
    this.filling.add(slot);
    try {
      await this.writes.write((batch) => this.discard(batch, slot));
    } catch (error) {
      this.abandon(slot);
      throw error;
    }
    return slot;
  }

  /** Marks the slot as in use. Call it for the batch that starts using the slot. */
  switchOn(batch: RowBatch, slot: number): void {
    this.filling.delete(slot);
    this.discarded.delete(slot);
    this.put(batch);
  }

  /** Marks the slot for clearing, and releases its entries. Call it for the batch that stops using the slot. */
  discard(batch: RowBatch, slot: number): void {
    const { entryLog } = this.storage;
    if (entryLog?.isInUse) entryLog.release(batch, slot, Number.POSITIVE_INFINITY);
    this.discarded.add(slot);
    this.put(batch);
  }

  /** Releases an allocated slot for clearing, unless it was switched on. */
  abandon(slot: number): void {
    this.filling.delete(slot);
  }

  /**
   * Clears the discarded slots until `signal` is aborted. Returns false if a slot still waits for scans to end.
   * @throws the signal's reason during a compaction, which it does not wait for
   * @throws STORAGE_DAMAGED after the other slots are cleared, if one has an unreadable block
   */
  async clear(signal: AbortSignal): Promise<boolean> {
    const isStopped = () => signal.aborted;
    // Delete first, so that no slot's rows wait for the compactions of the slots before it.
    const damage = await this.emptyDiscarded(isStopped);
    for (const [run, files] of this.emptied) {
      if (isStopped()) break;
      if (!(await untilAborted(files.goOn(this.storage, isStopped), signal))) continue;
      await this.writes.write((batch) => {
        for (const slot of run) this.discarded.delete(slot);
        this.put(batch);
      });
      this.emptied.delete(run);
    }
    if (isStopped()) return false;
    if (damage !== undefined) throw damage;
    return this.emptied.size === 0;
  }

  /** Deletes the rows of the discarded slots. Returns the damage that prevented emptying one, if any. */
  private async emptyDiscarded(isStopped: () => boolean): Promise<RingfoldError | undefined> {
    const emptiedBefore = new Set([...this.emptied.keys()].flat());
    const emptiedNow: number[] = [];
    let damage: RingfoldError | undefined;
    for (const slot of [...this.discarded]) {
      // Check again, because a slot that was being filled may be in use by now. A discarded slot that is not being
      // filled is safe to clear, since no slot is allocated twice.
      if (!this.discarded.has(slot) || this.filling.has(slot) || emptiedBefore.has(slot)) continue;
      const unreadable = await this.deleteReadable(rangesOf([slot]), isStopped);
      damage ??= unreadable;
      if (isStopped()) break;
      if (unreadable === undefined) emptiedNow.push(slot);
    }
    // Clear the files of every emptied slot, because they may hold a removed customer's rows. After a crash, that is
    // possible even if no row was left to delete.
    for (const run of runsOf(emptiedNow)) this.emptied.set(run, new FileClearing(rangesOf(run)));
    return damage;
  }

  /** Deletes the rows of these ranges. Returns the damage that prevented deleting a range, if any. */
  private async deleteReadable(
    ranges: readonly ByteRange[],
    isStopped: () => boolean,
  ): Promise<RingfoldError | undefined> {
    let damage: RingfoldError | undefined;
    for (const range of ranges) {
      try {
        await this.deleteRows(range, isStopped);
      } catch (thrown) {
        damage = RingfoldError.from(thrown);
        if (damage.code !== 'STORAGE_DAMAGED') throw thrown;
      }
    }
    return damage;
  }

  /**
   * Deletes a range in batches. It never scans a row twice, because the store keeps a deleted row, even a damaged one,
   * until the write-ahead log is flushed.
   */
  private async deleteRows({ start, end }: ByteRange, isStopped: () => boolean): Promise<void> {
    while (!isStopped()) {
      const found = await this.firstKeys({ start, end });
      if (found.length === 0) return;
      await this.writes.write((batch) => {
        for (const key of found) batch.delete(key);
      });
      start = Buffer.concat([found.at(-1)!, Buffer.of(0)]);
    }
  }

  /** Returns the first keys of a range. It also returns the key of a damaged row, so that this row is deleted too. */
  private async firstKeys(range: ByteRange): Promise<Uint8Array[]> {
    const scan = this.storage.scan(range, { limit: ROWS_PER_BATCH });
    try {
      return (await scan.next(ROWS_PER_BATCH)).map(({ key }) => key);
    } catch (thrown) {
      const { code, details } = RingfoldError.from(thrown);
      if (code !== 'STORAGE_DAMAGED' || typeof details.keyHex !== 'string') throw thrown;
      const damaged = Buffer.from(details.keyHex, 'hex');
      const before = await this.firstKeys({ start: range.start, end: damaged });
      return before.length > 0 ? before : [damaged];
    } finally {
      await scan.close();
    }
  }

  private put(batch: RowBatch): void {
    batch.put(SLOTS_KEY, encodeSlots({ nextSlot: this.nextSlot, discardedSlots: [...this.discarded] }));
  }
}

/**
 * Groups consecutive slots. A compaction takes several syncs even if its range is empty, and a node that joins discards
 * one slot for each replica. A run has no gap, because compacting a slot in use would rewrite all its rows.
 */
function runsOf(slots: readonly number[]): number[][] {
  const runs: number[][] = [];
  for (const slot of slots.toSorted((a, b) => a - b)) {
    const run = runs.at(-1);
    if (run?.at(-1) === slot - 1 && run.length < SLOTS_PER_RUN_MAX) run.push(slot);
    else runs.push([slot]);
  }
  return runs;
}

/** Returns one range for each row kind. Keys sort by kind and then by slot. */
function rangesOf(run: readonly number[]): ByteRange[] {
  const [first, last] = [new SlotKeys(run[0]!), new SlotKeys(run.at(-1)!)];
  return SLOT_KINDS.map((kind) => ({ start: first.all(kind).start, end: last.all(kind).end }));
}

function readSlots(storage: Storage): Slots {
  try {
    const row = storage.getSync(SLOTS_KEY);
    return row === undefined ? { nextSlot: 1, discardedSlots: [] } : decodeSlots(row);
  } catch (error) {
    throw refusalToStart('the row that says which slots are free is damaged', error);
  }
}
