/** Lists all matches of a search in one index, page by page. `search` decides by the same rules, but stops early. */
import type { Calls } from '../../api/calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { normalPhone, trimmed } from '../../core/model/normal-forms.js';
import type { Index, KeySelection } from '../../core/model/view-types.js';
import { isNameIndex } from '../../core/shop/customer-indexes.js';
import { isPhoneSearch, otherPhoneSpellings } from './phone-spellings.js';
import { beginsWith, numbersIn, spellingsFor, wordingsOf } from './search.js';
import { hasWords } from './search-names.js';

type Page = Awaited<ReturnType<Calls['find']>>;

/** A range of the index, and which of its keys match. The lookups of one search have no match in common. */
interface Lookup {
  readonly keys: KeySelection;
  isMatch(key: string): boolean;
}

interface MatchesRequest {
  readonly index: Index;
  readonly text: string;
  readonly limit: number;
  readonly pageToken: string;
}

/**
 * Returns one page, which may be short or empty before the last one. Its token has the number of the current lookup, and
 * the index's own token.
 */
export async function listMatches(
  calls: Pick<Calls, 'find'>,
  { index, text, limit, pageToken }: MatchesRequest,
  context: CallContext,
): Promise<Pick<Page, 'customers' | 'nextPageToken'>> {
  const bare = trimmed(text) || text;
  const otherPhones = isPhoneSearch(index, bare)
    ? await otherPhoneSpellings(calls, index, bare, context)
    : [];
  const lookups = [...lookupsFor(index, bare), ...phoneLookups(normalPhone(bare), otherPhones)];
  const [, first, firstToken = ''] = /^(\d+)\.(.*)$/s.exec(pageToken || '0.') ?? [];
  if (first === undefined)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'the page token is not of this search: begin with the first page',
    );
  const customers: Page['customers'][number][] = [];
  for (let at = Number(first), token = firstToken; at < lookups.length; at++, token = '') {
    const { keys, isMatch } = lookups[at]!;
    const read = async (keyCount: number) => {
      const request = { index: index.name, keys, limit: keyCount, pageToken: token, isDescending: false };
      const page = await calls.find(request, context);
      return { ...page, matches: page.customers.filter(({ key }) => isMatch(String(key))) };
    };
    let page = await read(LIMITS.pageItemsMax).catch((thrown: unknown) => {
      // An index whose keys have another form has no match.
      if (token !== '' || RingfoldError.from(thrown).code !== 'INVALID_ARGUMENT') throw thrown;
    });
    if (page === undefined) continue;
    const firstLeftOut = page.matches[limit - customers.length];
    // The index gives a token only for the end of a page, so a shorter page must be read again.
    if (firstLeftOut !== undefined) {
      if (customers.length >= limit) return { customers, nextPageToken: `${at}.${token}` };
      page = await read(page.customers.indexOf(firstLeftOut));
    }
    customers.push(...page.matches);
    // A range without matches means that the index has normalized the text away. Only names can match further on.
    if (page.nextPageToken !== '' && (page.matches.length > 0 || isNameIndex(index)))
      return { customers, nextPageToken: `${at}.${page.nextPageToken}` };
  }
  return { customers, nextPageToken: '' };
}

function lookupsFor(index: Index, text: string): Lookup[] {
  if (isNameIndex(index))
    return wordingsOf(text).map((words, at, all) => ({
      // Every matching name has a key for every word, and the longest word is likely the rarest.
      keys: { prefix: words.reduce((longest, word) => (word.length > longest.length ? word : longest)) },
      isMatch: (name) => all.findIndex((one) => hasWords(name, one)) === at,
    }));
  return [
    ...numbersIn(text).map((equals) => ({ keys: { equals }, isMatch: () => true })),
    ...spellingsFor(index, text).flatMap((spelling): Lookup[] => [
      { keys: { equals: spelling }, isMatch: (key) => !beginsWith(key, spelling) },
      { keys: { prefix: spelling }, isMatch: (key) => beginsWith(key, spelling) },
    ]),
  ];
}

/** One spelling may be the beginning of another, so a key belongs to the first that it matches. */
function phoneLookups(typed: string, others: readonly string[]): Lookup[] {
  return others.map((prefix) => ({
    keys: { prefix },
    isMatch: (key) => [typed, ...others].find((spelling) => key.startsWith(spelling)) === prefix,
  }));
}
