/**
 * What is kept under the name of an order that its shop has trashed before the store had it. It names no buyer.
 *
 * The ledger cannot hold that statement: a deletion names no buyer, and a failed checkout should create no customer.
 * Storing the order as cancelled would also change the sums of files that were imported before. So the tombstone is an
 * event in the hidden streams of the order's names, which every sale already reads to check for a removal.
 *
 * Tombstones never expire. Backups and exports have them, but lists of removals do not. Each newer export writes two
 * events for each failed or trashed order that the store lacks. The first tombstone gives a cluster its digest key, so
 * later imports check their records as they do after a removal.
 */
import { z } from 'zod';

/**
 * @limit shop Tombstones of trashed orders with one id, which several unnamed shops may use. The oldest is dropped.
 * [Counted](#counted-drops) as `tombstones`.
 */
const TOMBSTONES_MAX = 8;

export const ORDER_TOMBSTONE = z.strictObject({
  /** The order was gone at this time. */
  asOfMs: z.number(),
  /**
   * - `deletion`: a webhook without a time, so `asOfMs` is only its arrival.
   * - `id`, `number`: a dated record with, or without, the shop's internal id.
   */
  by: z.enum(['deletion', 'id', 'number']),
  /** The start of the hour in which the order was placed, if the record gives it. */
  placedAtMs: z.number().optional(),
  /** The site that has sent a deletion, if its shop has no name. */
  site: z.string().optional(),
});

export type OrderTombstone = z.infer<typeof ORDER_TOMBSTONE>;

/** Returns `stored` itself if the tombstone says nothing new. */
export function withTombstone(
  stored: readonly OrderTombstone[],
  added: OrderTombstone,
): readonly OrderTombstone[] {
  const same = stored.find((one) => isOfSameOrder(one, added));
  if (same !== undefined && same.asOfMs >= added.asOfMs) return stored;
  return [...stored.filter((one) => one !== same), added].slice(-TOMBSTONES_MAX);
}

/** Whether `withTombstone` drops the tombstone of another order. */
export function displacesTombstone(stored: readonly OrderTombstone[], added: OrderTombstone): boolean {
  return stored.length >= TOMBSTONES_MAX && !stored.some((one) => isOfSameOrder(one, added));
}

function isOfSameOrder(one: OrderTombstone, other: OrderTombstone): boolean {
  return one.site === other.site && one.by === other.by && one.placedAtMs === other.placedAtMs;
}
