import { expect, it } from 'vitest';
import { lruCache } from '../../../src/tools/import/lru-cache.js';

it('forgets the least recently used entry beyond its bound', () => {
  const cache = lruCache<number>(2).set('a', 1).set('b', 2);
  cache.get('a');
  cache.set('c', 3);
  expect([...cache.keys()].sort()).toEqual(['a', 'c']);
});

it('allocates nothing for entries that it does not have', () => {
  const before = process.memoryUsage().arrayBuffers;
  const cache = lruCache<number>(10_000_000).set('a', 1);
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(10_000_000);
  expect(cache.get('a')).toBe(1);
});
