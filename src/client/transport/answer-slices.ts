interface Batch {
  readonly items: readonly unknown[];
  readonly handle: (items: readonly unknown[]) => void;
  next: number;
}

/** A large backlog is divided into this many slices. */
const PARTS = 4;

/**
 * Handles items that arrived together in slices, one per turn of the event loop. Otherwise two processes in
 * conversation would take turns: one answers everything at once while the other waits. With slices, the results of the
 * first leave while the second is handled, so both processes are busy.
 */
export class AnswerSlices {
  private readonly sizeMin: number;
  private readonly defer: (task: () => void) => void;
  private readonly onSlice: () => void;
  private batches: Batch[] = [];
  private isDue = false;
  private waiting = 0;
  private size: number;

  /**
   * @param sizeMin items in a slice. Slices grow with the backlog, because each has a fixed cost
   * @param onSlice runs after each slice, in the same turn
   */
  constructor(sizeMin: number, defer: (task: () => void) => void, onSlice: () => void) {
    this.sizeMin = sizeMin;
    this.size = sizeMin;
    this.defer = defer;
    this.onSlice = onSlice;
  }

  /** Items that wait for their turn. */
  get waitingCount(): number {
    return this.waiting;
  }

  /**
   * Passes the items to `handle` in one or more parts. The first slice is handled at once, unless others wait.
   * @param sizeMin raises the size of the slices until nothing waits any more
   */
  add<Item>(items: readonly Item[], handle: (items: readonly Item[]) => void, sizeMin = this.sizeMin): void {
    if (this.waiting === 0 && items.length <= sizeMin) {
      handle(items);
      this.onSlice();
      return;
    }
    if (items.length === 0) return;
    this.batches.push({ items, handle: handle as Batch['handle'], next: 0 });
    this.waiting += items.length;
    this.size = Math.max(this.size, sizeMin, Math.ceil(this.waiting / PARTS));
    if (!this.isDue) this.run(this.size);
  }

  /** Handles all that waits, now. */
  drain(): void {
    if (this.waiting > 0) this.run(Number.POSITIVE_INFINITY);
  }

  /** Drops all that waits. */
  clear(): void {
    this.batches = [];
    this.waiting = 0;
    this.size = this.sizeMin;
  }

  private run(size: number): void {
    for (let left = size; left > 0 && this.waiting > 0;) left -= this.handleNext(left);
    this.onSlice();
    if (this.waiting === 0) this.size = this.sizeMin;
    if (this.isDue || this.waiting === 0) return;
    this.isDue = true;
    this.defer(() => {
      this.isDue = false;
      if (this.waiting > 0) this.run(this.size);
    });
  }

  private handleNext(countMax: number): number {
    const batch = this.batches[0]!;
    const items = batch.items.slice(batch.next, batch.next + countMax);
    batch.next += items.length;
    this.waiting -= items.length;
    if (batch.next === batch.items.length) this.batches.shift();
    batch.handle(items);
    return items.length;
  }
}
