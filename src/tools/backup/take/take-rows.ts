import type { BackupMoment, OpenPart } from '../../../core/backup-admin.js';
import { recentMarks } from '../../../core/cluster/restore-origins.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import { printable } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import { type BackupPart, type Manifest, ROW_FORMAT } from '../format/manifest.js';
import { PartWriter } from '../format/part-writer.js';
import { type BackupRun, earlierPart, eventsIn, prepareNextAttempt } from './backup-run.js';
import { ClusterSnapshot } from './cluster-snapshot.js';

type RowContents = Pick<
  Manifest,
  'foundedPartitionCount' | 'model' | 'accounts' | 'origins' | 'folds' | 'parts'
>;

/**
 * Writes the parts of format 2. When a part breaks off, the remaining parts are read from a new snapshot. With
 * consumers, the backup starts over: a consumer's write from one partition to another could otherwise be missing from
 * both parts.
 */
export async function takeRows(run: BackupRun): Promise<RowContents> {
  const { admin, clusterId, callOptions } = run;
  const parts: BackupPart[] = [];
  let hasConsumers = false;
  for (let failures = 0; ; ) {
    let moment: ClusterSnapshot | undefined;
    try {
      const fromHash = parts.at(-1)?.end ?? 0;
      moment = await ClusterSnapshot.open(admin.backups, { clusterId, fromHash }, callOptions);
      const { description } = moment;
      hasConsumers ||= description.parts.some((part) => part.hasConsumers);
      if (description.parts[0]?.start !== fromHash || (hasConsumers && fromHash > 0)) {
        parts.length = 0;
        throw new RingfoldError('UNAVAILABLE', 'the cluster has changed since the backup began');
      }
      for (const part of description.parts) {
        parts.push(await takePart(run, moment, part, parts));
        if (!hasConsumers) failures = 0;
      }
      return contentsOf(description, parts);
    } catch (thrown) {
      await moment?.close();
      moment = undefined;
      await prepareNextAttempt(run, thrown, ++failures);
      if (hasConsumers && parts.splice(0).length > 0)
        await run.onNote(`the backup begins anew: ${printable(RingfoldError.from(thrown).message)}`);
    } finally {
      await moment?.close();
    }
  }
}

function contentsOf(moment: BackupMoment, parts: BackupPart[]): RowContents {
  const { foundedPartitionCount, model, accounts, origins, folds } = moment;
  const withRecentMarks = (part: BackupPart) => ({
    ...part,
    marks: recentMarks(part.marks ?? [], parts.length),
  });
  return {
    foundedPartitionCount,
    model,
    accounts,
    origins,
    ...(folds.length > 0 && { folds }),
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
  const eventsBefore = eventsIn(before);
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
