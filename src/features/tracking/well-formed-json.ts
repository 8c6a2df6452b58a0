/** `JSON.stringify` escapes a surrogate only if it is half a pair. */
const ESCAPE = /\\(?:\\|ud[89a-f][0-9a-f]{2})/g;

/** Libraries truncate a page's title, also in the middle of an emoji. The store would refuse the whole event for that. */
export function wellFormedJson(value: unknown): string {
  const text = JSON.stringify(value);
  return text.includes('\\ud')
    ? text.replace(ESCAPE, (found) => (found.length > 2 ? '\ufffd' : found))
    : text;
}
