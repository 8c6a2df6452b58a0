import { checkCustomerId } from '../../core/check-names.js';
import type { Identifier } from '../../core/shop/people.js';
import { utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { ANONYMOUS, CUSTOMER_ID, isJunk, nameOf, normalized } from '../identity/identifiers.js';

/** Returns the ids, addresses and numbers in a message, which may be malformed in any way. */
export function mentionedNames(message: unknown): Identifier[] {
  const sent = Object(message);
  const details = [sent, sent.traits, sent.properties, Object(sent.context).traits].map(Object);
  const candidates: Record<string, unknown[]> = {
    [CUSTOMER_ID]: [sent.userId, sent.user_id, sent.previousId],
    [ANONYMOUS]: [sent.anonymousId, sent.anonymous_id, sent.previousId],
    email: [sent.userId, ...details.map(({ email }) => email)],
    phone: details.map(({ phone }) => phone),
  };
  return usableNames(
    Object.entries(candidates).flatMap(([kind, values]) =>
      values
        .filter((value) => typeof value === 'string' || typeof value === 'number')
        .map((value) => ({ kind, value: String(value) })),
    ),
  );
}

/** Returns each name that a person can have once, in its normal form. */
export function usableNames(names: readonly Identifier[]): Identifier[] {
  const distinct = new Map(names.map(normalized).map((name) => [nameOf(name), name]));
  return (
    [...distinct.values()]
      .filter(canNameSomebody)
      // A slice would keep the whole request in memory.
      .map(({ kind, value }) => ({ kind, value: utf8Text(utf8Bytes(value)) }))
  );
}

function canNameSomebody(name: Identifier): boolean {
  try {
    if (name.kind === CUSTOMER_ID) checkCustomerId(name.value);
    return !isJunk(name);
  } catch {
    return false;
  }
}
