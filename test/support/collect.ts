/** The first so many items; leaves the iteration after them. */
export async function take<Item>(items: AsyncIterable<Item>, count: number): Promise<Item[]> {
  const taken: Item[] = [];
  for await (const item of items) {
    taken.push(item);
    if (taken.length === count) break;
  }
  return taken;
}

export async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  return take(items, Number.POSITIVE_INFINITY);
}
