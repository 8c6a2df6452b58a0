import type { AdminClient } from '../../../client/admin-types.js';
import { CLUSTER_LIMITS } from '../../../core/cluster/commands.js';
import { RingfoldError } from '../../../core/errors.js';
import { sizeText } from '../../../lib/numbers/byte-size.js';
import { counted, printable } from '../../../lib/text/printable.js';
import { shorten } from '../../../lib/text/shorten.js';
import { startProgress } from '../../terminal/progress.js';
import type { Session } from '../../terminal/session.js';
import type { ByteRate } from '../bandwidth-limit.js';
import { absolute } from '../files/files.js';
import type { Backup } from '../format/manifest.js';
import { recordRemovals } from '../removals/removal-logs.js';
import { Lineage } from '../repository/cluster-lineage.js';
import { repositoryOf, sinceOf } from '../repository/repository.js';
import { contentsOf } from '../verify/verify-backup.js';
import { DirectoryTarget, PipeTarget } from './backup-target.js';
import { takeBackup } from './take-backup.js';

/** A character has at most four bytes, so this fits `backupLocationBytesMax`. */
const LOCATION_LENGTH_MAX = 1000;

export interface BackUpOptions {
  session: Session;
  admin: AdminClient;
  /** Or `-` for stdout. */
  directory: string;
  /** The backup to continue. Undefined for a full backup. */
  base: Backup | undefined;
  rate: ByteRate;
  /** The parent directory was named as a repository. */
  isInRepository?: boolean;
}

/** Takes one backup and reports it. A failed backup leaves nothing behind. */
export async function backUpOnce(options: BackUpOptions): Promise<Backup> {
  try {
    return await attempt(options);
  } catch (thrown) {
    const { message, details } = RingfoldError.from(thrown);
    if (details.needsFullBackup === undefined) throw thrown;
    await options.session.notes.line(`${printable(message)}, so this backup is a full one`);
    return await attempt({ ...options, base: undefined });
  }
}

async function attempt(options: BackUpOptions): Promise<Backup> {
  const { session, admin, directory, base, rate, isInRepository = false } = options;
  const { terminal, settings, callOptions } = session;
  const isPipe = directory === '-';
  const target = isPipe
    ? new PipeTarget(terminal.stdout, terminal.outputFailed)
    : await DirectoryTarget.create(directory, { signal: session.stopped, base });
  const progress = startProgress(session, 'backup', 100);
  const startMs = performance.now();
  try {
    const manifest = await takeBackup({
      admin,
      target,
      rate,
      callOptions,
      since: base && { base, reference: sinceOf(base, directory) },
      onProgress: (share, events) => progress.update(100 * share, counted(events, 'event')),
      onNote: (text) => session.notes.line(text),
    });
    progress.stop();
    const backup = { directory, manifest };
    const { events, values, removals, sizeBytes } = contentsOf(backup);
    const durationMs = Math.round(performance.now() - startMs);
    const text = settings.json
      ? JSON.stringify({ directory, id: manifest.id, events, values, removals, sizeBytes, durationMs })
      : `${counted(events, 'event')} and ${counted(values, 'value')} backed up to ${isPipe ? 'stdout' : directory} ` +
        `(${sizeText(sizeBytes)}, ${(durationMs / 1000).toFixed(1)} s)`;
    const onWarning = (message: string) => session.notes.line(message);
    if (!isPipe) await recordRemovals(backup, { isInRepository, signal: session.stopped, onWarning });
    await recordBackup(session, admin, backup);
    await (isPipe ? session.notes : session.out).line(text);
    return backup;
  } catch (thrown) {
    // Other commands exit quietly when their reader has ended, but a partial backup is useless.
    const cause: NodeJS.ErrnoException | undefined = terminal.outputFailed.reason;
    if (!isPipe || cause?.code !== 'EPIPE') throw thrown;
    const message =
      'the program that reads the backup ended early, so the backup is incomplete. Check that program';
    throw new RingfoldError('STORAGE_FAILED', message, { cause, details: { backup: '-' } });
  } finally {
    progress.stop();
    await target.discard();
  }
}

/** Records a durable backup in the cluster. A failure is only a warning, because the backup is still good. */
async function recordBackup(
  session: Session,
  admin: AdminClient,
  { directory, manifest }: Backup,
): Promise<void> {
  const backup = {
    id: manifest.id,
    location: directory === '-' ? 'stdout' : shorten(absolute(directory), LOCATION_LENGTH_MAX),
    takenAtMs: Math.min(...manifest.parts.map(({ takenAt }) => Date.parse(takenAt))),
  };
  try {
    const otherClusterIds = directory === '-' ? [] : await otherClustersBeside({ directory, manifest });
    await admin.recordBackup({
      ...session.callOptions,
      clusterId: manifest.clusterId,
      backup: { ...backup, ...(otherClusterIds.length > 0 && { otherClusterIds }) },
    });
  } catch (thrown) {
    await session.notes.prose(
      'warning: the backup is complete, but the cluster could not record it, so `ringfold status` may not ' +
        `show it: ${printable(RingfoldError.from(thrown).message)}`,
    );
  }
}

/** Returns the origins and copies of a backup's cluster that have backups beside it, unless it is their successor. */
async function otherClustersBeside(backup: Backup): Promise<string[]> {
  const repository = await repositoryOf(backup);
  if (repository instanceof RingfoldError) return [];
  const { clusterId: ownId, recoveredFromIds = [] } = backup.manifest;
  const lineage = await Lineage.read(repository);
  return [...new Set(repository.backups.map(({ manifest }) => manifest.clusterId))]
    .filter(
      (id) => (lineage.areRelated(ownId, id) || recoveredFromIds.includes(id)) && !lineage.owns(ownId, id),
    )
    .slice(-CLUSTER_LIMITS.backupOtherClustersMax);
}
