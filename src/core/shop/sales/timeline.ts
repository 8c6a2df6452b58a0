/**
 * @limit write Orders with one number, or payments of one amount, that a report is compared with. Only the nearest
 * in time are compared. All are stored.
 */
const NEAREST_MAX = 32;

/** Items in order of time. It keeps a search short for a customer with many equal orders or payments. */
export class Timeline<Item> {
  readonly #entries: { readonly atMs: number; readonly item: Item }[] = [];
  #isSorted = true;

  add(atMs: number, item: Item): void {
    this.#isSorted &&= atMs >= (this.#entries.at(-1)?.atMs ?? atMs);
    this.#entries.push({ atMs, item });
  }

  nearest(atMs: number): Item[] {
    const entries = this.#entries;
    if (!this.#isSorted) entries.sort((one, other) => one.atMs - other.atMs);
    this.#isSorted = true;
    let [low, high] = [0, entries.length - NEAREST_MAX];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (atMs - entries[middle]!.atMs >= entries[middle + NEAREST_MAX]!.atMs - atMs) low = middle + 1;
      else high = middle;
    }
    return entries.slice(low, low + NEAREST_MAX).map(({ item }) => item);
  }
}
