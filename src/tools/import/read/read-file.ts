/**
 * The read stage turns a file into appends. It unpacks and decodes the bytes, detects the format, and splits the text
 * into lines or JSON elements. Ringfold's own events are parsed directly. Tables, workbooks and the JSON of other
 * systems become rows, which `rows/` groups into records and converts with a mapping from `sources`.
 *
 * Invariants:
 * - The same file and options give the same append ids, so a second import stores nothing twice. The stage asks a node
 *   only about a customer id that is not in its normal form (`StoredIds`).
 * - Every record yields appends, a `LeftOut` or a `RefusedLine`. The appends of one record are adjacent.
 * - Records keep the order of the file, except in a dump of an event store, whose streams are sorted by revision.
 * - Memory is bounded. Text is streamed, and rows that wait for their record or for their turn in a dump spill
 *   to a temporary file. Only a workbook is loaded whole, up to a limit.
 */
import { RingfoldError } from '../../../core/errors.js';
import { utf8Text } from '../../../lib/binary/bytes.js';
import { BadLine } from '../../../sources/bad-line.js';
import { placeholdersIn } from '../../../sources/column-roles.js';
import { parseRecord } from '../../../sources/json-record.js';
import { decompressed, isZip, peek } from '../../input/decompressed.js';
import { type Line, LineReader } from '../../input/line-reader.js';
import { checkEncoding, utf8Input } from '../../input/utf8-input.js';
import { AppendIds } from '../append-ids.js';
import { type ImportFormat, TRAITS_NEED_LIST } from '../option-values.js';
import { cdnowParser } from './cdnow-dataset.js';
import { cleaned, guessFormat } from './detect-format.js';
import type { FileNotes } from './file-notes.js';
import { JsonElements } from './json-elements.js';
import { envelopeOf, type MappedFields, unwrapped } from './json-envelope.js';
import { jsonlParser } from './jsonl.js';
import { allOf, lookAhead } from './look-ahead.js';
import { OtherLists } from './other-lists.js';
import { LeftOut, type ReadLines, readLines } from './read-lines.js';
import { foreignJsonReason } from './unrecognised-json.js';
import type { WorkbookOptions } from './workbook/read-workbook.js';

export interface FileOptions extends WorkbookOptions {
  /** The file's format. It is detected if this is undefined. */
  format?: ImportFormat;
  /** A name like `windows-1251`. The default is UTF-8. A byte order mark takes precedence. */
  encoding?: string;
}

/**
 * A line of an export can hold the largest event together with the largest state.
 * @limit import Size of a line or JSON record. The line is refused.
 */
const LINE_BYTES_MAX = 6 * 1024 * 1024;
/** Enough to detect a file's format. */
const BEGINNING_BYTES = 64 * 1024;

/** Reads a file as a stream, with bounded memory. @throws INVALID_ARGUMENT if its format is not recognised */
export async function* readFile(options: FileOptions, notes: FileNotes): AsyncGenerator<ReadLines> {
  const { fileName, encoding, mapping } = options;
  if (encoding !== undefined) checkEncoding(encoding);
  const named =
    mapping === undefined ? undefined : await (await import('./load-mapping.js')).loadMapping(mapping);
  const { beginning, all: input } = await peek(decompressed(options.input, fileName), BEGINNING_BYTES);
  if (isZip(beginning)) {
    const { readWorkbook } = await import('./workbook/read-workbook.js');
    yield* await readWorkbook({ ...options, input, named }, notes);
  } else if (options.format === 'xlsx' || options.sheet !== undefined) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${fileName}: it is no xlsx workbook; leave out --format and --sheet`,
    );
  } else yield* readText({ ...options, input, named }, notes);
  const { unread, linesRead } = notes;
  if (unread !== undefined)
    yield { items: [new LeftOut(unread.firstLine, unread.place, unread.count)], lineCount: linesRead };
}

async function* readText(options: FileOptions, notes: FileNotes): AsyncGenerator<ReadLines> {
  const { input, fileName, encoding } = options;
  const { beginning, all } = await peek(utf8Input(input, fileName, encoding), BEGINNING_BYTES);
  // UTF-16 of ASCII letters is also valid UTF-8, so the decoder does not refuse it.
  if (beginning.subarray(0, 2).includes(0)) {
    const message = `${fileName} contains NUL characters. Save the file as UTF-8, or name its encoding, such as --encoding utf-16le`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  const sample = cleaned(utf8Text(beginning.subarray(0, BEGINNING_BYTES)));
  const fields = mappedFieldsOf(options);
  const envelope = envelopeOf(sample, fields);
  const format = options.format ?? (envelope === undefined ? guessFormat(fileName, sample) : 'json');
  const lines =
    format === 'json'
      ? new JsonElements(all, LINE_BYTES_MAX, envelope, envelope && new OtherLists(envelope, fields, notes))
      : new LineReader(all, LINE_BYTES_MAX);
  async function* recorded(): AsyncGenerator<Line[]> {
    for await (const some of lines) {
      notes.linesRead = some.at(-1)?.number ?? notes.linesRead;
      yield format === 'json' || format === 'jsonl'
        ? some.map((line) => unwrapped(line, fields.customer))
        : some;
    }
    if (lines instanceof JsonElements) notes.nextPageMark = lines.nextPageMark;
  }
  yield* await linesOf(recorded(), format, options, notes);
}

/** Chooses the reader for a format. The code for mappings is loaded only if the file needs it. */
async function linesOf(
  lines: AsyncIterable<Line[]>,
  format: ImportFormat,
  options: FileOptions,
  notes: FileNotes,
): Promise<AsyncIterable<ReadLines>> {
  const appendIds = new AppendIds(options.source);
  if (format === 'cdnow') {
    refuseTraits(options);
    return readLines(lines, cdnowParser(appendIds));
  }
  if (format === 'csv') {
    const { readMappedTable } = await import('./read-with-mapping.js');
    return await readMappedTable(lines, options, appendIds, notes);
  }
  const seen = await lookAhead(lines, (newest) => newest.some(isRecord));
  const first = seen.seen.find(isRecord)?.text;
  if (options.mapping !== undefined || (first !== undefined && !OWN_FIELD.test(first))) {
    const { readMappedRecords } = await import('./read-with-mapping.js');
    const mapped = await readMappedRecords(seen, first ?? '', options, appendIds, notes);
    if (mapped !== undefined) return mapped;
  }
  if (first !== undefined) refuseTraits(options);
  await refuseForeignJson(seen.seen.filter(isRecord), options);
  return readLines(allOf(seen), jsonlParser(appendIds, { order: options.dates, zone: options.timeZone }));
}

function refuseTraits({ traits, fileName }: FileOptions): void {
  if (traits === undefined) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${TRAITS_NEED_LIST}, and ${fileName} has events; leave out the option, or read it with --mapping`,
  );
}

function isRecord({ text }: Line): boolean {
  return text.trim() !== '' && !text.startsWith('```');
}

function mappedFieldsOf({ named, customerId }: FileOptions): MappedFields {
  if (named === undefined || named.vendor !== undefined) return { customer: [], identifying: [], all: [] };
  const { mapping, needs } = named;
  const outermost = (names: readonly string[]) =>
    names
      .flatMap((name) => (Object.hasOwn(mapping.columns, name) ? mapping.columns[name]! : name))
      .map((path) => path.split('.')[0]!);
  const placeholders = mapping.events.map(({ type, key }) => placeholdersIn(`${type} ${key}`));
  return {
    customer: outermost([customerId ?? mapping.customerId].flat()),
    identifying: placeholders.map((names) => names.map((name) => outermost([name]))),
    all: outermost(needs.flat()),
    isDump: mapping.revision !== undefined,
  };
}

/** Refuses a file as a whole if none of its first records was meant as an event. */
async function refuseForeignJson(lines: readonly Line[], options: FileOptions): Promise<void> {
  const reasonOf = ({ text }: Line) => {
    try {
      return foreignJsonReason(parseRecord(text));
    } catch (thrown) {
      if (thrown instanceof BadLine) return undefined;
      throw thrown;
    }
  };
  const [first] = lines;
  if (first === undefined || !lines.every(reasonOf)) return;
  const { missingFieldsOf } = await import('./read-with-mapping.js');
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${options.fileName} line ${first.number}: ${reasonOf(first)}${missingFieldsOf(first.text, options)}`,
  );
}

/** Only Ringfold's own event lines have this field. */
const OWN_FIELD = /"customerId"\s*:/;
