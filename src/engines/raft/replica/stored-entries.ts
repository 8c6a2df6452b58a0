import { encodedContent } from '../../../codec/peer-frame.js';
import { decodeEntryRow, encodeEntryRow } from '../../../codec/replica-rows.js';
import type { Entry } from '../../../core/raft/types.js';
import { NO_BYTES } from '../../../lib/binary/bytes.js';
import { indexOfEntryKey, type SlotKeys } from '../../../partition/rows/keys.js';
import type { EntryLog, LoggedEntry } from '../../../ports/entry-log.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import type { Command } from './command.js';

const PAGE_ROWS = 256;

/**
 * A replica's entries on disk. They go to the write-ahead log, which keeps each one until it is applied.
 *
 * A store in memory has no such log, so its entries are rows. An old or recovered store can have such rows too. They
 * precede the log's entries, and are deleted as soon as they are applied.
 */
export class StoredEntries {
  private readonly storage: Storage;
  private readonly keys: SlotKeys;
  /** The inclusive range of entry rows. It is empty when `firstRow` > `lastRow`. */
  private firstRow = 1;
  private lastRow = 0;
  /** The last index in the write-ahead log, or 0 if there is none. */
  private lastLogged = 0;
  private releasedTo = 0;

  constructor(storage: Storage, keys: SlotKeys) {
    this.storage = storage;
    this.keys = keys;
  }

  /** Whether applied entries may be gone from the disk. */
  get dropsApplied(): boolean {
    return this.entryLog !== undefined;
  }

  /** Returns the entries after this index, in order. */
  async read(afterIndex: number): Promise<LoggedEntry[]> {
    const rows = await this.readRows(afterIndex);
    const logged = this.entryLog?.entriesOf(this.keys.slot) ?? [];
    this.firstRow = rows[0]?.index ?? 1;
    this.lastRow = rows.at(-1)?.index ?? 0;
    this.lastLogged = logged.at(-1)?.index ?? 0;
    return [...rows, ...logged.filter(({ index }) => index > afterIndex)];
  }

  /** Deletes the entries from this index on. */
  truncate(batch: RowBatch, fromIndex: number): void {
    for (; this.lastRow >= Math.max(fromIndex, this.firstRow); this.lastRow--)
      batch.delete(this.keys.entry(this.lastRow));
    if (this.lastLogged < fromIndex) return;
    this.entryLog?.append(batch, this.keys.slot, fromIndex, []);
    this.lastLogged = fromIndex - 1;
  }

  append<Value>(batch: RowBatch, entries: readonly Entry<Command<Value>>[]): void {
    if (entries.length === 0) return;
    const { entryLog, keys } = this;
    const encoded = entries.map(encodeEntry);
    const firstIndex = entries[0]!.index;
    const lastIndex = firstIndex + entries.length - 1;
    if (entryLog !== undefined) {
      entryLog.append(batch, keys.slot, firstIndex, encoded);
      this.lastLogged = lastIndex;
      return;
    }
    for (const entry of encoded) batch.put(keys.entry(entry.index), encodeEntryRow(entry));
    if (this.lastRow < this.firstRow) this.firstRow = firstIndex;
    this.lastRow = lastIndex;
  }

  /**
   * Lets go of the entries that a restart does not need.
   * @param appliedTo the applied index that this batch makes durable
   * @param startIndex where the log starts after this batch. Without a write-ahead log, later rows stay.
   */
  release(batch: RowBatch, appliedTo: number, startIndex: number): void {
    const { entryLog, keys } = this;
    const lastDeleted = Math.min(entryLog === undefined ? startIndex : appliedTo, this.lastRow);
    for (; this.firstRow <= lastDeleted; this.firstRow++) batch.delete(keys.entry(this.firstRow));
    const releasedTo = Math.min(appliedTo, this.lastLogged);
    if (releasedTo <= this.releasedTo) return;
    entryLog?.release(batch, keys.slot, releasedTo);
    this.releasedTo = releasedTo;
  }

  /** Whether `release` would delete rows from before the write-ahead log. */
  hasObsoleteRows(appliedIndex: number): boolean {
    return this.firstRow <= Math.min(this.lastRow, appliedIndex) && this.dropsApplied;
  }

  private get entryLog(): EntryLog | undefined {
    const { entryLog } = this.storage;
    return entryLog?.isInUse ? entryLog : undefined;
  }

  private async readRows(afterIndex: number): Promise<LoggedEntry[]> {
    const scan = this.storage.scan(this.keys.entriesFrom(afterIndex + 1));
    const entries: LoggedEntry[] = [];
    try {
      for (;;) {
        const rows = await scan.next(PAGE_ROWS);
        if (rows.length === 0) return entries;
        for (const { key, value } of rows) entries.push(decodeEntryRow(indexOfEntryKey(key), value));
      }
    } finally {
      await scan.close();
    }
  }
}

function encodeEntry<Value>(entry: Entry<Command<Value>>): LoggedEntry {
  return {
    index: entry.index,
    term: entry.term,
    kind: entry.kind,
    payload: encodedContent(entry) ?? NO_BYTES,
  };
}
