/** Stands for the hash of an entry that may change what any customer's lookups return. */
export const EVERY_CUSTOMER = -1;

/**
 * The applied entries that readers cannot see yet, by the hash of their customer. They belong to two batches at most, so
 * searching a list costs less than keeping a map.
 */
export class UnpublishedEntries {
  readonly #hashes: number[] = [];
  readonly #indexes: number[] = [];
  #sealedCount = 0;

  add(hash: number, index: number): void {
    this.#hashes.push(hash);
    this.#indexes.push(index);
  }

  /** Returns infinity if no entry concerns the customer. */
  firstIndexOf(hash: number): number {
    return Math.min(this.#indexOf(hash), this.#indexOf(EVERY_CUSTOMER));
  }

  seal(): void {
    this.#sealedCount = this.#hashes.length;
  }

  publish(): void {
    this.#hashes.splice(0, this.#sealedCount);
    this.#indexes.splice(0, this.#sealedCount);
    this.#sealedCount = 0;
  }

  discard(): void {
    this.seal();
    this.publish();
  }

  #indexOf(hash: number): number {
    const at = this.#hashes.indexOf(hash);
    return at === -1 ? Number.POSITIVE_INFINITY : this.#indexes[at]!;
  }
}
