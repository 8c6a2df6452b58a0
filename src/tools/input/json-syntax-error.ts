/** Where a text stops being JSON, and why. */
export interface JsonFault {
  /** Lines and columns start at 1. */
  readonly line: number;
  readonly column: number;
  readonly reason: string;
}

/** Matches the next token after white space. A string ends within its line. An unknown character is a token. */
const TOKEN = /[ \t\r\n]*("[^"\\\n]*(?:\\.[^"\\\n]*)*"|[-+.\w]+|.|$)/sy;

type Expected = 'a value' | 'a name in double quotes' | 'a colon' | 'a comma or a closing bracket';

/**
 * Finds the first fault of a JSON text. `JSON.parse` gives no position for many faults, and has no bound on nesting.
 * @returns undefined when the text is JSON
 */
export function jsonFaultOf(text: string, depthMax: number): JsonFault | undefined {
  const tokens = new RegExp(TOKEN);
  const closers: string[] = [];
  let expected: Expected = 'a value';
  let previous = { token: '', at: 0 };
  for (;;) {
    const token = tokens.exec(text)![1]!;
    const at = tokens.lastIndex - token.length;
    const isAfterValue: boolean = expected === 'a comma or a closing bracket';
    if (isAfterValue && closers.length === 0)
      return token === '' ? undefined : faultAt(text, at, 'text follows the end of the JSON');
    if (token === '') return faultAt(text, at, 'the JSON ends too early');
    const isClosing = token === closers.at(-1);
    if (isClosing && previous.token === ',')
      return faultAt(text, previous.at, `JSON allows no comma before ${token}: delete it`);
    if (isClosing && (isAfterValue || previous.token === '{' || previous.token === '[')) {
      closers.pop();
      expected = 'a comma or a closing bracket';
    } else if (expected === 'a value' && (token === '{' || token === '[')) {
      if (closers.push(token === '{' ? '}' : ']') > depthMax)
        return faultAt(text, at, `it is nested more than ${depthMax} levels deep`);
      expected = token === '{' ? 'a name in double quotes' : 'a value';
    } else if (expected === 'a value' && isScalar(token)) expected = 'a comma or a closing bracket';
    else if (expected === 'a name in double quotes' && token[0] === '"' && isScalar(token))
      expected = 'a colon';
    else if (expected === 'a colon' && token === ':') expected = 'a value';
    else if (isAfterValue && token === ',')
      expected = closers.at(-1) === '}' ? 'a name in double quotes' : 'a value';
    else return faultAt(text, at, unexpected(token, expected));
    previous = { token, at };
  }
}

function unexpected(token: string, expected: Expected): string {
  if (token === '/' || token === '#') return 'JSON allows no comments: delete it';
  if (token === '"') return 'a quote is not closed on its line';
  if (token[0] === '"' && !isScalar(token)) return 'a text has a tab or an unknown escape: write \\t or \\\\';
  return `expected ${expected}`;
}

function isScalar(token: string): boolean {
  try {
    JSON.parse(token);
    return true;
  } catch {
    return false;
  }
}

function faultAt(text: string, at: number, reason: string): JsonFault {
  const lines = text.slice(0, at).split(/\r\n?|\n/);
  return { line: lines.length, column: lines.at(-1)!.length + 1, reason };
}
