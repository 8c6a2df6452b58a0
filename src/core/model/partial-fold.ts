import { RingfoldError } from '../errors.js';
import { LIMITS } from '../limits.js';
import type { Aggregate, FoldedEvent } from './aggregate.js';
import { type ValuePath, valueAt } from './json-value.js';

/** Work that can be paused: the caller decides after each step when to continue. */
export type Steps<Result> = Generator<void, Result, void>;

/** Folds between two steps. One fold takes from a fraction of a microsecond to a millisecond. */
const FOLDS_PER_STEP = 8;

/** Folds subsets of one history, each from the initial state, and reads one value of the result. */
export class PartialFold {
  readonly initialValue: unknown;
  readonly events: readonly FoldedEvent[];
  private readonly aggregate: Aggregate;
  private readonly path: ValuePath;
  /** Events folded so far, in all folds together. */
  foldCount = 0;

  constructor(aggregate: Aggregate, events: readonly FoldedEvent[], path: ValuePath) {
    this.aggregate = aggregate;
    this.events = events;
    this.path = path;
    this.initialValue = valueAt(aggregate.initial, path);
  }

  /**
   * Returns the value after folding only the events at these positions.
   * @param watch called with the value after each event
   * @throws any error of the model; REQUEST_TOO_LARGE when the folds of all calls exceed the limit
   */
  *valueOf(places: Iterable<number>, watch?: (value: unknown, place: number) => void): Steps<unknown> {
    let state = this.aggregate.initial;
    for (const place of places) {
      state = this.aggregate.fold(state, this.events[place]!);
      watch?.(valueAt(state, this.path), place);
      if (++this.foldCount % FOLDS_PER_STEP === 0) yield;
      if (this.foldCount > LIMITS.explanationFoldsMax) throw this.tooMuchWork();
    }
    return valueAt(state, this.path);
  }

  /** Like `valueOf`, but returns undefined if the model cannot fold these events without the others. */
  *valueIfFolded(places: Iterable<number>): Steps<{ value: unknown } | undefined> {
    try {
      return { value: yield* this.valueOf(places) };
    } catch (thrown) {
      if (thrown instanceof RingfoldError && thrown.code === 'FOLD_FAILED') return undefined;
      throw thrown;
    }
  }

  private tooMuchWork(): RingfoldError {
    const { explanationFoldsMax } = LIMITS;
    return new RingfoldError(
      'REQUEST_TOO_LARGE',
      `the value depends on its ${this.events.length} events in a way that takes more than ` +
        `${explanationFoldsMax} folds to find out: ask for a smaller part of the state, or at an earlier revision`,
      { details: { explanationFoldsMax } },
    );
  }
}
