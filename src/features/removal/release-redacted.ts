import type { CallContext } from '../../core/customer-store.js';
import type { Identifier } from '../../core/shop/people.js';
import { identity } from '../identity/aggregates.js';
import { isJunk, isSameIdentifier, normalized } from '../identity/identifiers.js';
import { profileIdentifiers } from '../identity/profile-identifiers.js';
import { endContactLinks } from '../identity/provisional-links.js';
import type { IdentityServices } from '../identity/services.js';
import { readPerson } from '../person-reads/person-reading.js';
import { storedWithdrawals } from './removal-scope.js';

/**
 * Erases an email address or a phone number from a person's identities, unless another of its profile events has it.
 * Returns the customers that it has changed.
 * @param event the event from which the value is redacted
 */
export async function releaseRedacted(
  services: IdentityServices,
  event: { readonly customerId: string; readonly revision: number },
  contact: Identifier,
  context: CallContext,
): Promise<string[]> {
  const { claims, hiddenIds, streams } = services;
  const identifier = normalized(contact);
  if (isJunk(identifier) || !(await hiddenIds.load(context))) return [];
  const isRedacted = (one: Identifier) => isSameIdentifier(normalized(one), identifier);
  const { customers } = (await readPerson(services, event.customerId, context)).person;
  for (const { customerId } of customers) {
    const skipped = customerId === event.customerId ? event.revision : undefined;
    if ((await profileIdentifiers(services, customerId, context, skipped)).some(isRedacted)) return [];
  }
  const changedIds = new Set<string>();
  const holder = await claims.holder(identifier, context);
  if (holder !== undefined && customers.some(({ customerId }) => customerId === holder.customerId)) {
    // A record with only this identifier will create a new customer, whom the person's withdrawals must bind too.
    await claims.keepWithdrawals(identifier, await storedWithdrawals(services, customers, context), context);
    await endContactLinks(services, identifier, context);
    await claims.release(identifier, context, holder.customerId);
    changedIds.add(holder.customerId);
  }
  // Refusals have the value too, and so does a claim whose release was interrupted.
  for (const { customerId } of customers)
    for await (const { type, data, revision } of streams.events(customerId, identity, context))
      if ((type === 'refused' || type === 'identifier-added') && isRedacted(data)) {
        await streams.redact(customerId, identity, revision, 'value', context);
        changedIds.add(customerId);
      }
  return [...changedIds];
}
