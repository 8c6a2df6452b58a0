import { crc32 } from 'node:zlib';
import { decodeConfiguration, decodeRange } from '../../../codec/replica-rows.js';
import { decodeApplied } from '../../../codec/rows.js';
import { encodeSnapshotChunk } from '../../../codec/snapshot-chunk.js';
import { RingfoldError } from '../../../core/errors.js';
import type { SnapshotMetadata } from '../../../core/raft/types.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { RowScan, Storage } from '../../../ports/storage.js';
import type { Bandwidth } from './bandwidth.js';
import { packRows, SNAPSHOT_KINDS } from './snapshot-rows.js';

/** Rows per chunk. The store bounds the bytes. */
const CHUNK_ROWS_MAX = 512;

export interface SnapshotSource {
  storage: Storage;
  writes: BackgroundWrites;
  keys: SlotKeys;
  bandwidth: Bandwidth;
  onBytes: (count: number) => void;
}

/** Yields a replica's rows as of one moment, in chunks, at the pace of the consumer and the bandwidth limit. */
export async function* sendSnapshot(source: SnapshotSource): AsyncGenerator<Uint8Array> {
  const { metadata, scans } = await openSnapshot(source);
  let rowCount = 0;
  try {
    yield encodeSnapshotChunk({ kind: 'header', metadata });
    for (const scan of scans) {
      for (;;) {
        const page = await scan.next(CHUNK_ROWS_MAX);
        if (page.length === 0) break;
        rowCount += page.length;
        const rows = packRows(page);
        await source.bandwidth.take(rows.length);
        source.onBytes(rows.length);
        yield encodeSnapshotChunk({ kind: 'rows', rows, checksum: crc32(rows) });
      }
    }
    yield encodeSnapshotChunk({ kind: 'end', rowCount });
  } finally {
    await Promise.all(scans.map((scan) => scan.close()));
  }
}

interface OpenSnapshot {
  metadata: SnapshotMetadata;
  scans: readonly RowScan[];
}

/** Opens the scans between two batches, so that all of them see the same applied index. */
async function openSnapshot(source: SnapshotSource): Promise<OpenSnapshot> {
  let opened: OpenSnapshot | undefined;
  await source.writes.write(() => {
    opened = { metadata: metadataOf(source), scans: scansOf(source) };
  });
  return opened!;
}

function metadataOf({ storage, keys }: SnapshotSource): SnapshotMetadata {
  const applied = storage.getSync(keys.applied());
  const configuration = storage.getSync(keys.configuration());
  if (applied === undefined || configuration === undefined) {
    throw new RingfoldError('UNAVAILABLE', 'the replica has nothing yet that a snapshot could be made of');
  }
  return { ...decodeApplied(applied), configuration: decodeConfiguration(configuration) };
}

/** Uses the range on disk, because the partition may have applied a split that is not durable yet. */
function scansOf({ storage, keys: { slot } }: SnapshotSource): RowScan[] {
  const keys = new SlotKeys(slot);
  const range = storage.getSync(keys.rangeRow());
  if (range !== undefined) keys.range = decodeRange(range);
  return SNAPSHOT_KINDS.map((kind) => storage.scan(keys.all(kind)));
}
