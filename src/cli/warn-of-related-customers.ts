import type { Person } from '../client/people-types.js';
import type { Client } from '../client/types.js';
import { RingfoldError } from '../core/errors.js';
import { IDENTITY_AGGREGATE } from '../core/reserved-names.js';
import {
  addressRivalry,
  type CustomerSearch,
  type DoubtfulCustomers,
  doubtfulCustomers,
  knownIdsOf,
} from '../core/shop/possibly-related-customers.js';
import { isProvisional } from '../core/shop/provisional-link-evidence.js';
import { printable } from '../lib/text/printable.js';
import type { Session } from '../tools/terminal/session.js';
import { identifierIn, looksLikeIdentifier } from './find-person.js';

/** The search for related customers gets a long deadline, because a person may have thousands of sales. */
const RELATED_DEADLINE_MS = 60_000;

/**
 * Names the customers that an export leaves out, or a removal that has found nobody, although they may have the data.
 * @throws REVISION_CONFLICT if `who` names two people
 */
export async function warnOfRelatedCustomers(
  session: Session,
  client: Client,
  { who, person }: { who: string; person: Person | undefined },
  action: 'export' | 'remove',
): Promise<DoubtfulCustomers> {
  const { notes } = session;
  if (person !== undefined) await warnOfDoubtfulPerson(session, client, { who, person }, action);
  const doubtful = await doubtfulCustomers(
    searchOf(session, client),
    person?.customers ?? [],
    identifierIn(who),
  );
  const { leftOut, searchFailure } = doubtful;
  if (searchFailure !== undefined)
    await notes.prose(
      printable(
        `Other customers with the same address, number or sale could not be looked for: ${searchFailure}`,
      ),
    );
  if (leftOut !== undefined) {
    const done = action === 'export' ? 'exported' : 'removed';
    const names: string[] = [];
    for (const id of leftOut) names.push(await withAddress(client, session, id));
    const others = `These customers share an email address, a number or a sale with ${who}, and are NOT ${done}: ${names.join(', ')}.`;
    await notes.prose(
      printable(`${others} Check each with \`ringfold person\`. If it is the same person, ${action} it too.`),
    );
  }
  return doubtful;
}

/**
 * Says if the person may be two people, or another one than was meant.
 * @throws REVISION_CONFLICT if the address that has found the person is somebody else's own
 */
export async function warnOfDoubtfulPerson(
  session: Session,
  client: Client,
  { who, person }: { who: string; person: Person },
  action: 'export' | 'remove',
): Promise<void> {
  const guesses = person.links.filter(isProvisional);
  if (guesses.length > 0) {
    const pairs = guesses.map(({ customerIds }) => customerIds.join(' + ')).join(', ');
    await session.notes.prose(
      printable(`Only a contact or a device joins these customers, so they may be two people: ${pairs}.`),
    );
  }
  const { kind, value } = identifierIn(who);
  if (kind !== 'email' || !looksLikeIdentifier(who)) return;
  const rivalry = await addressRivalry(searchOf(session, client), person.customers, value).catch((thrown) => {
    // Ignore a permanent error, such as a missing right. The search for related customers, which follows, reports it.
    if (RingfoldError.from(thrown).retryable) throw thrown;
  });
  if (rivalry === undefined || rivalry.otherAddresses.length === 0) return;
  const owners = rivalry.ownerIds.map((id) => JSON.stringify(id)).join(' and ');
  const holder =
    `${JSON.stringify(person.id)} holds it beside ${rivalry.otherAddresses.join(', ')}` +
    (owners && `, and it is the own address of ${owners}`);
  // The node checks the address of a removal.
  if (action === 'remove' || rivalry.ownerIds.length === 0)
    return await session.notes.prose(printable(`The address may be a former one, or a friend's: ${holder}.`));
  const message =
    `nothing was done, because ${who} names two people: ${holder}. ` +
    'Compare them with `ringfold person`, and repeat the command with the right id';
  throw new RingfoldError('REVISION_CONFLICT', message);
}

/** Appends the customer's email address to its id, because an opaque id means nothing to the operator. */
async function withAddress(client: Client, { callOptions }: Session, customerId: string): Promise<string> {
  const person = await client.person(customerId, callOptions).catch(() => undefined);
  const identifiers = person?.customers.find((one) => one.customerId === customerId)?.identifiers ?? [];
  const address =
    Object(person?.state).profile?.email ?? identifiers.find(({ kind }) => kind === 'email')?.value;
  return address && address !== customerId ? `${customerId} (${address})` : customerId;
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
