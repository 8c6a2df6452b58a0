import { latin1Text } from '../../lib/binary/bytes.js';
import type { PartitionScope } from '../partition-scope.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import { hashOfExpiry, type SlotKeys } from '../rows/keys.js';
import { DERIVED_ROW_KINDS, HASHED_KINDS } from '../rows/row-kinds.js';
import { hashesOutside, movedCustomerOf, rangesWithMoved } from '../split/moved-rows.js';
import type { Splitting } from '../split/splitting.js';
import { deleteRows } from './delete-rows.js';
import { FileClearing } from './file-clearing.js';

const CHECKED_ROWS_PER_PAGE = 256;

/** Clears what is left of customers that a split has moved to another partition, from the log and the files too. */
export class SplitLeftovers {
  /** The pending clearing. A new request replaces it, because the work must then start over. */
  private pending: { files?: FileClearing } | undefined;
  private hasForgotten = false;
  /** Defined until this replica has seen that no view or consumer has a row of a moved customer. */
  #sweepCheck: SweepCheck | undefined;

  /** Whether there is something that should not wait for the next round of erasure. */
  get isUrgent(): boolean {
    return this.pending !== undefined;
  }

  /** Whether anything is left to clear, urgent or not. */
  get isPending(): boolean {
    return this.isUrgent || this.hasForgotten || this.#sweepCheck !== undefined;
  }

  /** As `expect`, and views and consumers may have such customers too. Only the leader's entries delete those. */
  expectSplit(): void {
    this.#sweepCheck = new SweepCheck();
    this.expect();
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
  async clear(
    scope: PartitionScope,
    checkpoints: Pick<CheckpointRows, 'hasDropped'>,
    splitting: Pick<Splitting, 'slots'>,
  ): Promise<void> {
    const check = this.#sweepCheck;
    // The check does not see the rows of a checkpoint that was dropped before it was swept.
    if ((await check?.hasPassed(scope)) && !checkpoints.hasDropped && this.#sweepCheck === check) {
      this.#sweepCheck = undefined;
      this.hasForgotten = false;
      this.expect();
    }
    // One compaction at the end of the sweep is enough.
    if (this.hasForgotten && this.pending === undefined && this.#sweepCheck === undefined) {
      this.hasForgotten = false;
      this.expect();
    }
    const { pending } = this;
    if (pending === undefined) return;
    if (pending.files === undefined && !(await scope.dropLog())) return;
    pending.files ??= await deleteLeftovers(scope, splitting.slots);
    if ((await pending.files.goOn(scope)) && this.pending === pending) this.pending = undefined;
  }
}

/** Follows the leader's sweep through this replica's rows. Rows of moved customers never return, so one pass is enough. */
class SweepCheck {
  /** By the start of each range that was begun: its first row of a moved customer, or undefined if it has none. */
  readonly #firstMoved = new Map<string, Uint8Array | undefined>();

  async hasPassed(scope: PartitionScope): Promise<boolean> {
    for (const record of scope.checkpoints().keepers) {
      for (const { start, end } of rangesWithMoved(scope, record)) {
        const name = latin1Text(start);
        const from = this.#firstMoved.has(name) ? this.#firstMoved.get(name) : start;
        if (from === undefined) continue;
        for await (const rows of scope.pages({ start: from, end }, CHECKED_ROWS_PER_PAGE)) {
          const moved = rows.find(({ key }) => movedCustomerOf(scope, record, key) !== undefined);
          if (moved === undefined) continue;
          this.#firstMoved.set(name, moved.key);
          return false;
        }
        this.#firstMoved.set(name, undefined);
      }
    }
    return true;
  }
}

async function deleteLeftovers(scope: PartitionScope, slots: readonly SlotKeys[]): Promise<FileClearing> {
  const { keys, range } = scope;
  const outside = hashesOutside(range);
  const ranges = HASHED_KINDS.flatMap((kind) => outside.map((hashes) => keys.ofHashes(kind, hashes)));
  for (const rows of ranges) await deleteRows(scope, rows, () => true);
  const expiries = keys.all('expiry');
  await deleteRows(scope, expiries, ({ key }) => !keys.has(hashOfExpiry(key)));
  // Views are copied whole, so the copy for the next split has had those customers too.
  const derived = slots.flatMap((slot) => DERIVED_ROW_KINDS.map((kind) => slot.all(kind)));
  return new FileClearing([keys.all('entry'), ...ranges, expiries, ...derived]);
}
