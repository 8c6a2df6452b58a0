import type { Submitter } from '../../api/call.js';
import type { CustomerStore, RemoveRequest, RemoveResult } from '../../core/customer-store.js';
import { segmentEvents } from '../../core/model/segment-events.js';
import { utf8Text } from '../../lib/bytes.js';
import { identity } from './aggregates.js';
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
      const lookUp = async (aggregateType: string) => {
        const found = await local.get(
          { customerId, aggregateType, consistency: 'eventual', sessionToken: '' },
          { principal: context.principal, deadlineMs: context.deadlineMs },
        );
        return found.status === 'found' ? found.state : undefined;
      };
      const before = Promise.all(
        [identity, segmentEvents].map(({ type }) => lookUp(type).catch(() => undefined)),
      );
      const finish = async (result: RemoveResult) => {
        const states = await before;
        // The removal has succeeded either way. What a failure leaves is ignored by readers, and cleared by the next claim.
        if (states[0] !== undefined)
          await people.forget(customerId, JSON.parse(utf8Text(states[0])), context).catch(() => undefined);
        // Callers count only the streams that they know.
        const reserved = states.filter((state) => state !== undefined).length;
        return reserved === 0
          ? result
          : { ...result, removedStreams: Math.max(1, result.removedStreams - reserved) };
      };
      local.remove.submit(request, context, {
        resolve: (result) => void finish(result).then((finished) => reply.resolve(finished)),
        reject: (error) => reply.reject(error),
      });
    },
  };
}
