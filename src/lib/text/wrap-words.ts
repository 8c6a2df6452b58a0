/**
 * Lines of at most `columns` characters, broken between words and indented like the line they continue. A
 * `command in backticks` stays whole, to be copied.
 */
export function wrapWords(text: string, columns: number): string[] {
  return text.split('\n').flatMap((line) => (line.length <= columns ? [line] : wrapLine(line, columns)));
}

function wrapLine(text: string, columns: number): string[] {
  const indent = /^ */.exec(text)![0];
  const lines: string[] = [];
  for (const word of text.match(/(?:`[^`]*`|\S)+/g) ?? []) {
    const line = lines.at(-1);
    if (line === undefined || line.length + 1 + word.length > columns) lines.push(`${indent}${word}`);
    else lines[lines.length - 1] = `${line} ${word}`;
  }
  return lines;
}
