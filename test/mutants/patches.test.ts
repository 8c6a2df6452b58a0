import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { filesOf, mutate } from './mutant.js';
import { MUTANTS, mutantsNamed, REVERTED_FIXES } from './mutants.js';

describe('the mutants', () => {
  for (const mutant of MUTANTS) {
    it(`"${mutant.name}" applies`, () => {
      expect(mutant.patches).not.toEqual([]);
      for (const file of filesOf([mutant])) {
        const source = readFileSync(file, 'utf8');
        expect(mutate(file, source, [mutant]) === source, `it leaves ${file} as it is`).toBe(false);
      }
    });
  }

  it('can each be chosen by name', () => {
    for (const mutant of MUTANTS) expect(mutantsNamed(mutant.name)).toEqual([mutant]);
    expect(() => mutantsNamed('unheard of')).toThrow('is named "unheard of"');
  });

  it('name scenarios that exist', () => {
    expect(REVERTED_FIXES.map(({ scenario }) => scenario).filter((file) => !existsSync(file))).toEqual([]);
  });
});

describe('a patch', () => {
  const patched = (source: string, find: string) =>
    mutate('a.ts', source, [{ name: 'example', patches: [{ file: 'a.ts', find, replace: '$&' }] }]);

  it('ignores white space, comments and trailing commas', () => {
    expect(patched('x; f(\n  a, // one\n  /* two */ b,\n); y', 'f(a, b)')).toBe('x; $&; y');
  });

  it('does not match a part of a name or number', () => {
    expect(patched('xa = 5; a = 50; a = 5;', 'a = 5')).toBe('xa = 5; a = 50; $&;');
  });

  it('fails when its code is missing or ambiguous', () => {
    expect(() => patched('f(a)', 'f(b)')).toThrow('"example" no longer applies: a.ts has this code 0 times');
    expect(() => patched('f(a); f(a)', 'f(a)')).toThrow('2 times');
  });
});
