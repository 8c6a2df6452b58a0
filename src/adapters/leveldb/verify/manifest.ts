import { ByteReader, FormatError, userKey } from './byte-reader.js';
import type { KeySpan } from './finding.js';
import { type LogEnd, readLog } from './log-format.js';

export interface LiveTable {
  number: number;
  level: number;
  sizeBytes: number;
  keys: KeySpan;
  /** `keys` with sequence numbers and kinds of change, as they stand in MANIFEST. */
  internalKeys: KeySpan;
}

/** What LevelDB's files should be, from all edits in MANIFEST. */
export interface LiveFiles {
  /** Write-ahead files from this number on hold rows that are in no table yet. 0: none was named. */
  logNumber: number;
  /** The number of an older write-ahead file that is still needed, or 0. Only old versions of LevelDB set it. */
  previousLogNumber: number;
  /** Highest sequence number of a row at the last edit. */
  lastSequence: number;
  tables: Map<number, LiveTable>;
}

/** Tags of the fields of an edit (LevelDB, db/version_edit.cc). */
export const TAG = {
  comparator: 1,
  logNumber: 2,
  nextFileNumber: 3,
  lastSequence: 4,
  compactPointer: 5,
  deletedFile: 6,
  newFile: 7,
  previousLogNumber: 9,
} as const;

/** One record of MANIFEST. Its keys are in the memory of the record. */
export interface Edit {
  numbers: Partial<Omit<LiveFiles, 'tables'>>;
  /** The internal keys at which compactions ended. They only decide where the next one begins. */
  compactionPointers: Buffer[];
  deletedTables: number[];
  addedTables: LiveTable[];
}

/** Reads all edits. Throws FormatError where one is intact but not understood. */
export function readManifest(manifest: Buffer): { live: LiveFiles; end: LogEnd; editCount: number } {
  const live: LiveFiles = { logNumber: 0, previousLogNumber: 0, lastSequence: 0, tables: new Map() };
  let editCount = 0;
  const end = readLog(manifest, (_offset, chunks) => {
    const { numbers, deletedTables, addedTables } = readEdit(Buffer.concat(chunks));
    Object.assign(live, numbers);
    // LevelDB applies the deletions of an edit before its additions: a table may move to another level.
    for (const number of deletedTables) live.tables.delete(number);
    for (const table of addedTables) live.tables.set(table.number, table);
    editCount += 1;
  });
  return { live, end, editCount };
}

/** @throws FormatError */
export function readEdit(record: Buffer): Edit {
  const edit: Edit = { numbers: {}, compactionPointers: [], deletedTables: [], addedTables: [] };
  const reader = new ByteReader(record);
  while (!reader.atEnd) readField(reader, edit);
  return edit;
}

function readField(reader: ByteReader, edit: Edit): void {
  const tag = reader.varint();
  switch (tag) {
    case TAG.comparator:
      reader.lengthPrefixed();
      break;
    case TAG.logNumber:
      edit.numbers.logNumber = reader.varint();
      break;
    case TAG.previousLogNumber:
      edit.numbers.previousLogNumber = reader.varint();
      break;
    case TAG.nextFileNumber:
      reader.varint();
      break;
    case TAG.lastSequence:
      edit.numbers.lastSequence = reader.varint();
      break;
    case TAG.compactPointer:
      reader.varint();
      edit.compactionPointers.push(reader.lengthPrefixed());
      break;
    case TAG.deletedFile:
      reader.varint();
      edit.deletedTables.push(reader.varint());
      break;
    case TAG.newFile:
      edit.addedTables.push(readTable(reader));
      break;
    default:
      throw new FormatError(`MANIFEST has the unknown field ${tag}`);
  }
}

function readTable(edit: ByteReader): LiveTable {
  const level = edit.varint();
  const number = edit.varint();
  const sizeBytes = edit.varint();
  const first = edit.lengthPrefixed();
  const last = edit.lengthPrefixed();
  const keys = { first: userKey(first), last: userKey(last) };
  return { number, level, sizeBytes, keys, internalKeys: { first, last } };
}
