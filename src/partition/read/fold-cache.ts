import type { FoldedState } from '../../core/stream/records.js';
import { ByteBoundedCache } from '../rows/byte-bounded-cache.js';

/**
 * A state as lookups return it, encoded once. It is a class, since an object made by a spread takes twice the memory.
 */
export class CachedState implements FoldedState {
  readonly revision: number;
  readonly stateVersion: number;
  readonly recordedAtMs: number;
  readonly state: Uint8Array;
  /** No event came after it. An outdated state is still useful as the start of a fold. */
  current: boolean;

  constructor({ revision, stateVersion, recordedAtMs, state }: FoldedState, current: boolean) {
    this.revision = revision;
    this.stateVersion = stateVersion;
    this.recordedAtMs = recordedAtMs;
    this.state = state;
    this.current = current;
  }
}

/** Measured: what an entry takes in the heap, besides the bytes of its state. */
const ENTRY_OVERHEAD_BYTES = 450;

/** The most recently used folded states of all partitions on a node, bounded by bytes. */
export class FoldCache {
  readonly states: ByteBoundedCache<CachedState>;
  hits = 0;
  misses = 0;

  constructor(sizeBytesMax: number) {
    this.states = new ByteBoundedCache(sizeBytesMax);
  }

  /**
   * The states of one slot. Slots are never reused, so a late reader of a replaced copy caches nothing that the next
   * copy would use.
   */
  of(slot: number): SlotFoldCache {
    return new SlotFoldCache(this, slot);
  }

  clear(): void {
    this.states.clear();
  }

  get sizeBytes(): number {
    return this.states.sizeBytes;
  }
}

/** The part of the cache that belongs to one slot. */
export class SlotFoldCache {
  private readonly cache: FoldCache;
  private readonly states: ByteBoundedCache<CachedState>;
  private readonly keyStart: string;

  constructor(cache: FoldCache, slot: number) {
    this.cache = cache;
    this.states = cache.states;
    this.keyStart = `${slot}\0`;
  }

  get(customerId: string, aggregateType: string): CachedState | undefined {
    const state = this.states.get(this.keyOf(customerId, aggregateType));
    if (state?.current) this.cache.hits++;
    else this.cache.misses++;
    return state;
  }

  /** As `get`, without counting as a use. */
  peek(customerId: string, aggregateType: string): CachedState | undefined {
    return this.states.get(this.keyOf(customerId, aggregateType));
  }

  set(customerId: string, aggregateType: string, state: CachedState): void {
    const key = this.keyOf(customerId, aggregateType);
    this.states.set(key, state, ENTRY_OVERHEAD_BYTES + key.length + state.state.length);
  }

  /** New events follow the cached state. */
  outdate(customerId: string, aggregateType: string): void {
    // Building the key is not free, and a node that serves no lookups has nothing cached.
    if (this.states.count === 0) return;
    const state = this.states.get(this.keyOf(customerId, aggregateType));
    if (state !== undefined) state.current = false;
  }

  delete(customerId: string, aggregateType: string): void {
    this.states.delete(this.keyOf(customerId, aggregateType));
  }

  /** Aggregate types hold no zero byte, so the parts cannot run into each other. */
  private keyOf(customerId: string, aggregateType: string): string {
    return `${this.keyStart}${aggregateType}\0${customerId}`;
  }
}
