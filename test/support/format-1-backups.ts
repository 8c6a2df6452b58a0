/** Writes backups of format 1, as releases below feature level 7 did, for the tests that read, restore and scrub them. */
import { randomUUID } from 'node:crypto';
import type { AdminClient } from '../../src/client/admin-types.js';
import { HASH_SPACE_SIZE } from '../../src/core/hash.js';
import { momentText } from '../../src/lib/time/moment.js';
import { type BackupPart, HISTORY_FORMAT, type Manifest } from '../../src/tools/backup/format/manifest.js';
import { PartWriter } from '../../src/tools/backup/format/part-writer.js';
import { recordRemovals } from '../../src/tools/backup/removals/removal-logs.js';
import { openBackup, sinceOf } from '../../src/tools/backup/repository/repository.js';
import { DirectoryTarget } from '../../src/tools/backup/take/backup-target.js';

/**
 * Writes the backup and its repository's removal log, and closes `admin`.
 * @param baseDirectory the backup to continue
 */
export async function backUpInFormat1(
  admin: Pick<AdminClient, 'listPartitions' | 'snapshot' | 'close'>,
  directory: string,
  baseDirectory?: string,
): Promise<void> {
  const base = baseDirectory === undefined ? undefined : await openBackup(baseDirectory);
  const target = await DirectoryTarget.create(directory, { base });
  try {
    const head = { format: HISTORY_FORMAT, id: randomUUID() } as const;
    const startedAt = momentText(Date.now());
    const { clusterId } = await admin.listPartitions();
    const parts: BackupPart[] = [];
    for (let hash = 0; hash < HASH_SPACE_SIZE; hash = parts.at(-1)!.end) {
      const hasHash = ({ start, end }: { start: number; end: number }) => start <= hash && hash < end;
      const { partition } = (await admin.listPartitions()).partitions.find(hasHash)!;
      const earlier = base?.manifest.parts.find(hasHash);
      const since = earlier && { index: earlier.index, mark: earlier.mark };
      let writer!: PartWriter;
      for await (const chunk of admin.snapshot({ partition, since })) {
        if (chunk.moment === undefined) await writer.add({ ...chunk, bytes: chunk.histories });
        else writer = await PartWriter.begin(target, head, chunk.moment);
      }
      parts.push(await writer.finish(partition, since));
    }
    const manifest: Manifest = {
      ...head,
      clusterId,
      startedAt,
      finishedAt: momentText(Date.now()),
      ...(base && { since: sinceOf(base, directory) }),
      parts,
    };
    await target.finish(manifest);
    const signal = new AbortController().signal;
    await recordRemovals({ directory, manifest }, { isInRepository: false, signal, async onWarning() {} });
  } finally {
    await target.discard();
    await admin.close();
  }
}
