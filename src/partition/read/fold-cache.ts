import { DEFAULT_AGGREGATE_TYPE } from '../../codec/wire/checks.js';
import type { FoldedState } from '../../core/stream/records.js';
import { utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { ByteBoundedCache } from '../rows/byte-bounded-cache.js';

/**
 * A state as lookups return it, encoded once. It is a class, since an object made by a spread takes twice the memory.
 */
export class CachedState implements FoldedState {
  readonly revision: number;
  readonly stateVersion: number;
  readonly recordedAtMs: number;
  readonly state: Uint8Array;
  readonly redactedAtIndex: number;
  /** Whether the state includes the stream's last event. An outdated state is still useful as the start of a fold. */
  current: boolean;
  /** This field and the next identify the state, because cache keys can collide. The cache sets them. */
  slot = 0;
  aggregateType = '';

  constructor(
    { revision, stateVersion, recordedAtMs, state, redactedAtIndex = 0 }: FoldedState,
    current: boolean,
  ) {
    this.revision = revision;
    this.stateVersion = stateVersion;
    this.recordedAtMs = recordedAtMs;
    this.state = state;
    this.redactedAtIndex = redactedAtIndex;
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
  private readonly slot: number;
  /** Set once states of a previous model are cached too. */
  private hasPrevious = false;

  constructor(cache: FoldCache, slot: number) {
    this.cache = cache;
    this.states = cache.states;
    this.slot = slot;
  }

  get(customerId: string, aggregateType: string): CachedState | undefined {
    const state = this.peek(customerId, aggregateType);
    if (state?.current) this.cache.hits++;
    else this.cache.misses++;
    return state;
  }

  /** As `get`, but it records no hit or miss. */
  peek(customerId: string, aggregateType: string): CachedState | undefined {
    const state = this.states.get(keyOf(customerId, aggregateType));
    return state?.slot === this.slot && state.aggregateType === aggregateType ? state : undefined;
  }

  set(customerId: string, aggregateType: string, state: CachedState): void {
    // Copy the key. An id that was sliced from a larger string, such as a URL, would keep that string in memory.
    const key = utf8Text(utf8Bytes(keyOf(customerId, aggregateType)));
    state.slot = this.slot;
    state.aggregateType = aggregateType;
    this.states.set(key, state, ENTRY_OVERHEAD_BYTES + key.length + state.state.length);
  }

  /** Marks the cached state as outdated, because new events follow it. */
  outdate(customerId: string, aggregateType: string): void {
    // A node that serves no lookups has nothing cached.
    if (this.states.count === 0) return;
    const state = this.peek(customerId, aggregateType);
    if (state !== undefined) state.current = false;
  }

  delete(customerId: string, aggregateType: string): void {
    this.states.delete(keyOf(customerId, aggregateType));
    if (this.hasPrevious) this.states.delete(keyOf(customerId, PREVIOUS + aggregateType));
  }

  /** The states that the previous model of a rollout has folded. Their `current` is not kept up to date. */
  forPreviousModel(): FoldStarts {
    this.hasPrevious = true;
    return {
      peek: (customerId, aggregateType) => this.peek(customerId, PREVIOUS + aggregateType),
      set: (customerId, aggregateType, state) => this.set(customerId, PREVIOUS + aggregateType, state),
    };
  }
}

export type FoldStarts = Pick<SlotFoldCache, 'peek' | 'set'>;

/** Marks the states of a previous model. No aggregate type begins with this character. */
const PREVIOUS = '<';

/**
 * Most keys are the customer's id itself, because joining a key costs more than finding it. Two slots, or an id with a
 * zero byte and another aggregate, can therefore share a key. One state then replaces the other.
 */
function keyOf(customerId: string, aggregateType: string): string {
  return aggregateType === DEFAULT_AGGREGATE_TYPE ? customerId : `${aggregateType}\0${customerId}`;
}
