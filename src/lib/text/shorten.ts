/** Truncates a text to `lengthMax` characters, so that a user's input cannot make a message endless. */
export function shorten(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  // Do not end in the first half of a surrogate pair.
  return `${text.slice(0, lengthMax - 1).replace(/[\uD800-\uDBFF]$/, '')}…`;
}
