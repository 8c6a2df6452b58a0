import { asBuffer } from '../../lib/binary/bytes.js';
import { type LogFiles, type Segment, SPARE_BYTES } from '../../ports/log-files.js';
import type { FlushMark } from './flush.js';
import { declaredSizeAt, LOG_ID_OFFSET, type LogRecord, readChanges, recordAt } from './log-record.js';
import { RowTable } from './row-table.js';
import { UnreleasedEntries } from './unreleased-entries.js';

/** The contents of both segments. */
export type Segments = readonly [Buffer, Buffer];

/** What a log held when it was opened. */
export interface ReplayedLog {
  readonly logId: number;
  readonly generation: number;
  readonly nextSequence: number;
  /** Where the generation's last intact record ends. */
  readonly position: number;
  readonly table: RowTable;
  /** The rows of the generation before, if the store does not have all of them. */
  readonly unflushed: RowTable | undefined;
  readonly entries: UnreleasedEntries;
  /** For each segment, the size beyond which it has only zeros. */
  readonly usedSizeBytes: [number, number];
}

/** Generations alternate between the segments. */
export function segmentOf(generation: number): Segment {
  return (generation % 2) as Segment;
}

export async function readSegments(files: LogFiles): Promise<Segments> {
  return [asBuffer(await files.read(0)), asBuffer(await files.read(1))];
}

/** Returns what a store's log holds, a description of its damage, or undefined for a store without a log. */
export function findLog(segments: Segments, mark: FlushMark | undefined): ReplayedLog | string | undefined {
  if (mark !== undefined) return replay(segments, mark);
  return hasBatches(segments) ? 'the store has lost the row that names its write-ahead log' : undefined;
}

/**
 * Reads the log's rows and entries, or returns a description of its damage. Records are written one at a time, so only
 * the last one can be torn, and it was never acknowledged. An intact record after a broken one proves damage.
 */
function replay(segments: Segments, { logId, generation: flushed }: FlushMark): ReplayedLog | string {
  const recordsOf = (generation: number) => chainOf(segments[segmentOf(generation)], logId, generation);
  // At most two generations are unflushed, because a segment is reused only after its rows were flushed.
  const [next, afterNext] = [recordsOf(flushed + 1), recordsOf(flushed + 2)];
  if (next.length === 0) return `generation ${flushed + 1} of the write-ahead log is missing`;
  const isUnflushed = afterNext.length > 0 && !isAbandoned(afterNext.at(-1)!, next.at(-1)!);
  const [before, latest] = isUnflushed ? [next, afterNext] : [recordsOf(flushed), next];
  const isBeforeWhole = before.at(-1)?.sequence === latest[0]!.sequence - 1;
  if (isUnflushed && !isBeforeWhole) return missingAfter(before.at(-1)!);
  const last = latest.at(-1)!;
  const position = sizeOf(latest);
  const segment = segmentOf(last.generation);
  const rests = [segments[segment].subarray(position), segments[1 - segment]!.subarray(sizeOf(before))];
  if (rests.some((rest) => recordsIn(rest, logId).some(({ sequence }) => sequence > last.sequence)))
    return missingAfter(last);
  const truncated = truncatedSegment(segments, last, position);
  if (truncated !== undefined)
    return `segment ${truncated} of the write-ahead log is truncated after record ${last.sequence}`;

  const entries = new UnreleasedEntries();
  // Skip the previous generation if it is partly overwritten. Its remains could hold entries that were later replaced.
  for (const record of isBeforeWhole ? [...before, ...latest] : latest) {
    for (const change of readChanges(record.changes)) entries.replay(change);
  }
  return {
    logId,
    generation: last.generation,
    nextSequence: last.sequence + 1,
    position,
    table: tableOf(latest),
    unflushed: isUnflushed ? tableOf(before) : undefined,
    entries,
    usedSizeBytes: [segments[0].length, segments[1].length],
  };
}

/**
 * Whether a record is the abandoned start of a generation: a crash tore it, and the older generation went on with its
 * sequence number. It can be intact all the same, because the next attempt writes the same entries to the same place.
 * If a crash tears that attempt too, its sectors may complete the first one. So may zeroing.
 */
export function isAbandoned(record: LogRecord, older: LogRecord): boolean {
  return record.generation > older.generation && record.sequence <= older.sequence;
}

/** Finds a file that is too short for the record after `last`, which follows at `position` or begins the other segment. */
function truncatedSegment(segments: Segments, last: LogRecord, position: number): Segment | undefined {
  const isShort = (generation: number, start: number) => {
    const bytes = segments[segmentOf(generation)];
    const tornBytes = declaredSizeAt(bytes, start, { ...last, generation, sequence: last.sequence + 1 });
    return start + tornBytes + SPARE_BYTES > bytes.length;
  };
  if (isShort(last.generation, position)) return segmentOf(last.generation);
  const other = segmentOf(last.generation + 1);
  const wasNeverWritten = last.generation === 1 && segments[other].length === 0;
  return !wasNeverWritten && isShort(last.generation + 1, 0) ? other : undefined;
}

/** Whether the segments hold batches. A log that was begun and never marked in the store has only its first record. */
function hasBatches(segments: Segments): boolean {
  return segments.some((segment) => {
    const first = recordAt(segment, 0);
    return first !== undefined && (first.sequence > 1 || recordAt(segment, first.sizeBytes) !== undefined);
  });
}

/** Finds the intact records of a log anywhere in these bytes, whatever lies between them. */
export function recordsIn(bytes: Buffer, logId: number): LogRecord[] {
  const id = Buffer.allocUnsafe(4);
  id.writeUInt32LE(logId);
  const records: LogRecord[] = [];
  for (let at = bytes.indexOf(id); at !== -1;) {
    const record = recordAt(bytes, at - LOG_ID_OFFSET);
    if (record !== undefined) records.push(record);
    at = bytes.indexOf(id, at + (record?.sizeBytes ?? 1));
  }
  return records;
}

export function tableOf(records: readonly LogRecord[]): RowTable {
  const table = new RowTable();
  for (const { rows } of records) table.add(rows);
  return table;
}

/** Returns the records of a generation, from the segment's start to the first that is broken or stale. */
function chainOf(segment: Buffer, logId: number, generation: number): LogRecord[] {
  const records: LogRecord[] = [];
  for (let position = 0; ;) {
    const record = recordAt(segment, position);
    if (record?.logId !== logId || record.generation !== generation) return records;
    if (records.length > 0 && record.sequence !== records.at(-1)!.sequence + 1) return records;
    records.push(record);
    position += record.sizeBytes;
  }
}

function sizeOf(records: readonly LogRecord[]): number {
  return records.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

function missingAfter({ sequence }: LogRecord): string {
  return `record ${sequence + 1} of the write-ahead log is damaged, and later records are intact`;
}
