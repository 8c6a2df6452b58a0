import type { Mutant, RevertedFix } from './mutant.js';
import { REVERTED_REPLICA_FIXES } from './reverted/replicas.js';
import { REVERTED_STORY_FIXES } from './reverted/stories.js';
import { TIMING_CHANGES } from './timing.js';

export const REVERTED_FIXES: readonly RevertedFix[] = [...REVERTED_REPLICA_FIXES, ...REVERTED_STORY_FIXES];

export const MUTANTS: readonly Mutant[] = [...REVERTED_FIXES, ...TIMING_CHANGES];

/**
 * Returns the mutants of a list such as the value of RINGFOLD_MUTANTS: names with semicolons between them.
 * @throws when a name is unknown
 */
export function mutantsNamed(list = ''): Mutant[] {
  const names = list.split(';').map((name) => name.trim());
  return names.filter(Boolean).map((name) => {
    const mutant = MUTANTS.find((known) => known.name === name);
    if (mutant === undefined) throw new Error(`No mutant in test/mutants is named "${name}".`);
    return mutant;
  });
}
