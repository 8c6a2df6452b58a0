import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { type CustomerSearch, knownIdsOf } from '../../core/doubtful-customers.js';
import { IDENTITY_AGGREGATE } from '../../core/reserved.js';
import { currentState } from '../../features/current-state.js';
import { findAll } from '../../features/own-streams.js';

/** Searches for doubtful customers with the rights of the request. */
export function customerSearch(
  calls: Pick<Calls, 'get' | 'getPerson' | 'find'>,
  context: CallContext,
): CustomerSearch {
  const aggregateType = 'customer';
  return {
    stateOf: async (customerId) => (await currentState(calls, { customerId, aggregateType }, context)).state,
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
