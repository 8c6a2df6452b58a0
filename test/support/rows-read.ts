import { ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import { onNodeOpened } from './opened-nodes.js';

export interface RowsRead {
  /** Rows that were read by key, whether they exist or not. */
  got: number;
  scanned: number;
  gotBytes: number;
  scannedCommitBytes: number;
}

/** Counts the rows that are read by all nodes that open from now on, on either engine. */
export function countRowsRead(): RowsRead {
  const read: RowsRead = { got: 0, scanned: 0, gotBytes: 0, scannedCommitBytes: 0 };
  onNodeOpened(({ engine: { storage } }) => {
    const { getSync, scan } = storage;
    storage.getSync = (key) => {
      read.got++;
      const value = getSync.call(storage, key);
      read.gotBytes += value?.length ?? 0;
      return value;
    };
    storage.scan = (range, options) => {
      const opened = scan.call(storage, range, options);
      const next = async (rowsMax: number) => {
        const rows = await opened.next(rowsMax);
        read.scanned += rows.length;
        for (const { key, value } of rows)
          if (key[1] === ROW_KINDS.commit) read.scannedCommitBytes += value.length;
        return rows;
      };
      return { next, close: () => opened.close() };
    };
  });
  return read;
}
