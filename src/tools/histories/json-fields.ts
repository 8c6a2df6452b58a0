const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;

/**
 * The members of a JSON object as they are written: what is passed on is not parsed, so that no number is rounded. It is
 * for whoever takes them to find out whether they are JSON.
 *
 * @returns undefined when the text is no object, or has a member twice
 */
export function jsonMembers(text: string): Map<string, string> | undefined {
  const inside = text.trim();
  if (!inside.startsWith('{') || !inside.endsWith('}')) return undefined;
  const members = new Map<string, string>();
  const end = inside.length - 1;
  for (let at = 1; at < end; ) {
    const colon = inside.indexOf(':', endOfString(inside, inside.indexOf('"', at)));
    if (colon === -1) return undefined;
    const next = endOfValue(inside, colon + 1, end);
    const name = nameOf(inside.slice(at, colon));
    if (name === undefined || members.has(name)) return undefined;
    members.set(name, inside.slice(colon + 1, next).trim());
    at = next + 1;
  }
  return members;
}

function nameOf(written: string): string | undefined {
  try {
    const name: unknown = JSON.parse(written);
    return typeof name === 'string' ? name : undefined;
  } catch {
    return undefined;
  }
}

/** Of the comma after the value, or of the object's end. */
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

/** After the closing quote. */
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
