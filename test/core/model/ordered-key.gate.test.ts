import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LIMITS } from '../../../src/core/limits.js';
import { checkKey, decodeKey, encodeKey, selectKeys } from '../../../src/core/model/ordered-key.js';
import type { EncodedKeyRange, Key, KeySelection } from '../../../src/core/model/view-types.js';

const number = fc.oneof(
  fc.integer({ min: -3, max: 3 }),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0),
);
/** Of few characters, so that many texts begin alike; those around the escaped ones and of all lengths in UTF-8. */
const character = fc.constantFrom('\x00', '\x01', '\x02', 'a', 'b', 'ÿ', '\ufeff', '\uffff', '😀');
const text = fc.oneof(
  fc.string({ unit: character, maxLength: 4 }),
  fc.string({ unit: 'binary', maxLength: 20 }),
);
const member = fc.oneof(number, text);
const list = fc.array(member, { minLength: 1, maxLength: 4 });
const key: fc.Arbitrary<Key> = fc.oneof(number, text, list);

const RANK = { number: 0, string: 1, object: 2 } as Record<string, number>;

/** The order as documented, written as plainly as can be. */
function compareKeys(one: Key, other: Key): number {
  if (typeof one !== typeof other) return RANK[typeof one]! - RANK[typeof other]!;
  if (typeof one === 'number') return one - (other as number);
  if (typeof one === 'string') return Buffer.compare(Buffer.from(one), Buffer.from(other as string));
  const others = other as readonly (string | number)[];
  for (const [at, mine] of one.entries()) {
    if (at === others.length) return 1;
    const difference = compareKeys(mine, others[at]!);
    if (difference !== 0) return difference;
  }
  return one.length - others.length;
}

function isSelected(key: Key, { equals, prefix, from, to }: KeySelection): boolean {
  return (
    (equals === undefined || compareKeys(key, equals) === 0) &&
    (prefix === undefined || beginsWith(key, prefix)) &&
    (from === undefined || compareKeys(key, from) >= 0) &&
    (to === undefined || compareKeys(key, to) < 0)
  );
}

function beginsWith(key: Key, prefix: Key): boolean {
  if (typeof key === 'string') return typeof prefix === 'string' && key.startsWith(prefix);
  if (!Array.isArray(key) || !Array.isArray(prefix)) return false;
  return prefix.length <= key.length && prefix.every((member, at) => compareKeys(member, key[at]) === 0);
}

function isWithin(bytes: Uint8Array, { start, end }: EncodedKeyRange): boolean {
  return Buffer.compare(bytes, start) >= 0 && (end === undefined || Buffer.compare(bytes, end) < 0);
}

describe('an encoded key', () => {
  it('sorts as the key does, whatever follows it', async () => {
    await fc.assert(
      fc.property(key, key, fc.uint8Array(), fc.uint8Array(), (one, other, afterOne, afterOther) => {
        const order = compareKeys(one, other);
        const rows = [
          Buffer.concat([encodeKey(one), afterOne]),
          Buffer.concat([encodeKey(other), afterOther]),
        ];
        if (order !== 0) expect(Buffer.compare(rows[0]!, rows[1]!)).toBe(Math.sign(order));
      }),
      { numRuns: 3000 },
    );
  });

  it('is read back from what begins with it', async () => {
    await fc.assert(
      fc.property(key, fc.uint8Array(), (one, after) => {
        const encoded = encodeKey(one);
        const row = new Uint8Array(Buffer.concat([encoded, after]));
        expect(decodeKey(row)).toEqual({ key: one, length: encoded.length });
        // Rows come as parts of larger buffers.
        expect(decodeKey(Buffer.concat([Buffer.of(1, 2, 3), row]).subarray(3)).key).toEqual(one);
      }),
      { numRuns: 1000 },
    );
  });
});

describe('a selection of keys', () => {
  const optional = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined });
  const selection = fc.record({
    equals: optional(key),
    prefix: optional(fc.oneof(text, list)),
    from: optional(key),
    to: optional(key),
  });

  it('is the range of exactly the keys that are meant, whatever follows them', async () => {
    const one = fc.tuple(selection, key).chain(([selected, other]) =>
      // Keys that the selection names, or that go on where these end, say more than any others.
      fc.record({
        selected: fc.constant(selected),
        key: fc.oneof(
          fc.constantFrom(...Object.values(selected).filter((part) => part !== undefined), other),
          fc.tuple(text, member).map(([more, last]) => {
            const begun = selected.prefix ?? selected.from ?? other;
            if (typeof begun === 'string') return begun + more;
            return typeof begun === 'number' ? begun : [...begun, last];
          }),
        ),
      }),
    );
    await fc.assert(
      fc.property(one, fc.uint8Array({ maxLength: 3 }), ({ selected, key }, after) => {
        const row = Buffer.concat([encodeKey(key), after]);
        expect(isWithin(row, selectKeys(selected))).toBe(isSelected(key, selected));
      }),
      { numRuns: 5000 },
    );
  });

  it('finds texts by their beginning, and lists by their first members', () => {
    const finds = (prefix: Key, key: Key) => isWithin(encodeKey(key), selectKeys({ prefix }));
    expect(finds('ana', 'anastasia')).toBe(true);
    expect(finds('ana', 'an')).toBe(false);
    expect(finds(['DE'], ['DE', 'Berlin'])).toBe(true);
    expect(finds(['DE'], ['DEU', 'Berlin'])).toBe(false);
  });

  it('has no prefix that is a number', () => {
    expect(() => selectKeys({ prefix: 20 })).toThrow(
      "a prefix must be a text or a list, but is 20: select numbers by 'from' and 'to'",
    );
  });
});

describe('a key that somebody gives', () => {
  it('is taken as it is, but for -0', () => {
    for (const key of ['', 'ana', 0, -1.5, Number.MAX_VALUE, ['DE', 10115]])
      expect(checkKey(key)).toEqual(key);
    expect(checkKey(-0)).toBe(0);
    expect(checkKey(['a', -0])).toEqual(['a', 0]);
  });

  const tooLarge = `a key has more than ${LIMITS.keyBytesMax} bytes as it is stored: make it shorter`;
  it.each([
    [Number.NaN, 'a key must be a text, a number or a list of them, but is NaN'],
    [-1 / 0, 'a key must be a text, a number or a list of them, but is -Infinity'],
    [null, 'a key must be a text, a number or a list of them, but is null'],
    [undefined, 'a key must be a text, a number or a list of them, but is undefined'],
    [new Date(0), 'a key must be a text, a number or a list of them, but is an object'],
    [10n, 'a key must be a text, a number or a list of them, but is 10'],
    ['a\ud800', 'a key has half a surrogate pair, which UTF-8 cannot express'],
    [[], 'a key is an empty list'],
    [['a', ['b']], 'a member of a key must be a text or a number, but is a list'],
    [['a', undefined, 'b'], 'a member of a key must be a text or a number, but is undefined'],
    [['\udc00'], 'a member of a key has half a surrogate pair, which UTF-8 cannot express'],
    ['a'.repeat(LIMITS.keyBytesMax - 1), tooLarge],
    ['ü'.repeat(LIMITS.keyBytesMax / 2), tooLarge],
    ['\x00'.repeat(LIMITS.keyBytesMax / 2), tooLarge],
    [Array(57).fill(1), tooLarge],
    [Array(1_000_000).fill(''), tooLarge],
  ])('is refused: %#', (value, message) => {
    expect(() => checkKey(value)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT', message }));
  });

  it('may take as many bytes as the limit says', () => {
    for (const key of ['a'.repeat(510), 'ü'.repeat(255), '\x01'.repeat(255), [...Array(56).fill(1), 'abcd']])
      expect(encodeKey(checkKey(key)).length).toBe(LIMITS.keyBytesMax);
  });
});
