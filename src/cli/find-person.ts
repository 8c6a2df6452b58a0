import type { Identifiers, Person, PersonLookupOptions } from '../client/people-types.js';
import type { Client } from '../client/types.js';
import { RingfoldError } from '../core/errors.js';
import { printable } from '../lib/printable.js';
import type { Session } from '../tools/terminal/session.js';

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

/** As `personNamed`, and says so if there is nobody. */
export async function findPerson(
  session: Session,
  client: Client,
  who: string,
  aggregate?: string,
  include?: PersonLookupOptions['include'],
): Promise<Person | undefined> {
  const person = await personNamed(client, who, { ...session.callOptions, aggregate, include });
  if (person === undefined && !session.settings.json) await session.notes.prose(printable(nobodyText(who)));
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

function nobodyText(who: string): string {
  if (looksLikeIdentifier(who))
    return `Nobody has the identifier ${who}. To search the profiles too, use \`ringfold find\`.`;
  return `There is no customer ${who}.${who.includes('@') ? ` To look up an address, write email=${who}` : ''}`;
}
