import { printable } from '../../lib/text/printable.js';

const COLUMNS_MAX = 80;

/**
 * Formats a command for pasting into a shell, wrapped at 80 columns where possible. The caller indents the first line
 * by two spaces.
 * @param ringfold `ringfold` or `npx ringfold`
 */
export function shellCommand(ringfold: string, words: readonly string[]): string {
  const lines = [`  ${ringfold}`];
  for (const part of partsOf(words)) {
    const line = `${lines.at(-1)} ${part}`;
    // Leave room for a backslash, in case another part follows.
    if (line.length <= COLUMNS_MAX - 2) lines[lines.length - 1] = line;
    else lines.push(`    ${part}`);
  }
  return lines.join(' \\\n').trimStart();
}

/** Keeps each option on one line with its value. */
function partsOf(words: readonly string[]): string[] {
  const parts: string[] = [];
  words.forEach((word, at) => {
    const isValue = words[at - 1]?.startsWith('-') === true && !word.startsWith('-');
    if (isValue) parts.push(`${parts.pop()} ${shellWord(word)}`);
    else parts.push(shellWord(word));
  });
  return parts;
}

/** Quotes a word for a shell, if necessary. */
export function shellWord(word: string): string {
  return /^[\w./:=@,-]+$/.test(word) ? word : `'${printable(word).replaceAll("'", `'\\''`)}'`;
}
