import { iso31661 } from 'iso-3166/1.js';
import { plainWord } from './normalize-name.js';

/** Languages in which shops write the names of countries. A group is loaded only if those before it lack a name. */
const LANGUAGE_GROUPS = [
  'en',
  'de fr es it nl pt sv da pl',
  'pt-PT nb fi is et lv lt cs sk sl hr sr sr-Latn hu ro bg el tr ru uk ca id vi th ja ko zh zh-Hant ar he hi',
].map((group) => group.split(' '));

/** Everyday names that no standard has. */
const OTHER_NAMES: Readonly<Record<string, readonly string[]>> = {
  GB: ['UK', 'Great Britain', 'England', 'Scotland', 'Wales', 'Northern Ireland', 'Großbritannien'],
  AE: ['UAE'],
  CI: ['Ivory Coast'],
  CZ: ['Czech Republic'],
  NL: ['Holland'],
  TR: ['Turkey'],
};

/** Unknown and outlying regions, unions, and pseudo-regions for tests. */
const NO_COUNTRIES = ['ZZ', 'QO', 'XA', 'XB', 'EU', 'EZ', 'UN'];
/** Matches `N/A`, which without its punctuation would be read as NA, the code of Namibia. */
const NOT_AVAILABLE = /^\W*n\W+a\W*$/i;
const NAME_LENGTH_MAX = 100;

type Naming = readonly [name: string, code: string];

/** Country codes by name, with one map for each group of languages. A name that two countries share has no code. */
const codesByName: Map<string, string | undefined>[] = [];
let allCodes: string[] | undefined;

/** Returns the ISO 3166-1 code for a country's code or name, or undefined if the text is neither. */
export function countryCode(text: string): string | undefined {
  if (text.length > NAME_LENGTH_MAX || NOT_AVAILABLE.test(text)) return undefined;
  // WooCommerce writes `United States (US)`.
  const [, name, code] = /^(.+) \(([A-Z]{2,3})\)$/.exec(text) ?? [];
  return code !== undefined && codeOf(name!) === codeOf(code) ? codeOf(code) : codeOf(text);
}

function codeOf(name: string): string | undefined {
  const key = keyOf(name);
  if (key === '') return undefined;
  for (const [at, languages] of LANGUAGE_GROUPS.entries()) {
    codesByName[at] ??= indexOf([...(at === 0 ? commonNames() : []), ...languages.flatMap(namesIn)]);
    if (codesByName[at].has(key)) return codesByName[at].get(key);
  }
  return undefined;
}

/** Normalises a name for lookup: `Intl` writes `St. Kitts & Nevis`, and shops `Saint Kitts and Nevis`. */
function keyOf(name: string): string {
  return plainWord(name.replace(/(?:^| )(?:and the|and|the) /gi, ' ').replace(/\bsaint\b(?=.)/gi, 'st'));
}

function indexOf(namings: readonly Naming[]): Map<string, string | undefined> {
  const index = new Map<string, string | undefined>();
  for (const [name, code] of namings) {
    const key = keyOf(name);
    index.set(key, index.has(key) && index.get(key) !== code ? undefined : code);
  }
  return index;
}

function commonNames(): Naming[] {
  return countryCodes().flatMap((code) => {
    // Intl has neither the codes of three letters nor official names such as `Korea, Republic of`.
    const standard = iso31661
      .filter(({ alpha2 }) => alpha2 === code)
      .flatMap(({ alpha3, name }) => [alpha3, name]);
    return [code, ...standard, ...(OTHER_NAMES[code] ?? [])].map((name): Naming => [name, code]);
  });
}

function namesIn(language: string): Naming[] {
  const [long, short] = (['long', 'short'] as const).map(
    (style) => new Intl.DisplayNames(language, { type: 'region', style }),
  );
  // Keep short names such as `Hong Kong`, but none of one or two letters, which would be mistaken for a code.
  const isName = ([name]: Naming) => !/^[a-z]{1,2}$/.test(plainWord(name));
  return countryCodes()
    .flatMap((code): Naming[] => [
      [long!.of(code)!, code],
      [short!.of(code)!, code],
    ])
    .filter(isName);
}

function countryCodes(): string[] {
  if (allCodes !== undefined) return allCodes;
  const letters = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'];
  const names = new Intl.DisplayNames('en', { type: 'region', fallback: 'none' });
  allCodes = letters
    .flatMap((first) => letters.map((second) => first + second))
    .filter((code) => !NO_COUNTRIES.includes(code) && names.of(code) !== undefined)
    // Skip obsolete codes. East Germany, for example, has a name but is an alias of Germany.
    .filter((code) => Intl.getCanonicalLocales(`und-${code}`)[0] === `und-${code}`);
  return allCodes;
}
