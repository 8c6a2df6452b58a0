import type { Person } from '../../client/people-types.js';
import type { Client } from '../../client/types.js';
import { HINT_DEADLINE_MS, PAST_THE_END, withOtherAggregates } from '../../core/other-aggregates.js';

/** Runs `withOtherAggregates` through a client, for a customer or for all those of a person. */
export function hinted(
  client: Client,
  message: string,
  who: string | Person,
  aggregate: string,
  howToAsk = (other: string) => `--aggregate ${other}`,
): Promise<string> {
  const customerIds = typeof who === 'string' ? [who] : who.customers.map(({ customerId }) => customerId);
  const options = { deadlineMs: HINT_DEADLINE_MS };
  return withOtherAggregates(message, customerIds, aggregate, {
    howToAsk,
    readableModel: () => client.readableModel(options),
    async hasEvents(customerId, aggregate) {
      const reading = client.read(customerId, { ...options, ...PAST_THE_END, aggregate });
      await Array.fromAsync(reading);
      return reading.lastRevision !== undefined;
    },
  });
}

export function hasNoEvents(person: Person): boolean {
  return [person, ...person.customers].every(({ state }) => state === undefined);
}
