import type { RingfoldError } from '../../core/errors.js';
import { type RemovalGuarded, removalConflict } from '../../core/stream/removal-guard.js';
import type { PartitionCopy } from '../partition-copy.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import { type CustomerAddress, customerAddress } from '../rows/keys.js';

/** Returns the refusal of a write whose customer was removed after its guard's position. */
export function guardFailure(
  { notRemovedAfter }: RemovalGuarded,
  address: CustomerAddress,
  rows: CustomerRows,
): RingfoldError | undefined {
  if (notRemovedAfter === undefined || rows.latest(address)?.hasTombstone === false) return undefined;
  const tombstone = rows.latestTombstone(address);
  const takenBack = tombstone?.streams.find(({ isTakenBack }) => isTakenBack);
  const removedAtIndex = Math.max(tombstone?.customerRemovedIndex ?? 0, takenBack?.index ?? 0);
  return removedAtIndex > notRemovedAfter ? removalConflict(address.customerId, removedAtIndex) : undefined;
}

/**
 * Refuses a write early if reads already show the removal, so that the person's data does not enter the log. The entry
 * is checked again when it is applied.
 * @throws CUSTOMER_REMOVED
 */
export function checkGuard(
  request: RemovalGuarded & { customerId: string },
  hash: number,
  copy: PartitionCopy,
): void {
  if (request.notRemovedAfter === undefined) return;
  // A remote store keeps no entries, and its rows would have to be fetched first.
  if (copy.remote !== undefined) return;
  const address = customerAddress('', request.customerId, hash);
  const failure = copy.guard(() => guardFailure(request, address, copy.customers));
  // Refuse only once readers see the removal. Otherwise the writer would identify the customer again without seeing the
  // removal, and its retry would pass the guard.
  if (failure !== undefined && !copy.customers.hasUnpublishedTombstone(address)) throw failure;
}
