import { LRUCache } from 'lru-cache';
import type { Head } from '../../../core/customer-reading.js';
import { HEAP_SHARE_BYTES, percentOfHeap } from '../../../lib/system/heap-budget.js';
import type { Clock } from '../../../ports/clock.js';

/**
 * Time that a node keeps a person's links, states, orders and verdicts after it has last updated them. Past this
 * limit, they are dropped, and computed again on demand.
 */
export const CACHED_MS_MAX = 5 * 60_000;
const SWEEP_INTERVAL_MS = 10_000;
/** Cached links, states, orders and verdicts of persons, per node. The least recently used are computed again. */
const CACHE_BYTES_MAX = 64 * 1024 * 1024;
/** Percentage of the node's heap limit for that cache. On a small heap, it stays below its usual size. */
const CACHE_HEAP_PERCENT_MAX = 6;
/**
 * Size of a result in that cache. Larger ones, such as the orders of a long history, share a quarter of the heap limit
 * instead.
 */
const SMALL_BYTES_MAX = 1024 * 1024;
/** Roughly the memory of an entry, and of each stream that it depends on. */
const MEMORY_BYTES = { entry: 600, dependency: 250 };

/** A stream that a result was derived from. */
export interface Dependency {
  readonly customerId: string;
  readonly aggregateType: string;
  /** Only whether the stream has events matters. */
  readonly isPresenceOnly: boolean;
  readonly head: Head | undefined;
  /** The tick of the node's counter by which the stream is known to have had this head. */
  readonly sinceTick: number;
}

export interface CachedResult<Value = unknown> {
  readonly value: Value;
  readonly dependencies: readonly Dependency[];
  /** See `Reading.pagedAtTick`. */
  readonly pagedAtTick?: number | undefined;
}

/**
 * Results that were derived from streams of any node. This node does not learn of their removals and redactions. So a
 * reading checks an entry at the owners before each use, and `expire` drops the entries that nobody updates.
 */
export class ResultCache {
  readonly #small = boundedTo(Math.min(CACHE_BYTES_MAX, percentOfHeap(CACHE_HEAP_PERCENT_MAX)));
  /** Large results have a cache of their own. They take long to compute, so many small ones must not displace them. */
  readonly #large = boundedTo(HEAP_SHARE_BYTES);

  readonly #clock: Clock;
  #sweptAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Drops the entries that have not been updated for nearly `CACHED_MS_MAX`. Call it every few seconds. */
  expire(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#sweptAtMs < SWEEP_INTERVAL_MS) return;
    this.#sweptAtMs = nowMs;
    const oldestMs = nowMs - CACHED_MS_MAX + 2 * SWEEP_INTERVAL_MS;
    for (const entries of [this.#small, this.#large])
      for (const [key, { keptAtMs }] of [...entries.entries()]) if (keptAtMs < oldestMs) entries.delete(key);
  }

  get size(): number {
    return this.#small.size + this.#large.size;
  }

  get(key: string): CachedResult | undefined {
    return this.#small.get(key) ?? this.#large.get(key);
  }

  set(key: string, { value, dependencies, pagedAtTick }: CachedResult, valueBytes: number): void {
    const { entry, dependency } = MEMORY_BYTES;
    const size = Math.ceil(entry + 2 * key.length + dependency * dependencies.length + valueBytes);
    const [fitting, other] = size > SMALL_BYTES_MAX ? [this.#large, this.#small] : [this.#small, this.#large];
    other.delete(key);
    fitting.set(key, { value, dependencies, pagedAtTick, keptAtMs: this.#clock.monotonicMs() }, { size });
  }

  delete(key: string): void {
    this.#small.delete(key);
    this.#large.delete(key);
  }
}

function boundedTo(maxSize: number) {
  return new LRUCache<string, CachedResult & { readonly keptAtMs: number }>({ maxSize });
}
