import type { RingfoldError } from '../../../core/errors.js';
import type { Fate } from '../append-fate.js';
import type { NumberedAppend } from '../imported-append.js';

export type CountedFate = Exclude<Fate, RingfoldError> | 'repeatInFile';

/** Counts events by their outcome, such as written or repeated. */
export class FateCounts {
  /** Appends whose values were converted to fit the model. */
  mendedCount = 0;
  firstMended: NumberedAppend | undefined;
  readonly #counts = new Map<CountedFate, number>();

  add(fate: Exclude<Fate, RingfoldError>, append: NumberedAppend, eventCount: number): void {
    const counted = fate === 'repeated' && append.isRepeatInFile ? 'repeatInFile' : fate;
    this.#counts.set(counted, this.of(counted) + eventCount);
    if (append.repair === undefined) return;
    this.firstMended ??= append;
    this.mendedCount++;
  }

  of(fate: CountedFate): number {
    return this.#counts.get(fate) ?? 0;
  }
}
