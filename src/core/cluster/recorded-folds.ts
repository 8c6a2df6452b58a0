/**
 * The cluster record keeps the folds with which each state version was first run. A fingerprint is never replaced. See
 * docs/internals/decisions/0088-fold-fingerprints.md.
 */
import type { FoldFingerprints } from '../model/aggregate.js';
import { addedEvents } from '../model/fold-fingerprints.js';

/** @limit model State versions of earlier models whose folds the cluster remembers. It forgets the oldest, and takes that version for a new one if it returns. */
export const EARLIER_FOLDS_MAX = 32;

export interface RecordedFolds extends FoldFingerprints {
  readonly aggregate: string;
  readonly stateVersion: number;
}

export function sameVersionIn(
  all: readonly RecordedFolds[],
  { aggregate, stateVersion }: RecordedFolds,
): RecordedFolds | undefined {
  return all.find((one) => one.aggregate === aggregate && one.stateVersion === stateVersion);
}

/** Whether a model has a state version or an event that is not recorded. */
export function hasNewFolds(recorded: readonly RecordedFolds[], model: readonly RecordedFolds[]): boolean {
  return model.some((folds) => {
    const known = sameVersionIn(recorded, folds);
    return known === undefined || addedEvents(known, folds).length > 0;
  });
}

/** Adds a model's new state versions and events. */
export function withNewFolds(
  recorded: readonly RecordedFolds[],
  model: readonly RecordedFolds[],
): RecordedFolds[] {
  const earlier = recorded.filter((folds) => sameVersionIn(model, folds) === undefined);
  const current = model.map((folds) => {
    const known = sameVersionIn(recorded, folds);
    return known ? { ...known, events: [...known.events, ...addedEvents(known, folds)] } : folds;
  });
  return [...earlier.slice(-EARLIER_FOLDS_MAX), ...current];
}
