import { expect, it } from 'vitest';
import { CompactMultimap } from '../../../src/lib/collections/compact-multimap.js';

it.each([1, 2, 3, 20])('keeps %i values of a key in order, and deletes one', (length) => {
  const map = new CompactMultimap<{ at: number }>();
  const values = Array.from({ length }, (_, at) => ({ at }));
  for (const value of values) map.add('key', value);
  expect(map.get('key')).toEqual(values);
  expect(map.get('other')).toEqual([]);
  map.delete('key', values[0]!);
  map.add('key', values[0]!);
  expect(map.get('key')).toEqual([...values.slice(1), values[0]]);
});
