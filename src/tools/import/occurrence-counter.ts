import { hash } from 'node:crypto';
import { RingfoldError } from '../../core/errors.js';
import { assert } from '../../lib/assert.js';

/**
 * Distinct lines without an append id. Past this limit, the error is `REQUEST_TOO_LARGE`. Give each line an
 * `appendId`. Each counted line takes about 20 bytes of memory.
 */
const CONTENTS_MAX = 100_000_000;
const SEGMENT_COUNT = 256;
const SLOTS_INITIAL = 16;
/** A slot holds 64 bits of the digest and a count. A count of 0 marks a free slot. */
const SLOT_WORDS = 3;

/** SHA-256 with one byte in each character, which Node.js returns sooner than a buffer. */
export function digestOf(text: string): string {
  return hash('sha256', text, 'binary');
}

/**
 * Counts how often each digest was seen. Each takes about 20 bytes outside the JavaScript heap, so files with many
 * millions of lines fit. Two contents whose digests agree in 72 bits would be counted together, but their append ids
 * would still differ.
 */
export class OccurrenceCounter {
  readonly #segments = Array.from({ length: SEGMENT_COUNT }, () => new Segment());
  readonly #contentsMax: number;
  #contents = 0;

  constructor(contentsMax = CONTENTS_MAX) {
    this.#contentsMax = contentsMax;
  }

  /**
   * @param digest at least 9 evenly distributed bytes, in the form of `digestOf`
   * @returns 1 the first time
   * @throws REQUEST_TOO_LARGE beyond the limit
   */
  next(digest: string): number {
    assert(digest.length >= 9, 'a digest has at least 9 bytes');
    const count = this.#segments[digest.charCodeAt(0)]!.increment(wordAt(digest, 1), wordAt(digest, 5));
    if (count === 1) this.#contents++;
    if (this.#contents > this.#contentsMax) {
      const bound = this.#contentsMax.toLocaleString('en-US');
      const message = `more than ${bound} different lines without an append id; give each line its own "appendId"`;
      throw new RingfoldError('REQUEST_TOO_LARGE', message);
    }
    return count;
  }

  /** Returns how often `next` has seen a digest. */
  countOf(digest: string): number {
    return this.#segments[digest.charCodeAt(0)]!.countOf(wordAt(digest, 1), wordAt(digest, 5));
  }
}

function wordAt(digest: string, start: number): number {
  let word = 0;
  for (let at = start; at < start + 4; at++) word = word * 256 + digest.charCodeAt(at);
  return word;
}

/** A hash table with open addressing. Segments grow separately, so growing needs little extra memory at a time. */
class Segment {
  #words = new Uint32Array(SLOTS_INITIAL * SLOT_WORDS);
  #used = 0;

  increment(high: number, low: number): number {
    if (this.#used * 4 >= this.#slots * 3) this.#grow();
    const at = this.#slotOf(high, low);
    if (this.#words[at + 2] === 0) {
      this.#words[at] = high;
      this.#words[at + 1] = low;
      this.#used++;
    }
    return ++this.#words[at + 2]!;
  }

  countOf(high: number, low: number): number {
    return this.#words[this.#slotOf(high, low) + 2]!;
  }

  get #slots(): number {
    return this.#words.length / SLOT_WORDS;
  }

  /** The digest's slot, or the free one where it belongs. */
  #slotOf(high: number, low: number): number {
    const words = this.#words;
    let slot = low & (this.#slots - 1);
    for (;;) {
      const at = slot * SLOT_WORDS;
      if (words[at + 2] === 0 || (words[at] === high && words[at + 1] === low)) return at;
      slot = (slot + 1) & (this.#slots - 1);
    }
  }

  #grow(): void {
    const before = this.#words;
    this.#words = new Uint32Array(before.length * 2);
    for (let from = 0; from < before.length; from += SLOT_WORDS) {
      if (before[from + 2] === 0) continue;
      const to = this.#slotOf(before[from]!, before[from + 1]!);
      this.#words.set(before.subarray(from, from + SLOT_WORDS), to);
    }
  }
}
