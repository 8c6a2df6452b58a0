/**
 * A cache outside V8's heap, so that its size does not lengthen garbage collections. Entries are appended to chunks
 * (`chunk.ts`), and found through an index (`hash-index.ts`). Several caches share one limit (`chunk-pool.ts`).
 *
 * - Only a value that `get` can return is in a chunk. Every other one was zeroed, also in released chunks.
 * - Readers get copies, so entries can move or be zeroed at any time.
 * - Every chunk but the one being filled is at least half full.
 * - Each copy of a partition has its own caches and chunks. They are zeroed when the copy is dropped, damaged or split,
 *   because later removals would not reach them.
 *
 * A full collection visits every object. With an object for each state and row, a million customers stop all lookups
 * for over 100 ms at a time. Here each hit pays for a copy instead, and the garbage collector does not zero the copies
 * that readers drop. An append costs no more than with rows as objects, and 30 % less with 150,000 customers.
 *
 * Only states and customer rows are packed. The caches of persons' results, tracking senders and PostgreSQL's rows are
 * in the heap.
 */

import { type Chunk, entrySizeBytes, type PackedMemory } from './chunk.js';
import type { ChunkOwner, ChunkPool, Survivors } from './chunk-pool.js';
import { HashIndex, hashOfKey } from './hash-index.js';

const CHUNK_BYTES_MIN = 512;
/** Evacuating a chunk of this size takes less than a millisecond. */
const CHUNK_BYTES_MAX = 128 * 1024;
/** A new chunk adds this share to its cache, so that thousands of nearly empty caches take little memory. */
const GROWTH_SHARE = 1 / 8;
/** An entry that would take more than this share of a new chunk gets a chunk of its own. */
const ENTRY_SHARE_MAX = 1 / 4;

/** How values are laid out in memory. */
export interface Packing<Value> {
  sizeBytes(value: Value): number;
  /** Must write every one of the value's bytes, because they may hold an earlier value. */
  write(memory: PackedMemory, start: number, value: Value): void;
  /** The result must not refer to the memory. */
  read(memory: PackedMemory, start: number): Value;
}

/** A key is an id and a kind, which is an unsigned 32-bit integer. Any write to the pool may evict any entry. */
export class PackedCache<Value> implements ChunkOwner {
  readonly #pool: ChunkPool;
  readonly #packing: Packing<Value>;
  readonly #chunks = new Set<Chunk>();
  /** Chunks to compact before the current call returns. */
  readonly #sparse: Chunk[] = [];
  #index = new HashIndex();
  #countedIndexBytes = 0;
  #filling: Chunk | undefined;
  #liveBytes = 0;
  #isClosed = false;

  constructor(pool: ChunkPool, packing: Packing<Value>) {
    this.#pool = pool;
    this.#packing = packing;
  }

  /** Returns a copy of the value, and protects the entry from its next eviction. */
  get(kind: number, id: string): Value | undefined {
    const chunk = this.#find(kind, id);
    if (chunk === undefined) return undefined;
    const entry = this.#index.foundOffset;
    chunk.markRead(entry);
    return this.#packing.read(chunk, chunk.valueStart(entry));
  }

  has(kind: number, id: string): boolean {
    return this.#find(kind, id) !== undefined;
  }

  /** Changes a value in place, if it is cached. Its size must stay the same. */
  update(kind: number, id: string, change: (memory: PackedMemory, start: number) => void): void {
    const chunk = this.#find(kind, id);
    if (chunk !== undefined) change(chunk, chunk.valueStart(this.#index.foundOffset));
  }

  /** A value that is larger than the pool only deletes the earlier one. */
  set(kind: number, id: string, value: Value): void {
    if (this.#isClosed) return;
    const valueBytes = this.#packing.sizeBytes(value);
    const sizeBytes = entrySizeBytes(id, valueBytes);
    const chunk = this.#find(kind, id);
    const entry = this.#index.foundOffset;
    if (chunk?.sizeOf(entry) === sizeBytes) {
      this.#packing.write(chunk, chunk.valueStart(entry), value);
      chunk.erasePadding(entry, valueBytes);
      return;
    }
    if (chunk !== undefined) this.#erase(chunk, entry);
    if (this.#pool.canHold(sizeBytes)) this.#add(kind, id, value, sizeBytes);
    this.#compact();
    this.#pool.trim();
  }

  delete(kind: number, id: string): void {
    const chunk = this.#find(kind, id);
    if (chunk === undefined) return;
    this.#erase(chunk, this.#index.foundOffset);
    this.#compact();
    this.#pool.trim();
  }

  clear(): void {
    for (const chunk of this.#chunks) this.#pool.release(chunk);
    this.#chunks.clear();
    this.#filling = undefined;
    this.#liveBytes = 0;
    this.#index = new HashIndex();
    this.#countIndex();
  }

  /** Clears the cache, and ignores later writes. */
  close(): void {
    this.#isClosed = true;
    this.clear();
  }

  /** For the pool: releases the chunk. */
  evacuate(chunk: Chunk, survivors: Survivors): void {
    if (chunk === this.#filling) this.#filling = undefined;
    for (let entry = 0; entry < chunk.end; entry += chunk.sizeOf(entry)) {
      if (chunk.isErased(entry)) continue;
      const hash = chunk.hashOf(entry);
      this.#index.delete(hash, chunk.number, entry);
      if (survivors === 'all' || (survivors === 'read' && chunk.wasRead(entry))) {
        const target = this.#chunkWithRoom(chunk.sizeOf(entry));
        this.#index.add(hash, target.number, target.addCopy(chunk, entry));
      } else this.#liveBytes -= chunk.sizeOf(entry);
    }
    this.#chunks.delete(chunk);
    this.#pool.release(chunk);
    this.#compact();
  }

  /** Returns the entry's chunk, and leaves its offset in the index's `foundOffset`. */
  #find(kind: number, id: string): Chunk | undefined {
    if (this.#liveBytes === 0) return undefined;
    const index = this.#index;
    const hash = hashOfKey(this.#pool.seed, kind, id);
    for (let skipped = 0; index.find(hash, skipped); skipped++) {
      const chunk = this.#pool.chunk(index.foundChunk);
      if (chunk.hasKey(index.foundOffset, kind, id)) return chunk;
    }
    return undefined;
  }

  #add(kind: number, id: string, value: Value, sizeBytes: number): void {
    const hash = hashOfKey(this.#pool.seed, kind, id);
    const chunk = this.#chunkWithRoom(sizeBytes);
    const entry = chunk.add(hash, kind, id, sizeBytes);
    this.#packing.write(chunk, chunk.valueStart(entry), value);
    this.#index.add(hash, chunk.number, entry);
    this.#liveBytes += sizeBytes;
  }

  #erase(chunk: Chunk, entry: number): void {
    this.#index.delete(chunk.hashOf(entry), chunk.number, entry);
    this.#liveBytes -= chunk.sizeOf(entry);
    chunk.erase(entry);
    if (chunk !== this.#filling && chunk.isSparse) this.#sparse.push(chunk);
  }

  #chunkWithRoom(entryBytes: number): Chunk {
    const filling = this.#filling;
    if (filling !== undefined && filling.freeBytes >= entryBytes) return filling;
    const grownBytes = Math.floor(this.#liveBytes * GROWTH_SHARE);
    const chunkBytes = Math.min(CHUNK_BYTES_MAX, Math.max(CHUNK_BYTES_MIN, grownBytes));
    const isAlone = entryBytes > chunkBytes * ENTRY_SHARE_MAX;
    const chunk = this.#pool.allocate(this, isAlone ? entryBytes : chunkBytes);
    this.#chunks.add(chunk);
    if (isAlone) return chunk;
    if (filling?.isSparse) this.#sparse.push(filling);
    this.#filling = chunk;
    return chunk;
  }

  /** Gives unused memory back. Otherwise a few values that keep changing would fill the pool with erased entries. */
  #compact(): void {
    const sparse = this.#sparse.pop();
    if (sparse !== undefined) this.evacuate(sparse, 'all');
    else if (this.#liveBytes === 0) this.clear();
    else this.#countIndex();
  }

  #countIndex(): void {
    this.#pool.sizeBytes += this.#index.sizeBytes - this.#countedIndexBytes;
    this.#countedIndexBytes = this.#index.sizeBytes;
  }
}
