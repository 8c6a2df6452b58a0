import { decodeKeepers, encodeKeepers } from '../../codec/keeper-rows.js';
import { type KeeperRecord, type Keepers, NO_KEEPERS } from '../../core/stream/keepers.js';
import { latin1Text } from '../../lib/bytes.js';
import type { RowBatch, Storage } from '../../ports/storage.js';
import type { SlotKeys } from './keys.js';

/** What was put and is not durable yet, by key; null: deleted. */
class StagedRows {
  readonly rows = new Map<string, Uint8Array | null>();
  keepers: Keepers | undefined;

  clear(): void {
    this.rows.clear();
    this.keepers = undefined;
  }
}

/**
 * The rows of indexes and projections that later entries are decided from. As with customers' rows there are two generations
 * that are not durable: those in the batch under way, and those for the next one.
 */
export class KeeperRows {
  private readonly storage: Storage;
  private readonly keys: SlotKeys;
  private staged = new StagedRows();
  private sealed = new StagedRows();
  private durable: Keepers | undefined;
  /** There may be rows of keepers that nobody needs any more. */
  hasDropped = true;

  constructor(storage: Storage, keys: SlotKeys) {
    this.storage = storage;
    this.keys = keys;
  }

  /** What readers may see. */
  published(): Keepers {
    if (this.durable === undefined) {
      const row = this.storage.getSync(this.keys.keepers());
      this.durable = row === undefined ? NO_KEEPERS : decodeKeepers(row);
    }
    return this.durable;
  }

  /** What the next decision must see. */
  latest(): Keepers {
    return this.staged.keepers ?? this.sealed.keepers ?? this.published();
  }

  /** As `latest`, of any row. */
  latestRow(key: Buffer): Uint8Array | undefined {
    const text = key.toString('latin1');
    for (const { rows } of [this.staged, this.sealed]) {
      const known = rows.get(text);
      if (known !== undefined) return known ?? undefined;
    }
    return this.storage.getSync(key);
  }

  putKeepers(batch: RowBatch, keepers: Keepers): void {
    batch.put(this.keys.keepers(), encodeKeepers(keepers));
    this.staged.keepers = keepers;
  }

  /** Puts a row, or deletes it (null). */
  put(batch: RowBatch, key: Uint8Array, value: Uint8Array | null): void {
    if (value === null) batch.delete(key);
    else batch.put(key, value);
    this.staged.rows.set(latin1Text(key), value);
  }

  /** What was put so far is in the batch that is written next. */
  seal(): void {
    const empty = this.sealed;
    this.sealed = this.staged;
    this.staged = empty;
  }

  /** The sealed rows are durable. Returns the keepers if they have changed. */
  publish(): Keepers | undefined {
    const { keepers: next } = this.sealed;
    if (next !== undefined) {
      const isKept = ({ number }: KeeperRecord) => next.keepers.some((one) => one.number === number);
      this.hasDropped ||= this.durable?.keepers.every(isKept) === false;
      this.durable = next;
    }
    this.sealed.clear();
    return next;
  }

  /** Nothing that was put since the last `publish` is certain to be there. */
  discard(): void {
    this.staged.clear();
    this.sealed.clear();
    this.durable = undefined;
  }
}
