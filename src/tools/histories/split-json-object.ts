const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const PLAIN_NAME = /^"\w+"$/;

/**
 * Splits a JSON object into its fields without parsing their values, so no number is rounded. The caller must check
 * that the values are valid JSON.
 *
 * @returns undefined if the text is not an object, or repeats a field
 */
export function jsonFields(text: string): Map<string, string> | undefined {
  const inside = text.trim();
  if (!inside.startsWith('{') || !inside.endsWith('}')) return undefined;
  const fields = new Map<string, string>();
  const end = inside.length - 1;
  for (let at = 1; at < end;) {
    const colon = inside.indexOf(':', endOfString(inside, inside.indexOf('"', at)));
    if (colon === -1) return undefined;
    const next = endOfValue(inside, colon + 1, end);
    const name = nameOf(inside.slice(at, colon));
    if (name === undefined || fields.has(name)) return undefined;
    fields.set(name, inside.slice(colon + 1, next).trim());
    at = next + 1;
  }
  return fields;
}

function nameOf(written: string): string | undefined {
  if (PLAIN_NAME.test(written)) return written.slice(1, -1);
  try {
    const name: unknown = JSON.parse(written);
    return typeof name === 'string' ? name : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the position of the comma after the value, or of the object's end. */
function endOfValue(text: string, start: number, end: number): number {
  let depth = 0;
  for (let at = start; at < end; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) at = endOfString(text, at) - 1;
    else if (code === COMMA && depth === 0) return at;
    else if (isOpening(code)) depth++;
    else if (isClosing(code)) depth--;
  }
  return end;
}

/** Returns the position after the closing quote. */
function endOfString(text: string, quote: number): number {
  if (quote === -1) return text.length;
  for (let at = text.indexOf('"', quote + 1); at !== -1; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(at - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return at + 1;
  }
  return text.length;
}

function isOpening(code: number): boolean {
  return code === 0x7b || code === 0x5b;
}

function isClosing(code: number): boolean {
  return code === 0x7d || code === 0x5d;
}
