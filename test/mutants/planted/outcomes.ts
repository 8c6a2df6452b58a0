import { replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

/** Bugs that tell a caller that a stored write was not done. */
export const OUTCOME_BUGS: readonly PlantedBug[] = [
  {
    name: 'the last refusal hides an earlier attempt whose answer was lost',
    patches: [
      replace(
        'src/core/write-outcome.ts',
        'if (mayHaveRun(error)) this.#doubt = error;',
        'this.#doubt = mayHaveRun(error) ? error : undefined;',
      ),
    ],
    caughtBy: ['denials-true'],
    world: 'givingUp',
  },
];
