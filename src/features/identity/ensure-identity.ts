import type { CallContext } from '../../core/customer-store.js';
import { writeGuarded } from '../../core/shop/guarded-write.js';
import { type CustomerIdentities, type CustomerIdentity, wasRemoved } from './customer-identities.js';
import type { Claims } from './identifier-claims.js';
import { TakeBack } from './undo-unguarded-writes.js';

export interface EnsureIdentityServices {
  readonly identities: CustomerIdentities;
  readonly claims: Claims;
}

/**
 * Gives a customer with events an identity, whose revision then protects a link or a claim against a removal. A removal
 * that came just before must not be undone by the new stream.
 * @throws CUSTOMER_REMOVED
 */
export async function ensureIdentity(
  { identities, claims }: EnsureIdentityServices,
  customer: CustomerIdentity,
  context: CallContext,
): Promise<CustomerIdentity> {
  if (customer.revision !== undefined) return customer;
  const isGone = async (one: CustomerIdentity) => (await identities.presence(one, context)) !== 'found';
  const beginning = { kind: customer.kind, removedAtMs: 0, isIdentified: false };
  const takeBack = new TakeBack<true>();
  const adopting = writeGuarded(context, async (guards) => {
    const begun = await identities.begin(customer, beginning, guards, context);
    if (begun !== undefined) takeBack.add(() => claims.takeBack(begun, context));
    else if (await isGone(customer)) throw wasRemoved(customer.customerId);
    return begun;
  });
  const adopted = await takeBack.after(adopting, async () => isGone(await adopting));
  if (adopted === undefined) throw wasRemoved(customer.customerId);
  return adopted;
}
