import { decodeExportCursor, type ExportCursor, encodeExportCursor } from '../../codec/export-cursor.js';
import type { ExportRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { NO_BYTES } from '../../lib/bytes.js';
import { hashAfterSlot } from '../../partition/rows/keys.js';

/**
 * An export of all customers as one request for each partition, in the order of their hashes: so nobody is left out or comes
 * twice when partitions are split meanwhile.
 * @param after where an earlier export has come to; empty: at the beginning
 * @throws INVALID_ARGUMENT
 */
export function* exportParts(after: Uint8Array, map: () => PartitionMap): Generator<ExportRequest> {
  const cursor = after.length === 0 ? undefined : decodeExportCursor(after);
  let hash = cursor === undefined ? 0 : hashReached(cursor, map());
  while (hash < HASH_SPACE_SIZE) {
    const partition = map().numberOf(hash);
    const { start, end } = map().ranges[partition]!;
    const rest = cursor === undefined ? NO_BYTES : encodeExportCursor(partOf(cursor, partition, start));
    yield { partition, after: rest, lastHash: end - 1 };
    hash = end;
  }
}

/** All customers with lower hashes are done. Removals, values and append ids may be further. */
function hashReached({ partition, commit }: ExportCursor, { ranges }: PartitionMap): number {
  const hash = commit.length === 0 ? ranges[partition]?.start : hashAfterSlot(commit);
  if (hash !== undefined) return hash;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `\`after\` is no cursor of this cluster; begin the export anew`,
  );
}

/** What an earlier export has done of a partition that begins there. */
function partOf(cursor: ExportCursor, partition: number, start: number): ExportCursor {
  const there = (place: Uint8Array) => ((hashAfterSlot(place) ?? 0) < start ? NO_BYTES : place);
  return {
    partition,
    commit: there(cursor.commit),
    tombstone: there(cursor.tombstone),
    value: there(cursor.value),
    appendId: there(cursor.appendId),
  };
}
