/** Like `toSorted`, but returns items that are already in order as they are. V8 allocates a work area for every sort. */
export function sorted<Item>(
  items: readonly Item[],
  compare: (one: Item, other: Item) => number,
): readonly Item[] {
  for (let at = 1; at < items.length; at++)
    if (compare(items[at - 1]!, items[at]!) > 0) return items.toSorted(compare);
  return items;
}
