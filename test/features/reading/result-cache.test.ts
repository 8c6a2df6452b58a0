import { expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { CACHED_MS_MAX, ResultCache } from '../../../src/features/base/reading/result-cache.js';
import { HEAP_SHARE_BYTES } from '../../../src/lib/system/heap-budget.js';
import { Cluster } from '../../scenarios/support/cluster.js';
import { ManualClock } from '../../support/manual-clock.js';
import { peopleOf } from '../../support/people.js';
import { anOrder } from '../../support/store-requests.js';

const RESULT = { value: 1, dependencies: [] };
const HALF_A_MIB = 512 * 1024;

it('drops results that nobody updates within their time, small and large', async () => {
  const clock = new ManualClock();
  const cache = new ResultCache(clock);
  const sizeAfter = async (durationMs: number) => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 1000) {
      await clock.advance(1000);
      cache.get('small');
      cache.expire();
    }
    return cache.size;
  };
  cache.set('small', RESULT, 0);
  cache.set('large', RESULT, 4 * HALF_A_MIB);
  expect([await sizeAfter(0.8 * CACHED_MS_MAX), await sizeAfter(0.2 * CACHED_MS_MAX)]).toEqual([2, 0]);
});

it('is swept by its node', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [{ node }] = await cluster.start('a');
  const { append, person } = peopleOf(() => node.store);
  await cluster.run(append('ana', anOrder('1')));
  await cluster.run(person('ana'));
  const { cache } = node.features.people.services.readings;
  expect(cache.size).toBeGreaterThan(0);
  await cluster.pass(CACHED_MS_MAX);
  expect(cache.size).toBe(0);
});

it('keeps a large result while small ones displace each other', () => {
  const cache = new ResultCache(new ManualClock());
  cache.set('large', RESULT, 4 * HALF_A_MIB);
  for (let at = 0; at < 200; at++) cache.set(`small ${at}`, RESULT, HALF_A_MIB);
  expect(['large', 'small 0', 'small 199'].map((key) => cache.get(key)?.value)).toEqual([1, undefined, 1]);
});

it('keeps large results within their share of the heap', () => {
  const cache = new ResultCache(new ManualClock());
  for (const key of 'abc') cache.set(key, RESULT, 0.4 * HEAP_SHARE_BYTES);
  expect([cache.get('a'), cache.size]).toEqual([undefined, 2]);
});
