import { RingfoldError } from '../../../core/errors.js';
import { Lineage } from './cluster-lineage.js';
import type { Repository } from './repository.js';
import { readSuccession, successionFile, writeSuccession } from './succession-file.js';

/** `backup list` shows this much of a cluster's id. */
const ID_LENGTH_MIN = 8;

/**
 * Records that a cluster has replaced another one. The caller holds the lock of the repository.
 * @param name the id of the replaced cluster, or its beginning
 * @returns the id of the replaced cluster, or undefined if the succession was declared before
 * @throws INVALID_ARGUMENT for an unknown cluster, or if another cluster owns its backups
 */
export async function declareSuccessor(
  repository: Repository,
  successorId: string,
  name: string,
): Promise<string | undefined> {
  const { location } = repository;
  const lineage = await Lineage.read(repository);
  const others = lineage.clusterIds.filter((id) => id !== successorId);
  const matches = others.filter((id) => id === name || (name.length >= ID_LENGTH_MIN && id.startsWith(name)));
  if (matches.length !== 1)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `--successor-of ${name} names no other cluster in ${location}. Use an id that \`ringfold backup list\` shows`,
    );
  const clusterId = matches[0]!;
  if (lineage.owns(successorId, clusterId)) return undefined;
  const contested = (rivalId: string, explanation: string) =>
    new RingfoldError(
      'INVALID_ARGUMENT',
      `two clusters claim the backups of cluster ${clusterId} in ${location}: ${explanation}`,
      { details: { claimedBy: rivalId } },
    );
  const rivalId = lineage.declaredSuccessorsOf(clusterId).at(-1);
  if (rivalId !== undefined)
    throw contested(
      rivalId,
      `its successor is ${rivalId}. Leave out --successor-of, or name that cluster if this one has replaced it too`,
    );
  // Refuse a second declaration. Otherwise a forgotten option in a cron job would keep taking over a running cluster's
  // backups.
  if ((await readSuccession(location, clusterId)) !== undefined)
    throw contested(
      clusterId,
      'it has made a backup since its successor was declared. Leave out --successor-of, or stop that cluster for ' +
        `good and delete ${successionFile(location, clusterId)}`,
    );
  await writeSuccession(location, clusterId, { successorId, backedUpAtMs: lineage.backedUpAtMs(clusterId) });
  return clusterId;
}
