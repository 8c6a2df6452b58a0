import type { Identifiers, Person } from '../client/people-types.js';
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

/**
 * Looks a person up by a customer id, or else by `KIND=VALUE`: an id may have that form too. Says so if there is nobody.
 */
export async function findPerson(
  session: Session,
  client: Client,
  who: string,
  aggregate?: string,
): Promise<Person | undefined> {
  const options = { ...session.callOptions, aggregate };
  const isIdentifier = looksLikeIdentifier(who);
  const person =
    (await client.person(who, options)) ??
    (isIdentifier ? await client.person(parseIdentifiers([who]), options) : undefined);
  if (person === undefined && !session.settings.json)
    await session.notes.prose(printable(nobodyText(who, isIdentifier)));
  return person;
}

function nobodyText(who: string, isIdentifier: boolean): string {
  if (isIdentifier)
    return `Nobody has the identifier ${who}. To search the profiles too, use \`ringfold find\`.`;
  return `There is no customer ${who}.${who.includes('@') ? ` To look up an address, write email=${who}` : ''}`;
}
