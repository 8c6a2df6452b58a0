import { plainWord } from './words.js';

/** Languages in which shops write the names of countries. */
const LANGUAGES = ['en', 'de', 'fr', 'es', 'it', 'nl', 'pt', 'sv', 'da', 'pl'];
const OTHER_NAMES: Readonly<Record<string, string>> = {
  usa: 'US',
  unitedstatesofamerica: 'US',
  uk: 'GB',
  greatbritain: 'GB',
  england: 'GB',
  holland: 'NL',
  czechrepublic: 'CZ',
  turkey: 'TR',
  southkorea: 'KR',
  russia: 'RU',
  vietnam: 'VN',
};

let codes: Map<string, string> | undefined;

/** Returns the ISO 3166-1 code for a country's code or name, or undefined if the text is neither. */
export function countryCode(text: string): string | undefined {
  codes ??= codesByName();
  const word = plainWord(text);
  return codes.get(word) ?? OTHER_NAMES[word];
}

function codesByName(): Map<string, string> {
  const found = new Map<string, string>();
  const letters = Array.from({ length: 26 }, (_, at) => String.fromCharCode(65 + at));
  const names = LANGUAGES.map(
    (language) => new Intl.DisplayNames(language, { type: 'region', fallback: 'none' }),
  );
  for (const code of letters.flatMap((first) => letters.map((second) => first + second))) {
    // These are not countries: unknown and outlying regions, unions, and pseudo-regions for tests.
    if (['ZZ', 'QO', 'XA', 'XB', 'EU', 'EZ', 'UN'].includes(code)) continue;
    // Skip obsolete codes. East Germany, for example, has a name but is an alias of Germany.
    if (Intl.getCanonicalLocales(`und-${code}`)[0] !== `und-${code}`) continue;
    for (const name of names) {
      const text = name.of(code);
      if (text === undefined) continue;
      found.set(code.toLowerCase(), code);
      if (!found.has(plainWord(text))) found.set(plainWord(text), code);
    }
  }
  return found;
}
