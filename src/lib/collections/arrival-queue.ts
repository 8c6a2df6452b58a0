import { Queue } from './queue.js';

/** Items in order of arrival, for finding the oldest one that has not ended. */
export class AgeOrder<Item extends { readonly isOver: boolean }> {
  private readonly items = new Queue<Item>();
  private overCount = 0;

  add(item: Item): void {
    // Compact only when half of the items have ended, so that each item is moved only a few times on average.
    if (this.overCount * 2 > this.items.size) {
      this.items.replace(this.items.slice().filter(({ isOver }) => !isOver));
      this.overCount = 0;
    }
    this.items.push(item);
  }

  /** Records that one of the items has ended. */
  markEnded(): void {
    this.overCount++;
  }

  /** Undefined if all have ended. */
  get oldest(): Item | undefined {
    while (this.items.first?.isOver) this.items.shift();
    return this.items.first;
  }

  /** Removes and returns `oldest`. */
  takeOldest(): Item | undefined {
    const { oldest } = this;
    this.items.shift();
    return oldest;
  }
}
