/**
 * A cluster's feature level says what its nodes may write and send. `ringfold upgrade` raises it once all members know
 * the next one. A release knows its own level and the previous one (docs/internals/decisions/0098-two-feature-levels.md).
 */
import { RingfoldError } from './errors.js';

/** The highest level that this software knows. New clusters and their data directories start at it. */
export const FEATURE_LEVEL = 13;

/**
 * What this release's level brings, by name. Write each level as a number. Then the next release cannot move a flag along
 * by mistake, and a test tells it which flags to delete.
 */
export const FEATURE_LEVELS = {
  /** With a cluster key, nodes neither open nor accept a plain link. */
  encryptedLinks: 12,
  /** Two nodes are two voters, and a node without a zone is in the zone of its host. */
  twoDisks: 12,
  /** A restore adds the backup's accounts to the cluster's own. */
  addedAccounts: 12,
  /** A removal records what projections have counted, and restored events keep their times and their origins. */
  returningEvents: 12,
  /** An index marks the customers that it has left out, with a key that no search returns. */
  leftOutKeys: 12,
  /** The checkpoint of shared totals records the range with which it began. */
  totalPools: 12,
  /** An email address is claimed, restricted and indexed in its normal form alone. */
  normalEmails: 12,
  /** The keys of `order`, `payment`, `$numbers` and `$source-orders` are stored with their events, in a row each. */
  keyRows: 12,
  /** The keys of an index can carry amounts, and every index answers with totals. */
  indexTotals: 12,
  /** A rule can read the customer's other aggregates, and the entry of a `write` has guards. */
  ruleReads: 12,
  /** A lookup can leave out the events that occurred after a time. */
  businessTime: 12,
  /** A timer can be set for a date. */
  timerDates: 12,
  /** A consumer's events name their cause, and a timer keeps it. */
  eventCauses: 12,
} as const;

/** The level of the previous release, and the lowest at which a node runs. An older store is raised to it at the start. */
export const PREVIOUS_LEVEL = FEATURE_LEVEL - 1;

/** The error of a node that has found a running node below the previous level, and does not start. */
export function olderNodeRuns(address: string, featureLevel: number): RingfoldError {
  return new RingfoldError(
    'INVALID_CONFIGURATION',
    `the node at ${address} runs an older release at feature level ${featureLevel}, and this release can only run ` +
      `beside nodes at level ${PREVIOUS_LEVEL}. The cluster is unchanged, so you can start this node with the older ` +
      'release again. To upgrade, make a backup with that release, stop all nodes, and then start them with this one',
    { details: { address, featureLevel } },
  );
}

/** What a node logs when it raises a store. */
export function raiseNotice(featureLevel: number): string {
  return `raising the store from feature level ${featureLevel} to ${PREVIOUS_LEVEL}; releases below that level can no longer open it`;
}

/**
 * @param what the cluster cannot do
 * @throws INVALID_ARGUMENT below the needed level
 */
export function checkFeatureLevel(level: number, needed: number, what: string): void {
  if (level >= needed) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `this cluster cannot ${what} yet: run \`ringfold upgrade\` once all its nodes have the new software`,
    { details: { featureLevel: level, neededFeatureLevel: needed } },
  );
}
