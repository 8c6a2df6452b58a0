import type { RemovalItem, SubscriptionItem } from '../../client/types.js';

/** What a subscription tells of and a consumer gets. */
export type TailItem = Exclude<SubscriptionItem, { kind: 'caughtUp' }> | RemovalItem;

/** How what is told reaches a consumer, and what is known of how far the consumer has come. */
export interface Delivery {
  /** Grows with each item; in a unit of the delivery's own. */
  readonly handedOver: number;
  /** Resolves when the item is on its way and the next one may follow. @throws CANCELLED when it was not taken */
  hand(item: TailItem): Promise<void>;
  /** Up to where everything is done, in the unit of `handedOver`. Does not wait for the consumer. */
  done(): Promise<number>;
  /** No more items follow. Waits until everything is done, or nothing more can become done. */
  settle(): Promise<void>;
}
