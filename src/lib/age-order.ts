import { Queue } from './queue.js';

/** Things in the order in which they came, to find the oldest one that is still wanted. */
export class AgeOrder<Item extends { readonly isOver: boolean }> {
  private readonly items = new Queue<Item>();
  private overCount = 0;

  add(item: Item): void {
    // When much of it is of no use: each item is moved a few times on average.
    if (this.overCount * 2 > this.items.size) {
      this.items.replace(this.items.slice().filter(({ isOver }) => !isOver));
      this.overCount = 0;
    }
    this.items.push(item);
  }

  /** One of those that were added is over now. */
  markEnded(): void {
    this.overCount++;
  }

  /** Undefined: all are over. */
  get oldest(): Item | undefined {
    while (this.items.first?.isOver) this.items.shift();
    return this.items.first;
  }

  /** As `oldest`, which is not in the order any more. */
  takeOldest(): Item | undefined {
    const { oldest } = this;
    this.items.shift();
    return oldest;
  }
}
