import { constants, fdatasyncSync, writeSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mapInBatches } from '../../lib/async/batches.js';
import { syncDirectory } from '../../lib/system/directories.js';
import { type LogFiles, type Segment, SPARE_BYTES } from '../../ports/log-files.js';
import { toStoreError } from '../level/level-errors.js';
import { SEGMENT_SIZE_BYTES } from '../logged-storage.js';
import type { HeldFiles } from './held-files.js';

/** A file starts with this size and doubles up to a whole segment, so that a small store stays small. */
const FIRST_SIZE_BYTES = 256 * 1024;
/**
 * Zeros are written in chunks of this size. Linux would cache a larger write in larger units, and each small record
 * would then send a whole unit to the disk.
 */
const ZEROS = Buffer.alloc(16 * 1024);
/**
 * Chunks that are written together. Each round takes a turn of the event loop, while commits wait. One chunk at a time
 * would take a busy node so long that its disk would count as stalled.
 */
const ZERO_WRITES_MAX = 128;
/**
 * A record of up to this size may be written on the main thread. Passing it to another thread and back would take
 * longer than its sync.
 */
const SMALL_RECORD_BYTES = 2048;
/** A small record is synced on the main thread while recent ones took less than this on average. */
const FAST_SYNC_MS = 1;
/** On Linux this flag makes a write include its fdatasync. On macOS it would not flush the drive's cache. */
const SYNCED_WRITES = process.platform === 'linux' ? constants.O_DSYNC : 0;

/** The name of a segment in the store's directory. LevelDB ignores it. */
export function segmentFileName(segment: Segment): string {
  return `write-ahead-${segment}`;
}

/**
 * LogFiles on a disk. Files are filled with zeros before they are used, so the sync of a record changes no metadata of
 * the file system and needs no commit of its journal.
 */
export class SegmentFiles implements LogFiles {
  readonly #files: readonly [SegmentFile, SegmentFile];
  readonly #held: HeldFiles | undefined;
  #syncMs = 0;

  constructor(directory: string, held?: HeldFiles) {
    this.#held = held;
    const fileOf = (segment: Segment) => new SegmentFile(join(directory, segmentFileName(segment)));
    this.#files = [fileOf(0), fileOf(1)];
  }

  read(segment: Segment): Promise<Uint8Array> {
    return translated(this.#files[segment].read());
  }

  async write(segment: Segment, position: number, bytes: Uint8Array, mustNotBlock = false): Promise<void> {
    const file = this.#files[segment];
    try {
      const neededBytes = position + bytes.length + SPARE_BYTES;
      if (neededBytes > file.sizeBytes) await file.extend(neededBytes);
      this.#held?.use(file.path);
      if (mustNotBlock || bytes.length > SMALL_RECORD_BYTES) return await file.write(position, bytes);
      const startedAtMs = performance.now();
      if (this.#syncMs < FAST_SYNC_MS) file.writeAtOnce(position, bytes);
      else await file.write(position, bytes);
      this.#syncMs += (performance.now() - startedAtMs - this.#syncMs) / 8;
    } catch (thrown) {
      // A missing directory is no fault of the disk.
      this.#held?.checkAll();
      throw toStoreError(thrown);
    }
  }

  zero(segment: Segment, sizeBytes: number): Promise<void> {
    return translated(this.#files[segment].zero(sizeBytes));
  }

  async close(): Promise<void> {
    await translated(Promise.all(this.#files.map((file) => file.close())));
  }
}

class SegmentFile {
  readonly path: string;
  #handle: FileHandle | undefined;
  /** The file's size, or 0 until `extend` has opened the file. */
  sizeBytes = 0;

  constructor(path: string) {
    this.path = path;
  }

  async read(): Promise<Uint8Array> {
    const bytes = await this.#withFile(async (handle) => {
      // A process that was killed may have left a record that is complete, but not synced.
      await handle.datasync();
      return await handle.readFile();
    });
    return bytes ?? new Uint8Array(0);
  }

  async zero(sizeBytes: number): Promise<void> {
    await this.#withFile(async (handle) => {
      await writeZeros(handle, 0, Math.min(sizeBytes, (await handle.stat()).size));
    });
  }

  /** Opens the file for records, and gives it at least this size. */
  async extend(sizeBytesMin: number): Promise<void> {
    this.#handle ??= await open(this.path, constants.O_RDWR | constants.O_CREAT | SYNCED_WRITES);
    const { size } = await this.#handle.stat();
    const doubled = Math.min(Math.max(FIRST_SIZE_BYTES, 2 * size), SEGMENT_SIZE_BYTES);
    const sizeBytes = sizeBytesMin <= size ? size : Math.max(doubled, sizeBytesMin + FIRST_SIZE_BYTES);
    if (sizeBytes > size) await this.#withFile((handle) => writeZeros(handle, size, sizeBytes));
    if (this.sizeBytes === 0) await syncDirectory(dirname(this.path));
    this.sizeBytes = sizeBytes;
  }

  async write(position: number, bytes: Uint8Array): Promise<void> {
    const handle = this.#handle!;
    for (let done = 0; done < bytes.length;) {
      done += (await handle.write(bytes, done, bytes.length - done, position + done)).bytesWritten;
    }
    if (SYNCED_WRITES === 0) await handle.datasync();
  }

  writeAtOnce(position: number, bytes: Uint8Array): void {
    const { fd } = this.#handle!;
    for (let done = 0; done < bytes.length;) {
      done += writeSync(fd, bytes, done, bytes.length - done, position + done);
    }
    if (SYNCED_WRITES === 0) fdatasyncSync(fd);
  }

  async close(): Promise<void> {
    const handle = this.#handle;
    this.#handle = undefined;
    this.sizeBytes = 0;
    await handle?.close();
  }

  /** Uses a handle that does not sync each write. Returns undefined if there is no file. */
  async #withFile<Result>(work: (handle: FileHandle) => Promise<Result>): Promise<Result | undefined> {
    const handle = await open(this.path, 'r+').catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
    if (handle === undefined) return undefined;
    try {
      return await work(handle);
    } finally {
      await handle.close();
    }
  }
}

async function writeZeros(handle: FileHandle, start: number, end: number): Promise<void> {
  const chunkCount = Math.ceil((end - start) / ZEROS.length);
  const starts = Array.from({ length: chunkCount }, (_, chunk) => start + chunk * ZEROS.length);
  await mapInBatches(starts, ZERO_WRITES_MAX, async (from) => {
    const to = Math.min(from + ZEROS.length, end);
    for (let at = from; at < to;) at += (await handle.write(ZEROS, 0, to - at, at)).bytesWritten;
  });
  await handle.datasync();
}

function translated<Result>(work: Promise<Result>): Promise<Result> {
  return work.catch((thrown) => {
    throw toStoreError(thrown);
  });
}
