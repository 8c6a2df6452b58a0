const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/** An object or list that is open, and the field or index that is being read in it. */
interface Level {
  field: string | number | undefined;
}

/**
 * Replaces the value at a path in valid JSON, and keeps all other characters: parsing would round long numbers. If an
 * object has the field twice, both values are replaced. A text without the path is returned as it is.
 * @param path field names and list indexes, the outermost first
 */
export function spliceJson(text: string, path: readonly string[], replacement: string): string {
  const levels: Level[] = [];
  const isAtPath = () =>
    levels.length === path.length && levels.every(({ field }, at) => String(field) === path[at]);
  let result = '';
  let copiedTo = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const level = levels.at(-1);
    if (token === ':') continue;
    if (token === ',') {
      level!.field = typeof level!.field === 'number' ? level!.field + 1 : undefined;
      continue;
    }
    if (token === '}' || token === ']') levels.pop();
    else if (level !== undefined && level.field === undefined) {
      level.field = JSON.parse(token) as string;
      continue;
    } else {
      if (isAtPath()) result += text.slice(copiedTo, index) + replacement;
      if (token === '{' || token === '[') {
        levels.push({ field: token === '[' ? 0 : undefined });
        continue;
      }
    }
    // A value ends here.
    if (isAtPath()) copiedTo = index + token.length;
  }
  return result + text.slice(copiedTo);
}
