import type { Submitter } from '../../api/call.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type { Consistency, CustomerStore, RemoveRequest, RemoveResult } from '../../core/customer-store.js';
import { stateOf } from '../../core/model/stored-json.js';
import { within } from '../../ports/clock.js';
import type { ConsentCheck } from '../profiles/appended-consents.js';
import { InnerContext } from '../reserved-streams.js';
import { type IdentityState, identity } from './aggregates.js';
import type { NodePeople } from './node-people.js';
import { isKnown } from './person-graph.js';

/**
 * After a customer is removed, also clears its claims on identifiers, and the links to it that other customers store.
 * The removal is submitted without waiting for anything, so that it keeps its place among the customer's writes.
 *
 * The linked customers' consents are weighed again, also if only the stream `customer` is removed. If that fails and no
 * mark can be stored either, a consent that counted before the removal stays until the person's next statement. No other
 * consent comes into force: `restatedConsents` orders the events so that any customer can leave.
 * @param local the calls of this node, which owns the customer if the removal succeeds
 */
export function withRemovalCleanup(
  local: Pick<CustomerStore, 'get'> & { readonly remove: Submitter<RemoveRequest, RemoveResult> },
  people: NodePeople,
  consents: Pick<ConsentCheck, 'afterRemoval'>,
): Submitter<RemoveRequest, RemoveResult> {
  return {
    submit(request, context, reply) {
      const { customerId, aggregateType } = request;
      const isWhole = aggregateType === undefined;
      if (!(isWhole || aggregateType === CUSTOMER) || !people.hasLevel)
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
      const weighConsents = async () => {
        const ids = (await lookups).flatMap((found) =>
          found ? knownPartnerIds(stateOf(identity, found)) : [],
        );
        await Promise.all(
          [...new Set(ids)].map((id) => consents.afterRemoval(id, new InnerContext(context))),
        );
      };
      const finish = async (result: RemoveResult) => {
        const { clock } = people.services;
        // A node that does not answer must not keep the result from the caller.
        const halfOfTimeLeftMs = (context.deadlineMs - clock.monotonicMs()) / 2;
        // The removal has succeeded either way. Readers ignore a claim or link that is left, and the next claim clears it.
        await Promise.allSettled([isWhole && forget(), within(clock, halfOfTimeLeftMs, weighConsents())]);
        return result;
      };
      local.remove.submit(request, context, {
        resolve: (result) => void finish(result).then((finished) => reply.resolve(finished)),
        reject: (error) => reply.reject(error),
      });
    },
  };
}

/** Leaves devices out. They have no answers from lists, and only those can make another customer's consent count. */
function knownPartnerIds(state: IdentityState): string[] {
  return isKnown(state) ? state.links.filter((half) => !half.isAnonymous).map((half) => half.customerId) : [];
}
