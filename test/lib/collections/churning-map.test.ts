import { expect, it } from 'vitest';
import { ChurningMap } from '../../../src/lib/collections/churning-map.js';

it('keeps its entries while thousands of others come and go', () => {
  const map = new ChurningMap<number, string>();
  map.set(-1, 'first');
  for (let key = 0; key < 5000; key++) {
    map.set(key, `value ${key}`);
    if (key >= 2) map.delete(key - 2);
  }
  expect([map.size, map.has(4997), map.get(4998)]).toEqual([3, false, 'value 4998']);
  expect(map.takeAll()).toEqual(['first', 'value 4998', 'value 4999']);
  expect(map.size).toBe(0);
});
