import { RingfoldError } from '../../core/errors.js';
import type { LoggedEntry } from '../../ports/entry-log.js';
import type { SalvagedLog } from '../../ports/recoverable-storage.js';
import type { Storage } from '../../ports/storage.js';
import { decodeFlushMark, FLUSH_MARK_KEY, type FlushMark, flush } from './flush.js';
import { type LogRecord, readChanges, recordAt } from './log-record.js';
import { findLog, isAbandoned, recordsIn, type Segments, tableOf } from './replay.js';
import { UnreleasedEntries } from './unreleased-entries.js';

/** Writes what is left of a log into a copy of its store. The copy then has no log. */
export async function salvageLog(segments: Segments, store: Storage): Promise<SalvagedLog> {
  const { mark, isDamaged } = await readMark(store);
  const found = isDamaged ? 'the row that names the write-ahead log is damaged' : findLog(segments, mark);
  if (found === undefined) return { damage: undefined, lostBatchCount: 0, entries: new Map() };
  const records = unflushedRecords(segments, mark);
  await flush(tableOf(records), store, undefined);
  const kept = new UnreleasedEntries();
  for (const record of records) for (const change of readChanges(record.changes)) kept.apply(change);
  const entries = new Map<number, readonly LoggedEntry[]>(
    [...kept.slots].map((slot) => [slot, kept.of(slot)]),
  );
  if (typeof found !== 'string') return { damage: undefined, lostBatchCount: 0, entries };
  const numbered = records.length === 0 ? 0 : records.at(-1)!.sequence - records[0]!.sequence + 1;
  // If the mark is missing, the log itself may be intact. Otherwise at least one record is damaged, perhaps before the
  // first intact one.
  const lostBatchCount = Math.max(numbered - records.length, mark === undefined ? 0 : 1);
  return { damage: found, lostBatchCount, entries };
}

/** Uses a scan, because after a repair of LevelDB a lookup can return an older mark. */
async function readMark(store: Storage): Promise<{ mark?: FlushMark; isDamaged: boolean }> {
  const scan = store.scan({ start: FLUSH_MARK_KEY, end: Buffer.concat([FLUSH_MARK_KEY, Buffer.of(0)]) });
  try {
    const [row] = await scan.next(1);
    return { mark: row && decodeFlushMark(row.value), isDamaged: false };
  } catch (thrown) {
    if (thrown instanceof RingfoldError && thrown.code === 'STORAGE_DAMAGED') return { isDamaged: true };
    throw thrown;
  } finally {
    await scan.close();
  }
}

/** Returns the intact records that the store may lack, in order. */
function unflushedRecords(segments: Segments, mark: FlushMark | undefined): LogRecord[] {
  const logId =
    mark?.logId ?? segments.map((segment) => recordAt(segment, 0)?.logId).find((id) => id !== undefined);
  if (logId === undefined) return [];
  const records = segments.flatMap((segment) => recordsIn(segment, logId));
  records.sort((one, other) => one.generation - other.generation || one.sequence - other.sequence);
  if (records.length > 1 && isAbandoned(records.at(-1)!, records.at(-2)!)) records.pop();
  const latest = records.at(-1)?.generation ?? 0;
  const flushed = mark?.generation ?? (isWholeFrom(records, latest - 1) ? latest - 2 : latest - 1);
  return records.filter(({ generation }) => generation > Math.max(flushed, latest - 2));
}

/**
 * Whether the records from generation `first` on have no gap. Replaying a partly overwritten generation would restore
 * outdated rows.
 */
function isWholeFrom(records: readonly LogRecord[], first: number): boolean {
  const recent = records.filter(({ generation }) => generation >= first);
  return recent.every(({ sequence }, at) => sequence === recent[0]!.sequence + at);
}
