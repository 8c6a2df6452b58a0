import { utf8SizeBytes, writeUtf8 } from './bytes.js';

/** Longer results are rare, and their buffer is not kept. */
const KEPT_BYTES_MAX = 1024;
const ZERO = 0x30;

/**
 * Joins texts, numbers and bytes in reused memory. Unlike a template and `Buffer.concat`, it allocates nothing for a
 * short result.
 */
export class ByteJoiner {
  readonly #kept = Buffer.allocUnsafeSlow(KEPT_BYTES_MAX);
  readonly #views = new Array<Buffer | undefined>(KEPT_BYTES_MAX + 1).fill(undefined);
  #memory = this.#kept;
  #end = 0;

  /** Begins a new result, which overwrites the last one. */
  begin(): void {
    this.#memory = this.#kept;
    this.#end = 0;
  }

  /** Adds the text as UTF-8. */
  text(text: string): this {
    const sizeBytes = utf8SizeBytes(text);
    this.#end = writeUtf8(this.#reserve(sizeBytes), this.#end, text, sizeBytes);
    return this;
  }

  /** Adds the number as a template would print it, or nothing for undefined. */
  number(value: number | undefined): this {
    if (value == null) return this;
    if (value >>> 0 !== value) return this.text(String(value));
    let digitCount = 1;
    for (let limit = 10; limit <= value; limit *= 10) digitCount++;
    const memory = this.#reserve(digitCount);
    for (let at = digitCount - 1, rest = value; at >= 0; at--, rest = Math.floor(rest / 10))
      memory[this.#end + at] = ZERO + (rest % 10);
    this.#end += digitCount;
    return this;
  }

  bytes(bytes: Uint8Array): this {
    if (bytes.length > 0) this.#reserve(bytes.length).set(bytes, this.#end);
    this.#end += bytes.length;
    return this;
  }

  /** The result is valid until the next `begin`. */
  finish(): Buffer {
    const end = this.#end;
    const memory = this.#memory;
    this.#memory = this.#kept;
    if (memory !== this.#kept) return memory.subarray(0, end);
    this.#views[end] ??= memory.subarray(0, end);
    return this.#views[end];
  }

  #reserve(moreBytes: number): Buffer {
    if (this.#end + moreBytes <= this.#memory.length) return this.#memory;
    const larger = Buffer.allocUnsafe(2 * this.#end + moreBytes);
    this.#memory.copy(larger, 0, 0, this.#end);
    this.#memory = larger;
    return larger;
  }
}
