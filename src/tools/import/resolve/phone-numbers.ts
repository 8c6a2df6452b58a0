import { normalPhone } from '../../../core/model/normal-forms.js';
import { PHONE_DIGITS_MIN } from '../../../sources/person.js';

const COUNTRY_CODE_DIGITS_MAX = 3;

/** Returns the last digits of a phone number, which are the same with and without its country code. */
export function phoneEnding(text: string): string {
  return normalPhone(text).slice(-PHONE_DIGITS_MIN);
}

/**
 * Whether two normalised numbers are equal, except that one may lack the country code or the `+` that spreadsheets
 * drop.
 */
export function mayBeSamePhone(one: string, other: string): boolean {
  if (one.startsWith('+') && other.startsWith('+')) return one === other;
  const [short, long] = [one, other]
    .map((phone) => phone.replace(/^[+0]/, ''))
    .sort((a, b) => a.length - b.length);
  return long!.endsWith(short!) && long!.length - short!.length <= COUNTRY_CODE_DIGITS_MAX;
}
