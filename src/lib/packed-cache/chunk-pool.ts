import { Chunk } from './chunk.js';

/** Roughly what a chunk's objects take in the heap. */
const CHUNK_OVERHEAD_BYTES = 400;
/** One write rescues entries from at most this many chunks. Otherwise it might copy the whole cache. */
const RESCUES_MAX = 4;

/** The entries that move to a newer chunk when theirs is released. */
export type Survivors = 'all' | 'read' | 'none';

export interface ChunkOwner {
  evacuate(chunk: Chunk, survivors: Survivors): void;
  clear(): void;
}

/**
 * The memory that several packed caches share. It allocates on demand, and evicts the oldest chunk of any of them.
 * Entries that were read move to a newer chunk. This approximates LRU, and a hit writes only one byte.
 */
export class ChunkPool {
  readonly sizeBytesMax: number;
  /** A random 32-bit integer for the hashes of keys. */
  readonly seed: number;
  /** The chunks and indexes of all its caches. */
  sizeBytes = 0;
  /** The oldest chunk comes first. */
  readonly #owners = new Map<Chunk, ChunkOwner>();
  readonly #byNumber: (Chunk | undefined)[] = [undefined];
  readonly #freeNumbers: number[] = [];

  constructor(sizeBytesMax: number, seed: number) {
    this.seed = seed;
    this.sizeBytesMax = sizeBytesMax;
  }

  /** The chunks' own memory, for checks that removed data has left it. */
  buffers(): Buffer[] {
    return [...this.#owners.keys()].map(({ bytes }) => bytes);
  }

  canHold(entryBytes: number): boolean {
    return entryBytes + CHUNK_OVERHEAD_BYTES <= this.sizeBytesMax;
  }

  chunk(number: number): Chunk {
    return this.#byNumber[number]!;
  }

  /** May exceed the limit until `trim` is called. */
  allocate(owner: ChunkOwner, sizeBytes: number): Chunk {
    const chunk = new Chunk(this.#freeNumbers.pop() ?? this.#byNumber.length, sizeBytes);
    this.#byNumber[chunk.number] = chunk;
    this.#owners.set(chunk, owner);
    this.sizeBytes += sizeBytes + CHUNK_OVERHEAD_BYTES;
    return chunk;
  }

  release(chunk: Chunk): void {
    chunk.bytes.fill(0, 0, chunk.end);
    this.#byNumber[chunk.number] = undefined;
    this.#freeNumbers.push(chunk.number);
    this.#owners.delete(chunk);
    this.sizeBytes -= chunk.bytes.length + CHUNK_OVERHEAD_BYTES;
  }

  /** Evicts chunks until the pool is within its limit. */
  trim(): void {
    for (let evicted = 0; this.sizeBytes > this.sizeBytesMax; evicted++) {
      const [chunk, owner] = this.#owners.entries().next().value!;
      owner.evacuate(chunk, evicted < RESCUES_MAX ? 'read' : 'none');
    }
  }

  clear(): void {
    for (const owner of this.#owners.values()) owner.clear();
  }
}
