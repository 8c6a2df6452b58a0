/**
 * Finds packed entries by their hash, with no object for an entry. It uses extendible hashing: the high bits of a hash
 * choose a table, and the low bits a cell in it, with linear probing. A table that has reached its largest size splits
 * in two, so growing never moves more than one table.
 */

import { assert } from '../assert.js';

/** A cell has three words: the hash, the chunk's number or 0 if the cell is free, and the offset in the chunk. */
const CELL_WORDS = 3;
const CHUNK = 1;
const OFFSET = 2;

const TABLE_CELLS_MIN = 4;
export const TABLE_CELLS_MAX = 8192;
/** Past this many bits, tables grow instead of splitting. Splits cannot separate equal hashes. */
const PREFIX_BITS_MAX = 16;

class Table {
  readonly words: Int32Array;
  readonly cells: number;
  /** The number of high bits that all its hashes share. */
  readonly prefixBits: number;
  count = 0;

  constructor(cells: number, prefixBits: number) {
    this.words = new Int32Array(cells * CELL_WORDS);
    this.cells = cells;
    this.prefixBits = prefixBits;
  }

  home(hash: number): number {
    return (hash & (this.cells - 1)) * CELL_WORDS;
  }

  after(at: number): number {
    return at + CELL_WORDS === this.words.length ? 0 : at + CELL_WORDS;
  }

  add(hash: number, chunk: number, offset: number): void {
    const { words } = this;
    let at = this.home(hash);
    while (words[at + CHUNK] !== 0) at = this.after(at);
    words[at] = hash;
    words[at + CHUNK] = chunk;
    words[at + OFFSET] = offset;
    this.count++;
  }

  delete(hash: number, chunk: number, offset: number): void {
    const { words } = this;
    let gap = this.home(hash);
    for (; words[gap + CHUNK] !== chunk || words[gap + OFFSET] !== offset; gap = this.after(gap))
      assert(words[gap + CHUNK] !== 0, 'every packed entry is in the index');
    // Move later cells back, because a search ends at the first free cell.
    for (let at = this.after(gap); words[at + CHUNK] !== 0; at = this.after(at)) {
      const home = this.home(words[at]!);
      const isAfterGap = gap < at ? gap < home && home <= at : gap < home || home <= at;
      if (isAfterGap) continue;
      for (let word = 0; word < CELL_WORDS; word++) words[gap + word] = words[at + word]!;
      gap = at;
    }
    for (let word = 0; word < CELL_WORDS; word++) words[gap + word] = 0;
    this.count--;
  }
}

/** Hashes are signed 32-bit integers, and chunks are numbered from 1. */
export class HashIndex {
  /** This field and the next are the result of `find`, which thus allocates nothing. */
  foundChunk = 0;
  foundOffset = 0;
  /** The tables by the high bits of a hash. A table with a shorter prefix appears several times in a row. */
  #directory = [new Table(TABLE_CELLS_MIN, 0)];
  #directoryBits = 0;
  #grownBytes = 0;

  /** The memory that it takes beyond that of a new index. */
  get sizeBytes(): number {
    return this.#grownBytes;
  }

  /** Finds an entry with this hash, after passing over `skipped` of them. */
  find(hash: number, skipped: number): boolean {
    const table = this.#tableOf(hash);
    const { words } = table;
    let left = skipped;
    for (let at = table.home(hash); words[at + CHUNK] !== 0; at = table.after(at)) {
      if (words[at] !== hash || left-- > 0) continue;
      this.foundChunk = words[at + CHUNK]!;
      this.foundOffset = words[at + OFFSET]!;
      return true;
    }
    return false;
  }

  add(hash: number, chunk: number, offset: number): void {
    const table = this.#tableOf(hash);
    table.add(hash, chunk, offset);
    const { count, cells, prefixBits } = table;
    if (count * 4 < cells * 3) return;
    if (cells < TABLE_CELLS_MAX || prefixBits === PREFIX_BITS_MAX)
      this.#replace(hash, [new Table(cells * 2, prefixBits)]);
    else this.#replace(hash, [new Table(cells, prefixBits + 1), new Table(cells, prefixBits + 1)]);
  }

  delete(hash: number, chunk: number, offset: number): void {
    const table = this.#tableOf(hash);
    table.delete(hash, chunk, offset);
    if (table.cells > TABLE_CELLS_MIN && table.count * 8 < table.cells)
      this.#replace(hash, [new Table(table.cells / 2, table.prefixBits)]);
  }

  #tableOf(hash: number): Table {
    return this.#directory[prefixOf(hash, this.#directoryBits)]!;
  }

  /** Moves the cells of the hash's table into one or two new tables. */
  #replace(hash: number, successors: readonly Table[]): void {
    const { words, prefixBits } = this.#tableOf(hash);
    if (successors[0]!.prefixBits > this.#directoryBits) {
      this.#directory = this.#directory.flatMap((table) => [table, table]);
      this.#directoryBits++;
    }
    let start = prefixOf(hash, prefixBits) << (this.#directoryBits - prefixBits);
    for (const table of successors) {
      const end = start + (1 << (this.#directoryBits - table.prefixBits));
      this.#directory.fill(table, start, end);
      this.#grownBytes += table.words.byteLength;
      start = end;
    }
    this.#grownBytes -= words.byteLength;
    for (let at = 0; at < words.length; at += CELL_WORDS)
      if (words[at + CHUNK] !== 0)
        this.#tableOf(words[at]!).add(words[at]!, words[at + CHUNK]!, words[at + OFFSET]!);
  }
}

function prefixOf(hash: number, bits: number): number {
  // JavaScript takes a shift by 32 as a shift by 0.
  return bits === 0 ? 0 : hash >>> (32 - bits);
}

/** Hashes a key. Callers choose ids, so the seed must be secret, or they could make many ids collide. */
export function hashOfKey(seed: number, kind: number, id: string): number {
  let hash = mix(seed ^ kind);
  for (let at = 0; at < id.length; at++) hash = mix(hash ^ id.charCodeAt(at));
  return mix(mix(hash ^ seed));
}

function mix(value: number): number {
  const product = Math.imul(value, 0x9e3779b1);
  return product ^ (product >>> 15);
}
