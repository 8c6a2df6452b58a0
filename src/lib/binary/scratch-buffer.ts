/** Larger sizes are rare, and get a buffer of their own. */
const SIZE_BYTES_MAX = 1024;

/**
 * Memory for bytes that are needed only until the next call. Making a view costs as much as filling a hundred bytes, so
 * one view of each size is cached.
 */
export class Scratch {
  readonly #memory = Buffer.allocUnsafeSlow(SIZE_BYTES_MAX);
  readonly #views = new Array<Buffer | undefined>(SIZE_BYTES_MAX + 1).fill(undefined);

  /** Returns a buffer of this size with arbitrary content. The next caller may overwrite it. */
  take(sizeBytes: number): Buffer {
    if (sizeBytes > SIZE_BYTES_MAX) return Buffer.allocUnsafe(sizeBytes);
    this.#views[sizeBytes] ??= this.#memory.subarray(0, sizeBytes);
    return this.#views[sizeBytes];
  }
}
