import type { FoldedState } from '../../core/stream/records.js';
import type { PackedMemory } from '../../lib/packed-cache/chunk.js';
import { ChunkPool } from '../../lib/packed-cache/chunk-pool.js';
import { NameNumbers } from '../../lib/packed-cache/name-numbers.js';
import { PackedCache, type Packing } from '../../lib/packed-cache/packed-cache.js';

/** A state as lookups return it, encoded once. */
export interface CachedState extends FoldedState {
  /** Whether the state includes the stream's last event. An outdated state is still useful as the start of a fold. */
  readonly current: boolean;
}

/** The offsets of a packed state's fields. */
const REVISION = 0;
const STATE_VERSION = 8;
const RECORDED_AT = 16;
const REDACTED_AT = 24;
const STATE_SIZE = 32;
const CURRENT = 36;
const STATE = 37;

const STATE_PACKING: Packing<CachedState> = {
  sizeBytes: ({ state }) => STATE + state.length,
  write({ bytes, view }, start, cached) {
    view.setFloat64(start + REVISION, cached.revision, true);
    view.setFloat64(start + STATE_VERSION, cached.stateVersion, true);
    view.setFloat64(start + RECORDED_AT, cached.recordedAtMs, true);
    view.setFloat64(start + REDACTED_AT, cached.redactedAtIndex ?? 0, true);
    view.setUint32(start + STATE_SIZE, cached.state.length, true);
    bytes[start + CURRENT] = Number(cached.current);
    bytes.set(cached.state, start + STATE);
  },
  read({ memory, bytes, view }, start) {
    const state = Buffer.allocUnsafe(view.getUint32(start + STATE_SIZE, true));
    state.set(new Uint8Array(memory, start + STATE, state.length));
    return {
      revision: view.getFloat64(start + REVISION, true),
      stateVersion: view.getFloat64(start + STATE_VERSION, true),
      recordedAtMs: view.getFloat64(start + RECORDED_AT, true),
      redactedAtIndex: view.getFloat64(start + REDACTED_AT, true),
      state,
      current: bytes[start + CURRENT] === 1,
    };
  },
};

function markOutdated({ bytes }: PackedMemory, start: number): void {
  bytes[start + CURRENT] = 0;
}

/** The recently used folded states of all partitions on a node, bounded by bytes. */
export class FoldCache extends ChunkPool {
  readonly aggregateTypes = new NameNumbers();
  hits = 0;
  misses = 0;
}

/** The states of one copy of a partition. */
export class CopyFoldCache {
  readonly #shared: FoldCache;
  readonly #states: PackedCache<CachedState>;

  constructor(shared: FoldCache) {
    this.#shared = shared;
    this.#states = new PackedCache(shared, STATE_PACKING);
  }

  get(customerId: string, aggregateType: string): CachedState | undefined {
    const state = this.peek(customerId, aggregateType);
    if (state?.current) this.#shared.hits++;
    else this.#shared.misses++;
    return state;
  }

  /** As `get`, but it records no hit or miss. */
  peek(customerId: string, aggregateType: string): CachedState | undefined {
    return this.#states.get(this.#kindOf(aggregateType), customerId);
  }

  set(customerId: string, aggregateType: string, state: CachedState): void {
    this.#states.set(this.#kindOf(aggregateType), customerId, state);
  }

  /** Marks the cached state as outdated, because new events follow it. */
  outdate(customerId: string, aggregateType: string): void {
    this.#states.update(this.#kindOf(aggregateType), customerId, markOutdated);
  }

  delete(customerId: string, aggregateType: string): void {
    this.#states.delete(this.#kindOf(aggregateType), customerId);
    this.#states.delete(this.#kindOf(PREVIOUS + aggregateType), customerId);
  }

  clear(): void {
    this.#states.clear();
  }

  /** Clears the cache for good. A fold that ends later caches nothing. */
  close(): void {
    this.#states.close();
  }

  /** The states that the previous model of a rollout has folded. Their `current` is not kept up to date. */
  forPreviousModel(): FoldStarts {
    return {
      peek: (customerId, aggregateType) => this.peek(customerId, PREVIOUS + aggregateType),
      set: (customerId, aggregateType, state) => this.set(customerId, PREVIOUS + aggregateType, state),
    };
  }

  #kindOf(aggregateType: string): number {
    return this.#shared.aggregateTypes.numberOf(aggregateType);
  }
}

export type FoldStarts = Pick<CopyFoldCache, 'peek' | 'set'>;

/** Marks the states of a previous model. No aggregate type begins with this character. */
const PREVIOUS = '<';
