import { damagedRowError, readError } from '../../../src/adapters/checked-storage/storage-errors.js';
import { StoreError } from '../../../src/ports/key-value-store.js';
import type { RowScan, Storage } from '../../../src/ports/storage.js';
import { type RowKey, rowKey, textOf } from './stored-rows.js';
import { Traps } from './trap.js';

/** A lookup of a key, or one page of a scan that starts at the key. */
export interface Read extends RowKey {
  isScan: boolean;
}

/**
 * Holds and fails the reads of a node. It stands in front of the write-ahead log, so a story need not know which rows
 * still wait in memory: every row behaves as if it were flushed.
 */
export class TrappedReads {
  readonly heldScans = new Traps<Read>();
  readonly failedReads = new Traps<Read>();
  /** The keys of damaged rows, by `textOf`. */
  readonly damaged = new Set<string>();

  /** @param readPage takes the time of one page */
  around(storage: Storage, readPage: () => Promise<void>): Storage {
    const reads: Partial<Storage> = {
      getSync: (key) => {
        this.failIfTrapped({ ...rowKey(key), isScan: false });
        if (this.damaged.has(textOf(key))) throw damagedRowError(key);
        return storage.getSync(key);
      },
      scan: (range, options) =>
        this.scan(storage.scan(range, options), { ...rowKey(range.start), isScan: true }, readPage),
    };
    return new Proxy(storage, {
      get: (_, name: keyof Storage) => {
        const member = reads[name] ?? storage[name];
        return typeof member === 'function' ? member.bind(storage) : member;
      },
    });
  }

  private scan(scan: RowScan, read: Read, readPage: () => Promise<void>): RowScan {
    const damaged = new Set(this.damaged);
    return {
      next: async (rowsMax) => {
        await this.heldScans.pass(read);
        await readPage();
        this.failIfTrapped(read);
        const rows = await scan.next(rowsMax);
        const first = rows.find(({ key }) => damaged.has(textOf(key)));
        if (first !== undefined) throw damagedRowError(first.key);
        return rows;
      },
      close: () => scan.close(),
    };
  }

  private failIfTrapped(read: Read): void {
    // A trap may also throw a store's error of its own choice.
    try {
      if (this.failedReads.catches(read)) throw new StoreError('failed', 'Input/output error');
    } catch (thrown) {
      throw readError(thrown);
    }
  }
}
