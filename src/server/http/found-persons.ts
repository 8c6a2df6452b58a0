import type { CallContext } from '../../core/customer-store.js';
import { failureOf } from '../../ports/call-failure.js';
import type { HttpEnvironment } from './environment.js';
import { StoredJson } from './json-text.js';
import type { FoundCustomer } from './schemas.js';

/**
 * Keeps the best match of each person, and replaces its state with the person's. A match stays as it is if its person cannot
 * be read, for example without the right.
 */
export async function oncePerPerson(
  { calls, limits, logger }: HttpEnvironment,
  matches: readonly FoundCustomer[],
  context: CallContext,
): Promise<FoundCustomer[]> {
  const kept: FoundCustomer[] = [];
  const coveredIds = new Set<string>();
  let sizeBytes = 0;
  for (const match of matches) {
    if (coveredIds.has(match.customerId)) continue;
    try {
      const request = { who: match.customerId, aggregateType: match.aggregate };
      const { personId, customers, state } = await calls.getPerson(request, context);
      for (const { customerId } of customers) coveredIds.add(customerId);
      // Among matches in the same index and aggregate, prefer the customer whose id is the person id.
      const best =
        matches.find(
          (one) =>
            one.customerId === personId && one.index === match.index && one.aggregate === match.aggregate,
        ) ?? match;
      sizeBytes += state.length;
      const takesState = best.state !== undefined && state.length > 0 && sizeBytes <= limits.pageBytesMax;
      kept.push(takesState ? { ...best, state: new StoredJson(state) } : best);
    } catch (thrown) {
      // This logs an unexpected error.
      failureOf(thrown, logger);
      kept.push(match);
    }
  }
  return kept;
}
