import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { IDENTITY_AGGREGATE } from '../../core/reserved-names.js';
import { type CustomerSearch, knownIdsOf } from '../../core/shop/possibly-related-customers.js';
import { findAll, LINEARIZABLE } from '../../features/base/reserved-streams.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';

/** The lookups that find unlinked customers who may belong to a person. They run with the caller's rights. */
export function customerSearch(
  calls: Pick<Calls, 'get' | 'getPerson' | 'find'>,
  context: CallContext,
): CustomerSearch {
  const aggregateType = 'customer';
  return {
    async stateOf(customerId) {
      const found = await calls.get({ customerId, aggregateType, ...LINEARIZABLE }, context);
      return found.status === 'found' ? parseJsonBytes(found.state) : undefined;
    },
    personOf: async (who) => knownIdsOf((await calls.getPerson({ who, aggregateType }, context)).customers),
    async relatedTo(who) {
      const request = { who, aggregateType: IDENTITY_AGGREGATE, withRelated: true };
      return (await calls.getPerson(request, context)).relatedIds ?? [];
    },
    async find({ kind: index, value }) {
      const customerIds: string[] = [];
      for await (const { customerId } of findAll(calls, index, { equals: value }, context))
        customerIds.push(customerId);
      return customerIds;
    },
  };
}
