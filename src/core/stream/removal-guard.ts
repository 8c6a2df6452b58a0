/** Keeps a write from bringing back a customer who was removed meanwhile: docs/internals/decisions/0053-removal-guards.md. */
import { RingfoldError } from '../errors.js';

export interface RemovalGuarded {
  /**
   * The write fails if its customer was removed after this index of the partition's log. It is not part of the
   * request's digest.
   */
  notRemovedAfter?: number | undefined;
}

/** The guard of a first attempt: any removal fails it. */
export const NEVER_REMOVED = 0;

export function removalConflict(customerId: string, removalPosition: number): RingfoldError {
  const message =
    `customer ${JSON.stringify(customerId)} was removed, so nothing was written: identify the customer again, and ` +
    `if the data may be stored, send it with notRemovedAfter ${removalPosition}`;
  return new RingfoldError('CUSTOMER_REMOVED', message, { details: { removalPosition } });
}

/** Returns the guard for the next attempt, or undefined if no guard has caused the failure. */
export function removalPositionOf(thrown: unknown): number | undefined {
  const position = thrown instanceof RingfoldError ? thrown.details.removalPosition : undefined;
  return position === undefined ? undefined : Number(position);
}
