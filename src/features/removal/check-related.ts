import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { RemovePersonRequest } from '../../core/shop/people.js';
import {
  type CustomerSearch,
  type DoubtfulCustomers,
  doubtfulCustomers,
  knownIdsOf,
} from '../../core/shop/possibly-related-customers.js';
import { unlessModelFailure } from '../base/model-failures.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { EMAIL, isJunk, normalized } from '../identity/identifiers.js';
import { isKnown } from '../identity/person-graph.js';
import { profileIdentifiers } from '../identity/profile-identifiers.js';
import type { IdentityServices } from '../identity/services.js';
import { customerIdOf, readPerson } from '../person-reads/person-reading.js';
import { profileSearch, relatedCustomers } from '../person-reads/related-customers.js';

/** Customers that a refusal names. It counts the others. */
const NAMED_CUSTOMERS_MAX = 10;

/**
 * Stops a removal that would leave the person's data with other customers, unless the caller has decided to keep them.
 * An outage stops it in any case. Returns the customers that stay.
 * @throws REVISION_CONFLICT, UNAVAILABLE
 */
export async function checkRelated(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  { customerId, alone }: RemovePersonRequest,
  context: CallContext,
): Promise<DoubtfulCustomers> {
  const refusal = `the person of customer ${JSON.stringify(customerId)} was not removed, because`;
  const failure = `${refusal} the search for other customers with its data has failed`;
  const search = searchOf(services, person, context);
  const customers = await withFormerAddresses(services, person, context);
  const found = await doubtfulCustomers(search, customers, undefined, (error) => {
    const { code, message, details, retryAfterMs } = error;
    if (error.retryable) throw new RingfoldError(code, `${failure}: ${message}`, { details, retryAfterMs });
  });
  const { leftOut = [], searchFailure } = found;
  if (alone || (leftOut.length === 0 && searchFailure === undefined)) return found;
  const named = leftOut.slice(0, NAMED_CUSTOMERS_MAX);
  const more = leftOut.length > named.length ? ` and ${leftOut.length - named.length} more` : '';
  const cause =
    leftOut.length === 0
      ? `${failure}: ${searchFailure}. To remove the person anyway`
      : `${refusal} other customers share an email address, a number or a sale with it, and would keep their data: ` +
        `${named.map((id) => JSON.stringify(id)).join(', ')}${more}. Link those that are the same person, and ` +
        'repeat the removal. To keep the others';
  throw new RingfoldError('REVISION_CONFLICT', `${cause}, add --alone, or \`alone\` in a program`, {
    details: { reason: 'related-customers', leftOut: JSON.stringify(named) },
  });
}

/** An appended address is no identifier, so after a change only the customer's events have it. */
async function withFormerAddresses(
  { ownAddresses }: IdentityServices,
  person: readonly CustomerIdentity[],
  context: CallContext,
) {
  const addresses = await ownAddresses.everOf(person.filter(isKnown), context);
  const own = Array.from(addresses, (value) => ({ kind: EMAIL, value }));
  return person.map((one) => ({ ...one, identifiers: [...one.identifiers, ...own] }));
}

function searchOf(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  context: CallContext,
): CustomerSearch {
  const { stateOf, find } = profileSearch(services.streams.calls, context);
  const hasProfiles = services.model.aggregates.some(({ type }) => type === CUSTOMER);
  return {
    async stateOf(customerId) {
      const state = hasProfiles ? await stateOf(customerId).catch(unlessModelFailure) : {};
      if (state !== undefined) return state;
      // A model that cannot fold the profile must not stop a removal.
      const contacts = await profileIdentifiers(services, customerId, context);
      return { profile: Object.fromEntries(contacts.map(({ kind, value }) => [kind, value])) };
    },
    personOf: (who) =>
      services.readings.run(context, async (reading) => {
        const id = await customerIdOf(services, who, reading);
        const other = id === undefined ? undefined : await readPerson(services, id, reading);
        return other?.exists ? knownIdsOf(other.person.customers) : [];
      }),
    relatedTo: () => relatedCustomers(services, person, context),
    // A placeholder, such as a number of nothing but zeros, relates nobody.
    find: async (contact) => (hasProfiles && !isJunk(normalized(contact)) ? await find(contact) : []),
  };
}
