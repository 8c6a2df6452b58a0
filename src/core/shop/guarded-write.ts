/**
 * The loop of every writer that must not bring a removed person back, on a node and in an import. It is the only loop
 * that handles guards, so no writer can skip the check for suppression. docs/internals/decisions/0053-removal-guards.md
 * explains the guards.
 */

import type { WantedCustomer } from '../customer-reading.js';
import { type Budgeted, untilDecided } from '../retry-budget.js';
import { NEVER_REMOVED, type RemovalGuarded, removalPositionOf } from '../stream/removal-guard.js';

/** The customer that a write is for, with its guard. */
export interface Recipient extends RemovalGuarded {
  readonly customerId: string;
  /**
   * Set if this call has created the customer. While its `$identity` has this revision, a writer may assume that no
   * linked customer has a profile.
   */
  readonly aloneAt?: number | undefined;
  /** Returns what a reading of the customer's person will probably ask for. A wrong guess costs only time. */
  readonly likelyReads?: (() => readonly WantedCustomer[]) | undefined;
}

/** The guards for the writes of one attempt. */
export interface RemovalGuards {
  /** Returns `notRemovedAfter` for a write. */
  of(customerId: string): number;
  /** Returns whether a write has failed because of its guard. The next attempt's guard then ignores that removal. */
  record(customerId: string, failure: unknown): boolean;
}

/**
 * Repeats `attempt` until it returns a result. An attempt checks for suppression, and then writes with its guards. A
 * guard fails the write if the customer was removed, unless an earlier attempt has already failed on that removal. A
 * removal stores its suppression first, so the next attempt's check sees it.
 * @throws as `untilDecided`
 */
export function writeGuarded<Result>(
  context: Budgeted,
  attempt: (guards: RemovalGuards) => Promise<Result | undefined>,
): Promise<Result> {
  const positions = new Map<string, number>();
  const record = (customerId: string, failure: unknown) => {
    const position = removalPositionOf(failure);
    if (position !== undefined) positions.set(customerId, Math.max(position, positions.get(customerId) ?? 0));
    return position !== undefined;
  };
  return untilDecided('the customer', context, () => {
    const earlier = new Map(positions);
    return attempt({ of: (id) => earlier.get(id) ?? NEVER_REMOVED, record });
  });
}
