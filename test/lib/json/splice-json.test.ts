import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { spliceJson } from '../../../src/lib/json/splice-json.js';

function pathsIn(value: unknown): string[][] {
  if (typeof value !== 'object' || value === null) return [[]];
  return [
    [],
    ...Object.entries(value).flatMap(([field, inner]) => pathsIn(inner).map((path) => [field, ...path])),
  ];
}

function replaced(value: unknown, [field, ...rest]: readonly string[]): unknown {
  if (field === undefined) return 'new';
  const entries = Object.entries(value as object).map(([name, inner]) => [
    name,
    name === field ? replaced(inner, rest) : inner,
  ]);
  return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries);
}

describe('splicing JSON', () => {
  it('gives what parsing and replacing gives, at every path', async () => {
    const property = fc.property(fc.jsonValue({ maxDepth: 3 }), fc.constantFrom(0, 2), (value, indent) => {
      const text = JSON.stringify(value, null, indent);
      for (const path of pathsIn(value))
        expect(JSON.parse(spliceJson(text, path, '"new"'))).toEqual(replaced(JSON.parse(text), path));
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it('keeps long numbers, replaces a field that occurs twice, and ignores a path that is not there', () => {
    const text = '{"id":12345678901234567890,"a":"x\\"}","\\u0061":[1,{"a":2}]}';
    expect(spliceJson(text, ['a'], '0')).toBe('{"id":12345678901234567890,"a":0,"\\u0061":0}');
    expect(spliceJson(text, ['id', 'a'], '0')).toBe(text);
  });
});
