import { decodeCheckpoints, encodeCheckpoints } from '../../codec/derived-rows.js';
import { type Checkpoints, NO_CHECKPOINTS } from '../../core/stream/checkpoints.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import type { PartitionStorage, RowBatch } from '../../ports/storage.js';
import type { FilterMemory } from './bloom-filter.js';
import { KeyRowStatus } from './key-rows.js';
import { ROW_KINDS, type SlotKeys } from './keys.js';
import { type FilteredKind, type RowFilter, RowFilters } from './row-filters.js';

/** Rows that were put and are not durable yet, by key. Null stands for a deletion. */
class StagedRows {
  rows = new Map<string, Uint8Array | null>();
  checkpoints: Checkpoints | undefined;
  hasRemovedKeys = false;

  clear(): void {
    // Use a new map: a cleared one keeps its old values alive until a full garbage collection (see `ChurningMap`).
    if (this.rows.size > 0) this.rows = new Map();
    this.checkpoints = undefined;
    this.hasRemovedKeys = false;
  }
}

/**
 * The rows of views and consumers that later entries are decided from. As with customer rows, two generations are not
 * durable yet: the rows in the batch under way, and the rows for the next one.
 */
export class CheckpointRows {
  readonly filters: RowFilters;
  readonly keyRows = new KeyRowStatus();
  private readonly storage: PartitionStorage;
  private readonly keys: SlotKeys;
  private staged = new StagedRows();
  private sealed = new StagedRows();
  private durable: Checkpoints | undefined;
  /** There may be rows of dropped views or consumers. */
  hasDropped = true;

  constructor(storage: PartitionStorage, keys: SlotKeys, filterMemory: FilterMemory) {
    this.filters = new RowFilters(filterMemory);
    this.storage = storage;
    this.keys = keys;
  }

  /** Returns the durable checkpoints, which readers may see. */
  published(): Checkpoints {
    if (this.durable === undefined) {
      const row = this.storage.getSync(this.keys.checkpoints());
      this.durable = row === undefined ? NO_CHECKPOINTS : decodeCheckpoints(row);
    }
    return this.durable;
  }

  /** Returns the checkpoints for the next entry, including changes that are not durable yet. */
  latest(): Checkpoints {
    return this.staged.checkpoints ?? this.sealed.checkpoints ?? this.published();
  }

  /** As `latest`, for any row. */
  latestRow(key: Buffer): Uint8Array | undefined {
    const text = key.toString('latin1');
    for (const { rows } of [this.staged, this.sealed]) {
      const known = rows.get(text);
      if (known !== undefined) return known ?? undefined;
    }
    return this.storage.getSync(key);
  }

  /** Reads a row that is usually absent, for a write to an index. */
  indexRow(
    age: 'published' | 'latest',
    kind: FilteredKind,
    checkpoint: number,
    rest: Uint8Array,
  ): Uint8Array | undefined {
    if (!this.filters.mayHave(kind, checkpoint, rest)) return undefined;
    const key = this.keys.ofCheckpoint(kind, checkpoint, rest);
    const row = age === 'latest' ? this.latestRow(key) : this.storage.getSync(key);
    // A remote store fetches an entry's rows in one query anyway.
    if (row === undefined && this.storage.remote === undefined)
      this.filters.recordMiss(kind, checkpoint, 'write');
    return row;
  }

  /** False only if no customer has the key after the entries that are applied. It never waits for a remote store. */
  mayHavePosting(checkpoint: number, key: Uint8Array): boolean {
    if (this.storage.remote === undefined)
      return this.indexRow('latest', 'posting', checkpoint, key) !== undefined;
    // This starts the filter's scan, after which the filter alone rules out most keys.
    this.filters.recordMiss('posting', checkpoint, 'search');
    return this.filters.mayHave('posting', checkpoint, key);
  }

  putCheckpoints(batch: RowBatch, checkpoints: Checkpoints): void {
    batch.put(this.keys.checkpoints(), encodeCheckpoints(checkpoints));
    this.staged.checkpoints = checkpoints;
  }

  /** Puts a row, or deletes it (null). */
  put(batch: RowBatch, key: Uint8Array, value: Uint8Array | null, keyText = latin1Text(key)): void {
    if (value === null) batch.delete(key);
    else batch.put(key, value);
    this.staged.rows.set(keyText, value);
    if (value === null) return;
    this.filters.add(key);
    if (key[1] === ROW_KINDS.removedKeys) this.staged.hasRemovedKeys = true;
  }

  /** Empties a filter for a scan that begins now, and adds the rows that the scan may miss because they are not durable. */
  beginFilter(filter: RowFilter): void {
    this.filters.begin(filter);
    for (const { rows } of [this.sealed, this.staged])
      for (const [text, value] of rows) if (value !== null) this.filters.add(Buffer.from(text, 'latin1'));
  }

  /** What was put so far is in the batch that is written next. */
  seal(): void {
    const empty = this.sealed;
    this.sealed = this.staged;
    this.staged = empty;
  }

  /** The sealed rows are durable. Returns the checkpoints if they have changed. */
  publish(): Checkpoints | undefined {
    const { checkpoints: next } = this.sealed;
    if (next !== undefined) {
      const numbers = new Set(next.keepers.map(({ number }) => number));
      this.hasDropped ||= this.durable?.keepers.every(({ number }) => numbers.has(number)) === false;
      this.durable = next;
      this.filters.keepOnly(this.latest().keepers);
    }
    if (this.sealed.hasRemovedKeys) this.keyRows.recordRemoval();
    this.sealed.clear();
    return next;
  }

  /** Forgets what was put since the last `publish`, because it may not have been stored. */
  discard(): void {
    this.staged.clear();
    this.sealed.clear();
    this.durable = undefined;
    this.keyRows.recordRemoval();
  }
}
