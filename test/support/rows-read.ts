import { onTestFinished } from 'vitest';
import { LoggedStorage } from '../../src/adapters/logged-storage.js';
import { PostgresStorage } from '../../src/engines/postgres/postgres-storage.js';
import type { PartitionStorage } from '../../src/ports/storage.js';

export interface RowsRead {
  /** Rows that were read by key, whether they exist or not. */
  got: number;
  scanned: number;
}

/** Counts the rows that all nodes in this process read, on either engine, until the test ends. */
export function countRowsRead(): RowsRead {
  const read: RowsRead = { got: 0, scanned: 0 };
  const prototypes: Pick<PartitionStorage, 'getSync' | 'scan'>[] = [
    LoggedStorage.prototype,
    PostgresStorage.prototype,
  ];
  for (const prototype of prototypes) {
    const { getSync, scan } = prototype;
    prototype.getSync = function (key) {
      read.got++;
      return getSync.call(this, key);
    };
    prototype.scan = function (range, options) {
      const opened = scan.call(this, range, options);
      const next = async (rowsMax: number) => {
        const rows = await opened.next(rowsMax);
        read.scanned += rows.length;
        return rows;
      };
      return { next, close: () => opened.close() };
    };
    onTestFinished(() => void Object.assign(prototype, { getSync, scan }));
  }
  return read;
}
