import type { ClassicLevel } from 'classic-level';
import type { RowIterator, RowIteratorOptions } from '../level/level-store.js';
import { countClosedIterator } from './closed-iterators.js';

export type NativeLevel = ClassicLevel<Uint8Array, Uint8Array>;

/** A database that knows which of its scans are open, because closing it would break them off. */
export class ScannedLevel {
  readonly database: NativeLevel;
  /** When each open scan began, oldest first. */
  readonly #scans = new Set<{ readonly beganAtMs: number }>();
  readonly #preloads = new Set<Promise<unknown>>();
  #onIdle: (() => void) | undefined;

  constructor(database: NativeLevel) {
    this.database = database;
  }

  get isIdle(): boolean {
    return this.#scans.size === 0;
  }

  get oldestScanAgeMs(): number {
    for (const { beganAtMs } of this.#scans) return performance.now() - beganAtMs;
    return 0;
  }

  /** Returns a function that says whether the scans that are open now have ended. */
  watchOpenScans(): () => boolean {
    const open = [...this.#scans];
    return () => !open.some((scan) => this.#scans.has(scan));
  }

  iterator(options: RowIteratorOptions): RowIterator {
    const iterator = this.database.iterator(options);
    const scan = { beganAtMs: performance.now() };
    this.#scans.add(scan);
    let slots = 0;
    let lastPage: [Uint8Array, Uint8Array][] = [];
    return {
      nextv: async (rowsMax) => {
        const rows = await iterator.nextv(rowsMax);
        slots = Math.max(slots, rowsMax);
        if (rows.length > 0) lastPage = rows;
        return rows;
      },
      close: async () => {
        await iterator.close();
        if (this.#scans.delete(scan) && this.isIdle) this.#onIdle?.();
        countClosedIterator(slots, lastPage);
      },
    };
  }

  /** Reads rows in the thread pool, and drops them. Closing the database waits for it. */
  async preload(keys: Uint8Array[]): Promise<void> {
    const reading = this.database.getMany(keys);
    this.#preloads.add(reading);
    await reading.finally(() => this.#preloads.delete(reading));
  }

  /** Resolves when the preloads that are running now have ended. */
  async untilPreloadsEnd(): Promise<void> {
    await Promise.allSettled(this.#preloads);
  }

  /** Resolves when no scan is open. Only the latest caller is woken. */
  async untilIdle(): Promise<void> {
    if (this.isIdle) return;
    await new Promise<void>((resolve) => {
      this.#onIdle = resolve;
    });
  }
}
