import { RingfoldError } from '../errors.js';
import type { Aggregate } from './aggregate.js';

/**
 * Converts a state to the current version when it cannot be folded again because its events were not retained.
 * @throws MODEL_OUTDATED when the aggregate cannot convert it, FOLD_FAILED when the conversion fails
 */
export function newestState(aggregate: Aggregate, state: unknown, fromVersion: number): unknown {
  const { type, stateVersion, upgradeState } = aggregate;
  if (fromVersion === stateVersion) return state;
  if (fromVersion < stateVersion && upgradeState !== undefined) return upgradeState(state, fromVersion);
  const advice = fromVersion > stateVersion ? 'use the newer model' : "add 'upgradeState' to the model";
  throw new RingfoldError(
    'MODEL_OUTDATED',
    `the first events of this '${type}' were not retained; the state that they led to has stateVersion ${fromVersion}, ` +
      `and the model has ${stateVersion}: ${advice}`,
    { details: { aggregate: type, stateVersion: fromVersion } },
  );
}
