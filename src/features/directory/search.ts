import type { SearchContext } from '../../core/access/authentication-gate.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { foldedTag, normalEmail, normalPhone, trimmed } from '../../core/model/normal-forms.js';
import type { Index, Key, KeySelection } from '../../core/model/view-types.js';
import { isNameIndex } from '../../core/shop/customer-indexes.js';
import { nameWords, otherNameWords } from '../../core/shop/name-keys.js';
import type { SearchMatch, SearchResult } from '../../core/shop/person-directory.js';
import { failureOf } from '../../ports/call-failure.js';
import type { CallerParts } from './dependencies.js';
import { isPhoneSearch, otherPhoneSpellings } from './phone-spellings.js';
import { searchNames } from './search-names.js';

const LATER_PAGE_KEYS = 1000;
const FRESH = { consistency: 'linearizable', sessionToken: '' } as const;

/**
 * Tries the text as an id, as a key of every index, as an email identifier, as the beginning of a key, as words of a
 * name in any order, and as another form of a phone number. Matches come in that order.
 */
export async function search(parts: CallerParts, text: string, context: CallContext): Promise<SearchResult> {
  const { calls, model, limits, logger } = parts;
  const building = new Set<string>();
  let buildProgress = '';
  let hasUnreadNames = false;
  const searching: SearchContext = { ...context, isSearch: true };
  const byId = async (customerId: string, aggregate: string): Promise<SearchMatch[]> => {
    const { status } = await calls.get({ customerId, aggregateType: aggregate, ...FRESH }, searching);
    return status === 'found' ? [{ customerId, aggregate }] : [];
  };
  // Searches one index. It may need several pages, because one customer can have many matching keys.
  const byKey = async (
    { name: index, aggregateType: aggregate }: Index,
    keys: KeySelection,
    isMatch: (key: Key) => boolean = () => true,
  ) => {
    const found = new Map<string, SearchMatch>();
    let pageToken = '';
    do {
      const limit = pageToken === '' ? limits.searchMatchesMax + 1 : LATER_PAGE_KEYS;
      const page = await calls
        .find({ index, keys, limit, pageToken, isDescending: false }, context)
        .catch((thrown: unknown) => {
          const { isBeingBuilt, progress = '' } = RingfoldError.from(thrown).details;
          if (isBeingBuilt !== undefined) building.add(index);
          buildProgress ||= String(progress);
          throw thrown;
        });
      const matching = page.customers.filter(({ key }) => isMatch(key!));
      for (const { customerId, key } of matching)
        if (!found.has(customerId)) found.set(customerId, { customerId, aggregate, index, key });
      pageToken = matching.length === 0 ? '' : page.nextPageToken;
    } while (pageToken !== '' && found.size <= limits.searchMatchesMax);
    return [...found.values()];
  };
  const byWords = async (words: readonly string[]) => {
    const { customers, isComplete } = await searchNames(parts, words, context);
    hasUnreadNames ||= !isComplete;
    return customers;
  };
  const byOtherPhones = async (index: Index, number: string) => {
    const spellings = await otherPhoneSpellings(calls, index, number, context);
    return (await Promise.all(spellings.map((prefix) => byKey(index, { prefix })))).flat();
  };
  // Finds a customer by an email identifier. The list shows such an address even if no profile, and so no index, has
  // it.
  const byIdentifier = async (address: string): Promise<SearchMatch[]> => {
    const key = normalEmail(address);
    const who = { kind: 'email', value: address };
    const { customers, personId } = await calls.getPerson({ who, aggregateType: 'customer' }, context);
    const holder = customers.find(({ identifiers }) => identifiers.some(({ value }) => value === key));
    const customerId = holder?.customerId ?? personId;
    return customerId === '' ? [] : [{ customerId, aggregate: 'customer', index: 'email', key }];
  };
  const indexes = [...new Map(model.indexes.map((index) => [index.name, index])).values()];
  // Try the text both trimmed and as typed: pasted text often has spaces around it, but an id may have them too.
  const bare = trimmed(text) || text;
  const texts = [...new Set([text, bare])];
  const keys = [...texts, ...numbersIn(bare)];
  const wordings = indexes.some(isNameIndex) ? wordingsOf(bare) : [];
  const outcomes = await Promise.allSettled([
    ...texts.flatMap((customerId) => model.aggregates.map(({ type }) => byId(customerId, type))),
    ...keys.flatMap((equals) => indexes.map((index) => byKey(index, { equals }))),
    ...(bare.includes('@') ? [byIdentifier(bare)] : []),
    ...indexes.flatMap((index) =>
      spellingsFor(index, bare)
        .filter((spelling) => spelling !== bare)
        .map((equals) => byKey(index, { equals })),
    ),
    ...indexes.flatMap((index) =>
      spellingsFor(index, bare).map((prefix) =>
        byKey(index, { prefix }, (key) => isNameIndex(index) || beginsWith(String(key), prefix)),
      ),
    ),
    ...wordings.filter((words) => words.length > 1).map(byWords),
    ...indexes.filter((index) => isPhoneSearch(index, bare)).map((index) => byOtherPhones(index, bare)),
  ]);
  const errors = outcomes.flatMap((one) =>
    one.status === 'rejected' ? [failureOf(one.reason, logger)] : [],
  );
  if (errors.length === outcomes.length) throw errors[0];
  // An index that the caller may not use, or whose keys have another form, has no match.
  const failures = errors.filter(({ code }) => code !== 'PERMISSION_DENIED' && code !== 'INVALID_ARGUMENT');
  const matches = new Map<string, SearchMatch>();
  for (const match of outcomes.flatMap((one) => (one.status === 'fulfilled' ? one.value : []))) {
    if (!matches.has(match.customerId)) matches.set(match.customerId, match);
  }
  return {
    customers: [...matches.values()].slice(0, limits.searchMatchesMax),
    hasMore: matches.size > limits.searchMatchesMax || hasUnreadNames,
    failures: [...new Set(failures.map(({ message }) => message))],
    building: [...building].sort(),
    ...(buildProgress !== '' && { buildProgress }),
  };
}

/**
 * Returns the spellings of the text to look up in an index. The order index keeps ids as they are, but people type
 * `a-10` for `A-10`, and `1001` for `#1001`.
 */
export function spellingsFor(index: Index, text: string): string[] {
  if (isNameIndex(index)) return wordingsOf(text).map((words) => words.join(' '));
  if (index.name !== 'order') return [text];
  const cases = [text, text.toUpperCase(), text.toLowerCase()];
  const withOtherSign = cases.map((id) => (/^#./.test(id) ? id.slice(1) : `#${id}`));
  return [...new Set([...cases, ...withOtherSign])];
}

/** Returns the number that the text spells, if any, for indexes whose keys are numbers. */
export function numbersIn(text: string): number[] {
  return String(Number(text)) === text ? [Number(text)] : [];
}

/** Splits a name into words, once for each spelling, so that `müller` also finds "Mueller". */
export function wordingsOf(text: string): string[][] {
  const [plain, other] = [nameWords(text), otherNameWords(text)];
  if (plain.length === 0) return [];
  return plain.join(' ') === other.join(' ') ? [plain] : [plain, other];
}

/**
 * Whether the key really begins with the text. An index may normalize most of a text away: if it keeps only digits,
 * `ana` is a prefix of every key.
 */
export function beginsWith(key: string, text: string): boolean {
  const plain = (whole: string) => foldedTag(whole).replace(/[^\p{L}\p{N}]/gu, '');
  const forms = /\p{L}/u.test(text) ? [text] : [text, normalPhone(text)];
  return key.startsWith(text) || forms.map(plain).some((form) => form !== '' && plain(key).startsWith(form));
}
