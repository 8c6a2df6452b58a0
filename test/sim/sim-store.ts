/**
 * The simulated disk holds the write-ahead log too. Its segments are so small that a run reuses them many times. A
 * power loss keeps any subset of the sectors in flight, and some crashes wait for a flush, a change of segment or its
 * zeroing.
 *
 * A damaged record must make the node refuse its store, and removed data must leave the raw bytes of both segments.
 * Some clusters begin without the log, and most of them are upgraded during the faults.
 */

import { Prng } from '../../src/lib/numbers/prng.js';
import {
  type ByteRange,
  type ByteRanges,
  type KeyValueStore,
  type Row,
  type RowScan,
  type ScanOptions,
  StoreError,
  type WriteBatch,
} from '../../src/ports/key-value-store.js';
import type { LogFiles } from '../../src/ports/log-files.js';
import { CrashLogDisk, type LogWrite } from '../support/crash-log-disk.js';
import { CrashStore } from '../support/crash-store.js';
import { type DiskImage, provenRecords, replayImage } from '../support/disk-image.js';
import { SortedStore } from '../support/sorted-store.js';
import { exponential } from './exponential.js';
import type { ProcessGate } from './process-gate.js';
import type { SimTime } from './sim-clock.js';

/** How slow a disk is, in simulated milliseconds. */
export interface DiskOptions {
  writeMsMin: number;
  writeMsMean: number;
  /** Some writes take as long as a garbage collection inside an SSD, or a busy neighbour. */
  stallProbability: number;
  stallMsMean: number;
  /** Of each step of a scan. */
  readMs: number;
  /** What a flush of the write-ahead log takes beyond any other write. */
  flushMsMean?: number;
  /** Even a write over old bytes needs room, as on Btrfs and ZFS. */
  isCopyOnWrite?: boolean;
}

export const CALM_DISK: DiskOptions = {
  writeMsMin: 0.3,
  writeMsMean: 0.3,
  stallProbability: 0,
  stallMsMean: 100,
  readMs: 0.05,
};

/** `rows` go to the key-value store, and the others to the write-ahead log. */
export type WriteKind = 'rows' | 'record' | 'start of a segment' | 'zeros';

/** Keys begin with the format and the kind of the row. */
const KIND_END = 2;

/**
 * A node's disk: a crash store and the files of a write-ahead log, whose writes take simulated time. It outlives the
 * node's processes. A crash keeps what was acknowledged and, as the seed says, some of what was under way.
 */
export class SimStore implements KeyValueStore {
  options: DiskOptions;
  /** Told of each write that begins, before it is durable. */
  onWriteStarted: (kind: WriteKind) => void = () => undefined;
  /** No room: writes fail, and so does opening it. */
  isFull = false;
  /** A read or a write has failed as it was to, since the process started that uses it. */
  hasFailed = false;
  /** Of the process that uses it at the moment. */
  gate: ProcessGate | undefined;
  readonly log: CrashLogDisk;
  private readonly rows = new SortedStore();
  private readonly store: CrashStore;
  private readonly time: SimTime;
  private readonly random: Prng;
  private onWriteFailed: (() => void) | undefined;
  private onReadFailed: (() => void) | undefined;
  private busyUntilMs = 0;
  /** The ends of the writes that wait for a hung disk, in order. Undefined while the disk works. */
  private hungWrites: (() => void)[] | undefined;
  private readonly damaged: [key: string, value: Uint8Array][] = [];
  private wasLogDamaged = false;
  /** Counts the times that the power was there, so that a write of an earlier one ends nothing. */
  private powerOns = 0;

  constructor(time: SimTime, random: Prng, options: DiskOptions = CALM_DISK) {
    this.time = time;
    this.random = random;
    this.options = options;
    this.store = new CrashStore({ seed: random.uint32(), durable: this.rows });
    this.log = new CrashLogDisk(Prng.seeded(random.uint32()));
    this.log.onWriteStarted = (write) => {
      this.endAt(time.nowMs + this.writeMs(), () => this.log.releaseWrite(write.segment));
      this.onWriteStarted(kindOf(write));
    };
  }

  async open(): Promise<void> {
    if (this.isFull) throw new StoreError('full', 'No space left on device');
    await this.store.open();
    this.store.holdWrites();
    this.busyUntilMs = this.time.nowMs;
  }

  close(): Promise<void> {
    return this.store.close();
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    this.failReadIfPlanned();
    return this.store.getSync(key);
  }

  scan(range: ByteRange, options?: ScanOptions): RowScan {
    const scan = this.store.scan(range, options);
    const failIfPlanned = () => this.failReadIfPlanned();
    const pause = () => this.time.sleep(this.options.readMs);
    let isOver = false;
    return {
      async next(rowsMax: number): Promise<Row[]> {
        // At its end it does not ask the disk once more: LevelDB knows by then.
        if (!isOver) {
          await pause();
          failIfPlanned();
        }
        const rows = await scan.next(rowsMax);
        isOver = rows.length < rowsMax;
        return rows;
      },
      close: () => scan.close(),
    };
  }

  batch(): WriteBatch {
    return new SlowBatch(this.store.batch(), (batch) => this.write(batch));
  }

  compact(ranges: ByteRanges): Promise<void> {
    return this.store.compact(ranges);
  }

  /** Returns the files of the write-ahead log for a new process. Their writes may overtake those of rows. */
  logFiles(): LogFiles {
    const { log } = this;
    const files = log.files();
    const startedIn = this.powerOns;
    const failIfPlanned = (isGrowing: boolean) => {
      if (startedIn !== this.powerOns) return;
      const failure = this.takeWriteFailure(isGrowing || this.options.isCopyOnWrite === true);
      if (failure !== undefined) log.failNextWrite(failure);
    };
    log.holdWrites();
    return {
      read: async (segment) => {
        await this.time.sleep(this.options.readMs);
        if (startedIn === this.powerOns) this.failReadIfPlanned();
        return await files.read(segment);
      },
      write: (segment, position, bytes) => {
        failIfPlanned(position + bytes.length > log.image()[segment].length);
        return files.write(segment, position, bytes);
      },
      zero: (segment, sizeBytes) => {
        failIfPlanned(false);
        return files.zero(segment, sizeBytes);
      },
      close: () => files.close(),
    };
  }

  /** No write ends until `endHang`, even after a restart. Reads go on, as from the page cache. */
  hang(): void {
    this.hungWrites ??= [];
  }

  /** The hung writes complete. */
  endHang(): void {
    for (const complete of this.hungWrites ?? []) this.time.schedule(0, complete);
    this.hungWrites = undefined;
  }

  get writesUnderWay(): number {
    return this.store.writesUnderWay + this.log.writesUnderWay;
  }

  /** Undefined: none is to fail. A restart of the process changes nothing about that. @param onFailed called when it does */
  failNextWrite(onFailed: (() => void) | undefined): void {
    this.onWriteFailed = onFailed;
  }

  /** The same of reads. */
  failNextRead(onFailed: (() => void) | undefined): void {
    this.onReadFailed = onFailed;
  }

  /** The node's machine goes dark. The next `open` shows what was kept. */
  async powerLoss(): Promise<void> {
    this.powerOns += 1;
    this.log.powerLoss();
    await this.store.powerLoss();
  }

  /** Only the process ends. A write to the log may stay in the page cache, where a later power loss can still take it. */
  async kill(): Promise<void> {
    this.powerOns += 1;
    this.log.kill();
    await this.store.powerLoss();
  }

  /**
   * A row on the disk is not what it was: one bit is another, or all are zero. Of whatever kind, however many rows there
   * are of others.
   * @returns whether there was any
   */
  damageRow(): boolean {
    const { random, rows } = this;
    const keysOfKinds = new Map<string, string[]>();
    for (const [key, value] of rows.image()) {
      const kind = key.slice(0, KIND_END);
      if (value.length > 0) keysOfKinds.set(kind, [...(keysOfKinds.get(kind) ?? []), key]);
    }
    if (keysOfKinds.size === 0) return false;
    const key = random.pick(random.pick([...keysOfKinds.values()]));
    const value = Buffer.from(rows.valueOf(key)!);
    if (random.chance(0.5)) value[random.below(value.length)]! ^= 1 << random.below(8);
    else value.fill(0);
    rows.alter(key, value);
    this.damaged.push([key, value]);
    return true;
  }

  /**
   * Flips a bit of a record that the next start needs, or zeroes the record.
   * @returns whether there was any
   */
  damageRecord(): boolean {
    const { random, log } = this;
    const records = provenRecords(this.image());
    if (records.length === 0) return false;
    const { segment, position, sizeBytes } = random.pick(records);
    const record = log.image()[segment].subarray(position, position + sizeBytes);
    if (random.chance(0.5)) record[random.below(sizeBytes)]! ^= 1 << random.below(8);
    else record.fill(0);
    this.wasLogDamaged = true;
    return true;
  }

  /** Whether a damaged row or record is still there. A record is gone once the store has its rows. */
  get isDamaged(): boolean {
    const isLogDamaged = this.wasLogDamaged && typeof replayImage(this.image()) === 'string';
    return isLogDamaged || this.damaged.some(([key, value]) => this.rows.valueOf(key) === value);
  }

  get isReadToFail(): boolean {
    return this.onReadFailed !== undefined;
  }

  get wasDamaged(): boolean {
    return this.wasLogDamaged || this.damaged.length > 0;
  }

  /** What is durable. */
  image(): DiskImage {
    return { rows: this.rows.image(), log: this.log.image() };
  }

  /** A new disk that has these contents from the start. */
  restore({ rows, log }: DiskImage): void {
    this.rows.restore(rows);
    this.log.restore(log);
  }

  private failReadIfPlanned(): void {
    const { onReadFailed } = this;
    if (onReadFailed === undefined) return;
    this.onReadFailed = undefined;
    this.hasFailed = true;
    onReadFailed();
    throw new StoreError('failed', 'Input/output error');
  }

  private write(batch: WriteBatch): Promise<void> {
    const failure = this.takeWriteFailure(true);
    if (failure !== undefined) {
      this.store.failNextWrite(failure);
      return batch.write();
    }
    const written = batch.write();
    this.busyUntilMs = Math.max(this.busyUntilMs, this.time.nowMs) + this.writeMs() + this.flushMs();
    this.endAt(this.busyUntilMs, () => void this.store.releaseWrite());
    this.onWriteStarted('rows');
    return written;
  }

  /** Returns how the write that begins now must fail, if it must. */
  private takeWriteFailure(needsRoom: boolean): 'full' | 'failed' | undefined {
    const { onWriteFailed } = this;
    if (this.isFull && needsRoom) return 'full';
    if (onWriteFailed === undefined) return undefined;
    this.onWriteFailed = undefined;
    this.hasFailed = true;
    onWriteFailed();
    return 'failed';
  }

  /** Ends a write, unless the process crashes first. */
  private endAt(atMs: number, release: () => void): void {
    const startedIn = this.powerOns;
    const end = () => {
      if (startedIn === this.powerOns) release();
    };
    const complete = () => (this.gate === undefined ? end() : this.gate.pass('arrival', end));
    this.time.scheduleAt(atMs, () =>
      this.hungWrites === undefined ? complete() : this.hungWrites.push(complete),
    );
  }

  private flushMs(): number {
    const { flushMsMean = 0 } = this.options;
    const hasLog = this.log.image().some(({ length }) => length > 0);
    return hasLog && flushMsMean > 0 ? exponential(this.random, flushMsMean) : 0;
  }

  private writeMs(): number {
    const { writeMsMin, writeMsMean, stallProbability, stallMsMean } = this.options;
    const stallMs = this.random.chance(stallProbability) ? exponential(this.random, stallMsMean) : 0;
    return writeMsMin + exponential(this.random, writeMsMean) + stallMs;
  }
}

function kindOf({ kind, position }: LogWrite): WriteKind {
  if (kind === 'zero') return 'zeros';
  return position === 0 ? 'start of a segment' : 'record';
}

/** A batch whose write takes its time. */
class SlowBatch implements WriteBatch {
  private readonly batch: WriteBatch;
  private readonly writeSlowly: (batch: WriteBatch) => Promise<void>;

  constructor(batch: WriteBatch, writeSlowly: (batch: WriteBatch) => Promise<void>) {
    this.batch = batch;
    this.writeSlowly = writeSlowly;
  }

  get sizeBytes(): number {
    return this.batch.sizeBytes;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.batch.put(key, value);
  }

  delete(key: Uint8Array): void {
    this.batch.delete(key);
  }

  write(): Promise<void> {
    return this.writeSlowly(this.batch);
  }
}
