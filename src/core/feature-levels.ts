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
  /** A subscription fails at events that retention has dropped, and a cursor records which gaps it has accepted. */
  wholeSubscriptions: 13,
  /** A subscription can ask for the aggregate `*`, so SQL loads the aggregates that the model lacks. */
  anyAggregate: 13,
  /** The cluster records its model and refuses a node with a wrong one. Segments follow the model's code. */
  recordedModel: 13,
  /** A consent that is restated after a link keeps its date, and has its time for the person in `mergedAtMs`. */
  consentOrder: 13,
  /** The built-in indexes of the state are built again, now that a time in the future counts as of its recording. */
  countedTimes: 13,
  /** A unique index refuses a taken key. Below this level it only reports duplicates. */
  uniqueKeys: 13,
  /** An operator's append can skip the rules and the unique indexes. */
  skippedRules: 13,
  /** Nodes get even shares of the replicas, and the hosts inside a zone count. Replicas move at the upgrade. */
  evenReplicas: 13,
} as const;

/** The level of the previous release, and the lowest at which a node runs. An older store is raised to it at the start. */
export const PREVIOUS_LEVEL = FEATURE_LEVEL - 1;

/**
 * The error of a node that has found a running node below the previous level, and does not start.
 * @param featureLevel undefined if that node could not be asked, because it does not encrypt its links
 */
export function olderNodeRuns(address: string, featureLevel?: number): RingfoldError {
  const found =
    featureLevel === undefined ? 'that does not encrypt its links' : `at feature level ${featureLevel}`;
  return new RingfoldError(
    'INVALID_CONFIGURATION',
    `the node at ${address} runs an older release ${found}, and this release can only run ` +
      `beside nodes at level ${PREVIOUS_LEVEL}. The cluster is unchanged, so you can start this node with the older ` +
      `release again. If that release has level ${PREVIOUS_LEVEL}, run its \`ringfold upgrade\` first. Otherwise ` +
      'make a backup with it, stop all nodes, and then start them with this one',
    { details: { address, ...(featureLevel !== undefined && { featureLevel }) } },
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
