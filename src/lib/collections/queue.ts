/** The array is not compacted until this many places at its start are unused. */
const USED_PLACES_MAX = 64;

/**
 * First in, first out. Taking the oldest item leaves an unused place. The array is compacted once half of it is unused,
 * so each item is moved at most once on average.
 */
export class Queue<Item> {
  private readonly sizeMax: number;
  private items: (Item | undefined)[] = [];
  /** The index of the oldest item. */
  private start = 0;

  /** @param sizeMax the most items that it takes. Unbounded by default, for users who bound the bytes themselves. */
  constructor(sizeMax = Number.POSITIVE_INFINITY) {
    this.sizeMax = sizeMax;
  }

  get size(): number {
    return this.items.length - this.start;
  }

  /** The oldest; undefined when the queue is empty. */
  get first(): Item | undefined {
    return this.at(0);
  }

  /** By place, 0 for the oldest; undefined after the newest. */
  at(place: number): Item | undefined {
    return this.items[this.start + place];
  }

  /** The items of the places `[from, to)`, oldest first. */
  slice(from = 0, to = this.size): Item[] {
    return this.items.slice(this.start + from, this.start + to) as Item[];
  }

  /** False when the queue is full; the item is then not in it. */
  push(item: Item): boolean {
    if (this.size >= this.sizeMax) return false;
    this.items.push(item);
    return true;
  }

  /** Takes the oldest. */
  shift(): Item | undefined {
    if (this.start === this.items.length) return undefined;
    const item = this.items[this.start];
    // Clear the slot, or the item would stay in memory until the array is compacted.
    this.items[this.start++] = undefined;
    if (this.start > USED_PLACES_MAX && this.start * 2 > this.items.length) this.replace(this.slice());
    return item;
  }

  /** Drops the newest until `size` items are left. */
  truncate(size: number): void {
    if (size < this.size) this.items.length = this.start + size;
  }

  /** Replaces all items. The queue takes ownership of the array. */
  replace(items: Item[]): void {
    this.items = items;
    this.start = 0;
  }
}
