import type { CallContext } from '../../core/customer-store.js';
import type { Identifier } from '../../core/shop/people.js';
import { NEVER_REMOVED } from '../../core/stream/removal-guard.js';
import { unchanged } from '../reserved-streams.js';
import { type Beginning, identity, type LinkHalf } from './aggregates.js';
import type { StoredClaim } from './claim-lookup.js';
import type { CustomerIdentity } from './customer-identities.js';
import { completionOf, unlessTooLate } from './identifier-claims.js';
import type { IdentityServices } from './services.js';

/** A claim that this call has written but not completed. Completing it creates its customer. */
export interface Stake {
  readonly identifier: Identifier;
  readonly claim: StoredClaim;
}

interface NewCustomer {
  readonly customerId: string;
  readonly beginning: Beginning;
  readonly stake: Stake | undefined;
  readonly links: readonly LinkHalf[];
}

/**
 * Begins an identity, completes a claim and adds halves of links, all in one entry. Returns undefined if the customer has
 * events or was ever removed, or if another caller has completed the claim.
 */
export async function createCustomer(
  { streams, model }: IdentityServices,
  { customerId, beginning, stake, links }: NewCustomer,
  context: CallContext,
): Promise<CustomerIdentity | undefined> {
  const completion = stake && completionOf(stake.identifier, stake.claim.state);
  const events = [
    ...(completion?.events ?? [{ type: 'began', data: beginning } as const]),
    ...links.map((data) => ({ type: 'linked', data }) as const),
  ];
  const expected = unchanged(undefined);
  const guards = model.aggregates.map(({ type }) => ({ aggregateType: type, expected }));
  const change = { ...completion, events, expected, guards, notRemovedAfter: NEVER_REMOVED };
  const revision = await streams.append(customerId, identity, change, context).catch(unlessTooLate);
  // Another caller may have appended the same events to an identity that had begun.
  if (revision !== events.length - 1) return undefined;
  const identifiers = events.flatMap(({ type, data }) => (type === 'identifier-added' ? [data] : []));
  return { ...identity.initial, ...beginning, identifiers, links, customerId, revision };
}
