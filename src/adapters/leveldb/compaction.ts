import type { ClassicLevel } from 'classic-level';
import { Semaphore } from '../../lib/async/semaphore.js';
import { freeBytesOf } from '../../lib/system/directories.js';
import type { ByteRange } from '../../ports/key-value-store.js';
import { DURABLE, KEY_SIZE_BYTES_MAX } from '../level/level-batch.js';
import type { WriteGate } from '../level/write-gate.js';

/**
 * With less free disk space, writes wait for a running compaction. The amount is several times what LevelDB writes
 * before a flush ends.
 */
const SAFE_FREE_BYTES_MIN = 256 * 1024 * 1024;

/**
 * The manual compactions of an open database.
 *
 * LevelDB 1.20 crashes the process if it fails to flush memory into a table during one: `TEST_CompactRange` returns on the
 * error, and `BackgroundCompaction` then follows a null pointer (db/db_impl.cc). Another compaction causes such a flush,
 * and so can a write. So compactions run one at a time, and writes wait for them while the disk is nearly full.
 *
 * Other failures, such as EMFILE and EIO, cannot be foreseen, and waiting always would stall writes behind each erasure.
 * Such a crash loses nothing, and the next start finishes the erasure (test/adapters/storage/failed-flush.process.test.ts).
 */
export class Compactions {
  readonly #database: ClassicLevel<Uint8Array, Uint8Array>;
  readonly #turns = new Semaphore(1);
  #running: Promise<void> | undefined;

  constructor(database: ClassicLevel<Uint8Array, Uint8Array>) {
    this.#database = database;
  }

  /**
   * Rewrites the range so that overwritten and deleted rows are gone from every file.
   *
   * One `compactRange` is not enough. When a row and its deletion leave memory together, LevelDB writes both
   * into one table (db/builder.cc drops nothing), may put that table straight into level 2
   * (PickLevelForMemTableOutput), and a manual compaction never rewrites the lowest level that holds the range
   * (DBImpl::CompactRange): the row would stay for good. So: compact, which empties memory into tables; delete
   * two keys that never existed, just outside either end of the range, so that a table appears above the lowest
   * level and spans the range; compact again, which merges that table with every table below it.
   *
   * LevelDB reports no failure of a compaction, but fails every write after one. Hence the last write.
   */
  async compact(range: ByteRange, gate: WriteGate): Promise<void> {
    const deleteMarkers = () =>
      gate.run(() =>
        this.#database.batch().del(markerBelow(range.start)).del(markerAbove(range.end)).write(DURABLE),
      );
    await this.#compactOnce(range);
    await deleteMarkers();
    await this.#compactOnce(range);
    await deleteMarkers();
  }

  async untilWriteIsSafe(): Promise<void> {
    while (this.#running !== undefined && freeBytesOf(this.#database.location) < SAFE_FREE_BYTES_MIN)
      await Promise.allSettled([this.#running]);
  }

  #compactOnce({ start, end }: ByteRange): Promise<void> {
    return this.#turns.run(() => {
      this.#running = this.#database.compactRange(start, end).finally(() => {
        this.#running = undefined;
      });
      return this.#running;
    });
  }
}

/**
 * Returns a key just below `start` that is too long to be a row's key. If `start` is empty or all zeros, no such key
 * exists, and it returns one just above. A compaction may then miss keys of only zeros, which Ringfold does not use.
 */
export function markerBelow(start: Uint8Array): Uint8Array {
  const lastNonZero = start.findLastIndex((byte) => byte !== 0);
  if (lastNonZero === -1) return markerAbove(start);
  const marker = new Uint8Array(markerSizeBytes(start)).fill(0xff);
  marker.set(start.subarray(0, lastNonZero + 1));
  marker[lastNonZero]! -= 1;
  return marker;
}

/** A key not below `end` that is longer than any row's. */
export function markerAbove(end: Uint8Array): Uint8Array {
  const marker = new Uint8Array(markerSizeBytes(end));
  marker.set(end);
  return marker;
}

function markerSizeBytes(bound: Uint8Array): number {
  return Math.max(KEY_SIZE_BYTES_MAX, bound.length) + 1;
}
