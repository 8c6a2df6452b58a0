/** The kinds of identifiers, their normal forms, and the values that identify nobody. */

import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { normalEmail, normalPhone, spelledEmail, trimmed } from '../../core/model/normal-forms.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import { isJunkEmail, spellsAddress } from '../../core/shop/email-address.js';
import type { Identifier } from '../../core/shop/people.js';
import { isPlaceholderId } from '../../core/shop/placeholder-ids.js';
import { vendorOfKind } from '../../core/shop/vendors.js';
import { DELETION_REQUEST } from '../../core/shop/write-keys.js';
import { utf8SizeBytes } from '../../lib/binary/bytes.js';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { IDENTITY_LIMITS } from './limits.js';

export const EMAIL = 'email';
export const PHONE = 'phone';
export const ANONYMOUS = 'anonymous';
/** Customer ids have no claims, but they can be blocked and suppressed under this kind. */
export const CUSTOMER_ID = 'customer';
export { DELETION_REQUEST };

/**
 * The form of an identifier's kind. It has no capitals, so that `userId` or `customerID` is refused instead of becoming
 * a kind.
 */
const KIND = /^[a-z][a-z0-9_-]{0,31}$/;

const KNOWN_KINDS = ['email', 'phone', ANONYMOUS, CUSTOMER_ID];

const PHONE_FORM = /^\+?(\d)(?!\1+$)\d{4,}$/;

/** @throws INVALID_ARGUMENT for a malformed kind */
export function normalized({ kind, value, spelling }: Identifier): Identifier {
  if (!KIND.test(kind)) {
    const message =
      `${JSON.stringify(shorten(kind, 40))} is no kind of identifier: use email, phone, anonymous, or up to 32 of ` +
      "a-z 0-9 _ - for a kind of your own. A customer's id is given as customerId";
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  const meant = KNOWN_KINDS.includes(kind) ? undefined : meantKind(kind);
  if (meant !== undefined) {
    const message = `the kind of identifier '${kind}' looks like a mistake: write ${meant}, or give your own kind another name`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  // One character past the limit keeps an overlong value junk, and bounds what is stored for review.
  const text = value.slice(0, IDENTITY_LIMITS.identifierLengthMax + 1).toWellFormed();
  if (kind === CUSTOMER_ID || text.length > IDENTITY_LIMITS.identifierLengthMax) return { kind, value: text };
  if (kind === 'email') return emailIdentifier(spelling ?? text);
  if (kind === 'phone') return { kind, value: normalPhone(text) || trimmed(text) };
  return { kind, value: trimmed(text).normalize('NFC') };
}

export function emailIdentifier(text: string): Identifier {
  const value = normalEmail(text);
  const spelling = value === text ? value : spelledEmail(text);
  return spelling === value ? { kind: EMAIL, value } : { kind: EMAIL, value, spelling };
}

/** Brings stored identifiers into their normal form. It returns the list itself if they all have it. */
export function withNormalEmails<Stored extends Identifier>(stored: readonly Stored[]): readonly Stored[] {
  if (!stored.some(isOtherSpelling)) return stored;
  return stored.map((one) => (isOtherSpelling(one) ? { ...one, ...emailIdentifier(one.value) } : one));
}

function isOtherSpelling({ kind, value }: Identifier): boolean {
  return kind === EMAIL && normalEmail(value) !== value;
}

function meantKind(kind: string): string | undefined {
  if (/^(?:customer|user)?[_-]?id$/.test(kind)) return 'customerId';
  const word = kind.replace(/[_-]?(?:id|address|number)$/, '');
  const letters = (text: string) => [...text].sort().join('');
  const kinds = ['email', 'phone', ANONYMOUS];
  // Also compare the sorted letters, because `similarName` misses two swapped letters in so short a word.
  return similarName(word, kinds) ?? kinds.find((one) => letters(one) === letters(word));
}

/** @param identifier in its normal form */
export function isJunk({ kind, value }: Identifier): boolean {
  if (value.length > IDENTITY_LIMITS.identifierLengthMax) return true;
  if (kind === 'email') return isJunkEmail(value);
  if (kind === 'phone') return !PHONE_FORM.test(value);
  return isPlaceholderId(value);
}

/**
 * Whether identifiers of this kind name an account in another system, as custom kinds do. Email addresses, phone
 * numbers and devices do not, because people share them.
 */
export function isAccountKind(kind: string): boolean {
  return strengthOf(kind) === 0 && vendorOfKind(kind).numbers !== 'payer' && kind !== DELETION_REQUEST;
}

/** Sorts the identifier that proves most to the front. */
export function byStrength(one: Identifier, other: Identifier): number {
  return strengthOf(one.kind) - strengthOf(other.kind) || (one.kind < other.kind ? -1 : 1);
}

function strengthOf(kind: string): number {
  return ['email', 'phone', ANONYMOUS].indexOf(kind) + 1;
}

export function isSameIdentifier(one: Identifier, other: Identifier): boolean {
  return one.kind === other.kind && one.value === other.value;
}

/** Returns a text that is equal for the same identifiers. */
export function nameOf({ kind, value }: Identifier): string {
  return `${kind} ${kind === EMAIL ? normalEmail(value) : value}`;
}

/** Whether the text is both a valid customer id and a usable email address. */
export function isAddressId(text: string): boolean {
  return (
    spellsAddress(text) &&
    normalEmail(text).length <= IDENTITY_LIMITS.identifierLengthMax &&
    utf8SizeBytes(text) <= LIMITS.customerIdBytesMax &&
    !text.startsWith(HIDDEN_ID_PREFIX)
  );
}
