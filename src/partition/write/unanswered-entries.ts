import { ChurningMap } from '../../lib/collections/churning-map.js';

/** Counts the entries of each customer that are on their way through the log. */
export class UnansweredEntries {
  readonly #counts = new ChurningMap<string, number>();
  readonly #waiters = new ChurningMap<string, () => void>();

  add(customerId: string): void {
    this.#counts.set(customerId, (this.#counts.get(customerId) ?? 0) + 1);
  }

  remove(customerId: string): void {
    const count = this.#counts.get(customerId)! - 1;
    if (count > 0) {
      this.#counts.set(customerId, count);
      return;
    }
    this.#counts.delete(customerId);
    const wake = this.#waiters.get(customerId);
    if (wake === undefined) return;
    this.#waiters.delete(customerId);
    wake();
  }

  /**
   * Resolves when all the customer's entries are answered. Undefined if they are already. Only the holder of the
   * customer's turn may wait.
   */
  whenNone(customerId: string): Promise<void> | undefined {
    if (!this.#counts.has(customerId)) return undefined;
    return new Promise((resolve) => this.#waiters.set(customerId, resolve));
  }
}
