import { DatabaseSync } from 'node:sqlite';
import { encodeIndexKey, withoutAmount } from '../../core/model/index-keys.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import type { IndexKey, Key } from '../../core/model/view-types.js';

/** The keys that several customers would have in a unique index. */
export interface DuplicateKeys {
  readonly index: string;
  readonly count: number;
  readonly example: { readonly key: Key; readonly customerIds: readonly string[] };
}

/**
 * Counts the duplicates of one index. Keys arrive in no order and may not fit into memory, so they go to SQLite's
 * temporary database. That caches 2 MB, and keeps the rest in a file without a name, which ends with the process.
 */
export class DuplicateCount {
  /** Undefined while there is none. */
  found: DuplicateKeys | undefined;
  readonly #index: string;
  readonly #database = new DatabaseSync('');
  /** Returns the first holder when a key gets its second one. */
  readonly #insert;

  constructor(index: string) {
    this.#index = index;
    this.#database.exec('create table keys (key primary key, holder, shared) without rowid; begin');
    this.#insert = this.#database.prepare(
      'insert into keys values (?, ?, null) on conflict do update set shared = 1 ' +
        'where holder <> excluded.holder and shared is null returning holder, shared',
    );
  }

  add(customerId: string, keys: readonly IndexKey[]): void {
    for (const key of keys.map(encodeIndexKey).map(withoutAmount)) {
      const row = this.#insert.get(key, customerId);
      if (!row?.shared) continue;
      const example = this.found?.example ?? {
        key: decodeKey(key).key,
        customerIds: [String(row.holder), customerId],
      };
      this.found = { index: this.#index, count: (this.found?.count ?? 0) + 1, example };
    }
  }
}
