import { expect, it } from 'vitest';
import {
  EARLIER_FOLDS_MAX,
  type RecordedFolds,
  withNewFolds,
} from '../../../src/core/cluster/recorded-folds.js';

it('forgets the oldest state version, but none that the model still has', () => {
  const folds = (aggregate: string, stateVersion: number, initial = '') => ({
    aggregate,
    stateVersion,
    initial,
    events: [],
  });
  let recorded: RecordedFolds[] = [];
  for (let version = 1; version <= EARLIER_FOLDS_MAX + 2; version++)
    recorded = withNewFolds(recorded, [folds('cart', 1, `edit ${version}`), folds('wallet', version)]);
  expect(recorded[0]).toEqual(folds('wallet', 2));
  expect(recorded).toContainEqual(folds('cart', 1, 'mixed'));
});
