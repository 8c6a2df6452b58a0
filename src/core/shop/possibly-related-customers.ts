/** Finds the customers that may have a person's data, but are not part of the person. */

import { fieldsOf } from '../../lib/json/unchecked-fields.js';
import { RingfoldError } from '../errors.js';
import { normalEmail } from '../model/normal-forms.js';
import type { CustomerState, Profile } from './customer-state.js';
import { isJunkEmail } from './email-address.js';
import type { Identifier, PersonCustomer } from './people.js';
import { showsRedaction } from './profile/redaction-marks.js';
import { hasStandIn } from './provisional-link-evidence.js';

/** The lookups that the search needs. The caller supplies them, so that its own rights apply. */
export interface CustomerSearch {
  /** Returns the state of the aggregate `customer`. */
  stateOf(customerId: string): Promise<unknown>;
  /** Returns the ids of the person's known customers. */
  personOf(who: string | Identifier): Promise<readonly string[]>;
  /** Returns the customers who share a sale or a vendor's number with a customer's person. */
  relatedTo(customerId: string): Promise<readonly string[]>;
  /** Searches the index that is named like the identifier's kind. */
  find(identifier: Identifier): Promise<readonly string[]>;
}

export interface DoubtfulCustomers {
  /** Customers outside the person who share an email address, a number or a sale with it. */
  readonly leftOut?: readonly string[];
  /** Why `leftOut` may be incomplete. */
  readonly searchFailure?: string;
}

/**
 * Finds customers outside a person who share an email address, a phone number, a sale or a vendor's number with it.
 * @param asked the identifier by which the person was looked up
 * @param onFailure may throw to end the search, which otherwise goes on after a failed lookup
 */
export async function doubtfulCustomers(
  search: CustomerSearch,
  customers: readonly Pick<PersonCustomer, 'customerId' | 'kind' | 'identifiers'>[],
  asked?: Identifier,
  onFailure?: (error: RingfoldError) => void,
): Promise<DoubtfulCustomers> {
  let searchFailure: string | undefined;
  const recordFailure = (thrown: unknown) => {
    onFailure?.(RingfoldError.from(thrown));
    searchFailure ??= RingfoldError.from(thrown).message;
    return [];
  };
  const contacts = new Map<string, Identifier>();
  const add = (kind: string, value: unknown) => {
    if (typeof value !== 'string' || value === '' || showsRedaction({ name: kind, value })) return;
    if (kind === 'phone' || (kind === 'email' && !isJunkEmail(normalEmail(value))))
      contacts.set(`${kind} ${value}`, { kind, value });
  };
  if (asked !== undefined) add(asked.kind, asked.value);
  for (const { customerId, identifiers } of customers.filter(({ kind }) => kind !== 'anonymous')) {
    const profile = profileIn(await search.stateOf(customerId).catch(recordFailure));
    add('email', customerId);
    add('email', profile.email);
    add('phone', profile.phone);
    for (const { kind, value } of identifiers) add(kind, value);
    if (identifiers.some(({ value }) => value === ''))
      searchFailure ??= 'this account cannot see identifiers';
  }

  const ids = new Set(customers[0] && (await search.relatedTo(customers[0].customerId).catch(recordFailure)));
  for (const contact of contacts.values()) {
    const spellings = new Set(contact.kind === 'email' ? [contact.value, normalEmail(contact.value)] : []);
    const searches = [search.find(contact), ...[contact, ...spellings].map((who) => search.personOf(who))];
    for (const id of (await Promise.all(searches.map((one) => one.catch(recordFailure)))).flat()) ids.add(id);
  }
  for (const { customerId } of customers) ids.delete(customerId);
  return { ...(ids.size > 0 && { leftOut: [...ids].sort() }), ...(searchFailure && { searchFailure }) };
}

/**
 * Checks whether an email address that leads to a person may be somebody else's, as a former address or a sale's
 * contact can be. Returns the person's other addresses. If there are any, it also returns the other customers who have
 * this address as their own.
 */
export async function addressRivalry(
  search: CustomerSearch,
  customers: readonly Omit<PersonCustomer, 'state'>[],
  email: string,
): Promise<{ otherAddresses: string[]; ownerIds: string[] }> {
  const address = normalEmail(email);
  const ownAddressOf = async (customerId: string) => {
    const state = await search.stateOf(customerId);
    return hasStandIn(state) ? '' : normalEmail(String(profileIn(state).email ?? ''));
  };
  const ownIds = knownIdsOf(customers);
  const held = customers.flatMap(({ identifiers }) =>
    identifiers.flatMap(({ kind, value }) => (kind === 'email' ? value : [])),
  );
  const own = await Promise.all(ownIds.map(async (id) => (await ownAddressOf(id)) || id));
  const all = new Set([...own, ...held].map(normalEmail));
  const otherAddresses = [...all].filter((one) => one !== address && !isJunkEmail(one));
  if (otherAddresses.length === 0) return { otherAddresses, ownerIds: [] };
  const otherIds = (await search.find({ kind: 'email', value: email })).filter((id) => !ownIds.includes(id));
  const addresses = await Promise.all(otherIds.map(ownAddressOf));
  return { otherAddresses, ownerIds: otherIds.filter((_, at) => addresses[at] === address) };
}

export function knownIdsOf(customers: readonly Pick<PersonCustomer, 'customerId' | 'kind'>[]): string[] {
  return customers.filter(({ kind }) => kind !== 'anonymous').map(({ customerId }) => customerId);
}

/** Whether a profile can have an identifier of this kind. The index of the same name finds it there. */
export function isContactKind(kind: string | undefined): boolean {
  return kind === 'email' || kind === 'phone';
}

function profileIn(state: unknown) {
  return fieldsOf<Profile>(fieldsOf<CustomerState>(state).profile);
}
