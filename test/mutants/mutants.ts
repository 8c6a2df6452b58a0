/**
 * Mutants show that tests can fail. Each kind has a test that checks it:
 * - planted/ has known bugs of replicated stores. A named checker of the simulator must report each within 100 seeds
 *   (test/sim/planted-bugs.slow.test.ts).
 * - planted/postgres.ts has bugs of the PostgreSQL engine. A named test of tenures.gate.process.test.ts must fail by an
 *   assertion (test/engines/postgres/planted-bugs.process.test.ts).
 * - reverted/ undoes the fix of each scenario. The scenario must fail by an assertion, and in the thorough mode also
 *   with other timing (reverted-fixes.process.test.ts).
 * - timing.ts has harmless changes of constants. All scenarios must pass (reverted-fixes.process.test.ts).
 *
 * Patches are applied while the code is loaded, never to the working tree. A patch quotes the code that it replaces. If
 * you change that code, `npm test -- mutants` fails and names the patch. Rewrite the patch so that it makes the same
 * change to the new code.
 *
 * To hunt one planted bug, or to run tests with mutants, whose names are separated by semicolons:
 * - `npx vitest run test/sim/planted-bugs.slow.test.ts -t 'a scan skips removals'`
 * - `RINGFOLD_MUTANTS='batches wait a little longer' npx vitest run test/scenarios`
 */

import { FEW_TRACKED_STREAMS } from './few-tracked-streams.js';
import type { Mutant, RevertedFix } from './mutant.js';
import { ORDERED_NODE } from './ordered-node.js';
import { CONSUMER_BUGS } from './planted/consumers.js';
import { LEASE_BUGS } from './planted/leases.js';
import { OUTCOME_BUGS } from './planted/outcomes.js';
import { PEOPLE_BUGS } from './planted/people.js';
import type { PlantedBug } from './planted/planted-bug.js';
import { POSTGRES_BUGS } from './planted/postgres.js';
import { RAFT_BUGS } from './planted/raft.js';
import { READ_BUGS } from './planted/reads.js';
import { REMOVAL_BUGS } from './planted/removal.js';
import { RETENTION_BUGS } from './planted/retention.js';
import { SPLIT_BUGS } from './planted/splits.js';
import { STORAGE_BUGS } from './planted/storage.js';
import { SUBSCRIPTION_BUGS } from './planted/subscriptions.js';
import { UNIQUE_KEY_BUGS } from './planted/unique-keys.js';
import { VALUE_BUGS } from './planted/values.js';
import { VIEW_BUGS } from './planted/views.js';
import { LOG_BUGS } from './planted/write-ahead-log.js';
import { REVERTED_CONSENT_FIXES } from './reverted/consents.js';
import { REVERTED_REPLICA_FIXES } from './reverted/replicas.js';
import { REVERTED_STORY_FIXES } from './reverted/stories.js';
import { TIMING_CHANGES } from './timing.js';

export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...RAFT_BUGS,
  ...STORAGE_BUGS,
  ...LOG_BUGS,
  ...READ_BUGS,
  ...OUTCOME_BUGS,
  ...LEASE_BUGS,
  ...REMOVAL_BUGS,
  ...RETENTION_BUGS,
  ...SUBSCRIPTION_BUGS,
  ...VIEW_BUGS,
  ...UNIQUE_KEY_BUGS,
  ...VALUE_BUGS,
  ...SPLIT_BUGS,
  ...CONSUMER_BUGS,
  ...PEOPLE_BUGS,
];

export const REVERTED_FIXES: readonly RevertedFix[] = [
  ...REVERTED_REPLICA_FIXES,
  ...REVERTED_STORY_FIXES,
  ...REVERTED_CONSENT_FIXES,
];

export const MUTANTS: readonly Mutant[] = [
  ...PLANTED_BUGS,
  ...POSTGRES_BUGS,
  ...REVERTED_FIXES,
  ...TIMING_CHANGES,
  ORDERED_NODE,
  FEW_TRACKED_STREAMS,
];

/** Returns the command that shows whether the mutant still has its effect. */
export function commandThatChecks(mutant: Mutant): string {
  const run = 'npm run test:all --';
  if (mutant === ORDERED_NODE) return `${run} test/engines/raft/faults`;
  if (mutant === FEW_TRACKED_STREAMS) return `${run} failure-limit`;
  if (TIMING_CHANGES.includes(mutant)) return `${run} reverted-fixes -t 'passes with other timing'`;
  // The option takes a regular expression, and stands in a shell's quotes.
  return `${run} planted-bugs reverted-fixes -t '${mutant.name.replace(/[^\w ,-]/g, '.')}'`;
}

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
