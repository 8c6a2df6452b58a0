import { intactValue, sealValue } from '../../src/adapters/checked-storage/row-checksum.js';
import { FLUSH_MARK_KEY, type FlushMark, readFlushMark } from '../../src/adapters/logged-storage/flush.js';
import { type LogRecord, recordAt } from '../../src/adapters/logged-storage/log-record.js';
import {
  findLog,
  isAbandoned,
  type ReplayedLog,
  segmentOf,
} from '../../src/adapters/logged-storage/replay.js';
import { assert } from '../../src/lib/assert.js';
import { asBuffer } from '../../src/lib/binary/bytes.js';
import type { Segment } from '../../src/ports/log-files.js';
import type { Storage } from '../../src/ports/storage.js';
import type { LogImage } from './crash-log-disk.js';
import type { StoreImage } from './sorted-store.js';

/** Everything that is durable on a node's disk. */
export interface DiskImage {
  readonly rows: StoreImage;
  readonly log: LogImage;
}

export interface RecordPlace {
  readonly segment: Segment;
  readonly position: number;
  readonly sizeBytes: number;
}

/** Returns what a start would find in the log, a description of its damage, or undefined for a store without a log. */
export function replayImage(image: DiskImage): ReplayedLog | string | undefined {
  return findLog(image.log, flushMarkOf(image));
}

/** Returns the store's rows as they will be once the log is flushed. The log must be intact. */
export function durableRows(image: DiskImage): StoreImage {
  const log = replayImage(image);
  if (log === undefined) return image.rows;
  assert(typeof log !== 'string', `only injected faults damage a log, but ${log}`);
  const rows = new Map(image.rows);
  for (const table of log.unflushed === undefined ? [log.table] : [log.unflushed, log.table]) {
    for (const row of [...table.latestRows()].flat()) {
      const [key, value] = [table.keyAt(row), table.valueAt(row)];
      if (value === undefined) rows.delete(textOf(key));
      else rows.set(textOf(key), sealValue(key, value));
    }
  }
  return [...rows];
}

/**
 * Returns the records that are not flushed and have a successor, which proves that they were once whole. No log can
 * distinguish damage to its last record from a torn write.
 */
export function provenRecords(image: DiskImage): RecordPlace[] {
  const mark = flushMarkOf(image);
  if (mark === undefined) return [];
  const places: RecordPlace[] = [];
  let previous: LogRecord | undefined;
  for (const generation of [mark.generation + 1, mark.generation + 2]) {
    const segment = segmentOf(generation);
    for (let position = 0; ;) {
      const record = recordAt(image.log[segment], position);
      if (record?.generation !== generation || (previous && isAbandoned(record, previous))) break;
      previous = record;
      places.push({ segment, position, sizeBytes: record.sizeBytes });
      position += record.sizeBytes;
    }
  }
  return places.slice(0, -1);
}

function flushMarkOf({ rows }: DiskImage): FlushMark | undefined {
  const markKey = textOf(FLUSH_MARK_KEY);
  const stored = rows.find(([key]) => key === markKey)?.[1];
  return readFlushMark({ getSync: (key) => stored && intactValue(key, stored) } as Storage);
}

function textOf(key: Uint8Array): string {
  return asBuffer(key).toString('latin1');
}
