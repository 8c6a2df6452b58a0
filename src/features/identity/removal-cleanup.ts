import type { Submitter } from '../../api/call.js';
import type { Consistency, CustomerStore, RemoveRequest, RemoveResult } from '../../core/customer-store.js';
import { stateOf } from '../../core/model/stored-json.js';
import { identity } from './aggregates.js';
import type { NodePeople } from './node-people.js';

/**
 * After a customer is removed, also clears its claims on identifiers, and the links to it that other customers store.
 * The removal is submitted without waiting for anything, so that it keeps its place among the customer's writes.
 * @param local the calls of this node, which owns the customer if the removal succeeds
 */
export function withRemovalCleanup(
  local: Pick<CustomerStore, 'get'> & { readonly remove: Submitter<RemoveRequest, RemoveResult> },
  people: NodePeople,
): Submitter<RemoveRequest, RemoveResult> {
  return {
    submit(request, context, reply) {
      const { customerId } = request;
      if (request.aggregateType !== undefined || !people.hasLevel)
        return local.remove.submit(request, context, reply);
      const inner = { principal: context.principal, deadlineMs: context.deadlineMs };
      const lookUp = async (consistency: Consistency) => {
        const lookup = { customerId, aggregateType: identity.type, consistency, sessionToken: '' };
        const found = await local.get(lookup, inner);
        return found.status === 'found' ? found : undefined;
      };
      // Read the identity twice. The eventual read may miss a write that was just acknowledged, and the linearizable
      // one may not run until after the removal.
      const lookups = Promise.all([
        lookUp('eventual').catch(() => undefined),
        lookUp('linearizable').catch(() => undefined),
      ]);
      const forget = async () => {
        const [early, late] = await lookups;
        if (early !== undefined) await people.forget(customerId, stateOf(identity, early), context);
        if (late === undefined || late.revision === early?.revision) return;
        // If the customer has begun anew, the claims and links may be its new ones.
        if ((await people.services.identities.read(customerId, inner)).revision === undefined)
          await people.forget(customerId, stateOf(identity, late), context);
      };
      const finish = async (result: RemoveResult) => {
        // The removal has succeeded either way. What a failure leaves is ignored by readers, and cleared by the next claim.
        await forget().catch(() => undefined);
        return result;
      };
      local.remove.submit(request, context, {
        resolve: (result) => void finish(result).then((finished) => reply.resolve(finished)),
        reject: (error) => reply.reject(error),
      });
    },
  };
}
