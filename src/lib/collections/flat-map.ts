/** Like `Array.prototype.flatMap` for lists. V8 does not optimise that method, which takes several times as long. */
export function flatMap<Item, Result>(
  items: readonly Item[],
  listOf: (item: Item, at: number) => readonly Result[],
): Result[] {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at++) for (const result of listOf(items[at]!, at)) results.push(result);
  return results;
}
