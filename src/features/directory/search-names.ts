import type { CallContext } from '../../core/customer-store.js';
import { LIMITS } from '../../core/limits.js';
import { nameWords, otherNameWords } from '../../core/shop/name-keys.js';
import type { SearchMatch } from '../../core/shop/person-directory.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { CallerParts } from './dependencies.js';

/**
 * Only this many of the longest typed words are looked up in the index, because longer words are rarer. The other words
 * are compared with the names found.
 */
const WORDS_ASKED_MAX = 3;
const FIRST_PAGE_KEYS = 100;

/**
 * Finds names in which each typed word begins a word, in any order. Every such name has a key for every typed word, so
 * the search reads the keys of several words in turn, and is complete when the rarest word has no more.
 */
export async function searchNames(
  { calls, limits, clock }: CallerParts,
  typed: readonly string[],
  context: CallContext,
): Promise<{ customers: SearchMatch[]; isComplete: boolean }> {
  const found = new Map<string, SearchMatch>();
  const words = [...new Set(typed)].sort((one, other) => other.length - one.length).slice(0, WORDS_ASKED_MAX);
  const pageTokens = new Map<string, string>();
  const slice = new TimeSlice(clock, 'search', context);
  let keyCount = 0;
  while (words.length > 0 && keyCount < limits.searchedNamesMax && found.size <= limits.searchMatchesMax) {
    const limit = keyCount === 0 ? FIRST_PAGE_KEYS : LIMITS.pageItemsMax;
    for (const prefix of words) {
      const request = { keys: { prefix }, limit, pageToken: pageTokens.get(prefix) ?? '' };
      const page = await calls.find({ index: 'name', ...request, isDescending: false }, context);
      for (const { customerId, key } of page.customers) {
        if (slice.isOver) await slice.next();
        if (hasWords(String(key), typed))
          found.set(customerId, { customerId, aggregate: 'customer', index: 'name', key });
      }
      if (page.nextPageToken === '') return { customers: [...found.values()], isComplete: true };
      pageTokens.set(prefix, page.nextPageToken);
      keyCount += page.customers.length;
    }
  }
  return { customers: [...found.values()], isComplete: words.length === 0 };
}

/** Each typed word needs a word of its own: `ana a` does not match "Ana Lima". */
export function hasWords(name: string, typed: readonly string[]): boolean {
  const longestFirst = typed.toSorted((one, other) => other.length - one.length);
  return [nameWords, otherNameWords].some((wordsOf) => {
    const left = wordsOf(name);
    return longestFirst.every((start) => {
      const at = left.findIndex((word) => word.startsWith(start));
      return at >= 0 && left.splice(at, 1).length === 1;
    });
  });
}
