import { expect, it, onTestFinished, vi } from 'vitest';
import { CACHED_MS_MAX, ResultCache } from '../../../src/features/reading/result-cache.js';
import { HEAP_SHARE_BYTES } from '../../../src/lib/heap-share.js';

const RESULT = { value: 1, dependencies: [] };
const HALF_A_MIB = 512 * 1024;

it('drops results that nobody updates, small and large', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const now = vi.spyOn(performance, 'now').mockReturnValue(1);
  onTestFinished(() => {
    now.mockRestore();
    vi.useRealTimers();
  });
  const cache = new ResultCache();
  cache.set('small', RESULT, 0);
  cache.set('large', RESULT, 4 * HALF_A_MIB);
  expect(cache.size).toBe(2);
  now.mockReturnValue(CACHED_MS_MAX + 2);
  vi.advanceTimersByTime(CACHED_MS_MAX + 1);
  expect(cache.size).toBe(0);
});

it('keeps a large result while small ones displace each other', () => {
  const cache = new ResultCache();
  cache.set('large', RESULT, 4 * HALF_A_MIB);
  for (let at = 0; at < 200; at++) cache.set(`small ${at}`, RESULT, HALF_A_MIB);
  expect(['large', 'small 0', 'small 199'].map((key) => cache.get(key))).toEqual([RESULT, undefined, RESULT]);
});

it('keeps large results within their share of the heap', () => {
  const cache = new ResultCache();
  for (const key of 'abc') cache.set(key, RESULT, 0.4 * HEAP_SHARE_BYTES);
  expect([cache.get('a'), cache.size]).toEqual([undefined, 2]);
});
