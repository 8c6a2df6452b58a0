import { LRUCache } from 'lru-cache';

/**
 * Returns an LRU cache that grows with its entries. The library's `max` option allocates every slot at once, and an
 * import has many large caches that a small file never fills.
 */
export function lruCache<Value extends NonNullable<unknown>>(countMax: number): LRUCache<string, Value> {
  return new LRUCache({ maxSize: countMax, sizeCalculation: () => 1 });
}
