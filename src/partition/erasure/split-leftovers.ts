import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { PartitionScope } from '../partition-scope.js';
import { hashOfExpiry } from '../rows/keys.js';
import { DERIVED_ROW_KINDS, HASHED_KINDS } from '../rows/row-kinds.js';
import { deleteRows } from './delete-rows.js';
import { FileClearing } from './file-clearing.js';

/** Clears what is left of customers that a split has moved to another partition, from the log and the files too. */
export class SplitLeftovers {
  /** The pending clearing. A new request replaces it, because the work must then start over. */
  private pending: { files?: FileClearing } | undefined;
  private hasForgotten = false;

  /** Whether there is something that should not wait for the next round of erasure. */
  get isUrgent(): boolean {
    return this.pending !== undefined;
  }

  /** Whether anything is left to clear, urgent or not. */
  get isPending(): boolean {
    return this.isUrgent || this.hasForgotten;
  }

  /** Records that the rows or the log may have something of a customer who has left. */
  expect(): void {
    this.pending = {};
  }

  /**
   * Records that customers who left with a split were deleted from a view. Their keys are still in the log and in
   * files, which a removal in their new partition would not clear. This happens many times in a row, so it waits for a
   * regular round.
   */
  markForgotten(): void {
    this.hasForgotten = true;
  }

  /** Clears as much as it can now. `isUrgent` says whether something is left. */
  async clear(scope: PartitionScope): Promise<void> {
    if (this.hasForgotten && this.pending === undefined) {
      this.hasForgotten = false;
      this.expect();
    }
    const { pending } = this;
    if (pending === undefined) return;
    if (pending.files === undefined && !(await scope.dropLog())) return;
    pending.files ??= await deleteLeftovers(scope);
    if ((await pending.files.goOn(scope)) && this.pending === pending) this.pending = undefined;
  }
}

async function deleteLeftovers(scope: PartitionScope): Promise<FileClearing> {
  const { keys, range } = scope;
  const outside = [
    { start: 0, end: range.start },
    { start: range.end, end: HASH_SPACE_SIZE },
  ].filter(({ start, end }) => end > start);
  const ranges = HASHED_KINDS.flatMap((kind) => outside.map((hashes) => keys.ofHashes(kind, hashes)));
  for (const rows of ranges) await deleteRows(scope, rows, () => true);
  const expiries = keys.all('expiry');
  await deleteRows(scope, expiries, ({ key }) => !keys.has(hashOfExpiry(key)));
  const derived = DERIVED_ROW_KINDS.map((kind) => keys.all(kind));
  return new FileClearing([keys.all('entry'), ...ranges, expiries, ...derived]);
}
