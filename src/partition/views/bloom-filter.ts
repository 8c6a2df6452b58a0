import { xxHash32 } from '../../core/hash.js';

const FIRST_LAYER_KEYS = 4096;
/** Each layer holds this many times the keys of the layer before. */
const GROWTH = 4;
/**
 * @limit node Keys per index and partition in a leader's search filter, which takes up to 2.7 MiB of memory. With more
 * keys, each search reads the store in that partition.
 */
const FILTERED_KEYS_MAX = 1_300_000;
/** Two keys share a word of 32 bits on average. A full layer then passes about one absent key in a hundred. */
const KEYS_PER_WORD = 2;

/**
 * A Bloom filter that grows by layers. It never denies a key that was added, and it denies most others. Keys cannot be
 * taken out. A key's bits all lie in one word (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom
 * Filters").
 */
export class BloomFilter {
  private layers = [new Int32Array(FIRST_LAYER_KEYS / KEYS_PER_WORD)];
  private capacity = FIRST_LAYER_KEYS;
  private count = 0;

  /** Whether the filter was given too many keys. It then frees its memory, and `mayHave` is always true. */
  get isOverfull(): boolean {
    return this.count > FILTERED_KEYS_MAX;
  }

  mayHave(key: Uint8Array): boolean {
    return this.isOverfull || this.hasHash(xxHash32(key));
  }

  add(key: Uint8Array): void {
    const hash = xxHash32(key);
    if (this.isOverfull || this.hasHash(hash)) return;
    if (++this.count > this.capacity) this.grow();
    const layer = this.layers.at(-1)!;
    layer[hash & (layer.length - 1)]! |= bitsOf(hash);
    if (this.isOverfull) this.layers = [];
  }

  private hasHash(hash: number): boolean {
    const bits = bitsOf(hash);
    for (const layer of this.layers) if ((layer[hash & (layer.length - 1)]! & bits) === bits) return true;
    return false;
  }

  private grow(): void {
    const words = this.layers.at(-1)!.length * GROWTH;
    this.layers.push(new Int32Array(words));
    this.capacity += words * KEYS_PER_WORD;
  }
}

/** Picks four bits of a word. The low bits of the hash select the word, so these come from a product's high bits. */
function bitsOf(hash: number): number {
  const mixed = Math.imul(hash, 0x9e3779b1);
  return (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 17)) | (1 << (mixed >>> 12));
}
