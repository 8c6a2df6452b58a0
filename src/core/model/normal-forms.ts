/**
 * One form for all spellings of an email address, a phone number, a tag or an id. The built-in indexes store these forms,
 * so a change here needs a new version of the index.
 */

/** Addresses are compared like user names in RFC 8265: full-width letters as plain ones, in lower case, composed. */
export function normalEmail(text: string): string {
  return trimmed(withPlainWidth(text)).toLowerCase().normalize('NFC');
}

/**
 * Digits, after a `+` if the number is international: `0049 (0)30 555-0142` is `+49305550142`. A national number stays
 * national, because its country is unknown. An extension is left out.
 */
export function normalPhone(text: string): string {
  return withPlainWidth(text)
    .replace(ARABIC_DIGIT, (digit) => String(digit.charCodeAt(0) % 16))
    .replace(EXTENSION, '')
    .replace(/[^+0-9]/g, '')
    .replace(/^\+?00/, '+')
    .replace(TRUNK_ZERO, '$1');
}

/** `49` for `+49305550142`. A number that ends within its code counts as if zeros followed. */
export function countryCodeOf(international: string): string {
  const digits = international.replace(/\D/g, '').padEnd(3, '0');
  return COUNTRY_CODE.exec(digits)![0];
}

/** Folds case: `Straße` and `STRASSE` are one tag. Trailing spaces stay, so this also works for prefixes. */
export function foldedTag(text: string): string {
  // The lower case of Σ depends on its position in a word.
  const lower = withPlainWidth(text).toLowerCase().toUpperCase().toLowerCase().replaceAll('ς', 'σ');
  return lower.replace(/\s+/g, ' ').normalize('NFC');
}

/** Ids keep their case: payment providers issue ids that differ in nothing else. */
export function normalOrderId(text: string): string {
  return trimmed(text).normalize('NFC');
}

/** Also trims the invisible marks that come with text copied from a mail or a contact card. */
export function trimmed(text: string): string {
  let end = text.length;
  while (end > 0 && INVISIBLE.test(text[end - 1]!)) end--;
  return trimmedStart(text.slice(0, end));
}

export function trimmedStart(text: string): string {
  let start = 0;
  while (start < text.length && INVISIBLE.test(text[start]!)) start++;
  return text.slice(start);
}

const INVISIBLE = /[\s\p{Cf}]/u;
const EXTENSION = /(?<=\d[ ).,;/-]{0,4})(?:x|ext\.?|extension|#)[ :=]{0,2}\d{1,10}\s*$/i;
const ARABIC_DIGIT = /[\u0660-\u0669\u06f0-\u06f9]/g;

/** The country codes of ITU-T E.164 have one, two or three digits, and none is the beginning of another. */
const SHORT_COUNTRY_CODE = '[17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]';
const COUNTRY_CODE = new RegExp(`^(?:${SHORT_COUNTRY_CODE}|\\d{3})`);
/** In Italy, San Marino, the Vatican, Côte d'Ivoire, Benin and Congo a leading zero is dialled from abroad too. */
const KEEPS_ZERO = '39|37[89]|22[59]|242';
const TRUNK_ZERO = new RegExp(
  `^(\\+(?!${KEEPS_ZERO})(?:${SHORT_COUNTRY_CODE}|(?!${SHORT_COUNTRY_CODE})\\d{3}))0`,
);

function withPlainWidth(text: string): string {
  return text.replace(/[\uff00-\uffef]/g, (character) => character.normalize('NFKC'));
}
