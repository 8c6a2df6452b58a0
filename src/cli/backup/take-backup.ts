import { randomUUID } from 'node:crypto';
import type { AdminClient, PartitionView, SnapshotMoment, SnapshotPiece } from '../../client/admin-types.js';
import type { CallOptions } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import { momentText } from '../../lib/moment.js';
import type { BackupTarget } from './backup-target.js';
import { beforeNextAttempt } from './before-next-attempt.js';
import type { ByteRate } from './byte-rate.js';
import { type Backup, type BackupPart, HISTORY_FORMAT, type Manifest, partFile } from './manifest.js';
import { chunkRecords } from './part-writer.js';
import { encodeRecord } from './records.js';

export interface BackupOptions {
  admin: AdminClient;
  target: BackupTarget;
  /** Only what is new since then, and how it is found again. */
  since?: { base: Backup; reference: NonNullable<Manifest['since']> };
  rate: ByteRate;
  callOptions: CallOptions;
  /** @param share of the customers that are done, from 0 to 1 */
  onProgress: (share: number, events: number) => void;
}

/** Attempts at one partition: its node may be restarted meanwhile, and another one leads it then. */
const ATTEMPTS_MAX = 5;

/**
 * Takes a snapshot of each partition, one after the other in the order of their ranges. Partitions that are split meanwhile
 * are met as they are by then.
 */
export async function takeBackup(options: BackupOptions): Promise<Manifest> {
  const { admin, target, since, callOptions } = options;
  const startedAt = momentText(Date.now());
  const id = randomUUID();
  const { clusterId } = await admin.listPartitions(callOptions);
  if (since !== undefined && since.base.manifest.clusterId !== clusterId) throw ofAnotherCluster(since.base);
  const parts: BackupPart[] = [];
  for (let start = 0; start < HASH_SPACE_SIZE; start = parts.at(-1)!.end)
    parts.push(
      await takePart(
        options,
        id,
        start,
        parts.reduce((sum, { events }) => sum + events, 0),
      ),
    );
  const manifest: Manifest = {
    ...{ format: HISTORY_FORMAT, id, clusterId, startedAt, finishedAt: momentText(Date.now()) },
    ...(since !== undefined && { since: since.reference }),
    parts,
  };
  await target.finish(manifest);
  return manifest;
}

async function takePart(
  options: BackupOptions,
  id: string,
  start: number,
  eventsBefore: number,
): Promise<BackupPart> {
  const { target, callOptions } = options;
  for (let attempt = 1; ; attempt++) {
    try {
      return await tryPart(options, id, start, eventsBefore);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // Nodes read although their disks are full: it is the disk of the backup.
      const isFull = error.code === 'STORAGE_FULL';
      if (!error.retryable || isFull || attempt === ATTEMPTS_MAX) throw error;
      await target.forget();
      await beforeNextAttempt(callOptions);
    }
  }
}

async function tryPart(
  options: BackupOptions,
  id: string,
  start: number,
  eventsBefore: number,
): Promise<BackupPart> {
  const { admin, target, callOptions, onProgress, rate } = options;
  const { partitions } = await admin.listPartitions(callOptions);
  const row = partitions.find((one) => one.start <= start && start < one.end)!;
  const since = earlierPart(options, row);
  await target.begin(start);
  const position = since && { index: since.index, mark: since.mark };
  const pieces = admin.snapshot({ signal: callOptions.signal, partition: row.partition, since: position });
  const counts = { sizeBytes: 0, events: 0, values: 0, removals: 0 };
  let moment: SnapshotMoment | undefined;
  const write = async (record: Buffer) => {
    await target.write(record);
    counts.sizeBytes += record.length;
  };
  const counted = async function* (): AsyncGenerator<SnapshotPiece> {
    for await (const piece of pieces) {
      if (piece.moment !== undefined) {
        moment = piece.moment;
        if (moment.start !== start)
          throw new RingfoldError('UNAVAILABLE', 'the partitions have just changed');
        const begin = { format: HISTORY_FORMAT, backup: id, start, end: moment.end, index: moment.index };
        await write(encodeRecord('begin', Buffer.from(JSON.stringify(begin))));
        continue;
      }
      await rate.take(piece.histories.length, callOptions.signal);
      counts.events += piece.events;
      counts.values += piece.values;
      counts.removals += piece.removals;
      onProgress((piece.lastHash + 1) / HASH_SPACE_SIZE, eventsBefore + counts.events);
      yield piece;
    }
  };
  try {
    for await (const record of chunkRecords(counted())) await write(record);
  } catch (thrown) {
    throw since === undefined ? thrown : explained(thrown, options.since!.base);
  }
  if (moment === undefined)
    throw new RingfoldError('UNAVAILABLE', 'the node ended a snapshot before it began');
  const { events, values, removals } = counts;
  await write(encodeRecord('end', Buffer.from(JSON.stringify({ events, values, removals }))));
  await target.keep();
  const { end, index, mark, takenAtMs } = moment;
  return {
    ...{ partition: row.partition, start, end, index, mark, takenAt: momentText(takenAtMs) },
    ...{ file: partFile(start), ...counts },
    ...(since !== undefined && { sinceIndex: since.index }),
  };
}

/** What held these customers at the time of the earlier backup: partitions are split, but never put together. */
function earlierPart({ since }: BackupOptions, { start, end }: PartitionView): BackupPart | undefined {
  if (since === undefined) return undefined;
  const part = since.base.manifest.parts.find((one) => one.start <= start && end <= one.end);
  if (part !== undefined) return part;
  throw ofAnotherCluster(since.base);
}

function ofAnotherCluster({ directory }: Backup): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${directory} is a backup of another cluster, so it cannot be continued; make a full backup, without --since`,
    { details: { cannotContinue: true } },
  );
}

/** The node has refused the position of the earlier backup. */
function explained(thrown: unknown, { directory }: Backup): RingfoldError {
  const error = RingfoldError.from(thrown);
  if (error.details.unknownPosition === undefined) return error;
  const message =
    `${directory} cannot be continued: the data was restored from a copy since then, and its history is another one. ` +
    'Make a full backup, without --since';
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { cannotContinue: true }, cause: error });
}
