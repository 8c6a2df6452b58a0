import type { PartitionView } from '../../../client/admin-types.js';
import { clusterChanged } from '../../../core/backup-admin.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import { type BackupPart, HISTORY_FORMAT } from '../format/manifest.js';
import { PartWriter } from '../format/part-writer.js';
import { type BackupRun, earlierPart, eventsIn, prepareNextAttempt } from './backup-run.js';

/**
 * Writes the parts of format 1: a snapshot of each partition, in the order of their ranges. The partitions are listed
 * before each part, so a split during the backup is followed.
 */
export async function takeHistories(run: BackupRun): Promise<BackupPart[]> {
  const parts: BackupPart[] = [];
  for (let start = 0, failures = 0; start < HASH_SPACE_SIZE; ) {
    try {
      parts.push(await takePart(run, start, eventsIn(parts)));
      [start, failures] = [parts.at(-1)!.end, 0];
    } catch (thrown) {
      await prepareNextAttempt(run, thrown, ++failures);
    }
  }
  // A snapshot does not name its cluster, so the cluster's id is checked before and after each one.
  await partitionsOf(run);
  return parts;
}

async function partitionsOf({ admin, clusterId, callOptions }: BackupRun): Promise<readonly PartitionView[]> {
  const list = await admin.listPartitions(callOptions);
  if (list.clusterId !== clusterId) throw clusterChanged(clusterId, list.clusterId);
  return list.partitions;
}

async function takePart(run: BackupRun, start: number, eventsBefore: number): Promise<BackupPart> {
  const { id, admin, target, rate, onProgress } = run;
  const { signal } = run.callOptions;
  const row = (await partitionsOf(run)).find((one) => one.start <= start && start < one.end)!;
  const earlier = earlierPart(run, row);
  const since = earlier && { index: earlier.index, mark: earlier.mark };
  let writer: PartWriter | undefined;
  for await (const chunk of admin.snapshot({ signal, partition: row.partition, since })) {
    if (chunk.moment !== undefined) {
      if (chunk.moment.start !== start)
        throw new RingfoldError('UNAVAILABLE', 'the partitions have just changed');
      writer = await PartWriter.begin(target, { format: HISTORY_FORMAT, id }, chunk.moment);
    } else if (writer !== undefined) {
      await rate.take(chunk.histories.length, signal);
      await writer.add({ ...chunk, bytes: chunk.histories });
      onProgress((chunk.lastHash + 1) / HASH_SPACE_SIZE, eventsBefore + writer.counts.events);
    }
  }
  if (writer === undefined)
    throw new RingfoldError('UNAVAILABLE', 'the node ended a snapshot before it began');
  return await writer.finish(row.partition, since);
}
