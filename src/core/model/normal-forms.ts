/**
 * One form for all spellings of an email address, a phone number, a tag or an id. The built-in indexes store these forms,
 * so a change here needs a new version of the index.
 */

/**
 * The address alone, with its domain in ASCII: `<mailto:Ana@Müller.example.>` is `ana@xn--mller-kva.example`. A domain
 * that is no valid name stays as it is spelled.
 */
export function normalEmail(text: string): string {
  if (PLAIN_EMAIL.test(text)) return text;
  const spelled = spelledEmail(text);
  if (PLAIN_EMAIL.test(spelled)) return spelled;
  const visible = spelled.replace(HIDDEN_MARK, '').replace(STRAY_JOINERS, '').normalize('NFC');
  const [, local, domain] = BARE_EMAIL.exec(BRACKETED_EMAIL.exec(visible)?.[1] ?? visible) ?? [];
  if (local === undefined) return spelled;
  const address = `${local}@${asciiDomain(domain!)}`.replace(ROOT_DOT, '');
  return address.length > EMAIL_LENGTH_MAX ? spelled : address;
}

/**
 * Folds an address like a user name in RFC 8265: full-width letters as plain ones, in lower case, composed. Stores from
 * before level 12 have this form in their digests and ids.
 */
export function spelledEmail(text: string): string {
  return trimmed(withPlainWidth(text)).toLowerCase().normalize('NFC');
}

/** `URL` applies UTS #46 without its transitional rules, so `straße` and `strasse` stay two domains. */
function asciiDomain(domain: string): string {
  if (!INTERNATIONAL_DOMAIN.test(domain)) return domain;
  try {
    // The added label keeps `URL` from reading digits as an IP address.
    return new URL(`http://${domain}.a`).hostname.slice(0, -'.a'.length) || domain;
  } catch {
    return domain;
  }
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

/** RFC 5321, section 4.5.3.1.3. */
const EMAIL_LENGTH_MAX = 254;
const PLAIN_EMAIL = /^[a-z0-9._+-]+@[a-z0-9.-]*[a-z0-9]$/;
/** The two joiners are part of the spelling between letters of scripts such as Persian. */
const HIDDEN_MARK = /(?![\u200c\u200d])\p{Cf}/gu;
const STRAY_JOINERS = /(?<![^ -~])[\u200c\u200d]+|(?<![\u200c\u200d])[\u200c\u200d]+(?![^ -~])/g;
const BRACKETED_EMAIL = /^[^<>@]*<([^<>]*)>\.?$/;
const BARE_EMAIL = /^\s*(?:mailto:\s*)*(?!mailto:)([^\s<>@]+)@([^\s<>@]+)\s*$/;
const ROOT_DOT = /(?<=[^.@])\.$/;
/** It has none of the characters that `URL` would decode, or take for a port or a path. */
const INTERNATIONAL_DOMAIN = /^(?=.*[^ -~])(?:[a-z0-9._-]|[^\0-~])+$/;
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
