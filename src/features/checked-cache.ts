import { LRUCache } from 'lru-cache';
import { percentOfHeap } from '../lib/heap-share.js';

/**
 * @limit people Time that a node keeps a person's state or a condition's matches after it has last updated them. They are
 * dropped, and computed again on demand.
 */
export const CACHED_MS_MAX = 5 * 60_000;

/**
 * @limit people Percentage of the node's heap limit for cached states of persons, and again for cached matches. On a small
 * heap, these caches stay below their usual sizes.
 */
const CACHE_HEAP_PERCENT_MAX = 2;

/**
 * A cache of results that were derived from streams of any node. This node does not learn of their removals and
 * redactions. So a reader must check an entry at the owners, and a timer drops the entries that nobody reads.
 */
export function checkedCache<Entry extends object>(bytesMax: number, bytesOf: (entry: Entry) => number) {
  return new LRUCache<string, Entry>({
    maxSize: Math.min(bytesMax, percentOfHeap(CACHE_HEAP_PERCENT_MAX)),
    sizeCalculation: (entry, key) => ENTRY_BYTES + 2 * key.length + bytesOf(entry),
    ttl: CACHED_MS_MAX,
    ttlAutopurge: true,
  });
}

/** Roughly the memory of an empty entry with its timer. */
const ENTRY_BYTES = 800;
