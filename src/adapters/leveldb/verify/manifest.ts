import { ByteReader, FormatError, userKey } from './byte-reader.js';
import type { KeySpan } from './finding.js';
import type { LogEnd } from './log-format.js';
import { endOf, type Fragment, readLogFile } from './read-log-file.js';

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
interface Edit {
  numbers: Partial<Omit<LiveFiles, 'tables'>>;
  /** The internal keys at which compactions ended. They only decide where the next one begins. */
  compactionPointers: Buffer[];
  deletedTables: number[];
  addedTables: LiveTable[];
}

/** An edit with the record that it was read from, whole and as it lies in the file. */
export interface RecordedEdit extends Edit {
  record: Buffer;
  fragments: readonly Fragment[];
}

/** Reads the edits of a MANIFEST that may still grow. Its memory depends on the live tables, not on the file's size. */
export class ManifestReader {
  readonly path: string;
  readonly live: LiveFiles = { logNumber: 0, previousLogNumber: 0, lastSequence: 0, tables: new Map() };
  /** The offset after the last edit that was read. */
  readToBytes = 0;
  readonly #onEdit: ((edit: RecordedEdit) => void) | undefined;

  constructor(path: string, onEdit?: (edit: RecordedEdit) => void) {
    this.path = path;
    this.#onEdit = onEdit;
  }

  /** Applies the new edits to `live`. Throws FormatError where one is intact but not understood. */
  readOn(): Promise<LogEnd> {
    return readLogFile(this.path, (fragments) => this.#apply(fragments), this.readToBytes);
  }

  #apply(fragments: readonly Fragment[]): void {
    const record = Buffer.concat(fragments.map(({ bytes }) => bytes));
    const edit = readEdit(record);
    Object.assign(this.live, edit.numbers);
    // LevelDB applies the deletions of an edit before its additions: a table may move to another level.
    for (const number of edit.deletedTables) this.live.tables.delete(number);
    for (const table of edit.addedTables) this.live.tables.set(table.number, table);
    this.readToBytes = endOf(fragments);
    this.#onEdit?.({ ...edit, record, fragments });
  }
}

function readEdit(record: Buffer): Edit {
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
