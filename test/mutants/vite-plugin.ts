import { relative } from 'node:path';
import { filesOf, type Mutant, mutate } from './mutant.js';

/** A plugin for Vite and Rolldown that applies the mutants to the modules which they load. */
export function applyMutants(root: string, mutants: readonly Mutant[]) {
  const files = filesOf(mutants);
  return {
    name: 'ringfold-mutants',
    // Patches quote TypeScript, so they come before the types are stripped.
    enforce: 'pre' as const,
    transform(source: string, id: string) {
      const file = relative(root, id);
      return files.includes(file) ? { code: mutate(file, source, mutants), map: null } : undefined;
    },
  };
}
