import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { nameSearch } from '../../../src/partition/feed/name-search.js';

const text = (maxLength: number) =>
  fc.string({
    unit: fc.constantFrom('a', 'b', '.', '-', '|', '\\', '(', 'ü', '\n'),
    minLength: 1,
    maxLength,
  });

it('finds exactly the names that the bytes contain, however many there are', async () => {
  await fc.assert(
    fc.property(fc.array(text(3), { minLength: 1, maxLength: 8 }), text(6), (names, row) => {
      expect(nameSearch(new Set(names))(Buffer.from(row))).toBe(names.some((name) => row.includes(name)));
    }),
    { seed: 1, numRuns: 1000 },
  );
});
