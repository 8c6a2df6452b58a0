/**
 * Takes a backup from a running cluster. The nodes hold a snapshot of each partition open (`cluster-snapshot.ts`),
 * while the parts are read one at a time and written to a directory or a pipe (`backup-target.ts`).
 *
 * A part that breaks off is dropped, and it and the remaining parts are read from new snapshots. If the cluster has
 * consumers or a unique index, the backup starts over instead. The manifest comes last, so a failure leaves nothing
 * that looks like a backup. `scheduled-backups.ts` repeats this on a schedule.
 */

import { randomUUID } from 'node:crypto';
import { refuseOldCluster } from '../../../client/old-cluster.js';
import { RingfoldError } from '../../../core/errors.js';
import { printable } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import { type Backup, type Manifest, ROW_FORMAT } from '../format/manifest.js';
import { type BackupRun, takeRows } from './take-rows.js';

export interface BackupOptions extends Omit<BackupRun, 'id' | 'clusterId' | 'base'> {
  /** The backup to continue, and how it is found again. */
  since?: { base: Backup; reference: NonNullable<Manifest['since']> };
}

/** @throws INVALID_CONFIGURATION if the cluster is too old */
export async function takeBackup({ since, ...options }: BackupOptions): Promise<Manifest> {
  const { admin, target, callOptions, onNote } = options;
  const startedAt = momentText(Date.now());
  const id = randomUUID();
  const { clusterId, featureLevel } = await admin.listMembers(callOptions);
  refuseOldCluster(featureLevel);
  if (since !== undefined && since.base.manifest.clusterId !== clusterId) throw ofAnotherCluster(since.base);
  const continued = since?.base.manifest.format === ROW_FORMAT ? since : undefined;
  if (since !== undefined && continued === undefined) {
    const { directory, manifest } = since.base;
    await onNote(
      `${printable(directory)} is of format ${manifest.format}, and the cluster now gives format ${ROW_FORMAT}, ` +
        'so this backup is a full one',
    );
  }
  const contents = await takeRows({ ...options, id, clusterId, base: continued?.base });
  const manifest: Manifest = {
    format: ROW_FORMAT,
    id,
    clusterId,
    startedAt,
    finishedAt: momentText(Date.now()),
    ...(continued !== undefined && { since: continued.reference }),
    ...contents,
  };
  await target.finish(manifest);
  return manifest;
}

function ofAnotherCluster({ directory }: Backup): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${directory} is a backup of another cluster, so it cannot be continued; make a full backup, without --since`,
    { details: { cannotContinue: true } },
  );
}
