import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { canonicalJson } from '../../src/lib/json/canonical-json.js';
import { uuidText } from '../../src/lib/uuid/uuid.js';
import { AppendIds } from '../../src/tools/import/append-ids.js';
import { OccurrenceCounter } from '../../src/tools/import/occurrence-counter.js';

describe('AppendIds', () => {
  it('are stable: a change would import everything twice', () => {
    const ids = new AppendIds('');
    expect(ids.next('a')).toEqual({ appendId: expect.stringMatching(UUID_VERSION_8), occurrence: 1 });
    expect(new AppendIds('').next('a').appendId).toBe(KNOWN_ID);
  });

  it('have the bits of their digest, except for version and variant', () => {
    for (let number = 0; number < 100; number++) {
      const digest = createHash('sha256').update(`ringfold key\0shop\0cart\0größe-${number}`).digest();
      digest[6] = (digest[6]! & 0x0f) | 0x80;
      digest[8] = (digest[8]! & 0x3f) | 0x80;
      expect(new AppendIds('shop').ofKey('cart', `größe-${number}`)).toBe(uuidText(digest.subarray(0, 16)));
    }
  });

  it('follow from the content and its occurrence, whatever else is in the file', () => {
    const alone = new AppendIds('');
    const [first, second] = [alone.next('a'), alone.next('a')];
    const among = new AppendIds('');
    among.next('b');
    expect(among.next('a')).toEqual(first);
    among.next('c');
    expect(among.next('a')).toEqual(second);
    expect(second).toMatchObject({ occurrence: 2 });
    expect(second.appendId).not.toBe(first.appendId);
  });

  it('of different sources differ', () => {
    expect(new AppendIds('january').next('a').appendId).not.toBe(
      new AppendIds('february').next('a').appendId,
    );
  });

  it('are distinct for any file', async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom('a', 'b', 'c', 'dd'), { maxLength: 200 }), (contents) => {
        const ids = new AppendIds('');
        const derived = contents.map((content) => ids.next(content).appendId);
        expect(new Set(derived).size).toBe(contents.length);
      }),
    );
  });
});

describe('OccurrenceCounter', () => {
  it('counts like a map, through growth and collisions', () => {
    const counter = new OccurrenceCounter();
    const oracle = new Map<string, number>();
    // Few segments and equal low words, so that slots are contested.
    for (let step = 0; step < 20_000; step++) {
      const digest = Buffer.alloc(32);
      digest[0] = step % 2;
      digest.writeUInt32BE((step * 7919) % 3001, 1);
      digest.writeUInt32BE(step % 5, 5);
      const key = digest.toString('hex');
      oracle.set(key, (oracle.get(key) ?? 0) + 1);
      expect(counter.next(digest.toString('latin1'))).toBe(oracle.get(key));
    }
  });

  it('has a bound', () => {
    const counter = new OccurrenceCounter(2);
    counter.next('1'.repeat(9));
    counter.next('2'.repeat(9));
    expect(counter.next('1'.repeat(9))).toBe(2);
    expect(() => counter.next('3'.repeat(9))).toThrow(
      'more than 2 different lines without an append id; give each line its own "appendId"',
    );
  });
});

describe('canonicalJson', () => {
  it('does not depend on the order of keys', () => {
    const text = canonicalJson({ b: [1, { d: null, c: 'x' }], a: true });
    expect(text).toBe('{"a":true,"b":[1,{"c":"x","d":null}]}');
    expect(canonicalJson({ a: true, b: [1, { c: 'x', d: null }] })).toBe(text);
  });

  it('keeps all of the value', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(JSON.parse(canonicalJson(value))).toEqual(JSON.parse(JSON.stringify(value)));
      }),
    );
  });
});

const UUID_VERSION_8 = /^[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;
// Computed by hand from the description of the class.
const KNOWN_ID = 'd0ac2cb1-71a8-8ee0-b095-28f86646845e';
