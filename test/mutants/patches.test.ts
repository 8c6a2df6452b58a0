import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sourceTree, type Tree } from '../docs/links.js';
import { filesOf, mutate, replace } from './mutant.js';
import { commandThatChecks, MUTANTS, mutantsNamed, REVERTED_FIXES } from './mutants.js';
import { adviceOnStalePatches } from './stale-patches.js';

describe('the mutants', () => {
  const tree = sourceTree();

  for (const mutant of MUTANTS) {
    it(`"${mutant.name}" applies`, () => {
      expect(mutant.patches).not.toEqual([]);
      const advice = adviceOnStalePatches(mutant, tree, commandThatChecks(mutant));
      if (advice !== '') expect.fail(advice);
      for (const file of filesOf([mutant])) {
        const source = tree.get(file)!();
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
    expect(() => patched('f(a)', 'f(b)')).toThrow('"example" no longer applies: a.ts has its code 0 times');
    expect(() => patched('f(a); f(a)', 'f(a)')).toThrow('2 times');
  });
});

describe('the advice on a patch that no longer applies', () => {
  const mutant = { name: 'votes are lost', patches: [replace('src/vote.ts', 'this.store.save(vote)', '')] };
  const adviceWith = (sources: Record<string, string>) => {
    const files = {
      'test/mutants/planted/raft.ts': "// Bugs\nname: 'votes are lost',\nfind: 'this.store.save(vote)',",
      'src/other.ts': 'this.store.load(term);',
      ...sources,
    };
    const tree: Tree = new Map(Object.entries(files).map(([file, text]) => [file, () => text]));
    return adviceOnStalePatches(mutant, tree, 'npm run hunt');
  };

  it('is empty if the patch applies', () => {
    expect(adviceWith({ 'src/vote.ts': 'this.store.save(vote);' })).toBe('');
  });

  it('names the line of the patch, the code that has moved, and the command that checks the mend', () => {
    expect(adviceWith({ 'src/raft/vote.ts': '\nthis.store.save(vote);' }).split('\n')).toEqual([
      'test/mutants/planted/raft.ts:3: a patch of "votes are lost" no longer applies.',
      'src/vote.ts does not exist. The patch looks for:',
      '  this.store.save(vote)',
      'and replaces it with:',
      '  (nothing)',
      'That code is at:',
      '  src/raft/vote.ts:2: this.store.save(vote);',
      "Update the patch's file or code, and check that it still has its effect:",
      '  npm run hunt',
    ]);
  });

  it('names the most similar code after a rewrite', () => {
    const advice = adviceWith({ 'src/vote.ts': 'begin();\nend();\nawait this.#store.save(vote, term);' });
    expect(advice).toContain('src/vote.ts has the code 0 times');
    expect(advice).toContain(
      'most similar code is at:\n  src/vote.ts:3: await this.#store.save(vote, term);',
    );
  });

  it('names each place of code that occurs twice', () => {
    const advice = adviceWith({ 'src/vote.ts': 'this.store.save(vote);\nthis.store.save(vote);' });
    expect(advice).toMatch(/2 times.*src\/vote.ts:1:.*src\/vote.ts:2:/s);
  });
});
