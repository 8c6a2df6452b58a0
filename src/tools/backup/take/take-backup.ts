/**
 * Takes a backup from a running cluster. The nodes hold a snapshot of each partition open (`cluster-snapshot.ts`),
 * while the parts are read one at a time and written to a directory or a pipe (`backup-target.ts`).
 *
 * A part that breaks off is dropped, and it and the remaining parts are read from new snapshots. If the cluster has
 * consumers, a backup of format 2 starts over instead. The manifest comes last, so a failure leaves nothing that looks
 * like a backup. `scheduled-backups.ts` repeats this on a schedule.
 */

import { randomUUID } from 'node:crypto';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import { printable } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import { type Backup, HISTORY_FORMAT, type Manifest, ROW_FORMAT } from '../format/manifest.js';
import type { BackupRun } from './backup-run.js';
import { takeHistories } from './take-histories.js';
import { takeRows } from './take-rows.js';

export interface BackupOptions extends Omit<BackupRun, 'id' | 'clusterId' | 'base'> {
  /** The backup to continue, and how it is found again. */
  since?: { base: Backup; reference: NonNullable<Manifest['since']> };
}

const HISTORY_FORMAT_NOTE =
  'this backup lacks accounts, consumers, the append ids of value writes, and totals and index keys of events that are ' +
  'gone. To include them, update all nodes and run `ringfold upgrade`';

/** Takes a backup in the newest format that the cluster can give. */
export async function takeBackup({ since, ...options }: BackupOptions): Promise<Manifest> {
  const { admin, target, callOptions, onNote } = options;
  const startedAt = momentText(Date.now());
  const id = randomUUID();
  const { clusterId, featureLevel } = await admin.listMembers(callOptions);
  const format = featureLevel >= FEATURE_LEVELS.rowBackups ? ROW_FORMAT : HISTORY_FORMAT;
  if (since !== undefined && since.base.manifest.clusterId !== clusterId) throw ofAnotherCluster(since.base);
  const continued = since?.base.manifest.format === format ? since : undefined;
  if (since !== undefined && continued === undefined) {
    const { directory, manifest } = since.base;
    await onNote(
      `${printable(directory)} is of format ${manifest.format}, and the cluster now gives format ${format}, ` +
        'so this backup is a full one',
    );
  }
  const run = { ...options, id, clusterId, base: continued?.base };
  const contents = format === ROW_FORMAT ? await takeRows(run) : { parts: await takeHistories(run) };
  const manifest: Manifest = {
    format,
    id,
    clusterId,
    startedAt,
    finishedAt: momentText(Date.now()),
    ...(continued !== undefined && { since: continued.reference }),
    ...contents,
  };
  await target.finish(manifest);
  if (format === HISTORY_FORMAT) await onNote(HISTORY_FORMAT_NOTE);
  return manifest;
}

function ofAnotherCluster({ directory }: Backup): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${directory} is a backup of another cluster, so it cannot be continued; make a full backup, without --since`,
    { details: { cannotContinue: true } },
  );
}
