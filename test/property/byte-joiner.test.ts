import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ByteJoiner } from '../../src/lib/byte-joiner.js';

const part = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 100 }),
  fc.constantFrom(undefined, 0, -0, 9, 10, 99, 100, 2 ** 32 - 1, 2 ** 32, -1, 0.5, Number.NaN),
  fc.maxSafeInteger(),
  fc.nat(),
  fc.nat(3000).map((sizeBytes) => Buffer.alloc(sizeBytes, 'bytes')),
);

// Stored digests of requests depend on these bytes.
it('a byte joiner gives the bytes of a template, whatever it joined before', () => {
  const joiner = new ByteJoiner();
  const property = fc.property(fc.array(part), (parts) => {
    joiner.begin();
    for (const one of parts) {
      if (typeof one === 'string') joiner.text(one);
      else if (typeof one === 'object') joiner.bytes(one);
      else joiner.number(one);
    }
    const expected = parts.map((one) => (typeof one === 'object' ? one : Buffer.from(`${one ?? ''}`)));
    expect(joiner.finish().toString('hex')).toBe(Buffer.concat(expected).toString('hex'));
  });
  fc.assert(property, { seed: 42, numRuns: 300 });
});
