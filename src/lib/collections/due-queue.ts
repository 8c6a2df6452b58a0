interface Entry<Key> {
  readonly key: Key;
  readonly dueAtMs: number;
  place: number;
}

/** Keys in the order of their times, each at most once. A binary heap: every change takes logarithmic time. */
export class DueQueue<Key> {
  private readonly heap: Entry<Key>[] = [];
  private readonly entries = new Map<Key, Entry<Key>>();

  /** The earliest time; infinite when the queue is empty. */
  get dueAtMs(): number {
    return this.timeAt(0);
  }

  /** Replaces the time that the key had. */
  set(key: Key, dueAtMs: number): void {
    this.delete(key);
    const entry = { key, dueAtMs, place: this.heap.length };
    this.entries.set(key, entry);
    this.heap.push(entry);
    this.settle(entry);
  }

  delete(key: Key): void {
    const entry = this.entries.get(key);
    if (entry === undefined) return;
    this.entries.delete(key);
    const last = this.heap.at(-1)!;
    this.swap(last, entry.place);
    this.heap.pop();
    if (last !== entry) this.settle(last);
  }

  /** Removes the earliest key if its time has come. */
  takeDue(nowMs: number): Key | undefined {
    if (this.dueAtMs > nowMs) return undefined;
    const { key } = this.heap[0]!;
    this.delete(key);
    return key;
  }

  private settle(entry: Entry<Key>): void {
    for (;;) {
      const parent = (entry.place - 1) >> 1;
      const left = 2 * entry.place + 1;
      const child = this.timeAt(left + 1) < this.timeAt(left) ? left + 1 : left;
      if (parent >= 0 && this.timeAt(parent) > entry.dueAtMs) this.swap(entry, parent);
      else if (this.timeAt(child) < entry.dueAtMs) this.swap(entry, child);
      else return;
    }
  }

  private swap(entry: Entry<Key>, place: number): void {
    const other = this.heap[place]!;
    other.place = entry.place;
    entry.place = place;
    this.heap[other.place] = other;
    this.heap[place] = entry;
  }

  private timeAt(place: number): number {
    return this.heap[place]?.dueAtMs ?? Number.POSITIVE_INFINITY;
  }
}
