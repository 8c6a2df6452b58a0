import { RingfoldError } from '../core/errors.js';
import { PREVIOUS_LEVEL } from '../core/feature-levels.js';

/**
 * Returns the error for a cluster that is too old for this client, or undefined. Its nodes would ignore the fields that
 * they do not know, and report success.
 */
export function oldClusterError(featureLevel: number): RingfoldError | undefined {
  if (featureLevel >= PREVIOUS_LEVEL) return undefined;
  const message =
    `the cluster uses ${featureLevel > 0 ? `feature level ${featureLevel}` : 'an early feature level'}, and this version of Ringfold needs at least ${PREVIOUS_LEVEL}. ` +
    "Use the command or client of the cluster's version. To upgrade, make a backup with that command, " +
    'stop all nodes, and start them with this version';
  const details = { featureLevel, neededFeatureLevel: PREVIOUS_LEVEL };
  return new RingfoldError('INVALID_CONFIGURATION', message, { details });
}

/** Returns the error for a node that has missed the upgrade of its cluster. */
export function oldNodeError(featureLevel: number): RingfoldError {
  const message = `a node is still at feature level ${featureLevel}, unlike the rest of its cluster. Start it with the version that the other nodes run`;
  return new RingfoldError('UNAVAILABLE', message, { details: { featureLevel, neverSent: true } });
}

/** @throws INVALID_CONFIGURATION if the cluster is too old for this client */
export function refuseOldCluster(featureLevel: number): void {
  const error = oldClusterError(featureLevel);
  if (error !== undefined) throw error;
}
