const LENGTH_MIN = 8;

/** Returns a function that shortens each id to a unique prefix. Commands accept such a prefix as a node id. */
export function shortIds(ids: readonly string[]): (id: string) => string {
  let length = LENGTH_MIN;
  const longest = Math.max(0, ...ids.map((id) => id.length));
  const different = new Set(ids).size;
  while (length < longest && new Set(ids.map((id) => id.slice(0, length))).size < different) length++;
  return (id) => id.slice(0, length);
}
