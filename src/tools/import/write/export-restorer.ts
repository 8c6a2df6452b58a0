import type { RestoreOutcome } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import type { Fate, Fates } from '../append-fate.js';
import type { NumberedAppend } from '../imported-append.js';
import type { GuardedWrites } from './guarded-writes.js';

/** Restores export lines unchanged, if the cluster can. */
export class ExportRestorer {
  readonly #writes: GuardedWrites;
  /** Becomes false once an answer shows that the cluster cannot restore histories. */
  #isUnderstood = true;

  constructor(writes: GuardedWrites) {
    this.#writes = writes;
  }

  /** Returns the outcomes of the lines that were restored or refused. The caller appends the others. */
  async restore(batch: readonly NumberedAppend[]): Promise<Fates> {
    const fates: Fates = new Map();
    const stored = batch.filter((append) => append.stored !== undefined);
    if (stored.length === 0) return fates;
    const outcomes = this.#isUnderstood ? await this.#writes.restore(stored) : [];
    for (const [at, append] of stored.entries()) {
      const outcome = outcomes[at];
      // A plain append cannot replace the restore of a value, or of the first event of a truncated stream.
      const { values, events } = append.stored!;
      const needsRestore =
        values !== undefined || events.some(({ stateBefore }) => stateBefore !== undefined);
      if (outcome === undefined || (isTooNew(outcome) && !needsRestore)) this.#isUnderstood = false;
      else fates.set(append, fateOf(outcome));
    }
    return fates;
  }
}

/** The cluster cannot restore histories at all, because `ringfold upgrade` has not been run yet. */
function isTooNew(outcome: RestoreOutcome): boolean {
  return (
    outcome instanceof RingfoldError &&
    Number(outcome.details.neededFeatureLevel) === FEATURE_LEVELS.restoredHistories
  );
}

function fateOf(outcome: RestoreOutcome): Fate {
  if (outcome instanceof RingfoldError) return outcome;
  if (outcome.removedEvents + outcome.removedValues > 0) return 'removed';
  return outcome.repeatedEvents + outcome.repeatedValues > 0 ? 'repeated' : 'written';
}
