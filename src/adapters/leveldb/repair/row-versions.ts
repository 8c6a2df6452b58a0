/** Reads every version of every row from LevelDB's files, also those that LevelDB itself would hide. */

import { readFile } from 'node:fs/promises';
import { readBlock } from '../verify/block-format.js';
import { FormatError, INTERNAL_SUFFIX_SIZE_BYTES } from '../verify/byte-reader.js';
import type { LiveTable } from '../verify/manifest.js';
import { dataBlockHandles } from '../verify/table-format.js';

/** Kinds of change, in a table's keys and in a batch (LevelDB, db/dbformat.h). */
export const CHANGE_KIND = { deletion: 0, value: 1 } as const;

export interface RowVersion {
  /** One character for each byte, so that keys compare as LevelDB sorts them. */
  readonly key: string;
  readonly sequence: number;
  /** Undefined for a deletion. */
  readonly value: Buffer | undefined;
  readonly table: LiveTable;
}

/** Reads one table, and unpacks a block at a time. */
export async function readVersions(path: string, table: LiveTable): Promise<Iterable<RowVersion>> {
  return versionsIn(await readFile(path), table);
}

function* versionsIn(content: Buffer, table: LiveTable): Generator<RowVersion> {
  const handles = dataBlockHandles(content);
  if (handles === undefined) throw new FormatError(`the index of table ${table.number} is damaged`);
  for (const handle of handles) {
    for (const { key, value } of readBlock(content, handle)) {
      const end = key.length - INTERNAL_SUFFIX_SIZE_BYTES;
      yield {
        key: key.toString('latin1', 0, end),
        sequence: key.readUIntLE(end + 1, 6),
        value: key[end] === CHANGE_KIND.value ? value : undefined,
        table,
      };
    }
  }
}

/** Walks through the tables of one level, from level 1 on, in the order of their keys. */
export class LevelCursor {
  /** Undefined between two tables, and at the end. */
  version: RowVersion | undefined;
  readonly #waiting: LiveTable[];
  readonly #read: (table: LiveTable) => Promise<Iterable<RowVersion>>;
  #versions: Iterator<RowVersion, undefined> | undefined;

  constructor(tables: readonly LiveTable[], read: (table: LiveTable) => Promise<Iterable<RowVersion>>) {
    this.#waiting = tables.toSorted(
      (first, second) =>
        Buffer.compare(second.keys.first, first.keys.first) ||
        Buffer.compare(second.keys.last, first.keys.last),
    );
    this.#read = read;
  }

  /** Returns false at the end of a table. Call `nextTable` then. */
  next(): boolean {
    this.version = this.#versions?.next().value;
    return this.version !== undefined;
  }

  async nextTable(): Promise<void> {
    for (let table = this.#waiting.pop(); table !== undefined; table = this.#waiting.pop()) {
      this.#versions = (await this.#read(table))[Symbol.iterator]();
      if (this.next()) return;
    }
  }
}
