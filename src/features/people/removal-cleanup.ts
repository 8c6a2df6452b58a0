import type { Submitter } from '../../api/call.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type { Consistency, CustomerStore, RemoveRequest, RemoveResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { stateOf } from '../../core/model/stored-json.js';
import { consentEntryKind } from '../../core/shop/profile/consent-answers.js';
import type { StatedTimes } from '../../core/shop/profile/facts.js';
import { within } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { InnerContext } from '../base/reserved-streams.js';
import { identity } from '../identity/aggregates.js';
import { statedTimes } from '../identity/stated-times.js';
import type { NodePeople } from './node-people.js';

const UNWEIGHED =
  "consents were not compared again after a linked customer's removal, so a repeated one may stay until the next report or list";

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
  logger: Logger,
): Submitter<RemoveRequest, RemoveResult> {
  return {
    submit(request, context, reply) {
      const { customerId, aggregateType } = request;
      const isWhole = aggregateType === undefined;
      if (!isWhole && aggregateType !== CUSTOMER) return local.remove.submit(request, context, reply);
      const inner = { principal: context.principal, deadlineMs: context.deadlineMs };
      const lookUp = async (type: string, consistency: Consistency) => {
        const found = await local.get(
          { customerId, aggregateType: type, consistency, sessionToken: '' },
          inner,
        );
        return found.status === 'found' ? found : undefined;
      };
      // Read each stream twice. The eventual read may miss a write that was just acknowledged, and the linearizable
      // one may not run until after the removal.
      const lookUpTwice = (type: string) =>
        Promise.all([
          lookUp(type, 'eventual').catch(() => undefined),
          lookUp(type, 'linearizable').catch(() => undefined),
        ]);
      const [lookups, profileLookups] = [lookUpTwice(identity.type), lookUpTwice(statedTimes.type)];
      const forget = async () => {
        const [early, late] = await lookups;
        if (early !== undefined) await people.forget(customerId, stateOf(identity, early), context);
        if (late === undefined || late.revision === early?.revision) return;
        // If the customer has begun anew, the claims and links may be its new ones.
        if ((await people.services.identities.read(customerId, inner)).revision === undefined)
          await people.forget(customerId, stateOf(identity, late), context);
      };
      const weighConsents = async () => {
        const links = (await lookups).flatMap((found) => (found ? stateOf(identity, found).links : []));
        const isOnlyLink = links.every((half) => half.customerId === links[0]!.customerId);
        const hasAnswers = (await profileLookups).some(
          (found) => found && hasConsentAnswers(stateOf(statedTimes, found)),
        );
        // A customer with several links also takes the answers of one partner away from the others.
        if (isOnlyLink && !hasAnswers) return;
        const ids = new Set(links.filter((half) => !half.isAnonymous).map((half) => half.customerId));
        await Promise.all(
          [...ids].map((id) => people.consentMarks.weighRemaining(id, new InnerContext(context))),
        );
      };
      const finish = async (result: RemoveResult) => {
        const { clock } = people.services;
        // A node that does not answer must not keep the result from the caller.
        const halfOfTimeLeftMs = (context.deadlineMs - clock.monotonicMs()) / 2;
        const weighed = weighConsents().catch((thrown) =>
          logger.warn({ code: RingfoldError.from(thrown).code }, UNWEIGHED),
        );
        // The removal has succeeded either way. Readers ignore a claim or link that is left, and the next claim clears it.
        await Promise.allSettled([isWhole && forget(), within(clock, halfOfTimeLeftMs, weighed)]);
        return result;
      };
      local.remove.submit(request, context, {
        resolve: (result) => void finish(result).then((finished) => reply.resolve(finished)),
        reject: (error) => reply.reject(error),
      });
    },
  };
}

function hasConsentAnswers(times: StatedTimes): boolean {
  return Object.keys(times).some((key) => consentEntryKind(key) !== undefined);
}
