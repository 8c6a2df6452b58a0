import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { IDENTITY_AGGREGATE } from '../../core/reserved-names.js';
import { type CustomerSearch, knownIdsOf } from '../../core/shop/possibly-related-customers.js';
import { profileSearch } from '../../features/person-reads/related-customers.js';

/** The lookups that find unlinked customers who may belong to a person. They run with the caller's rights. */
export function customerSearch(
  calls: Pick<Calls, 'get' | 'getPerson' | 'find'>,
  context: CallContext,
): CustomerSearch {
  const aggregateType = 'customer';
  return {
    ...profileSearch(calls, context),
    personOf: async (who) => knownIdsOf((await calls.getPerson({ who, aggregateType }, context)).customers),
    async relatedTo(who) {
      const request = { who, aggregateType: IDENTITY_AGGREGATE, withRelated: true };
      return (await calls.getPerson(request, context)).relatedIds ?? [];
    },
  };
}
