import type { Person } from '../client/people-types.js';
import type { Client } from '../client/types.js';
import {
  type CustomerSearch,
  type DoubtfulCustomers,
  doubtfulCustomers,
  knownIdsOf,
} from '../core/doubtful-customers.js';
import { printable } from '../lib/printable.js';
import type { Session } from '../tools/terminal/session.js';
import { looksLikeIdentifier, parseIdentifiers } from './find-person.js';

/** Names the customers that an export or a removal leaves out, although they have the person's address or number. */
export async function nameDoubtful(
  { notes, callOptions }: Session,
  client: Client,
  { who, person }: { who: string; person: Person | undefined },
  action: 'export' | 'remove',
): Promise<DoubtfulCustomers> {
  const search: CustomerSearch = {
    stateOf: async (customerId) => Object(await client.get(customerId, callOptions)).state,
    async personOf(name) {
      const other = await client.person(
        typeof name === 'string' ? name : { [name.kind]: name.value },
        callOptions,
      );
      return knownIdsOf(other?.customers ?? []);
    },
    find: async ({ kind, value }) =>
      (await client.find(kind, value, callOptions).toArray()).map(({ customerId }) => customerId),
  };
  const [kind, value] = Object.entries(
    looksLikeIdentifier(who) ? parseIdentifiers([who]) : { email: who },
  )[0]!;
  const doubtful = await doubtfulCustomers(search, person?.customers ?? [], { kind, value: String(value) });
  const { leftOut, searchFailure } = doubtful;
  if (searchFailure !== undefined)
    await notes.prose(
      printable(`Other customers with the same address or number could not be looked for: ${searchFailure}`),
    );
  if (leftOut !== undefined) {
    const done = action === 'export' ? 'exported' : 'removed';
    const others = `These customers have the same email address or phone number, and are NOT ${done}: ${leftOut.join(', ')}.`;
    await notes.prose(printable(`${others} If they are the same person, ${action} them too.`));
  }
  return doubtful;
}
