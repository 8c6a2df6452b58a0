/**
 * Keeps reads of the disk off the main thread. A synchronous read of LevelDB is several times cheaper than one in the
 * thread pool, but it stops the whole node if it misses the page cache. Nothing says beforehand whether it will.
 *
 * So the reads are timed. While too many of them are slow, callers preload their rows in the thread pool. A preload
 * returns nothing: it only brings the row into LevelDB's cache and the page cache, where the caller's own read finds it.
 * Therefore it cannot make an answer stale, and it does no harm if it fails or is left out.
 *
 * A read is also slow if its thread waits for a core. Preloads make that worse, because they read every row twice. So a
 * slow read counts only if the process has read a disk, wherever the operating system reports that.
 */

import { latin1Text } from '../../lib/binary/bytes.js';
import { Queue } from '../../lib/collections/queue.js';
import type { Clock } from '../../ports/clock.js';
import type { RemoteRows, RowHold } from '../../ports/remote-rows.js';

/** A read from memory takes about 0.01 ms, and a preload costs the main thread about 0.05 ms. */
const SLOW_READ_MS = 0.25;
/** Preloading begins after this many slow reads. A single one may only have met a garbage collection or a busy CPU. */
export const SLOW_READS_MIN = 8;
/** This many fast reads make up for a slow one. */
export const FAST_READS_PER_SLOW_READ = 32;
/** Preloading ends this long after the last slow read. If the disk is still slow, the next miss or two begin it again. */
export const PRELOAD_PERIOD_MS = 1000;
/**
 * Rows that wait to be read from a slow disk. Past this limit, further ones are read on the main thread, which delays
 * all calls.
 */
export const WAITING_ROWS_MAX = 8192;
/** A long queue is read in batches, because each task of the thread pool costs CPU time. */
const ROWS_PER_TASK_MAX = 4;

export interface SlowReadsOptions {
  clock: Pick<Clock, 'monotonicMs'>;
  /** Reads the rows on another thread, and drops them. */
  preload: (keys: Uint8Array[]) => Promise<void>;
  /** Grows when the process reads a disk. Without it, every slow read is taken for a read of the disk. */
  diskReadCount?: (() => number) | undefined;
  /** The most preloads at a time. Leave a thread of the pool to the write-ahead log. */
  threadsMax: number;
}

interface WaitingRow {
  readonly key: Uint8Array;
  readonly onLoaded: () => void;
}

export class SlowReads implements RemoteRows {
  /** Whether the row can be read without the store. */
  readonly isLoaded: (key: Uint8Array) => boolean;
  readonly #options: SlowReadsOptions;
  readonly #waiting = new Queue<WaitingRow>(WAITING_ROWS_MAX);
  #threadCount = 0;
  /** Recent slow reads, less what fast ones have made up for. */
  #slowCount = 0;
  #slowUntilMs: number | undefined;
  /** The count at the last slow read. */
  #diskReadCount: number | undefined;

  constructor(options: SlowReadsOptions, isLoaded: (key: Uint8Array) => boolean) {
    this.#options = options;
    this.isLoaded = isLoaded;
    this.#diskReadCount = options.diskReadCount?.();
  }

  get areSlow(): boolean {
    if (this.#slowUntilMs === undefined) return false;
    if (this.#options.clock.monotonicMs() < this.#slowUntilMs) return true;
    this.#slowUntilMs = undefined;
    return false;
  }

  /** Reads a row on the main thread, and records how long that took. */
  read(store: { getSync(key: Uint8Array): Uint8Array | undefined }, key: Uint8Array): Uint8Array | undefined {
    const { clock } = this.#options;
    const beganAtMs = clock.monotonicMs();
    const value = store.getSync(key);
    const endedAtMs = clock.monotonicMs();
    if (endedAtMs - beganAtMs >= SLOW_READ_MS && this.#mayHaveReadDisk()) {
      this.#slowCount = Math.min(SLOW_READS_MIN, this.#slowCount + 1);
      if (this.#slowCount === SLOW_READS_MIN) this.#slowUntilMs = endedAtMs + PRELOAD_PERIOD_MS;
    } else if (this.#slowCount > 0 && !this.areSlow) {
      // A read after a preload is fast on any disk, so it does not count.
      this.#slowCount = Math.max(0, this.#slowCount - 1 / FAST_READS_PER_SLOW_READ);
    }
    return value;
  }

  hold(): RowHold {
    return new Preloads(this);
  }

  /** Returns false if too many rows wait. */
  enqueue(row: WaitingRow): boolean {
    if (!this.#waiting.push(row)) return false;
    if (this.#threadCount < this.#options.threadsMax) void this.#loadWaiting();
    return true;
  }

  /** It compares with the last slow read, because a system call before every read would cost too much. */
  #mayHaveReadDisk(): boolean {
    const before = this.#diskReadCount;
    this.#diskReadCount = this.#options.diskReadCount?.();
    return before === undefined || this.#diskReadCount !== before;
  }

  async #loadWaiting(): Promise<void> {
    const { preload, threadsMax } = this.#options;
    this.#threadCount++;
    while (this.#waiting.size > 0) {
      const length = Math.min(ROWS_PER_TASK_MAX, Math.ceil(this.#waiting.size / threadsMax));
      const rows = Array.from({ length }, () => this.#waiting.shift()!);
      // The caller's own read meets the same failure, and reports it.
      await preload(rows.map(({ key }) => key)).catch(() => undefined);
      for (const { onLoaded } of rows) onLoaded();
    }
    this.#threadCount--;
  }
}

/** The rows of one caller. It pins nothing, because a row that was evicted again can still be read. */
class Preloads implements RowHold {
  readonly #reads: SlowReads;
  /** Whether each added row is loaded, by its key as `latin1Text` makes it. */
  #rows: Map<string, boolean> | undefined;
  #loadingCount = 0;
  #loaded: Promise<void> | undefined;
  #onLoaded: (() => void) | undefined;

  constructor(reads: SlowReads) {
    this.#reads = reads;
  }

  add(key: Uint8Array): boolean {
    const keyText = latin1Text(key);
    this.#rows ??= new Map();
    const rows = this.#rows;
    const isLoaded = rows.get(keyText);
    if (isLoaded !== undefined) return isLoaded;
    const onLoaded = () => {
      rows.set(keyText, true);
      if (--this.#loadingCount > 0) return;
      this.#loaded = undefined;
      this.#onLoaded?.();
    };
    const isLoading = !this.#reads.isLoaded(key) && this.#reads.enqueue({ key: Buffer.from(key), onLoaded });
    rows.set(keyText, !isLoading);
    if (isLoading) this.#loadingCount++;
    return !isLoading;
  }

  loaded(): Promise<void> | undefined {
    if (this.#loadingCount === 0) return undefined;
    this.#loaded ??= new Promise((resolve) => {
      this.#onLoaded = resolve;
    });
    return this.#loaded;
  }

  release(): void {}
}
