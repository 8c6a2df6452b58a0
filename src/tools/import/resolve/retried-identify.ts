import type { Identified, Identifiers, IdentifyOptions, Person } from '../../../client/people-types.js';
import { watchRetries } from '../../../client/transport/watch-retries.js';
import type { Client } from '../../../client/types.js';
import { unlessRefused } from '../import-store.js';
import { lruCache } from '../lru-cache.js';

const CUSTOMERS_REMEMBERED_MAX = 200_000;

/** The calls with which an import finds persons. */
export type IdentifyingClient = Pick<Client, 'identify' | 'person' | 'get'>;

/**
 * Gives a retried `identify` the result that its first attempt had. The retry finds the customer and the links that
 * the first attempt has created, and reports neither. So this compares the person before and after the call, as
 * write/retried-writes.ts does for streams.
 */
export class RetriedIdentify {
  readonly #client: IdentifyingClient;
  /** The customers that earlier calls have returned. */
  readonly #identifiedIds = lruCache<true>(CUSTOMERS_REMEMBERED_MAX);

  constructor(client: IdentifyingClient) {
    this.#client = client;
  }

  async identify(ids: Identifiers, options: IdentifyOptions): Promise<Identified> {
    if (options.dryRun) return await this.#client.identify(ids, options);
    const answer = await this.#identifyAndCompare(ids, options);
    this.#identifiedIds.set(answer.customerId, true);
    return answer;
  }

  async #identifyAndCompare(ids: Identifiers, options: IdentifyOptions): Promise<Identified> {
    const { signal, deadlineMs, contact } = options;
    const personOf = async (who: string | Identifiers | null | undefined) =>
      who ? await this.#client.person(who, { signal, deadlineMs }).catch(unlessRefused) : undefined;
    const [before, contactBefore] = await Promise.all([
      personOf(ids.customerId),
      personOf(contact && { email: contact }),
    ]);
    const { result, wasRetried } = await watchRetries(options, (watched) =>
      this.#client.identify(ids, watched),
    );
    const after = wasRetried ? await personOf(result.customerId) : undefined;
    if (after === undefined) return result;
    const { customerId } = result;
    // The node chooses the id if the call has none. That customer is new if this import has not met it, and it has no events.
    const isCreated = ids.customerId
      ? before === undefined
      : !this.#identifiedIds.has(customerId) &&
        (await this.#client.get(customerId, { signal, deadlineMs })).status === 'not_found';
    if (!isCreated && before === undefined) return result;
    const excluded = partnersOf(customerId, before);
    // The node reports no link to a guest that it has created for the contact address.
    if (contactBefore === undefined)
      for (const guest of after.customers)
        if (guest.identifiers.some(({ value }) => value === contact)) excluded.push(guest.customerId);
    return {
      ...result,
      status: isCreated ? 'created' : result.status,
      linked: partnersOf(customerId, after).filter((id) => !excluded.includes(id)),
    };
  }
}

/** Returns the customers that are linked directly to this one. */
function partnersOf(customerId: string, person: Person | undefined): string[] {
  return (person?.links ?? []).flatMap(({ customerIds }) =>
    customerIds.includes(customerId) ? customerIds.filter((id) => id !== customerId) : [],
  );
}
