/**
 * A billing name is the name written on a sale. It is stored as a `name-changed` event that names its sale. It must not
 * replace a user's name, or stay behind when the shop corrects the buyer.
 *
 * A Shopify order that also has the user's name gives that name instead. A name from a user's own mapping is never a
 * billing name. An import stores each name only with its first order, and so does a webhook if the model has rules or
 * stages for `customer`.
 *
 * Invariants:
 * - The fold uses a billing name only while there is no other name. So no writer has to compare or restate it.
 * - Only the sale's holder gets the name. When the sale leaves, the name is *retracted*: a redaction replaces it with a
 *   text that the fold skips.
 */
import type { FoldedEvent } from '../../model/aggregate.js';
import { type CustomerState, changed } from '../customer-state.js';

/** The metadata field that has the id of the sale's ledger entry. */
export const BILLED_ON_FIELD = 'billingNameOf';
export const RETRACTED_NAME = '[retracted]';
export const NAME_CHANGED = 'name-changed';

export function isBillingName({ type, metadata }: Pick<FoldedEvent, 'type' | 'metadata'>): boolean {
  return type === NAME_CHANGED && metadata[BILLED_ON_FIELD] !== undefined;
}

export function hasBillingName(state: Partial<CustomerState> | undefined): boolean {
  return state?.changedAtMs?.billingName !== undefined;
}

/** Among billing names, that of the latest sale wins, and then the greater one. */
export function withBillingName(state: CustomerState, name: string, atMs: number): CustomerState {
  const { name: known, ...profile } = state.profile;
  const knownAtMs = state.changedAtMs.billingName ?? Number.POSITIVE_INFINITY;
  const wins = known === undefined || atMs > knownAtMs || (atMs === knownAtMs && name > known);
  if (!wins || name === RETRACTED_NAME) return state;
  return changed(state, {
    profile: { name, ...profile },
    changedAtMs: { ...state.changedAtMs, name: atMs, billingName: atMs },
  });
}
