import type { Identifiers, Person, PersonLookupOptions } from '../client/people-types.js';
import type { Client } from '../client/types.js';
import { RingfoldError } from '../core/errors.js';
import type { Identifier } from '../core/shop/people.js';
import { isContactKind } from '../core/shop/possibly-related-customers.js';
import { printable } from '../lib/text/printable.js';
import type { Session } from '../tools/terminal/session.js';
import { commandPrefix } from './output/command-prefix.js';
import { shellWord } from './output/shell-command.js';

/**
 * The deadline for the lookups that only add advice when nobody was found. It is short, so that they cause little
 * delay.
 */
const ADVICE_DEADLINE_MS = 3000;
const NAMED_CUSTOMERS_MAX = 5;

const KIND_AND_VALUE = /^([A-Za-z][\w-]*)=(.+)$/s;

export function looksLikeIdentifier(word: string): boolean {
  return /^[a-z][a-z0-9_-]*=[^=]/.test(word);
}

/** Reads words like `email=ana@example.com`. @throws INVALID_ARGUMENT */
export function parseIdentifiers(words: readonly string[]): Identifiers {
  const identifiers = new Map<string, string>();
  for (const word of words) {
    const [, kind, value] = KIND_AND_VALUE.exec(word) ?? [];
    if (kind === undefined)
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `write ${JSON.stringify(word)} as KIND=VALUE, like email=ana@example.com`,
      );
    if (identifiers.has(kind))
      throw new RingfoldError('INVALID_ARGUMENT', `${kind} is given twice: give one of each kind`);
    identifiers.set(kind, value!);
  }
  return Object.fromEntries(identifiers);
}

/** Like `personNamed`, but prints a note if there is no such person, unless the output is JSON. */
export async function findPerson(
  session: Session,
  client: Client,
  who: string,
  aggregate?: string,
  include?: PersonLookupOptions['include'],
): Promise<Person | undefined> {
  const person = await personNamed(client, who, { ...session.callOptions, aggregate, include });
  if (person === undefined && !session.settings.json)
    await session.notes.prose(printable(await nobodyText(session, client, who)));
  return person;
}

/** Looks a person up by a customer id, or else by `KIND=VALUE`: an id may have that form too. */
export async function personNamed(
  client: Client,
  who: string,
  options: PersonLookupOptions,
): Promise<Person | undefined> {
  const byId = await client.person(who, options);
  return (
    byId ?? (looksLikeIdentifier(who) ? await client.person(parseIdentifiers([who]), options) : undefined)
  );
}

async function nobodyText(session: Session, client: Client, who: string): Promise<string> {
  const isIdentifier = looksLikeIdentifier(who);
  const nobody = isIdentifier ? `Nobody has the identifier ${who}.` : `There is no customer ${who}.`;
  const { kind, value } = identifierIn(who);
  const canBeInProfile = isIdentifier ? isContactKind(kind) : who.includes('@');
  const options = { ...session.callOptions, deadlineMs: ADVICE_DEADLINE_MS };
  const identifier = shellWord(`${kind}=${value}`);
  const search = isIdentifier ? `${nobody} To search the profiles too, use \`ringfold find\`.` : nobody;
  if (!canBeInProfile) return search;
  try {
    if (!isIdentifier && (await client.person({ [kind]: value }, options)) !== undefined)
      return `${nobody} To look up an address, write ${identifier}`;
    const found = await client.find(kind, value, { ...options, limit: NAMED_CUSTOMERS_MAX + 1 }).toArray();
    const ids = found.map(({ customerId }) => customerId);
    return `${nobody} ${profilesText(commandPrefix(session.terminal), ids, identifier)}`;
  } catch (thrown) {
    if (RingfoldError.from(thrown).code === 'CANCELLED') throw thrown;
    // The account may not search, or the index is not ready.
    return search;
  }
}

/**
 * Names the profiles that have the address. They can exist because `append` stores an address in the profile, and does
 * not make it an identifier.
 */
function profilesText(ringfold: string, ids: readonly string[], identifier: string): string {
  const [id, ...others] = ids;
  if (id === undefined) return 'No profile has it either.';
  if (others.length > 0) {
    const named =
      ids.slice(0, NAMED_CUSTOMERS_MAX).join(', ') + (ids.length > NAMED_CUSTOMERS_MAX ? ', …' : '');
    return `Several profiles have it: ${named}. Look at each with \`${ringfold} person\` and its id.`;
  }
  return (
    `The profile of ${id} has it: see \`${ringfold} person ${id.startsWith('-') ? '-- ' : ''}${shellWord(id)}\`. ` +
    `If it is verified, make it an identifier: \`${ringfold} identify ${shellWord(`customerId=${id}`)} ${identifier}\``
  );
}

/** Reads a word that is not `KIND=VALUE` as an email address. */
export function identifierIn(who: string): Identifier {
  const [kind, value] = Object.entries(
    looksLikeIdentifier(who) ? parseIdentifiers([who]) : { email: who },
  )[0]!;
  return { kind, value: String(value) };
}
