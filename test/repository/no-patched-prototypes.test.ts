import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, it } from 'vitest';
import { tokensOf } from './source-tokens.js';

const TEST_DIRECTORY = join(import.meta.dirname, '..');
const ADVICE = 'use a port, a public call or a patch in test/mutants instead';
const WORDS = ['prototype', 'getPrototypeOf', 'setPrototypeOf'];

/** These change no class of ours. */
const EXEMPT = [
  // It makes the errors of an old release's client instances of today's error class.
  'support/releases.ts',
  // It changes the address that the system reports for a socket, which otherwise needs root.
  'support/other-machine.ts',
];

/** Returns the lines that reach for a prototype, other than to make an object of it. */
function linesWithPrototypes(source: string): number[] {
  if (!WORDS.some((word) => source.includes(word))) return [];
  const tokens = tokensOf(source);
  const isCreated = (at: number) => tokens[at - 4]?.text === 'create';
  return tokens
    .filter(({ kind, text }, at) => kind === 'word' && WORDS.includes(text) && !isCreated(at))
    .map(({ line }) => line);
}

function placesOf(linesIn: (source: string) => number[]): string[] {
  return readdirSync(TEST_DIRECTORY, { recursive: true, encoding: 'utf8' })
    .map((path) => path.split(sep).join('/'))
    .filter((path) => /\.(ts|m?js)$/.test(path) && !EXEMPT.includes(path))
    .flatMap((path) => {
      const source = readFileSync(join(TEST_DIRECTORY, path), 'utf8');
      return linesIn(source).map((line) => `test/${path}:${line}`);
    });
}

it('no test patches a prototype', () => {
  expect(placesOf(linesWithPrototypes), ADVICE).toEqual([]);
});

// Node.js loads the compiled `src` itself, so only the test would see the replacement.
it('no test replaces a module', () => {
  const linesWithMocks = (source: string) =>
    source.split('\n').flatMap((line, at) => (/\bvi\.(mock|doMock)\(/.test(line) ? [at + 1] : []));
  expect(placesOf(linesWithMocks), ADVICE).toEqual([]);
});

it.each([
  ["vi.spyOn(Feed.prototype, 'next')", [1]],
  ['const { prototype } = Feed;', [1]],
  ['\nObject.getPrototypeOf(feed).next = next;', [2]],
  ["Object.create(Date.prototype); it('has no prototype'); // Feed.prototype", []],
])('the check finds prototypes in %j on the lines %j', (source, lines) => {
  expect(linesWithPrototypes(source)).toEqual(lines);
});
