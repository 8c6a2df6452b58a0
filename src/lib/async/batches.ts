/** Yields the items in order, at most `sizeMax` at a time. */
export function* batchesOf<Item>(items: readonly Item[], sizeMax: number): Generator<Item[]> {
  for (let start = 0; start < items.length; start += sizeMax) yield items.slice(start, start + sizeMax);
}

/** Works on at most `sizeMax` items at once, and returns the results in order. A failure starts no further batch. */
export async function mapInBatches<Item, Result>(
  items: readonly Item[],
  sizeMax: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const batch of batchesOf(items, sizeMax))
    results.push(...(await Promise.all(batch.map((item) => work(item)))));
  return results;
}
