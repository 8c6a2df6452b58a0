import { decodeCheckpointsChunk } from '../../codec/checkpoints-chunk.js';
import { continueCrc32 } from '../../lib/binary/continue-crc32.js';
import type { KindDigest } from './row-digest.js';

/** By the id of a view or consumer. Undefined: the view is only listed, since a restore rebuilds it. */
export type CheckpointsDigest = Map<string, KindDigest | undefined>;

/**
 * Adds a record of a section to its counts and checksums. They survive a restore into the same range for as long as the partition
 * stays closed: then it counts no event and sends no write.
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
