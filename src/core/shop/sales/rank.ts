/** Values to compare one after another, the most important first. Greater is better, and true is greater than false. */
export type Rank = readonly (number | boolean | string)[];

export function compareRanks(one: Rank, other: Rank): number {
  const at = one.findIndex((value, place) => value !== other[place]);
  return at < 0 ? 0 : one[at]! > other[at]! ? 1 : -1;
}

/** Returns the first item of the highest rank. */
export function best<Item>(items: readonly Item[], rankOf: (item: Item) => Rank): Item | undefined {
  if (items.length < 2) return items[0];
  const ranked = items.map((item) => ({ item, rank: rankOf(item) }));
  return ranked.reduce((one, other) => (compareRanks(other.rank, one.rank) > 0 ? other : one)).item;
}
