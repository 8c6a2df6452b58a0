import { crc32 } from 'node:zlib';
import { decodeSnapshotChunk } from '../../../codec/snapshot-chunk.js';
import { RingfoldError } from '../../../core/errors.js';
import type { SnapshotMetadata } from '../../../core/raft/types.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { BulkLoad } from '../../../ports/bulk-load.js';
import { unpackRows } from './snapshot-rows.js';

/** Writes a snapshot's rows into a new slot, which has no readers yet. */
export class SnapshotInstaller {
  private readonly load: BulkLoad;
  private readonly slot: number;

  constructor(load: BulkLoad, slot: number) {
    this.load = load;
    this.slot = slot;
  }

  /**
   * Writes the chunks, and requests each one only when the previous one is durable.
   * @param isWanted called once the snapshot's log position is known
   * @returns the installed snapshot, or undefined if it was not wanted
   * @throws UNAVAILABLE if the stream ends early or is corrupted
   */
  async install(
    chunks: AsyncIterable<Uint8Array>,
    isWanted: (metadata: SnapshotMetadata) => boolean,
    onBytes: (count: number) => void,
  ): Promise<SnapshotMetadata | undefined> {
    let metadata: SnapshotMetadata | undefined;
    let rowCount = 0;
    for await (const bytes of chunks) {
      const chunk = decodeSnapshotChunk(bytes);
      if (chunk.kind === 'header') {
        metadata = chunk.metadata;
        if (!isWanted(metadata)) return undefined;
      } else if (chunk.kind === 'rows') {
        if (crc32(chunk.rows) !== chunk.checksum)
          throw broken('a chunk has changed on its way (its checksum is wrong)');
        const rows = unpackRows(chunk.rows, this.slot);
        rowCount += rows.length;
        onBytes(chunk.rows.length);
        await this.load.write(rows);
      } else {
        if (chunk.rowCount !== rowCount) throw broken(`${rowCount} of ${chunk.rowCount} rows have arrived`);
        if (metadata === undefined) throw broken('it does not say what it is');
        await this.load.finish();
        return metadata;
      }
    }
    throw broken('it was cut off');
  }
}

/** Loads rows into a store that has no write-ahead log. */
export function loadByCommits(writes: BackgroundWrites): BulkLoad {
  return {
    write: (rows) =>
      writes.write((batch) => {
        for (const { key, value } of rows) batch.put(key, value);
      }),
    finish: async () => undefined,
  };
}

function broken(what: string): RingfoldError {
  return new RingfoldError('UNAVAILABLE', `a snapshot from another node cannot be used: ${what}`);
}
