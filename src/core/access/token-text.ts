/** The prefix of every token. It lets people and secret scanners recognise a leaked one. */
export const TOKEN_PREFIX = 'rf_';

/** Within a word, only the full length counts: `perf_` and a UUID is somebody's id. */
const TOKENS = new RegExp(String.raw`\b${TOKEN_PREFIX}[\w-]{30,}|${TOKEN_PREFIX}[\w-]{43,}`, 'g');

/** For messages that quote their input, in case that was a token in the wrong place. */
export function withoutTokens(text: string): string {
  return text.replace(TOKENS, `${TOKEN_PREFIX}…`);
}
