import type { Person } from '../client/people-types.js';
import type { Client } from '../client/types.js';
import {
  type CustomerSearch,
  type DoubtfulCustomers,
  doubtfulCustomers,
  knownIdsOf,
  rightfulOwners,
} from '../core/doubtful-customers.js';
import { RingfoldError } from '../core/errors.js';
import type { Identifier } from '../core/people.js';
import { isProvisional } from '../core/provisional-marks.js';
import { IDENTITY_AGGREGATE } from '../core/reserved.js';
import { printable } from '../lib/printable.js';
import type { Session } from '../tools/terminal/session.js';
import { looksLikeIdentifier, parseIdentifiers } from './find-person.js';

/** A person may have thousands of sales. */
const RELATED_DEADLINE_MS = 60_000;

/** Names the customers that an export or a removal leaves out, although they may have the person's data. */
export async function nameDoubtful(
  session: Session,
  client: Client,
  { who, person }: { who: string; person: Person | undefined },
  action: 'export' | 'remove',
): Promise<DoubtfulCustomers> {
  const { notes } = session;
  const doubtful = await doubtfulCustomers(
    searchOf(session, client),
    person?.customers ?? [],
    identifierIn(who),
  );
  const { leftOut, searchFailure } = doubtful;
  const guesses = person?.links.filter(isProvisional) ?? [];
  if (guesses.length > 0) {
    const pairs = guesses.map(({ customerIds }) => customerIds.join(' + ')).join(', ');
    await notes.prose(
      printable(`Only a contact or a device joins these customers, so they may be two people: ${pairs}.`),
    );
  }
  if (searchFailure !== undefined)
    await notes.prose(
      printable(
        `Other customers with the same address, number or sale could not be looked for: ${searchFailure}`,
      ),
    );
  if (leftOut !== undefined) {
    const done = action === 'export' ? 'exported' : 'removed';
    const others = `These customers share an email address, a number or a sale with the person, and are NOT ${done}: ${leftOut.join(', ')}.`;
    await notes.prose(printable(`${others} If they are the same person, ${action} them too.`));
  }
  return doubtful;
}

/** @throws REVISION_CONFLICT if the address that has found the person may be somebody else's */
export async function checkAddressOwner(
  session: Session,
  client: Client,
  who: string,
  person: Person,
): Promise<void> {
  const { kind, value } = identifierIn(who);
  if (kind !== 'email' || !looksLikeIdentifier(who)) return;
  const ownerIds = await rightfulOwners(searchOf(session, client), person.customers, value).catch(
    (thrown) => {
      // `nameDoubtful` reports a search that the account or the model does not allow.
      if (RingfoldError.from(thrown).retryable) throw thrown;
      return [];
    },
  );
  if (ownerIds.length === 0) return;
  const owners = ownerIds.map((id) => JSON.stringify(id)).join(' and ');
  const message =
    `nothing was removed, because ${who} names two people: ${JSON.stringify(person.id)} holds the address but has another one too, ` +
    `and ${owners} has it as its own. Compare them with \`ringfold person\`, and remove the right one by its id`;
  throw new RingfoldError('REVISION_CONFLICT', message);
}

function identifierIn(who: string): Identifier {
  const [kind, value] = Object.entries(
    looksLikeIdentifier(who) ? parseIdentifiers([who]) : { email: who },
  )[0]!;
  return { kind, value: String(value) };
}

function searchOf({ callOptions }: Session, client: Client): CustomerSearch {
  return {
    stateOf: async (customerId) => Object(await client.get(customerId, callOptions)).state,
    async personOf(name) {
      const other = await client.person(
        typeof name === 'string' ? name : { [name.kind]: name.value },
        callOptions,
      );
      return knownIdsOf(other?.customers ?? []);
    },
    async relatedTo(customerId) {
      const options = {
        deadlineMs: RELATED_DEADLINE_MS,
        ...callOptions,
        aggregate: IDENTITY_AGGREGATE,
        related: true,
      };
      return (await client.person(customerId, options))?.relatedIds ?? [];
    },
    find: async ({ kind, value }) =>
      (await client.find(kind, value, callOptions).toArray()).map(({ customerId }) => customerId),
  };
}
