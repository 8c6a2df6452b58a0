import { relative } from 'node:path';
import type { Plugin } from 'vitest/config';
import { filesOf, type Mutant, mutate } from './mutant.js';

/** Applies the mutants to the modules that tests import. Programs that tests start from a build are not changed. */
export function applyMutants(root: string, mutants: readonly Mutant[]): Plugin {
  const files = filesOf(mutants);
  return {
    name: 'ringfold-mutants',
    // Patches quote TypeScript, so they come before the types are stripped.
    enforce: 'pre',
    transform(source, id) {
      const file = relative(root, id);
      return files.includes(file) ? { code: mutate(file, source, mutants), map: null } : undefined;
    },
  };
}
