import { writeSync } from 'node:fs';
import { type FileHandle, open, readdir, readFile, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32c } from '@node-rs/crc32';
import { asBuffer } from '../../lib/binary/bytes.js';
import { StoreError } from '../../ports/key-value-store.js';
import { userKey } from './verify/byte-reader.js';
import { dataFiles, manifestName } from './verify/file-names.js';
import { readLog } from './verify/log-format.js';
import { LOG_BLOCK_SIZE_BYTES } from './verify/log-fragment.js';
import { readEdit } from './verify/manifest.js';

/** The largest unit that every disk writes whole or not at all. */
const SECTOR_SIZE_BYTES = 512;
const CRC_SIZE_BYTES = 4;

/** Bytes to be written at an offset of MANIFEST. */
interface Patch {
  readonly offset: number;
  readonly bytes: Buffer;
}

/**
 * Removes the keys that LevelDB copies into its own bookkeeping, while the database stays open. Keys hold customer ids,
 * index keys and value names.
 *
 * - LOG names the keys at which manual compactions stop. LevelDB never reads it, so it is emptied.
 * - MANIFEST keeps the first and last key of every table that ever existed, and the key at which each compaction ended.
 *   LevelDB needs only those of current tables. The others are overwritten in place.
 *
 * No compaction rewrites these two files. Reopening the store after each removal would break off every scan and stall
 * every lookup. Hashing the keys would lose the order of indexes.
 *
 * The format does not change, so earlier versions still open the store. A 32-bit checksum of an overwritten key stays
 * until the next start, and so does a key's part of four bytes or fewer in a sector. LOG becomes a sparse file, and is
 * of no use for diagnosis. After a restart, automatic compactions begin at the first key.
 */
export class KeyScrubber {
  readonly #directory: string;
  #manifest: string | undefined;
  /** MANIFEST was read up to this offset, where a record ends. */
  #readTo = 0;
  /** The patches that wait for a table to be deleted, by its number. */
  readonly #tablePatches = new Map<number, Patch[]>();
  readonly #liveTables = new Set<number>();
  #last: Promise<void> = Promise.resolve();

  /** Create a new scrubber each time the database is opened, because LevelDB then starts a new MANIFEST. */
  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Erases all copied keys except the bounds of tables that are still on disk. After a failure, all later calls fail.
   */
  scrub(): Promise<void> {
    this.#last = this.#last.then(async () => {
      await Promise.all([this.#scrubLogs(), this.#scrubManifest()]);
    });
    return this.#last;
  }

  /** Resolves when all requested scrubs have ended. */
  idle(): Promise<void> {
    return this.#last.catch(() => undefined);
  }

  async #scrubLogs(): Promise<void> {
    await rm(join(this.#directory, 'LOG.old'), { force: true });
    await truncate(join(this.#directory, 'LOG')).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
  }

  async #scrubManifest(): Promise<void> {
    this.#manifest ??= manifestName(await readFile(join(this.#directory, 'CURRENT'), 'latin1'));
    const name = this.#manifest;
    if (name === undefined) throw new StoreError('damaged', 'CURRENT names no MANIFEST');
    const file = await open(join(this.#directory, name), 'r+');
    try {
      const patches = (await this.#readNewEdits(file, name)).concat(await this.#takeDeletedTables());
      // Write synchronously. These small writes go to cached pages, and in the thread pool they would queue with
      // commits.
      for (const { offset, bytes } of patches) writeSync(file.fd, bytes, 0, bytes.length, offset);
      if (patches.length > 0) await file.datasync();
    } finally {
      await file.close();
    }
  }

  /**
   * Reads the new edits of MANIFEST, and records their tables. Returns patches that blank their compaction pointers.
   */
  async #readNewEdits(file: FileHandle, name: string): Promise<Patch[]> {
    const blockStart = this.#readTo - (this.#readTo % LOG_BLOCK_SIZE_BYTES);
    const buffer = Buffer.alloc(Math.max(0, (await file.stat()).size - blockStart));
    const { bytesRead } = await file.read(buffer, 0, buffer.length, blockStart);
    const log = buffer.subarray(0, bytesRead);
    const offsetOf = (part: Buffer) => blockStart + part.byteOffset - log.byteOffset;
    const pointerPatches: Patch[] = [];
    const visit = (_offset: number, fragments: readonly Buffer[]) => {
      const record = Buffer.concat(fragments);
      const patchesOf = (internalKey: Uint8Array) =>
        partsOf(userKey(asBuffer(internalKey)), record, fragments).map((part) =>
          blanked(part, offsetOf(part)),
        );
      const { compactionPointers, deletedTables, addedTables } = readEdit(record);
      pointerPatches.push(...compactionPointers.flatMap(patchesOf));
      for (const number of deletedTables) this.#liveTables.delete(number);
      for (const { number, internalKeys } of addedTables) {
        this.#liveTables.add(number);
        // A table that moves to another level is named again.
        const earlier = this.#tablePatches.get(number) ?? [];
        this.#tablePatches.set(
          number,
          earlier.concat(patchesOf(internalKeys.first), patchesOf(internalKeys.last)),
        );
      }
      const last = fragments.at(-1)!;
      this.#readTo = offsetOf(last) + last.length;
    };
    // A record that LevelDB is appending looks torn, and is read next time.
    const end = readLog(log, visit, this.#readTo - blockStart);
    if (end.kind === 'damaged') throw new StoreError('damaged', `${name}: ${end.problem.what}`);
    return pointerPatches;
  }

  /**
   * Returns the patches for the tables whose files are gone. LevelDB deletes a file only once the edit that drops the
   * table is durable. Until then, it would need the table's keys again after a power loss.
   */
  async #takeDeletedTables(): Promise<Patch[]> {
    const { tables } = dataFiles(await readdir(this.#directory));
    const patches: Patch[] = [];
    for (const [number, ofTable] of this.#tablePatches) {
      if (this.#liveTables.has(number) || tables.has(number)) continue;
      patches.push(...ofTable);
      this.#tablePatches.delete(number);
    }
    return patches;
  }
}

/** Finds a key of `record` in the fragments that the record was joined from. */
function partsOf(key: Buffer, record: Buffer, fragments: readonly Buffer[]): Buffer[] {
  let start = key.byteOffset - record.byteOffset;
  const parts: Buffer[] = [];
  for (const fragment of fragments) {
    const part = fragment.subarray(Math.max(0, start), Math.max(0, start + key.length));
    if (part.length > 0) parts.push(part);
    start -= fragment.length;
  }
  return parts;
}

/**
 * Zeros in place of `part`, except for the last four bytes in each sector. These are chosen so that the sector's share
 * keeps its CRC32C. The record's checksum therefore stays valid, whichever sectors reach the disk before a power loss.
 */
function blanked(part: Buffer, offset: number): Patch {
  const bytes = Buffer.from(part);
  for (let start = 0; start < bytes.length; ) {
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
