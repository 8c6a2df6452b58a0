import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { type CustomerSearch, knownIdsOf } from '../../core/doubtful-customers.js';
import { LIMITS } from '../../core/limits.js';
import { currentState } from '../../features/current-state.js';

/** Searches for doubtful customers with the rights of the request. */
export function customerSearch(
  calls: Pick<Calls, 'get' | 'getPerson' | 'find'>,
  context: CallContext,
): CustomerSearch {
  const aggregateType = 'customer';
  return {
    stateOf: async (customerId) => (await currentState(calls, { customerId, aggregateType }, context)).state,
    personOf: async (who) => knownIdsOf((await calls.getPerson({ who, aggregateType }, context)).customers),
    async find({ kind: index, value }) {
      const request = { index, keys: { equals: value }, isDescending: false, limit: LIMITS.pageItemsMax };
      const customerIds: string[] = [];
      let pageToken = '';
      do {
        const page = await calls.find({ ...request, pageToken }, context);
        customerIds.push(...page.customers.map(({ customerId }) => customerId));
        pageToken = page.nextPageToken;
      } while (pageToken !== '');
      return customerIds;
    },
  };
}
