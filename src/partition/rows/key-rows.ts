/**
 * The built-in indexes whose keys come from events have a row for each key of a customer, instead of one list
 * (docs/internals/decisions/0103-keys-are-stored-with-their-events.md). So adding a key costs the same for every customer.
 *
 * - The leader puts an event's keys into its entry (`write/event-keys.ts`), and applying the entry stores them. The views
 *   job reads only the events that came without keys, as in a build.
 * - A customer may have more keys than one entry can delete. So a removal only writes a `removedKeys` row, which hides the
 *   keys from searches until `erasure/removed-keys-job.ts` has deleted them.
 * - Both kinds of rows hold the index of the entry that wrote them. A key is removed if its index is the lower one.
 */
import { decodeEntryIndex } from '../../codec/derived-rows.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import type { CustomerAddress } from './keys.js';
import type { RowReader } from './row-reader.js';

/** What a copy knows of its key rows without reading them. */
export class KeyRowStatus {
  /** Rings when a removal is published. */
  readonly wakeUp = new WakeUp();
  /** The rows that the copy began with count as one removal. */
  #removalCount = 1;
  #deletedCount = 0;
  readonly #lastKeylessIndexes = new Map<string, number>();

  /** False only if no search can meet a removed key. */
  get mayHaveRemoved(): boolean {
    return this.#deletedCount < this.#removalCount;
  }

  recordRemoval(): void {
    this.#removalCount++;
    this.wakeUp.ring();
  }

  /** @param deleteAll deletes the keys of all removals that were published before its call */
  async deleteRemoved(deleteAll: () => Promise<void>): Promise<void> {
    const count = this.#removalCount;
    await deleteAll();
    this.#deletedCount = count;
  }

  /** Records a commit whose keys, if it has any, were not stored with it. */
  recordKeyless(aggregateType: string, index: number): void {
    this.#lastKeylessIndexes.set(aggregateType, index);
  }

  /** The last such commit that this copy has applied since it was opened, or 0. */
  lastKeylessIndex(aggregateType: string): number {
    return this.#lastKeylessIndexes.get(aggregateType) ?? 0;
  }
}

/** Whether a customer has a key that a search has found. The key may have been deleted since. */
export function hasKey(
  rows: Pick<RowReader, 'keys' | 'get'>,
  checkpoint: number,
  address: CustomerAddress,
  key: Uint8Array,
): boolean {
  // Read the removal first, because its row is deleted after the keys.
  const removal = rows.get(rows.keys.removedKeys(checkpoint, address));
  const row = rows.get(rows.keys.eventKey(checkpoint, address, key));
  return row !== undefined && (removal === undefined || decodeEntryIndex(row) > decodeEntryIndex(removal));
}
