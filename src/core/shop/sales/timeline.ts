/**
 * Orders with one number, or payments of one amount, that a report is compared with. Past this limit, only the nearest
 * in time are compared, with the warning `not-compared`.
 */
export const NEAREST_MAX = 32;

/** Items in order of time. It keeps a search short for a customer with many equal orders or payments. */
export class Timeline<Item> {
  readonly #entries: { readonly atMs: number; readonly item: Item }[] = [];
  #isSorted = true;

  add(atMs: number, item: Item): void {
    this.#isSorted &&= atMs >= (this.#entries.at(-1)?.atMs ?? atMs);
    this.#entries.push({ atMs, item });
  }

  nearest(atMs: number, count = NEAREST_MAX): Item[] {
    const entries = this.#entries;
    if (!this.#isSorted) entries.sort((one, other) => one.atMs - other.atMs);
    this.#isSorted = true;
    let [low, high] = [0, entries.length - count];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (atMs - entries[middle]!.atMs >= entries[middle + count]!.atMs - atMs) low = middle + 1;
      else high = middle;
    }
    return entries.slice(low, low + count).map(({ item }) => item);
  }
}
