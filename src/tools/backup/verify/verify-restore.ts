import type { AdminClient } from '../../../client/admin-types.js';
import type { CallOptions, Client } from '../../../client/types.js';
import { counted } from '../../../lib/text/printable.js';
import {
  addCheckpointsRecord,
  type CheckpointsDigest,
  differingCheckpoints,
} from '../../../partition/backup/checkpoints-digest.js';
import { type Digests, sumDigests } from '../../../partition/backup/row-digest.js';
import { startProgress } from '../../terminal/progress.js';
import type { Session } from '../../terminal/session.js';
import { ByteRate } from '../bandwidth-limit.js';
import { type Backup, ROW_FORMAT } from '../format/manifest.js';
import { readCheckpoints } from '../format/read-part.js';
import { damaged } from '../format/records.js';
import { pause } from '../pause.js';
import { loadRows } from '../restore/load-rows.js';
import { CheckpointsRestore } from '../restore/restore-checkpoints.js';
import { restoreHistories } from '../restore/restore-histories.js';
import { RestoreProgress } from '../restore/restore-progress.js';
import { ClusterSnapshot } from '../take/cluster-snapshot.js';
import { checkDigests } from './verify-backup.js';

const SPLIT_POLL_MS = 20;

/** An empty node, founded with as many partitions as the backup's cluster was. */
export interface TemporaryNode {
  readonly client: Client;
  readonly admin: AdminClient;
  /** Deleted with the node. */
  readonly directory: string;
}

/**
 * Restores a chain into a temporary node, and compares what the node has stored with the digests of the backup. The
 * node has the backup's ranges, so it needs no model to merge totals. The restore is never finished and the node stays
 * closed, so no timer, expiry or consumer changes it.
 *
 * @throws STORAGE_DAMAGED
 */
export async function verifyRestore(
  session: Session,
  node: TemporaryNode,
  chain: readonly Backup[],
): Promise<void> {
  const { callOptions, stopped } = session;
  const newest = chain.at(-1)!;
  const { id, format } = newest.manifest;
  const progress = startProgress(session, 'restore', 100);
  const onProgress = (share: number, events: number) =>
    progress.update(100 * share, counted(events, 'event'));
  try {
    if (format !== ROW_FORMAT) return await restoreFormat1(node, chain, callOptions, onProgress);
    for (const { start } of newest.manifest.parts) await splitAt(node.admin, start, stopped);
    const checkpoints = await CheckpointsRestore.prepare({ chain });
    await loadRows({
      client: node.client,
      chain,
      restoreId: id.replaceAll('-', ''),
      checkpoints,
      callOptions,
      onProgress,
    });
    await compare(node.admin, newest, callOptions);
  } finally {
    progress.stop();
  }
}

async function restoreFormat1(
  { client, directory }: TemporaryNode,
  chain: readonly Backup[],
  callOptions: CallOptions,
  onProgress: (share: number, events: number) => void,
): Promise<void> {
  await restoreHistories({
    client,
    chain,
    callOptions,
    onProgress,
    removals: undefined,
    untilMs: undefined,
    progress: new RestoreProgress(directory, 'scratch', { untilMs: null, removalsDigest: null }),
    rate: new ByteRate(Number.POSITIVE_INFINITY),
    onResume: async () => undefined,
    onNoProgressFile: async () => undefined,
  });
}

/** Resolves when a partition begins at the hash. */
async function splitAt(admin: AdminClient, atHash: number, signal: AbortSignal): Promise<void> {
  for (let isAsked = false; ; isAsked = true) {
    const { partitions } = await admin.listPartitions({ signal });
    const { partition, start } = partitions.find((one) => one.start <= atHash && atHash < one.end)!;
    if (start === atHash) return;
    if (!isAsked) await admin.splitPartition({ partition, atHash, signal });
    await pause(SPLIT_POLL_MS, signal, 'stopped while preparing the scratch node');
  }
}

async function compare(admin: AdminClient, backup: Backup, callOptions: CallOptions): Promise<void> {
  const { clusterId } = await admin.listPartitions(callOptions);
  const moment = await ClusterSnapshot.open(
    admin.backups,
    { clusterId, fromHash: 0, digestsOnly: true },
    callOptions,
  );
  try {
    const digests: Digests[] = [];
    for (const part of backup.manifest.parts) {
      const [backedUp, restored]: [CheckpointsDigest, CheckpointsDigest] = [new Map(), new Map()];
      const stored = moment.description.parts.find(({ start }) => start === part.start)!;
      const summary = await moment.read(stored, undefined, async (item) => {
        if (item.kind === 'keepers') addCheckpointsRecord(restored, item.record);
      });
      digests.push(summary.digests);
      const reading = async () => {
        for await (const record of readCheckpoints(backup, part)) addCheckpointsRecord(backedUp, record);
      };
      await moment.keepDuring(reading());
      const lost = differingCheckpoints(backedUp, restored);
      if (lost.length > 0)
        throw damaged(backup.directory, `does not bring back all rows of ${lost.join(', ')}`);
    }
    checkDigests(backup, sumDigests(digests), ' once it is restored');
  } finally {
    await moment.close();
  }
}
