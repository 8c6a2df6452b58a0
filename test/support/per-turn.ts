/** Counts events by the turn of the event loop in which they happen. */
export class PerTurn {
  /** The count of each turn that had events. */
  readonly counts: number[] = [];
  total = 0;
  #isTurnCounted = false;

  get most(): number {
    return Math.max(...this.counts);
  }

  readonly count = (): void => {
    this.total++;
    if (!this.#isTurnCounted) {
      this.#isTurnCounted = true;
      this.counts.push(0);
      setImmediate(() => (this.#isTurnCounted = false));
    }
    this.counts[this.counts.length - 1]!++;
  };
}
