import { encodeSplitCopy, type SplitCopyRow } from '../../codec/replica-rows.js';
import type { KeyRange } from '../../core/key-range.js';
import { asBuffer } from '../../lib/bytes.js';
import type { BackgroundWrites } from '../../ports/background-writes.js';
import type { Row, RowBatch, Storage } from '../../ports/storage.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import { hashOf, hashOfExpiry, parseDerivedKey, SlotKeys } from '../rows/keys.js';
import { cellOf, kindsWhere, ROW_KINDS } from '../rows/row-kinds.js';

export interface SplitCopyOptions {
  storage: Storage;
  writes: BackgroundWrites;
  keys: SlotKeys;
  keepers: CheckpointRows;
}

/** Rows copied in one batch. */
const ROWS_PER_BATCH = 500;

/**
 * Everything that the new partition begins with. Erasures come first: what they ask for is either done before the rows that
 * it concerns are copied, or done once more by the new partition. Folded states are not copied; they are made again.
 */
const COPIED_KINDS = kindsWhere('split', 'copied', 'divided');
const COPIED_BY_CODE = new Map(COPIED_KINDS.map((kind) => [ROW_KINDS[kind] as number, kind]));

/**
 * The part of a partition that is about to be split off, in a slot of its own. What is there is copied in the background;
 * what is applied meanwhile, and from then on, is written to both slots in the same batch. So the copy is complete at
 * every moment once `run` is done, after a restart as well, and the split itself moves nothing (docs/internals/decisions/0019).
 */
export class SplitCopy {
  readonly child: number;
  readonly atHash: number;
  /** Of the new partition. */
  readonly keys: SlotKeys;
  isComplete: boolean;
  private readonly options: SplitCopyOptions;
  private readonly range: KeyRange;

  constructor({ child, atHash, slot }: SplitCopyRow, isComplete: boolean, options: SplitCopyOptions) {
    this.child = child;
    this.atHash = atHash;
    this.keys = new SlotKeys(slot);
    this.isComplete = isComplete;
    this.options = options;
    this.range = { start: atHash, end: options.keys.range.end };
  }

  /** Puts into both slots what belongs into both. */
  mirrored(batch: RowBatch): RowBatch {
    return {
      put: (key, value) => {
        batch.put(key, value);
        if (this.isCopied(key)) batch.put(this.keys.moved(key), value);
      },
      delete: (key) => {
        batch.delete(key);
        if (this.isCopied(key)) batch.delete(this.keys.moved(key));
      },
      get sizeBytes() {
        return batch.sizeBytes;
      },
    };
  }

  /**
   * Copies what there is. To be called when everything is durable that was applied before `mirrored` was first used.
   * @param onBytes waits as long as the copy should be held back
   * @param finish for the batch that makes the copy one that outlives a restart
   * @returns false when it was stopped
   */
  async run(
    isStopped: () => boolean,
    onBytes: (count: number) => Promise<void>,
    finish: (batch: RowBatch) => void,
  ): Promise<boolean> {
    const { keys, writes } = this.options;
    for (const kind of COPIED_KINDS) {
      let { start, end } = keys.ofHashes(kind, this.range);
      while (!isStopped()) {
        const rows = await this.rowsOf({ start, end });
        const last = rows.at(-1);
        if (last === undefined) break;
        const copied = rows.filter(({ key }) => this.isCopied(key));
        await onBytes(copied.reduce((sum, { key, value }) => sum + key.length + value.length, 0));
        if (isStopped()) return false;
        if (copied.length > 0) await writes.write((batch) => this.copy(copied, batch));
        start = Buffer.concat([last.key, Buffer.of(0)]);
      }
      if (isStopped()) return false;
    }
    await writes.write((batch) => {
      // The partition may go in this very batch: whoever takes it away asks whether the copy is complete.
      if (isStopped()) return;
      const { child, atHash } = this;
      batch.put(keys.splitCopy(), encodeSplitCopy({ child, atHash, slot: this.keys.slot }));
      finish(batch);
      this.isComplete = true;
    });
    return this.isComplete;
  }

  /** As the rows are now: they may have changed since they were found, or be gone. */
  private copy(rows: readonly Row[], batch: RowBatch): void {
    for (const { key } of rows) {
      const value = this.options.storage.getSync(key);
      if (value !== undefined) batch.put(this.keys.moved(key), value);
    }
  }

  private async rowsOf(range: { start: Uint8Array; end: Uint8Array }): Promise<Row[]> {
    const scan = this.options.storage.scan(range, { limit: ROWS_PER_BATCH });
    try {
      return await scan.next(ROWS_PER_BATCH);
    } finally {
      await scan.close();
    }
  }

  /**
   * Indexes are copied whole: their rows are in the order of keys, and each partition leaves out the customers that it does
   * not have. Of what projections say of other keys than customers, the old partition keeps the sums that there are.
   */
  private isCopied(key: Uint8Array): boolean {
    const kind = COPIED_BY_CODE.get(key[1]!);
    if (kind === undefined) return false;
    if (cellOf(kind, 'split') === 'copied') return true;
    const keyStart = cellOf(kind, 'key');
    if (keyStart === 'hash') return this.has(hashOf(key));
    if (keyStart === 'time') return this.has(hashOfExpiry(key));
    const { checkpoint } = parseDerivedKey(asBuffer(key));
    const { keepers } = this.options.keepers.latest();
    return keepers.some(({ number, isByCustomer }) => number === checkpoint && isByCustomer);
  }

  private has(hash: number): boolean {
    return hash >= this.range.start && hash < this.range.end;
  }
}
