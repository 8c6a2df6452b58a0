/**
 * Two systems may give one customer number to two people. `sources/ready/vendor-proofs.ts` decides which numbers are
 * local.
 */
import { normalEmail, normalPhone } from '../model/normal-forms.js';
import { isSameName, wordsOf } from './person-names.js';
import { isRedacted } from './profile/facts.js';
import { fieldOf } from './profile/lists/list-history.js';

/** Systems that count from 1 do not reach this length. */
const LONG_NUMBER_LENGTH_MIN = 10;

/** The person that a record describes. The address and the phone number are in normal form, and a missing value is empty. */
export interface Contact {
  readonly name: string;
  readonly email: string;
  readonly phone: string;
}

export const NOBODY: Contact = { name: '', email: '', phone: '' };

/** Returns the contact after these profile events. */
export function contactIn(events: readonly { data: unknown }[], earlier: Contact): Contact {
  const textOf = (field: keyof Contact) => {
    const value = events.map((event) => fieldOf(event, field)).findLast((one) => one !== undefined);
    if (value === undefined) return earlier[field];
    return typeof value === 'string' && !isRedacted({ value }) ? value : '';
  };
  return { name: textOf('name'), email: normalEmail(textOf('email')), phone: normalPhone(textOf('phone')) };
}

export function isLongNumber(number: string): boolean {
  return number.length >= LONG_NUMBER_LENGTH_MIN;
}

/** Whether two records with this number are about one person. A long number needs only a part of the name. */
export function areConnected(one: Contact, other: Contact, number: string): boolean {
  const shares = (field: keyof Contact) => one[field] !== '' && one[field] === other[field];
  if (shares('email') || shares('phone') || isSameName(one.name, other.name)) return true;
  return isLongNumber(number) && wordsOf(one.name).some((word) => wordsOf(other.name).includes(word));
}
