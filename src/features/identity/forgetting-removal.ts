import type { Submitter } from '../../api/call.js';
import type { CustomerStore, RemoveRequest, RemoveResult } from '../../core/customer-store.js';
import { stateOf } from '../../core/model/stored-json.js';
import { type IdentityState, identity } from './aggregates.js';
import type { NodePeople } from './node-people.js';

/**
 * Makes the removal of a customer also clear the claims and halves of links that name it. The removal is submitted
 * without waiting for anything, so that it keeps its place among the customer's writes.
 * @param local the calls of this node, which owns the customer if the removal succeeds
 */
export function forgettingRemoval(
  local: Pick<CustomerStore, 'get'> & { readonly remove: Submitter<RemoveRequest, RemoveResult> },
  people: NodePeople,
): Submitter<RemoveRequest, RemoveResult> {
  return {
    submit(request, context, reply) {
      const { customerId } = request;
      if (request.aggregateType !== undefined || !people.hasLevel)
        return local.remove.submit(request, context, reply);
      const lookUp = async (): Promise<IdentityState | undefined> => {
        const lookup = {
          customerId,
          aggregateType: identity.type,
          consistency: 'eventual',
          sessionToken: '',
        } as const;
        const found = await local.get(lookup, {
          principal: context.principal,
          deadlineMs: context.deadlineMs,
        });
        return found.status === 'found' ? stateOf(identity, found) : undefined;
      };
      const before = lookUp().catch(() => undefined);
      const finish = async (result: RemoveResult) => {
        const state = await before;
        if (state === undefined) return result;
        // The removal has succeeded either way. What a failure leaves is ignored by readers, and cleared by the next claim.
        await people.forget(customerId, state, context).catch(() => undefined);
        return result;
      };
      local.remove.submit(request, context, {
        resolve: (result) => void finish(result).then((finished) => reply.resolve(finished)),
        reject: (error) => reply.reject(error),
      });
    },
  };
}
