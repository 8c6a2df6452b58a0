import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { printable } from '../../../src/lib/text/printable.js';
import { jsonParts, jsonText, SMALL_TEXT_BYTES, StoredJson } from '../../../src/server/http/json-text.js';
import { operation } from '../../../src/server/http/operation.js';
import { readParameters } from '../../../src/server/http/request-input.js';

it('writes an answer as JSON.stringify does', async () => {
  const edges = fc.constantFrom('"', '\\', '\n', 'a\n', '\x7f', '\ud800', -0, 1e21, Number.NaN);
  await fc.assert(
    fc.property(fc.jsonValue(), fc.array(edges), (value, more) => {
      const answer = { absent: undefined, value, more, [more.join()]: 1 };
      expect(jsonText(answer)).toBe(printable(JSON.stringify(answer)));
    }),
  );
});

/** A JSON string that has `middle` at this offset. */
function largeJson(offset: number, middle: string | Buffer): Buffer {
  const parts = ['"'.padEnd(offset, 'a'), middle, '"'.padStart(SMALL_TEXT_BYTES, 'z')];
  return Buffer.concat(parts.map((part) => Buffer.from(part)));
}

it.each(['a', 'é', '😀', '\n', '\x7f', '\u009b', '\u202e', Buffer.of(0xff)])(
  'writes the same answer in parts, wherever stored JSON has %j',
  (middle) => {
    for (let offset = SMALL_TEXT_BYTES - 4; offset <= SMALL_TEXT_BYTES + 4; offset++) {
      const stored = [largeJson(offset, middle), Buffer.from('[\n]'), largeJson(1, 'b')];
      const answer = { id: 'a\n\u202e', items: stored.map((bytes) => new StoredJson(bytes)) };
      const written = Buffer.concat(jsonParts('data: ', answer, '\n\n'));
      expect(written.equals(Buffer.from(`data: ${jsonText(answer)}\n\n`)), `at ${offset}`).toBe(true);
    }
  },
);

it('copies large stored JSON only if it would keep a much larger buffer alive', () => {
  const isCopied = (bytes: Buffer) => !jsonParts('', [new StoredJson(bytes)], '').includes(bytes);
  const whole = largeJson(SMALL_TEXT_BYTES - 1, '😀');
  expect(isCopied(whole)).toBe(false);
  expect(isCopied(Buffer.concat([whole, whole, whole]).subarray(0, whole.length))).toBe(true);
});

it('reads a query as URLSearchParams does, but refuses what is not UTF-8', async () => {
  const texts = z.array(z.string()).default([]);
  const listing = operation({
    id: 'list',
    method: 'GET',
    path: '/',
    summary: '',
    rights: '',
    parameters: { a: texts, 'b c': texts },
    run: async () => undefined,
  });
  const value = fc.string({ unit: fc.constantFrom('x', '=', '+', '?', '%2B', '%26', '%C3%A9', 'é') });
  const pair = fc.oneof(
    fc.constantFrom('', 'a'),
    fc.tuple(fc.constantFrom('a', '%61', 'b+c'), value).map((parts) => parts.join('=')),
  );
  await fc.assert(
    fc.property(fc.constantFrom('', '?'), fc.array(pair), (prefix, pairs) => {
      const query = prefix + pairs.join('&');
      const expected = new URLSearchParams(query);
      expect(readParameters(listing, `/?${query}`, {})).toMatchObject({
        a: expected.getAll('a'),
        'b c': expected.getAll('b c'),
      });
    }),
  );
  for (const query of ['a=%', 'a=%C3', 'unknown=1&%FF'])
    expect(() => readParameters(listing, `/?${query}`, {})).toThrow('not percent-encoded UTF-8');
});
