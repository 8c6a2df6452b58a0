import { decodeCheckpointsChunk } from '../../codec/checkpoints-chunk.js';
import { continueCrc32 } from '../../lib/binary/continue-crc32.js';
import type { KindDigest } from './row-digest.js';

/**
 * The row count and checksum of each view or consumer, by its id. The value is undefined for a view that the backup
 * lists without rows, because a restore rebuilds it.
 */
export type CheckpointsDigest = Map<string, KindDigest | undefined>;

/**
 * Adds one record of a backup's views and consumers to `digests`. After a restore into the same range, the digests stay
 * the same while the partition is closed, because its views and consumers do not run yet.
 */
export function addCheckpointsRecord(digests: CheckpointsDigest, record: Uint8Array): void {
  const chunk = decodeCheckpointsChunk(record);
  if (chunk.kind === 'list') {
    for (const { id, hasRows } of chunk.keepers)
      digests.set(id, hasRows ? { rows: 0, checksum: 0 } : undefined);
    return;
  }
  const rows = [
    ...chunk.customers.map(({ customerId, keys }) => [customerId, ...keys]),
    ...chunk.totals.map(({ key, value, expiresAtMs }) => [key, value, String(expiresAtMs)]),
  ];
  const { rows: count = 0, checksum = 0 } = digests.get(chunk.keeperId) ?? {};
  const checksums = rows.map((fields) => fields.reduce<number>(continueCrc32, 0));
  digests.set(chunk.keeperId, {
    rows: count + rows.length,
    checksum: checksums.reduce((sum, one) => (sum + one) >>> 0, checksum),
  });
}

/** The ids of the views and consumers whose rows a restore has lost or changed. */
export function differingCheckpoints(backedUp: CheckpointsDigest, restored: CheckpointsDigest): string[] {
  return [...backedUp].flatMap(([id, expected]) => {
    if (!restored.has(id)) return id;
    const found = restored.get(id);
    // Compare only views that have rows on both sides. The source may keep them for a truncated stream that was since
    // removed.
    if (expected === undefined || found === undefined) return [];
    return found.rows === expected.rows && found.checksum === expected.checksum ? [] : id;
  });
}
