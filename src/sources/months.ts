import { plainWord } from '../lib/text/normalize-name.js';

/** The languages whose month names are recognised. All use the Gregorian calendar. */
const LANGUAGES =
  'en de de-AT fr es it nl pt sv da pl nb fi is et lv lt cs sk sl hr bs sr sr-Latn hu ro bg el tr ru uk ca id'.split(
    ' ',
  );
const ABBREVIATION_LENGTH_MIN = 3;

/** The months, from 1 to 12, by their names and abbreviations. */
type MonthNames = ReadonlyMap<string, ReadonlySet<number>>;

/** Usual spellings that `Intl` lacks. German Excel writes `Mrz`. */
const OTHER_SPELLINGS: readonly MonthName[] = [
  ['mrz', 3],
  ['maerz', 3],
  ['setiembre', 9],
];

const namesByLanguage = new Map<string | undefined, MonthNames>();

/**
 * Returns all months, from 1 to 12, that a word may mean: `listopada` is October in Croatian and November in Polish.
 * @param language its meaning takes precedence. Loading all languages is slow, and most files need only English.
 */
export function monthsNamed(name: string, language = 'en'): number[] {
  const word = plainWord(name);
  return [...(namesIn(language).get(word) ?? namesIn(undefined).get(word) ?? [])];
}

/** @param language undefined for all */
function namesIn(language: string | undefined): MonthNames {
  if (!namesByLanguage.has(language)) {
    const names =
      language === undefined
        ? [...LANGUAGES.flatMap(spellingsIn), ...OTHER_SPELLINGS]
        : spellingsIn(language);
    // People also abbreviate freely, as in `Febr.`. The names themselves come last, and so take precedence.
    namesByLanguage.set(language, new Map([...grouped(names.flatMap(abbreviationsOf)), ...grouped(names)]));
  }
  return namesByLanguage.get(language)!;
}

type MonthName = readonly [word: string, month: number];

/** Returns a language's month names, both alone and after a day, because many languages inflect them there. */
function spellingsIn(language: string): MonthName[] {
  const formats = (['short', 'long'] as const).flatMap((month) =>
    ([undefined, 'numeric'] as const).map(
      (day) => new Intl.DateTimeFormat(language, { day, month, timeZone: 'UTC' }),
    ),
  );
  return formats.flatMap((format) =>
    Array.from({ length: 12 }, (_, at): MonthName => {
      const part = format.formatToParts(Date.UTC(2025, at)).find(({ type }) => type === 'month');
      return [plainWord(part!.value), at + 1];
    }),
  );
}

function abbreviationsOf([word, month]: MonthName): MonthName[] {
  return Array.from(word, (_, length): MonthName => [word.slice(0, length), month]).slice(
    ABBREVIATION_LENGTH_MIN,
  );
}

function grouped(spellings: readonly MonthName[]): MonthNames {
  const months = new Map<string, Set<number>>();
  for (const [word, month] of spellings) months.set(word, (months.get(word) ?? new Set<number>()).add(month));
  return months;
}
