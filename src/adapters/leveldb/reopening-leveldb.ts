import { setTimeout as sleep } from 'node:timers/promises';
import { Semaphore } from '../../lib/async/semaphore.js';
import { freeBytesOf } from '../../lib/system/directories.js';
import type { ByteRange } from '../../ports/key-value-store.js';
import type { ChainedBatch } from '../level/level-batch.js';
import type { LevelDatabase, RowIterator, RowIteratorOptions } from '../level/level-store.js';
import type { WriteGate } from '../level/write-gate.js';
import { LevelDbInstance } from './leveldb-instance.js';
import type { LevelDbSettings } from './leveldb-options.js';
import type { NativeLevel } from './native-level.js';
import { StandIn } from './stand-in.js';

/** MANIFEST grows by less than 1 KB for each batch, so its size is checked only this often. */
const WRITES_PER_CHECK = 100;
/** A reopen waits this long for scans, and is put off while an older one is open. */
const SCAN_WAIT_MS_MAX = 500;

/**
 * An open LevelDB whose MANIFEST has a bound. LevelDB appends to that file with every flush and compaction, and begins
 * a new one only when it opens. So it is closed and opened when the file has grown too large.
 *
 * Callers do not notice. Writes and compactions wait, a `StandIn` answers reads, and open scans end first. If there is
 * no such moment, or the stand-in cannot be made, the next check tries again.
 *
 * The bound is needed because an open takes memory for every table that the file has ever named. Between two
 * compactions, a reopen holds the writes and flushes LevelDB's memory into a table, while commits go on in our own log.
 * It opens the stand-in, waits half a second at most for the earlier scans, and closes and opens LevelDB, which empties
 * the block cache. The stand-in is deleted once its scans have ended, or by the next open. A kill at any step is an
 * ordinary crash. Without hard links, free space or a pause in long scans, the file goes on growing, and `ringfold
 * status` warns. A start reads the file in chunks, and replaces one of over 16 MiB with a list of the live tables
 * before LevelDB reads it.
 *
 * Lookups cannot fail with a retryable error instead, because Raft and the state machines read through the same call.
 * Fewer, larger tables do not help either. With 8 MiB an erasure wrote over twice as much. With 16 MiB, opening a table
 * took over ten times as long, and most uncached lookups in a large store do that on the main thread.
 */
export class ReopeningLevelDb implements LevelDatabase {
  /** The size of MANIFEST, while it is past twice its bound. */
  overgrownManifestBytes: number | undefined;
  readonly #settings: LevelDbSettings;
  readonly #gate: WriteGate;
  /** Compactions and reopens run one at a time. They take their turn here before they enter the gate. */
  readonly #turns = new Semaphore(1);
  #instance: LevelDbInstance;
  /** The instance's database, or the stand-in. */
  #reader: NativeLevel;
  #standIn: StandIn | undefined;
  /** The compaction that waits for its turn. Further calls add their ranges to it. */
  #next: { ranges: ByteRange[]; done: Promise<void> } | undefined;
  #writeCount = 0;

  private constructor(settings: LevelDbSettings, gate: WriteGate, instance: LevelDbInstance) {
    this.#settings = settings;
    this.#gate = gate;
    this.#instance = instance;
    this.#reader = instance.level;
  }

  static async open(settings: LevelDbSettings, gate: WriteGate): Promise<ReopeningLevelDb> {
    const instance = await LevelDbInstance.open(settings, gate);
    try {
      await new StandIn(settings.directory).remove();
    } catch (thrown) {
      await instance.level.close();
      throw thrown;
    }
    return new ReopeningLevelDb(settings, gate, instance);
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return this.#reader.getSync(key);
  }

  preload(keys: Uint8Array[]): Promise<void> {
    return this.#reader.preload(keys);
  }

  iterator(options: RowIteratorOptions): RowIterator {
    return this.#reader.iterator(options);
  }

  sizeBytes(range: ByteRange): Promise<number> {
    return this.#reader.sizeBytes(range);
  }

  /** Call it inside the gate. */
  batch(): ChainedBatch {
    // A compaction ends with a check of its own. The gate keeps a failure that matters, and fails the next write.
    if (++this.#writeCount % WRITES_PER_CHECK === 0 && this.#turns.isIdle)
      this.#turns.run(() => this.#boundManifest()).catch(() => undefined);
    return this.#instance.level.batch();
  }

  untilWriteIsSafe(): Promise<void> {
    return this.#instance.compactions.untilWriteIsSafe();
  }

  compact(ranges: readonly ByteRange[]): Promise<void> {
    this.#next ??= {
      ranges: [],
      done: Promise.resolve().then(() => this.#turns.run(() => this.#compactNext())),
    };
    this.#next.ranges = this.#next.ranges.concat(ranges);
    return this.#next.done;
  }

  /** Call it after the gate is closed. A compaction then fails at its next step. */
  async close(): Promise<void> {
    try {
      await this.#instance.level.close();
    } finally {
      // If this fails, the next open removes the stand-in.
      await this.#turns.run(async () => await this.#standIn?.remove()).catch(() => undefined);
    }
  }

  async #compactNext(): Promise<void> {
    const { ranges } = this.#next!;
    this.#next = undefined;
    // After a failed write or reopen, this fails with the same error.
    await this.#gate.run(async () => undefined);
    await this.#removeIdleStandIn();
    await this.#instance.compactions.compact(ranges);
    await this.#instance.scrub();
    await this.#boundManifest();
  }

  async #removeIdleStandIn(): Promise<void> {
    if (this.#standIn === undefined || this.#standIn.hasScans || this.#reader !== this.#instance.level)
      return;
    await this.#standIn.remove();
    this.#standIn = undefined;
  }

  async #boundManifest(): Promise<void> {
    const instance = this.#instance;
    const sizeBytesMax = 2 * instance.manifestBytesAtOpen + this.#settings.manifestGrowthBytesMax;
    const sizeBytes = await instance.manifestBytes();
    if (sizeBytes <= sizeBytesMax) return;
    await this.#removeIdleStandIn();
    if (this.#canReopen(sizeBytesMax)) await this.#reopen();
    const isOvergrown = this.#instance === instance && sizeBytes > 2 * sizeBytesMax;
    this.overgrownManifestBytes = isOvergrown ? sizeBytes : undefined;
  }

  #canReopen(manifestBytes: number): boolean {
    const { directory, writeBufferSizeBytes } = this.#settings;
    return (
      this.#standIn === undefined &&
      this.#reader.oldestScanAgeMs < SCAN_WAIT_MS_MAX &&
      freeBytesOf(directory) >= 4 * writeBufferSizeBytes + manifestBytes
    );
  }

  async #reopen(): Promise<void> {
    const instance = this.#instance;
    const standIn = new StandIn(this.#settings.directory);
    this.#standIn = standIn;
    const linkAllRows = async () =>
      (await instance.compactions.flush()) ? await standIn.linkTables(() => instance.liveFiles()) : undefined;
    // Most of the work is done before writes are held. A file system without hard links fails here.
    if (await linkAllRows().catch(() => undefined)) {
      await this.#gate.run(async () => {
        const reader = await linkAllRows()
          .then((live) => live && standIn.open(live))
          .catch(() => undefined);
        if (reader !== undefined) await this.#reopenBehind(reader);
      });
    }
    standIn.retire();
    // The next compaction tries again, and fails rather than leave the links.
    await this.#removeIdleStandIn().catch(() => undefined);
  }

  /** If LevelDB does not open again, reads stay with the stand-in, as they go on after any failed write. */
  async #reopenBehind(standIn: NativeLevel): Promise<void> {
    const { level } = this.#instance;
    this.#reader = standIn;
    // A scan may be waiting for a write that waits here. Only the timer then keeps the process alive.
    const timer = new AbortController();
    await Promise.race([level.untilIdle(), sleep(SCAN_WAIT_MS_MAX, undefined, { signal: timer.signal })]);
    timer.abort();
    if (level.isIdle) {
      await level.close();
      this.#instance = await LevelDbInstance.open(this.#settings, this.#gate);
    }
    this.#reader = this.#instance.level;
  }
}
