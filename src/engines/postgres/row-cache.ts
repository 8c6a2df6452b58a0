import type { RingfoldError } from '../../core/errors.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import { ByteBoundedCache } from '../../partition/rows/byte-bounded-cache.js';
import { ROW_KINDS } from '../../partition/rows/row-kinds.js';
import { type RemoteRows, type RowHold, RowNotLoaded } from '../../ports/remote-rows.js';
import { type Tenure, tenureEnded } from './partition-tenure.js';
import type { KeyRequest, RowLoader } from './row-loader.js';
import { kindOf, slotOf } from './stored-rows.js';

/** A value as `latin1Text` makes it, which takes less memory than a buffer. Null: the database has no such row. */
type Cached = string | null;

/** The approximate heap size of an entry, besides its key and value. */
const ENTRY_OVERHEAD_BYTES = 120;
/**
 * Kinds of rows that are not cached when written. Every append writes them, but they are seldom read again, since
 * partitions cache their customers themselves.
 */
const UNREAD_KINDS: ReadonlySet<number> = new Set([ROW_KINDS.appendId, ROW_KINDS.customer]);

/**
 * Keeps held rows, and recently used rows up to a size, so that they can be read synchronously.
 * Each has the value that its partition's published batches have given it. A key names its tenure by the slot, so what
 * an earlier tenure has left is never read.
 */
export class RowCache implements RemoteRows {
  private readonly held = new Map<string, HeldRow>();
  private readonly recent: ByteBoundedCache<Cached>;
  private readonly loader: RowLoader;
  private readonly tenureOf: (slot: number) => Tenure | undefined;

  constructor(sizeBytesMax: number, loader: RowLoader, tenureOf: (slot: number) => Tenure | undefined) {
    this.recent = new ByteBoundedCache(sizeBytesMax);
    this.loader = loader;
    this.tenureOf = tenureOf;
  }

  /** @throws RowNotLoaded */
  get(key: Uint8Array): Uint8Array | undefined {
    const value = this.find(latin1Text(key));
    if (value === undefined) throw new RowNotLoaded(key);
    return value === null ? undefined : Buffer.from(value, 'latin1');
  }

  isLoaded(key: Uint8Array): boolean {
    return this.find(latin1Text(key)) !== undefined;
  }

  hold(): RowHold {
    return new Hold(this);
  }

  /** Takes a row of a batch that has become durable. It overrides any load in progress, which may have read earlier. */
  writeThrough(keyText: string, value: Uint8Array | null): void {
    const held = this.held.get(keyText);
    if (held !== undefined) held.value = value && latin1Text(value);
    else if (value === null || UNREAD_KINDS.has(kindOf(keyText))) this.recent.delete(keyText);
    else this.keep(keyText, latin1Text(value));
  }

  /** Pins a row in memory for a `Hold`, and starts loading it if needed. The caller must `release` the row. */
  acquire(keyText: string, key: Uint8Array): HeldRow {
    let row = this.held.get(keyText);
    if (row === undefined) {
      row = new HeldRow(this, keyText, this.tenureOf(slotOf(key)), this.recent.peek(keyText));
      this.held.set(keyText, row);
      if (row.value !== undefined) this.recent.delete(keyText);
    }
    row.holderCount++;
    if (row.value === undefined && !row.isLoading) row.load(this.loader);
    return row;
  }

  release(row: HeldRow): void {
    if (--row.holderCount > 0) return;
    this.held.delete(row.keyText);
    if (row.value !== undefined) this.keep(row.keyText, row.value);
  }

  private find(keyText: string): Cached | undefined {
    const held = this.held.get(keyText);
    return held === undefined ? this.recent.get(keyText) : held.value;
  }

  private keep(keyText: string, value: Cached): void {
    this.recent.set(keyText, value, ENTRY_OVERHEAD_BYTES + keyText.length + (value?.length ?? 0));
  }
}

/** A row that is pinned in memory. A running load pins it too, so that the row misses no write in the meantime. */
class HeldRow {
  readonly keyText: string;
  /** Undefined until it is loaded or written. */
  value: Cached | undefined;
  holderCount = 0;
  isLoading = false;
  /** Why the last load has failed. */
  failure: RingfoldError | undefined;
  /** Called when the load has ended. */
  waiters: (() => void)[] | undefined;
  private readonly cache: RowCache;
  private readonly tenure: Tenure | undefined;

  constructor(cache: RowCache, keyText: string, tenure: Tenure | undefined, value: Cached | undefined) {
    this.cache = cache;
    this.keyText = keyText;
    this.tenure = tenure;
    this.value = value;
  }

  load(loader: RowLoader): void {
    const { tenure, keyText } = this;
    if (tenure === undefined) {
      this.failure = tenureEnded();
      return;
    }
    this.isLoading = true;
    this.holderCount++;
    const request: KeyRequest = {
      tenure,
      keyText,
      onLoaded: (value) => {
        if (this.value === undefined) this.value = value === undefined ? null : latin1Text(value);
        this.endLoad(undefined);
      },
      onFailed: (error) => this.endLoad(error),
    };
    loader.load(request);
  }

  private endLoad(failure: RingfoldError | undefined): void {
    const { waiters = [] } = this;
    this.failure = failure;
    this.isLoading = false;
    this.waiters = undefined;
    this.cache.release(this);
    for (const wake of waiters) wake();
  }
}

class Hold implements RowHold {
  private readonly cache: RowCache;
  private rows: Map<string, HeldRow> | undefined;

  constructor(cache: RowCache) {
    this.cache = cache;
  }

  add(key: Uint8Array): boolean {
    const keyText = latin1Text(key);
    this.rows ??= new Map();
    let row = this.rows.get(keyText);
    if (row === undefined) {
      row = this.cache.acquire(keyText, key);
      this.rows.set(keyText, row);
    }
    return row.value !== undefined;
  }

  loaded(): Promise<void> | undefined {
    let loading: HeldRow[] | undefined;
    for (const row of this.rows?.values() ?? []) {
      if (row.value !== undefined) continue;
      if (!row.isLoading) return Promise.reject(row.failure);
      loading ??= [];
      loading.push(row);
    }
    return loading && this.after(loading);
  }

  release(): void {
    for (const row of this.rows?.values() ?? []) this.cache.release(row);
    this.rows = undefined;
  }

  private after(loading: readonly HeldRow[]): Promise<void> {
    return new Promise((resolve) => {
      let leftCount = loading.length;
      const wake = () => {
        if (--leftCount === 0) resolve(this.loaded());
      };
      for (const row of loading) {
        row.waiters ??= [];
        row.waiters.push(wake);
      }
    });
  }
}
