/**
 * `ringfold tail` passes items on in one of three ways: it prints them (`printed-output.ts`), prints them and awaits
 * acknowledgements (`acknowledged-output.ts`), or runs a command (`command-runs.ts`).
 *
 * Each way reports how much is done, and `checkpoint-saver.ts` never saves a position beyond that. After a crash, items
 * may therefore be repeated, but none is skipped unless it was done. Without acknowledgements, a printed item is done
 * once it is written or read from the pipe, even if the reader has not processed it.
 */

import type { RedactionItem, RemovalItem, SubscriptionItem } from '../../client/types.js';

/** An event, a removal or a redaction. */
export type TailItem = Exclude<SubscriptionItem, { kind: 'caughtUp' }> | RemovalItem | RedactionItem;

/** Passes items to a reader, and tracks how far the reader has got. */
export interface Delivery {
  /** Grows with each item. Each implementation chooses its unit. */
  readonly handedOver: number;
  /** Resolves when the item is on its way and the next one may follow. @throws CANCELLED if it was not taken */
  hand(item: TailItem): Promise<void>;
  /** Returns how much is done, in the unit of `handedOver`. Does not wait for the reader. */
  done(): Promise<number>;
  /** Call after the last item. Waits until everything is done, or no more progress is possible. */
  settle(): Promise<void>;
}
