import { counted } from '../../../../lib/text/printable.js';
import { BadLine } from '../../../../sources/bad-line.js';
import { CellError, codeOf } from '../../../../sources/cells.js';
import { COLUMN_IN_KEY, placeholdersIn } from '../../../../sources/column-roles.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import { takesWholeData } from '../../../../sources/mapping.js';
import { customerIdOf } from '../../../../sources/record-events.js';
import type { Remark } from '../../../../sources/remark.js';
import type { ImportedAppend } from '../../imported-append.js';
import { LeftOut, type ReadItem, type ReadLines, RefusedLine } from '../read-lines.js';
import type { MapperOptions, RecordMapper } from './record-mapper.js';
import { isUsualRevisionName, type RevisionColumns } from './revision-columns.js';
import { RevisionSorter, type SortedRow, type SourcePosition } from './revision-sorter.js';
import type { Row } from './row-gatherer.js';

/** These bound the rows that are mapped before the event loop gets a turn. */
const CHUNK_ROWS_MAX = 500;
const CHUNK_LENGTH_MAX = 512 * 1024;
/** A stream's events are stored one at a time, so a file that has one stream after another is interleaved. */
const STREAM_SPACING = 1000;
const OWN_EVENT = "with the event store's own events";
/** So many streams that count for themselves are almost sure to share a revision. */
const SERIAL_STREAMS_MIN = 10;
const CUT_OFF =
  'it lacks a line end, so its last value may be cut off. Dump the events again, or end the line if it is whole';

const revisionsUnusable = (column: string): Remark => ({
  code: 'revisions-unusable',
  text: () =>
    `Column "${column}" does not number the events of each stream, so they keep the order of the file. If another column does, name it as "revision" in the mapping.`,
});

const REVISION_SHARED: Remark = {
  code: 'revision-shared',
  text: (count) =>
    `${counted(count, 'record')} had the same revision as another event of the customer. Such events keep the order of the file. Check "revision" in the mapping.`,
};

const REVISIONS_MISSING: Remark = {
  code: 'revisions-missing',
  text: (count) =>
    `The file lacks the revision before ${counted(count, 'record')}. If a page is missing, put all pages into one file, because a later import appends its events at the end.`,
};

/** Reads a dump of another event store. The rows wait until the file has ended, and are mapped in the order of revisions. */
export class DumpReader {
  readonly #columns: RevisionColumns;
  readonly #mapper: RecordMapper;
  readonly #options: MapperOptions;
  readonly #sorter: RevisionSorter;
  readonly #typeColumns: readonly string[];
  /** The first row which shows that a guessed column holds no revisions. */
  #counterexample: Row | undefined;
  #streamsAreCustomers = true;
  /** Some stores count from 0 and others from 1. Only a revision 0 shows which. */
  #countsFromZero = false;
  #isAlwaysOne = true;
  /** The column numbers the whole table, so a gap in a stream means nothing. */
  #isSerial = false;
  #quietMapper: RecordMapper | undefined;

  constructor(columns: RevisionColumns, mapper: RecordMapper, options: MapperOptions) {
    this.#columns = columns;
    this.#mapper = mapper;
    this.#options = options;
    this.#sorter = new RevisionSorter(options.sortedRecordsMax);
    this.#typeColumns = options.chosen.mapping.events.flatMap(({ type }) => placeholdersIn(type));
  }

  /** Keeps a row for later. A row that has no place in the order is returned at once, as refused or left out. */
  add(row: Row): ReadItem[] {
    if (row.mayBeCutOff && !this.#columns.isVague)
      return [new RefusedLine(row.lineNumber, row.text, CUT_OFF, true)];
    const record = this.#mapper.usableRecordOf(row);
    if (record === undefined) return this.#mapper.itemsOf({ rows: [row], rowCount: 1 });
    try {
      const position = this.#positionOf(record, row);
      // The row keeps its place in the stream, so that it leaves no gap.
      this.#sorter.add(this.#isOwnEvent(record) ? { ...row, problem: OWN_EVENT } : row, position);
      return [];
    } catch (thrown) {
      if (!(thrown instanceof BadLine)) throw thrown;
      return [new RefusedLine(row.lineNumber, row.text, thrown.message)];
    }
  }

  /** Maps the rows that were kept. @param lineCount the lines of the whole file */
  *end(lineCount: number): Generator<ReadLines> {
    const isSorted = this.#checkRevisions();
    this.#isSerial =
      !this.#countsFromZero &&
      (this.#sorter.streamCount >= SERIAL_STREAMS_MIN || !isUsualRevisionName(this.#columns.revision)) &&
      !this.#sorter.sharesRevisions();
    // Which customer a record belongs to can depend on the records before it.
    const areIndependent = this.#streamsAreCustomers && this.#options.chosen.mapping.aggregate !== 'customer';
    const spacing = areIndependent ? STREAM_SPACING : 0;
    let items: ReadItem[] = [];
    let place = 0;
    let length = 0;
    for (const sorted of isSorted ? this.#sorter.inRevisionOrder(spacing) : this.#sorter.inFileOrder()) {
      items.push(...this.#itemsOf(sorted, place++));
      length += sorted.row.text.length;
      if (place % CHUNK_ROWS_MAX !== 0 && length < CHUNK_LENGTH_MAX) continue;
      yield { items, lineCount: Math.ceil((lineCount * place) / this.#sorter.size) };
      items = [];
      length = 0;
    }
    yield { items, lineCount };
  }

  close(): void {
    this.#sorter.close();
  }

  /** Returns undefined for a row without a customer, such as a link to a deleted event. @throws BadLine */
  #positionOf(record: MappedRecord, row: Row): SourcePosition | undefined {
    const customerId = customerIdOf(record, this.#options.chosen, this.#mapper.storedIds.choose);
    if (customerId === '') return undefined;
    const { revision: column, stream, isGuessed, isVague } = this.#columns;
    try {
      const revision = record.agreed(column, revisionIn);
      if (revision === undefined)
        throw new BadLine(`its column "${column}" is empty, which should have the event's revision`);
      if (revision === 0) this.#countsFromZero = true;
      if (revision !== 1) this.#isAlwaysOne = false;
      const streamName = stream === undefined ? customerId : record.text(stream);
      if (streamName === customerId) return { stream: customerId, revision };
      this.#streamsAreCustomers = false;
      return { stream: `${customerId}\0${streamName}`, revision };
    } catch (thrown) {
      const isDoubtful = isVague || (isGuessed && this.#sorter.streamCount === 0);
      if (!(thrown instanceof BadLine) || !isDoubtful) throw thrown;
      this.#counterexample ??= row;
      return undefined;
    }
  }

  /** KurrentDB's links, stream settings and statistics begin with `$`. A mapping that lists fields decides by itself. */
  #isOwnEvent(record: MappedRecord): boolean {
    if (!takesWholeData(this.#options.chosen.mapping) || !record.hasColumn('eventNumber')) return false;
    return ['streamId', ...this.#typeColumns].some((column) => record.text(column).startsWith('$'));
  }

  /** Remarks on different events with one revision. @returns whether the rows are to be sorted */
  #checkRevisions(): boolean {
    const { revision, isGuessed, isVague } = this.#columns;
    const column = [revision].flat().join('" or "');
    // A mapping that takes the whole data is written for a dump, so there a gap does not speak against the column.
    if (isVague && !takesWholeData(this.#options.chosen.mapping))
      this.#counterexample ??= this.#sorter.rowAfterGap();
    for (const [one, other] of this.#sorter.ties()) {
      if (this.#counterexample !== undefined) break;
      // Pages may overlap, and a feed has an event once more for each link to it.
      if (this.#keysOf(one) === this.#keysOf(other)) continue;
      if (isGuessed) this.#counterexample = other;
      else this.#remark(REVISION_SHARED, other);
    }
    // A log may give each record the version 1 of its format.
    if (this.#counterexample === undefined && isVague && this.#isAlwaysOne) return false;
    if (this.#counterexample === undefined) this.#options.notes.sortedBy = column;
    else this.#remark(revisionsUnusable(column), this.#counterexample);
    return this.#counterexample === undefined;
  }

  #keysOf(row: Row): string {
    const record = this.#mapper.recordOf([row]);
    const keys = this.#options.chosen.mapping.events.map(({ key }) => key).join('\n');
    return keys.replace(COLUMN_IN_KEY, (_, column: string) => record.text(column));
  }

  #itemsOf({ row, position, previousRevision, laterRows }: SortedRow, place: number): ReadItem[] {
    if (row.problem === OWN_EVENT) return [new LeftOut(row.lineNumber, OWN_EVENT)];
    const items = this.#mapper.itemsOf({ rows: [row], rowCount: 1 });
    const [first] = items;
    if (position === undefined || first === undefined || first instanceof LeftOut) return items;
    // An earlier row of the file may have been left out.
    const earlierCountMin =
      position.revision - (this.#countsFromZero && previousRevision === undefined ? 0 : 1);
    const earlierCountMax = position.revision * this.#options.chosen.mapping.events.length;
    first.record.sorted = {
      place,
      streamNumber: position.streamNumber,
      counted: this.#isSerial ? undefined : { earlierCountMin, earlierCountMax },
      isWholeStream: this.#streamsAreCustomers,
      laterAppends: () => this.#appendsOf(laterRows!()),
    };
    if (!this.#isSerial && position.revision > (previousRevision ?? position.revision) + 1)
      this.#remark(REVISIONS_MISSING, row);
    return items;
  }

  *#appendsOf(rows: Iterable<Row>): Generator<ImportedAppend> {
    this.#quietMapper ??= this.#mapper.withoutNotes();
    for (const row of rows)
      for (const item of this.#quietMapper.itemsOf({ rows: [row], rowCount: 1 }))
        if (!(item instanceof LeftOut || item instanceof RefusedLine)) yield item;
  }

  #remark(remark: Remark, row: Row): void {
    const customerId = customerIdOf(
      this.#mapper.recordOf([row]),
      this.#options.chosen,
      this.#mapper.storedIds.choose,
    );
    this.#options.notes.remarks.add(remark, { lineNumber: row.lineNumber, customerId });
  }
}

function revisionIn(text: string): number {
  const digits = codeOf(text);
  if (/^\d+$/.test(digits) && Number.isSafeInteger(Number(digits))) return Number(digits);
  throw new CellError('is no revision, which is a whole number from 0 to 2^53 - 1');
}
