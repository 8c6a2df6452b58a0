/**
 * The cluster record keeps the folds with which each state version has been run. A stored state is reused while its
 * `stateVersion` matches, so an author who changes a fold and forgets that number gets different states for equal
 * histories.
 *
 * A difference only warns, and invalidates no state. Source text also changes with a renamed variable or a compiler,
 * and misses a change in a called function. For the same reason it is no part of the fingerprints of models and views.
 *
 * The record suits this because both engines have it, and moves and splits do not touch it. A reserved stream would
 * make a new cluster look used, which refuses a restore. A fingerprint in each stored state would show a change only
 * when that state is read. `recover` and backups keep the fingerprints, but exports and the restore of one customer do
 * not. A fold without a recorded fingerprint is accepted without a warning.
 */
import type { FoldFingerprints } from '../model/aggregate.js';
import { addedEvents, changedEvents } from '../model/fold-fingerprints.js';

/**
 * State versions of earlier models whose folds the cluster remembers. Past this limit, it forgets the oldest, and
 * takes that version for a new one if it returns.
 */
export const EARLIER_FOLDS_MAX = 32;

/** Stands for a part that has been run with several fingerprints. It matches no model, because states of each remain. */
const MIXED = 'mixed';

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

/** Whether a model has a state version, an event or a change that is not recorded. */
export function hasNewFolds(recorded: readonly RecordedFolds[], model: readonly RecordedFolds[]): boolean {
  return model.some((folds) => {
    const known = sameVersionIn(recorded, folds);
    return known === undefined || JSON.stringify(merged(known, folds)) !== JSON.stringify(known);
  });
}

/** Adds a model's new state versions and events, and marks what it has changed. */
export function withNewFolds(
  recorded: readonly RecordedFolds[],
  model: readonly RecordedFolds[],
): RecordedFolds[] {
  const earlier = recorded.filter((folds) => sameVersionIn(model, folds) === undefined);
  const current = model.map((folds) => {
    const known = sameVersionIn(recorded, folds);
    return known ? merged(known, folds) : folds;
  });
  return [...earlier.slice(-EARLIER_FOLDS_MAX), ...current];
}

function merged(known: RecordedFolds, folds: RecordedFolds): RecordedFolds {
  const events = new Map([...known.events, ...addedEvents(known, folds)].map((event) => [event.type, event]));
  for (const type of changedEvents(known, folds)) events.set(type, { type, fingerprint: MIXED });
  const initial = known.initial === folds.initial ? known.initial : MIXED;
  return { ...known, initial, events: [...events.values()] };
}
