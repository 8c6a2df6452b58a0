import { writeSync } from 'node:fs';
import { open, readdir, rm, truncate } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { crc32c } from '@node-rs/crc32';
import { batchesOf } from '../../lib/async/batches.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { userKey } from './verify/byte-reader.js';
import { dataFiles } from './verify/file-names.js';
import type { LiveFiles, RecordedEdit } from './verify/manifest.js';
import type { Fragment } from './verify/read-log-file.js';

/** The largest unit that every disk writes whole or not at all. */
const SECTOR_SIZE_BYTES = 512;
const CRC_SIZE_BYTES = 4;
const KEYS_PER_TURN = 500;

/** A key of an edit. It lies in the memory of the edit's record. */
interface CopiedKey {
  readonly internalKey: Uint8Array;
  readonly edit: RecordedEdit;
}

/**
 * Removes the keys that LevelDB copies into its own bookkeeping, while the database stays open. Keys hold customer ids,
 * index keys and value names.
 *
 * - LOG names the keys at which manual compactions stop. LevelDB never reads it, so it is emptied.
 * - MANIFEST keeps the first and last key of every table that ever existed, and the key at which each compaction ended.
 *   LevelDB needs only those of current tables. The others are overwritten in place.
 *
 * No compaction rewrites these two files. A reopen does, but it has to wait for all scans, and it empties the
 * cache. Hashing the keys would lose the order of indexes.
 *
 * The format does not change, so earlier versions still open the store. A 32-bit checksum of an overwritten key stays
 * until the next open, and so does a key's part of four bytes or fewer in a sector. LOG becomes a sparse file, and is
 * of no use for diagnosis. After a restart, automatic compactions begin at the first key.
 */
export class KeyScrubber {
  readonly #manifestPath: string;
  readonly #directory: string;
  /** The keys that the next scrub overwrites. */
  #dueKeys: CopiedKey[] = [];
  /** The keys that wait for a table to be deleted, by its number. */
  readonly #tableKeys = new Map<number, CopiedKey[]>();

  /** Create a new scrubber each time the database is opened, because LevelDB then starts a new MANIFEST. */
  constructor(manifestPath: string) {
    this.#manifestPath = manifestPath;
    this.#directory = dirname(manifestPath);
  }

  /** Records where an edit has its keys. Call it once for each edit of MANIFEST. */
  record(edit: RecordedEdit): void {
    for (const internalKey of edit.compactionPointers) this.#dueKeys.push({ internalKey, edit });
    for (const { number, internalKeys } of edit.addedTables) {
      // A table that moves to another level is named again.
      const keys = this.#tableKeys.get(number) ?? [];
      keys.push({ internalKey: internalKeys.first, edit }, { internalKey: internalKeys.last, edit });
      this.#tableKeys.set(number, keys);
    }
  }

  /**
   * Erases all recorded keys except the bounds of tables that are still on disk.
   * @param live the result of the recorded edits
   */
  async scrub(live: LiveFiles): Promise<void> {
    await this.#scrubLogs();
    await this.#takeDeletedTables(live);
    if (this.#dueKeys.length === 0) return;
    const file = await open(this.#manifestPath, 'r+');
    try {
      for (const keys of batchesOf(this.#dueKeys, KEYS_PER_TURN)) {
        const patches = keys.flatMap(partsOf).map(blanked);
        // Write synchronously. These small writes go to cached pages, and in the thread pool they would queue with
        // commits.
        for (const { offset, bytes } of patches) writeSync(file.fd, bytes, 0, bytes.length, offset);
        await nextTurn();
      }
      await file.datasync();
      this.#dueKeys = [];
    } finally {
      await file.close();
    }
  }

  async #scrubLogs(): Promise<void> {
    await rm(join(this.#directory, 'LOG.old'), { force: true });
    await truncate(join(this.#directory, 'LOG')).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
  }

  /**
   * Makes the keys due for the tables whose files are gone. LevelDB deletes a file only once the edit that drops the
   * table is durable. Until then, it would need the table's keys again after a power loss.
   */
  async #takeDeletedTables(live: LiveFiles): Promise<void> {
    const { tables } = dataFiles(await readdir(this.#directory));
    for (const [number, ofTable] of this.#tableKeys) {
      if (live.tables.has(number) || tables.has(number)) continue;
      this.#dueKeys.push(...ofTable);
      this.#tableKeys.delete(number);
    }
  }
}

/** Finds a key of an edit in the fragments that its record was joined from. */
function partsOf({ internalKey, edit: { record, fragments } }: CopiedKey): Fragment[] {
  const key = userKey(asBuffer(internalKey));
  let start = key.byteOffset - record.byteOffset;
  const parts: Fragment[] = [];
  for (const { offset, bytes } of fragments) {
    const from = Math.max(0, start);
    if (from < bytes.length && start + key.length > 0)
      parts.push({ offset: offset + from, bytes: bytes.subarray(from, start + key.length) });
    start -= bytes.length;
  }
  return parts;
}

/**
 * Zeros in place of `part`, except for the last four bytes in each sector. These are chosen so that the sector's share
 * keeps its CRC32C. The record's checksum therefore stays valid, whichever sectors reach the disk before a power loss.
 */
function blanked({ offset, bytes: part }: Fragment): Fragment {
  const bytes = Buffer.from(part);
  for (let start = 0; start < bytes.length;) {
    const end = Math.min(bytes.length, start + SECTOR_SIZE_BYTES - ((offset + start) % SECTOR_SIZE_BYTES));
    const crcAt = end - CRC_SIZE_BYTES;
    if (crcAt > start) {
      const blank = bytes.subarray(start, crcAt);
      // A CRC is linear, and its register is XORed with the next four bytes: these can cancel any difference in it.
      const difference = crc32c(blank) ^ crc32c(blank.fill(0));
      bytes.writeInt32LE(bytes.readInt32LE(crcAt) ^ difference, crcAt);
    }
    start = end;
  }
  return { offset, bytes };
}
