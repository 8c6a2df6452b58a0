import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { firstTextField } from '../../src/lib/json/first-text-field.js';

const read = (value: unknown) => firstTextField(Buffer.from(JSON.stringify(value)), 'id');

it('gives the text that parsing gives, unless it has escapes', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'ü', '😀', '"', '\\', '\n', '#') });
  await fc.assert(
    fc.property(text, (id) => {
      expect(read({ id, more: 'x' })).toBe(/["\\\n]/.test(id) ? undefined : id);
    }),
    { seed: 1 },
  );
});

it.each([{ more: 'x', id: 'a' }, { id: 1 }, { ids: 'a' }, {}, ['id']])('gives nothing for %j', (value) => {
  expect(read(value)).toBeUndefined();
});
