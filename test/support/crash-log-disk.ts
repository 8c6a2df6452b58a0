import { assert } from '../../src/lib/assert.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { StoreError } from '../../src/ports/key-value-store.js';
import { type LogFiles, SECTOR_BYTES, type Segment, SPARE_BYTES } from '../../src/ports/log-files.js';

export const SEGMENTS: readonly Segment[] = [0, 1];

/** The durable bytes of both files. */
export type LogImage = readonly [Buffer, Buffer];

/** A call that changes a file. */
export interface LogWrite {
  readonly kind: 'write' | 'zero';
  readonly segment: Segment;
  readonly position: number;
  readonly bytes: Uint8Array;
}

interface WriteInFlight extends LogWrite {
  readonly acknowledge: () => void;
  readonly reject: (error: StoreError) => void;
}

/**
 * The files of a write-ahead log in memory, on a disk that can lose power, fail and fill up. Acknowledged writes
 * survive. The seed decides which sectors of any other write do. Bytes stay until they are overwritten, so a reused file
 * keeps its stale records.
 */
export class CrashLogDisk {
  /** Called when a write has begun, before it is durable. */
  onWriteStarted: (write: LogWrite) => void = () => undefined;
  private readonly random: Prng;
  private readonly contents: [Buffer, Buffer] = [Buffer.alloc(0), Buffer.alloc(0)];
  private inFlight: WriteInFlight[] = [];
  /** Writes of a killed process that are only in the page cache. */
  private unsynced: LogWrite[] = [];
  private areWritesHeld = false;
  private nextFailure: 'full' | 'failed' | undefined;
  private crashes = 0;

  constructor(random: Prng) {
    this.random = random;
  }

  /** Returns the files for one process. After a crash they reject every call, so that a dead process writes nothing. */
  files(): LogFiles {
    const { crashes } = this;
    const begin = (segment: Segment) => {
      if (crashes !== this.crashes) throw new StoreError('closed', 'the process has crashed');
      assert(!this.inFlight.some((write) => write.segment === segment), 'a file has one call in flight');
    };
    return {
      read: async (segment) => {
        begin(segment);
        this.sync(segment);
        return Buffer.from(this.contents[segment]);
      },
      write: async (segment, position, bytes) => {
        begin(segment);
        this.extend(segment, position + bytes.length + SPARE_BYTES);
        await this.write({ kind: 'write', segment, position, bytes: Buffer.from(bytes) });
      },
      zero: async (segment, sizeBytes) => {
        begin(segment);
        this.sync(segment);
        const bytes = Buffer.alloc(Math.min(sizeBytes, this.contents[segment].length));
        await this.write({ kind: 'zero', segment, position: 0, bytes });
      },
      close: async () => {
        if (crashes === this.crashes) assert(this.inFlight.length === 0, 'no call is in flight at a close');
      },
    };
  }

  get writesUnderWay(): number {
    return this.inFlight.length;
  }

  /** From now on writes stay in flight until `releaseWrite`, `releaseWrites` or a crash. */
  holdWrites(): void {
    this.areWritesHeld = true;
  }

  /** Makes the oldest write in flight durable, and acknowledges it. With a segment, only a write to that file counts. */
  releaseWrite(segment?: Segment): void {
    const write = this.inFlight.find((one) => one.segment === (segment ?? one.segment));
    if (write === undefined) return;
    this.inFlight = this.inFlight.filter((one) => one !== write);
    this.sync(write.segment);
    this.keep(write, () => true);
    write.acknowledge();
  }

  /** Lets all writes through, and holds no further ones. */
  releaseWrites(): void {
    this.areWritesHeld = false;
    while (this.inFlight.length > 0) this.releaseWrite();
  }

  /** The next write fails with ENOSPC or EIO, and leaves any of its sectors on the disk. */
  failNextWrite(reason: 'full' | 'failed'): void {
    this.nextFailure = reason;
  }

  /** Cuts the power. The disk keeps any subset of the sectors that were not synced. */
  powerLoss(): void {
    for (const write of [...this.unsynced.splice(0), ...this.crash('the power was lost')]) this.tear(write);
  }

  /**
   * Kills the process, but not the machine. A write in flight may have reached the page cache, whole or up to some
   * sector. The next call to its file makes that durable, unless the power fails first.
   */
  kill(): void {
    for (const write of this.crash('the process was killed')) {
      const sectors = this.random.chance(0.5) ? sectorsOf(write) : this.random.below(sectorsOf(write) + 1);
      const sizeBytes = Math.max(0, sectors * SECTOR_BYTES - (write.position % SECTOR_BYTES));
      this.unsynced.push({ ...write, bytes: write.bytes.subarray(0, sizeBytes) });
    }
  }

  /** Returns the durable bytes themselves: a test damages the disk by changing them. */
  image(): LogImage {
    return [...this.contents];
  }

  /** Replaces both files with copies of these. */
  restore(image: readonly Uint8Array[]): void {
    for (const segment of SEGMENTS) this.contents[segment] = Buffer.from(image[segment]!);
  }

  private write(write: LogWrite): Promise<void> {
    const reason = this.nextFailure;
    if (reason !== undefined) {
      this.nextFailure = undefined;
      this.tear(write);
      throw new StoreError(reason, reason === 'full' ? 'No space left on device' : 'Input/output error');
    }
    return new Promise((acknowledge, reject) => {
      this.inFlight.push({ ...write, acknowledge, reject });
      this.onWriteStarted(write);
      if (!this.areWritesHeld) this.releaseWrite(write.segment);
    });
  }

  /** Returns the writes that were in flight. */
  private crash(why: string): LogWrite[] {
    this.crashes += 1;
    this.areWritesHeld = false;
    this.nextFailure = undefined;
    const writes = this.inFlight.splice(0);
    for (const { reject } of writes) reject(new StoreError('closed', why));
    return writes;
  }

  private sync(segment: Segment): void {
    if (this.unsynced.length === 0) return;
    for (const write of this.unsynced) if (write.segment === segment) this.keep(write, () => true);
    this.unsynced = this.unsynced.filter((write) => write.segment !== segment);
  }

  /** A uniform subset of many sectors would never be one of the edge cases, so those are drawn on purpose. */
  private tear(write: LogWrite): void {
    const { random } = this;
    const chosen = random.below(Math.max(1, sectorsOf(write)));
    const isKept = random.pick<(sector: number) => boolean>([
      () => true,
      () => false,
      (sector) => sector < chosen,
      (sector) => sector > chosen,
      (sector) => sector !== chosen,
      () => random.chance(0.5),
    ]);
    this.keep(write, isKept);
  }

  /** @param isKept takes the sector's number within the write */
  private keep(write: LogWrite, isKept: (sector: number) => boolean): void {
    const { segment, position, bytes } = write;
    const offset = position % SECTOR_BYTES;
    for (let sector = sectorsOf(write) - 1; sector >= 0; sector--) {
      if (!isKept(sector)) continue;
      const start = Math.max(0, sector * SECTOR_BYTES - offset);
      const end = Math.min(bytes.length, (sector + 1) * SECTOR_BYTES - offset);
      this.contents[segment].set(bytes.subarray(start, end), position + start);
    }
  }

  /** Like the real files, these grow ahead of the writes. */
  private extend(segment: Segment, sizeBytes: number): void {
    const before = this.contents[segment];
    if (sizeBytes <= before.length) return;
    this.contents[segment] = Buffer.alloc(Math.max(sizeBytes, 2 * before.length));
    this.contents[segment].set(before);
  }
}

function sectorsOf({ position, bytes }: LogWrite): number {
  return bytes.length === 0 ? 0 : Math.ceil(((position % SECTOR_BYTES) + bytes.length) / SECTOR_BYTES);
}
