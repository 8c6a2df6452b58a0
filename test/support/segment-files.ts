import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { segmentFileName } from '../../src/adapters/data-directory/segment-files.js';
import { recordAt } from '../../src/adapters/logged-storage/log-record.js';
import { SEGMENTS } from './crash-log-disk.js';

export interface RecordInFile {
  readonly path: string;
  readonly position: number;
  readonly sizeBytes: number;
  readonly sequence: number;
}

/** Returns the records of the newest generation in a store's write-ahead log, in order. */
export async function latestRecords(store: string): Promise<RecordInFile[]> {
  const [one, other] = await Promise.all(
    SEGMENTS.map((segment) => recordsOf(join(store, segmentFileName(segment)))),
  );
  return (one![0]?.sequence ?? 0) > (other![0]?.sequence ?? 0) ? one! : other!;
}

/** Changes the bytes of one record in its file. */
export async function changeRecord(
  { path, position, sizeBytes }: RecordInFile,
  change: (record: Buffer) => void,
): Promise<void> {
  const content = await readFile(path);
  change(content.subarray(position, position + sizeBytes));
  await writeFile(path, content);
}

async function recordsOf(path: string): Promise<RecordInFile[]> {
  const content = await readFile(path).catch(() => Buffer.alloc(0));
  const generation = recordAt(content, 0)?.generation;
  const records: RecordInFile[] = [];
  for (let position = 0; ;) {
    const record = recordAt(content, position);
    if (record === undefined || record.generation !== generation) return records;
    records.push({ path, position, sizeBytes: record.sizeBytes, sequence: record.sequence });
    position += record.sizeBytes;
  }
}
