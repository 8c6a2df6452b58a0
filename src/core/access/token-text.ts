/** The prefix of every token. It lets people and secret scanners recognise a leaked one. */
export const TOKEN_PREFIX = 'rf_';

/**
 * Finds tokens in a text. If the prefix is inside a word, only a token of full length matches, so that an id such as
 * `perf_` followed by a UUID is left alone.
 */
const TOKENS = new RegExp(String.raw`\b${TOKEN_PREFIX}[\w-]{30,}|${TOKEN_PREFIX}[\w-]{43,}`, 'g');

/** Hides all tokens in a text. Error messages quote their input, which may be a token typed in the wrong place. */
export function withoutTokens(text: string): string {
  return text.replace(TOKENS, `${TOKEN_PREFIX}…`);
}
