import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkWholeCharacters, InexactJsonError, parseExactJson } from '../../../src/lib/json/exact-json.js';

function thrownBy(act: () => unknown): InexactJsonError {
  try {
    act();
  } catch (thrown) {
    if (thrown instanceof InexactJsonError) return thrown;
    throw thrown;
  }
  throw new Error('nothing was refused');
}

const refusal = (text: string) => thrownBy(() => parseExactJson(text));

describe('numbers in JSON', () => {
  it.each([
    [
      '{"basket":{"lines":[1,{"supplierRef":72057594037927937}]}}',
      'basket.lines[1].supplierRef',
      '72057594037927937',
    ],
    ['[0, -18014398509481985]', '[1]', '-18014398509481985'],
    ['36028797018963969', '', '36028797018963969'],
    ['{"fee": 98765432109876543.21}', 'fee', '98765432109876543.21'],
    ['{"fee": 1234567.890123456789}', 'fee', '1234567.890123456789'],
    // A double holds these, but is written with other digits.
    ['[1152921504606846976]', '[0]', '1152921504606846976'],
    ['[1152921504606846976.0]', '[0]', '1152921504606846976.0'],
    ['[1.152921504606846976e18]', '[0]', '1.152921504606846976e18'],
    ['[1125899906842624.25]', '[0]', '1125899906842624.25'],
    ['{"a":1e309}', 'a', '1e309'],
    ['{"a":-12E+400}', 'a', '-12E+400'],
    ['{"a":3e-400}', 'a', '3e-400'],
    ['{"first name":{"\\u0061":100000000000000010000000}}', '["first name"].a', '100000000000000010000000'],
  ])('%s is refused, and named', (text, path, written) => {
    expect(refusal(text)).toMatchObject({ path, reason: expect.stringContaining(`is ${written}, which`) });
    expect(refusal(text).reason).toContain('write it as text');
  });

  it.each([
    ...['0', '-0', '1.0', '2.50', '1e3', '1E-7', '0.1', '0.30000000000000004', '9007199254740992', '5e-324'],
    // As Python, C and databases write them.
    ...[
      '0.10000000000000001',
      '48.137099999999997',
      '0.100000000000000000000000000000',
      '1.7976931348623157e308',
    ],
    ...['1000000000000000000000', '0.1000000000000000055511151231257827', '0e999', `1.${'0'.repeat(300)}`],
  ])('%s is taken', (text) => {
    expect(parseExactJson(`{"n":${text}}`)).toEqual({ n: Number(text) });
  });

  it('takes whatever JavaScript writes', async () => {
    const value = fc.jsonValue({ maxDepth: 5, depthSize: 'large', noUnicodeString: false } as object);
    await fc.assert(
      fc.property(
        fc.oneof(value, fc.double({ noNaN: true, noDefaultInfinity: true })),
        fc.nat(3),
        (any, indent) => {
          const text = JSON.stringify(any, null, indent);
          expect(parseExactJson(text)).toEqual(JSON.parse(text));
        },
      ),
      { numRuns: 2000 },
    );
  });

  it('refuses an integer exactly when its digits would change', async () => {
    const anyInteger = fc.bigInt({ min: -(2n ** 69n), max: 2n ** 69n });
    await fc.assert(
      fc.property(
        fc.oneof(
          anyInteger,
          anyInteger.map((integer) => BigInt(Number(integer))),
        ),
        (integer) => {
          const isKept = JSON.stringify(Number(integer)) === String(integer);
          if (isKept) expect(JSON.stringify(parseExactJson(`[${integer}]`))).toBe(`[${integer}]`);
          else expect(refusal(`[${integer}]`).path).toBe('[0]');
        },
      ),
      { numRuns: 2000 },
    );
  });
});

describe('members in JSON', () => {
  it.each([
    ['{"tag":"vip","tag":"new"}', 'tag'],
    ['{ "a" : [ {"b":1}, {"b":1, "c":{}, "b":1} ] }', 'a[1].b'],
    ['{"a":1,"\\u0061":1}', 'a'],
    ['{"__proto__":1,"__proto__":2}', '__proto__'],
    ['{"":1,"":1}', '[""]'],
  ])('%s is refused: one of them would be lost', (text, path) => {
    expect(refusal(text)).toMatchObject({ path, reason: expect.stringContaining('is there twice') });
  });

  it.each([
    '{"a":{"a":{"a":1}},"b":["a","a"]}',
    '{"a":"\\":","b":"{\\"a\\":1,\\"a\\":1}"}',
    '["1, 12345678901234567890",": 1e999"]',
    '{"a\\\\":"\\\\","b":"C:\\\\udaten"}',
  ])('%s is taken', (text) => {
    expect(parseExactJson(text)).toEqual(JSON.parse(text));
  });
});

describe('texts in JSON', () => {
  it('are refused when they hold half of a character', () => {
    const path = (text: string) => thrownBy(() => checkWholeCharacters(text)).path;
    expect(path('{"note":["ok","bye \\uD83D"]}')).toBe('note[1]');
    expect(path('{"\\udc4b":1}')).toBe('["\\udc4b"]');
  });

  it('are taken when their characters are whole, however they are written', () => {
    for (const text of ['"\\ud83d\\udc4b"', '"👋"', '"C:\\\\udaten"', '{"a":12345678901234567890}']) {
      expect(() => checkWholeCharacters(text)).not.toThrow();
    }
    // What older versions have stored comes back from an export.
    expect(parseExactJson('"\\ud83d"')).toBe('\ud83d');
  });
});

describe('texts that are large or deep', () => {
  it.each([
    ['nested', `${'['.repeat(500_000)}${']'.repeat(500_000)}`],
    ['nested objects', `${'{"a":'.repeat(150_000)}1${'}'.repeat(150_000)}`],
    ['zeros', `[0.${'0'.repeat(1_000_000)}]`],
    ['escapes', JSON.stringify(['\n'.repeat(500_000), '👋']).replace('👋', '\\ud83d\\udc4b')],
    ['colons', JSON.stringify({ a: '":'.repeat(300_000) })],
  ])('are looked through in time, without exhausting the stack: %s', (_what, text) => {
    expect(() => parseExactJson(text)).not.toThrow();
  });

  it('refuses digits without end in time', () => {
    expect(refusal(`[${'9'.repeat(1_000_000)}]`).reason.length).toBeLessThan(200);
    expect(refusal(`[0.${'0'.repeat(100)}1${'0'.repeat(900_000)}1]`).path).toBe('[0]');
  });
});
