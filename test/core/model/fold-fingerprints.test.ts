// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source text.
import { runInThisContext } from 'node:vm';
import { expect, it } from 'vitest';
import { aWallet, paid } from '../../support/wallet-model.js';

const fingerprints = (source: string) =>
  aWallet({ events: { paid: { ...paid, fold: runInThisContext(source) } } }).foldFingerprints;

it.for<[string, string]>([
  ['s => [s, "a"]', "(s) => [\n  s, // it's kept\n  /* new */ 'a',\n]"],
  ['s => { return `${s+1}` }', 's => {return `${s + 1}`;}'],
])('ignores the layout of %s', ([before, after]) => {
  expect(fingerprints(after)).toEqual(fingerprints(before));
});

it.for<[string, string]>([
  ["s => s.join('')", "s => s.join(' ')"],
  ['s => `${s}${s}`', 's => `${s} ${s}`'],
  ["s => 'http://a'", "s => 'http://b'"],
  ['s => /a\\//.test(s) + 1', 's => /a\\//.test(s) + 2'],
  ['s => (s + 1) * 2', 's => s + 1 * 2'],
])('tells %s from %s', ([before, after]) => {
  expect(fingerprints(after)).not.toEqual(fingerprints(before));
});
