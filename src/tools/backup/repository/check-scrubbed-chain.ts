/** A scrub for another cluster can erase rows from a base that an incremental backup relies on. See ADR 50. */
import { RingfoldError } from '../../../core/errors.js';
import { parentOf } from '../files/files.js';
import { type Backup, isScrubbed, ROW_FORMAT } from '../format/manifest.js';
import { addsUp } from '../verify/verify-backup.js';
import type { Lineage } from './cluster-lineage.js';
import { momentOf } from './repository.js';
import { readSuccession } from './succession-file.js';

/**
 * A successor may scrub the backups that it has taken over at any time, so their cluster must not continue them.
 * @throws INVALID_ARGUMENT with `details.needsFullBackup`
 */
export async function checkNotTakenOver(chain: readonly Backup[]): Promise<void> {
  for (const repository of new Set(chain.map(({ directory }) => parentOf(directory)))) {
    const oldest = chain.find(({ directory }) => parentOf(directory) === repository)!;
    const succession = await readSuccession(repository, oldest.manifest.clusterId).catch((thrown) => {
      // Ignore an unreadable succession file. The user may have rights only for the backups, and a damaged file does
      // not allow a successor to scrub.
      const { code } = RingfoldError.from(thrown);
      if (!['PERMISSION_DENIED', 'INVALID_ARGUMENT', 'STORAGE_DAMAGED'].includes(code)) throw thrown;
    });
    if (succession !== undefined && momentOf(oldest) <= succession.backedUpAtMs)
      throw needsFullBackup(
        `cluster ${succession.successorId} was declared the successor of this one, and may have scrubbed ${oldest.directory}`,
      );
  }
}

/**
 * Checks a new backup against its chain. This reads the whole chain, but only if a scrub has rewritten part of it.
 * @throws INVALID_ARGUMENT with `details.needsFullBackup`
 */
export async function checkFits(
  chain: readonly Backup[],
  backup: Backup,
  signal: AbortSignal,
): Promise<void> {
  const scrubbed = chain.find(isScrubbed);
  if (scrubbed === undefined || backup.manifest.format !== ROW_FORMAT) return;
  const fits = await addsUp([...chain, backup], signal).catch((thrown) => {
    const { code } = RingfoldError.from(thrown);
    if (code !== 'STORAGE_DAMAGED' && code !== 'DATA_DIRECTORY_IN_USE') throw thrown;
    throw needsFullBackup(`the chain of ${scrubbed.directory} is damaged, or is being scrubbed`);
  });
  if (!fits)
    throw needsFullBackup(`a scrub has erased data from ${scrubbed.directory} that this cluster still has`);
}

/**
 * Checks that no scrub has erased rows that the chain's last backup needs. Earlier releases let a restored copy scrub
 * its origin's backups, and then continued these without `checkFits`. This reads a chain only if that may have happened
 * to it.
 * @throws STORAGE_DAMAGED
 */
export async function checkOlderFit(
  chain: readonly Backup[],
  lineage: Lineage,
  signal: AbortSignal,
): Promise<void> {
  const last = chain.at(-1)!;
  const { format, since, clusterId } = last.manifest;
  const scrubbed = chain.slice(0, -1).find(isScrubbed);
  if (scrubbed === undefined || format !== ROW_FORMAT || since?.isChecked) return;
  if (momentOf(last) < lineage.firstCopiedAtMs(clusterId) || (await addsUp(chain, signal))) return;
  throw new RingfoldError(
    'STORAGE_DAMAGED',
    `${last.directory} needs data that a scrub has erased from ${scrubbed.directory}`,
  );
}

function needsFullBackup(reason: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', reason, { details: { needsFullBackup: true } });
}
