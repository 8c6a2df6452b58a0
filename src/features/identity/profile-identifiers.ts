import type { CallContext } from '../../core/customer-store.js';
import { isIdOwnAddress } from '../../core/shop/address-periods.js';
import { customer as customerAggregate } from '../../core/shop/customer.js';
import type { Identifier } from '../../core/shop/people.js';
import { isJunk, nameOf, normalized } from './identifiers.js';
import type { IdentityServices } from './services.js';

const PROFILE_EVENTS = ['registered', 'email-changed', 'phone-changed'];

/**
 * Returns the email addresses and phone numbers that the customer has had. A customer that was never identified has its
 * addresses and numbers only in its events, or as its id.
 * @param skippedRevision an event to leave out
 */
export async function profileIdentifiers(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
  skippedRevision?: number,
) {
  const found = new Map<string, Identifier>();
  const add = (kind: string, value: unknown) => {
    const identifier = typeof value === 'string' ? normalized({ kind, value }) : undefined;
    if (identifier !== undefined && !isJunk(identifier)) found.set(nameOf(identifier), identifier);
  };
  for await (const event of services.streams.events(customerId, customerAggregate, context)) {
    if (!PROFILE_EVENTS.includes(event.type) || event.revision === skippedRevision) continue;
    // A model file may have replaced the aggregate, so the data can be anything.
    const { email, phone } = Object(event.data);
    add('email', email);
    add('phone', phone);
  }
  const addresses = [...found.values()].flatMap(({ kind, value }) => (kind === 'email' ? value : []));
  if (customerId.startsWith('+')) add('phone', customerId);
  else if (isIdOwnAddress(customerId, addresses)) add('email', customerId);
  return [...found.values()];
}
