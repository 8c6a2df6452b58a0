import { open } from 'node:fs/promises';
import { type LogEnd, readLog } from './log-format.js';
import { LOG_BLOCK_SIZE_BYTES } from './log-fragment.js';

/** Parsing this much takes a few milliseconds. It is a whole number of blocks. */
const CHUNK_SIZE_BYTES = 4 * LOG_BLOCK_SIZE_BYTES;
/** The longest real record lists all tables of a store. This is enough for a million of them. */
const RECORD_SIZE_BYTES_MAX = 128 * 1024 * 1024;

/** A part of a record's payload, and where it lies in the file. */
export interface Fragment {
  readonly offset: number;
  readonly bytes: Buffer;
}

/** Returns the offset after a record. */
export function endOf(record: readonly Fragment[]): number {
  const { offset, bytes } = record.at(-1)!;
  return offset + bytes.length;
}

/**
 * Reads a log as `readLog` does, but from a file and in chunks, so that its size does not matter.
 * @param from the start of the log, or the end of a record
 */
export async function readLogFile(
  path: string,
  visit: (record: readonly Fragment[]) => void,
  from = 0,
): Promise<LogEnd> {
  const file = await open(path, 'r');
  try {
    const fileSizeBytes = (await file.stat()).size;
    let readTo = from;
    let sizeBytes = CHUNK_SIZE_BYTES;
    while (sizeBytes <= RECORD_SIZE_BYTES_MAX) {
      const start = blockStartOf(readTo);
      const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(sizeBytes, fileSizeBytes - start)));
      const chunk = buffer.subarray(0, (await file.read(buffer, 0, buffer.length, start)).bytesRead);
      const located = (bytes: Buffer) => ({ offset: start + bytes.byteOffset - chunk.byteOffset, bytes });
      const take = (_offset: number, payloads: readonly Buffer[]) => {
        const record = payloads.map(located);
        visit(record);
        readTo = endOf(record);
      };
      const end = readLog(chunk, take, readTo - start);
      // A record that goes on in the next chunk looks torn, so only the last chunk can tell.
      if (end.kind === 'damaged' || chunk.length < sizeBytes) return shifted(end, start);
      sizeBytes = blockStartOf(readTo) === start ? 2 * sizeBytes : CHUNK_SIZE_BYTES;
    }
    return { kind: 'damaged', problem: { offset: readTo, what: 'a record has no end' } };
  } finally {
    await file.close();
  }
}

function blockStartOf(offset: number): number {
  return offset - (offset % LOG_BLOCK_SIZE_BYTES);
}

function shifted(end: LogEnd, by: number): LogEnd {
  if (end.kind === 'clean') return end;
  return end.kind === 'torn'
    ? { ...end, offset: end.offset + by }
    : { ...end, problem: { ...end.problem, offset: end.problem.offset + by } };
}
