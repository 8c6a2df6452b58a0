import type { AdminClient } from '../../../client/admin-types.js';
import type { CallOptions } from '../../../client/types.js';
import type { BackupMoment, OpenPart } from '../../../core/backup-admin.js';
import { recentMarks } from '../../../core/cluster/restore-origins.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import type { KeyRange } from '../../../core/key-range.js';
import { printable } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import type { ByteRate } from '../bandwidth-limit.js';
import { type Backup, type BackupPart, type Manifest, ROW_FORMAT } from '../format/manifest.js';
import { PartWriter } from '../format/part-writer.js';
import { beforeNextAttempt } from '../pause.js';
import type { BackupTarget } from './backup-target.js';
import { ClusterSnapshot } from './cluster-snapshot.js';

export interface BackupRun {
  readonly id: string;
  /** The id of the cluster that answered when the backup began. */
  readonly clusterId: string;
  /** Only what is new since this backup is taken. */
  readonly base: Backup | undefined;
  readonly admin: AdminClient;
  readonly target: BackupTarget;
  readonly rate: ByteRate;
  readonly callOptions: CallOptions;
  /** @param share the fraction of the customers that are done, from 0 to 1 */
  readonly onProgress: (share: number, events: number) => void;
  readonly onNote: (text: string) => Promise<void>;
}

/**
 * Attempts to back up a partition. Past this limit, the backup fails. If the cluster has consumers or a unique
 * index, each attempt repeats the whole backup.
 */
const ATTEMPTS_MAX = 5;

type RowContents = Pick<
  Manifest,
  'foundedPartitionCount' | 'model' | 'accounts' | 'origins' | 'recoveredFromIds' | 'recordedModel' | 'parts'
>;

/**
 * Writes the parts of a backup. When a part breaks off, the remaining parts are read from a new snapshot, unless all
 * parts must be of one moment.
 */
export async function takeRows(run: BackupRun): Promise<RowContents> {
  const { admin, clusterId, callOptions } = run;
  const parts: BackupPart[] = [];
  let needsOneMoment = false;
  for (let failures = 0; ;) {
    let moment: ClusterSnapshot | undefined;
    try {
      const fromHash = parts.at(-1)?.end ?? 0;
      moment = await ClusterSnapshot.open(admin.backups, { clusterId, fromHash }, callOptions);
      const { description } = moment;
      needsOneMoment ||= spansPartitions(description);
      if (description.parts[0]?.start !== fromHash || (needsOneMoment && fromHash > 0)) {
        parts.length = 0;
        throw new RingfoldError('UNAVAILABLE', 'the cluster has changed since the backup began');
      }
      for (const part of description.parts) {
        parts.push(await takePart(run, moment, part, parts));
        if (!needsOneMoment) failures = 0;
      }
      return contentsOf(description, parts);
    } catch (thrown) {
      await moment?.close();
      moment = undefined;
      await prepareNextAttempt(run, thrown, ++failures);
      if (needsOneMoment && parts.splice(0).length > 0)
        await run.onNote(`the backup begins anew: ${printable(RingfoldError.from(thrown).message)}`);
    } finally {
      await moment?.close();
    }
  }
}

/** A consumer's write or a unique key may move from one partition to another, and be in both parts or in neither. */
function spansPartitions({ parts, recordedModel }: BackupMoment): boolean {
  // During a rollout, a member checks a new index before the cluster has recorded it.
  const guards = [recordedModel, ...(recordedModel?.members ?? [])].flatMap((one) => one?.guards ?? []);
  return parts.some((part) => part.hasConsumers) || guards.some((guard) => guard.startsWith('unique/'));
}

function contentsOf(moment: BackupMoment, parts: BackupPart[]): RowContents {
  const { foundedPartitionCount, model, accounts, origins, recoveredFromIds, recordedModel } = moment;
  const withRecentMarks = (part: BackupPart) => ({
    ...part,
    marks: recentMarks(part.marks ?? [], parts.length),
  });
  return {
    foundedPartitionCount,
    model,
    accounts,
    origins,
    ...(recoveredFromIds.length > 0 && { recoveredFromIds }),
    ...(recordedModel && { recordedModel }),
    parts: parts.map(withRecentMarks),
  };
}

async function takePart(
  run: BackupRun,
  moment: ClusterSnapshot,
  part: OpenPart,
  before: readonly BackupPart[],
): Promise<BackupPart> {
  const { id, target, rate, callOptions, onProgress } = run;
  const eventsBefore = before.reduce((sum, { events }) => sum + events, 0);
  const earlier = earlierPart(run, part);
  const since = earlier && { index: earlier.index, mark: earlier.mark };
  const writer = await PartWriter.begin(target, { format: ROW_FORMAT, id }, part);
  const summary = await moment.read(part, since, async (item) => {
    const bytes = item.kind === 'rows' ? item.rows : item.record;
    await moment.keepDuring(rate.take(bytes.length, callOptions.signal));
    if (item.kind === 'keepers') return await writer.addCheckpoints(bytes);
    await writer.add({ ...item, bytes });
    onProgress((item.lastHash + 1) / HASH_SPACE_SIZE, eventsBefore + writer.counts.events);
  });
  const { marks, restoredAtIndex, indexBase, versionsUntil, digests, firstEventAtMs } = summary;
  const keepersOffset = await writer.endCustomers();
  return {
    ...(await writer.finish(part.partition, since)),
    keepersOffset,
    restoredAtIndex,
    indexBase,
    versionsUntil,
    digests,
    marks,
    ...(firstEventAtMs !== undefined && { firstEventAt: momentText(firstEventAtMs) }),
  };
}

/** Drops the part that broke off and waits. @throws the error, unless another attempt may succeed */
async function prepareNextAttempt(run: BackupRun, thrown: unknown, failures: number): Promise<void> {
  const error = RingfoldError.from(thrown);
  if (run.base !== undefined && error.details.unknownPosition !== undefined)
    throw ofAnotherHistory(run.base, error);
  // Do not retry STORAGE_FULL. Either the backup's own disk is full, or the client has already waited for the node.
  if (!error.retryable || error.code === 'STORAGE_FULL' || failures >= ATTEMPTS_MAX) throw error;
  await run.target.forget();
  await beforeNextAttempt(run.callOptions);
}

/** Returns the part of the base that had these customers. Partitions are split, but never merged. */
function earlierPart({ base }: BackupRun, { start, end }: KeyRange): BackupPart | undefined {
  if (base === undefined) return undefined;
  const part = base.manifest.parts.find((one) => one.start <= start && end <= one.end);
  if (part === undefined) throw ofAnotherHistory(base);
  return part;
}

function ofAnotherHistory({ directory }: Backup, cause?: RingfoldError): RingfoldError {
  const message =
    `${directory} cannot be continued: the data was restored from a copy since then, or recovered, so its history is ` +
    'another one. Make a full backup, without --since';
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { cannotContinue: true }, cause });
}
