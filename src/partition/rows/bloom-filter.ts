import { xxHash32 } from '../../core/hash.js';

const FIRST_LAYER_WORDS = 2048;
/** Each layer has this many times the words of the layer before. */
const GROWTH = 4;
/**
 * @limit node Keys per index and partition in a replica's filter of absent keys, which takes up to 2.7 MiB of memory.
 * With more keys, each search and each new key reads the store in that partition.
 */
const FILTERED_KEYS_MAX = 1_300_000;
/** @limit node Memory for all filters of absent keys. A filter that would need more is given up, as with too many keys. */
const FILTER_BYTES_MAX = 64 * 1024 * 1024;
/**
 * A full layer with two keys for each word of 32 bits passes one absent key in 500. The errors of all layers add up, so
 * layers up to this size, which cost little, take only half as many keys.
 */
const SPARSE_LAYER_WORDS_MAX = 32_768;

/** The memory that the filters of a node share. */
export class FilterMemory {
  freeBytes = FILTER_BYTES_MAX;
}

/**
 * A Bloom filter that grows by layers. It never denies a key that was added, and it denies most others. Keys cannot be
 * taken out. A key's bits lie in two words (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom
 * Filters").
 */
export class BloomFilter {
  /** Whether the filter was given too many keys. It has then freed its memory, and `mayHave` is always true. */
  isOverfull = false;
  private readonly memory: FilterMemory;
  private layers: Int32Array[] = [];
  private capacity = 0;
  private count = 0;

  constructor(memory: FilterMemory) {
    this.memory = memory;
  }

  mayHave(key: Uint8Array): boolean {
    return this.isOverfull || this.hasHash(xxHash32(key));
  }

  add(key: Uint8Array): void {
    const hash = xxHash32(key);
    if (this.isOverfull || this.hasHash(hash)) return;
    const hasRoom = ++this.count <= FILTERED_KEYS_MAX && (this.count <= this.capacity || this.grow());
    if (hasRoom) {
      setBits(this.layers.at(-1)!, hash);
      setBits(this.layers.at(-1)!, secondHash(hash));
    } else this.release();
  }

  /** Frees the filter's memory, which leaves it overfull. */
  release(): void {
    for (const { byteLength } of this.layers) this.memory.freeBytes += byteLength;
    this.layers = [];
    this.isOverfull = true;
  }

  private hasHash(hash: number): boolean {
    for (const layer of this.layers)
      if (hasBits(layer, hash) && hasBits(layer, secondHash(hash))) return true;
    return false;
  }

  /** Returns false if the node has no memory for another layer. */
  private grow(): boolean {
    const words = FIRST_LAYER_WORDS * GROWTH ** this.layers.length;
    const sizeBytes = words * Int32Array.BYTES_PER_ELEMENT;
    if (sizeBytes > this.memory.freeBytes) return false;
    this.memory.freeBytes -= sizeBytes;
    this.layers.push(new Int32Array(words));
    this.capacity += words <= SPARSE_LAYER_WORDS_MAX ? words : 2 * words;
    return true;
  }
}

function setBits(layer: Int32Array, hash: number): void {
  layer[hash & (layer.length - 1)]! |= bitsOf(hash);
}

function hasBits(layer: Int32Array, hash: number): boolean {
  const bits = bitsOf(hash);
  return (layer[hash & (layer.length - 1)]! & bits) === bits;
}

function secondHash(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return mixed ^ (mixed >>> 15);
}

/** Picks four bits of a word. The low bits of the hash select the word, so these come from a product's high bits. */
function bitsOf(hash: number): number {
  const mixed = Math.imul(hash, 0x9e3779b1);
  return (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 17)) | (1 << (mixed >>> 12));
}
