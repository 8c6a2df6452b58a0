/**
 * The phone index keeps a national number national, because its country is unknown. So a search also looks up the other
 * forms of a number: without its country code, and with each country code that the index has.
 */
import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { countryCodeOf, normalPhone } from '../../core/model/normal-forms.js';
import type { Index } from '../../core/model/view-types.js';

/** A shorter text would match too many numbers of other countries. */
const NATIONAL_DIGITS_MIN = 6;
/** North Americans write their country code without a `+`. */
const NORTH_AMERICAN = /^1(?=\d{10}$)/;

export function isPhoneSearch(index: Index, text: string): boolean {
  return index.name === 'phone' && !/\p{L}/u.test(text) && normalPhone(text).length >= NATIONAL_DIGITS_MIN;
}

/** Returns the beginnings of further keys that may be the same number. */
export async function otherPhoneSpellings(
  calls: Pick<Calls, 'find'>,
  index: Index,
  text: string,
  context: CallContext,
): Promise<string[]> {
  const typed = normalPhone(text);
  const number = typed.replace(NORTH_AMERICAN, '+1');
  const code = number.startsWith('+') ? countryCodeOf(number) : undefined;
  const national = code === undefined ? number : number.slice(code.length + 1);
  const significant = national.replace(/^0+/, '');
  if (significant.length < NATIONAL_DIGITS_MIN) return [];
  const spellings = [significant, `0${significant}`];
  if (code !== undefined) spellings.push(number, number.slice(1));
  else {
    if (national === significant) spellings.push(`+${national}`, `1${national}`);
    for (const one of await countryCodesIn(calls, index, context))
      spellings.push(normalPhone(`+${one}${national}`));
  }
  return [...new Set(spellings)].filter((spelling) => spelling !== typed);
}

/** Reads one key for each country code, and skips the others. The codes have three digits at most, which bounds the reads. */
async function countryCodesIn(
  calls: Pick<Calls, 'find'>,
  index: Index,
  context: CallContext,
): Promise<string[]> {
  const codes: string[] = [];
  for (let from: string | undefined = '+1'; from !== undefined;) {
    const request = { index: index.name, limit: 1, pageToken: '', isDescending: false };
    const { customers } = await calls.find({ ...request, keys: { prefix: '+', from } }, context);
    const key = String(customers[0]?.key);
    // A model's own index with this name may have keys of another form.
    if (!/^\+\d/.test(key) || key < from) break;
    const code = countryCodeOf(key);
    codes.push(code);
    from = firstKeyAfter(code);
  }
  return codes;
}

/** `+34` for 33, `+5` for 49, and undefined for 999. */
function firstKeyAfter(code: string): string | undefined {
  const digits = code.replace(/9+$/, '');
  return digits === '' ? undefined : `+${Number(digits) + 1}`;
}
